/** Search indexes, as the `FT.*` commands use them. All strings are byte strings. */

import type { StoredDocument } from "../../search/catalog/documents.ts";
import type { SearchOptions } from "../../search/catalog/options.ts";
import type { Schema } from "../../search/model/schema.ts";
import type { Work } from "../../search/model/work.ts";

/** An index. `FT.ALTER` and `FT.SYNUPDATE` drop it and put another in its place. */
export interface SearchIndex {
  readonly schema: Schema;
  /** The synonym groups of each term. */
  readonly synonyms: ReadonlyMap<string, readonly string[]>;
  /** Its engine has been freed, and must not be used. */
  readonly isDropped: boolean;
  /**
   * The value of a key; undefined if it is gone, expired or of another type. It is valid
   * until the next `read` or yield. Throws `OutOfMemory` and `StoreUnreadable`.
   */
  read(key: string): StoredDocument | undefined;
}

/** What follows a computation. `Call` is not the one that began it, if it has yielded. */
export interface WorkOptions<Call, Result> {
  /** 0 for no limit. */
  readonly timeoutMs: number;
  /** Replies. */
  onDone(call: Call, result: Result): void;
  /** Replies in place of the timeout error, after the work has been ended with `return`. */
  onTimeout?(call: Call): void;
}

/** The indexes and dictionaries of a server. */
export interface SearchControl<Call> {
  readonly options: SearchOptions;
  /** The index with this name or alias, with all writes so far. */
  open(call: Call, name: string): SearchIndex | undefined;
  dictionary(name: string): ReadonlySet<string> | undefined;
  /** Tests whether the client may see a key, by ACL and slot; undefined if it may see all. */
  keyFilter(call: Call): ((key: string) => boolean) | undefined;
  /**
   * Takes expired keys and fields out of the index, runs `work`, and replies. If the
   * client can be blocked, other clients are served between slices. The reply is an error
   * if the index is dropped meanwhile, or if `work` or `onDone` throws `SearchError`,
   * `FieldError`, `OutOfMemory` or `StoreUnreadable`. `work` must not use the call.
   */
  run<Result>(
    call: Call,
    index: SearchIndex,
    work: Work<Result>,
    options: WorkOptions<Call, Result>,
  ): void;
}
