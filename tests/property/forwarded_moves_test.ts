/**
 * Many clients of nodes that forward, all at work at the same time, while slots move:
 * none hears an error, none waits in vain, and each finds exactly what it and
 * its partner have written. forwarding_test.ts compares the replies of all commands, but
 * has one client at work at a time.
 *
 * `AIKV_PROPERTY_RUNS` sets how many worlds a test makes, `AIKV_TEST_SEED` repeats
 * a run.
 */

import { strict as assert } from "node:assert";
import { Buffer } from "node:buffer";
import { encodeCommand, sampled, type SeededRandom } from "../_support/mod.ts";
import type { SimulatedClient, World } from "../_support/simulation/mod.ts";
import { slotOfKey } from "../_support/slots.ts";
import { ForwardingCluster } from "../unit/cluster/forwarding/node/_cluster.ts";
import { inWorlds } from "./_worlds.ts";

const NODES = 3;
const MOVES = sampled(25, 8);
const TAGS = ["{a}", "{b}", "{c}", "{d}"];
/** Last element of a queue. */
const END = "end";

const SCRIPT = `
  local first = redis.call("INCR", KEYS[1])
  redis.call("SELECT", 4)
  return { first, redis.call("INCR", KEYS[1]) }`;

/** Clients at random nodes of a cluster, and what they do until it is over. */
class Workers {
  isOver = false;
  rounds = 0;

  constructor(
    readonly world: World,
    readonly cluster: ForwardingCluster,
    readonly random: SeededRandom,
  ) {}

  #connect(): Promise<SimulatedClient> {
    return this.random.pick(this.cluster.servers).connect();
  }

  #pause(): Promise<void> {
    this.rounds++;
    return this.world.run(this.random.integer(0, 10));
  }

  /** Counts in keys of several shards, by pipelines. */
  async count(name: string): Promise<void> {
    const client = await this.#connect();
    const counts = new Map(TAGS.map((tag) => [tag, 0]));
    while (!this.isOver) {
      const commands = [];
      const expected = Array.from(
        { length: this.random.integer(1, 12) },
        () => {
          const tag = this.random.pick(TAGS);
          const count = counts.get(tag)! + 1;
          counts.set(tag, count);
          commands.push(encodeCommand(["INCR", `${tag}${name}`]));
          return count;
        },
      );
      client.postBytes(Buffer.concat(commands));
      for (const count of expected) assert.equal(await client.reply(), count);
      await this.#pause();
    }
  }

  /** Writes keys of all shards at once, and reads them. */
  async writeAll(name: string): Promise<void> {
    const client = await this.#connect();
    const keys = TAGS.map((tag) => `${tag}${name}`);
    for (let round = 0; !this.isOver; round++) {
      const value = String(round);
      await client.call("MSET", ...keys.flatMap((key) => [key, value]));
      assert.deepEqual(
        await client.call("MGET", ...keys),
        keys.map(() => value),
      );
      if (round % 5 === 0) {
        assert.equal(await client.call("DEL", ...keys), keys.length);
        assert.equal(await client.call("EXISTS", ...keys), 0);
      }
      await this.#pause();
    }
  }

  /** Transactions that leave two keys equal. */
  async transact(name: string): Promise<void> {
    const client = await this.#connect();
    for (let round = 1; !this.isOver; round++) {
      for (const tag of TAGS) {
        client.post("MULTI");
        client.post("INCR", `${tag}${name}1`);
        client.post("INCR", `${tag}${name}2`);
        client.post("EXEC");
        for (let queued = 0; queued < 3; queued++) await client.reply();
        assert.deepEqual(await client.reply(), [round, round]);
      }
      await this.#pause();
    }
  }

  /** Scripts that count in two databases. */
  async script(name: string): Promise<void> {
    const client = await this.#connect();
    await client.call("SELECT", 3);
    for (let round = 1; !this.isOver; round++) {
      for (const tag of TAGS) {
        const key = `${tag}${name}`;
        const counts = await client.call("EVAL", SCRIPT, 1, key);
        assert.deepEqual(counts, [round, round]);
      }
      await this.#pause();
    }
  }

  /** Adds to a stream, and has somebody else read each entry as it comes. */
  async stream(key: string): Promise<void> {
    const writer = await this.#connect();
    const reader = await this.#connect();
    let last = "0-0";
    for (let round = 0; !this.isOver; round++) {
      reader.post("XREAD", "BLOCK", 0, "STREAMS", key, last);
      if (this.random.chance(0.5)) await this.#pause();
      const id = await writer.call("XADD", key, "*", "round", round);
      const read = await reader.reply();
      assert.deepEqual(read, [[key, [[id, ["round", String(round)]]]]]);
      last = String(id);
    }
  }

  /** Fills a queue until it is over. */
  async fill(queue: string): Promise<number> {
    const client = await this.#connect();
    let count = 0;
    while (!this.isOver) {
      await client.call("RPUSH", queue, count++);
      await this.#pause();
    }
    await client.call("RPUSH", queue, END);
    return count;
  }

  /**
   * Takes the elements of a queue as they come, until there are no more.
   * @param seconds of each wait; 0: until there is one
   */
  async take(queue: string, seconds: number): Promise<string[]> {
    const client = await this.#connect();
    const elements: string[] = [];
    for (;;) {
      const startMs = this.world.time.nowMs;
      const taken = await client.call("BLPOP", queue, seconds);
      if (taken === null) {
        const waitedMs = this.world.time.nowMs - startMs;
        assert(
          waitedMs >= seconds * 1000 && waitedMs < seconds * 1000 + 100,
          `waited ${waitedMs} ms for ${seconds} s`,
        );
        continue;
      }
      const [key, element] = taken as string[];
      assert.equal(key, queue);
      if (element === END) {
        // For the others who take from this queue.
        await client.call("RPUSH", queue, END);
        return elements;
      }
      elements.push(element);
    }
  }
}

