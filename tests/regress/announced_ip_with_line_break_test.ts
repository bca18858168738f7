import assert from "node:assert/strict";
import { TestServer } from "../unit/commands/server_harness.ts";

Deno.test("cluster-announce-ip refuses what would split a line of CLUSTER NODES", async () => {
  const client = (await TestServer.start()).connect();
  const set = (address: string) =>
    client.send(`CONFIG SET cluster-announce-ip ${address}`);
  for (const address of ["127.0.0.1\nnext", "a\tb"]) {
    assert.match(await set(address), /^-ERR .*Hostnames may only contain/);
  }
  for (const address of ["127.0.0.1", "::1", "node_7.local", ""]) {
    assert.equal(await set(address), "+OK\r\n");
  }
});
