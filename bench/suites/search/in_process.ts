/** AiKv's search engine as a library in the benchmark's process: no network, request, reply or keys. */

import { strict as assert } from "node:assert";
import { concatenated } from "../../../src/base/byte_string.ts";
import { PieceReader } from "../../../src/base/pieces.ts";
import { SearchCore } from "../../../src/core/mod.ts";
import { parseSchema } from "../../../src/search/catalog/parse_schema.ts";
import {
  Index,
  type KeyVectorReader,
  Pool,
  type SearchOptions,
  type SearchResult,
} from "../../../src/search/engine/mod.ts";
import type { Query } from "../../../src/search/model/query.ts";
import type { Schema } from "../../../src/search/model/schema.ts";
import {
  parseQuery,
  type QueryOptions,
} from "../../../src/search/query/mod.ts";
import { analyze } from "../../../src/search/text/mod.ts";
import { cpuUsOf } from "../../load/libc.ts";
import { MIB } from "../../servers/server.ts";
import { cachedFile, type Command } from "./sides.ts";

const MODULE = new URL("../../../wasm/aikv_search.wasm", import.meta.url);
const NO_SYNONYMS = new Map<string, string[]>();

export class InProcessIndex {
  readonly #schema: Schema;
  readonly #pool: Pool;
  readonly #index: Index;

  /** `definition` has the arguments of `FT.CREATE`. */
  constructor(
    definition: string,
    readVectors: KeyVectorReader = () => undefined,
  ) {
    const module = new WebAssembly.Module(Deno.readFileSync(MODULE));
    const core = new SearchCore(module, new Uint8Array(16));
    this.#schema = parseSchema(definition.split(" ")).schema;
    this.#pool = new Pool(
      core,
      () => ({ files: undefined, bytesMax: Infinity }),
    );
    this.#index = new Index(this.#pool, this.#schema, readVectors);
  }

  get sizeMib(): number {
    return this.#pool.usedBytes / MIB;
  }

  /** Loads the index in a directory. If there is none, indexes these `HSET` commands, and returns the CPU time for each. */
  open(directory: string, writes: Iterable<Command>): number | undefined {
    const index = this.#index;
    let addUs: number | undefined;
    const state = cachedFile(`${directory}/engine.bin`, () => {
      const startUs = cpuUsOf(Deno.pid);
      for (const write of writes) this.#put(write);
      index.save().release();
      while (index.merge("light"));
      addUs = (cpuUsOf(Deno.pid) - startUs) / index.documentCount;
      const pieces = index.save();
      const bytes = concatenated([...pieces]);
      pieces.release();
      return bytes;
    });
    assert(index.load(new PieceReader([state])), "the kept index is unusable");
    return addUs;
  }

  #put([, key, ...pairs]: Command): void {
    const read = (name: string): string[] => {
      const at = pairs.findIndex((word, at) => at % 2 === 0 && word === name);
      if (at < 0) return [];
      const value = pairs[at + 1];
      return [
        typeof value === "object" ? value.toString("latin1") : `${value}`,
      ];
    };
    this.#index.put(`${key}`, analyze(this.#schema, read, NO_SYNONYMS));
  }

  parse(text: string, options: Partial<QueryOptions>): Query {
    return parseQuery(text, {
      schema: this.#schema,
      synonyms: NO_SYNONYMS,
      dialect: 2,
      ...options,
    });
  }

  /** Returns the CPU time per query in microseconds. */
  timed(
    queries: readonly Query[],
    options: SearchOptions,
    onResult: (result: SearchResult) => void,
  ): number {
    const startUs = cpuUsOf(Deno.pid);
    for (const query of queries) {
      const work = this.#index.search(query, options);
      let step = work.next();
      while (!step.done) step = work.next();
      onResult(step.value);
    }
    return (cpuUsOf(Deno.pid) - startUs) / queries.length;
  }
}
