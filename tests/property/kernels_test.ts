/**
 * The fast lane beside the handlers: two servers are sent the same generated commands,
 * and one of them never opens its lane. Replies, effects, counted changes and look-ups,
 * and in the end all data have to be the same. As many commands are called by scripts.
 */

import assert from "node:assert/strict";
import { KERNELS } from "../../src/core/mod.ts";
import { SeededRandom, testSeed } from "../_support/mod.ts";
import {
  type TestClient,
  TestServer,
} from "../unit/commands/server_harness.ts";
import { operations } from "./_operations.ts";

/** Commands sent together. */
const PIPELINE = 25;

/** Makes the arguments of a command, from its key on. */
type Maker = (random: SeededRandom) => (string | number)[];

const KEYS = {
  string: ["s1", "s2"],
  list: ["l1", "l2", "l3"],
  set: ["e1", "e2"],
  hash: ["h1", "h2"],
  zset: ["z1", "z2"],
  stream: ["x1", "x2"],
};
const ALL_KEYS = Object.values(KEYS).flat();

function keyOf(type: keyof typeof KEYS) {
  return (random: SeededRandom): string =>
    random.pick(random.chance(0.03) ? ALL_KEYS : KEYS[type]);
}

const string = keyOf("string");
const list = keyOf("list");
const set = keyOf("set");
const hash = keyOf("hash");
const zset = keyOf("zset");
const stream = keyOf("stream");
const any = (random: SeededRandom) => random.pick(ALL_KEYS);

const LONG = "v".repeat(70);
const word = (random: SeededRandom) =>
  random.pick(["a", "b", "c", "d", "e", "7", "-12", "07", LONG]);
const integer = (random: SeededRandom) =>
  random.pick([0, 1, 2, 3, 5, -1, -2, -5, 100, "x", "1.5", `${2n ** 63n}`]);
const score = (random: SeededRandom) =>
  random.pick([0, 1, 2, 2.5, -3, "inf", "-inf", "(1", "nan", "x"]);
const side = (random: SeededRandom) =>
  random.pick(["LEFT", "right", "Left", "RIGHT", "middle"]);

function some<Item>(random: SeededRandom, make: () => Item): Item[] {
  return Array.from({ length: random.pick([1, 1, 1, 2, 3, 8]) }, make);
}

/** By name: the commands that have kernels. */
const MAKERS: Readonly<Record<string, Maker>> = {
  ping: (random) => random.chance(0.5) ? [] : [word(random)],
  echo: (random) => [word(random)],
  get: (random) => [string(random)],
  set: (random) => [
    string(random),
    word(random),
    ...random.pick([
      [],
      ["NX"],
      ["xx"],
      ["PX", integer(random)],
      ["ex", integer(random)],
      ["nx", "px", integer(random)],
      ["PX", integer(random), "NX"],
      ["PX", integer(random), "EX", 1],
      ["PX"],
      ["KEEPTTL"],
    ]),
  ],
  incr: (random) => [string(random)],
  decr: (random) => [string(random)],
  incrby: (random) => [string(random), integer(random)],
  strlen: (random) => [string(random)],
  expire: (random) => [any(random), integer(random)],
  pexpire: (random) => [any(random), integer(random)],
  ttl: (random) => [any(random)],
  pttl: (random) => [any(random)],
  mget: (random) => some(random, () => string(random)),
  mset: (random) => some(random, () => [string(random), word(random)]).flat(),
  exists: (random) => some(random, () => any(random)),
  del: (random) => some(random, () => any(random)),
  lmove: (random) => [list(random), list(random), side(random), side(random)],
  rpoplpush: (random) => [list(random), list(random)],
  lpush: (random) => [list(random), ...some(random, () => word(random))],
  rpush: (random) => [list(random), ...some(random, () => word(random))],
  lpop: (random) => [list(random)],
  rpop: (random) => [list(random)],
  llen: (random) => [list(random)],
  lrange: (random) => [list(random), integer(random), integer(random)],
  lrem: (random) => [list(random), integer(random), word(random)],
  sadd: (random) => [set(random), ...some(random, () => word(random))],
  srem: (random) => [set(random), ...some(random, () => word(random))],
  sismember: (random) => [set(random), word(random)],
  scard: (random) => [set(random)],
  spop: (random) => [set(random)],
  hget: (random) => [hash(random), word(random)],
  hmget: (random) => [hash(random), ...some(random, () => word(random))],
  hgetall: (random) => [hash(random)],
  hexists: (random) => [hash(random), word(random)],
  hlen: (random) => [hash(random)],
  hset: (random) => [
    hash(random),
    ...some(random, () => [word(random), word(random)]).flat(),
  ],
  hmset: (random) => [
    hash(random),
    ...some(random, () => [word(random), word(random)]).flat(),
  ],
  hincrby: (random) => [hash(random), word(random), integer(random)],
  hdel: (random) => [hash(random), ...some(random, () => word(random))],
  zadd: (random) => [
    zset(random),
    ...some(random, () => [score(random), word(random)]).flat(),
  ],
  zrem: (random) => [zset(random), ...some(random, () => word(random))],
  zscore: (random) => [zset(random), word(random)],
  zcard: (random) => [zset(random)],
  zrange: (random) => [zset(random), integer(random), integer(random)],
  zrangebyscore: (random) => [
    zset(random),
    score(random),
    score(random),
    ...random.pick([
      [],
      [],
      ["LIMIT", integer(random), integer(random)],
      ["WITHSCORES"],
    ]),
  ],
  zpopmin: (random) => [zset(random)],
  zpopmax: (random) => [zset(random)],
  xadd: (random) => [
    stream(random),
    ...random.pick([[], [], ["MAXLEN", "~", integer(random)], ["NOMKSTREAM"]]),
    "*",
    ...some(random, () => [word(random), word(random)]).flat(),
  ],
  xtrim: (random) => [
    stream(random),
    "maxlen",
    random.pick(["~", "~", "="]),
    integer(random),
  ],
};

