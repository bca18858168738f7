/**
 * The fast lane beside the handlers: two servers are sent the same generated commands,
 * and one of them never opens its lane. Replies, effects, counted changes and look-ups,
 * and in the end all data have to be the same. As many commands are called by scripts,
 * queued in transactions, sent by a restricted user, and heard of by other clients.
 */

import assert from "node:assert/strict";
import { scaledUp, SeededRandom, testSeed } from "../_support/mod.ts";
import {
  type TestClient,
  TestServer,
} from "../unit/commands/server_harness.ts";

/** Commands sent together. */
const PIPELINE = 25;

/** Makes the arguments of a command, from its key on. */
type Maker = (random: SeededRandom) => (string | number)[];

const KEYS = {
  string: ["s1", "s2"],
  list: ["l1", "l2", "l3"],
  set: ["e1", "e2"],
  bitmap: ["b1"],
  hyperLogLog: ["p1", "p2"],
  hash: ["h1", "h2"],
  zset: ["z1", "z2"],
  stream: ["x1", "x2"],
  array: ["a1", "a2"],
  json: ["j1", "j2"],
  bloom: ["f1"],
  cuckoo: ["c1"],
  countMin: ["m1"],
  topK: ["k1"],
  tDigest: ["d1"],
  series: ["t1"],
};
const ALL_KEYS = Object.values(KEYS).flat();

function keyOf(type: keyof typeof KEYS) {
  return (random: SeededRandom): string =>
    random.pick(random.chance(0.03) ? ALL_KEYS : KEYS[type]);
}

const string = keyOf("string");
const list = keyOf("list");
const set = keyOf("set");
const bitmap = (random: SeededRandom) =>
  keyOf(random.chance(0.7) ? "bitmap" : "string")(random);
const hyperLogLog = keyOf("hyperLogLog");
const hash = keyOf("hash");
const zset = keyOf("zset");
const stream = keyOf("stream");
const array = keyOf("array");
const any = (random: SeededRandom) => random.pick(ALL_KEYS);

const LONG = "v".repeat(70);
const word = (random: SeededRandom) =>
  random.pick(["a", "b", "c", "d", "e", "7", "-12", "07", LONG]);
const integer = (random: SeededRandom) =>
  random.pick([0, 1, 2, 3, 5, -1, -2, -5, 100, "x", "1.5", `${2n ** 63n}`]);
const score = (random: SeededRandom) =>
  random.pick([0, 1, 2, 2.5, -3, "inf", "-inf", "(1", "nan", "x"]);
const bit = (random: SeededRandom) =>
  random.pick([0, 1, 7, 8, 13, 100, 700, -1, "x", 2 ** 32]);
/** A time that is long past, far ahead or none. */
const time = (random: SeededRandom) =>
  random.pick([1, 4e9, 4e12, 4e12 + 1, 5e12, 6e12, 0, -1, "x", `${2n ** 62n}`]);
const condition = (random: SeededRandom) =>
  random.pick([[], [], [], ["NX"], ["xx"], ["GT"], ["lt"], ["XX", "GT"], [
    "no",
  ]]);
const popCount = (random: SeededRandom) =>
  random.chance(0.3) ? [integer(random)] : [];
const side = (random: SeededRandom) =>
  random.pick(["LEFT", "right", "Left", "RIGHT", "middle"]);

function some<Item>(random: SeededRandom, make: () => Item): Item[] {
  return Array.from({ length: random.pick([1, 1, 1, 2, 3, 8]) }, make);
}

/** Each of the words, with a probability. */
function words(
  random: SeededRandom,
  chance: number,
  all: readonly string[],
): string[] {
  return all.filter(() => random.chance(chance));
}

type End = (random: SeededRandom) => string | number;

const lex: End = (random) =>
  random.pick(["-", "+", "[a", "(a", "[c", "(e", "[7", "a"]);
