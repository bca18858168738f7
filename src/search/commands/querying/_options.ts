/** The options that the querying commands share. */

import { lowerCase, upperCase } from "../../../base/byte_string.ts";
import type { Call } from "../../../framework/call.ts";
import { type SearchOptions, TANH_FACTOR_MAX } from "../../catalog/options.ts";
import { excerpt } from "../../expression/value.ts";
import type { Arguments } from "../../model/arguments.ts";
import { SearchError } from "../../model/errors.ts";
import type { QueryOptions } from "../../query/mod.ts";
import type { LiveIndex } from "../../node/live_index.ts";
import { scorerNamed, type Scoring } from "./_scoring.ts";
import { Search } from "../../node/search.ts";
import type { Draft } from "../../model/schema.ts";

const DIALECT_MAX = 4;
const ALL_MATCHES_DIALECT = 3;
/** The most arguments of a querying command. */
const ARGUMENTS_MAX = 1_000_000;
/** Their total length. */
const ARGUMENTS_BYTES_MAX = 64 * 1024 * 1024;
/** The heap that an argument takes once it is parsed, besides two copies of its bytes. */
const ARGUMENT_BYTES = 100;

/** The options for the query's parser, and for running it. */
export type CommonOptions =
  & Draft<QueryOptions>
  & Scoring
  & { timeoutMs: number; expands?: boolean; hasOwnDialect?: boolean };

/** The arguments of a call from a position on. Throws `SearchError` if the call is too large. */
export function wordsOf(call: Call, first: number): string[] {
  let bytes = 0;
  for (let i = 0; i < call.argc; i++) bytes += call.argLength(i);
  if (call.argc > ARGUMENTS_MAX || bytes > ARGUMENTS_BYTES_MAX) {
    throw new SearchError(
      `A query may have at most ${ARGUMENTS_MAX} arguments of ${ARGUMENTS_BYTES_MAX} bytes in all`,
      "LIMIT_OVER",
    );
  }
  call.services.get(Search).memory.reserve(
    2 * bytes + ARGUMENT_BYTES * call.argc,
  );
  const words: string[] = [];
  for (let i = first; i < call.argc; i++) words.push(call.argText(i));
  return words;
}

export function defaultOptions(
  { schema, synonyms }: LiveIndex,
  settings: SearchOptions,
): CommonOptions {
  return {
    schema,
    synonyms,
    dialect: Number(settings.searchDefaultDialect),
    isStrict: settings.searchStrict,
    affixBytesMin: Number(settings.searchMinPrefix),
    scorer: scorerNamed(settings.searchDefaultScorer),
    tanhFactor: Number(settings.searchBm25stdTanhFactor),
    timeoutMs: Number(settings.searchTimeout),
  };
}

/** Parses one option of `FT.SEARCH` and `FT.AGGREGATE`, and returns whether it was one. */
export function parseCommonOption(
  args: Arguments,
  options: CommonOptions,
): boolean {
  if (parseRunOption(args, options)) return true;
  if (args.accept("dialect")) {
    options.dialect = parseDialect(args);
    options.hasOwnDialect = true;
  } else if (args.accept("scorer")) options.scorer = parseScorer(args);
  else if (args.accept("payload")) options.payload = args.text("PAYLOAD");
  else if (args.accept("bm25std_tanh_factor")) {
    options.tanhFactor = parseTanhFactor(args);
  } else if (args.accept("expander")) parseExpander(args, options);
  else if (args.accept("verbatim")) options.verbatim = true;
  else if (args.accept("nostopwords")) options.noStopWords = true;
  else if (args.accept("inorder")) options.inOrder = true;
  else if (args.accept("language")) options.language = args.text("LANGUAGE");
  else if (args.accept("infields")) options.inFields = args.counted("INFIELDS");
  else if (args.accept("inkeys")) options.inKeys = args.counted("INKEYS");
  else if (args.accept("slop")) {
    const slop = args.integer("SLOP", -Infinity);
    if (slop >= 0) options.slop = slop;
  } else return false;
  return true;
}

/** The same for the options that `FT.HYBRID` has too. */
export function parseRunOption(
  args: Arguments,
  options: CommonOptions,
): boolean {
  if (args.accept("params")) parseParams(args, options);
  else if (args.accept("timeout")) {
    if (!/^\d+$/.test(args.peek() ?? "")) {
      throw new SearchError("TIMEOUT requires a non negative integer");
    }
    options.timeoutMs = args.integer("TIMEOUT");
  } else if (args.accept("format")) {
    if (args.isAtEnd) {
      throw new SearchError("Need an argument for FORMAT", "VALUE_BAD");
    }
    const format = args.text("FORMAT");
    options.expands = lowerCase(format) === "expand";
    if (!options.expands && lowerCase(format) !== "string") {
      throw new SearchError(`FORMAT ${excerpt(format)} is not supported`);
    }
  } else return false;
  return true;
}