/** Every element comes once, and to each who takes them in their order. */
async function passOn(workers: Workers, queue: string): Promise<void> {
  const [count, ...taken] = await Promise.all([
    workers.fill(queue),
    workers.take(queue, 0),
    workers.take(queue, 0.02),
    workers.take(queue, 1),
  ]);
  const byNumber = (one: string, other: string) => Number(one) - Number(other);
  for (const elements of taken) {
    assert.deepEqual(elements, elements.toSorted(byNumber));
  }
  assert.deepEqual(
    taken.flat().sort(byNumber),
    Array.from({ length: count }, (_, number) => String(number)),
  );
}

/** Ways of moving slots, and keys in each that nobody changes, so that it takes its time. */
const WAYS = {
  "in one step": ["moveAtOnce", 300],
  "key by key": ["move", 20],
} as const;

for (const [name, [way, stillKeys]] of Object.entries(WAYS)) {
  Deno.test(`clients of nodes that forward notice nothing while slots move ${name}`, async () => {
    await inWorlds(async (world) => {
      const random = world.random.fork();
      const cluster = await ForwardingCluster.start(world, NODES);
      const [first] = cluster.servers;
      for (const tag of TAGS) {
        const keys = Array.from({ length: stillKeys }, (_, key) => key);
        const words = keys.flatMap((key) => [`${tag}still${key}`, key]);
        await first.call("MSET", ...words);
      }
      const workers = new Workers(world, cluster, random.fork());
      const working = [
        ...["count1", "count2"].map((name) => workers.count(name)),
        ...["all1", "all2"].map((name) => workers.writeAll(name)),
        ...["transacted1", "transacted2"].map((name) => workers.transact(name)),
        // Keys in other databases than the first do not move one by one.
        ...(way === "move" ? [] : ["counted1", "counted2"])
          .map((name) => workers.script(name)),
        ...TAGS.map((tag) => workers.stream(`${tag}stream`)),
        ...TAGS.map((tag) => passOn(workers, `${tag}queue`)),
      ];
      const moving = async () => {
        for (let move = 0; move < MOVES; move++) {
          const slot = slotOfKey(random.pick(TAGS));
          const target = (cluster.owners[slot] + random.integer(1, 2)) % NODES;
          await cluster[way](slot, target);
          await world.run(random.integer(0, 50));
        }
        workers.isOver = true;
      };
      await Promise.all([...working, moving()]);
      assert(workers.rounds > 10 * MOVES);
    });
  });
}
