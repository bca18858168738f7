/** `FT.SPELLCHECK`, and the internal command by which it asks the shards of a cluster. */

import type { Call } from "../../../framework/call.ts";
import {
  block,
  type CommandSpec,
  integer,
  MULTIPLE,
  oneOf,
  OPTIONAL,
  string,
  token,
} from "../../../framework/spec.ts";
import { Arguments } from "../../model/arguments.ts";
import type { WordList } from "../../model/word_lists.ts";
import { SearchError } from "../../model/errors.ts";
import type { Work } from "../../../base/work.ts";
import { parseQuery } from "../../query/mod.ts";
import {
  defaultOptions,
  parseCommonOption,
  wordsOf,
} from "../querying/_options.ts";
import {
  checkedWordsOf,
  corrections,
  type IndexedWords,
  indexedWords,
  type SpellCheck,
  type Suggestion,
} from "./_spelling.ts";
import type { LiveIndex } from "../../node/live_index.ts";
import { Search } from "../../node/search.ts";
import { withClientErrors } from "../../../base/client_error.ts";
import { QUERYING } from "../defining/_changes.ts";
import { isResp3 } from "../querying/_replies.ts";

const DISTANCE_MAX = 4;
const SHARD_COMMAND = "ft._spellcheck";
/** The options that are parsed as in `FT.SEARCH`. */
const COMMON_OPTION = /^(?:dialect|params|timeout)$/i;

const OPTION = /^(?:dialect|params|timeout|distance|terms)$/i;

const TRAITS = {
  ...QUERYING,
  complexity: "O(N) for N words in the index and dictionaries",
} as const;

export const ftSpellcheck: CommandSpec = {
  ...TRAITS,
  name: "ft.spellcheck",
  summary: "Proposes corrections for a query's unknown words.",
  since: "1.4.0",
  arity: -3,
  arguments: [
    string("index"),
    string("query"),
    integer("distance", { ...OPTIONAL, token: "DISTANCE" }),
    block("terms", [
      oneOf("use", [token("include", "INCLUDE"), token("exclude", "EXCLUDE")]),
      string("dictionary"),
    ], { ...OPTIONAL, ...MULTIPLE, token: "TERMS" }),
    integer("dialect", { ...OPTIONAL, token: "DIALECT" }),
  ],
  handler: withClientErrors(spellCheckHandler),
};

export const ftShardSpellcheck: CommandSpec = {
  ...TRAITS,
  name: SHARD_COMMAND,
  summary: "An internal command that runs one shard's part of a spell check.",
  since: "8.0.0",
  arity: -4,
  docFlags: ["syscmd"],
  arguments: [string("scope"), ...ftSpellcheck.arguments!],
  partOf: () => [ftSpellcheck.name],
  handler: withClientErrors((call: Call) => {
    const search = call.services.get(Search);
    const { index, check, timeoutMs } = parse(call, wordsOf(call, 2));
    const reader = search.readerOf(call, index);
    const work = indexedWords(index.engine, check, reader);
    search.run(call, index, work, {
      timeoutMs,
      scope: call.argText(1),
      onDone: (call, words) => call.reply.text(JSON.stringify(words)),
    });
  }),
};

interface Request {
  readonly index: LiveIndex;
  readonly check: SpellCheck;
  readonly timeoutMs: number;
}

function parse(call: Call, [name, query, ...rest]: readonly string[]): Request {
  const search = call.services.get(Search);
  const index = search.need(call, name);
  const options = { ...defaultOptions(index, search.options), verbatim: true };
  const included: WordList[] = [];
  const excluded: WordList[] = [];
  let distance = 1;
  for (const args = new Arguments(rest); !args.isAtEnd;) {
    if (COMMON_OPTION.test(args.peek()!)) parseCommonOption(args, options);
    else if (args.accept("distance")) {
      distance = Number(args.text("DISTANCE"));
      if (
        !Number.isInteger(distance) || distance < 1 || distance > DISTANCE_MAX
      ) {
        throw new SearchError(
          `bad distance given, distance must be a natural number between 1 to ${DISTANCE_MAX}`,
        );
      }
    } else if (args.accept("terms")) {
      const isIncluded = args.accept("include");
      if (!isIncluded && !args.accept("exclude")) {
        throw new SearchError("TERMS must be followed by INCLUDE or EXCLUDE");
      }
      do {
        const name = args.text("TERMS");
        const dictionary = search.catalog.dictionaries.get(name);
        if (!dictionary) {
          throw new SearchError(`Dict does not exist: ${name.slice(0, 128)}`);
        }
        (isIncluded ? included : excluded).push(dictionary);
      } while (!args.isAtEnd && !OPTION.test(args.peek()!));
    } else throw args.unknown("FT.SPELLCHECK");
  }
  const words = checkedWordsOf(parseQuery(query, options).root);
  index.usedDialects.add(options.dialect);
  const check = { words, distance, included, excluded };
  return { index, check, timeoutMs: options.timeoutMs };
}

function spellCheckHandler(call: Call): void {
  const search = call.services.get(Search);
  const words = wordsOf(call, 1);
  const { index, check, timeoutMs } = parse(call, words);
  const options = { timeoutMs, onDone: replyCorrections };
  if (search.spansShards) {
    return search.askShards(call, SHARD_COMMAND, words, (call, parts) => {
      const shards = parts.map((part): IndexedWords => JSON.parse(part));
      search.run(call, index, corrections(check, shards), options);
    });
  }
  const reader = search.readerOf(call, index);
  function* work(): Work<Map<string, Suggestion[]>> {
    const local = yield* indexedWords(index.engine, check, reader);
    return yield* corrections(check, [local]);
  }
  search.run(call, index, work(), options);
}

function replyCorrections(call: Call, found: Map<string, Suggestion[]>): void {
  const { reply } = call;
  const hasMaps = isResp3(call);
  if (hasMaps) {
    reply.map(1);
    reply.simple("results");
    reply.map(found.size);
  } else reply.array(found.size);
  for (const [word, suggestions] of found) {
    if (!hasMaps) {
      reply.array(3);
      reply.simple("TERM");
    }
    reply.text(word);
    reply.array(suggestions.length);
    for (const [suggestion, score] of suggestions) {
      reply.map(1);
      if (hasMaps) reply.text(suggestion);
      reply.double(score);
      if (!hasMaps) reply.text(suggestion);
    }
  }
}
