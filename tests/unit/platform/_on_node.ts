/** The suite of platforms for Node.js, which runs it bundled. */

import { strict as assert } from "node:assert";
import test from "node:test";
import { WebSocket as Socket } from "ws";
import { toBytes } from "../../../src/base/byte_string.ts";
import { writeLatin1 } from "../../../src/base/latin1.ts";
import { nodePlatform } from "../../../src/platform/node/mod.ts";
import { platformSuite } from "./suites/platform.ts";

const platform = nodePlatform({
  readFile: () => new Uint8Array(0),
  startTablesThread: () => Promise.reject(new Error("there is none")),
  startIoThread: () => Promise.reject(new Error("there is none")),
  startHeartbeatThread: () => Promise.reject(new Error("there is none")),
});
platformSuite(
  (name, run) => void test(name, run),
  platform,
  Socket as unknown as typeof WebSocket,
);

test("the native encoder writes a byte string exactly, also beyond 2 GiB", () => {
  const { buffer } = new WebAssembly.Memory({ initial: 2 ** 15 + 1 });
  const text = String.fromCharCode(...Array(256).keys());
  for (const start of [0, 2 ** 31 + 3]) {
    const around = new Uint8Array(buffer, start, text.length + 2).fill(1);
    writeLatin1(text, around, 1);
    assert.deepEqual([...around], [1, ...toBytes(text), 1]);
  }
});
