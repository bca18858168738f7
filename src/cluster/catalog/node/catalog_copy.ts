/**
 * A node's copy of the catalog, beside `cluster-config-file` (C2). With each user and option it
 * keeps what the node's files have said, to tell an edit from an old file (C6).
 */

import { fromBytes } from "../../../base/byte_string.ts";
import { FileError, fileErrorText } from "../../../base/file_error.ts";
import type { Files } from "../../../base/interfaces.ts";
import {
  type CatalogEntry,
  digestOf,
  idOf,
  type PartName,
} from "../entries.ts";
import {
  type Copied,
  type CopyFile,
  readCopy,
  writeCopy,
} from "./copy_file.ts";
import type { Parts } from "./parts.ts";

type Owner = Omit<CopyFile, "items">;

/** The file of a part, as the node last read or wrote it. */
interface Source {
  readonly text: string | undefined;
  /** The mark of an item that the file lacks. */
  readonly absence: string;
  readonly values: ReadonlyMap<string, string | null | undefined>;
}

const SEEN_MAX = 100;
/** Each change rewrites the file, so one of this size takes no more scripts, which are only a cache. */
const SCRIPTS_UNTIL_BYTES = 128 * 1024;

function markOf(text: string): string {
  return digestOf(text).slice(0, 12);
}

function bytesOf({ value }: CatalogEntry): number {
  return 150 + (value?.length ?? 0);
}

/** The newest entry that this node knows of each item, by ID. */
export class CatalogCopy {
  /** The highest version of any entry so far. */
  version = 0;
  readonly #files: Files;
  readonly #path: string;
  readonly #parts: Parts;
  readonly #warn: (message: string) => void;
  readonly #copied = new Map<string, Copied>();
  readonly #sources = new Map<PartName, Source>();
  /** The entries that have arrived since the last save. */
  #arrived: Copied[] = [];
  #isStale = false;
  /** The scripts that are not saved, and about the size of all other entries. */
  readonly #unsaved = new Set<string>();
  #bytes = 0;

  constructor(
    files: Files,
    path: string,
    parts: Parts,
    warn: (message: string) => void,
  ) {
    this.#files = files;
    this.#path = path;
    this.#parts = parts;
    this.#warn = warn;
  }

  get(id: string): CatalogEntry | undefined {
    return this.#copied.get(id)?.entry;
  }

  all(): [id: string, entry: CatalogEntry][] {
    return [...this.#copied].map(([id, { entry }]) => [id, entry]);
  }

  /** The value that this node's files give an entry's item. */
  configuredOf({ part, name }: CatalogEntry): string | null {
    return this.#sources.get(part)?.values.get(name) ?? null;
  }

  #markOf(part: PartName, value: string | null): string {
    return value === null ? this.#sources.get(part)!.absence : markOf(value);
  }

  set(id: string, entry: CatalogEntry): void {
    const configured = this.configuredOf(entry);
    const seen = this.#sources.has(entry.part)
      ? [
        ...new Set([
          this.#markOf(entry.part, entry.value),
          this.#markOf(entry.part, configured),
          ...this.#copied.get(id)?.seen ?? [],
        ]),
      ].slice(0, SEEN_MAX)
      : [];
    const copied = {
      entry,
      configured,
      isSaved: false,
      seen,
      isEditable: false,
    };
    this.#copied.set(id, copied);
    this.#arrived.push(copied);
    this.version = Math.max(this.version, entry.version);
    const bytes = this.#bytes + bytesOf(entry);
    if (
      entry.part === "scripts" && entry.value !== null &&
      bytes > SCRIPTS_UNTIL_BYTES
    ) {
      return void this.#unsaved.add(id);
    }
    this.#bytes = bytes;
    this.#isStale = true;
  }

