/** An index over 5 GB of documents in the LSM engine: memory, stalls and the cost of queries. */

import { strict as assert } from "node:assert";
import { Buffer } from "node:buffer";
import { probe } from "../../load/background.ts";
import type { Figures } from "../../runner/results.ts";
import type { RowFigures } from "../../runner/rounds.ts";
import type { Run } from "../../runner/suite.ts";
import { until } from "../../servers/client.ts";
import { saveSnapshot, startLsm, untilZero } from "../../servers/disk.ts";
import type { ServerProcess } from "../../servers/process.ts";
import type { Program } from "../../servers/programs.ts";
import { replicate } from "../../servers/topologies.ts";
import { embeddings } from "./embeddings.ts";
import { CATEGORY_COUNT, PRICE_MAX, products, wordOf } from "./products.ts";
import { type Command, SearchClient } from "./sides.ts";

const MAXMEMORY_MIB = 512;
const ALL_BYTES = 5e9;
const PROBE_RATE = 200;
const QUERY_COUNT = 20;
const MERGE_SECONDS_MAX = 3600;
/** Longer than the time for which the server takes writes to be heavy. */
const QUIET_MS = 4000;
/** Texts are cut from so many products, and vectors are sums of two among so many. */
const PRODUCT_COUNT = 200_000;
const EMBEDDING_COUNT = 2003;
/** A graph of these settings is quick to build. */
const SPARSE_GRAPH = "M 8 EF_CONSTRUCTION 24";

/** A document has a text, a tag, a number and, with a dimension, a vector. */
export interface Shape {
  readonly textBytes: number;
  readonly dimension: number;
}