const degrees: End = (random) =>
  random.pick([0, 13.361389, -38.1, 85, -0.001, 52.5, 179.9, "x"]);
const members: Maker = (
  random,
) => [zset(random), ...some(random, () => word(random))];
const rank: Maker = (
  random,
) => [
  zset(random),
  word(random),
  ...words(random, 0.2, ["WithScore", "WITHSCORES"]),
];
const pop: Maker = (
  random,
) => [zset(random), ...random.chance(0.5) ? [integer(random)] : []];

function fields(random: SeededRandom): ReturnType<Maker> {
  const names = some(random, () => word(random));
  return [
    hash(random),
    random.pick(["FIELDS", "fields", "field"]),
    names.length,
    ...names,
  ];
}

function ends(end: End): Maker {
  return (random) => [zset(random), end(random), end(random)];
}

/** A range of a sorted set, with options that it may have and that it has. */
function range(
  end: End,
  optional: readonly string[] = ["BYLEX"],
  given: readonly string[] = [],
): Maker {
  return (random) => [
    ...ends(end)(random),
    ...given,
    ...words(random, 0.3, [...optional, "withScores"]),
    ...random.chance(0.3) ? ["LIMIT", integer(random), integer(random)] : [],
  ];
}

const DOCUMENT = '{"n":1,"t":true,"s":"x","a":[1,2.5],"o":{"a":[]}}';
const jsonValue: End = (random) => random.pick([1, -0.5, '"y"', "[]", "x"]);

/** A document, a path that mostly names one member, and further arguments. */
function member(name: string, ...rest: End[]): Maker {
  return (random) => [
    keyOf("json")(random),
    random.chance(0.8)
      ? random.pick([`$.${name}`, `.${name}`])
      : random.pick(["$", ".", "$.a[1]", "$.new", "$..a"]),
    ...rest.map((make) => make(random)),
  ];
}

