/**
 * A small heap is filled through every way in. Whatever the server acknowledged is
 * complete, compared with a server that has room; or it has refused.
 */

import { strict as assert } from "node:assert";
import { toBytes } from "../../src/base/byte_string.ts";
import { bytesToLatin1, ReplyError } from "../_support/resp_value.ts";
import { simulate } from "../_support/simulation/mod.ts";
import {
  isOom,
  limitHeap,
  restart,
  saveInBackground,
  startSmall,
} from "../_support/simulation/small_heap.ts";
import { startCluster } from "../unit/cluster/node/_nodes.ts";
import { FIXTURES } from "../unit/types/suite/_fixtures.ts";

const HEAP_MIB = 16;
const LOGGING = "appendonly yes\nauto-aof-rewrite-percentage 0\nsave ''\n";
/** Of the hash tag that all keys have. */
const SLOT = 3300;
/** The byte that each character of a reply stands for. */
const BYTES = new Map(
  Array.from({ length: 256 }, (_, i) => [bytesToLatin1(Uint8Array.of(i)), i]),
);
const CALL = "return redis.call(unpack(ARGV))";

/** A deterministic write of some type that adds up to about 100 kB. */
function randomWrite(random, serial: number): (string | Uint8Array)[] {
  const key = (type: string) => `{b}${type}${random.integer(0, 20)}`;
  const text = (most = 100_000) =>
    String(random.nextUint32()).repeat(random.integer(1, most / 10));
  const many = (make: (name: string) => string[]) =>
    Array.from(
      { length: random.integer(1, 200) },
      (_, i) => make(`${serial}.${i}.${text(400)}`),
    ).flat();
  return random.pick([
    () => ["SET", `{b}s${serial}`, text()],
    () => ["MSET", ...many((name) => [`{b}${name}`, "v"])],
    () => ["SETRANGE", key("r"), String(random.integer(0, 200_000)), "x"],
    () => ["APPEND", key("r"), text()],
    () => ["RPUSH", key("l"), ...many((name) => [name])],
    () => ["SADD", key("e"), ...many((name) => [name])],
    () => ["ZADD", key("z"), ...many((name) => [String(serial), name])],
    () => ["HSET", key("h"), ...many((name) => [name, "v"])],
    () => ["XADD", key("x"), `${serial}-1`, "f", text()],
    () => ["ARSET", key("a"), String(serial * 200), ...many((name) => [name])],
    () => ["JSON.SET", `{b}j${serial}`, "$", `"${text(1000)}"`],
    () => {
      const { commands } = random.pick(random.pick(FIXTURES).samples);
      return commands(`{b}f${serial}`)[0].map(toBytes);
    },
    () => ["SUNIONSTORE", key("e"), key("e"), key("e")],
    () => ["COPY", key("l"), `{b}c${serial}`],
    () => ["PEXPIREAT", key("h"), "9000000000000"],
    () => ["LPOP", key("l"), "3"],
    () => ["UNLINK", key(random.pick(["l", "e", "z", "h"]))],
  ])();
}

/** Writes to a server that has room until it holds so many mebibytes. */
async function writeUpTo(world, node, mebibytes: number, after = () => {}) {
  const { x } = node.server.core;
  for (let serial = 1; x.memoryUsed() < mebibytes * 2 ** 20; serial++) {
    await node.call(...randomWrite(world.random, serial));
    await after();
  }
}

/** Sends writes in one of a client's ways; returns those that were acknowledged. */
async function writeSomehow(random, client, oracle, serial: number) {
  const send = (...command) => {
    client.post(...command);
    return client.reply();
  };
  const way = random.pick(["plain", "plain", "multi", "script", "restore"]);
  const writes = [randomWrite(random, 2 * serial)];
  let replies;
  if (way === "plain") replies = [await send(...writes[0])];
  else if (way === "script") {
    replies = [await send("EVAL", CALL, 0, ...writes[0])];
  } else if (way === "restore") {
    const payload = await oracle.call("DUMP", `{b}z${random.integer(0, 20)}`);
    if (payload === null) return { written: [], refused: 0 };
    const bytes = Uint8Array.from(payload, (one) => BYTES.get(one));
    writes[0] = ["RESTORE", `{b}d${serial}`, 0, bytes];
    replies = [await send(...writes[0])];
  } else {
    writes.push(randomWrite(random, 2 * serial + 1));
    await send("MULTI");
    for (const write of writes) await send(...write);
    replies = await send("EXEC");
  }
  for (const reply of replies) {
    assert(!(reply instanceof ReplyError) || isOom(reply), String(reply));
  }
  const written = writes.filter((_, index) => !isOom(replies[index]));
  return { written, refused: writes.length - written.length };
}

