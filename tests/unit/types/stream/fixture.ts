/** Test data for streams. */

import {
  type Command,
  type Draw,
  type Fixture,
  type Maker,
  type Reply,
  type Sample,
  times,
} from "../suite/_fixture.ts";

function id(r: Draw): string {
  return `${1 + r.below(50)}-${r.below(3)}`;
}

const REFERENCES = ["KEEPREF", "DELREF", "ACKED"];

const WRITES: readonly Maker[] = [
  (r) => ["XADD", r.key(), id(r), "f", r.value()],
  (r) => [
    "XADD",
    r.key(),
    "*",
    ...r.many(r.member).flatMap((f) => [f, r.value()]),
  ],
  (r) => ["XADD", r.key(), "MAXLEN", r.count(20), "*", "f", r.value()],
  (r) => ["XDEL", r.key(), ...r.many(() => id(r))],
  (r) => ["XTRIM", r.key(), "MAXLEN", r.count(10)],
  (r) => [
    ...["XTRIM", r.key(), r.pick(["MAXLEN", "MINID"]), "~"],
    ...[r.count(10), r.pick(REFERENCES)],
  ],
  (r) => [
    ...["XADD", r.key(), r.pick(REFERENCES), "MAXLEN", "~"],
    ...[r.count(10), "*", "f", r.value()],
  ],
  (r) => [
    ...["XADD", r.key(), "IDMP", `p${r.below(3)}`, `i${r.below(4)}`],
    ...["*", "f", r.value()],
  ],
  (r) => [
    ...["XADD", r.key(), "IDMPAUTO", `p${r.below(3)}`, "MAXLEN", "~"],
    ...[r.count(20), "*", "f", `v${r.below(3)}`],
  ],
  (r) => ["XIDMPRECORD", r.key(), `p${r.below(3)}`, `i${r.below(4)}`, id(r)],
  (r) => ["XCFGSET", r.key(), "IDMP-MAXSIZE", String(1 + r.below(3))],
  (r) => ["XDELEX", r.key(), r.pick(REFERENCES), "IDS", "1", id(r)],
  (r) => [
    ...["XACKDEL", r.key(), `g${r.below(2)}`, r.pick(REFERENCES)],
    ...["IDS", "1", id(r)],
  ],
  (r) => ["XGROUP", "CREATE", r.key(), `g${r.below(2)}`, "0", "MKSTREAM"],
  (r) => ["XGROUP", "DESTROY", r.key(), `g${r.below(2)}`],
  (r) => ["XGROUP", "SETID", r.key(), `g${r.below(2)}`, "0"],
  (r) => [
    ...["XREADGROUP", "GROUP", `g${r.below(2)}`, `c${r.below(3)}`],
    ...["COUNT", "3", "STREAMS", r.key(), ">"],
  ],
  (r) => [
    ...["XREADGROUP", "GROUP", `g${r.below(2)}`, `c${r.below(3)}`],
    ...r.pick([["NOACK"], []]),
    ...["COUNT", "2", "STREAMS", r.key(), r.pick([">", "0"])],
  ],
  (r) => [
    ...["XGROUP", "CREATECONSUMER", r.key(), `g${r.below(2)}`],
    `c${r.below(3)}`,
  ],
  (r) => [
    ...["XGROUP", "DELCONSUMER", r.key(), `g${r.below(2)}`],
    `c${r.below(3)}`,
  ],
  (r) => [
    ...["XREADGROUP", "GROUP", `g${r.below(2)}`, `c${r.below(3)}`],
    ...["CLAIM", "0", "COUNT", "3", "STREAMS", r.key(), ">"],
  ],
  (r) => [
    ...["XNACK", r.key(), `g${r.below(2)}`],
    ...[r.pick(["SILENT", "FAIL", "FATAL"]), "IDS", "1", id(r)],
    ...r.pick([["FORCE"], []]),
  ],
  (r) => ["XACK", r.key(), `g${r.below(2)}`, ...r.many(() => id(r))],
  (r) => [
    ...["XCLAIM", r.key(), `g${r.below(2)}`, `c${r.below(3)}`, "0"],
    ...[id(r), r.pick(["IDLE", "TIME"]), r.count(100_000)],
    ...r.pick([["FORCE"], ["JUSTID"], []]),
  ],
  (r) => [
    "XAUTOCLAIM",
    r.key(),
    `g${r.below(2)}`,
    `c${r.below(3)}`,
    "0",
    "0",
  ],
  (r) => ["XSETID", r.key(), "99999999999999-0"],
];