/** By name: the commands that have kernels. */
const MAKERS: Readonly<Record<string, Maker>> = {
  ping: (random) => random.chance(0.5) ? [] : [word(random)],
  echo: (random) => [word(random)],
  publish: (random) => [word(random), word(random)],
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
      ["XX", "keepttl"],
      ["NX", "XX"],
      ["KEEPTTL", "EX", 5],
      ["xx", "EX", integer(random)],
    ]),
  ],
  incr: (random) => [string(random)],
  decr: (random) => [string(random)],
  incrby: (random) => [string(random), integer(random)],
  strlen: (random) => [string(random)],
  setex: (random) => [string(random), integer(random), word(random)],
  psetex: (random) => [string(random), integer(random), word(random)],
  setnx: (random) => [string(random), word(random)],
  getdel: (random) => [string(random)],
  getex: (
    random,
  ) => [string(random), random.pick(["EX", "px", "PXAT"]), integer(random)],
  append: (random) => [bitmap(random), word(random)],
  setrange: (
    random,
  ) => [bitmap(random), random.pick([0, 1, 5, 69, -1, "x"]), word(random)],
  substr: (random) => [bitmap(random), integer(random), integer(random)],
  getrange: (random) => [string(random), integer(random), integer(random)],
  decrby: (
    random,
  ) => [
    string(random),
    random.chance(0.1) ? `${-(2n ** 63n)}` : integer(random),
  ],
  incrbyfloat: (
    random,
  ) => [string(random), random.pick([score, integer])(random)],
  getbit: (random) => [bitmap(random), bit(random)],
  setbit: (random) => [bitmap(random), bit(random), random.pick([0, 1, 1, 2])],
  bitcount: (
    random,
  ) => [
    bitmap(random),
    ...random.chance(0.5) ? [integer(random), integer(random)] : [],
  ],
  bitpos: (random) => [bitmap(random), random.pick([0, 0, 1, 1, 2])],
  pfadd: (
    random,
  ) => [hyperLogLog(random), ...some(random, () => random.integer(0, 40))],
  pfcount: (random) => [hyperLogLog(random)],
  expireat: (random) => [any(random), time(random), ...condition(random)],
  pexpireat: (random) => [any(random), time(random), ...condition(random)],
  persist: (random) => [any(random)],
  unlink: (random) =>
    random.chance(0.8) ? [any(random)] : [any(random), any(random)],
  expire: (random) => [any(random), integer(random), ...condition(random)],
  pexpire: (random) => [any(random), integer(random), ...condition(random)],
  ttl: (random) => [any(random)],
  pttl: (random) => [any(random)],
  expiretime: (random) => [any(random)],
  pexpiretime: (random) => [any(random)],
  mget: (random) => some(random, () => string(random)),
  mset: (random) => some(random, () => [string(random), word(random)]).flat(),
  exists: (random) => some(random, () => any(random)),
  del: (random) => some(random, () => any(random)),
  lmove: (random) => [list(random), list(random), side(random), side(random)],
  rpoplpush: (random) => [list(random), list(random)],
  lpush: (random) => [list(random), ...some(random, () => word(random))],
  rpush: (random) => [list(random), ...some(random, () => word(random))],
  lpop: (random) => [list(random), ...popCount(random)],
  rpop: (random) => [list(random), ...popCount(random)],
  blpop: (random) => [list(random), score(random)],
  brpop: (random) => [
    ...some(random, () => list(random)),
    integer(random),
  ],
  llen: (random) => [list(random)],
  lrange: (random) => [list(random), integer(random), integer(random)],
  lpushx: (random) => [list(random), ...some(random, () => word(random))],
  rpushx: (random) => [list(random), ...some(random, () => word(random))],
  lpos: (random) => [list(random), word(random)],
  lset: (random) => [list(random), integer(random), word(random)],
  lindex: (random) => [list(random), integer(random)],
  ltrim: (
    random,
  ) => [
    list(random),
    ...random.pick([[0, -1], [1, -1], [0, 2], [
      integer(random),
      integer(random),
    ]]),
  ],
  lrem: (random) => [list(random), integer(random), word(random)],
  sadd: (random) => [set(random), ...some(random, () => word(random))],
  srem: (random) => [set(random), ...some(random, () => word(random))],
  sismember: (random) => [set(random), word(random)],
  smembers: (random) => [set(random)],
  smismember: (random) => [set(random), ...some(random, () => word(random))],
  srandmember: (random) => [set(random)],
  scard: (random) => [set(random)],
  spop: (random) => [set(random)],
  hget: (random) => [hash(random), word(random)],
  hmget: (random) => [hash(random), ...some(random, () => word(random))],
  hgetall: (random) => [hash(random)],
  hkeys: (random) => [hash(random)],
  hvals: (random) => [hash(random)],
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
  hrandfield: (random) => [hash(random)],
  httl: fields,
  hpttl: fields,
  hexpiretime: fields,
  hpexpiretime: fields,
  hsetnx: (random) => [hash(random), word(random), word(random)],
  hstrlen: (random) => [hash(random), word(random)],
  zadd: (random) => [
    zset(random),
    ...words(random, 0.15, ["NX", "xx", "GT", "lt", "CH", "Incr"]),
    ...some(random, () => [score(random), word(random)]).flat(),
  ],
  zincrby: (random) => [zset(random), score(random), word(random)],
  zrandmember: (random) => [zset(random)],
  zmscore: members,
  zrank: rank,
  zrevrank: rank,
  zrem: (random) => [zset(random), ...some(random, () => word(random))],
  zscore: (random) => [zset(random), word(random)],
  zcard: (random) => [zset(random)],
  zrange: (random) =>
    random.pick([
      range(integer, ["REV"]),
      range(score, ["rev"], ["BYSCORE"]),
      range(lex, ["REV", "BYSCORE"], ["bylex"]),
    ])(random),
  zrevrange: range(integer),
  zrangebyscore: range(score),
  zrevrangebyscore: range(score),
  zrangebylex: range(lex),
  zrevrangebylex: range(lex),
  zcount: ends(score),
  zlexcount: ends(lex),
  zremrangebyrank: ends(integer),
  zremrangebyscore: ends(score),
  bzpopmin: (random) => [zset(random), score(random)],
  bzpopmax: (random) => [zset(random), integer(random)],
  zpopmin: pop,
  zpopmax: pop,
  geoadd: (random) => [
    zset(random),
    ...words(random, 0.05, ["NX", "CH"]),
    ...some(random, () => [degrees(random), degrees(random), word(random)])
      .flat(),
  ],
  geodist: (random) => [
    ...[zset(random), word(random), word(random)],
    ...words(random, 0.2, ["m", "KM", "ft"]),
  ],
  geohash: members,
  geopos: members,
  arget: (random) => [array(random), integer(random)],
  armget: (random) => [array(random), ...some(random, () => integer(random))],
  argetrange: (random) => [array(random), integer(random), integer(random)],
  arcount: (random) => [array(random)],
  arlen: (random) => [array(random)],
  arnext: (random) => [array(random)],
  "json.get": member("o"),
  "json.arrlen": member("a"),
  "json.objlen": member("o"),
  "json.strlen": member("s"),
  "json.set": (random) => [
    ...member("o.b", jsonValue)(random),
    ...condition(random),
  ],
  "json.del": member("a[0]"),
  "json.forget": member("o"),
  "json.numincrby": member("n", integer),
  "json.toggle": member("t"),
  "json.strappend": member("s", () => '"y"'),
  "json.arrappend": member("a", integer),
  "json.arrpop": member("a"),
  "bf.add": (random) => [keyOf("bloom")(random), word(random)],
  "bf.exists": (random) => [keyOf("bloom")(random), word(random)],
  "cf.add": (random) => [keyOf("cuckoo")(random), word(random)],
  "cf.exists": (random) => [keyOf("cuckoo")(random), word(random)],
  "cms.incrby": (
    random,
  ) => [keyOf("countMin")(random), word(random), integer(random)],
  "cms.query": (random) => [keyOf("countMin")(random), word(random)],
  "topk.add": (random) => [keyOf("topK")(random), word(random)],
  "tdigest.add": (random) => [keyOf("tDigest")(random), integer(random)],
  "ts.add": (
    random,
  ) => [
    keyOf("series")(random),
    random.chance(0.5) ? "*" : time(random),
    integer(random),
  ],
  "ts.get": (random) => [keyOf("series")(random)],
  xlen: (random) => [stream(random)],
  xack: (random) => [
    random.chance(0.2) ? stream(random) : "queue",
    "group",
    ...some(
      random,
      () => random.chance(0.05) ? "x" : `1-${random.integer(0, 40)}`,
    ),
  ],
  xadd: (random) => [
    stream(random),
    ...random.pick([[], [], ["MAXLEN", "~", integer(random)], [
      "MAXLEN",
      integer(random),
    ], ["NOMKSTREAM"]]),
    "*",
    ...some(random, () => [word(random), word(random)]).flat(),
  ],
  xtrim: (random) => [
    stream(random),
    "maxlen",
    ...random.pick([["~"], ["~"], ["="], []]),
    integer(random),
  ],
};

