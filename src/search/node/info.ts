/** The sections of `INFO` about search. All but the first have the names of Redis 8.8. */

import type { InfoSection } from "../../framework/info_text.ts";
import type { Services } from "../../framework/services.ts";
import type { Field } from "../model/schema.ts";
import type { Problems } from "./activity.ts";
import type { LiveIndex } from "./live_index.ts";
import { Search } from "./search.ts";

type Figures = Record<string, string | number | bigint>;

const MEBIBYTE = 1024 * 1024;

function sum<Item>(items: readonly Item[], of: (item: Item) => number): number {
  return items.reduce((total, item) => total + of(item), 0);
}

function ownFigures({ indexes }: Search): Figures {
  const { buildingCount, segmentFigures } = indexes;
  return {
    indexes_building: buildingCount,
    segments: segmentFigures.segments,
    merges_running: segmentFigures.merges,
    page_fetches: segmentFigures.fetches,
  };
}

function indexFigures({ indexes: { all, buildingCount } }: Search): Figures {
  return {
    number_of_indexes: all.length,
    number_of_active_indexes_indexing: buildingCount,
    total_num_docs_in_indexes: sum(
      all,
      (one) => one.engine.documentCount,
    ),
  };
}

function traitsOf(field: Field): Record<string, boolean> {
  const common = {
    [field.type[0] + field.type.slice(1).toLowerCase()]: true,
    Sortable: field.isSortable,
    NoIndex: !field.isIndexed,
    CaseSensitive: field.type === "TAG" && field.isCaseSensitive,
  };
  if (field.type !== "VECTOR") return common;
  const { algorithm, vamana } = field;
  return {
    ...common,
    Flat: algorithm === "FLAT",
    HNSW: algorithm === "HNSW" && vamana === undefined,
    SVS_VAMANA: vamana !== undefined,
    SVS_VAMANA_Compressed: vamana?.trainingThreshold !== undefined,
  };
}

function fieldFigures({ indexes }: Search): Figures {
  const types = new Map<string, Record<string, number>>();
  for (const { schema, failures } of indexes.all) {
    for (const field of schema.fields) {
      const counts = types.getOrInsert(field.type, {});
      const own = {
        ...traitsOf(field),
        IndexErrors: failures[field.position][0],
      };
      for (const [name, count] of Object.entries(own)) {
        counts[name] = (counts[name] ?? 0) + Number(count);
      }
    }
  }
  const figures: Figures = {};
  for (const [type, counts] of types) {
    figures[`fields_${type.toLowerCase()}`] = Object.entries(counts)
      .filter(([name, count]) => count > 0 || name === "IndexErrors")
      .map((pair) => pair.join("=")).join();
  }
  for (const [type, count] of Object.entries(indexes.fieldCounts)) {
    figures[`total_indexing_ops_${type}_fields`] = count;
  }
  return figures;
}

function memoryFigures({ indexes }: Search, { keyspace }: Services): Figures {
  const { all } = indexes;
  const sizes = all.map(({ engine }) => engine.sizes());
  const totals = sizes.map((one) =>
    one.postingBytes + one.documentBytes + one.columnBytes + one.vectorBytes
  );
  const both = (name: string, bytes: number): Figures => ({
    [name]: bytes,
    [`${name}_human`]: bytes / MEBIBYTE,
  });
  return {
    ...both(
      "used_memory_indexes",
      keyspace.indexBytes + keyspace.capacity.uncountedIndexBytes,
    ),
    ...both("smallest_memory_index", totals.length && Math.min(...totals)),
    ...both("largest_memory_index", Math.max(0, ...totals)),
    total_indexing_time: sum(all, (one) => one.indexingMs),
    used_memory_vector_index: sum(sizes, (one) => one.vectorBytes),
  };
}

function collectionFigures({ indexes: { all } }: Search): Figures {
  const sizes = all.map(({ engine }) => engine.sizes());
  return {
    gc_bytes_collected: sum(sizes, (one) => one.collectedBytes),
    gc_total_cycles: sum(sizes, (one) => one.collectionCount),
    gc_total_ms_run: Math.round(
      sum(all, (one) => one.collected.totalMs),
    ),
    gc_total_docs_not_collected: sum(
      sizes,
      (one) => one.maxDocumentNumber - one.documentCount,
    ),
  };
}

function queryFigures({ activity }: Search): Figures {
  return {
    total_queries_processed: activity.queryCount,
    total_query_commands: activity.commandCount,
    total_query_execution_time_ms: Math.floor(activity.elapsedMs),
  };
}

function problemFigures(role: string, { errors, warnings }: Problems): Figures {
  return Object.fromEntries(
    Object.entries({ errors, warnings }).flatMap(([kind, counts]) =>
      Object.entries(counts).map((
        [name, count],
      ) => [`${role}_total_query_${kind}_${name}`, count])
    ),
  );
}

function failureFigures({ indexes: { all }, activity }: Search): Figures {
  const countOf = ({ failures }: LiveIndex): number => failures.at(-1)![0];
  return {
    errors_indexing_failures: sum(all, countOf),
    errors_for_index_with_max_failures: Math.max(
      0,
      ...all.map(countOf),
    ),
    ...problemFigures("shard", activity.shard),
  };
}

function dialectFigures({ indexes: { all } }: Search): Figures {
  return Object.fromEntries([1, 2, 3, 4].map((n) => [
    `dialect_${n}`,
    Number(all.some(({ usedDialects }) => usedDialects.has(n))),
  ]));
}

const SECTIONS: Record<
  string,
  (search: Search, services: Services) => Figures
> = {
  Search: ownFigures,
  search_indexes: indexFigures,
  search_fields_statistics: fieldFigures,
  search_memory: memoryFigures,
  search_cursors: ({ cursors }) => ({
    global_idle_user: cursors.idleCount,
    global_total_user: cursors.count(),
  }),
  search_garbage_collector: collectionFigures,
  search_queries: queryFigures,
  search_warnings_and_errors: failureFigures,
  search_coordinator_warnings_and_errors: ({ activity }) =>
    problemFigures("coord", activity.coordinator),
  search_dialect_statistics: dialectFigures,
};

export const SEARCH_SECTIONS: readonly InfoSection[] = Object.entries(SECTIONS)
  .map(([title, figuresOf], at, all) => ({
    title,
    after: all[at - 1]?.[0] ?? "JSON",
    otherNames: ["search", "modules"],
    isDefault: false,
    isPresent: (services, isNamed) =>
      isNamed || services.get(Search).catalog.indexes.size > 0,
    write(out, services): void {
      if (!services.state.isLoading) services.observers.drain();
      const figures = figuresOf(services.get(Search), services);
      for (const [name, value] of Object.entries(figures)) {
        out.field(`search_${name}`, `${value}`);
      }
    },
  }));
