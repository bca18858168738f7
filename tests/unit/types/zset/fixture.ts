/** Test data for sorted sets and geospatial indexes. */

import {
  type Command,
  type Fixture,
  type Maker,
  type Sample,
  times,
} from "../suite/_fixture.ts";

const CIRCLE = ["9000", "km"];

const WRITES: readonly Maker[] = [
  (r) => ["ZADD", r.key(), ...r.many(r.member).flatMap((m) => [r.score(), m])],
  (r) => [
    "ZADD",
    r.key(),
    r.pick(["NX", "XX", "GT", "LT"]),
    r.score(),
    r.member(),
  ],
  (r) => ["ZINCRBY", r.key(), r.score(), r.member()],
  (r) => ["ZREM", r.key(), ...r.many(r.member)],
  (r) => [r.pick(["ZPOPMIN", "ZPOPMAX"]), r.key(), r.count(4)],
  (r) => ["ZMPOP", "2", r.key(), r.key(), r.pick(["MIN", "MAX"])],
  (r) => ["ZREMRANGEBYRANK", r.key(), r.small(), r.small()],
  (r) => ["ZREMRANGEBYLEX", r.key(), "-", `[${r.member()}`],
  (r) => ["ZREMRANGEBYSCORE", r.key(), "-inf", r.score()],
  (r) => ["ZUNIONSTORE", r.key(), "2", r.key(), r.key(r.pick(["zset", "set"]))],
  (r) => ["ZINTERSTORE", r.key(), "2", r.key(), r.key()],
  (r) => ["ZDIFFSTORE", r.key(), "2", r.key(), r.key(r.pick(["zset", "set"]))],
  (r) => [
    ...[r.pick(["ZUNIONSTORE", "ZINTERSTORE"]), r.key(), "2"],
    ...[r.key(), r.key(r.pick(["zset", "set"])), "AGGREGATE", "COUNT"],
  ],
  (r) => ["ZRANGESTORE", r.key(), r.key(), "0", r.small()],
  (r) => [
    ...["ZMOVE", r.key(), r.key()],
    ...r.pick([["MIN"], ["MAX"], ["BYSCORE", "-inf", r.score()]]),
    ...["COUNT", String(1 + r.below(5))],
  ],
  (r) => [
    ...["ZMOVEMEMBER", r.key(), r.key(), "MEMBERS", "2"],
    ...[r.member(), r.member(), ...r.pick([["NX"], ["XX"], []])],
  ],
  (r) => [
    "GEOADD",
    r.key(),
    r.count(80),
    r.count(80),
    r.member(),
  ],
  (r) => {
    const place = [r.count(80), r.count(80), ...CIRCLE];
    return ["GEORADIUS", r.key(), ...place, "STORE", r.key()];
  },
  (r) => [
    ...["GEORADIUSBYMEMBER", r.key(), r.member(), ...CIRCLE],
    ...["STOREDIST", r.key()],
  ],
  (r) => [
    ...["GEOSEARCHSTORE", r.key(), r.key(), "BYPOLYGON", "3"],
    ...["0", "0", r.count(80), "80", "80", r.count(80)],
    ...r.pick([["STOREDIST"], []]),
  ],
];

const EXTRA_WRITES: readonly Maker[] = [
  (r) => [r.pick(["BZPOPMIN", "BZPOPMAX"]), r.key(), r.key(), "0"],
  (r) => ["BZMPOP", "0", "2", r.key(), r.key(), r.pick(["MIN", "MAX"])],
  (r) => ["BZMOVE", r.key(), r.key(), r.pick(["MIN", "MAX"]), "0"],
  (r) => ["ZADD", r.key(), r.score(), "x".repeat(100) + r.member()],
];

function fill(key: string, count: number): Command {
  return [
    "ZADD",
    key,
    ...times(count, (i) => [`${i % 97 / 4 - 3}`, `m${i}`]).flat(),
  ];
}

const SAMPLES: readonly Sample[] = [
  {
    name: "one member",
    encoding: "listpack",
    commands: (key) => [fill(key, 1)],
  },
  {
    name: "small",
    encoding: "listpack",
    commands: (
      key,
    ) => [fill(key, 20), [
      "ZADD",
      key,
      "inf",
      "",
      "-inf",
      "7",
      "1e300",
      "\xff",
    ]],
  },
  {
    name: "places",
    encoding: "listpack",
    commands: (key) =>
      times(20, (i) => ["GEOADD", key, `${i * 3}`, `${70 - i}`, `m${i}`]),
  },
  {
    name: "with a long member",
    encoding: "skiplist",
    commands: (key) => [fill(key, 20), ["ZADD", key, "0.1", "x".repeat(3000)]],
  },
  {
    name: "large",
    encoding: "skiplist",
    commands: (key) => [fill(key, 400)],
  },
];

export const fixture: Fixture = {
  type: "zset",
  samples: SAMPLES,
  writes: WRITES,
  extraWrites: EXTRA_WRITES,
  large: (key, { fill }) => fill((text, i) => ["ZADD", key, `${i / 3}`, text]),
  touches: (key) => ({
    write: `ZADD ${key} 7 new`,
    read: `ZRANGE ${key} 100 100`,
  }),
  reads: (key) => [
    `ZCARD ${key}`,
    `ZCOUNT ${key} -inf +inf`,
    `ZLEXCOUNT ${key} - +`,
    `ZSCORE ${key} m1`,
    `ZMSCORE ${key} m1 m2`,
    `ZRANK ${key} m1`,
    `ZREVRANK ${key} m1`,
    `ZRANDMEMBER ${key} -5`,
    `ZSCAN ${key} 0`,
    `ZRANGE ${key} 0 -1 WITHSCORES`,
    `ZREVRANGE ${key} 0 -1`,
    `ZRANGEBYSCORE ${key} 0 9`,
    `ZREVRANGEBYSCORE ${key} 9 0`,
    `ZRANGEBYLEX ${key} - +`,
    `ZREVRANGEBYLEX ${key} + -`,
    `ZUNION 2 ${key} ${key}`,
    `ZINTER 2 ${key} ${key}`,
    `ZDIFF 2 ${key} ${key}`,
    `ZINTERCARD 2 ${key} ${key}`,
    `GEOPOS ${key} m1`,
    `GEOHASH ${key} m1`,
    `GEODIST ${key} m1 m2`,
    `GEORADIUS_RO ${key} 9 60 900 km`,
    `GEORADIUSBYMEMBER_RO ${key} m0 900 km`,
    `GEOSEARCH ${key} FROMLONLAT 9 60 BYBOX 900 900 km`,
  ],

  acceptsOtherTypes: [...["zunion", "zinter", "zdiff", "zintercard"], ...[
    "zunionstore",
    "zinterstore",
    "zdiffstore",
  ]],
  lowThresholds: { "zset-max-listpack-entries": "4" },
  show: (run, key) => run("ZRANGE", key, "0", "-1", "WITHSCORES"),
};