/** What no kernel does, so that kernels meet keys, fields and members past their time. */
const OTHERS: readonly Maker[] = [
  (random) => [
    ...["hpexpire", hash(random), random.pick([random.integer(1, 9), 2500])],
    ...["FIELDS", 1, word(random)],
  ],
  (random) => [
    ...["spexpire", set(random), random.integer(1, 9)],
    ...["MEMBERS", 1, word(random)],
  ],
  (random) => ["arset", array(random), integer(random), word(random)],
  (random) => ["arinsert", array(random), word(random)],
  (random) => ["hello", random.pick([2, 3])],
  () => ["xgroup create queue group 0 MKSTREAM"],
  () => ["xadd queue 1-* field value"],
  () => ["xreadgroup GROUP group reader STREAMS queue >"],
  (random) => ["select", random.pick([0, 0, 0, 1])],
];

function commandOf(random: SeededRandom): string {
  if (random.chance(0.08)) return random.pick(OTHERS)(random).join(" ");
  const name = random.pick(Object.keys(MAKERS));
  const args = MAKERS[name](random);
  // A word too many, or too few.
  const oddity = random.integer(0, 49);
  if (oddity === 0) args.push(word(random));
  else if (oddity === 1) args.pop();
  return [name, ...args].join(" ");
}

