/** A master and a replica, each a server process. */

import assert from "node:assert/strict";
import { caughtUp } from "../_support/contents.ts";
import { startServer } from "../_support/mod.ts";
import { fillAllTypes } from "../suites/_engines.ts";

Deno.test("a replica gets a full sync and later writes, and can be promoted", async () => {
  const options = ["--repl-diskless-sync-delay", "0"];
  await using masterServer = await startServer({ options });
  await using replicaServer = await startServer();
  using master = await masterServer.connect();
  using replica = await replicaServer.connect();
  await fillAllTypes(master);
  await replica.call("REPLICAOF", "127.0.0.1", masterServer.port);
  await caughtUp(master, replica);
  await master.call("SET", "later", 1);
  await caughtUp(master, replica);
  assert.equal(
    await replica.call("DEBUG", "DIGEST"),
    await master.call("DEBUG", "DIGEST"),
  );
  await assert.rejects(replica.call("INCR", "later"), /READONLY/);
  await replica.call("REPLICAOF", "NO", "ONE");
  assert.equal(await replica.call("INCR", "later"), 2);
});
