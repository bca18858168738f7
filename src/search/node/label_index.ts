/**
 * The label index of time series, kept in segments like any other index. A series has two tags
 * for each label: its name, and its name with its value. Its score tells whether it has a TTL.
 */

import { filtered, type Work } from "../../base/work.ts";
import type {
  BackfillProgress,
  KeySubscription,
} from "../../framework/services.ts";
import type { Label } from "../../types/time_series/label.ts";
import {
  isSelective,
  type Matcher,
} from "../../types/time_series/multi/filter.ts";
import type {
  IndexedSeries,
  LabelIndex,
} from "../../types/time_series/multi/finder.ts";
import { Index } from "../engine/mod.ts";
import { SearchError } from "../model/errors.ts";
import { anyTagOf, documentOfTags, PLAIN_TAGS } from "../model/plain_tags.ts";
import type { QueryNode } from "../model/query.ts";
import type { IndexHost } from "./live_index.ts";

const EXPIRING_SCORE = 2;
/** The tags of one query of the engine, which has a limit on its nodes. */
const QUERY_TAGS_MAX = 8192;

/** The length of the name tells where the value begins. */
function tagOf(name: string, value?: string): string {
  return value === undefined ? `:${name}` : `${name.length}:${name}${value}`;
}

function tagsOf({ name, values }: Matcher): string[] {
  return values === undefined
    ? [tagOf(name)]
    : [...values].map((value) => tagOf(name, value));
}

function nodeOf(filter: readonly Matcher[]): QueryNode {
  if (filter.length === 0) return { kind: "all", weight: 1 };
  const children = filter.map((matcher): QueryNode => {
    const child = anyTagOf(tagsOf(matcher));
    return matcher.isNegated ? { kind: "not", child, weight: 1 } : child;
  });
  return { kind: "and", children, weight: 1 };
}

export class SegmentedLabelIndex implements LabelIndex {
  /** Undefined while no series has a label. */
  engine: Index | undefined = undefined;
  readonly #host: IndexHost;
  readonly #subscription: KeySubscription;

  constructor(host: IndexHost, subscription: KeySubscription) {
    this.#host = host;
    this.#subscription = subscription;
  }

  get progress(): BackfillProgress {
    return this.#subscription.progress;
  }

  get mergeDebt(): number {
    return this.engine?.merger.debt ?? 0;
  }

  set(key: string, labels: readonly Label[], mayExpire: boolean): void {
    const host = this.#host;
    try {
      if (labels.length === 0) return void this.engine?.remove(key);
      const tags = labels.flatMap((
        [name, value],
      ) => [tagOf(name), tagOf(name, value)]);
      this.engine ??= new Index(host.pool, { fields: [PLAIN_TAGS] });
      this.engine.put(
        key,
        documentOfTags(tags, mayExpire ? EXPIRING_SCORE : 1),
      );
    } finally {
      host.noteMemory();
    }
  }

  clear(): void {
    this.engine?.free();
    this.engine = undefined;
    this.#host.noteMemory();
  }

  *find(filter: readonly Matcher[]): Work<IndexedSeries[] | undefined> {
    const { engine } = this;
    try {
      const found = yield* this.#find(filter);
      return this.engine === engine ? found : undefined;
    } catch (error) {
      if (this.engine === engine || !(error instanceof SearchError)) {
        throw error;
      }
      return undefined;
    }
  }

  *#find(filter: readonly Matcher[]): Work<IndexedSeries[]> {
    const tagCount = filter.reduce(
      (sum, { values }) => sum + (values?.size || 1),
      0,
    );
    if (tagCount <= QUERY_TAGS_MAX) return yield* this.#list(nodeOf(filter));
    const first = filter.find(isSelective)!;
    let found = [...(yield* this.#withAny(tagsOf(first))).values()];
    for (const matcher of filter) {
      if (matcher === first || found.length === 0) continue;
      const having = yield* this.#withAny(tagsOf(matcher));
      found = yield* filtered(
        found,
        ({ key }) => having.has(key) !== matcher.isNegated,
      );
    }
    return found;
  }

  /** By key, the series that have one of any number of tags. */
  *#withAny(tags: readonly string[]): Work<Map<string, IndexedSeries>> {
    const found = new Map<string, IndexedSeries>();
    for (let at = 0; at < tags.length; at += QUERY_TAGS_MAX) {
      const node = anyTagOf(tags.slice(at, at + QUERY_TAGS_MAX));
      for (const series of yield* this.#list(node)) {
        found.set(series.key, series);
      }
    }
    return found;
  }

  *#list(root: QueryNode): Work<IndexedSeries[]> {
    const { engine } = this;
    const found: IndexedSeries[] = [];
    if (engine === undefined) return found;
    const matches = engine.matches({ root }, { scorer: "DOCSCORE" });
    try {
      for (let hits; (hits = yield* matches.next()).length > 0;) {
        for (const { key, score } of hits) {
          found.push({ key, mayExpire: score === EXPIRING_SCORE });
        }
        yield;
      }
      return found;
    } finally {
      matches.close();
    }
  }

  /** One step of background work: merging, or starting over after corruption. True if there is more. */
  work(isMemoryShort: boolean): boolean {
    if (this.engine?.isCorrupt) {
      this.clear();
      this.#subscription.rescan();
    }
    return this.engine?.merge(isMemoryShort ? "short" : "heavy") === true;
  }
}