/** A command, behind one that keeps it from blocking, or that gives its kernel a cached count or a text. */
function prepared(command: string): string[] {
  const [name, ...args] = command.split(" ");
  const key = args.at(-2) ?? args[0];
  if (/^json\.(?!.et$)/.test(name)) {
    return [`json.set ${args[0]} $ ${DOCUMENT}`, command];
  }
  if (name.startsWith("cms.")) return [`cms.initbydim ${args[0]} 8 2`, command];
  if (name === "topk.add") return [`topk.reserve ${args[0]} 3`, command];
  if (name === "tdigest.add") return [`tdigest.create ${args[0]}`, command];
  if (/^[bc]f\.add$/.test(name)) return [command, command];
  if (name === "ts.add") return [`ts.create ${args[0]}`, command];
  if (name === "pfcount") return [command, command];
  if (/^b.pop$/.test(name)) return [`rpush ${key} c`, command];
  return name.startsWith("bz") ? [`zadd ${key} 1.5 c`, command] : [command];
}

/** A server, its client, and what has come of commands. */
class Side {
  /** Commands that handlers have run, by name. */
  readonly #handled = new Map<string, number>();

  private constructor(
    readonly server: TestServer,
    readonly client: TestClient,
    readonly listener: TestClient,
  ) {
    const { invoker } = server.server.executor;
    const invoke = invoker.invoke.bind(invoker);
    invoker.invoke = (call, entry, ...rest) => {
      const { fullName } = entry;
      this.#handled.set(fullName, (this.#handled.get(fullName) ?? 0) + 1);
      invoke(call, entry, ...rest);
    };
  }

  /** Names of the commands that have been run by kernels. */
  get ranInLane(): string[] {
    const { commandStats, core, lane } = this.server.server;
    return [...core.kernels].filter(([name, kernel]) => {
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
      "fast-lane": hasLane ? "yes" : "no",
      ...settings,
    });
    return new Side(server, server.connect(), server.connect());
  }

  /** @param listening commands that the other client sends first */
  async run(
    commands: readonly string[],
    listening: readonly string[] = [],
  ): Promise<unknown> {
    const { x } = this.server.server.core;
    if (listening.length > 0) await this.listener.send(...listening);
    const replies = await this.client.send(...commands);
    const heard = this.listener.stream.written;
    this.listener.stream.written = "";
    const effects = this.server.takeBatches().flatMap((batch) =>
      batch.isTransaction ? [batch.effects] : batch.effects
    );
    const { commandStats } = this.server.server;
    this.server.server.settle();
    const calls = commandStats.figures.map(({ calls, failedCalls }) =>
      `${calls} ${failedCalls}`
    );
    return {
      ...{ replies: replies.split("\r\n"), effects, calls, heard },
      ...{
        dirty: x.dirtyCount(),
        hits: x.hitsCount(),
        misses: x.missesCount(),
      },
    };
  }
}

/**
 * @param wrap makes what is sent of a command
 * @param listen makes the commands that another client sends before each pipeline
 */
