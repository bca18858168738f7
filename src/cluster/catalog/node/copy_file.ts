/** The file that holds a node's copy of the catalog (docs/internals/formats/catalog.md). */

import { decodeText, fromBytes } from "../../../base/byte_string.ts";
import { FileError } from "../../../base/file_error.ts";
import type { Files } from "../../../base/interfaces.ts";
import { replaceFile } from "../../../base/replace_file.ts";
import { parseChecked, withCheck } from "../../node/checked_json.ts";
import {
  type CatalogEntry,
  idOf,
  parseEntry,
  type PartName,
} from "../entries.ts";
import type { Edit } from "../user_edits.ts";

/** An item's entry, and what the node's files say of the item. */
export interface Copied {
  readonly part: PartName;
  readonly name: string;
  readonly entry?: CatalogEntry | undefined;
  /** The item's value in those files, when the node last read or wrote them. */
  readonly configured?: string | undefined;
  /** The files have this node's own value, which holds until the entry changes. */
  readonly isSaved?: boolean;
  /** The marks of the latest passwords that a user has had. */
  readonly passwords?: readonly string[];
  /** The edits that the entry lacks, the oldest first. */
  readonly edits?: readonly Edit[];
  /** The latest values of a user that edits have replaced while there was no entry. */
  readonly replaced?: readonly string[] | undefined;
  /** Some of the last edit had no effect. */
  readonly isIgnored?: boolean;
  /** `aikv-cluster start` has edited the item since the node stopped. */
  readonly isVouched?: boolean;
}

export interface CopyFile {
  readonly cluster: string;
  /** The ID of the node that wrote it, which release 0.4.0 leaves out. */
  readonly node: string;
  /** It lacks the items that have no entry, as format 1 does. */
  readonly isPartial?: boolean;
  readonly items: readonly Copied[];
}

const COPY_FORMAT = 2;
/** The copy holds password hashes. */
const ONLY_OWNER = 0o600;

export function catalogPathOf(clusterConfigFile: string): string {
  return `${clusterConfigFile}.catalog`;
}

/** Whether there is nothing to keep of an item. */
export function isVoid(item: Copied): boolean {
  return item.entry === undefined && item.configured === undefined &&
    !item.edits?.length && !item.replaced?.length;
}

/** Returns null if the file is missing, and undefined if it is unreadable or corrupt. */
export function readCopy(
  files: Files,
  path: string,
): CopyFile | null | undefined {
  let bytes = "";
  try {
    if (files.stat(path) === null) return null;
    bytes = fromBytes(files.readFile(path));
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
  }
  const [head, ...changes] = bytes.split("\n").map((line) =>
    parseChecked(decodeText(line) ?? "")
  );
  const owner = {
    cluster: String(head?.cluster),
    node: String(head?.node ?? ""),
  };
  if (head?.format === 1 && Array.isArray(head.entries)) {
    const items = head.entries.flatMap(
      ([text, configured, isSaved, passwords]) => {
        const entry = parseEntry(text);
        if (entry === undefined) return [];
        const { part, name } = entry;
        return {
          part,
          name,
          entry,
          configured: configured ?? undefined,
          isSaved,
          passwords,
        };
      },
    );
    return { ...owner, isPartial: true, items };
  }
  if (head?.format !== COPY_FORMAT) return undefined;
  // A crash may have torn the last change, which the node had not confirmed.
  changes.length = changes.findLastIndex((line) => line?.items !== undefined) +
    1;
  const byId = new Map<string, Copied>();
  for (const line of [head, ...changes]) {
    if (!Array.isArray(line?.items)) return undefined;
    for (const item of line.items) byId.set(idOf(item), item);
  }
  const items = [...byId.values()].filter((item) => !isVoid(item));
  return { ...owner, isPartial: head.isPartial === true, items };
}

function lineOf(members: object): Uint8Array {
  return new TextEncoder().encode(withCheck(JSON.stringify(members)));
}

/** Replaces the file, and returns its size. Throws `FileError`. */
export function writeCopy(files: Files, path: string, copy: CopyFile): number {
  const bytes = lineOf({ format: COPY_FORMAT, ...copy });
  replaceFile(files, path, bytes, { permissions: ONLY_OWNER });
  return bytes.length;
}

/** Adds changed items durably, all or none, and returns their size. Throws `FileError`. */
export function appendToCopy(
  files: Files,
  path: string,
  items: readonly Copied[],
): number {
  const bytes = lineOf({ items });
  const file = files.open(path, { mode: "append-existing" });
  try {
    file.write(bytes);
    file.sync();
  } finally {
    file.close();
  }
  return bytes.length;
}

/**
 * Tells a stopped node that some items have just been edited in its files, so that it accepts
 * even an old password (C6). Returns all items that have an entry.
 */
export function vouchForEdits(
  files: Files,
  path: string,
  isEdited: (item: Copied) => boolean,
): readonly Copied[] {
  const copy = readCopy(files, path);
  if (!copy) return [];
  if (copy.items.some(isEdited)) {
    const items = copy.items.map((item) =>
      isEdited(item) ? { ...item, isVouched: true } : item
    );
    writeCopy(files, path, { ...copy, items });
  }
  return copy.items.filter(({ entry }) => entry !== undefined);
}
