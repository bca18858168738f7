/** `maxmemory-compression` on whole servers: capacity, what must fit again, dictionaries and what clients can see. */

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { infoFields } from "../../src/admin/commands/info.ts";
import { addOwnMetrics } from "../../src/admin/prometheus/own_metrics.ts";
import { MetricsText } from "../../src/monitoring/metrics_text.ts";
import type { SeededRandom } from "../_support/mod.ts";
import type { SimulatedServer, World } from "../_support/simulation/mod.ts";
import { isOom, MIB, restart } from "../_support/simulation/small_heap.ts";
import { startCluster } from "../unit/cluster/node/_nodes.ts";
import { type Command, times } from "../unit/types/suite/_fixture.ts";
import { pipeline } from "../unit/types/suite/_simulated.ts";
import { checkedWorld, checkTiers } from "./_tiers.ts";

const LIMIT_BYTES = 4 * MIB;
const PLAIN =
  `save ""\nrepl-diskless-sync-delay 0\nfirst-tier-size 0\nmaxmemory ${LIMIT_BYTES}\nmaxmemory-compression no\n`;
const COMPRESSED = `${PLAIN}maxmemory-compression yes\n`;
const BATCH = 50;

type Fields = Record<string, string>;

/** Makes records of about 900 bytes from phrases that no other call shares. */
function recordsOf(random: SeededRandom): () => Fields {
  const word = () =>
    times(random.integer(3, 9), () => random.pick([..."etaoinshrdlu"])).join(
      "",
    );
  const phrases = times(60, () => times(6, word).join(" "));
  const names = times(8, word);
  return () => ({
    id: Buffer.from(random.bytes(8)).toString("hex"),
    ...Object.fromEntries(
      names.map((name, i) => [
        name + i,
        times(3, () => random.pick(phrases)).join(", "),
      ]),
    ),
  });
}

const WRITES: Record<string, (key: string, fields: Fields) => Command> = {
  strings: (key, fields) => ["SET", key, JSON.stringify(fields)],
  hashes: (key, fields) => ["HSET", key, ...Object.entries(fields).flat()],
  documents: (key, fields) => ["JSON.SET", key, "$", JSON.stringify(fields)],
  "elements of one list": (
    _,
    fields,
  ) => ["RPUSH", "list", JSON.stringify(fields)],
};

/** Writes until the first refusal or `countMax`, and returns how many writes were accepted. */
async function fill(
  node: SimulatedServer,
  write: (n: number) => Command,
  countMax: number = Infinity,
): Promise<number> {
  let count = 0;
  for (let sent = 0; count === sent && sent < countMax; sent += BATCH) {
    const replies = await pipeline(node, times(BATCH, (i) => write(sent + i)));
    count += replies.filter((reply) => !isOom(reply)).length;
  }
  return count;
}

function strings(
  random: SeededRandom,
  prefix: string = "key:",
): (n: number) => Command {
  const record = recordsOf(random);
  return (n) => WRITES.strings(prefix + n, record());
}

async function field(node: SimulatedServer, name: string): Promise<number> {
  return Number(await node.info(name));
}

async function startFull(
  world: World,
  settings: string = "",
): Promise<SimulatedServer> {
  const node = await world.start("node", COMPRESSED + settings);
  await fill(node, strings(world.random));
  return node;
}

/** Fails unless the data are within the limit without any eviction. */
async function assertFits(node: SimulatedServer): Promise<void> {
  await node.call("PING");
  assert(node.server!.core.x.memoryCounted() <= LIMIT_BYTES);
  assert.equal(await field(node, "evicted_keys"), 0);
  checkTiers(node);
}

