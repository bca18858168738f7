/**
 * AiKv and Redis 8.8 or Valkey 9.1 as each other's replicas: they have the same data,
 * down to expiries of fields and the state of streams. `AIKV_TEST_SEED` repeats a run.
 */

import { strict as assert } from "node:assert";
import {
  assertSameContents,
  caughtUp,
  contentsOf,
  infoField,
  until,
} from "../_support/contents.ts";
import {
  type LatestServer,
  latestTest,
  startLatest,
} from "../_support/latest.ts";
import {
  type RespClient,
  scaled,
  SeededRandom,
  startServer,
  testSeed,
  type TestServer,
} from "../_support/mod.ts";
import { randomCommandForRedis } from "../property/_script_commands.ts";

const COMMANDS = scaled(1000);
const OPTIONS = ["--repl-diskless-sync-delay", "0"];
/**
 * Data that neither has; what leaves little to compare; producers of entries so old that
 * each server forgets them when it likes; and trimming between entries, which is XDEL in
 * older words and so moves `max-deleted-entry-id`.
 */
const LEFT_OUT =
  /^(SP?EXPIRE|SADDEX|FLUSH|AR.* \d{8}|XIDMPRECORD|X(ADD|TRIM).* ACKED)/;
const NOT_IN_VALKEY = /^(AR|VADD|XNACK)/;
/** What Redis and Valkey do not propagate in full to their own replicas, either. */
const NOT_PROPAGATED = /^(XCLAIM|XAUTOCLAIM|XREADGROUP|VADD)/;

async function replicate(master: TestServer, replica: TestServer) {
  using writer = await master.connect();
  using reader = await replica.connect();
  await writer.call("REPLICAOF", "NO", "ONE");
  await reader.call("REPLICAOF", "127.0.0.1", master.port);
  await caughtUp(writer, reader);
}

/** The replica's next sync is a full one. */
async function diverge(replica: RespClient): Promise<void> {
  await replica.call("REPLICAOF", "NO", "ONE");
  await replica.call("FLUSHALL");
}

/** Compares after random commands, and again after a full sync. */
async function compare(
  kind: LatestServer,
  master: TestServer,
  replica: TestServer,
  leftOut?: RegExp,
): Promise<void> {
  const seed = testSeed();
  const random = new SeededRandom(seed);
  using writer = await master.connect();
  using reader = await replica.connect();
  const assertSame = async () => {
    await caughtUp(writer, reader);
    const options = { hasProducers: kind === "redis" };
    assertSameContents(
      await contentsOf([replica], options),
      await contentsOf([master], options),
      `seed ${seed}`,
    );
  };
  await replicate(master, replica);
  for (let sent = 1; sent <= COMMANDS;) {
    const command = randomCommandForRedis(random);
    const line = command.join(" ");
    if (LEFT_OUT.test(line) || leftOut?.test(line)) continue;
    if (kind === "valkey" && NOT_IN_VALKEY.test(line)) continue;
    await writer.send(...command);
    if (sent % 10 === 0) await restore(writer, command[1]);
    if (sent++ % 500 === 0) await assertSame();
  }
  assert.equal(await infoField(reader, "unexpected_error_replies"), "0");
  await diverge(reader);
  await replicate(master, replica);
  await assertSame();
}

/** Makes a key again from its own payload, if there is such a key. */
async function restore(client: RespClient, key = ""): Promise<void> {
  const { value } = await client.send("DUMP", key);
  if (value.kind !== "bulk" || value.bytes === null) return;
  await client.call("RESTORE", key, 0, value.bytes, "REPLACE");
}

function refusal(reader) {
  return until(
    "the replica refuses",
    async () =>
      await infoField(reader, "aikv_sync_refused") === "master_lacks_keys",
  );
}

