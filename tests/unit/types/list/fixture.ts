/** Test data for lists. */

import {
  type Draw,
  type Fixture,
  type Maker,
  type Sample,
  times,
} from "../suite/_fixture.ts";

const end = (r: Draw): string => r.pick(["LEFT", "RIGHT"]);

const WRITES: readonly Maker[] = [
  (r) => [r.pick(["LPUSH", "RPUSH"]), r.key(), ...r.many(r.value)],
  (r) => [r.pick(["LPUSHX", "RPUSHX"]), r.key(), r.value()],
  (r) => [r.pick(["LPOP", "RPOP"]), r.key()],
  (r) => [r.pick(["LPOP", "RPOP"]), r.key(), r.count(4)],
  (r) => ["LMPOP", "2", r.key(), r.key(), end(r), "COUNT", "2"],
  (r) => ["LSET", r.key(), r.small(), r.value()],
  (r) => ["LTRIM", r.key(), r.small(), r.small()],
  (r) => ["LREM", r.key(), r.small(), r.value()],
  (
    r,
  ) => ["LINSERT", r.key(), r.pick(["BEFORE", "AFTER"]), r.value(), r.value()],
  (r) => ["LMOVE", r.key(), r.key(), end(r), end(r)],
  (r) => ["RPOPLPUSH", r.key(), r.key()],
  (r) => [
    ...["LMOVEM", r.key(), r.key(), end(r), end(r)],
    ...[r.pick(["COUNT", "EXACTLY"]), String(1 + r.below(5))],
    r.pick(["OBO", "BULK"]),
  ],
  (r) => ["SORT", r.key(r.pick(["list", "set"])), "ALPHA", "STORE", r.key()],
];

const EXTRA_WRITES: readonly Maker[] = [
  (r) => [r.pick(["BLPOP", "BRPOP"]), r.key(), r.key(), "0"],
  (r) => ["BLMPOP", "0", "2", r.key(), r.key(), end(r), "COUNT", "2"],
  (r) => ["BLMOVE", r.key(), r.key(), end(r), end(r), "0"],
  (r) => ["BRPOPLPUSH", r.key(), r.key(), "0"],
  (
    r,
  ) => [...["BLMOVEM", r.key(), r.key(), end(r), end(r), "0"], ...[
    "COUNT",
    "3",
    r.pick(["OBO", "BULK"]),
  ]],
  (
    r,
  ) => ["LINSERT", r.key(), r.pick(["BEFORE", "AFTER"]), r.member(), r.value()],
  (r) => ["LREM", r.key(), r.small(), r.member()],
  (r) => ["RPUSH", r.key(), "x".repeat(9000)],
];

const SAMPLES: readonly Sample[] = [
  {
    name: "one element",
    encoding: "listpack",
    commands: (key) => [["RPUSH", key, "m1"]],
  },
  {
    name: "small",
    encoding: "listpack",
    commands: (
      key,
    ) => [["RPUSH", key, ...times(30, (i) => `m${i % 20}`), "", "-7", "\xff"]],
  },
  {
    name: "large",
    encoding: "quicklist",
    commands: (
      key,
    ) => [[
      "RPUSH",
      key,
      ...times(400, (i) => i % 2 ? `m${i % 30}` : `${i}`.repeat(20)),
    ]],
  },
  {
    name: "with a long element",
    encoding: "quicklist",
    commands: (key) => [["RPUSH", key, "m1", "x".repeat(9000), "2"]],
  },
];

export const fixture: Fixture = {
  type: "list",
  samples: SAMPLES,
  writes: WRITES,
  extraWrites: EXTRA_WRITES,
  large: (key, { fill }) => fill((text) => ["RPUSH", key, text]),
  touches: (key) => ({ write: `LSET ${key} 7 new`, read: `LINDEX ${key} 100` }),
  reads: (key) => [
    `LRANGE ${key} 0 -1`,
    `LINDEX ${key} -1`,
    `LLEN ${key}`,
    `LPOS ${key} m1`,
  ],

  acceptsOtherTypes: ["sort"],
  lowThresholds: { "list-max-listpack-size": "3", "list-compress-depth": "1" },
  show: (run, key) => run("LRANGE", key, "0", "-1"),
};
