/** Test data for suggestion dictionaries. */

import { type Fixture, type Sample, times } from "../suite/_fixture.ts";

function sample(name: string, count: number): Sample {
  return {
    name,
    encoding: "raw",
    commands: (key) =>
      times(count, (i) => [
        ...["FT.SUGADD", key, `m${i}`, `${i / 10}`],
        ...i % 2 ? ["PAYLOAD", `\0payload ${i}`] : [],
      ]),
  };
}

export const fixture: Fixture = {
  type: "trietype0",
  samples: [sample("few", 3), sample("one", 1), sample("several leaves", 150)],
  writes: [
    (r) => ["FT.SUGADD", r.key(), r.member(), r.number()],
    (r) => ["FT.SUGADD", r.key(), r.member(), r.number(), "INCR"],
    (r) => ["FT.SUGADD", r.key(), r.value(), "1", "PAYLOAD", r.value()],
    (r) => ["FT.SUGDEL", r.key(), r.member()],
  ],
  large: (key, { fill }) =>
    fill((text, i) => ["FT.SUGADD", key, `s${i}`, "1", "PAYLOAD", text]),
  touches: (key) => ({
    write: `FT.SUGADD ${key} new 1`,
    read: `FT.SUGGET ${key} s100 MAX 1`,
  }),
  reads: (key) => [`FT.SUGGET ${key} m FUZZY`, `FT.SUGLEN ${key}`],
  show: (run, key) =>
    run("FT.SUGGET", key, "", "MAX", "100000", "WITHSCORES", "WITHPAYLOADS"),
};