for (const [form, write] of Object.entries(WRITES)) {
  checkedWorld(
    `more than twice as many ${form} fit, unchanged, and fit again after a restart`,
    async (world) => {
      const record = recordsOf(world.random);
      const commands: Command[] = [];
      const next = (n: number) => commands[n] ??= write(`key:${n}`, record());
      const plain = await world.start("plain", PLAIN);
      const plainCount = await fill(plain, next);
      const node = await world.start("node", COMPRESSED);
      const count = 2 * BATCH * Math.ceil(plainCount / BATCH);
      assert.equal(await fill(node, next, count), count);
      await plain.call("CONFIG", "SET", "maxmemory", "0");
      await plain.call("FLUSHALL");
      await fill(plain, next, count);
      assert.equal(await node.digest(), await plain.digest());
      await fill(node, (n) => next(count + n));
      const digest = await node.digest();
      await node.call("SAVE");
      await restart(node);
      assert(await field(node, "used_memory") < 1.15 * LIMIT_BYTES);
      await world.run(1000);
      await assertFits(node);
      assert.equal(await node.digest(), digest);
    },
  );
}

checkedWorld(
  "what has filled a master fits its replica, by a full sync and by the stream",
  async (world) => {
    const master = await world.start("master", COMPRESSED);
    const follows =
      `${COMPRESSED}maxmemory-policy allkeys-lru\nreplicaof ${master.host} ${master.port}`;
    const early = await world.start("early", follows);
    await world.run(1000);
    await fill(master, strings(world.random));
    const late = await world.start("late", follows);
    await world.run(3000);
    for (const replica of [early, late]) {
      await replica.call("REPLICAOF", "NO", "ONE");
      await world.run(500);
      await assertFits(replica);
      assert.equal(await replica.digest(), await master.digest());
    }
  },
);

checkedWorld(
  "what has filled a node fits another after a slot migration",
  async (world) => {
    const [source, target] = await startCluster(world, 2, COMPRESSED);
    const slot = await source.call("CLUSTER", "KEYSLOT", "{b}");
    const count = await fill(source, strings(world.random, "{b}"));
    assert(await field(source, "aikv_compression_saved_bytes") > LIMIT_BYTES);
    await target.call("CLUSTER", "MIGRATION", "IMPORT", slot, slot);
    await world.run(10_000);
    assert.equal(await target.call("DBSIZE"), count);
    await assertFits(target);
    assert.equal(await field(source, "aikv_compression_dictionaries"), 0);
  },
);

checkedWorld(
  "a cache compresses before it evicts, and keeps a hot key in the first tier",
  async (world) => {
    const node = await world.start(
      "node",
      `${COMPRESSED}maxmemory-policy allkeys-lru`,
    );
    const write = strings(world.random);
    await fill(node, write, 8000);
    assert.equal(await field(node, "evicted_keys"), 0);
    await fill(node, (n) => write(8000 + n), 22_000);
    assert(await field(node, "evicted_keys") > 0);
    assert(await node.call("DBSIZE") > 8000);
    await node.call("HSET", "hot", "field", "value ".repeat(50));
    const read = () => pipeline(node, times(500, () => ["HGETALL", "hot"]));
    await read();
    const promotions = await field(node, "aikv_tier_promotions");
    await read();
    assert.equal(await field(node, "aikv_tier_promotions"), promotions);
  },
);

checkedWorld(
  "reads of keys of several dictionaries train no other, and evict nothing",
  async (world) => {
    const node = await world.start("node", COMPRESSED);
    const kinds = times(2, () => recordsOf(world.random));
    const count = await fill(
      node,
      (n) => ["RPUSH", `key:${n}`, ...Object.values(kinds[+(n > 6000)]())],
    );
    await node.call("UNLINKMATCH", "key:*00");
    await node.call("CONFIG", "SET", "maxmemory-policy", "allkeys-lru");
    const dictionaries = await field(node, "aikv_compression_dictionaries");
    await fill(node, (n) => ["LLEN", `key:${n % count}`], 3 * count);
    assert(await field(node, "aikv_compression_dictionaries") <= dictionaries);
    await assertFits(node);
  },
);

checkedWorld(
  "random values stay in the first tier, and text after them is compressed",
  async (world) => {
    const node = await world.start(
      "node",
      `${COMPRESSED}maxmemory-policy allkeys-random`,
    );
    await fill(
      node,
      (
        n,
      ) => [
        "SET",
        `noise:${n}`,
        Buffer.from(world.random.bytes(600)).toString("base64"),
      ],
      8000,
    );
    assert(await field(node, "evicted_keys") > 0);
    assert.equal(await field(node, "aikv_tier_demotions"), 0);
    assert.equal(await field(node, "aikv_compression_dictionaries"), 0);
    await fill(node, strings(world.random), 12_000);
    assert(await field(node, "aikv_compression_saved_bytes") > LIMIT_BYTES / 2);
  },
);

