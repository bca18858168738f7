/**
 * The entries of a cluster's catalog, as the cluster store and a node's copy hold them
 * (docs/internals/formats/catalog.md).
 */

import { toHex } from "../../base/newer_builtins.ts";
import { toBytes } from "../../base/byte_string.ts";
import { sha1 } from "../../base/sha1.ts";
import { catalogPrefix } from "../topology/store_keys.ts";

export const CATALOG_FORMAT = 1;
/** The text of an entry, which must fit one request to the store. */
export const ENTRY_BYTES_MAX = 512 * 1024;

export const PART_NAMES = ["users", "options", "functions", "scripts"] as const;
export type PartName = typeof PART_NAMES[number];

/** One user, option, library or script. Its name and value are byte strings. */
export interface Item {
  readonly part: PartName;
  readonly name: string;
  /** Null if it has been deleted. */
  readonly value: string | null;
}

/** An item with a number that grows with each change. */
export interface CatalogEntry extends Item {
  readonly version: number;
}

/** The key of an item, after the cluster's prefix. A name may be any bytes, of any length. */
export function idOf({ part, name }: Pick<Item, "part" | "name">): string {
  return `${part}/${toHex(sha1(toBytes(name)))}`;
}

export function keyOf(cluster: string, id: string): string {
  return catalogPrefix(cluster) + id;
}

export function entryText(
  { part, name, version, value }: CatalogEntry,
): string {
  return JSON.stringify({ format: CATALOG_FORMAT, part, name, version, value });
}

/** Undefined for a text that is corrupt, or of a later format. */
export function parseEntry(text: string): CatalogEntry | undefined {
  let object: Record<string, unknown>;
  try {
    object = Object(JSON.parse(text));
  } catch {
    return undefined;
  }
  const { format, name, version, value } = object;
  const part = PART_NAMES.find((one) => one === object.part);
  const isSound = format === CATALOG_FORMAT && part !== undefined &&
    typeof name === "string" && typeof version === "number" &&
    Number.isSafeInteger(version) &&
    (value === null || typeof value === "string");
  return isSound ? { part, name, version, value } : undefined;
}
