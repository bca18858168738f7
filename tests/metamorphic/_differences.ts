/** Calls and events whose results the manual allows to differ. */

import { slotOfKey } from "../_support/slots.ts";
import type { Configuration } from "./_configuration.ts";

/** A call, and the run that it would be part of. */
export interface Use extends Configuration {
  /** The words of the call, with spaces between them. */
  readonly text: string;
  readonly keys: readonly string[];
  /** It is in a transaction, a script or a function. */
  readonly isNested: boolean;
  readonly topics: readonly string[];
  readonly events: readonly string[];
}

export const spansSlots = ({ shards, keys }: Pick<Use, "shards" | "keys">) =>
  shards > 0 && new Set(keys.map(slotOfKey)).size > 1;

/** Calls that a workload leaves out. */
export const DIFFERENCES: Readonly<Record<string, (use: Use) => boolean>> = {
  "SPOP chooses at random": ({ text }) => /^SPOP \S+( [1-9]\d*)?$/.test(text),
  "ranges by name are unspecified among different scores": ({ text }) =>
    /^Z.*LEX/.test(text) && / [[(]/.test(text),
  "SORT leaves ties in the order of a set": ({ text, topics }) =>
    /^SORT.* BY (nosort|#|.* ALPHA)/.test(text) && topics.includes("set"),
  "deliveries of one millisecond are claimed by ID once a stream has been on disk":
    (
      { text, engine, memory },
    ) =>
      engine === "lsm" && memory !== "ample" &&
      /^XREADGROUP .* CLAIM /.test(text),
  "a merge with a wrong number of keys fails on the client's node": (
    { text, shards, keys },
  ) => shards > 0 && keys.length === 0 && /^(CMS|TDIGEST)\.MERGE/.test(text),
  "a cluster has no SWAPDB": ({ text, shards }) =>
    shards > 0 && /^SWAPDB/.test(text),
  "a compaction rule stays within a slot": (use) =>
    spansSlots(use) &&
    (/^TS\.(CREATERULE|N.* LATEST)/.test(use.text) ||
      /^RENAME/.test(use.text) && use.topics.includes("time_series")),
  "queries of all shards cannot be nested": ({ text, shards, isNested }) =>
    shards > 0 && isNested &&
    /^(FT\.(?!SUG)|TS\.(MGET|M(REV)?RANGE|QUERY))/.test(text),
  "FT.ADD adds no options to a cluster's index": ({ text, shards }) =>
    shards > 0 && /^FT\.(SAFE)?ADD /.test(text),
  "a nested flush keeps a cluster's search definitions": (use) =>
    use.shards > 0 && use.isNested && /^FLUSH/.test(use.text) &&
    use.topics.includes("search"),
  "scores depend on the shard, and ties on the order of indexing": ({ text }) =>
    /^FT\.(SEARCH|AGGREGATE).* (WITHSCORES|ADDSCORES|LIMIT|WITHCURSOR)/.test(
      text,
    ),
};

/**
 * A command over several shards is notified by the shard that evaluates it, on copies of the
 * other keys. For its keys, the order of events and `type_changed` are therefore unreliable.
 */
export function eventsOfSpanningKey(events: readonly string[]): string[] {
  return events.filter((event) => event !== "type_changed").sort();
}
