import { strict as assert } from "node:assert";
import {
  type Candidate,
  dueRuns,
  type Pressure,
} from "../../../../src/search/engine/merge_policy.ts";
import { SeededRandom, testSeed } from "../../../_support/random.ts";

const MIB = 1 << 20;
const LIMITS = { segmentBytes: 200 * MIB, vectorBytes: 40 * MIB };

const segmentOf = (bytes: number, vectorBytes = 0): Candidate => ({
  ...{ bytes, vectorBytes, documentCount: bytes / 1000, garbageShare: 0 },
  ...{ isMerging: false, lacksGraph: false, lenderCount: 0 },
});

/** Adds 2,000 segments and merges what is due after each. */
function simulate(pressure: Pressure, vectorShare: number) {
  const random = new SeededRandom(testSeed());
  const segments: Candidate[] = [];
  let [added, rewritten, surplusMax] = [0, 0, 0];
  const fullBytes = Math.min(
    LIMITS.segmentBytes,
    LIMITS.vectorBytes / vectorShare,
  );
  for (let i = 0; i < 2000; i++) {
    const bytes = random.chance(0.8) ? MIB : random.integer(100, MIB);
    segments.push(segmentOf(bytes, bytes * vectorShare));
    added += bytes;
    for (let run; ([run] = dueRuns(segments, LIMITS, pressure)) && run;) {
      const inputs = segments.slice(run.start, run.end);
      const total = inputs.reduce((sum, { bytes }) => sum + bytes, 0);
      assert(inputs.length > 1 && total <= fullBytes);
      segments.splice(
        run.start,
        inputs.length,
        segmentOf(total, run.vectorBytes),
      );
      rewritten += total;
    }
    surplusMax = Math.max(
      surplusMax,
      segments.length - 1.5 * added / fullBytes,
    );
  }
  return { amplification: rewritten / added, surplusMax };
}

Deno.test("merges bound both the segments and the bytes that they rewrite", () => {
  for (const vectorShare of [0, 1]) {
    const [heavy, light] = [
      simulate("heavy", vectorShare),
      simulate("light", vectorShare),
    ];
    assert(
      heavy.amplification < 4 && heavy.surplusMax < 24,
      Deno.inspect(heavy),
    );
    assert(
      light.amplification < 20 && light.surplusMax < 6,
      Deno.inspect(light),
    );
  }
});

Deno.test("a run never crosses a segment that is being merged", () => {
  const one = segmentOf(MIB);
  const segments = [one, one, { ...one, isMerging: true }, one, one, one];
  assert.deepEqual(
    [...dueRuns(segments, LIMITS, "light")].map((
      { start, end },
    ) => [start, end]),
    [[0, 2], [3, 6]],
  );
});

Deno.test("when memory is short, the smallest segment with garbage is rewritten alone", () => {
  const dirty = (bytes) => ({ ...segmentOf(bytes), garbageShare: 0.1 });
  const segments = [dirty(4 * MIB), segmentOf(MIB), dirty(2 * MIB)];
  const runs = () =>
    [...dueRuns(segments, LIMITS, "short")].map((run) => [run.start, run.end]);
  assert.deepEqual(runs(), [[2, 3]]);
  segments[2].isMerging = true;
  assert.deepEqual(runs(), []);
});

Deno.test("under light writes, a graph in memory takes in a far smaller one", () => {
  const graphs = [32, 1].map((size) => ({
    ...segmentOf(size * MIB, size * MIB),
    isMostlyGraphs: true,
  }));
  const count = (pressure: Pressure, hasFiles: boolean) =>
    [...dueRuns(graphs, { ...LIMITS, hasFiles }, pressure)].length;
  assert.deepEqual(
    [count("light", false), count("light", true), count("heavy", false)],
    [1, 0, 0],
  );
});
