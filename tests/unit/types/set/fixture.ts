/** Test data for sets. */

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
  (r) => ["SADD", r.key(), ...r.many(r.member)],
  (r) => ["SREM", r.key(), ...r.many(r.member)],
  (r) => ["SPOP", r.key()],
  (r) => ["SPOP", r.key(), r.count(4)],
  (r) => ["SMOVE", r.key(), r.key(), r.member()],
  (r) => ["SPEXPIRE", r.key(), r.ms(), "MEMBERS", "2", r.member(), r.member()],
  (r) => ["SPEXPIRE", r.key(), "0", "MEMBERS", "1", r.member()],
  (r) => {
    const [name, time] = r.expiring();
    return [`S${name}`, r.key(), time, "MEMBERS", "2", r.member(), r.member()];
  },
  (r) => ["SPERSIST", r.key(), "MEMBERS", "1", r.member()],
  (r) => [
    ...["SADDEX", r.key(), ...r.pick([["MNX"], ["MXX"], []])],
    ...r.pick([["PX", r.ms()], ["PX", "0"], ["KEEPTTL"], []]),
    ...["MEMBERS", "2", r.member(), r.member()],
  ],
  (r) => [
    r.pick(["SINTERSTORE", "SUNIONSTORE", "SDIFFSTORE"]),
    r.key(),
    ...r.many(r.key),
  ],
];

function fill(key: string, count: number, prefix: string = "m"): Command {
  return ["SADD", key, ...times(count, (i) => prefix + i)];
}

function expire(key: string): Command[] {
  return [
    ["SPEXPIREAT", key, FAR_MS, "MEMBERS", "4", "m1", "m2", "m5", "m9"],
    ["SPEXPIREAT", key, "32000000000123", "MEMBERS", "2", "m3", "m12"],
  ];
}

function show(run: Run, key: string): Reply {
  const members = sorted(run("SMEMBERS", key));
  if (members.length === 0) return [];
  const all = ["MEMBERS", `${members.length}`, ...members];
  return [members, run("SPEXPIRETIME", key, ...all)];
}

const SAMPLES: readonly Sample[] = [
  {
    name: "one member",
    encoding: "listpack",
    commands: (key) => [fill(key, 1)],
  },
  {
    name: "small integers",
    encoding: "intset",
    commands: (key) => [fill(key, 20, "")],
  },
  {
    name: "wide integers",
    encoding: "intset",
    commands: (
      key,
    ) => [fill(key, 20, ""), ["SADD", key, "-9223372036854775808"]],
  },
  {
    name: "small",
    encoding: "listpack",
    commands: (key) => [fill(key, 20), ["SADD", key, "", "7", "\xff"]],
  },
  {
    name: "large",
    encoding: "hashtable",
    commands: (key) => [fill(key, 300)],
  },
  {
    name: "small, with expiring members",
    encoding: "hashtable",
    commands: (key) => [fill(key, 20), ...expire(key)],
  },
  {
    name: "large, with expiring members",
    encoding: "hashtable",
    commands: (key) => [fill(key, 300), ...expire(key)],
  },
];

export const fixture: Fixture = {
  type: "set",
  samples: SAMPLES,
  writes: WRITES,
  *large(key, { fill }) {
    yield* fill((text, i) => ["SADD", key, text, `m${i}`]);
    yield ["SPEXPIREAT", key, FAR_MS, "MEMBERS", "1", "m1"];
  },
  touches: (key) => ({
    write: `SADD ${key} new`,
    read: `SISMEMBER ${key} m100`,
  }),
  reads: (key) => [
    `SMEMBERS ${key}`,
    `SCARD ${key}`,
    `SISMEMBER ${key} m1`,
    `SMISMEMBER ${key} m1 2`,
    `SRANDMEMBER ${key} -5`,
    `SSCAN ${key} 0`,
    `SINTER ${key} ${key}`,
    `SUNION ${key} ${key}`,
    `SDIFF ${key} ${key}`,
    `SINTERCARD 2 ${key} ${key}`,
    `SUNIONCARD 2 ${key} ${key}`,
    `SDIFFCARD 2 ${key} ${key}`,
    `STTL ${key} MEMBERS 1 m1`,
    `SPTTL ${key} MEMBERS 1 m1`,
    `SEXPIRETIME ${key} MEMBERS 1 m1`,
    `SPEXPIRETIME ${key} MEMBERS 1 m1`,
  ],

  lowThresholds: {
    "set-max-listpack-entries": "4",
    "set-max-intset-entries": "4",
  },
  show,
};