/** What no kernel does, so that kernels meet keys, fields and members past their time. */
const OTHERS: readonly Maker[] = [
  (random) => [
    ...["hpexpire", hash(random), random.integer(1, 9)],
    ...["FIELDS", 1, word(random)],
  ],
  (random) => [
    ...["spexpire", set(random), random.integer(1, 9)],
    ...["MEMBERS", 1, word(random)],
  ],
  (random) => ["persist", any(random)],
  (random) => ["select", random.pick([0, 0, 0, 1])],
];

function commandOf(random: SeededRandom): string {
  if (random.chance(0.04)) return random.pick(OTHERS)(random).join(" ");
  const name = random.pick(Object.keys(MAKERS));
  const args = MAKERS[name](random);
  // A word too many, or too few.
  const oddity = random.integer(0, 49);
  if (oddity === 0) args.push(word(random));
  else if (oddity === 1) args.pop();
  return [name, ...args].join(" ");
}

/** A server, its client, and what has come of commands. */
class Side {
  /** Commands that handlers have run, by name. */
  readonly #handled = new Map<string, number>();

  private constructor(
    readonly server: TestServer,
    readonly client: TestClient,
  ) {
    const { call } = server.server.executor;
    const become = call.become.bind(call);
    call.become = (client, entry) => {
      const { fullName } = entry;
      this.#handled.set(fullName, (this.#handled.get(fullName) ?? 0) + 1);
      become(client, entry);
    };
  }

  /** Names of the commands that have been run by kernels. */
  get ranInLane(): string[] {
    const { commandStats, lane } = this.server.server;
    return [...KERNELS].filter(([name, kernel]) => {
      const { calls } = commandStats.figures[lane.idOf(kernel)];
      return calls > (this.#handled.get(name) ?? 0);
    }).map(([name]) => name);
  }

  static async start(
    hasLane: boolean,
    settings: Readonly<Record<string, string>>,
  ): Promise<Side> {
    const server = await TestServer.start({
      "stream-node-max-entries": "3",
      "enable-debug-command": "yes",
      ...settings,
    });
    server.server.lane.isEnabled = hasLane;
    server.server.updateLane();
    return new Side(server, server.connect());
  }

  async run(commands: readonly string[]): Promise<unknown> {
    const { x } = this.server.server.core;
    const replies = await this.client.send(...commands);
    const effects = this.server.takeBatches().flatMap((batch) => batch.effects);
    const { commandStats } = this.server.server;
    this.server.server.settle();
    const calls = commandStats.figures.map(({ calls, failedCalls }) =>
      `${calls} ${failedCalls}`
    );
    return {
      ...{ replies: replies.split("\r\n"), effects, calls },
      ...{
        dirty: x.dirtyCount(),
        hits: x.hitsCount(),
        misses: x.missesCount(),
      },
    };
  }
}

/** @param wrap makes what is sent of a command */
async function compare(
  wrap: (command: string) => string,
  settings: Readonly<Record<string, string>> = {},
): Promise<void> {
  const random = new SeededRandom(testSeed());
  const open = await Side.start(true, settings);
  const closed = await Side.start(false, settings);
  for (let done = 0; done < operations(10_000); done += PIPELINE) {
    const commands = Array.from(
      { length: PIPELINE },
      () => wrap(commandOf(random)),
    );
    const told = `seed ${random.seed}:\n${commands.join("\n")}`;
    assert.deepEqual(
      await open.run(commands),
      await closed.run(commands),
      told,
    );
    const ms = random.integer(0, 4);
    await open.server.elapse(ms);
    await closed.server.elapse(ms);
  }
  assert.deepEqual(open.ranInLane, [...KERNELS.keys()]);
  assert.deepEqual(closed.ranInLane, []);
  const digest = ["DEBUG DIGEST"];
  assert.deepEqual(await open.run(digest), await closed.run(digest));
}

Deno.test("kernels do as their handlers do", () =>
  compare((command) => command));

// An access marked twice draws twice from the random numbers that SPOP goes by.
Deno.test("kernels mark accesses as their handlers do", () =>
  compare((command) => command, { "maxmemory-policy": "allkeys-lfu" }));

Deno.test("kernels do as their handlers do in scripts", () =>
  compare((command) => {
    const count = command.split(" ").length;
    return `EVAL return{${count},redis.pcall(unpack(ARGV))} 0 ${command}`;
  }));
