/** Test data for arrays. */

import {
  type Command,
  type Draw,
  type Fixture,
  type Maker,
  type Sample,
  times,
} from "../suite/_fixture.ts";

/** Mostly among few others, sometimes in a slice far away. */
function index(r: Draw): string {
  return r.below(6) === 0 ? String(r.below(1000) * 40_000_000) : r.count(40);
}
const element = (r: Draw): string => r.pick([r.value, r.score, r.member])();

const WRITES: readonly Maker[] = [
  (r) => ["ARSET", r.key(), index(r), ...r.many(() => element(r))],
  (r) => ["ARSET", r.key(), index(r), ...r.many(() => element(r))],
  (r) => ["ARMSET", r.key(), index(r), element(r), index(r), element(r)],
  (r) => ["ARINSERT", r.key(), ...r.many(() => element(r))],
  (
    r,
  ) => [
    "ARRING",
    r.key(),
    String(1 + r.below(20)),
    ...r.many(() => element(r)),
  ],
  (r) => ["ARSEEK", r.key(), index(r)],
  (r) => ["ARDEL", r.key(), ...r.many(() => index(r))],
  (r) => ["ARDELRANGE", r.key(), index(r), index(r)],
];

const LAST_INDEX = "18446744073709551614";

/** An element of each kind that a payload tells apart. */
const KINDS = [
  "12",
  "3.14159265358979",
  "abc",
  "x".repeat(30),
  "",
  "5000000000",
];

function fill(key: string, count: number): Command {
  return ["ARSET", key, "0", ...times(count, (i) => KINDS[i % KINDS.length])];
}

const SAMPLES: readonly Sample[] = [
  {
    name: "one element",
    encoding: "sliced-array",
    commands: (key) => [fill(key, 1)],
  },
  {
    name: "dense",
    encoding: "sliced-array",
    commands: (key) => [fill(key, 30)],
  },
  {
    name: "sparse, with a cursor",
    encoding: "sliced-array",
    commands: (
      key,
    ) => [
      [
        "ARMSET",
        key,
        ...times(20, (i) => [`${i ** 9}`, KINDS[i % KINDS.length]]).flat(),
      ],
      ["ARSEEK", key, "7"],
    ],
  },
  {
    name: "ring",
    encoding: "sliced-array",
    commands: (key) => [["ARRING", key, "8", ...times(13, (i) => `m${i}`)]],
  },
  {
    name: "large",
    encoding: "sliced-array",
    commands: (key) => [fill(key, 600), ["ARSET", key, "9000", ...KINDS]],
  },
];

export const fixture: Fixture = {
  type: "array",
  samples: SAMPLES,
  writes: WRITES,
  large: (key, { fill }) => fill((text) => ["ARINSERT", key, text]),
  touches: (key) => ({ write: `ARSET ${key} 7 new`, read: `ARGET ${key} 100` }),
  reads: (key) => [
    `ARGET ${key} 1`,
    `ARMGET ${key} 1 2`,
    `ARGETRANGE ${key} 0 40`,
    `ARSCAN ${key} 0 ${LAST_INDEX}`,
    `ARCOUNT ${key}`,
    `ARLEN ${key}`,
    `ARNEXT ${key}`,
    `ARLASTITEMS ${key} 9`,
    `AROP ${key} 0 1000000 SUM`,
    `ARGREP ${key} - + MATCH a`,
    `ARINFO ${key} FULL`,
  ],

  show: (
    run,
    key,
  ) => [run("ARSCAN", key, "0", LAST_INDEX), run("ARNEXT", key)],
};
