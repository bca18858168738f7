/**
 * A node's copy of the catalog, beside `cluster-config-file` (C2). Changes are appended to the
 * file, which is rewritten when it has doubled, so their average cost is constant.
 */

import { FileError, fileErrorText } from "../../../base/file_error.ts";
import type { Files } from "../../../base/interfaces.ts";
import { Deletions } from "../deletions.ts";
import {
  type CatalogEntry,
  FLUSH_ID,
  idOf,
  type Item,
  type PartName,
} from "../entries.ts";
import {
  appendToCopy,
  type Copied,
  type CopyFile,
  isVoid,
  readCopy,
  writeCopy,
} from "./copy_file.ts";

type Owner = Pick<CopyFile, "cluster" | "node">;

/** A small file may grow by so much before it is rewritten. */
const GROWTH_BYTES_MIN = 64 * 1024;

/** The newest entry that this node knows of each item, and its notes on the item, by ID. */
export class CatalogCopy {
  /** The highest version of any entry so far. */
  version = 0;
  /** The node has started without a copy of its own, and so could not find edits. */
  wasLost = false;
  readonly deletions: Deletions = new Deletions();
  /** The items that have `edits`, and those that have `isIgnored`. */
  readonly edited: Set<string> = new Set();
  readonly ignored: Set<string> = new Set();
  readonly #files: Files;
  readonly #path: string;
  readonly #warn: (message: string) => void;
  readonly #items = new Map<string, Copied>();
  /** The entries in the order of their first arrival, on which the pages of a pull rely. */
  readonly #entries = new Map<string, CatalogEntry>();
  readonly #byPart: Partial<Record<PartName, Map<string, CatalogEntry>>> = {};
  readonly #unsaved = new Map<string, Copied>();
  /** The bytes that may still be appended. After a start or a failure, the file's end may be torn. */
  #spareBytes = 0;
  #savedCluster: string | undefined = undefined;

  constructor(files: Files, path: string, warn: (message: string) => void) {
    this.#files = files;
    this.#path = path;
    this.#warn = warn;
  }

  get(id: string): CatalogEntry | undefined {
    return this.#entries.get(id);
  }

  all(): [id: string, entry: CatalogEntry][] {
    return [...this.#entries];
  }

  of(part: PartName): ReadonlyMap<string, CatalogEntry> {
    return this.#byPart[part] ?? new Map();
  }

  item(id: string): Copied | undefined {
    return this.#items.get(id);
  }

  items(): Copied[] {
    return [...this.#items.values()];
  }

  /** The value that this node's files give an item. */
  configuredOf(id: string): string | null {
    return this.#items.get(id)?.configured ?? null;
  }

  /** Replaces some fields of an item. */
  update(
    { part, name }: Pick<Item, "part" | "name">,
    fields: Partial<Copied>,
  ): void {
    const id = idOf({ part, name });
    const item = { part, name, ...this.#items.get(id), ...fields };
    this.#unsaved.set(id, item);
    if (isVoid(item)) this.#items.delete(id);
    else this.#items.set(id, item);
    this.edited[item.edits?.length ? "add" : "delete"](id);
    this.ignored[item.isIgnored ? "add" : "delete"](id);
    const [known, { entry }] = [this.get(id), item];
    if (entry === known) return;
    if (known?.value === null) this.deletions.remove(id, known.version);
    if (entry?.value === null && id !== FLUSH_ID) {
      this.deletions.add(id, entry.version);
    }
    for (const entries of [this.#entries, this.#byPart[part] ??= new Map()]) {
      if (entry === undefined) entries.delete(id);
      else entries.set(id, entry);
    }
    this.version = Math.max(this.version, entry?.version ?? 0);
  }

  /** Reads the file. The result has no items if that is missing, corrupt or a stranger's. */
  open(owner: Owner): CopyFile {
    const copy = readCopy(this.#files, this.#path);
    if (copy === undefined) {
      this.#warn(
        `Cannot read ${this.#path}; taking the catalog from the cluster`,
      );
    }
    // The node may have stopped just after it entered another cluster.
    if (!copy || copy.cluster !== owner.cluster && copy.node !== owner.node) {
      this.wasLost = true;
      return { ...owner, isPartial: true, items: [] };
    }
    for (const item of copy.items) this.update(item, item);
    return copy;
  }

  /** Returns whether the disk has every entry. A failure is logged. */
  save(owner: Owner): boolean {
    if (this.#unsaved.size === 0) return true;
    const [files, path] = [this.#files, this.#path];
    try {
      if (this.#spareBytes > 0 && owner.cluster === this.#savedCluster) {
        this.#spareBytes -= appendToCopy(files, path, [
          ...this.#unsaved.values(),
        ]);
      } else {
        const bytes = writeCopy(files, path, { ...owner, items: this.items() });
        this.#spareBytes = Math.max(bytes, GROWTH_BYTES_MIN);
        this.#savedCluster = owner.cluster;
      }
      this.#unsaved.clear();
      return true;
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      this.#spareBytes = 0;
      this.#warn(`Cannot save the catalog to ${path}: ${fileErrorText(error)}`);
      return false;
    }
  }
}