/** Entries with IDs from 1-0, three per millisecond, whose fields mostly are the same. */
function fill(key: string, count: number): Command[] {
  return times(count, (i) => [
    ...["XADD", key, `${1 + Math.floor(i / 3)}-${i % 3}`, "f", `v${i}`],
    ...i % 7 === 3 ? ["other", `${i}`] : [],
  ]);
}

function read(
  key: string,
  group: string,
  consumer: string,
  count: number,
): Command {
  return [...["XREADGROUP", "GROUP", group, consumer, "COUNT", `${count}`], ...[
    "STREAMS",
    key,
    ">",
  ]];
}

function groups(key: string, pendingCount: number): Command[] {
  return [
    ["XGROUP", "CREATE", key, "g0", "0"],
    ["XGROUP", "CREATE", key, "g1", "$"],
    read(key, "g0", "c0", 5),
    read(key, "g0", "c1", pendingCount),
    ["XGROUP", "CREATECONSUMER", key, "g1", "c2"],
    ["XACK", key, "g0", "1-1"],
  ];
}

/**
 * Fields of XINFO that depend on how a stream was built, and the time of a
 * consumer's last attempt to read, which is not propagated.
 */
const INCIDENTAL: readonly Reply[] = [
  "radix-tree-keys",
  "radix-tree-nodes",
  "seen-time",
];

function withoutIncidental(reply: Reply): Reply {
  if (!Array.isArray(reply)) return reply;
  return reply.filter((_, i) => !INCIDENTAL.includes(reply[i - 1])).map(
    withoutIncidental,
  );
}

const SAMPLES: readonly Sample[] = [
  {
    name: "empty",
    encoding: "stream",
    commands: (key) => [["XADD", key, "MAXLEN", "0", "2-1", "f", "v"]],
  },
  {
    name: "small",
    encoding: "stream",
    commands: (key) => [...fill(key, 20), ["XDEL", key, "2-1"]],
  },
  {
    name: "with groups",
    encoding: "stream",
    commands: (key) => [...fill(key, 40), ...groups(key, 20)],
  },
  {
    name: "with producers and released entries",
    encoding: "stream",
    commands: (
      key,
    ) => [
      ...fill(key, 20),
      ...groups(key, 5),
      ["XIDMPRECORD", key, "p0", "i0", "3-0"],
      ["XIDMPRECORD", key, "p0", "i1", "3-1"],
      ["XIDMPRECORD", key, "p1", "i0", "3-2"],
      ["XNACK", key, "g0", "FAIL", "IDS", "2", "1-0", "2-2"],
    ],
  },
  {
    name: "large",
    encoding: "stream",
    commands: (key) => [...fill(key, 330), ...groups(key, 200)],
  },
];

export const fixture: Fixture = {
  type: "stream",
  samples: SAMPLES,
  writes: WRITES,
  *large(key, { fill }) {
    yield* fill((text, i) => ["XADD", key, `${i}-1`, "f", text]);
    yield ["XGROUP", "CREATE", key, "g", "0"];
    yield ["XREADGROUP", "GROUP", "g", "c", "COUNT", "3", "STREAMS", key, ">"];
    yield ["XDEL", key, "1-1"];
  },
  touches: (key) => ({
    write: `XADD ${key} * f new`,
    read: `XRANGE ${key} 100 100`,
  }),
  reads: (key) => [
    `XLEN ${key}`,
    `XRANGE ${key} - +`,
    `XREVRANGE ${key} + -`,
    `XREAD STREAMS ${key} 0`,
    `XPENDING ${key} g0`,
    `XINFO STREAM ${key} FULL`,
    `XINFO GROUPS ${key}`,
    `XINFO CONSUMERS ${key} g0`,
  ],

  // Only changes to the entries count, not those to groups or settings.
  unwatched: [
    // With DELREF for an entry that is gone, it changes only groups, as in Redis.
    "xdelex",
    ...["xack", "xackdel", "xnack", "xclaim", "xautoclaim", "xreadgroup"],
    ...["xgroup|create", "xgroup|destroy", "xgroup|setid", "xsetid"],
    ...[
      "xgroup|createconsumer",
      "xgroup|delconsumer",
      "xcfgset",
      "xidmprecord",
    ],
  ],
  // These create their consumer first.
  partialWrites: ["xclaim", "xautoclaim"],
  notDumped: /"active-time","-?\d+"/g,
  lowThresholds: { "stream-node-max-entries": "3" },
  show: (run, key) =>
    withoutIncidental(run("XINFO", "STREAM", key, "FULL", "COUNT", "0")),
};
