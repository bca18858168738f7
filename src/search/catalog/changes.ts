/** The commands that change the catalog, as pure functions. They throw `SearchError`. */

import { equalsIgnoringCase, lowerCase } from "../../base/byte_string.ts";
import { noSuchIndex, SearchError } from "../model/errors.ts";
import { WordList } from "../model/word_lists.ts";
import { normalize } from "../../base/words.ts";
import {
  type Catalog,
  catalogBytes,
  type Command,
  EMPTY_CATALOG,
  findIndex,
  type IndexDefinition,
} from "./catalog.ts";
import { INDEXES_MAX } from "./limits.ts";
import { parseSchema } from "./parse_schema.ts";
import { Arguments } from "../model/arguments.ts";

/** Returns the new catalog. `args` are without the command's name, and have its arity. */
export type Change = (
  catalog: Catalog,
  args: readonly string[],
) => Catalog;

/**
 * Programs find out whether an index exists by comparing the errors of `FT.CREATE`,
 * `FT.INFO` and `FT.DROPINDEX` with these texts, so they have no code.
 */
const INDEX_EXISTS = "Index already exists";
export const UNKNOWN_TO_INFO = "Unknown index name";
const UNKNOWN_TO_DROP = "Unknown Index name";

export function needIndex(catalog: Catalog, name: string): IndexDefinition {
  const index = findIndex(catalog, name);
  if (index === undefined) throw noSuchIndex(name);
  return index;
}

export function needDropped(catalog: Catalog, name: string): IndexDefinition {
  const index = findIndex(catalog, name);
  if (index === undefined) throw new SearchError(UNKNOWN_TO_DROP, null);
  return index;
}

/** Refuses a change that makes the catalog grow beyond a limit. */
export function checkSize(
  before: Catalog,
  after: Catalog,
  bytesMax: number,
): void {
  const bytes = catalogBytes(after);
  if (bytes > bytesMax && bytes > catalogBytes(before)) {
    throw tooLarge(bytesMax);
  }
}

export function tooLarge(bytesMax: number): SearchError {
  return new SearchError(
    `Index definitions, synonyms and dictionaries are limited to ${bytesMax} bytes`,
    "LIMIT_OVER",
  );
}

function withIndex(catalog: Catalog, index: IndexDefinition): Catalog {
  const indexes = new Map(catalog.indexes).set(index.schema.name, index);
  return { ...catalog, indexes };
}

export const createIndex: Change = (catalog, args) => {
  if (catalog.indexes.has(args[0])) {
    throw new SearchError(INDEX_EXISTS, null);
  }
  if (catalog.indexes.size >= INDEXES_MAX) {
    throw new SearchError(
      `Maximum number of indexes (${INDEXES_MAX}) reached`,
      "LIMIT_OVER",
    );
  }
  const parsed = parseSchema(args);
  return withIndex(catalog, { ...parsed, synonyms: WordList.EMPTY });
};

export const alterIndex: Change = (catalog, [name, ...rest]) => {
  const index = needIndex(catalog, name);
  const args = new Arguments(rest);
  // The index is rebuilt in any case, which queries wait for.
  args.take("SKIPINITIALSCAN");
  if (!args.take("SCHEMA")) {
    throw new SearchError("ALTER must be followed by SCHEMA", null);
  }
  if (!args.take("ADD")) {
    throw new SearchError("Unknown action passed to ALTER SCHEMA", null);
  }
  if (args.isAtEnd) throw new SearchError("No fields provided", null);
  const added = rest.slice(-args.remaining);
  // By themselves first: their first word must not pass for an option of the last field.
  const { on, fields } = index.schema;
  const { schema } = parseSchema([name, "ON", on, "SCHEMA", ...added]);
  const parsed = parseSchema([...index.args, ...added]);
  if (parsed.schema.fields.length !== fields.length + schema.fields.length) {
    throw new SearchError(`Invalid field name \`${added[0]}\``);
  }
  return withIndex(catalog, { ...index, ...parsed, skipsInitialScan: false });
};