for (const kind of ["redis", "valkey"] as const) {
  for (const engine of ["memory", "lsm"]) {
    latestTest(
      kind,
      `a ${kind} has all that AiKv (${engine}) writes`,
      async () => {
        await using replica = await startLatest(kind, OPTIONS);
        await using aikv = await startServer({
          options: [...OPTIONS, "--storage-engine", engine],
        });
        await compare(kind, aikv, replica);
      },
    );
  }

  latestTest(kind, `AiKv has all that a ${kind} writes`, async () => {
    await using master = await startLatest(kind, OPTIONS);
    await using aikv = await startServer({ options: OPTIONS });
    await compare(kind, master, aikv, NOT_PROPAGATED);
  });

  latestTest(
    kind,
    `a snapshot tells a ${kind} when consumers were last active`,
    async () => {
      await using replica = await startLatest(kind, OPTIONS);
      await using aikv = await startServer({ options: OPTIONS });
      using writer = await aikv.connect();
      using reader = await replica.connect();
      await writer.call("XGROUP", "CREATE", "s", "g", 0, "MKSTREAM");
      await writer.call("XGROUP", "CREATECONSUMER", "s", "g", "never");
      await replicate(aikv, replica);
      const [consumer] = await reader.call(
        "XINFO",
        "CONSUMERS",
        "s",
        "g",
      ) as unknown[][];
      assert.equal(consumer[consumer.indexOf("inactive") + 1], -1);
    },
  );
}

latestTest(
  "valkey",
  "a Valkey gets fields that expire by a second connection, too",
  async () => {
    await using valkey = await startLatest("valkey", [
      ...["--dual-channel-replication-enabled", "yes"],
      ...["--replica-announce-ip", "localhost"],
    ]);
    await using aikv = await startServer({ options: OPTIONS });
    using writer = await aikv.connect();
    await writer.call("HSETEX", "h", "EX", 1000, "FIELDS", 1, "f", "v");
    await replicate(aikv, valkey);
    assert.match(valkey.logs, /Dual channel replication/);
    assertSameContents(await contentsOf([valkey]), await contentsOf([aikv]));
  },
);

latestTest(
  "redis",
  "a retried XADD adds nothing after a switch, in either direction",
  async () => {
    await using redis = await startLatest("redis", OPTIONS);
    await using aikv = await startServer({ options: OPTIONS });
    // Each branch of the hash of IDMPAUTO: it is given 8 bytes more.
    const lengths = [0, 1, 8, 9, 24, 25, 57, 89, 120, 121, 152, 232, 233, 3000];
    for (const [from, to] of [[redis, aikv], [aikv, redis]]) {
      for (const way of ["stream", "snapshot"]) {
        using writer = await from.connect();
        using reader = await to.connect();
        const key = `${from.port} ${way}`;
        const commands = [
          ["XADD", key, "IDMP", "p", "i", "*", "f", "v"],
          ["XADD", key, "IDMPAUTO", "p", "*", "f", "v", "g", "w", "f", "v"],
          ...lengths.map((length) => {
            const text = Array.from({ length }, (_, i) => i % 7).join("");
            return [
              "XADD",
              key,
              "IDMPAUTO",
              "p",
              "*",
              text.slice(0, 3),
              text.slice(3),
            ];
          }),
        ];
        const addAll = async (client: RespClient) =>
          (await client.pipeline(commands)).map(({ value }) => value);
        if (way === "stream") await replicate(from, to);
        else await diverge(reader);
        const ids = await addAll(writer);
        await replicate(from, to);
        await reader.call("REPLICAOF", "NO", "ONE");
        assert.deepEqual(await addAll(reader), ids, `${from.binary} ${way}`);
        assert.equal(await reader.call("XLEN", key), commands.length);
      }
    }
  },
);

