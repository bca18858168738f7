/** Random commands for every kernel of the fast lane. */

import type { SeededRandom } from "../_support/mod.ts";

/** Makes the arguments of a command, from its key on. */
type Maker = (random: SeededRandom) => (string | number)[];

export const KEYS = {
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

export const LONG = "v".repeat(70);
export const word = (random: SeededRandom) =>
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
  random.pick([
    [],
    [],
    [],
    ["NX"],
    ["xx"],
    ["GT"],
    ["lt"],
    ["XX", "GT"],
    ["no"],
  ]);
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
    ...random.pick([
      [0, -1],
      [1, -1],
      [0, 2],
      [integer(random), integer(random)],
    ]),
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
    ...random.pick([
      [],
      [],
      ["MAXLEN", "~", integer(random)],
      ["MAXLEN", integer(random)],
      ["NOMKSTREAM"],
    ]),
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

export function commandOf(random: SeededRandom): string {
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
export function prepared(command: string): string[] {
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
