/** Full-text and vector search: the `FT.*` commands and their indexes. */

import { Cluster } from "../cluster/node/cluster.ts";
import type { Chore } from "../framework/chore.ts";
import { Storage } from "../persistence/node/storage.ts";
import { Replication } from "../replication/node/replication.ts";
import type { Subsystem } from "../server/server.ts";
import { SEARCH_MODULE } from "../types/suggestions/search_module.ts";
import { SEARCH_OPTIONS } from "./catalog/options.ts";
import { DEFINING_COMMANDS } from "./commands/defining/mod.ts";
import { DOCUMENT_COMMANDS } from "./commands/documents.ts";
import { QUERYING_COMMANDS } from "./commands/querying/mod.ts";
import { ftExplain, ftExplaincli } from "./commands/text/explain.ts";
import {
  ftShardSpellcheck,
  ftSpellcheck,
} from "./commands/text/spell_check.ts";
import { SEARCH_SECTIONS } from "./node/info.ts";
import { INDEXED_DB } from "./node/live_index.ts";
import { Search } from "./node/search.ts";

/** Writers help with merges that are so far behind. */
const MERGE_BOUND_DOCUMENTS = 100_000;

export const SEARCH: Subsystem = {
  commands: [
    ...DEFINING_COMMANDS,
    ...DOCUMENT_COMMANDS,
    ...QUERYING_COMMANDS,
    ftExplain,
    ftExplaincli,
    ftSpellcheck,
    ftShardSpellcheck,
  ],
  groups: { search: "Search" },
  aclCategories: ["search"],
  module: SEARCH_MODULE,
  options: [{ title: "Data types", options: SEARCH_OPTIONS }],
  info: SEARCH_SECTIONS,
  attach(server): void {
    const search = server.provide(new Search(server));
    server.get(Storage).catalog = search;
    server.get(Replication).needsSearch = () => search.isReplicated;
    server.access.prefixUses = (entry, args) => search.prefixUses(entry, args);
    server.memoryRelease.heaps.push(() => search.heap);
    server.events.on("statisticsReset", () => search.resetStatistics());
    server.events.on("flushed", (call, firstDb) => {
      if (firstDb === INDEXED_DB) search.flushed(call);
    });
  },
  open(server): Promise<boolean> {
    const node = server.find(Cluster)?.node;
    if (node !== undefined) server.get(Search).joinCluster(node);
    return Promise.resolve(true);
  },
  chores(server): Chore[] {
    const search = server.get(Search);
    return [{
      work: (isTimeUp) => search.work(isTimeUp),
      debt: {
        name: "index_merge_documents",
        help: "Documents that merges of search indexes have yet to process.",
        amount: () => search.indexes.mergeDebt,
        bound: () => MERGE_BOUND_DOCUMENTS,
      },
    }];
  },
};