export const dropIndex: Change = (catalog, [name]) => {
  const { schema } = needDropped(catalog, name);
  const indexes = new Map(catalog.indexes);
  indexes.delete(schema.name);
  const aliases = [...catalog.aliases].filter(([, to]) => to !== schema.name);
  return { ...catalog, indexes, aliases: new Map(aliases) };
};

export const updateAlias: Change = (catalog, [alias, name]) => {
  if (!catalog.indexes.has(name)) {
    throw new SearchError(
      "Unknown index name (or name is an alias itself)",
      "INDEX_NOT_FOUND",
    );
  }
  return { ...catalog, aliases: new Map(catalog.aliases).set(alias, name) };
};

export const addAlias: Change = (catalog, args) => {
  const changed = updateAlias(catalog, args);
  if (!catalog.aliases.has(args[0])) return changed;
  throw new SearchError("Alias already exists", "INDEX_EXISTS");
};

export const deleteAlias: Change = (catalog, [alias]) => {
  const aliases = new Map(catalog.aliases);
  if (!aliases.delete(alias)) {
    throw new SearchError("Alias does not exist", "INDEX_NOT_FOUND");
  }
  return { ...catalog, aliases };
};

/** Whether the arguments of `FT.SYNUPDATE` say to leave the indexed documents as they are. */
export function skipsSynonymScan(args: readonly string[]): boolean {
  return equalsIgnoringCase(args[2], "SKIPINITIALSCAN");
}

export const updateSynonyms: Change = (catalog, args) => {
  const index = needIndex(catalog, args[0]);
  const terms = args.slice(skipsSynonymScan(args) ? 3 : 2);
  const synonyms = index.synonyms.with(terms.map(normalize), args[1]);
  return withIndex(catalog, { ...index, synonyms });
};

function changeDictionary(
  edit: (words: WordList, terms: string[]) => WordList,
): Change {
  return (catalog, [name, ...terms]) => {
    const dictionaries = new Map(catalog.dictionaries);
    const words = edit(dictionaries.get(name) ?? WordList.EMPTY, terms);
    if (words.size === 0) dictionaries.delete(name);
    else dictionaries.set(name, words);
    return { ...catalog, dictionaries };
  };
}

export const addWords: Change = changeDictionary((words, terms) =>
  words.with(terms.filter((term) => term !== ""))
);

export const deleteWords: Change = changeDictionary((words, terms) => {
  const kept = new Set(words.keys());
  for (const term of terms) kept.delete(term);
  return WordList.EMPTY.with(kept);
});

/** Gives an index options that `FT.CREATE` takes before its schema. */
export const addOptions: Change = (catalog, [name, ...options]) => {
  const index = needIndex(catalog, name);
  const [own, ...rest] = index.args;
  const parsed = parseSchema([own, ...options, ...rest]);
  return withIndex(catalog, { ...index, ...parsed, skipsInitialScan: false });
};

/** The commands of a saved catalog, each with its least number of arguments. */
const SAVED: ReadonlyMap<string, readonly [Change, number]> = new Map([
  ["ft.create", [createIndex, 1]],
  ["ft.synupdate", [updateSynonyms, 3]],
  ["ft.aliasadd", [addAlias, 2]],
  ["ft.dictadd", [addWords, 1]],
]);

/** The catalog that saved commands make. Those that fail are reported and skipped. */
export function catalogOf(
  commands: readonly Command[],
  warn: (command: Command, problem: string) => void,
): Catalog {
  let catalog = EMPTY_CATALOG;
  for (const command of commands) {
    const [name, ...args] = command;
    const [change, arity] = SAVED.get(lowerCase(name)) ?? [];
    try {
      if (change === undefined || args.length < arity!) {
        throw new SearchError("unknown command");
      }
      catalog = change(catalog, args);
    } catch (error) {
      if (!(error instanceof SearchError)) throw error;
      warn(command, error.text);
    }
  }
  return catalog;
}
