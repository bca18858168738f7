/** The reply of `FT.INFO`. Clients read it by position, so the order is that of RediSearch. */

import type { Call } from "../../../framework/call.ts";
import type { Reply } from "../../../core/mod.ts";
import type { Failures } from "../../catalog/index_state.ts";
import {
  type Field,
  OMISSIONS,
  omits,
  type Schema,
} from "../../model/schema.ts";
import type { Figures } from "./_figures.ts";
import type { LiveIndex } from "../../node/live_index.ts";
import { Search } from "../../node/search.ts";

const MEBIBYTE = 1024 * 1024;

/** A string, an integer, a double, an array, or a map without its undefined members. */
type Item = string | number | Double | readonly Item[] | Pairs;
type Pairs = { readonly [name: string]: Item | undefined };

class Double {
  constructor(readonly value: number) {}
}

const megabytes = (bytes: number): Double => new Double(bytes / MEBIBYTE);

function pairsOf(pairs: Pairs): [string, Item][] {
  return Object.entries(pairs)
    .filter((pair): pair is [string, Item] => pair[1] !== undefined);
}

function write(reply: Reply, item: Item): void {
  if (typeof item === "string") {
    if (/^[ -~]{0,1024}$/.test(item)) reply.simple(item);
    else reply.text(item);
  } else if (typeof item === "number") reply.integer(item);
  else if (item instanceof Double) reply.double(item.value);
  else if (Array.isArray(item)) {
    reply.array(item.length);
    for (const element of item) write(reply, element);
  } else {
    const pairs = pairsOf(item as Pairs);
    reply.map(pairs.length);
    for (const element of pairs.flat()) write(reply, element);
  }
}

/** With those that follow from others, or from the number of text fields. */
function optionsOf(schema: Schema): string[] {
  const textCount = schema.fields.filter(({ type }) => type === "TEXT").length;
  return [
    ...OMISSIONS.filter((one) =>
      omits(schema, one) || one === "NOHL" && omits(schema, "NOOFFSETS")
    ),
    ...schema.hasMaxTextFields || textCount > 32 ? ["MAXTEXTFIELDS"] : [],
  ];
}

function definitionOf(schema: Schema): Pairs {
  return {
    key_type: schema.on,
    prefixes: schema.prefixes,
    filter: schema.filter,
    default_language: schema.language === "english"
      ? undefined
      : schema.language,
    language_field: schema.languageField,
    default_score: schema.score === 0 ? undefined : new Double(schema.score),
    score_field: schema.scoreField,
    payload_field: schema.payloadField,
    indexes_all: String(schema.indexesAll ?? false),
  };
}

function parametersOf(field: Field): Pairs {
  if (field.type === "TEXT") return { WEIGHT: new Double(field.weight) };
  if (field.type === "TAG") return { SEPARATOR: field.separator };
  if (field.type === "GEOSHAPE") {
    return { coord_system: field.isSpherical ? "SPHERICAL" : "FLAT" };
  }
  if (field.type !== "VECTOR") return {};
  const { vamana } = field;
  return {
    algorithm: vamana ? "SVS-VAMANA" : field.algorithm,
    data_type: field.component,
    dim: field.dimension,
    distance_metric: field.metric,
    ...vamana
      ? {
        graph_max_degree: vamana.degree,
        construction_window_size: field.efConstruction,
        compression: vamana.compression,
        reduced_dim: vamana.reducedDimension,
        training_threshold: vamana.trainingThreshold,
      }
      : field.algorithm === "HNSW" &&
        { M: field.m, ef_construction: field.efConstruction },
  };
}

/** In RESP2 the flags follow the pairs without a name. */
function attributeOf(field: Field, hasMaps: boolean): Item {
  const { selector: identifier, name: attribute, type } = field;
  const pairs = { identifier, attribute, type, ...parametersOf(field) };
  const flags = Object.entries({
    CASESENSITIVE: field.type === "TAG" && field.isCaseSensitive,
    SORTABLE: field.isSortable,
    UNF: field.isUnnormalized,
    NOSTEM: field.type === "TEXT" && !field.isStemmed,
    NOINDEX: !field.isIndexed,
    WITHSUFFIXTRIE: "hasSuffixTrie" in field && field.hasSuffixTrie,
    INDEXEMPTY: field.indexesEmpty,
    INDEXMISSING: field.indexesMissing,
  }).filter(([, isSet]) => isSet).map(([name]) => name);
  return hasMaps ? { ...pairs, flags } : [...pairsOf(pairs).flat(), ...flags];
}

