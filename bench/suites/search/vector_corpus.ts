/** The vectors of the suite `search-vectors`, and the true nearest neighbors of its queries. */

import { Buffer } from "node:buffer";
import { cachedFile } from "./sides.ts";

export const K = 10;
/** A filter passes the documents whose number has the same remainder as the query's, by one of these. */
export const GROUP_COUNTS = [1, 2, 100] as const;
export type GroupCount = typeof GROUP_COUNTS[number];
/** The share of the queries whose results are compared with brute force. */
const CHECKED_SHARE = 0.2;

export interface Dataset {
  readonly count: number;
  readonly queries: number;
  readonly dimension: number;
  readonly metric: "COSINE" | "L2";
  /** The vectors of the documents, and then those of the queries. */
  vectors(count: number, queries: number): Float32Array;
}

export class Corpus {
  readonly path: string;
  readonly checked: number;
  readonly #vectors: Float32Array;
  /** For each checked query, the true nearest under each filter. */
  readonly #truths: number[][][];

  constructor(readonly directory: string, readonly dataset: Dataset) {
    const { count, queries, vectors } = dataset;
    this.path = `${directory}/vectors.f32`;
    this.checked = Math.ceil(queries * CHECKED_SHARE);
    const make = (): Uint8Array =>
      new Uint8Array(vectors(count, queries).buffer);
    this.#vectors = new Float32Array(cachedFile(this.path, make).buffer);
    const truths = cachedFile(
      `${directory}/truths-${dataset.metric}.json`,
      () => Buffer.from(JSON.stringify(this.#bruteForce())),
    );
    this.#truths = JSON.parse(new TextDecoder().decode(truths));
  }

  bytesOf(index: number): Buffer {
    const bytes = 4 * this.dataset.dimension;
    return Buffer.from(this.#vectors.buffer, index * bytes, bytes);
  }

  get queries(): Buffer[] {
    const { count, queries } = this.dataset;
    return Array.from({ length: queries }, (_, at) => this.bytesOf(count + at));
  }

  recallOf(ids: readonly number[][], groupCount: GroupCount): number {
    const at = GROUP_COUNTS.indexOf(groupCount);
    const hits = this.#truths.flatMap((truths, query) =>
      ids[query].filter((id) => truths[at].includes(id))
    );
    return hits.length / this.checked / K;
  }

  #product(one: number, other: number): number {
    const [{ dimension }, vectors] = [this.dataset, this.#vectors];
    const [a, b] = [one * dimension, other * dimension];
    let sum = 0;
    for (let i = 0; i < dimension; i++) sum += vectors[a + i] * vectors[b + i];
    return sum;
  }

  #bruteForce(): number[][][] {
    const { count, metric } = this.dataset;
    const ids = Array.from({ length: count }, (_, id) => id);
    const squares = ids.map((id) => this.#product(id, id));
    return Array.from({ length: this.checked }, (_, query) => {
      // They have the order of the distances.
      const ranks = ids.map((id) => {
        const product = this.#product(count + query, id);
        return metric === "L2"
          ? squares[id] - 2 * product
          : -product / Math.sqrt(squares[id]);
      });
      const order = ids.toSorted((a, b) => ranks[a] - ranks[b]);
      return GROUP_COUNTS.map((groups) =>
        order.filter((id) => (id - query) % groups === 0).slice(0, K)
      );
    });
  }
}
