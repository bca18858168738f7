/** The options of search, under Redis 8's names where it has them. */

import { LONG_MAX, option, type OptionValues } from "../../config/mod.ts";

export const TANH_FACTOR_MAX = 10_000;

/** The default of `search-multi-text-slop`. */
export const VALUE_GAP = 100;

/** The default of `search-max-search-results`. */
export const SEARCH_RESULTS_MAX = 1_000_000;

const SINCE = { since: "8" } as const;

export const SEARCH_OPTIONS = [
  option.number(
    "search-timeout",
    10_000n,
    [0n, LONG_MAX],
    "Milliseconds that a query without `TIMEOUT` may take; 0 for no limit.",
    SINCE,
  ),
  option.oneOf(
    "search-on-timeout",
    "fail",
    ["fail", "return"],
    "Whether a query that times out fails, or returns the results that it has.",
    SINCE,
  ),
  option.number(
    "search-default-dialect",
    1n,
    [1n, 4n],
    "The dialect of a query without `DIALECT`.",
    SINCE,
  ),
  option.number(
    "search-max-search-results",
    BigInt(SEARCH_RESULTS_MAX),
    [0n, LONG_MAX],
    "Maximum offset and count in the `LIMIT` of `FT.SEARCH`. Below the default, results beyond it are left out.",
    SINCE,
  ),
  option.number(
    "search-max-aggregate-results",
    2n ** 31n,
    [0n, LONG_MAX],
    "Maximum offset and count in the `LIMIT` of `FT.AGGREGATE`. Results beyond it are left out.",
    SINCE,
  ),
  option.number(
    "search-max-prefix-expansions",
    65_536n,
    [1n, LONG_MAX],
    "Maximum number of terms that a prefix, wildcard or fuzzy term expands to. Below the default, further terms are left out; otherwise the query fails.",
    SINCE,
  ),
  option.number(
    "search-min-prefix",
    1n,
    [1n, LONG_MAX],
    "Minimum number of bytes in a prefix, suffix or infix query. A shorter one matches nothing.",
    SINCE,
  ),
  option.number(
    "search-cursor-max-idle",
    300_000n,
    [1n, LONG_MAX],
    "Milliseconds after which an idle cursor of `FT.AGGREGATE` is deleted.",
    SINCE,
  ),
  option.number(
    "search-index-cursor-limit",
    128n,
    [0n, LONG_MAX],
    "Maximum number of open cursors of one index.",
    SINCE,
  ),
  option.number(
    "search-multi-text-slop",
    BigInt(VALUE_GAP),
    [0n, 2000n],
    "The distance in words between two texts of one JSON field, which keeps phrases from spanning them.",
    { ...SINCE, isImmutable: true },
  ),
  option.bool(
    "search-monitor-expiration",
    true,
    "Whether queries leave out expired keys and fields that the server has not yet deleted.",
    SINCE,
  ),
  option.oneOf(
    "search-default-scorer",
    "BM25STD",
    [
      "BM25STD",
      "BM25STD.NORM",
      "BM25STD.TANH",
      "BM25",
      "TFIDF",
      "TFIDF.DOCNORM",
      "DISMAX",
      "DOCSCORE",
      "HAMMING",
    ],
    "The scorer of a query without `SCORER`.",
    { ...SINCE, problem: "Invalid default scorer value" },
  ),
  option.number(
    "search-bm25std-tanh-factor",
    4n,
    [1n, BigInt(TANH_FACTOR_MAX)],
    "The number by which the scorer `BM25STD.TANH` divides a score.",
    SINCE,
  ),
  option.bool(
    "search-enable-unstable-features",
    false,
    "Whether queries may use what Redis may still change: the reducer `COLLECT`.",
    SINCE,
  ),
  option.bool(
    "search-strict",
    false,
    "Whether queries that only AiKv answers are refused as in Redis, so that an application stays portable.",
    { since: "aikv" },
  ),
  option.oneOf(
    "search-partial-access",
    "filter",
    ["filter", "deny"],
    "Whether a user who may read only some keys of an index finds those, or gets `NOPERM` as in Redis.",
    { since: "aikv" },
  ),
] as const;

/** The current values of {@link SEARCH_OPTIONS}. */
export type SearchOptions = OptionValues<typeof SEARCH_OPTIONS[number]>;
