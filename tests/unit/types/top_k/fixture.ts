/** Test data for Top-K sketches. */

import {
  type Fixture,
  type Maker,
  type Sample,
  times,
} from "../suite/_fixture.ts";

const MEMBERS = times(30, (i) => [`${i}`, `m${i}`]).flat();

const WRITES: readonly Maker[] = [
  (r) => ["TOPK.RESERVE", r.key(), r.count(6)],
  (r) => ["TOPK.RESERVE", r.key(), "3", "4", "2", r.pick(["0.5", "0.99", "1"])],
  (r) => ["TOPK.ADD", r.key(), r.member()],
  (r) => ["TOPK.ADD", r.key(), ...r.many(r.value)],
  (r) => ["TOPK.INCRBY", r.key(), r.value(), r.count(1000)],
  (r) => ["TOPK.INCRBY", r.key(), r.member(), r.count(30), r.value(), "9"],
];

function sample(
  name: string,
  parameters: string,
  items: readonly string[],
): Sample {
  return {
    name,
    encoding: "raw",
    commands: (key) => [
      ["TOPK.RESERVE", key, ...parameters.split(" ")],
      ...items.length === 0 ? [] : [["TOPK.ADD", key, ...items]],
    ],
  };
}

export const fixture: Fixture = {
  type: "TopK-TYPE",
  samples: [
    sample("plain", "3", ["m0", "m1", "m0", "m2"]),
    sample("empty", "3", []),
    sample("one bucket", "1 1 1 0.9", MEMBERS),
    sample("binary items", "5 50 3 0.9", [
      "",
      "\0",
      "a\0b",
      "\xff".repeat(900),
    ]),
    sample("many items", "200 2000 4 0.9", times(300, (i) => `m${i}`)),
  ],
  writes: WRITES,
  large: (
    key,
    { bytes },
  ) => [
    [
      "TOPK.RESERVE",
      key,
      "50",
      `${Math.min(bytes / 32, 2 ** 23 - 1024)}`,
      "4",
      "0.9",
    ],
    ["TOPK.ADD", key, ...times(5000, String)],
  ],
  touches: (key) => ({
    write: `TOPK.ADD ${key} new`,
    read: `TOPK.COUNT ${key} 7`,
  }),
  reads: (key) => [
    `TOPK.QUERY ${key} m0 absent`,
    `TOPK.COUNT ${key} m0 absent`,
    `TOPK.LIST ${key} WITHCOUNT`,
    `TOPK.INFO ${key}`,
  ],
  wrongTypeError: /^WRONGTYPE|^TopK: key already exists$/,
  show: (run, key) => [
    run("TOPK.INFO", key),
    run("TOPK.LIST", key, "WITHCOUNT"),
    run("TOPK.COUNT", key, ...MEMBERS),
  ],
};
