/** Test data for Count-Min sketches. */

import {
  type Fixture,
  type Maker,
  type Sample,
  times,
} from "../suite/_fixture.ts";

const MEMBERS = times(30, (i) => [`${i}`, `m${i}`]).flat();

const WRITES: readonly Maker[] = [
  (r) => ["CMS.INITBYDIM", r.key(), "20", "3"],
  (r) => ["CMS.INITBYPROB", r.key(), r.pick(["0.1", "0.01"]), "0.2"],
  (r) => ["CMS.INCRBY", r.key(), r.member(), r.count(100)],
  (r) => ["CMS.INCRBY", r.key(), r.value(), "1", r.member(), r.small()],
  (r) => ["CMS.MERGE", r.key(), "1", r.key()],
  (
    r,
  ) => ["CMS.MERGE", r.key(), "2", r.key(), r.key(), "WEIGHTS", "1", r.small()],
];

function sample(
  name: string,
  width: number,
  depth: number,
  increment: number,
  ...options: string[]
): Sample {
  return {
    name,
    encoding: "raw",
    commands: (key) => [
      ["CMS.INITBYDIM", key, `${width}`, `${depth}`, ...options],
      ["CMS.INCRBY", key, ...MEMBERS.flatMap((item) => [item, `${increment}`])],
    ],
  };
}

export const fixture: Fixture = {
  type: "CMSk-TYPE",
  samples: [
    sample("plain", 20, 3, 5),
    sample("empty", 20, 3, 0),
    sample("one counter", 1, 1, 70_000_000),
    sample("deep", 3, 100, 1),
    sample("wide", 20_000, 4, 1000),
    sample("2-byte cells", 20, 3, 300, "CELL_SIZE", "2"),
    sample("8-byte cells", 3000, 3, 2 ** 40, "CELL_SIZE", "8"),
  ],
  writes: WRITES,
  large: (
    key,
    { bytes },
  ) => [
    ["CMS.INITBYDIM", key, `${Math.min(bytes / 16, 32_768_000)}`, "4"],
    ["CMS.INCRBY", key, ...times(5000, String)],
  ],
  touches: (key) => ({
    write: `CMS.INCRBY ${key} new 1`,
    read: `CMS.QUERY ${key} 8`,
  }),
  reads: (key) => [`CMS.QUERY ${key} m0 absent`, `CMS.INFO ${key}`],
  wrongTypeError: /^WRONGTYPE|^CMS: key already exists$/,
  show: (
    run,
    key,
  ) => [
    run("CMS.INFO", key),
    run("CMS.QUERY", key, ...MEMBERS, ...times(100, (i) => `x${i}`)),
  ],
};
