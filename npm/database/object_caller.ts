/** `db.objects`: see `ObjectCommands` in objects.d.ts. */

import type { Argument, Command, ReplyOptions } from "../aikv.d.ts";
import { invalid } from "../../src/sharing/errors.ts";
import type { SearchOptions, SearchResult } from "../objects.d.ts";
import { jsonOf, parseJson } from "./json_text.ts";
import {
  checkOptions,
  isSet,
  type OptionCounts,
  optionsOf,
  optionWords,
  pairsOf,
} from "./object_arguments.ts";
import {
  groupsOf,
  objectOf,
  scoreOf,
  searchResultOf,
  type Text,
  textOf,
} from "./object_replies.ts";
import { partsOf, shown } from "./values.ts";

/** Resolves to the reply of a command, with its strings as bytes if `buffers` says so. */
export type Run = (command: Command, buffers?: boolean) => Promise<unknown>;

const SCAN_OPTIONS: OptionCounts = { match: 1, count: 1 };
const SEARCH_OPTIONS: OptionCounts = {
  ...{ nocontent: 0, verbatim: 0, withscores: 0, inorder: 0, highlight: 0 },
  ...{ slop: 1, timeout: 1, language: 1, scorer: 1, dialect: 1, limit: 2 },
};
/** These options of a search take a count, and then as many values. */
const SEARCH_LISTS = ["return", "inkeys", "infields"] as const;

function listWords(name: string, values: unknown): Argument[] {
  if (values === undefined) return [];
  if (!Array.isArray(values)) {
    throw invalid(`${shown(name)} must be an array, not ${shown(values)}`);
  }
  return [name.toUpperCase(), values.length, ...values];
}

function searchWords(options: SearchOptions): Argument[] {
  const others = [...SEARCH_LISTS, "sortby", "params", "buffers"];
  const words = optionsOf(SEARCH_OPTIONS, options, others);
  const { sortby, params = {} } = options;
  const parameters = pairsOf(params).flat();
  return [
    ...words,
    ...SEARCH_LISTS.flatMap((name) => listWords(name, options[name])),
    ...optionWords("sortby", Array.isArray(sortby) ? 2 : 1, sortby),
    ...parameters.length > 0 ? listWords("params", parameters) : [],
  ];
}

function parsed(reply: unknown): unknown {
  return reply === null ? null : parseJson(reply as string);
}

/** Each method reads its arguments, and sends its command, before it first waits. */
export class ObjectCaller {
  readonly #run: Run;

  constructor(run: Run) {
    this.#run = run;
  }

  async hgetall(key: Argument, options: ReplyOptions = {}): Promise<unknown> {
    checkOptions(options, ["buffers"]);
    const buffers = isSet("buffers", options.buffers);
    return objectOf(await this.#run(["HGETALL", key], buffers));
  }

  // --------------------------------------------------------------------- JSON

  async jsonGet(key: Argument, path: string = "."): Promise<unknown> {
    return parsed(await this.#run(["JSON.GET", key, path]));
  }

  async jsonMget(
    keys: readonly Argument[],
    path: string = ".",
  ): Promise<unknown[]> {
    if (!Array.isArray(keys)) {
      throw invalid(`keys are an array, not ${shown(keys)}`);
    }
    if (keys.length === 0) return [];
    const texts = await this.#run(["JSON.MGET", ...keys, path]);
    return (texts as unknown[]).map(parsed);
  }

  async jsonSet(
    key: Argument,
    path: string,
    value: unknown,
    options: object = {},
  ): Promise<unknown> {
    const words = optionsOf({ nx: 0, xx: 0 }, options);
    return await this.#run(["JSON.SET", key, path, jsonOf(value), ...words]);
  }

  async jsonMerge(
    key: Argument,
    path: string,
    patch: unknown,
  ): Promise<unknown> {
    return await this.#run(["JSON.MERGE", key, path, jsonOf(patch)]);
  }

  async jsonArrappend(
    key: Argument,
    path: string,
    ...values: unknown[]
  ): Promise<unknown> {
    const texts = values.map(jsonOf);
    return await this.#run(["JSON.ARRAPPEND", key, path, ...texts]);
  }

  // ------------------------------------------------------------------- search

  async ftSearch(
    index: Argument,
    query: Argument,
    options: SearchOptions = {},
  ): Promise<SearchResult<unknown>> {
    const command = ["FT.SEARCH", index, query, ...searchWords(options)];
    const shape = {
      hasScores: options.withscores === true,
      hasFields: !options.nocontent && options.return?.length !== 0,
      isWrapped: Number(options.dialect) >= 3,
    };
    const reply = await this.#run(command, isSet("buffers", options.buffers));
    return searchResultOf(reply as unknown[], shape);
  }

  // -------------------------------------------------------------------- scans

  scan(options: ReplyOptions = {}): AsyncGenerator<Text> {
    const counts = { ...SCAN_OPTIONS, type: 1 };
    return this.#scan(["SCAN"], options, (keys) => keys, counts);
  }

  sscan(key: Argument, options: ReplyOptions = {}): AsyncGenerator<Text> {
    return this.#scan(["SSCAN", key], options, (members) => members);
  }

  hscan(key: Argument, options: ReplyOptions = {}): AsyncGenerator<Text[]> {
    return this.#scan(["HSCAN", key], options, (flat) => groupsOf(flat, 2));
  }

  zscan(
    key: Argument,
    options: ReplyOptions = {},
  ): AsyncGenerator<[Text, number]> {
    const itemsOf = (flat: Text[]): [Text, number][] =>
      groupsOf(flat, 2).map(([member, score]) => [member, scoreOf(score)]);
    return this.#scan(["ZSCAN", key], options, itemsOf);
  }

  /** A generator's body would read the arguments only when the first item is asked for. */
  #scan<Item>(
    head: Command,
    options: ReplyOptions,
    itemsOf: (page: Text[]) => Item[],
    counts: OptionCounts = SCAN_OPTIONS,
  ): AsyncGenerator<Item> {
    const words = optionsOf(counts, options, ["buffers"]);
    const buffers = isSet("buffers", options.buffers);
    const command = partsOf([...head, "0", ...words]);
    const run = this.#run;
    return (async function* (): AsyncGenerator<Item> {
      do {
        const [cursor, page] = await run(command, buffers) as [Text, Text[]];
        command[head.length] = textOf(cursor);
        yield* itemsOf(page);
      } while (command[head.length] !== "0");
    })();
  }
}
