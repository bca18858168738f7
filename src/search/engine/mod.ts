/** One search index. */

import type { SearchCore } from "../../core/search.ts";
import type { AnalyzedDocument } from "../model/document.ts";
import type { Query, TermPattern } from "../model/query.ts";
import type { Field, Schema, TagField } from "../model/schema.ts";
import type { Work } from "../model/work.ts";
import type * as I from "./interfaces.ts";

export * from "./interfaces.ts";

export const STATE_VERSION = 1;

export function canSortBy(field: Field): boolean {
  return field.type === "NUMERIC" || field.isSortable;
}

export declare class Index {
  constructor(core: SearchCore, schema: Schema);
  readonly documentCount: number;
  put(key: string, document: AnalyzedDocument): void;
  remove(key: string): boolean;
  has(key: string): boolean;
  keys(): Iterable<string>;
  search(query: Query, options: I.SearchOptions): Work<I.SearchResult>;
  matches(query: Query, options: I.MatchOptions): I.Matches;
  sortValue(key: string, field: Field): string | number | undefined;
  terms(pattern: TermPattern): Work<I.TermCount[]>;
  tagValues(field: TagField): Work<string[]>;
  statistics(): I.IndexStatistics;
  collectGarbage(): boolean;
  save(): Uint8Array;
  load(bytes: Uint8Array): boolean;
  free(): void;
}
