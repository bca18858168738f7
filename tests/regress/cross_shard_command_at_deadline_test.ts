/** A cross-shard command missed a key that was alive in its own shard, but not by RESTORE in another. */

import { strict as assert } from "node:assert";
import { spanning } from "../unit/cluster/transactions/node/_spanning.ts";

/** Runs lines in a transaction, with `a` and `b` for keys of two shards. */
async function exec({ client, keys: [, a, b] }, ...lines) {
  await client.call("MULTI");
  for (const line of lines) {
    await client.call(
      ...line.split(" ").map((word) => ({ a, b })[word] ?? word),
    );
  }
  return await client.call("EXEC");
}

const MANY = Array.from({ length: 100 }, (_, at) => `member${at}`).join(" ");
const SETS = ["SADD a x", `SADD b ${MANY}`];
const UNION = ["SUNIONSTORE b a b", "SISMEMBER b x", "SISMEMBER a x"];

spanning(
  "a key takes part in commands in its last millisecond",
  async (test) => {
    const { world, servers } = test;
    world.wallClockMs = servers[0].nowMs();
    const atDeadline = async (setup, ...lines) => {
      await exec(test, "DEL a b", ...setup, "PEXPIRE a 10");
      world.wallClockMs += 10;
      return await exec(test, ...lines);
    };
    assert.deepEqual(await atDeadline(SETS, ...UNION, "PTTL b"), [
      101,
      1,
      1,
      -1,
    ]);
    assert.deepEqual(
      await atDeadline(SETS, "RENAME a b", "SMEMBERS b", "PTTL b"),
      ["OK", ["x"], 0],
    );
    assert.deepEqual(
      await atDeadline(
        ["PFADD a member0", `PFADD b ${MANY}`],
        "PFMERGE a b",
        "PTTL a",
      ),
      ["OK", 0],
    );
    assert.deepEqual(
      await atDeadline(
        ["HSET a f 1", "HPEXPIRE a 10 FIELDS 1 f"],
        "COPY a b",
        "HGET a f",
        "HGET b f",
      ),
      [1, "1", "1"],
    );
    world.wallClockMs++;
    assert.deepEqual(await exec(test, "EXISTS a b"), [0]);
  },
);

spanning("a key expires by its own shard's clock", async (test) => {
  test.servers[2].advance(60_000);
  await exec(test, ...SETS, "EXPIRE a 30");
  assert.deepEqual(await exec(test, ...UNION), [101, 1, 1]);
  await exec(test, "DEL a b", "PFADD a x", `PFADD b ${MANY}`, "EXPIRE a 30");
  const [before, , after] = await exec(
    test,
    "PEXPIRETIME a",
    "PFMERGE a b",
    "PEXPIRETIME a",
  );
  assert.equal(after, before);
});
