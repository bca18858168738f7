/** The commands that change the catalog, as pure functions. They throw `SearchError`. */

import { equalsIgnoringCase, lowerCase } from "../../base/byte_string.ts";
import { SearchError } from "../model/errors.ts";
import { withSynonyms } from "../text/mod.ts";
import { DefinitionArguments, unsupported } from "./arguments.ts";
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

/** Returns the new catalog. `args` are without the command's name, and have its arity. */
export type Change = (
  catalog: Catalog,
  args: readonly string[],
  isReplay: boolean,
) => Catalog;

/** RediSearch has both spellings, and clients match each of them. */
export const UNKNOWN_INDEX = "Unknown index name";
export const UNKNOWN_INDEX_CAPITALIZED = "Unknown Index name";

export function needIndex(
  catalog: Catalog,
  name: string,
  error = UNKNOWN_INDEX,
): IndexDefinition {
  const index = findIndex(catalog, name);
  if (index === undefined) throw new SearchError(error);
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
  );
}

function withIndex(catalog: Catalog, index: IndexDefinition): Catalog {
  const indexes = new Map(catalog.indexes).set(index.schema.name, index);
  return { ...catalog, indexes };
}

export const createIndex: Change = (catalog, args, isReplay) => {
  if (catalog.indexes.has(args[0])) {
    throw new SearchError("Index already exists");
  }
  if (catalog.indexes.size >= INDEXES_MAX) {
    throw new SearchError(
      `Maximum number of indexes (${INDEXES_MAX}) reached`,
    );
  }
  const parsed = parseSchema(args, isReplay);
  return withIndex(catalog, { ...parsed, synonyms: new Map() });
};

export const alterIndex: Change = (catalog, [name, ...rest], isReplay) => {
  const index = needIndex(catalog, name);
  const args = new DefinitionArguments(rest);
  if (args.take("SKIPINITIALSCAN") && !isReplay) {
    throw unsupported("SKIPINITIALSCAN in FT.ALTER");
  }
  if (!args.take("SCHEMA")) {
    throw new SearchError("ALTER must be followed by SCHEMA");
  }
  if (!args.take("ADD")) {
    throw new SearchError("Unknown action passed to ALTER SCHEMA");
  }
  if (args.isAtEnd) throw new SearchError("No fields provided");
  const added = rest.slice(-args.remaining);
  // By themselves first: their first word must not pass for an option of the last field.
  const { on, fields } = index.schema;
  const { schema } = parseSchema([name, "ON", on, "SCHEMA", ...added], false);
  const parsed = parseSchema([...index.args, ...added], false);
  if (parsed.schema.fields.length !== fields.length + schema.fields.length) {
    throw new SearchError(`Invalid field name \`${added[0]}\``);
  }
  return withIndex(catalog, { ...index, ...parsed, skipsInitialScan: false });
};

export const dropIndex: Change = (catalog, [name]) => {
  const { schema } = needIndex(catalog, name, UNKNOWN_INDEX_CAPITALIZED);
  const indexes = new Map(catalog.indexes);
  indexes.delete(schema.name);
  const aliases = [...catalog.aliases].filter(([, to]) => to !== schema.name);
  return { ...catalog, indexes, aliases: new Map(aliases) };
};

export const updateAlias: Change = (catalog, [alias, name]) => {
  if (!catalog.indexes.has(name)) {
    throw new SearchError(`${UNKNOWN_INDEX} (or name is an alias itself)`);
  }
  return { ...catalog, aliases: new Map(catalog.aliases).set(alias, name) };
};

export const addAlias: Change = (catalog, args, isReplay) => {
  const changed = updateAlias(catalog, args, isReplay);
  if (!catalog.aliases.has(args[0])) return changed;
  throw new SearchError("Alias already exists");
};

export const deleteAlias: Change = (catalog, [alias]) => {
  const aliases = new Map(catalog.aliases);
  if (!aliases.delete(alias)) throw new SearchError("Alias does not exist");
  return { ...catalog, aliases };
};

/** Whether the arguments of `FT.SYNUPDATE` say to leave the indexed documents as they are. */
export function skipsSynonymScan(args: readonly string[]): boolean {
  return equalsIgnoringCase(args[2], "SKIPINITIALSCAN");
}

export const updateSynonyms: Change = (catalog, args) => {
  const index = needIndex(catalog, args[0]);
  const terms = args.slice(skipsSynonymScan(args) ? 3 : 2);
  const synonyms = withSynonyms(index.synonyms, args[1], terms);
  return withIndex(catalog, { ...index, synonyms });
};

function changeDictionary(action: "add" | "delete"): Change {
  return (catalog, [name, ...terms]) => {
    const dictionaries = new Map(catalog.dictionaries);
    const words = new Set(dictionaries.get(name));
    for (const term of terms) if (term !== "") words[action](term);
    if (words.size === 0) dictionaries.delete(name);
    else dictionaries.set(name, words);
    return { ...catalog, dictionaries };
  };
}

export const addWords: Change = changeDictionary("add");
export const deleteWords: Change = changeDictionary("delete");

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
      catalog = change(catalog, args, true);
    } catch (error) {
      if (!(error instanceof SearchError)) throw error;
      warn(command, error.message);
    }
  }
  return catalog;
}
