/** A server that is told that V8's heap is full. tests/property/small_heap_test.ts fills a real one. */

import assert from "node:assert/strict";
import { HEAP_RETRY_MS } from "../../../src/base/limits.ts";
import { TestServer } from "../commands/server_harness.ts";

const NAMES = Array.from({ length: 1000 }, (_, i) => `~name:${i}`).join(" ");
const REQUESTS = [
  [`SUBSCRIBE ${NAMES}`],
  [`PSUBSCRIBE ${NAMES}`],
  [`SSUBSCRIBE ${NAMES}`],
  [`WATCH ${NAMES}`],
  ["MULTI", "PING"],
  [`ACL SETUSER user ${NAMES}`],
  ["SCRIPT LOAD return(1)"],
  ["FUNCTION LOAD #!lua\tname=l\nredis.register_function('f',function()end)"],
];

for (const commands of REQUESTS) {
  Deno.test(`${commands[0].split(" ")[0]} is refused while V8's heap is full`, async () => {
    const server = await TestServer.start();
    server.heapUsedBytes = 4 * 1024 ** 3;
    assert.match(await server.connect().send(...commands), /^-OOM /m);
    assert.equal(await server.connect().send("SET k v"), "+OK\r\n");
    server.heapUsedBytes = 0;
    await server.elapse(HEAP_RETRY_MS);
    assert.doesNotMatch(await server.connect().send(...commands), /^-/m);
  });
}