class Documents {
  readonly count: number;
  readonly #text = Buffer.from(
    Array.from(products(PRODUCT_COUNT), ({ body }) => body).join(" "),
  );
  readonly #embeddings: Float32Array;

  constructor(readonly shape: Shape, bytes: number) {
    const count = bytes / (shape.textBytes + 4 * shape.dimension);
    this.count = Math.ceil(count / PRICE_MAX) * PRICE_MAX;
    this.#embeddings = embeddings(EMBEDDING_COUNT, shape.dimension);
  }

  #vectorOf(n: number): Buffer {
    const { dimension } = this.shape;
    const one = n % EMBEDDING_COUNT * dimension;
    const other = Math.floor(n + n / EMBEDDING_COUNT) % EMBEDDING_COUNT *
      dimension;
    const vector = this.#embeddings.slice(one, one + dimension);
    for (let i = 0; i < dimension; i++) {
      vector[i] += this.#embeddings[other + i] / 2;
    }
    return Buffer.from(vector.buffer);
  }

  *writes(): Generator<Command> {
    const { textBytes, dimension } = this.shape;
    const vector =
      `v VECTOR HNSW 10 TYPE FLOAT32 DIM ${dimension} DISTANCE_METRIC L2 ${SPARSE_GRAPH}`;
    const schema = `body TEXT category TAG price NUMERIC ${
      dimension ? vector : ""
    }`;
    yield [
      "FT.CREATE",
      "i",
      "PREFIX",
      1,
      "d:",
      "SCHEMA",
      ...schema.trim().split(" "),
    ];
    for (let n = 0; n < this.count; n++) {
      const at = n * 1_000_003 % (this.#text.length - textBytes);
      yield [
        "HSET",
        ...[`d:${n}`, "body", this.#text.subarray(at, at + textBytes)],
        ...["category", `c${n % CATEGORY_COUNT}`, "price", n % PRICE_MAX],
        ...dimension ? ["v", this.#vectorOf(n)] : [],
      ];
    }
  }

  /** By kind, the query of a number, and its number of matches if that is known. */
  queries(n: number): Record<string, [Command, number?]> {
    const search = (
      text: string,
      ...more: (string | Buffer)[]
    ): Command => ["FT.SEARCH", "i", text, "NOCONTENT", "DIALECT", 2, ...more];
    const tag = `@category:{c${n}}`;
    const knn = (filter: string): Command =>
      search(
        `${filter}=>[KNN 10 @v $v]`,
        "PARAMS",
        "2",
        "v",
        this.#vectorOf(n * 7919),
      );
    return {
      "term": [search(wordOf(1000 + n))],
      "phrase": [search(`"${wordOf(20 + n)} ${wordOf(300 + n)}"`)],
      "prefix": [search(`${wordOf(5000 + n).slice(0, 5)}*`)],
      "tag": [search(tag), this.count / CATEGORY_COUNT],
      "range": [search(`@price:[${n} (${n + PRICE_MAX / 5}]`), this.count / 5],
      ...this.shape.dimension
        ? { "KNN": [knn("*"), 10], "KNN with a tag": [knn(tag), 10] }
        : {},
    };
  }
}

/** Runs every kind of query, and returns the replies and the CPU time of each kind. */
async function query(
  server: ServerProcess,
  documents: Documents,
): Promise<[unknown[], Figures]> {
  using side = new SearchClient(server);
  assert.match(await server.call("INFO", "search"), /indexes_building:0/);
  const replies: unknown[] = [];
  const figures: Record<string, number> = {};
  for (const [kind, [, total]] of Object.entries(documents.queries(0))) {
    const commands = Array.from(
      { length: QUERY_COUNT },
      (_, n) => documents.queries(n)[kind][0],
    );
    const us = await side.timed(commands, (reply) => {
      if (total !== undefined) assert.equal((reply as number[])[0], total);
      replies.push(reply);
    }, 1);
    figures[`${kind}, ms`] = us / 1000;
  }
  return [replies, figures];
}

async function untilMerged(server: ServerProcess): Promise<void> {
  let busyMs = performance.now();
  const isQuiet = async (): Promise<boolean> => {
    const info = await server.call("INFO", "search");
    if (!info.includes("merges_running:0")) busyMs = performance.now();
    return performance.now() - busyMs > QUIET_MS;
  };
  await until(isQuiet, "the merges do not end", MERGE_SECONDS_MAX);
}

export async function measureOnDisk(
  { scaled }: Run,
  program: Program,
  name: string,
  shape: Shape,
): Promise<RowFigures> {
  const documents = new Documents(shape, scaled(ALL_BYTES));
  const start = (): Promise<ServerProcess> =>
    startLsm(program, MAXMEMORY_MIB, ["--search-timeout", "0"]);
  await using server = await start();
  const idleMib = server.takePeakMib();
  const rows: Record<string, Figures> = {};
  const phase = async (title: string, work: () => unknown): Promise<void> => {
    const startUs = server.cpuUs();
    const { stallMs } = await probe(server, work, PROBE_RATE);
    rows[`${name}: ${title}`] = {
      "CPU, s": (server.cpuUs() - startUs) / 1e6,
      "peak, MiB": server.takePeakMib() - idleMib,
      stallMs,
    };
  };
  await phase("write and merge", async () => {
    using side = new SearchClient(server);
    await side.timed(documents.writes(), undefined, 4);
    await untilMerged(server);
  });
  let replies: unknown[] = [];
  await phase("queries", async () => {
    [replies, rows[`${name}: CPU per query`]] = await query(server, documents);
  });
  await phase("GROUPBY", async () => {
    const words = "i * LOAD 1 @category GROUPBY 1 @category REDUCE COUNT 0";
    using side = new SearchClient(server);
    const groups = await side.client.call("FT.AGGREGATE", ...words.split(" "));
    assert.equal((groups as unknown[]).length, 1 + CATEGORY_COUNT);
  });
  await phase("save", () => saveSnapshot(server));
  await phase("full sync", async () => {
    await using replica = await start();
    await replicate(server, replica);
    assert.deepEqual((await query(replica, documents))[0], replies);
    rows[`${name}: replica`] = { "peak, MiB": replica.takePeakMib() - idleMib };
  });
  await untilZero(server, "aof_rewrite_in_progress");
  await server.restart();
  await phase("queries after a restart", async () => {
    assert.deepEqual((await query(server, documents))[0], replies);
  });
  await phase("DROPINDEX DD", () => server.call("FT.DROPINDEX", "i", "DD"));
  return rows;
}
