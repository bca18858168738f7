/** The suite of platforms for Node.js, which runs it bundled. */

import test from "node:test";
import { WebSocket as Socket } from "ws";
import "../../../npm/polyfills.ts";
import { nodePlatform } from "../../../src/platform/node/mod.ts";
import { platformSuite } from "./suites/platform.ts";

const platform = nodePlatform({
  root: new URL("file:///"),
  startTablesThread: () => Promise.reject(new Error("there is none")),
  startIoThread: () => Promise.reject(new Error("there is none")),
  startHeartbeatThread: () => Promise.reject(new Error("there is none")),
});
platformSuite(
  (name, run) => void test(name, run),
  platform,
  Socket as unknown as typeof WebSocket,
);
