/**
 * The catalog: all index definitions, aliases and dictionaries. It is immutable, so a
 * rollback only has to keep the previous one. All strings are byte strings.
 */

import type { WordList } from "../model/word_lists.ts";
import type { ParsedSchema } from "./parse_schema.ts";

/** The overhead of a string, in memory or when saved. */
export const STRING_BYTES = 16;
/** The most terms of one saved command. */
const COMMAND_TERMS_MAX = 1000;

export interface IndexDefinition extends ParsedSchema {
  readonly synonyms: WordList;
}

export interface Catalog {
  readonly indexes: ReadonlyMap<string, IndexDefinition>;
  /** The name of each alias's index. */
  readonly aliases: ReadonlyMap<string, string>;
  /** None is empty. */
  readonly dictionaries: ReadonlyMap<string, WordList>;
}

/** A command with its arguments. */
export type Command = readonly string[];

export const EMPTY_CATALOG: Catalog = {
  indexes: new Map(),
  aliases: new Map(),
  dictionaries: new Map(),
};

export function isEmpty({ indexes, dictionaries }: Catalog): boolean {
  return indexes.size === 0 && dictionaries.size === 0;
}

/** The index with this name or, failing that, this alias. */
export function findIndex(
  { indexes, aliases }: Catalog,
  name: string,
): IndexDefinition | undefined {
  const target = indexes.has(name) ? name : aliases.get(name);
  return target === undefined ? undefined : indexes.get(target);
}

/** As many commands with this beginning as the terms need. */
function withTerms(head: Command, terms: readonly string[]): Command[] {
  const commands: Command[] = [];
  for (let at = 0; at < terms.length; at += COMMAND_TERMS_MAX) {
    commands.push([...head, ...terms.slice(at, at + COMMAND_TERMS_MAX)]);
  }
  return commands;
}

/** The commands that recreate an index and its synonyms. */
export function definingCommands(
  { schema, args, synonyms }: IndexDefinition,
): Command[] {
  const groups = new Map<string, string[]>();
  for (const [term, ids] of synonyms) {
    for (const id of ids) groups.getOrInsert(id, []).push(term);
  }
  const updates = [...groups].sort(([one], [other]) => one < other ? -1 : 1)
    .flatMap(([id, terms]) =>
      withTerms(["FT.SYNUPDATE", schema.name, id], terms.sort())
    );
  return [["FT.CREATE", ...args], ...updates];
}

/** The commands that recreate a catalog. They are its saved form. */
export function catalogCommands(catalog: Catalog): Command[] {
  return [
    ...[...catalog.indexes.values()].flatMap(definingCommands),
    ...[...catalog.aliases].map((pair) => ["FT.ALIASADD", ...pair]),
    ...[...catalog.dictionaries]
      .flatMap(([name, words]) =>
        withTerms(["FT.DICTADD", name], [...words.keys()])
      ),
  ];
}

/** The size that counts against the limit. */
export function catalogBytes(catalog: Catalog): number {
  let bytes = 0;
  const add = (texts: Iterable<string>): void => {
    for (const text of texts) bytes += text.length + STRING_BYTES;
  };
  for (const { args, synonyms } of catalog.indexes.values()) {
    add(args);
    bytes += synonyms.bytes + 2 * STRING_BYTES * synonyms.pairCount;
  }
  catalog.aliases.forEach((index, alias) => add([alias, index]));
  add(catalog.dictionaries.keys());
  for (const words of catalog.dictionaries.values()) {
    bytes += words.bytes + STRING_BYTES * words.size;
  }
  return bytes;
}
