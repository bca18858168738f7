/** Each way of storing data, with a server process that is killed and restarted. */

import assert from "node:assert/strict";
import { temporaryDirectory } from "../_support/temporary.ts";
import { Victim } from "../crash/_victim.ts";
import { fillAllTypes, goCold } from "../suites/_engines.ts";

/** Starts a server, writes, kills it, and compares the data after the restart. */
async function survivesKill(options, persist) {
  const server = new Victim(await temporaryDirectory(), [
    ...["--enable-debug-command", "yes", "--save", ""],
    ...options,
  ]);
  try {
    await server.start();
    using before = await server.connect();
    await fillAllTypes(before);
    await persist(before);
    const digest = await before.call("DEBUG", "DIGEST");
    assert.notEqual(digest, "0".repeat(40));
    await server.kill();
    await server.start();
    using after = await server.connect();
    assert.equal(await after.call("DEBUG", "DIGEST"), digest);
  } finally {
    await server.kill();
  }
}

const DURABLE = ["--appendonly", "yes", "--appendfsync", "always"];

Deno.test("an RDB snapshot survives kill -9", () =>
  survivesKill([], (client) => client.call("SAVE")));

Deno.test("the append-only file survives kill -9", () =>
  survivesKill(DURABLE, (client) => client.call("DEL", "s1")));

Deno.test("the LSM engine's SSTables and write-ahead log survive kill -9", () =>
  survivesKill([...DURABLE, "--storage-engine", "lsm"], async (client) => {
    await goCold({ client, isLsm: true });
    await client.call("LSM", "EVICT");
    assert.equal(
      await client.call("RPUSH", "list1", "after the checkpoint"),
      4,
    );
  }));
