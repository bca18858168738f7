/** KNN queries on HNSW graphs. Recall is the share of the true ten nearest. */

import type { Figures, Measured } from "../../runner/results.ts";
import { alternate } from "../../runner/rounds.ts";
import type { Run } from "../../runner/suite.ts";
import { fashionImages, PIXELS } from "./datasets.ts";
import { embeddings } from "./embeddings.ts";
import { type Comparison, workDirectory } from "./sides.ts";
import { Corpus, type Dataset, K } from "./vector_corpus.ts";
import {
  type Engine,
  type Search,
  startLibraries,
  startServers,
} from "./vector_sides.ts";

/** The runtime compiles the server's code during these. */
const WARM_UP_ROUNDS = 2;

const DATASETS = {
  "fashion-mnist": {
    count: 60_000,
    queries: 1000,
    dimension: PIXELS,
    metric: "L2",
    vectors: fashionImages,
  },
  "knn": {
    count: 100_000,
    queries: 1000,
    dimension: 768,
    metric: "COSINE",
    vectors: (count, queries) => embeddings(count + queries, 768),
  },
} satisfies Record<string, Dataset>;

const SEARCHES: Readonly<Record<string, Search>> = Object.fromEntries([
  ...[10, 14, 20, 40, 80].map((ef) => [`ef ${ef}`, { groupCount: 1, ef }]),
  ...[10, 20, 40].map((ef) => [`50% filter, ef ${ef}`, { groupCount: 2, ef }]),
  ["1% filter", { groupCount: 100, ef: K }],
]);

/** The rows of one case of the suite `search-vectors` or `search-servers`. */
export async function measureVectors(
  run: Run,
  name: keyof typeof DATASETS,
  comparison: Comparison,
): Promise<Measured[]> {
  const { count, queries } = DATASETS[name];
  const corpus = new Corpus(await workDirectory(run, name), {
    ...DATASETS[name],
    count: run.scaled(count),
    queries: run.scaled(queries),
  });
  const start = comparison === "servers" ? startServers : startLibraries;
  const engines = await start(run, corpus);
  const round = async (engine: Engine): Promise<Record<string, Figures>> => {
    const rows: Record<string, Figures> = {};
    for (const [label, search] of Object.entries(SEARCHES)) {
      if (engine.skipsFilters && search.groupCount > 1) continue;
      const { us, ids } = await engine.run(search);
      rows[`${name}: ${label}`] = {
        cpuUs: us,
        recall: engine.corpus.recallOf(ids, search.groupCount),
      };
    }
    return rows;
  };
  await alternate(engines, WARM_UP_ROUNDS, round);
  const builders = engines.filter(({ built }) => built !== undefined);
  return [
    ...await alternate(engines, run.rounds, round),
    ...await alternate(
      builders,
      1,
      ({ built }) => ({ [`${name}: indexing`]: built! }),
    ),
  ];
}
