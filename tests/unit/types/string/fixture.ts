/** Test data for strings, bitmaps and HyperLogLogs. */

import {
  type Draw,
  type Fixture,
  type Maker,
  type Sample,
  times,
} from "../suite/_fixture.ts";

const BIT_OPERATIONS = [
  ...["AND", "OR", "XOR", "DIFF", "DIFF1", "ANDOR", "ONE"],
];

const WRITES: readonly Maker[] = [
  (r) => ["SET", r.key(), r.value()],
  (r) => ["SET", r.key(), r.value(), "PX", r.ms()],
  (r) => ["SET", r.key(), r.value(), r.pick(["NX", "XX", "KEEPTTL", "GET"])],
  (r) => ["SET", r.key(), r.small(), r.pick(["IFEQ", "IFNE"]), r.small()],
  (r) => ["DELEX", r.key(), r.pick(["IFEQ", "IFNE"]), r.small()],
  (r) => ["DELIFEQ", r.key(), r.small()],
  (r) => ["APPEND", r.key(), r.value()],
  (r) => [r.pick(["SETEX", "PSETEX"]), r.key(), r.ms(), r.value()],
  (r) => ["SETNX", r.key(), r.value()],
  (r) => ["MSETNX", ...r.many(r.key).flatMap((name) => [name, r.value()])],
  (r) => [r.pick(["INCR", "DECR"]), r.key()],
  (r) => [r.pick(["INCRBY", "DECRBY"]), r.key(), r.number()],
  (r) => ["INCRBYFLOAT", r.key(), r.score()],
  (r) => ["INCREX", r.key(), "BYINT", r.number(), "UBOUND", r.number()],
  (r) => ["INCREX", r.key(), "BYFLOAT", r.score(), "PX", r.ms(), "ENX"],
  (r) => ["INCREX", r.key(), r.pick(["PERSIST", "SATURATE"])],
  (r) => ["SETRANGE", r.key(), r.count(50), r.value()],
  (r) => ["SETBIT", r.key(), r.count(500), r.count(2)],
  (r) => ["GETDEL", r.key()],
  (r) => ["GETEX", r.key(), "PX", r.ms()],
  (r) => ["GETSET", r.key(), r.value()],
  (r) => ["MSET", ...r.many(r.key).flatMap((name) => [name, r.value()])],
  (r) => {
    const names = r.many(r.key);
    const pairs = names.flatMap((name) => [name, r.value()]);
    const options = r.pick([[], ["NX"], ["XX"], ["KEEPTTL"], ["PX", r.ms()]]);
    return ["MSETEX", String(names.length), ...pairs, ...options];
  },
  (r) => ["BITOP", r.pick(BIT_OPERATIONS), r.key(), ...r.many(r.key)],
  (r) => ["BITROAROP", r.pick(BIT_OPERATIONS), r.key(), ...r.many(r.key)],
  (r) => ["BITCONVERT", r.key()],
  (r) => ["BITFIELD", r.key(), "INCRBY", "u8", "#1", r.number()],
  (r) => ["PFADD", r.key(), ...r.many(r.value)],
  (r) => ["PFMERGE", r.key(), ...r.many(r.key)],
];

/** A value at or beyond a limit of an encoding or of a block of the allocator. */
function long(r: Draw): string {
  const length = r.pick([0, 1, 3, 44, 45, 300, 1024, 1025, 5000, 90_000]);
  return r.pick(["x", "7", "\xff"]).repeat(length);
}

const bit = (r: Draw): string =>
  String(r.pick([0, 7, 8, 351, 352, 9000, 300_000]));

const elements = (r: Draw): string[] =>
  times(r.pick([1, 3, 10, 400, 2000]), () => `element:${r.below(5000)}`);

const EXTRA_WRITES: readonly Maker[] = [
  (
    r,
  ) => [
    "SET",
    r.key(),
    long(r),
    ...r.pick([[], ["KEEPTTL"], ["PX", r.ms()], ["IFNE", "7"], ["GET"]]),
  ],
  (r) => [r.pick(["APPEND", "GETSET", "DELIFEQ"]), r.key(), long(r)],
  (r) => ["SETEX", r.key(), r.ms(), long(r)],
  (r) => ["SETRANGE", r.key(), r.count(3000), long(r)],
  (r) => ["SETRANGE", r.key(), "20", "\x7f\xff"],
  (r) => [r.pick(["MSET", "MSETNX"]), r.key(), long(r), r.key(), r.number()],
  (r) => ["MSETEX", "2", r.key(), long(r), r.key(), long(r), "PX", r.ms()],
  (r) => ["GETEX", r.key(), "PERSIST"],
  (r) => ["DELIFEQ", r.key(), r.pick(["", "-12345"])],
  (r) => ["SETBIT", r.key(), bit(r), r.count(2)],
  (
    r,
  ) => [...["BITFIELD", r.key(), "SET", "u63", bit(r), "12345"], ...[
    "INCRBY",
    "i9",
    "3",
    "-8",
  ]],
  (r) => ["BITFIELD", r.key(), "OVERFLOW", "FAIL", "INCRBY", "i2", bit(r), "1"],
  (r) => ["BITOP", "NOT", r.key(), r.key()],
  (r) => ["PFADD", r.key(), ...elements(r)],
  (r) => ["PFCOUNT", r.key()],
  (r) => ["PFDEBUG", "TODENSE", r.key()],
];

const SAMPLES: readonly Sample[] = [
  {
    name: "integer",
    encoding: "int",
    commands: (key) => [["SET", key, "-12345"]],
  },
  {
    name: "empty",
    encoding: "embstr",
    commands: (key) => [["SET", key, ""]],
  },
  {
    name: "short",
    encoding: "embstr",
    commands: (key) => [["SET", key, "a\r\n\0\xff"]],
  },
  {
    name: "appended to",
    encoding: "raw",
    commands: (key) => [["SET", key, "1"], ["APPEND", key, "2.5"]],
  },
  {
    name: "large",
    encoding: "raw",
    commands: (key) => [["SET", key, times(2500, String).join(" ")]],
  },
  {
    name: "sparse HyperLogLog",
    encoding: "raw",
    commands: (key) => [["PFADD", key, "a", "b", "c"]],
  },
  {
    name: "dense HyperLogLog",
    encoding: "raw",
    commands: (
      key,
    ) => [["PFADD", key, ...times(300, String)], ["PFDEBUG", "TODENSE", key]],
  },
];

export const fixture: Fixture = {
  type: "string",
  samples: SAMPLES,
  writes: WRITES,
  extraWrites: EXTRA_WRITES,
  large: (key, { fill }) => fill((text) => ["APPEND", key, text]),
  touches: (key) => ({
    write: `SETRANGE ${key} 1000000 new`,
    read: `GETRANGE ${key} 2000000 2000010`,
  }),
  reads: (key) => [
    `GET ${key}`,
    `MGET ${key} ${key}`,
    `STRLEN ${key}`,
    `GETRANGE ${key} 0 -1`,
    `SUBSTR ${key} 1 3`,
    `DIGEST ${key}`,
    `LCS ${key} {${key}}none LEN`,
    `GETBIT ${key} 9`,
    `BITCOUNT ${key}`,
    `BITPOS ${key} 1`,
    `BITFIELD_RO ${key} GET u8 0`,
  ],

  acceptsOtherTypes: [...[
    "set",
    "setex",
    "psetex",
    "setnx",
    "mset",
    "msetnx",
    "msetex",
    "mget",
  ]],
  wrongTypeError:
    /^WRONGTYPE |must contain string values|should be of string type/,
  show: (run, key) => run("GET", key),
};
