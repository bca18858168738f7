/** The file that holds a node's copy of the catalog. */

import { FileError } from "../../../base/file_error.ts";
import type { Files } from "../../../base/interfaces.ts";
import { replaceFile } from "../../../base/replace_file.ts";
import { parseChecked, withCheck } from "../../node/checked_json.ts";
import {
  CATALOG_FORMAT,
  type CatalogEntry,
  entryText,
  parseEntry,
} from "../entries.ts";

/** An entry, and what the node's files say of its item. */
export interface Copied {
  readonly entry: CatalogEntry;
  /** The item's value in those files. */
  configured: string | null;
  /** The files have this node's own value, which holds until the entry changes. */
  isSaved: boolean;
  /** Digests of the latest values that the item has had, in entries and in the files. */
  seen: readonly string[];
  /** The files had no unread edit when the entry arrived, so any edit is newer than the entry. */
  isEditable: boolean;
}

export interface CopyFile {
  readonly cluster: string;
  /** The ID of the node that wrote it, which release 0.4.0 leaves out. */
  readonly node: string;
  readonly items: readonly Copied[];
}

/** The copy holds password hashes. */
const ONLY_OWNER = 0o600;

export function catalogPathOf(clusterConfigFile: string): string {
  return `${clusterConfigFile}.catalog`;
}

/** Returns null if the file is missing, and undefined if it is unreadable or corrupt. */
export function readCopy(
  files: Files,
  path: string,
): CopyFile | null | undefined {
  let content: ReturnType<typeof parseChecked>;
  try {
    if (files.stat(path) === null) return null;
    content = parseChecked(new TextDecoder().decode(files.readFile(path)));
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
  }
  if (content?.format !== CATALOG_FORMAT || !Array.isArray(content.entries)) {
    return undefined;
  }
  const items = content.entries.flatMap((fields) => {
    const [text, configured, isSaved, seen = [], isEditable = false] = fields;
    const entry = parseEntry(text);
    return entry ? { entry, configured, isSaved, seen, isEditable } : [];
  });
  return {
    cluster: String(content.cluster),
    node: String(content.node ?? ""),
    items,
  };
}

/** Throws `FileError`. */
export function writeCopy(
  files: Files,
  path: string,
  { cluster, node, items }: CopyFile,
): void {
  const entries = items.map((
    one,
  ) => [
    entryText(one.entry),
    one.configured,
    one.isSaved,
    one.seen,
    one.isEditable,
  ]);
  const json = JSON.stringify({
    format: CATALOG_FORMAT,
    cluster,
    node,
    entries,
  });
  const bytes = new TextEncoder().encode(withCheck(json));
  replaceFile(files, path, bytes, { permissions: ONLY_OWNER });
}

/**
 * Tells a stopped node that some items have just been edited in its files, so that it does
 * not take a value that it has seen before for an old file (C6). Returns all items.
 */
export function vouchForEdits(
  files: Files,
  path: string,
  isEdited: (item: Copied) => boolean,
): readonly Copied[] {
  const copy = readCopy(files, path);
  if (!copy) return [];
  const edited = copy.items.filter(isEdited);
  for (const item of edited) [item.seen, item.isEditable] = [[], true];
  if (edited.length > 0) writeCopy(files, path, copy);
  return copy.items;
}
