/** Test data for hashes. */

import {
  type Command,
  FAR_MS,
  type Fixture,
  type Maker,
  type Reply,
  type Run,
  type Sample,
  sorted,
  times,
} from "../suite/_fixture.ts";

const WRITES: readonly Maker[] = [
  (r) => ["HSET", r.key(), ...r.many(r.member).flatMap((f) => [f, r.value()])],
  (r) => ["HMSET", r.key(), r.member(), r.value(), r.member(), r.value()],
  (r) => ["HSETNX", r.key(), r.member(), r.value()],
  (r) => ["HDEL", r.key(), ...r.many(r.member)],
  (r) => ["HINCRBY", r.key(), r.member(), r.number()],
  (r) => ["HINCRBYFLOAT", r.key(), r.member(), r.score()],
  (r) => ["HPEXPIRE", r.key(), r.ms(), "FIELDS", "1", r.member()],
  (r) => ["HPEXPIRE", r.key(), "0", "FIELDS", "1", r.member()],
  (r) => [
    ...["HPEXPIRE", r.key(), r.ms(), r.pick(["NX", "XX", "GT", "LT"])],
    ...["FIELDS", "2", r.member(), r.member()],
  ],
  (r) => {
    const [name, time] = r.expiring();
    return [`H${name}`, r.key(), time, "FIELDS", "2", r.member(), r.member()];
  },
  (r) => ["HPERSIST", r.key(), "FIELDS", "1", r.member()],
  (r) => ["HGETDEL", r.key(), "FIELDS", "2", r.member(), r.member()],
  (r) => [
    ...[
      "HGETEX",
      r.key(),
      ...r.pick([["PX", r.ms()], ["PX", "0"], ["PERSIST"]]),
    ],
    ...["FIELDS", "2", r.member(), r.member()],
  ],
  (r) => [
    ...["HSETEX", r.key(), ...r.pick([["NX"], ["FNX"], ["FXX"], []])],
    ...r.pick([["PX", r.ms()], ["PX", "0"], ["KEEPTTL"], []]),
    ...["FIELDS", "2", r.member(), r.value(), r.member(), r.value()],
  ],
];

function fill(key: string, count: number): Command {
  return [
    "HSET",
    key,
    ...times(count, (i) => [`m${i}`, i % 3 ? `${i}` : `v${i}`]).flat(),
  ];
}

function expire(key: string): Command[] {
  return [
    ["HPEXPIREAT", key, FAR_MS, "FIELDS", "4", "m1", "m2", "m5", "m9"],
    ["HPEXPIREAT", key, "32000000000123", "FIELDS", "2", "m3", "m12"],
  ];
}

function show(run: Run, key: string): Reply {
  const fields = sorted(run("HKEYS", key));
  if (fields.length === 0) return [];
  return [
    fields,
    run("HMGET", key, ...fields),
    run("HPEXPIRETIME", key, "FIELDS", `${fields.length}`, ...fields),
  ];
}

const SAMPLES: readonly Sample[] = [
  {
    name: "one field",
    encoding: "listpack",
    commands: (key) => [fill(key, 1)],
  },
  {
    name: "small",
    encoding: "listpack",
    commands: (key) => [fill(key, 20), ["HSET", key, "", "", "7", "\xff"]],
  },
  {
    name: "small, with expiring fields",
    encoding: "listpackex",
    commands: (key) => [fill(key, 20), ...expire(key)],
  },
  {
    name: "with a long value",
    encoding: "hashtable",
    commands: (key) => [fill(key, 20), ["HSET", key, "m0", "x".repeat(3000)]],
  },
  {
    name: "large",
    encoding: "hashtable",
    commands: (key) => [fill(key, 520)],
  },
  {
    name: "large, with expiring fields",
    encoding: "hashtable",
    commands: (key) => [fill(key, 520), ...expire(key)],
  },
];

export const fixture: Fixture = {
  type: "hash",
  samples: SAMPLES,
  writes: WRITES,
  extraWrites: [
    (r) => ["HIMPORT", "SET", r.key(), "pair", r.value(), r.value()],
  ],
  setUp: [["HIMPORT", "PREPARE", "pair", "m2", "m1"]],
  large: (key, { fill }) =>
    fill((
      text,
      i,
    ) => ["HSETEX", key, "PXAT", FAR_MS, "FIELDS", "1", `f${i}`, text]),
  touches: (key) => ({ write: `HSET ${key} new 1`, read: `HGET ${key} f100` }),
  reads: (key) => [
    `HGET ${key} m1`,
    `HMGET ${key} m1 m2`,
    `HGETALL ${key}`,
    `HKEYS ${key}`,
    `HVALS ${key}`,
    `HLEN ${key}`,
    `HSTRLEN ${key} m1`,
    `HEXISTS ${key} m1`,
    `HRANDFIELD ${key} -5 WITHVALUES`,
    `HSCAN ${key} 0`,
    `HTTL ${key} FIELDS 1 m1`,
    `HPTTL ${key} FIELDS 1 m1`,
    `HEXPIRETIME ${key} FIELDS 1 m1`,
    `HPEXPIRETIME ${key} FIELDS 1 m1`,
  ],

  lowThresholds: { "hash-max-listpack-entries": "4" },
  show,
};
