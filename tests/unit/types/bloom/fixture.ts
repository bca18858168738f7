/** Test data for Bloom filters. */

import {
  type Command,
  type Draw,
  type Fixture,
  type Maker,
  type Reply,
  type Run,
  type Sample,
  times,
} from "../suite/_fixture.ts";
import { ModelFilter } from "./_model.ts";

const rate = (r: Draw): string => r.pick(["0.3", "0.01", "0.00001"]);

const WRITES: readonly Maker[] = [
  (r) => ["BF.ADD", r.key(), r.member()],
  (r) => ["BF.ADD", r.key(), r.value()],
  (r) => ["BF.MADD", r.key(), ...r.many(r.value)],
  (r) => ["BF.RESERVE", r.key(), rate(r), r.count(9), "EXPANSION", r.count(3)],
  (r) => ["BF.RESERVE", r.key(), rate(r), r.count(9), "NONSCALING"],
  (r) => ["BF.INSERT", r.key(), "CAPACITY", "1", "ITEMS", ...r.many(r.member)],
  (r) => ["BF.INSERT", r.key(), "NOCREATE", "ITEMS", ...r.many(r.value)],
  (r) => ["BF.LOADCHUNK", r.key(), r.count(20), r.member()],
];

const items = (count: number): string[] => times(count, (i) => `m${i}`);

function sample(
  name: string,
  options: readonly string[],
  count: number,
): Sample {
  const commands = (key: string): Command[] => [
    ["BF.RESERVE", key, ...options],
    ...count === 0 ? [] : [["BF.MADD", key, ...items(count)]],
  ];
  return { name, encoding: "raw", commands };
}

/** The header and every chunk. */
function show(run: Run, key: string): Reply {
  const chunks: Reply[] = [];
  let iterator = "0";
  do {
    const [next, data] = run("BF.SCANDUMP", key, iterator) as string[];
    chunks.push(data);
    iterator = next;
  } while (iterator !== "0");
  return chunks;
}

export const fixture: Fixture = {
  type: "MBbloom--",
  samples: [
    sample("empty", ["0.01", "100"], 0),
    sample("about to grow", ["0.001", "10"], 10),
    sample("full", ["0.001", "10", "NONSCALING"], 10),
    sample("many sub-filters", ["0.01", "1", "EXPANSION", "1"], 80),
    sample("several pieces", ["0.01", "200000"], 20),
    {
      name: "32-bit hashes",
      encoding: "raw",
      commands: (key) => [
        ["BF.LOADCHUNK", key, "1", new ModelFilter(0.01, 5, 2, 0).header()],
        ["BF.MADD", key, ...items(20)],
      ],
    },
  ],
  writes: WRITES,
  large: (
    key,
    { bytes },
  ) => [
    ["BF.RESERVE", key, "1e-9", `${Math.ceil(bytes / 5)}`],
    ["BF.MADD", key, ...times(5000, String)],
  ],
  touches: (key) => ({
    write: `BF.ADD ${key} new`,
    read: `BF.EXISTS ${key} 7`,
  }),
  reads: (key) => [
    `BF.EXISTS ${key} m0`,
    `BF.MEXISTS ${key} m1 absent`,
    `BF.CARD ${key}`,
    `BF.INFO ${key}`,
    `BF.DEBUG ${key}`,
    `BF.SCANDUMP ${key} 0`,
  ],
  acceptsOtherTypes: ["bf.exists", "bf.mexists"],
  show,
};