export function parseScorer(args: Arguments): Scoring["scorer"] {
  return scorerNamed(args.text("SCORER"));
}

function parseTanhFactor(args: Arguments): number {
  if (args.isAtEnd) {
    throw new SearchError("Need an argument for BM25STD_TANH_FACTOR");
  }
  const factor = Number(args.text("BM25STD_TANH_FACTOR"));
  if (Number.isInteger(factor) && factor >= 1 && factor <= TANH_FACTOR_MAX) {
    return factor;
  }
  throw new SearchError(
    `BM25STD_TANH_FACTOR must be between 1 and ${TANH_FACTOR_MAX} inclusive`,
  );
}

/** Whether a JSONPath returns all of its matches. Throws `SearchError` if the options disagree. */
export function returnsAllMatches(
  { dialect, expands = false, hasOwnDialect, schema }: CommonOptions,
): boolean {
  if (expands && hasOwnDialect && dialect < ALL_MATCHES_DIALECT) {
    throw new SearchError(
      `EXPAND format requires dialect ${ALL_MATCHES_DIALECT} or greater`,
      "LIMIT_OVER",
    );
  }
  return schema.on === "JSON" && (expands || dialect >= ALL_MATCHES_DIALECT);
}

/** Restricts the expansion of words to stems or to synonyms. */
function parseExpander(args: Arguments, options: CommonOptions): void {
  if (args.accept("sbstem")) options.synonyms = new Map();
  else if (args.accept("synonym")) options.noStems = true;
  else if (!args.accept("default")) {
    throw new SearchError(`No such expander ${excerpt(args.text("EXPANDER"))}`);
  }
}

function parseDialect(args: Arguments): number {
  if (args.isAtEnd) throw new SearchError("Need an argument for DIALECT");
  const dialect = Number(args.text("DIALECT"));
  if (Number.isInteger(dialect) && dialect >= 1 && dialect <= DIALECT_MAX) {
    return dialect;
  }
  throw new SearchError(
    `DIALECT requires a non negative integer >=1 and <= ${DIALECT_MAX}`,
  );
}

function parseParams(args: Arguments, options: CommonOptions): void {
  const words = args.counted("PARAMS");
  if (options.params !== undefined) {
    throw new SearchError(
      "Multiple PARAMS are not allowed. Parameters can be defined only once",
      "ADD_ARGS",
    );
  }
  if (words.length === 0 || words.length % 2 !== 0) {
    throw new SearchError(
      "Parameters must be specified in PARAM VALUE pairs",
      "ADD_ARGS",
    );
  }
  const params = new Map<string, string>();
  for (let i = 0; i < words.length; i += 2) {
    if (params.has(words[i])) {
      throw new SearchError(
        `Duplicate parameter \`${excerpt(words[i])}\``,
        "ADD_ARGS",
      );
    }
    params.set(words[i], words[i + 1]);
  }
  options.params = params;
  options.bytesOf = args.bytesOf;
}

/** The count of a `LIMIT`, cut off where an option ends the results. Throws `SearchError` if either number is beyond it. */
export function limitedCount(
  offset: number,
  count: number,
  max: number | bigint,
): number {
  if (offset > max) {
    throw new SearchError(`OFFSET exceeds maximum of ${max}`, "LIMIT_OVER");
  }
  if (count > max) {
    throw new SearchError(`LIMIT exceeds maximum of ${max}`, "LIMIT_OVER");
  }
  return Math.min(count, Number(max) - offset);
}

/** The error for the next argument, which the command does not take. */
export function refusalOf(args: Arguments, command: string): SearchError {
  const word = upperCase(args.peek()!);
  if (word === "DIALECT") {
    return new SearchError(
      `DIALECT is not supported in ${command} or any of its subqueries. Please check the documentation on search-default-dialect configuration.`,
    );
  }
  return KNOWN_OPTIONS.includes(word)
    ? new SearchError(`${word} is not supported on ${command}`)
    : args.unknown("<main>");
}

/** Options of RediSearch that some or all of the commands lack. */
const KNOWN_OPTIONS = [
  ...["ADDSCORES", "APPLY", "EXPLAINSCORE", "GROUPBY"],
  ...["HIGHLIGHT", "LOAD", "NOCONTENT", "RETURN", "SUMMARIZE"],
  ...["WITHCURSOR", "WITHPAYLOADS", "WITHSCORES", "WITHSORTKEYS"],
];
