/** Test data for cuckoo filters. */

import {
  type Command,
  type Fixture,
  type Maker,
  type Reply,
  type Run,
  type Sample,
  times,
} from "../suite/_fixture.ts";

const WRITES: readonly Maker[] = [
  (r) => ["CF.ADD", r.key(), r.member()],
  (r) => ["CF.ADDNX", r.key(), r.value()],
  (r) => ["CF.INSERT", r.key(), "CAPACITY", "4", "ITEMS", ...r.many(r.member)],
  (r) => ["CF.INSERT", r.key(), "NOCREATE", "ITEMS", ...r.many(r.value)],
  (r) => ["CF.INSERTNX", r.key(), "ITEMS", ...r.many(r.member)],
  (r) => ["CF.RESERVE", r.key(), r.count(12), "EXPANSION", r.count(3)],
  (r) => ["CF.RESERVE", r.key(), "6", "BUCKETSIZE", r.count(4)],
  (r) => ["CF.DEL", r.key(), r.member()],
  (r) => ["CF.DEL", r.key(), r.member()],
  (r) => ["CF.COMPACT", r.key()],
  (r) => ["CF.LOADCHUNK", r.key(), r.count(9), r.member()],
];

function sample(
  name: string,
  options: string,
  count: number,
  deletions = 0,
): Sample {
  const commands = (key: string): Command[] => [
    ["CF.RESERVE", key, ...options.split(" ")],
    ...count === 0
      ? []
      : [["CF.INSERT", key, "ITEMS", ...times(count, (i) => `m${i}`)]],
    ...times(deletions, (i) => ["CF.DEL", key, `m${i}`]),
  ];
  return { name, encoding: "raw", commands };
}

/** The parameters, which an empty filter does not dump, and every chunk. */
function show(run: Run, key: string): Reply {
  const parts: Reply[] = [run("CF.DEBUG", key)];
  let iterator = "0";
  do {
    const [next, data] = run("CF.SCANDUMP", key, iterator) as string[];
    parts.push(data);
    iterator = next;
  } while (iterator !== "0");
  return parts;
}

export const fixture: Fixture = {
  type: "MBbloomCF",
  samples: [
    sample("plain", "64", 20),
    sample("empty", "100", 0),
    sample("full", "8 EXPANSION 0", 30),
    sample("many sub-filters", "4", 60),
    sample("growing sub-filters", "6 BUCKETSIZE 3 EXPANSION 2", 60),
    sample("about to be compacted", "8 MAXITERATIONS 3", 33, 3),
    sample("several pieces", "300000", 20),
  ],
  writes: WRITES,
  large: (
    key,
    { bytes },
  ) => [
    ["CF.RESERVE", key, `${Math.min(bytes, 2 ** 29)}`],
    ["CF.INSERT", key, "ITEMS", ...times(5000, String)],
  ],
  touches: (key) => ({
    write: `CF.ADD ${key} new`,
    read: `CF.EXISTS ${key} 7`,
  }),
  reads: (key) => [
    `CF.EXISTS ${key} m0`,
    `CF.MEXISTS ${key} m1 absent`,
    `CF.COUNT ${key} m2`,
    `CF.INFO ${key}`,
    `CF.DEBUG ${key}`,
    `CF.SCANDUMP ${key} 0`,
  ],
  acceptsOtherTypes: ["cf.exists", "cf.mexists", "cf.count"],
  wrongTypeError: /^WRONGTYPE|^Not found$|^Cuckoo filter was not found$/,
  show,
};
