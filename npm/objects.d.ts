// The build appends this file to aikv.d.ts.

import type { Argument, ReplyOptions } from "./aikv.d.ts";
import type { ByPath } from "./replies.d.ts";

/** An object or a `Map` of fields and their values. Fields that are undefined are left out. */
export type Fields<Given, Value = Argument> =
  | ReadonlyMap<Argument, Value | undefined>
  | (
    & Given
    & { readonly [Name in keyof Given]: Value | undefined }
    & { readonly [Symbol.iterator]?: never }
  );

/** An integer beyond `Number.MAX_SAFE_INTEGER` is a `bigint`. */
export type JsonValue =
  | string
  | number
  | bigint
  | boolean
  | null
  | JsonValue[]
  | { [name: string]: JsonValue };

/** What `JSON.stringify` takes. A `bigint` is stored as an integer, and a typed array as an array. */
export type JsonInput = string | number | bigint | boolean | object | null;

/** The options with which strings are returned as text. */
export type WithText<Options = unknown> = Options & {
  readonly buffers?: false;
};

/** The options with which strings are returned as `Buffer`s. */
export type WithBytes<Options = unknown> = Options & { readonly buffers: true };

export interface ScanOptions {
  /** A glob pattern. */
  readonly match?: Argument;
  /** About how many items to fetch at a time. Default: 10. */
  readonly count?: number;
}

export interface KeyScanOptions extends ScanOptions {
  /** Only keys of this type, as `TYPE` names it. */
  readonly type?: string;
}

/** The options of `FT.SEARCH`, in lower case. */
export interface SearchOptions extends ReplyOptions {
  /** Default: `[0, 10]`. */
  readonly limit?: readonly [offset: number, count: number];
  readonly sortby?: string | readonly [field: string, order: "ASC" | "DESC"];
  /** Only these fields, as strings. */
  readonly return?: readonly string[];
  /** The values of the query's `$names`. They need dialect 2 or later. */
  readonly params?: Readonly<Record<string, Argument | undefined>>;
  readonly dialect?: number;
  readonly withscores?: boolean;
  /** Each `value` is empty. */
  readonly nocontent?: boolean;
  /** Puts `<b>` and `</b>` around the words that match. */
  readonly highlight?: boolean;
  readonly verbatim?: boolean;
  readonly inorder?: boolean;
  readonly slop?: number;
  readonly inkeys?: readonly Argument[];
  readonly infields?: readonly string[];
  readonly language?: string;
  readonly scorer?: string;
  /** In milliseconds. */
  readonly timeout?: number;
}

export interface SearchHit<Value> {
  key: string;
  /** With the option `withscores`. */
  score?: number;
  /**
   * The fields of a hash, or a JSON document, along with what the query has computed, such
   * as a distance. A document that is no object is the field `$`.
   */
  value: Value;
}

export interface SearchResult<Value> {
  /** The number of all matches, whatever the limit. */
  total: number;
  hits: SearchHit<Value>[];
}

/**
 * Commands whose results are objects, JSON values and iterators. They run on the same
 * connection as the other calls, and have the same results after `HELLO 3`. A type argument
 * states what the data hold; nothing checks it.
 */
export interface ObjectCommands {
  /** The fields of a hash. A key that does not exist gives `{}`. */
  hgetall<Hash extends object = Record<string, string>>(
    key: Argument,
    options?: WithText,
  ): Promise<Hash>;
  /** The values are `Buffer`s, and the names are text. */
  hgetall(
    key: Argument,
    options: WithBytes,
  ): Promise<Record<string, Uint8Array>>;

  /** All values that match a JSONPath, or null if the key does not exist. */
  jsonGet<Value = JsonValue>(
    key: Argument,
    path: `$${string}`,
  ): Promise<Value[] | null>;
  /** The document, or its value at a path such as `.name`. Null if the key does not exist. */
  jsonGet<Value = JsonValue>(
    key: Argument,
    path?: string,
  ): Promise<Value | null>;
  /** `jsonGet` for each key. */
  jsonMget<Value = JsonValue>(
    keys: readonly Argument[],
    path: `$${string}`,
  ): Promise<(Value[] | null)[]>;
  jsonMget<Value = JsonValue>(
    keys: readonly Argument[],
    path?: string,
  ): Promise<(Value | null)[]>;
  /** Stores a value at a path; `$` is the whole document. Null if nothing was set. */
  jsonSet(
    key: Argument,
    path: string,
    value: JsonInput,
    options?: { readonly nx?: boolean; readonly xx?: boolean },
  ): Promise<"OK" | null>;
  /** Merges a patch into the value at a path. Null in the patch removes a member. */
  jsonMerge(
    key: Argument,
    path: string,
    patch: JsonInput,
  ): Promise<"OK" | null>;
  /** Appends values to the arrays at a path, and gives their lengths. */
  jsonArrappend<Path extends string>(
    key: Argument,
    path: Path,
    ...values: JsonInput[]
  ): Promise<ByPath<Path, (number | null)[], number>>;

  /** Searches an index. With `buffers`, fields that are no JSON document are `Buffer`s. */
  ftSearch<Value = Record<string, Uint8Array | JsonValue>>(
    index: Argument,
    query: Argument,
    options: WithBytes<SearchOptions>,
  ): Promise<SearchResult<Value>>;
  /** Searches an index. */
  ftSearch<Value = Record<string, JsonValue>>(
    index: Argument,
    query: Argument,
    options?: SearchOptions,
  ): Promise<SearchResult<Value>>;

  /** All keys, for `for await`. As with `SCAN`, one may come twice if keys change meanwhile. */
  scan(options?: WithText<KeyScanOptions>): AsyncGenerator<string, void>;
  scan(options: WithBytes<KeyScanOptions>): AsyncGenerator<Uint8Array, void>;
  /** The fields of a hash, with their values. */
  hscan(
    key: Argument,
    options?: WithText<ScanOptions>,
  ): AsyncGenerator<[field: string, value: string], void>;
  hscan(
    key: Argument,
    options: WithBytes<ScanOptions>,
  ): AsyncGenerator<[field: Uint8Array, value: Uint8Array], void>;
  /** The members of a set. */
  sscan(
    key: Argument,
    options?: WithText<ScanOptions>,
  ): AsyncGenerator<string, void>;
  sscan(
    key: Argument,
    options: WithBytes<ScanOptions>,
  ): AsyncGenerator<Uint8Array, void>;
  /** The members of a sorted set with their scores, in no particular order. */
  zscan(
    key: Argument,
    options?: WithText<ScanOptions>,
  ): AsyncGenerator<[member: string, score: number], void>;
  zscan(
    key: Argument,
    options: WithBytes<ScanOptions>,
  ): AsyncGenerator<[member: Uint8Array, score: number], void>;
}
