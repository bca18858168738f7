/** Replicas of AiKv with clients of their own. */

import { strict as assert } from "node:assert";
import {
  type RespClient,
  sleep,
  startServer,
  type TestServer,
} from "../_support/mod.ts";

const WAIT_MS = 60_000;

async function until(
  isSo: () => Promise<boolean>,
  what: string,
): Promise<void> {
  const endMs = performance.now() + WAIT_MS;
  while (!await isSo()) {
    if (performance.now() > endMs) throw new Error(`never: ${what}`);
    await sleep(20);
  }
}

async function field(client: RespClient, name: string): Promise<string> {
  const info = String(await client.call("INFO", "everything"));
  return new RegExp(`^${name}:(.*?)\r?$`, "m").exec(info)?.[1] ?? "";
}

async function follow(replica: RespClient, master: TestServer): Promise<void> {
  await replica.call("REPLICAOF", "127.0.0.1", master.port);
  await until(
    async () => await field(replica, "master_link_status") === "up",
    "the replica is connected",
  );
}

async function caughtUp(
  replica: RespClient,
  master: RespClient,
): Promise<void> {
  const offset = await field(master, "master_repl_offset");
  await until(
    async () => Number(await field(replica, "slave_repl_offset")) >= +offset,
    `the replica has executed ${offset} bytes`,
  );
}

Deno.test("a script that takes long holds up the master's stream, and no more", async () => {
  await using master = await startServer({
    options: ["--repl-diskless-sync-delay", "0"],
  });
  await using copy = await startServer({
    options: ["--busy-reply-threshold", "10"],
  });
  using writer = await master.connect();
  using replica = await copy.connect();
  using other = await copy.connect();
  await follow(replica, master);
  const script = replica.call("EVAL", "while true do end", 0);
  script.catch(() => {});
  await until(
    () => other.call("PING").then(() => false, () => true),
    "clients hear that a script takes long",
  );
  await writer.call("SET", "k", "v");
  // The replica's cron looks after the stream once a second.
  await sleep(1500);
  assert.equal(await other.call("SCRIPT", "KILL"), "OK");
  await assert.rejects(script);
  await caughtUp(replica, writer);
  assert.equal(await replica.call("GET", "k"), "v");
});

Deno.test("the file that a replica is sent is the master's save, if it saves at all", async () => {
  for (const save of ["3600 1", ""]) {
    await using master = await startServer({
      options: ["--repl-diskless-sync", "no", "--save", save],
    });
    await using copy = await startServer();
    using writer = await master.connect();
    using replica = await copy.connect();
    await writer.call("SET", "k", "v");
    await follow(replica, master);
    assert.equal(await replica.call("GET", "k"), "v");
    const names = [...Deno.readDirSync(master.directory)].map(({ name }) =>
      name
    );
    assert.equal(names.includes("dump.rdb"), save !== "", names.join());
    assert.ok(!names.some((name) => name.startsWith("temp-")), names.join());
    const changes = await field(writer, "rdb_changes_since_last_save");
    assert.equal(changes, save === "" ? "1" : "0");
  }
});

Deno.test("a replica that is cut off says so to whoever asks after that", async () => {
  await using master = await startServer({
    options: ["--repl-diskless-sync-delay", "0"],
  });
  await using copy = await startServer();
  using writer = await master.connect();
  using replica = await copy.connect();
  await follow(replica, master);
  for (let round = 0; round < 5; round++) {
    // Without the password it does not come back before it is asked.
    await writer.pipeline([
      ["MULTI"],
      ["CONFIG", "SET", "requirepass", "secret"],
      ["CLIENT", "KILL", "TYPE", "replica"],
      ["EXEC"],
    ]);
    assert.equal(await field(replica, "master_link_status"), "down");
    await writer.call("CONFIG", "SET", "requirepass", "");
    await until(
      async () => await field(replica, "master_link_status") === "up",
      "the replica is connected",
    );
  }
});