Deno.test("what a full server has acknowledged to clients is complete, and survives every restart", async () => {
  await simulate(async (world) => {
    // A replica's margin is half of the headroom, which at 16 MiB is a single large slab.
    const mebibytes = 2 * HEAP_MIB;
    const node = await startSmall(world, "small", mebibytes, LOGGING);
    const oracle = await world.start("oracle");
    const replica = await startSmall(world, "replica", mebibytes);
    await replica.call("REPLICAOF", node.host, node.port);
    await world.run(10_000);
    const client = await node.connect();
    for (let serial = 1, refusals = 0; refusals < 100; serial++) {
      const { written, refused } = await writeSomehow(
        world.random,
        client,
        oracle,
        serial,
      );
      for (const write of written) await oracle.call(...write);
      refusals += refused;
    }
    const expected = await oracle.digest();
    assert.equal(await node.digest(), expected);
    assert.equal(await client.call("WAIT", 1, 5000), 1);
    assert.equal(await replica.digest(), expected);
    assert.equal(await node.info("sync_full"), "1");
    await restart(node);
    assert.equal(await node.digest(), expected, "replayed");
    for (const preamble of ["yes", "no"]) {
      await node.call("CONFIG", "SET", "aof-use-rdb-preamble", preamble);
      assert.equal(await saveInBackground(world, node, "BGREWRITEAOF"), "ok");
      await restart(node);
      assert.equal(await node.digest(), expected, `preamble ${preamble}`);
    }
  });
});

Deno.test("a log is loaded whole, or the start is refused and the log is kept", async () => {
  await simulate(async (world) => {
    const node = await world.start("node", LOGGING);
    await writeUpTo(world, node, HEAP_MIB);
    const expected = await node.digest();
    const outcomes = [];
    const some = () => world.random.integer(HEAP_MIB / 2, 2 * HEAP_MIB);
    for (const mebibytes of [HEAP_MIB / 2, some(), some(), 4 * HEAP_MIB]) {
      limitHeap(node, mebibytes);
      const isUp = await restart(node).then(() => true, () => false);
      if (isUp) assert.equal(await node.digest(), expected);
      else assert.match(node.log.at(-1)!, /Out of memory reading the append/);
      outcomes.push(isUp);
    }
    assert.deepEqual([outcomes[0], outcomes.at(-1)], [false, true]);
  });
});

Deno.test("a replica acknowledges only what it has, and catches up when there is room", async () => {
  await simulate(async (world) => {
    const master = await world.start("master", "repl-diskless-sync-delay 0");
    const replica = await startSmall(world, "replica", HEAP_MIB);
    await replica.call("REPLICAOF", master.host, master.port);
    await world.run(2000);
    let isFull = false;
    await writeUpTo(world, master, 1.5 * HEAP_MIB, async () => {
      if (isFull || !world.random.chance(0.02)) return;
      isFull = await master.call("WAIT", 1, 100) === 0;
      if (!isFull) assert.equal(await replica.digest(), await master.digest());
    });
    assert.equal(await master.call("WAIT", 1, 2000), 0);
    assert.equal(await replica.info("master_link_status"), "down");
    assert.match(replica.log.join("\n"), /cannot be applied \('OOM /);
    await master.call("FLUSHALL");
    await master.call("SET", "key", "value");
    assert.equal(await master.call("WAIT", 1, 50_000), 1);
    assert.equal(await replica.digest(), await master.digest());
  });
});

Deno.test("slots that do not fit stay with their source, and move when there is room", async () => {
  await simulate(async (world) => {
    const [source, target] = await startCluster(world, 2);
    limitHeap(target, HEAP_MIB);
    await writeUpTo(world, source, 1.5 * HEAP_MIB);
    const expected = await source.digest();
    const status = async () =>
      String(await source.call("CLUSTER", "MIGRATION", "STATUS", "ALL"));
    await target.call("CLUSTER", "MIGRATION", "IMPORT", SLOT, SLOT);
    await world.until(
      "the import is refused",
      async () => (await status()).includes("not enough memory for the slots"),
    );
    assert.equal(await source.digest(), expected);
    assert.equal(await source.call("EXISTS", "{b}none"), 0);
    limitHeap(target, 4 * HEAP_MIB);
    await world.until(
      "the slots have moved",
      async () => (await status()).includes("completed"),
    );
    assert.equal(await target.digest(), expected);
  });
});