checkedWorld(
  "other data get another dictionary, and the old one goes with its last record",
  async (world) => {
    const node = await world.start("node", COMPRESSED);
    await fill(node, strings(world.random, "old:"), 5000);
    const before = await field(node, "aikv_compression_dictionaries");
    assert.equal(await fill(node, strings(world.random, "new:"), 4000), 4000);
    const both = await field(node, "aikv_compression_dictionaries");
    assert(before > 0 && both > before);
    await node.call("UNLINKMATCH", "old:*");
    await node.call("CONFIG", "SET", "maxmemory-compression", "no");
    await node.call("UNLINKMATCH", "new:*");
    assert.equal(await field(node, "aikv_compression_dictionaries"), 0);
    assert.equal(await field(node, "aikv_compression_input_bytes"), 0);
    checkTiers(node);
  },
);

checkedWorld(
  "a few old records of each kind do not keep new dictionaries out",
  async (world) => {
    const node = await world.start(
      "node",
      `${COMPRESSED}maxmemory-policy volatile-lru`,
    );
    const kept: Command[] = [];
    for (let kind = 0; kind < 6; kind++) {
      const write = strings(world.random, `${kind}:`);
      for (let first = 0; first < 10_000; first += 1000) {
        await fill(node, (n) => {
          const command = write(first + n);
          if (n !== 0) return [...command, "EX", "100000"];
          kept.push(command);
          return command;
        }, 1000);
        await world.run(200);
      }
    }
    const input = await field(node, "aikv_compression_input_bytes");
    assert(input > 3 * await field(node, "aikv_compression_output_bytes"));
    assert(input > LIMIT_BYTES);
    for (const [, key, value] of kept) {
      assert.equal(
        await node.call("GET", key),
        value,
      );
    }
    checkTiers(node);
  },
);

checkedWorld(
  "a flush drops the dictionaries, and INFO and the metrics show the saving until then",
  async (world) => {
    const node = await startFull(world);
    const saved = await field(node, "aikv_compression_saved_bytes");
    assert(saved > LIMIT_BYTES);
    const text = new MetricsText();
    addOwnMetrics(text, node.server!, infoFields(node.server!, ["memory"]));
    assert(String(text).includes(`\naikv_compression_saved_bytes ${saved}\n`));
    assert.match(await node.call("MEMORY", "DOCTOR"), /Compression saves/);
    await node.call("FLUSHALL", "SYNC");
    assert.equal(await field(node, "aikv_compression_dictionaries"), 0);
    assert.equal(await field(node, "aikv_second_tier_bytes"), 0);
  },
);

checkedWorld(
  "replies about a key are the same whether or not it is compressed",
  async (world) => {
    const write = strings(world.random);
    const commands = times(6000, write);
    const replies = [];
    for (const settings of [`${PLAIN}maxmemory 0\n`, COMPRESSED]) {
      const node = await world.start(`node${replies.length}`, settings);
      await fill(node, (n) => commands[n], commands.length);
      assert.equal(
        await field(node, "aikv_second_tier_keys") > 1000,
        settings === COMPRESSED,
      );
      const asked = await pipeline(
        node,
        times(100, (n) => [
          ["MEMORY", "USAGE", `key:${n}`],
          ["DUMP", `key:${n}`],
          ["OBJECT", "ENCODING", `key:${n}`],
          ["STRLEN", `key:${n}`],
          ["GET", `key:${n}`],
        ]).flat(),
      );
      replies.push([
        asked,
        /serializedlength:\d+/.exec(
          await node.call("DEBUG", "OBJECT", "key:200"),
        )![0],
      ]);
    }
    assert.deepEqual(replies[1], replies[0]);
  },
);

