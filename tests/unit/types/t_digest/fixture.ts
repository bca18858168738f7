/** Test data for t-digests. */

import {
  type Fixture,
  type Maker,
  type Reply,
  type Run,
  type Sample,
  times,
} from "../suite/_fixture.ts";

const WRITES: readonly Maker[] = [
  (r) => ["TDIGEST.CREATE", r.key()],
  (r) => ["TDIGEST.CREATE", r.key(), "COMPRESSION", r.count(5)],
  (r) => ["TDIGEST.ADD", r.key(), r.score()],
  (r) => ["TDIGEST.ADD", r.key(), ...r.many(r.small)],
  (r) => ["TDIGEST.ADD", r.key(), ...times(25, r.score)],
  (r) => ["TDIGEST.RESET", r.key()],
  (r) => ["TDIGEST.MERGE", r.key(), "1", r.key()],
  (r) => ["TDIGEST.MERGE", r.key(), "2", r.key(), r.key(), "OVERRIDE"],
  (r) => ["TDIGEST.MERGE", r.key(), "1", r.key(), "COMPRESSION", r.count(30)],
];

/** The fields of `TDIGEST.INFO` that depend on when the digest was last loaded. */
const BOOKKEEPING = /erged/;

function sample(name: string, compression: number, count: number): Sample {
  const values = times(count, (i) => `${(i * 37 % 101) / 4}`);
  return {
    name,
    encoding: "raw",
    commands: (key) => [
      ["TDIGEST.CREATE", key, "COMPRESSION", `${compression}`],
      ...count === 0 ? [] : [["TDIGEST.ADD", key, ...values]],
    ],
  };
}

function show(run: Run, key: string): Reply {
  const info = run("TDIGEST.INFO", key) as string[];
  return [
    info.filter((_, i) => !BOOKKEEPING.test(info[i - i % 2])),
    run("TDIGEST.QUANTILE", key, ...times(21, (i) => `${i / 20}`)),
    run("TDIGEST.TRIMMED_MEAN", key, "0", "1"),
  ];
}

export const fixture: Fixture = {
  type: "TDIS-TYPE",
  samples: [
    sample("plain", 10, 5),
    sample("empty", 100, 0),
    sample("one observation", 100, 1),
    sample("about to compress", 2, 21),
    sample("compressed", 20, 400),
    sample("large", 1000, 300),
  ],
  writes: WRITES,
  large: (
    key,
  ) => [
    ["TDIGEST.CREATE", key, "COMPRESSION", "100000"],
    ...times(30, (i) => [
      "TDIGEST.ADD",
      key,
      ...times(5000, (j) => `${i + j / 7}`),
    ]),
  ],
  touches: (key) => ({
    write: `TDIGEST.ADD ${key} 1.5`,
    read: `TDIGEST.MAX ${key}`,
  }),
  reads: (key) => [
    ...["QUANTILE", "CDF", "RANK", "REVRANK", "BYRANK", "BYREVRANK"].map((
      name,
    ) => `TDIGEST.${name} ${key} 0 1`),
    ...["MIN", "MAX", "INFO"].map((name) => `TDIGEST.${name} ${key}`),
    `TDIGEST.TRIMMED_MEAN ${key} 0.1 0.9`,
  ],
  show,
};
