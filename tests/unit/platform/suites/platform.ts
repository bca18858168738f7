/** All that a platform must do. */

import type { Platform } from "../../../../src/base/platform.ts";
import { filesSuite } from "./files.ts";
import { httpClientSuite } from "./http_client.ts";
import { httpServerSuite, webSocketSuite } from "./http_server.ts";
import { networkSuite } from "./network.ts";
import type { Test } from "./support.ts";
import { tlsSuite } from "./tls.ts";

/** Registers the tests of a platform; see {@linkcode webSocketSuite} for `Socket`. */
export function platformSuite(
  test: Test,
  platform: Platform,
  Socket: typeof WebSocket,
): void {
  filesSuite(test, () => platform.files);
  networkSuite(test, () => platform.network);
  tlsSuite(test, platform);
  httpServerSuite(test, () => platform.http);
  webSocketSuite(test, () => platform.http, Socket);
  httpClientSuite(test, () => platform.openHttpClient({ authorities: [] }));
}