for (const channel of ["yes", "no"]) {
  latestTest(
    "redis",
    `a Redis catches up while arrays are written without a pause (repl-rdb-channel ${channel})`,
    async () => {
      await using replica = await startLatest("redis", [
        ...["--repl-rdb-channel", channel, "--key-load-delay", "200000"],
      ]);
      await using aikv = await startServer({
        options: ["--repl-diskless-sync-delay", "1"],
      });
      await replicate(aikv, replica);
      using writer = await aikv.connect();
      using reader = await replica.connect();
      const syncs = async () => Number(await infoField(writer, "sync_full"));
      const before = await syncs();
      // They go on while it waits for the snapshot, loads it, and follows.
      for (let index = 0, seen = 0; seen < 10; index++) {
        await writer.call("ARSET", "array", index, "x");
        assert(await syncs() <= before + 1, "it costs one full sync");
        if (await writer.call("WAIT", 1, 20) === 1) seen++;
      }
      assert.equal(
        await reader.call("ARLEN", "array"),
        await writer.call("ARLEN", "array"),
      );
    },
  );
}

for (const kind of ["redis", "valkey"] as const) {
  latestTest(
    kind,
    `a replica follows a ${kind} whose ID has changed, unless most keys are gone too`,
    async () => {
      await using master = await startLatest(kind, OPTIONS);
      await using replica = await startServer({
        options: ["--appendonly", "yes"],
      });
      using writer = await master.connect();
      using reader = await replica.connect();
      const changeId = (...command: string[]) =>
        writer.pipeline([
          ["MULTI"],
          ["CLIENT", "KILL", "TYPE", "replica"],
          ["DEBUG", "CHANGE-REPL-ID"],
          command,
          ["EXEC"],
        ]);
      // The header has fields before the counts of keys, and this one is compressed.
      await writer.call(
        "FUNCTION",
        "LOAD",
        `#!lua name=f\nredis.register_function('f', function() end) --${
          "x".repeat(100)
        }`,
      );
      await writer.call("MSET", "a", 1, "b", 2, "c", 3);
      await replicate(master, replica);
      await changeId("DEL", "a");
      await until(
        "the replica has synced",
        async () => await reader.call("DBSIZE").catch(() => 0) === 2,
      );
      await caughtUp(writer, reader);
      await changeId("FLUSHALL");
      await refusal(reader);
      assert.equal(await reader.call("DBSIZE"), 2);
    },
  );
}

for (const kind of ["redis", "valkey"] as const) {
  latestTest(
    kind,
    `a replica counts the keys in all databases of a ${kind}, and refuses if it may not`,
    async () => {
      await using master = await startLatest(kind, OPTIONS);
      await using replica = await startServer({
        options: [
          "--appendonly",
          "yes",
          "--masteruser",
          "copy",
          "--masterauth",
          "secret",
        ],
      });
      using writer = await master.connect();
      using reader = await replica.connect();
      const changeId = (...command: string[]) =>
        writer.pipeline([
          ["MULTI"],
          ["CLIENT", "KILL", "TYPE", "replica"],
          ["DEBUG", "CHANGE-REPL-ID"],
          command,
          ["EXEC"],
        ]);
      const rights = ["on", ">secret", "+psync", "+replconf", "+ping"];
      await writer.call("ACL", "SETUSER", "copy", ...rights);
      await writer.call("SET", "lock", 1);
      for (const client of [writer, reader]) await client.call("SELECT", 1);
      await writer.call("MSET", "a", 1, "b", 2, "c", 3, "d", 4);
      await replicate(master, replica);
      for (const [key, left] of [["a", 3], ["b", 2]] as const) {
        await changeId("DEL", key);
        if (key === "a") {
          await refusal(reader);
          assert.equal(await reader.call("DBSIZE"), 4);
          await reader.call("REPLICAOF", "127.0.0.1", master.port);
        }
        await until(
          "the replica has synced",
          async () => await reader.call("DBSIZE").catch(() => 0) === left,
        );
        await caughtUp(writer, reader);
        await writer.call("ACL", "SETUSER", "copy", "+info");
      }
      await changeId("FLUSHDB");
      await refusal(reader);
      assert.equal(await reader.call("DBSIZE"), 2);
    },
  );
}