/** Commands that make a key, read it and change it. */
const USES: Record<string, (key: string, fields: Fields) => Command[]> = {
  string: (key, fields) => [
    ["SET", key, JSON.stringify([fields, fields.id.endsWith("0") && fields])],
    ["GET", key],
    ["GETRANGE", key, "5", "50"],
    ["HGETALL", key],
    ["APPEND", key, fields.id],
  ],
  table: (key, fields) => [
    ["HSET", key, "7", "-300", ...Object.entries(fields).flat()],
    ["HGETALL", key],
    ["HGET", key, "7"],
    ["HGET", key, "id"],
    ["HGET", key, "none"],
    ["HMGET", key, "id", "7"],
    ["GET", key],
    ["HINCRBY", key, "7", "1"],
    ["HEXPIREAT", key, "4000000000", "FIELDS", "1", "id"],
    ["HPERSIST", key, "FIELDS", "1", "id"],
  ],
  listpack: (key, fields) =>
    USES.table(
      key,
      Object.fromEntries(
        Object.entries(fields).map(([name, text]) => [name, text.slice(0, 60)]),
      ),
    ),
  document: (key, fields) => [
    WRITES.documents(key, fields),
    ...[[], ["."], ["$"], ["$.id"], ["x"]].map((
      path,
    ) => ["JSON.GET", key, ...path]),
    ["JSON.STRAPPEND", key, "$.id", '"x"'],
  ],
  list: (key, fields) => [
    ["RPUSH", key, ...Object.values(fields)],
    ["LRANGE", key, "0", "-1"],
    ["LLEN", key],
    ["LSET", key, "0", fields.id],
  ],
};

checkedWorld(
  "reads and changes of compressed keys get the replies of a server without a limit",
  async (world) => {
    const { random } = world;
    const record = recordsOf(random);
    const kinds = Object.values(USES);
    const uses = (n: number) => kinds[n % kinds.length](`key:${n}`, record());
    const keys = 7000;
    const writes = times(keys, (n) => uses(n)[0]);
    const commands = times(3000, (): Command[] => {
      const n = random.integer(0, keys - 1);
      const some = times(random.integer(1, 2), () => {
        const expiry = ["EXPIREAT", `key:${n}`, "4100000000"];
        return random.pick([...uses(n).slice(1), expiry]);
      });
      return random.chance(0.2) ? [["MULTI"], ...some, ["EXEC"]] : some;
    });
    const inOrder = (reply) =>
      Array.isArray(reply) ? reply.map(inOrder).sort() : String(reply);
    const results = [];
    for (const settings of [`${PLAIN}maxmemory 0\n`, COMPRESSED]) {
      const node = await world.start(`node${results.length}`, settings);
      assert.equal(await fill(node, (n) => writes[n], keys), keys);
      const replies = [];
      for (let at = 0; at < commands.length; at += BATCH) {
        const batch = commands.slice(at, at + BATCH).flat();
        replies.push(...await pipeline(node, batch));
      }
      assert.equal(
        await field(node, "aikv_compression_saved_bytes") > LIMIT_BYTES / 4,
        settings === COMPRESSED,
      );
      results.push([replies.map(inOrder), await node.digest()]);
    }
    assert.deepEqual(results[1], results[0]);
  },
);

checkedWorld(
  "MEMORY DOCTOR estimates the saving while compression is off, and keeps no dictionary",
  async (world) => {
    const node = await world.start("node", `${PLAIN}maxmemory 0\n`);
    await fill(node, strings(world.random), 7000);
    assert.match(
      await node.call("MEMORY", "DOCTOR"),
      /compresses by about [789]0%/,
    );
    assert.equal(await field(node, "aikv_compression_dictionaries"), 0);
    assert.equal(await field(node, "aikv_tier_demotions"), 0);
  },
);

checkedWorld(
  "the LSM engine says that it does not use the option",
  async (world) => {
    const node = await world.start(
      "node",
      "storage-engine lsm\nmaxmemory-compression yes",
    );
    assert.match(
      await node.call("MEMORY", "DOCTOR"),
      /no effect with the LSM engine/,
    );
  },
);
