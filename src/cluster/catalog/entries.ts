/**
 * The entries of a cluster's catalog, as the cluster store and a node's copy hold them
 * (docs/internals/formats/catalog.md).
 */

import { toBytes } from "../../base/byte_string.ts";
import { sha1 } from "../../base/sha1.ts";
import { STORE_OPERATIONS_MAX } from "../../base/limits.ts";
import { jsonObject } from "../json_object.ts";
import { catalogPrefix, searchKey } from "../topology/store_keys.ts";

export const CATALOG_FORMAT = 1;
/** The text of an entry, which must fit one request to the store. */
const ENTRY_BYTES_MAX = 512 * 1024;

const PART_NAMES = [
  "users",
  "options",
  "functions",
  "scripts",
  "search",
] as const;
export type PartName = typeof PART_NAMES[number];

/** One user, option, library or script, or all search definitions. Its name and value are byte strings. */
export interface Item {
  readonly part: PartName;
  readonly name: string;
  /** Null if it has been deleted. */
  readonly value: string | null;
}

/** What each entry of a user or option hands on to the next, for edits of files (C6). */
export interface History {
  /** The marks of the latest passwords that a user has had. */
  readonly passwords: readonly string[];
  /** The marks of the value that a node last read from a file, and of those that nodes have saved since. */
  readonly files: readonly string[];
  /** The version of the last entry that an edit of a file went into. */
  readonly fileVersion: number;
  /** The mark of the value in a node's files on which the commands for a user have built. */
  readonly origin?: string;
}

/** An item with a number that grows with each change. */
export interface CatalogEntry extends Item {
  readonly version: number;
  /** Releases before 0.6.0 leave it out. */
  readonly history?: History;
}

/** The search definitions are one item, whose value is their commands as JSON. */
export const SEARCH_ID: string = idOf({ part: "search", name: "" });
/** The entry of `SCRIPT FLUSH`, which deletes all scripts with lower versions. */
export const FLUSH_ID: string = idOf({ part: "scripts", name: "" });
/** The value of a library that is too large for the catalog, which each shard has by itself. */
export const OVERSIZED = "";
/** The version of search definitions that were stored without one. */
export const UNVERSIONED = -1;

export function digestOf(text: string): string {
  return sha1(toBytes(text)).toHex();
}

/** A short digest, which is empty for an absent value. */
export function markOf(value: string | null): string {
  return value === null ? "" : digestOf(value).slice(0, 12);
}

/** The key of an item, after the cluster's prefix. A name may be any bytes, of any length. */
export function idOf({ part, name }: Pick<Item, "part" | "name">): string {
  return `${part}/${digestOf(name)}`;
}

export function keyOf(cluster: string, id: string): string {
  return id === SEARCH_ID ? searchKey(cluster) : catalogPrefix(cluster) + id;
}

/** Returns undefined for a key that is not of this cluster's catalog. */
export function idOfKey(cluster: string, key: string): string | undefined {
  if (key === searchKey(cluster)) return SEARCH_ID;
  const prefix = catalogPrefix(cluster);
  return key.startsWith(prefix) ? key.slice(prefix.length) : undefined;
}

export function isCode({ part }: Item): boolean {
  return part === "functions" || part === "scripts";
}

/** The order of an item's entries (C1). Of equal versions, a deletion wins, and then the longer value. */
export function outranks(
  entry: CatalogEntry,
  other: CatalogEntry | undefined,
): boolean {
  if (other === undefined) return true;
  if (entry.version !== other.version) return entry.version > other.version;
  const [a, b] = [entry.value, other.value];
  if (a === b) {
    return (entry.history?.fileVersion ?? -1) >
      (other.history?.fileVersion ?? -1);
  }
  if (a === null || b === null) return b !== null;
  return a.length === b.length ? a > b : a.length > b.length;
}

/** Whether the store takes an item. */
export function fits(item: Item): boolean {
  return entryText({ ...item, version: 0 }).length <= ENTRY_BYTES_MAX;
}

/** Divides items into runs that each fit one request to the store. */
export function batches<One extends Pick<Item, "value">>(
  items: readonly One[],
): One[][] {
  const runs: One[][] = [];
  let bytes = Infinity;
  for (const item of items) {
    const { length } = JSON.stringify(item.value);
    bytes += length;
    if (
      bytes > ENTRY_BYTES_MAX || runs.at(-1)!.length === STORE_OPERATIONS_MAX
    ) {
      runs.push([]);
      bytes = length;
    }
    runs.at(-1)!.push(item);
  }
  return runs;
}

/** The text of an entry in the store, where search definitions have their own format. */
export function storedText(entry: CatalogEntry): string {
  return entry.part === "search"
    ? `{"format":1,"version":${entry.version},"commands":${entry.value}}`
    : entryText(entry);
}

/** Reads a {@linkcode storedText}. Returns undefined if it is corrupt, or of a later format. */
export function parseStored(
  id: string,
  text: string,
): CatalogEntry | undefined {
  if (id !== SEARCH_ID) return parseEntry(text);
  const { format, commands, version: stored } = jsonObject(text);
  const version = Number(stored ?? UNVERSIONED);
  const isValid = format === 1 && Number.isSafeInteger(version) &&
    Array.isArray(commands) &&
    commands.every((one) =>
      Array.isArray(one) && one.length > 0 &&
      one.every((word) => typeof word === "string")
    );
  if (!isValid) return undefined;
  return { part: "search", name: "", version, value: JSON.stringify(commands) };
}

export function entryText(
  { part, name, version, value, history }: CatalogEntry,
): string {
  return JSON.stringify({
    format: CATALOG_FORMAT,
    part,
    name,
    version,
    value,
    history,
  });
}

/** Undefined for a text that is corrupt, or of a later format. */
export function parseEntry(text: string): CatalogEntry | undefined {
  const object = jsonObject(text);
  const { format, name, version, value } = object;
  const part = PART_NAMES.find((one) => one === object.part);
  const isValid = format === CATALOG_FORMAT && part !== undefined &&
    typeof name === "string" && typeof version === "number" &&
    Number.isSafeInteger(version) &&
    (value === null || typeof value === "string");
  if (!isValid) return undefined;
  const { passwords, files, fileVersion, origin } = Object(object.history);
  const hasHistory =
    [passwords, files].every((marks) =>
      Array.isArray(marks) && marks.every((one) => typeof one === "string")
    ) &&
    Number.isSafeInteger(fileVersion);
  const history = {
    passwords,
    files,
    fileVersion,
    ...typeof origin === "string" && { origin },
  };
  return {
    part,
    name,
    version,
    value,
    ...hasHistory && { history },
  };
}
