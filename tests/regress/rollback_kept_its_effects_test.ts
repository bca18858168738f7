/** A script that was rolled back left the buffer of its effects allocated, so writes were refused. */

import { strict as assert } from "node:assert";
import { TestServer } from "../unit/commands/server_harness.ts";

Deno.test("a script that fails gives back the memory of its effects", async () => {
  const client = (await TestServer.start({ maxmemory: "8mb" })).connect();
  const script =
    "local\tv=string.rep('x',20000)for\ti=1,600\tdo\tredis.call('SET','k',v)end;error('boom')";
  assert.match(await client.send(`EVAL ${script} 0`), /boom/);
  assert.equal(await client.send("SET z 1"), "+OK\r\n");
});