/** The parts that AiKv does not have, or does not measure by themselves, are 0. */
function sizesOf({ sums }: Figures): Pairs {
  const { postingBytes, vectorBytes, documentBytes, columnBytes } = sums;
  const { documentCount, recordCount } = sums;
  const none = new Double(0);
  return {
    num_docs: documentCount,
    max_doc_id: sums.maxDocumentNumber,
    num_terms: sums.termCount,
    num_records: recordCount,
    inverted_sz_mb: megabytes(postingBytes),
    vector_index_sz_mb: megabytes(vectorBytes),
    total_inverted_index_blocks: 0,
    offset_vectors_sz_mb: none,
    doc_table_size_mb: megabytes(documentBytes),
    sortable_values_size_mb: megabytes(columnBytes),
    key_table_size_mb: none,
    tag_overhead_sz_mb: none,
    text_overhead_sz_mb: none,
    total_index_memory_sz_mb: megabytes(
      postingBytes + vectorBytes + documentBytes + columnBytes,
    ),
    geoshapes_sz_mb: none,
    records_per_doc_avg: new Double(
      documentCount && recordCount / documentCount,
    ),
    bytes_per_record_avg: new Double(recordCount && postingBytes / recordCount),
    offsets_per_term_avg: none,
    offset_bits_per_record_avg: none,
  };
}

function collectionOf({ sums, lastCollectionMs = 0 }: Figures): Pairs {
  const { collectedBytes, collectionCount, collectionMs } = sums;
  return {
    bytes_collected: new Double(collectedBytes),
    total_ms_run: new Double(collectionMs),
    total_cycles: new Double(collectionCount),
    average_cycle_time_ms: new Double(
      collectionCount && collectionMs / collectionCount,
    ),
    last_run_time_ms: new Double(lastCollectionMs),
    gc_numeric_trees_missed: new Double(0),
    gc_blocks_denied: new Double(0),
  };
}

function errorsOf([count, reason, key]: Failures): Pairs {
  return {
    "indexing failures": count,
    "last indexing error": reason,
    "last indexing error key": key,
  };
}

function statusOf({ failure, sums }: Figures): string {
  if (failure === "read") return "read failure";
  return failure === "memory" || sums.failedKeys > 0 ? "OOM failure" : "OK";
}

export function replyInfo(
  call: Call,
  index: LiveIndex,
  figures: Figures,
): void {
  const { cursors, options } = call.services.get(Search);
  const { schema, usedDialects } = index;
  const { sums, fraction, failures } = figures;
  const hasMaps = call.x.replyProtocol() === 3;
  const ofIndex = failures.at(-1)!;
  write(call.reply, {
    index_name: schema.name,
    index_options: optionsOf(schema),
    index_definition: definitionOf(schema),
    attributes: schema.fields.map((field) => attributeOf(field, hasMaps)),
    ...sizesOf(figures),
    hash_indexing_failures: ofIndex[0],
    total_indexing_time: new Double(sums.indexingMs),
    indexing: fraction < 1 ? 1 : 0,
    percent_indexed: new Double(fraction),
    number_of_uses: index.useCount,
    cleaning: 0,
    gc_stats: collectionOf(figures),
    cursor_stats: {
      global_idle: cursors.idleCount,
      global_total: cursors.count(),
      index_capacity: Number(options.searchIndexCursorLimit),
      index_total: cursors.count(index),
    },
    stopwords_list: schema.stopWords,
    dialect_stats: Object.fromEntries(
      [1, 2, 3, 4].map((n) => [`dialect_${n}`, Number(usedDialects.has(n))]),
    ),
    "Index Errors": {
      ...errorsOf(ofIndex),
      "background indexing status": statusOf(figures),
    },
    "field statistics": schema.fields.map(({ selector, name, position }) => ({
      identifier: selector,
      attribute: name,
      "Index Errors": errorsOf(failures[position] ?? ofIndex),
    })),
  });
}