  delete(id: string): void {
    this.#unsaved.delete(id);
    if (this.#copied.delete(id)) this.#isStale = true;
  }

  /** Reads the copy while the server has the values of its files. Returns its cluster, and the entries to apply. */
  open(owner: Owner): { cluster: string; ids: string[] } {
    this.noteFile("users");
    this.noteFile("options");
    const { cluster, items } = this.#read(owner);
    const ids = items.flatMap((copied) => {
      const id = idOf(copied.entry);
      const { entry, isSaved } = this.#weighFile(copied);
      this.#copied.set(id, copied);
      this.set(id, entry);
      this.#copied.get(id)!.isSaved = isSaved;
      return isSaved ? [] : id;
    });
    return { cluster, ids };
  }

  /** Decides between an entry and a file that may have changed since the node last ran (C6). */
  #weighFile(copied: Copied): Pick<Copied, "entry" | "isSaved"> {
    const { entry, configured, isSaved, seen, isEditable } = copied;
    const { part, name, version } = entry;
    const { normalize, mayDiffer, mergeEdit } = this.#parts[part];
    const value = this.configuredOf(entry);
    const before = configured && (normalize?.(name, configured) ?? configured);
    if (value === before) return copied;
    const rules = mergeEdit && entry.value && before && value
      ? mergeEdit(entry.value, before, value)
      : value;
    const merged = rules && (normalize?.(name, rules) ?? rules);
    if (merged === entry.value) return { entry, isSaved: false };
    const isFresh = isEditable && entry.value !== null &&
      !seen.includes(this.#markOf(part, value));
    if (mayDiffer?.(name) && (isFresh || isSaved)) {
      return { entry, isSaved: true };
    }
    // The smallest step loses to any change that the node has missed (C5).
    if (isFresh && merged !== undefined) {
      return {
        entry: { ...entry, value: merged, version: version + 1 },
        isSaved: false,
      };
    }
    this.#warn(
      `Ignoring ${
        JSON.stringify(name)
      } in this node's ${part}, because the cluster's catalog may be newer than the file. Change it with a command`,
    );
    return { entry, isSaved: false };
  }

  /** The server has just read or written the file of a part, so that has the server's values. */
  noteFile(
    part: PartName,
    isApplied: (id: string) => boolean = () => true,
  ): void {
    const { file, valueOf, mayDiffer } = this.#parts[part];
    const values = new Map(file!.names().map((name) => [name, valueOf(name)]));
    const text = this.#textOf(part);
    // Every file from before a user's creation lacks that user, but a new ACL file means it.
    const absence = file!.isOnlyForPart?.() ? markOf(`\n${text}`) : "";
    this.#sources.set(part, { text, absence, values });
    for (const [id, { entry, isSaved }] of this.#copied) {
      if (entry.part !== part) continue;
      this.set(id, entry);
      this.#copied.get(id)!.isSaved =
        (isSaved || mayDiffer?.(entry.name) === true) &&
        isApplied(id) && valueOf(entry.name) !== entry.value;
    }
  }

  /** This node alone has changed an item. If its file says the same, that outlasts a restart. */
  noteOwn(id: string): void {
    const copied = this.#copied.get(id);
    if (copied === undefined || copied.isSaved) return;
    const { part, name, value } = copied.entry;
    const own = this.#parts[part].valueOf(name);
    copied.isSaved = own === copied.configured && own !== value;
    this.#isStale ||= copied.isSaved;
  }

  #textOf(part: PartName): string | undefined {
    const path = this.#parts[part].file!.path();
    try {
      return path === null ? undefined : fromBytes(this.#files.readFile(path));
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      return undefined;
    }
  }

  /** Returns no items if the copy is missing, corrupt or a stranger's. */
  #read(owner: Owner): CopyFile {
    const copy = readCopy(this.#files, this.#path);
    if (copy === undefined) {
      this.#warn(
        `Cannot read ${this.#path}; taking the catalog from the cluster`,
      );
    }
    // The node may have stopped just after it entered another cluster.
    return copy && (copy.cluster === owner.cluster || copy.node === owner.node)
      ? copy
      : { ...owner, items: [] };
  }

  /** Returns whether the disk has every entry. A failure is logged. */
  save(owner: Owner): boolean {
    if (!this.#isStale) return true;
    for (const [part, { text }] of this.#sources) {
      const arrived = this.#arrived.filter(({ entry }) => entry.part === part);
      if (arrived.length === 0 || this.#textOf(part) !== text) continue;
      for (const copied of arrived) copied.isEditable = true;
    }
    this.#arrived = [];
    try {
      const items = [...this.#copied].flatMap(([id, one]) =>
        this.#unsaved.has(id) ? [] : one
      );
      this.#bytes = items.reduce((sum, { entry }) => sum + bytesOf(entry), 0);
      writeCopy(this.#files, this.#path, { ...owner, items });
      this.#isStale = false;
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      this.#warn(
        `Cannot save the catalog to ${this.#path}: ${fileErrorText(error)}`,
      );
    }
    return !this.#isStale;
  }
}
