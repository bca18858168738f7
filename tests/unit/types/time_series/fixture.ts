/** Test data for time series. */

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
import { AGGREGATORS } from "../../../../src/types/time_series/aggregators.ts";
import { POLICIES } from "../../../../src/types/time_series/settings.ts";
import { chunkOfOne } from "./_payloads.ts";

const time = (r: Draw): string => r.count(3000);
const value = (r: Draw): string => r.below(20) === 0 ? "nan" : r.score();
const sampleOf = (r: Draw): string[] => [r.key(), time(r), value(r)];

const options = (r: Draw): string[] =>
  r.pick([
    [],
    ["CHUNK_SIZE", "48", "DUPLICATE_POLICY", r.pick(POLICIES)],
    ["CHUNK_SIZE", "48", "UNCOMPRESSED", "RETENTION", r.count(4000)],
    ["IGNORE", r.count(50), r.count(200), "DUPLICATE_POLICY", "LAST"],
    ["LABELS", r.member(), r.value()],
  ]);

const createRule: Maker = (
  r,
) => [
  "TS.CREATERULE",
  r.key(),
  r.key(),
  "AGGREGATION",
  r.pick(AGGREGATORS),
  "100",
  r.count(9),
];
const deleteRule: Maker = (r) => ["TS.DELETERULE", r.key(), r.key()];

const WRITES: readonly Maker[] = [
  (r) => ["TS.CREATE", r.key(), ...options(r)],
  (r) => ["TS.ALTER", r.key(), ...options(r)],
  (r) => ["TS.ADD", ...sampleOf(r)],
  (r) => ["TS.ADD", ...sampleOf(r), ...options(r)],
  (r) => ["TS.ADD", ...sampleOf(r), "ON_DUPLICATE", r.pick(POLICIES)],
  (r) => ["TS.MADD", ...times(1 + r.below(6), () => sampleOf(r)).flat()],
  (
    r,
  ) => [
    "TS.INCRBY",
    r.key(),
    r.score(),
    "TIMESTAMP",
    String(2500 + r.below(1500)),
  ],
  (r) => ["TS.DECRBY", r.key(), r.score(), "TIMESTAMP", time(r), ...options(r)],
  (r) => ["TS.DEL", r.key(), time(r), time(r)],
  ...times(3, () => createRule),
  // Few pairs of keys have a rule.
  ...times(4, () => deleteRule),
  (r) => ["TS.LOADCHUNK", r.key(), chunkOfOne(r.below(50), r.below(9))],
];

function sample(name: string, settings: string, count: number): Sample {
  const commands = (key: string): Command[] => {
    const samples = times(
      count,
      (i) => [key, String(50 + i * 7 + i % 3), String(Math.sin(i))],
    );
    return [
      ["TS.CREATE", key, ...settings.split(" ")],
      ...count === 0 ? [] : [["TS.MADD", ...samples.flat()]],
    ];
  };
  return { name, encoding: "raw", commands };
}

/** The samples, and all of `TS.INFO` except the memory and the links, which depend on other keys. */
function show(run: Run, key: string): Reply {
  const info = run("TS.INFO", key) as Reply[];
  const hidden = ["memoryUsage", "sourceKey", "rules"];
  const shown = info.filter((_, i) =>
    !hidden.includes(info[i - i % 2] as string)
  );
  return [shown, run("TS.RANGE", key, "-", "+")];
}

export const fixture: Fixture = {
  type: "TSDB-TYPE",
  samples: [
    sample("plain", "LABELS room hall", 5),
    sample("empty", "RETENTION 5 IGNORE 1 0.5", 0),
    sample("many chunks", "CHUNK_SIZE 48 DUPLICATE_POLICY SUM", 400),
    sample("uncompressed", "CHUNK_SIZE 64 ENCODING UNCOMPRESSED", 50),
    sample("partly expired", "CHUNK_SIZE 128 RETENTION 500", 200),
  ],
  writes: WRITES,
  *large(key, { bytes }) {
    yield ["TS.CREATE", key, "ENCODING", "UNCOMPRESSED"];
    const script =
      "for i = ARGV[1] + 1, ARGV[1] + 1e4 do redis.call('TS.ADD', KEYS[1], i, i * 2654435761 % 4294967291) end";
    for (let first = 0; first < bytes / 16; first += 1e4) {
      yield ["EVAL", script, "1", key, `${first}`];
    }
  },
  touches: (key) => ({
    write: `TS.ADD ${key} 777 1 ON_DUPLICATE LAST`,
    read: `TS.RANGE ${key} 9000 9010`,
  }),
  reads: (key) => [
    `TS.GET ${key}`,
    `TS.INFO ${key} DEBUG`,
    `TS.RANGE ${key} - + AGGREGATION twa 100 EMPTY`,
    `TS.REVRANGE ${key} 0 1000 LATEST`,
    `TS.NRANGE 2 ${key} ${key} - +`,
    `TS.NREVRANGE 1 ${key} - + COUNT 3`,
    `TS.READ ${key} 0`,
  ],
  acceptsOtherTypes: ["ts.madd"],
  wrongTypeError:
    /^((ERR )?WRONGTYPE|ERR TSDB: (the key is not a TSDB key|key already exists))/,
  show,
};