async function compare(
  wrap: (command: string) => string | string[],
  settings: Readonly<Record<string, string>> = {},
  listen: (random: SeededRandom) => string[] = () => [],
): Promise<string[]> {
  const random = new SeededRandom(testSeed());
  const open = await Side.start(true, settings);
  const closed = await Side.start(false, settings);
  for (
    let done = 0;
    done < scaledUp(4_000, "AIKV_PROPERTY_OPERATIONS");
    done += PIPELINE
  ) {
    const commands = Array.from(
      { length: PIPELINE },
      () => commandOf(random),
    ).flatMap(prepared).flatMap(wrap);
    const listening = listen(random);
    const told = [`seed ${random.seed}:`, ...listening, ...commands].join("\n");
    assert.deepEqual(
      await open.run(commands, listening),
      await closed.run(commands, listening),
      told,
    );
    const ms = random.integer(0, 4);
    await open.server.elapse(ms);
    await closed.server.elapse(ms);
  }
  assert.deepEqual(closed.ranInLane, []);
  const digest = ["DEBUG DIGEST"];
  assert.deepEqual(await open.run(digest), await closed.run(digest));
  return [...open.server.server.core.kernels.keys()].filter((name) =>
    !open.ranInLane.includes(name)
  );
}

/** Compares, and has every kernel run, except those of transactions. */
async function compareAll(...args: Parameters<typeof compare>): Promise<void> {
  assert.deepEqual(await compare(...args), ["multi", "exec"]);
}

/** The same where a message has to wait for the end of a script or transaction. */
async function compareNested(wrap): Promise<void> {
  assert.deepEqual(await compare(wrap), ["publish", "multi", "exec"]);
}

Deno.test("kernels do as their handlers do", () =>
  compareAll((command) => command));

// An access marked twice draws twice from the random numbers that SPOP goes by.
Deno.test("kernels mark accesses as their handlers do", () =>
  compareAll((command) => command, { "maxmemory-policy": "allkeys-lfu" }));

// So many watched keys keep a transaction out of the lane.
Deno.test("kernels do as their handlers do in queued transactions", () =>
  compareNested((
    command,
  ) => ["WATCH s1 w1 w2 w3 w4", "MULTI", command, "INCR n", "EXEC"]));

Deno.test("transactions in the lane abort as queued ones do", async () => {
  const wrap = (
    command: string,
  ) => ["WATCH s1 l1 h1 z1", command, "MULTI", "INCR n", "EXEC"];
  assert.deepEqual(await compare(wrap), []);
});

Deno.test("transactions in the lane do as queued ones do", async () => {
  const wrap = (command: string) => ["MULTI", command, "INCR n", "EXEC"];
  assert.deepEqual(await compare(wrap), []);
});

Deno.test("kernels do as their handlers do in scripts", () =>
  compareNested((command) => {
    const count = command.split(" ").length;
    return `EVAL return{${count},redis.pcall(unpack(ARGV))} 0 ${command}`;
  }));

Deno.test("no keyspace event is missed for a kernel", () =>
  compareAll((command) => command, {}, (random) => [
    "HELLO 3",
    "PSUBSCRIBE *",
    `CONFIG SET notify-keyspace-events K${
      random.pick([..."gggg$lshztaxnocm"])
    }`,
  ]));

Deno.test("a message to its own sender follows the reply, as with the handler", async () => {
  const commands = [
    ...["HELLO 3", "PUBLISH a 1", "SUBSCRIBE a", "PUBLISH a 2"],
    ...["MULTI", "PUBLISH a 3", "INCR n", "EXEC", "UNSUBSCRIBE", "PUBLISH a 4"],
  ];
  const [open, closed] = await Promise.all(
    [true, false].map((hasLane) => Side.start(hasLane, {})),
  );
  assert.deepEqual(
    await open.run(commands, ["SUBSCRIBE a"]),
    await closed.run(commands, ["SUBSCRIBE a"]),
  );
  assert(open.ranInLane.includes("publish"));
});

