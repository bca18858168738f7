/** The suites of search. Those with a client library load it only when they run. */

import type { Lineup } from "../../runner/lineup.ts";
import { scenario } from "../../runner/rounds.ts";
import { ROUNDS, type Suite } from "../../runner/suite.ts";
import { workloadSuite } from "../../runner/workload.ts";
import { ServerProcess } from "../../servers/process.ts";
import type { Program } from "../../servers/programs.ts";

export const SEARCH_VECTORS: Suite = {
  name: "search-vectors",
  summary: "KNN queries and their recall in process, beside hnswlib and FAISS",
  rounds: ROUNDS,
  runs: "one build",
  takes: ["scale", "python", "keep"],
  cases: (run) =>
    (["fashion-mnist", "knn"] as const).map((name) => ({
      name,
      async *measure() {
        yield* await (await import("./vectors.ts")).measureVectors(
          run,
          name,
          "libraries",
        );
      },
    })),
};

export const SEARCH_TEXT: Suite = {
  name: "search-text",
  summary: "indexing and text queries in process, beside Lucene",
  rounds: ROUNDS,
  runs: "one build",
  takes: ["scale", "lucene", "keep"],
  cases: (run) =>
    (["gcide", "queries"] as const).map((name) => ({
      name,
      async *measure() {
        yield* await (await import("./text.ts")).measureText(
          run,
          name,
          "libraries",
        );
      },
    })),
};

export const SEARCH_SERVERS: Suite = {
  name: "search-servers",
  summary:
    "KNN, text queries and updates, beside PostgreSQL and Redis's vector sets",
  rounds: ROUNDS,
  takes: ["scale", "python", "postgres", "keep"],
  cases: (run) =>
    (["fashion-mnist", "gcide", "updates", "knn", "queries"] as const).map((
      name,
    ) => ({
      name,
      isOptional: name === "knn" || name === "queries",
      async *measure() {
        if (name === "updates") {
          yield* await (await import("./updates.ts")).measureUpdates(run);
        } else if (name === "gcide" || name === "queries") {
          yield* await (await import("./text.ts")).measureText(
            run,
            name,
            "servers",
          );
        } else {
          yield* await (await import("./vectors.ts")).measureVectors(
            run,
            name,
            "servers",
          );
        }
      },
    })),
};

const SHAPES = {
  text: { textBytes: 2000, dimension: 0 },
  vectors: { textBytes: 200, dimension: 1536 },
};

export const LSM_SEARCH: Suite = {
  name: "lsm-search",
  summary:
    "an index over 5 GB of documents, under 512 MiB; needs 30 GB of disk",
  rounds: 1,
  runs: "one build",
  takes: ["scale"],
  cases: (run) =>
    Object.entries(SHAPES).map(([name, shape]) =>
      scenario(
        name,
        run.programs.slice(0, 1),
        run.rounds,
        async (side: Program) =>
          (await import("./on_disk.ts")).measureOnDisk(run, side, name, shape),
      )
    ),
};

const CREATE_INDEX =
  "FT.CREATE index PREFIX 1 product: SKIPINITIALSCAN SCHEMA title TEXT";

/** Both sides are one server, because two processes differ by more than an index costs. */
const WITH_AND_WITHOUT_INDEX: Lineup = async (
  { programs: [program] },
  stack,
) => {
  const server = stack.use(await ServerProcess.start(program));
  return [true, false].map((isIndexed) => ({
    title: isIndexed ? `${program.title} with an index` : "without",
    isPeer: !isIndexed,
    servers: [server],
    async beforeRound(): Promise<void> {
      if ((await server.call("FT._LIST")).includes("index") === isIndexed) {
        return;
      }
      await server.call(
        ...(isIndexed ? CREATE_INDEX : "FT.DROPINDEX index").split(" "),
      );
    },
  }));
};

export const SEARCH_WRITES: Suite = workloadSuite(
  "search-writes",
  "the cost of an index for writes to keys that it does not cover",
  [],
  ({ scaled }) => {
    const common = {
      connections: 1,
      pipelines: [1000],
      lineup: WITH_AND_WITHOUT_INDEX,
      data: [],
      variables: { n: { count: scaled(1000) } },
    };
    return [
      ["set", "`SET`", "SET string:<n> value"],
      ["hset", "`HSET`", "HSET user:<n> title value"],
      ["similar", "`HSET`, a similar prefix", "HSET products:<n> title value"],
    ].map(([name, label, send]) => (
      { ...common, name, label, operations: [{ send }] }
    ));
  },
  "one build",
);
