/** Commands of Redis's and Valkey's slot migrations in a log, and from clients. */

import { strict as assert } from "node:assert";
import { MemoryFiles } from "../../_support/memory_files.ts";
import { encodeCommand } from "../../_support/resp_client.ts";
import { TestServer } from "./server_harness.ts";
import { Storage } from "../../../src/persistence/node/storage.ts";

const INCR = "appendonlydir/appendonly.aof.1.incr.aof";
const SETTINGS = { save: "", appendonly: "yes" };
/** Their slots are 3300, 7365 and 3168. */
const KEYS = ["{b}1", "{b}2", "{c}", "{f}"];

/** The keys of databases 0 and 5 that are left after a log has set all, and gone on so. */
async function keysAfter(...lines: string[]): Promise<string[]> {
  const files = new MemoryFiles();
  const first = await TestServer.start(SETTINGS, files);
  await first.server.get(Storage).appendOnly.loadAtStart();
  files.killProcesses();
  const sets = KEYS.map((key) => `SET ${key} v`);
  const log = ["SELECT 5", ...sets, "SELECT 0", ...sets, ...lines]
    .flatMap((line) => [...encodeCommand(line.split(" "))]);
  files.put(INCR, Uint8Array.from(log));
  const server = await TestServer.start(SETTINGS, files);
  assert.ok(await server.server.get(Storage).appendOnly.loadAtStart());
  const client = server.connect();
  assert.match(await client.send("INFO stats"), /unexpected_error_replies:0/);
  const namesIn = async (db: number) =>
    (await client.send(`SELECT ${db}`, "KEYS *")).match(/\{.*/g)?.sort() ?? [];
  const names = await namesIn(0);
  assert.deepEqual(await namesIn(5), names);
  return names;
}

Deno.test("TRIMSLOTS in a log removes the keys of its slots from all databases", async () => {
  assert.deepEqual(await keysAfter("TRIMSLOTS RANGES 2 3200 3300 7365 7365"), [
    "{f}",
  ]);
  assert.deepEqual(
    await keysAfter("MULTI", "TRIMSLOTS RANGES 1 0 16383", "EXEC"),
    [],
  );
});

Deno.test("CLUSTER FLUSHSLOT in a log removes the keys of its slot", async () => {
  assert.deepEqual(await keysAfter("cluster flushslot 3300"), ["{c}", "{f}"]);
});

Deno.test("the state of another cluster's migrations changes no keys", async () => {
  const left = await keysAfter(
    "CLUSTER SYNCSLOTS ESTABLISH SOURCE a NAME b SLOTSRANGE 3300 3301",
    "CLUSTER SYNCSLOTS ACK",
    "CLUSTER SYNCSLOTS FINISH STATE SUCCESS NAME b",
    "CLUSTER SYNCSLOTS CONF SLOT-INFO 3300:5:3",
    "CLUSTER SETSLOT 3300 NODE a",
  );
  assert.deepEqual(left, KEYS);
});

Deno.test("clients of a server outside a cluster cannot trim slots", async () => {
  const client = (await TestServer.start({ save: "" })).connect();
  await client.send("SET a 1");
  for (
    const command of ["TRIMSLOTS RANGES 1 0 16383", "CLUSTER SYNCSLOTS ACK"]
  ) {
    assert.match(
      await client.send(command),
      /^-ERR .* cluster support disabled/,
    );
  }
  assert.equal(await client.send("DBSIZE"), ":1\r\n");
});