Deno.test("a message needs the right to its channel, whatever the user's other rights", async () => {
  const commands = [
    "PUBLISH a 1",
    "PUBLISH b 2",
    "MULTI",
    "PUBLISH b 3",
    "EXEC",
  ];
  for (const rules of ["~* +@all", "~k* +@all", "~* +@all -get"]) {
    const side = await Side.start(true, {});
    await side.run([`ACL SETUSER default reset on nopass &a ${rules}`]);
    const { replies, effects } = await side.run(commands);
    assert.deepEqual(
      replies.map((reply) => reply.split(" ")[0]),
      [":0", "-NOPERM", "+OK", "-NOPERM", "-EXECABORT", ""],
    );
    assert.deepEqual(effects, ["0 PUBLISH a 1"]);
  }
});

Deno.test("no invalidation is missed for a kernel", () =>
  compareAll((command) => command, {}, (random) => [
    "HELLO 3",
    "CLIENT TRACKING OFF",
    ...random.chance(0.5)
      ? [`CLIENT TRACKING ON BCAST PREFIX ${random.pick([..."slehzx"])}`]
      : [
        "CLIENT TRACKING ON",
        `EXISTS ${Object.values(KEYS).flat().join(" ")}`,
      ],
  ]));

Deno.test("kernels are refused what their handlers are", async () => {
  const rules = [
    "~*",
    "~s*",
    "%R~*",
    "%W~*",
    "~?1",
    "-@write",
    "-@read",
    "db=0",
  ];
  const selector = (random: SeededRandom) =>
    `+@all ${random.pick(rules.slice(1))} ${random.pick(rules)}`;
  const unused = await compare((command) => command, {}, (random) => [
    "AUTH admin x",
    "ACL SETUSER admin on nopass ~* +@all",
    "AUTH admin x",
    `ACL SETUSER default resetkeys alldbs clearselectors ${selector(random)} (${
      selector(random)
    }) +debug`,
  ]);
  assert(unused.length < 20, unused.join());
});

// These kernels read a value's stored form, and not the value that the handler gets.
Deno.test("kernels do as their handlers do on compressed keys", async () => {
  const settings = { "first-tier-size": "1", "maxmemory-compression": "yes" };
  const sides = await Promise.all(
    [true, false].map((hasLane) => Side.start(hasLane, settings)),
  );
  const random = new SeededRandom(testSeed());
  const KEY_COUNT = 2000;
  const text = (n: number) => `text-${n}-`.repeat(4);
  const writes = Array.from({ length: KEY_COUNT }, (_, n) => [
    `SET s${n} ${text(n).repeat(4)}`,
    // Every other hash is a table.
    `HSET h${n} a ${text(n)} 7 -12 b ${n % 2 === 0 ? LONG : text(n)}`,
    `JSON.SET j${n} $ {"n":${n},"s":"${text(n).repeat(4)}"}`,
  ]).flat();
  for (const side of sides) {
    await side.run(writes);
    await side.server.elapse(5000);
  }
  const readers = [
    (n: number) => `GET s${n}`,
    (n: number) => `HGET h${n} ${word(random)}`,
    (n: number) => `HGETALL h${n | 1}`,
    (n: number) => `JSON.GET j${n} ${random.pick(["$", "."])}`,
  ];
  for (const reader of readers) {
    const reads = Array.from(
      { length: 200 },
      () => reader(random.integer(0, KEY_COUNT)),
    );
    const [open, closed] = await Promise.all(sides.map(async (side) => {
      const { x } = side.server.server.core;
      const before = x.tierPromotions();
      return {
        seen: await side.run(reads),
        promotions: x.tierPromotions() - before,
      };
    }));
    assert.deepEqual(open.seen, closed.seen);
    assert(
      2 * open.promotions < closed.promotions,
      `${reads[0]} is read in place`,
    );
  }
});
