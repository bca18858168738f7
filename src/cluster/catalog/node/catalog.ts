/**
 * The cluster's catalog (decision 0091): the users, options, functions and scripts that have
 * been changed through a forwarding port. Each is an entry of the cluster store with a version,
 * which a node applies once. What has no entry stays as each node has it.
 */

import { STORE_OPERATIONS_MAX } from "../../../base/limits.ts";
import { sleep } from "../../../base/sleep.ts";
import type { Server } from "../../../server/server.ts";
import type { Links } from "../../bus/links.ts";
import { type Entry, StoreError } from "../../metadata_store/store.ts";
import type { ViewKeeper } from "../../node/view_keeper.ts";
import { catalogPrefix } from "../../topology/store_keys.ts";
import {
  type CatalogEntry,
  ENTRY_BYTES_MAX,
  entryText,
  idOf,
  type Item,
  keyOf,
  parseEntry,
  PART_NAMES,
  type PartName,
} from "../entries.ts";
import { CatalogCopy, type Copied } from "./catalog_copy.ts";
import { CatalogStore, type Confirmation, formatsOf } from "./catalog_store.ts";
import { type Part, partsOf } from "./parts.ts";

/** Carries entries of the store, and is answered when the node has applied them. */
const CHANGED = "catalog-changed";
/** Asks for the users and options from a position on. */
const ENTRIES = "catalog-entries";
const RETRY_MS = 500;
const POLL_MS = 10;
const DELETIONS_MAX = 1000;

/** A change of an item. */
export interface Change extends Item {
  /** Makes the value anew if another node has changed the item at the same time. */
  readonly redo?: ((value: string | null) => string | null) | undefined;
}

/** A value of the catalog with its own key and format: the definitions of search indexes. */
export interface CatalogDocument {
  /** The cluster store has changed. */
  follow(): void;
  /** A client has flushed database 0 in all shards. Resolves when the document is empty too. */
  clear(): Promise<void>;
}

/** The newest entry that this node knows of an item. */
interface Known extends Copied {
  entry: CatalogEntry;
  configured: string | null;
  isSaved: boolean;
}

/** Keeps this node in step with the catalog, and writes changes to it. */
export class Catalog {
  readonly store: CatalogStore;
  readonly parts: Readonly<Record<PartName, Part>>;
  /** Search sets it when it opens. */
  document: CatalogDocument | undefined = undefined;
  /** Every node reads the catalog, and the cluster has slots. */
  isOn = false;
  /** It has read the store since it started, or has the entries of a node that has. */
  isCaughtUp = false;
  /** Called when it has caught up, and when the leader has all functions. */
  onReady: () => void = () => {};
  readonly #server: Server;
  readonly #keeper: ViewKeeper;
  readonly #links: Links;
  readonly #mayWrite: () => boolean;
  readonly #copy: CatalogCopy;
  readonly #known = new Map<string, Known>();
  /** The items whose entries have not been applied. */
  readonly #pending = new Set<string>();
  /** The values of users and options in this node's files. */
  readonly #configured = new Map<PartName, Map<string, string | null>>();
  /** Items whose files were edited while this node was down. */
  readonly #edited = new Set<string>();
  #cluster: string;
  #hadSlots = false;
  #hasReadStore = false;
  #isCopyStale = false;
  #isWorkDue = false;
  /** This node's changes go to the store one after another. */
  #writing: Promise<unknown> = Promise.resolve();
  #isClosed = false;

  /** @param mayWrite whether this node leads its shard, and may execute writes now */
  constructor(
    server: Server,
    keeper: ViewKeeper,
    links: Links,
    mayWrite: () => boolean,
  ) {
    this.#server = server;
    this.#keeper = keeper;
    this.#links = links;
    this.#mayWrite = mayWrite;
    this.store = new CatalogStore(keeper, links);
    this.parts = partsOf(server);
    this.#copy = new CatalogCopy(server);
    this.#cluster = keeper.membership.cluster;
    keeper.onKeys = (keys) => this.#takeKeys(keys);
    links.answer(CHANGED, (text) => this.#confirm(JSON.parse(text)));
    links.answer(ENTRIES, (text) => this.#entriesFrom(Number(text)));
  }

  /** Applies this node's copy, before any client can connect. */
  start(): void {
    for (const part of PART_NAMES) this.#readConfigured(part);
    for (const copied of this.#copy.read(this.#cluster)) {
      const { entry, configured, isSaved } = copied;
      const id = idOf(entry);
      const before = configured &&
        (this.parts[entry.part].normalize?.(entry.name, configured) ??
          configured);
      this.#known.set(id, { ...copied });
      if (this.#configuredOf(entry) !== before) this.#edited.add(id);
      else if (!isSaved) this.#pending.add(id);
    }
    this.#work();
  }

  close(): void {
    this.#isClosed = true;
  }

  /** The entries of a part that this node knows. */
  entriesOf(part: PartName): CatalogEntry[] {
    return [...this.#known.values()].map(({ entry }) => entry)
      .filter((entry) => entry.part === part);
  }

  /** Whether some entry has not been applied. */
  get isBehind(): boolean {
    return this.#pending.size > 0;
  }

  // ------------------------------------------------------------ this node's files

  #isConfigured({ part }: Pick<Item, "part">): boolean {
    return this.parts[part].names !== undefined;
  }

  #readConfigured(part: PartName): void {
    const { names, valueOf } = this.parts[part];
    if (names === undefined) return;
    const values = names().map((name) => [name, valueOf(name)] as const);
    this.#configured.set(part, new Map(values));
  }

  #configuredOf({ part, name }: Item): string | null {
    return this.#configured.get(part)?.get(name) ?? null;
  }

  /** A part has been written to this node's files, with whatever was changed here alone. */
  noteSaved(part: PartName): void {
    this.#readConfigured(part);
    for (const [id, known] of this.#known) {
      if (known.entry.part !== part) continue;
      known.configured = this.#configuredOf(known.entry);
      known.isSaved = !this.#pending.has(id);
      this.#isCopyStale = true;
    }
    this.#saveCopy();
  }

  #saveCopy(): void {
    if (!this.#isCopyStale) return;
    const copied = [...this.#known.values()]
      .filter(({ entry }) => this.#isConfigured(entry));
    this.#isCopyStale = !this.#copy.write(this.#cluster, copied);
  }

  // ------------------------------------------------------------------ following

  /** To be called with each new view. */
  follow(): void {
    const { membership: { cluster }, mirror, view } = this.#keeper;
    const isNew = cluster !== this.#cluster ||
      mirror.isRead && !this.#hasReadStore;
    if (cluster !== this.#cluster) this.#enter(cluster);
    this.#hadSlots = view.myShard.slotCount > 0;
    this.isOn = formatsOf(view).catalog >= 1 &&
      view.shards.some(({ slotCount }) => slotCount > 0);
    if (isNew && mirror.isRead) this.#takeAll();
    this.document?.follow();
  }

  /** A node with slots brings its entries along, unless the other cluster has its own. */
  #enter(cluster: string): void {
    this.#cluster = cluster;
    this.#isCopyStale ||= this.#known.size > 0;
    for (const [id, known] of this.#known) {
      if (this.#hadSlots) known.entry = { ...known.entry, version: 0 };
      else this.#forget(id);
    }
  }

  #takeAll(): void {
    const stored = this.#keeper.mirror.under(catalogPrefix(this.#cluster));
    const ids = [...this.#known.keys(), ...[...stored].map(([id]) => id)];
    this.#hasReadStore = true;
    for (const id of new Set(ids)) this.#takeStored(id);
    for (const id of [...this.#edited]) this.#publishEdit(id);
    this.#catchUp();
  }

  #catchUp(): void {
    this.#workWhenSettled();
    this.isCaughtUp = true;
    this.onReady();
  }

  #takeKeys(keys: readonly string[]): void {
    if (!this.#hasReadStore) return;
    const prefix = catalogPrefix(this.#cluster);
    const own = keys.filter((key) => key.startsWith(prefix));
    for (const key of own) this.#takeStored(key.slice(prefix.length));
    if (own.length > 0) this.#workWhenSettled();
  }

  #storedOf(id: string): CatalogEntry | undefined {
    const text = this.#keeper.mirror.get(keyOf(this.#cluster, id))?.value;
    return text === undefined ? undefined : parseEntry(text);
  }

  #takeStored(id: string): void {
    const stored = this.#storedOf(id);
    const known = this.#known.get(id);
    if (known !== undefined && this.#outranks(known, stored)) {
      this.#restore(id);
    } else if (stored !== undefined) this.#take(id, stored);
    else if (known?.entry.part === "users") this.#trimDeletions();
    else this.#forget(id);
  }

  /** The latest deletions stay known, in case the store is rolled back to before them. */
  #trimDeletions(): void {
    const deleted = [...this.#known].filter(([, { entry, configured }]) =>
      entry.value === null && configured === null
    ).sort(([, a], [, b]) => b.entry.version - a.entry.version);
    for (const [id] of deleted.slice(DELETIONS_MAX)) {
      if (!this.#pending.has(id) && !this.#storedOf(id)) this.#forget(id);
    }
  }

  /**
   * Whether the store has lost a user or an option. A deletion is kept only while some node's
   * files would bring the user back. Functions and scripts have other copies than the store's.
   */
  #outranks(known: Known, stored: CatalogEntry | undefined): boolean {
    const { entry, configured } = known;
    if (!this.#isConfigured(entry)) return false;
    return stored === undefined
      ? entry.value !== null || configured !== null
      : stored.version < entry.version;
  }

  #take(id: string, entry: CatalogEntry): void {
    const known = this.#known.get(id)?.entry;
    if (known?.version === entry.version && known.value === entry.value) return;
    const configured = this.#configuredOf(entry);
    this.#known.set(id, { entry, configured, isSaved: false });
    this.#pending.add(id);
    this.#edited.delete(id);
    this.#isCopyStale ||= this.#isConfigured(entry);
  }

  #forget(id: string): void {
    const entry = this.#known.get(id)?.entry;
    if (entry === undefined) return;
    this.#pending.delete(id);
    this.#known.delete(id);
    this.#edited.delete(id);
    this.#isCopyStale ||= this.#isConfigured(entry);
  }

  /** A new leader's data may lack changes of functions, even those that it has applied before. */
  noteLead(): void {
    for (const [id, { entry }] of this.#known) {
      if (entry.part === "functions") this.#pending.add(id);
    }
    this.#workWhenSettled();
  }

  /** Applies what had to wait. */
  resume(): void {
    if (this.isBehind && this.#mayWrite()) this.#workWhenSettled();
  }

  #workWhenSettled(): void {
    if (this.#isWorkDue) return;
    this.#isWorkDue = true;
    queueMicrotask(() => this.#server.whenSettled(() => this.#work()));
  }

  #work(): void {
    this.#isWorkDue = false;
    if (this.#isClosed) return;
    // Deletions first, since a function may have moved to another library.
    const entries = [...this.#pending].map((id) => this.#known.get(id)!.entry)
      .filter(({ part }) => part !== "functions" || this.#mayWrite())
      .sort((a, b) => Number(a.value !== null) - Number(b.value !== null));
    for (const entry of entries) {
      this.#pending.delete(idOf(entry));
      this.#apply(entry);
    }
    this.#saveCopy();
    this.onReady();
  }

  #apply({ part, name, value }: Item): void {
    const { valueOf, apply } = this.parts[part];
    const problem = valueOf(name) === value ? undefined : apply(name, value);
    if (problem === undefined) return;
    this.#server.log.cluster.warning(
      `Cannot apply ${
        JSON.stringify(name)
      } of the cluster's ${part}: ${problem}`,
    );
  }

  // ---------------------------------------------------------------- other nodes

  /** A node that cannot read the store takes the users and options of one that has caught up. */
  async askForEntries(node: string): Promise<void> {
    for (let from = 0; !this.isCaughtUp && !this.#isClosed;) {
      const text = await this.#links.ask(node, ENTRIES, String(from))
        .catch(() => undefined);
      if (text === undefined) return;
      if (text === "") {
        await sleep(RETRY_MS);
        continue;
      }
      const [cluster, ...texts]: string[] = JSON.parse(text);
      if (cluster !== this.#cluster) return;
      for (const entry of texts.flatMap((one) => parseEntry(one) ?? [])) {
        const version = this.#known.get(idOf(entry))?.entry.version ?? -1;
        if (entry.version > version) this.#take(idOf(entry), entry);
      }
      if (texts.length === 0) this.#catchUp();
      from += texts.length;
    }
  }

  #entriesFrom(position: number): string {
    if (!this.isCaughtUp) return "";
    const all = [...this.entriesOf("users"), ...this.entriesOf("options")];
    const texts = all.slice(position).map(entryText);
    return JSON.stringify([this.#cluster, ...firstBatch(texts, (one) => one)]);
  }

  /** Answers with an empty text if this node's copy has the entries too. */
  async #confirm(entries: readonly Entry[]): Promise<string> {
    const { mirror } = this.#keeper;
    this.#keeper.catchUp();
    const prefix = catalogPrefix(this.#cluster);
    const ids: string[] = [];
    for (const stored of entries) {
      if (!stored.key.startsWith(prefix)) throw new Error("another cluster");
      const id = stored.key.slice(prefix.length);
      mirror.note(stored);
      this.#takeStored(id);
      ids.push(id);
      // A direct client may have flushed a script that is loaded again.
      if (this.#known.get(id)?.entry.part === "scripts") this.#pending.add(id);
    }
    await this.#whenApplied(ids);
    return this.#isCopyStale ? "unsaved" : "";
  }

  async #whenApplied(ids: readonly string[]): Promise<void> {
    const { replyGate, whenSettled } = this.#server;
    for (;;) {
      await new Promise<void>(whenSettled);
      this.#work();
      // A replica gets functions from its leader.
      const isDone = !this.#keeper.view.isMaster || this.#isClosed ||
        !ids.some((id) => this.#pending.has(id));
      if (isDone) break;
      await sleep(POLL_MS);
    }
    if (!ids.some((id) => id.startsWith("functions/"))) return;
    await new Promise<void>((resolve) =>
      replyGate.whenCommitted(resolve, resolve)
    );
  }

  // ------------------------------------------------------------------- changing

  /** Whether the store takes an item. */
  static fits(item: Item): boolean {
    return entryText({ ...item, version: 0 }).length <= ENTRY_BYTES_MAX;
  }

  /**
   * Writes changes, and resolves to the node that runs and has not confirmed them, if any.
   * While the store is unreachable, that does not happen.
   * @param isWanted is asked before each try
   */
  async publish(
    changes: readonly Change[],
    isWanted: () => boolean = () => true,
  ): Promise<string | undefined> {
    const bases = new Map(changes.map((change) => [
      change,
      this.#known.get(idOf(change))?.entry.version,
    ]));
    let silent: string | undefined = undefined;
    for (let rest = changes; rest.length > 0;) {
      const some = firstBatch(rest, ({ value }) => JSON.stringify(value));
      rest = rest.slice(some.length);
      await this.#write(() =>
        isWanted()
          ? some.flatMap((one) => this.#entryOf(one, bases.get(one)) ?? [])
          : []
      );
      const confirmation = await this.#announce(some.map(idOf));
      silent ??= confirmation.silent;
      // A node whose files define the user writes the entry back.
      const deleted = some.filter(({ part, value }) =>
        part === "users" && value === null
      );
      if (confirmation.isUnanimous) this.withdraw(deleted);
    }
    return silent;
  }

  /** Undefined if the store needs no change. */
  #entryOf(change: Change, base: number | undefined): CatalogEntry | undefined {
    const { part, name, redo } = change;
    const stored = this.#storedOf(idOf(change));
    if (part === "scripts" && stored !== undefined) return undefined;
    const isOvertaken = stored !== undefined && stored.version !== base;
    const value = isOvertaken && redo ? redo(stored.value) : change.value;
    return { part, name, value, version: this.#versionAfter(stored, base) };
  }

  /** A hybrid logical clock, so that an item that is made again outranks its forgotten deletion. */
  #versionAfter(stored: CatalogEntry | undefined, known = 0): number {
    const nowMs = this.#server.clock.nowMs();
    return Math.max((stored?.version ?? 0) + 1, known + 1, nowMs);
  }

  async #announce(ids: readonly string[]): Promise<Confirmation> {
    const entries = ids.flatMap((id) =>
      this.#keeper.mirror.get(keyOf(this.#cluster, id)) ?? []
    );
    const [own, { isUnanimous, silent }] = await Promise.all([
      this.#confirm(entries),
      this.store.confirm(CHANGED, JSON.stringify(entries)),
    ]);
    return { isUnanimous: isUnanimous && own === "", silent };
  }

  /** Takes items out of the catalog, unless they have got other values. The nodes keep what they have. */
  withdraw(items: readonly Item[]): Promise<unknown> {
    const writes: Promise<void>[] = [];
    for (let at = 0; at < items.length; at += STORE_OPERATIONS_MAX) {
      const some = items.slice(at, at + STORE_OPERATIONS_MAX);
      writes.push(
        this.#swap(() =>
          some.filter((item) =>
            this.#storedOf(idOf(item))?.value === item.value
          )
            .map((item) => ({
              key: keyOf(this.#cluster, idOf(item)),
              value: null,
            }))
        ),
      );
    }
    return Promise.all(writes);
  }

  #restore(id: string): void {
    this.#write(() => {
      const known = this.#known.get(id);
      if (!known || !this.#outranks(known, this.#storedOf(id))) return [];
      return [known.entry];
    });
  }

  /** An edit of this node's files is a change like any other, unless the entry has changed since. */
  #publishEdit(id: string): void {
    const { entry } = this.#known.get(id)!;
    const value = this.#configuredOf(entry);
    this.#write(() => {
      const stored = this.#storedOf(id);
      if (!this.#edited.has(id)) return [];
      const version = this.#versionAfter(stored, entry.version);
      return [{ ...entry, value, version }];
    });
  }

  #write(entries: () => readonly CatalogEntry[]): Promise<void> {
    return this.#swap(() =>
      entries().map((entry) => ({
        key: keyOf(this.#cluster, idOf(entry)),
        value: entryText(entry),
      }))
    );
  }

  #swap(edit: Parameters<CatalogStore["update"]>[0]): Promise<void> {
    const writing = this.#writing.then(async () => {
      while (!this.#isClosed) {
        try {
          return void await this.store.update(edit);
        } catch (error) {
          if (!(error instanceof StoreError)) throw error;
        }
        await sleep(RETRY_MS);
      }
    });
    return this.#writing = writing;
  }
}

/** The first items, as many as fit one request to the store, and at least one. */
function firstBatch<One>(
  items: readonly One[],
  textOf: (item: One) => string,
): readonly One[] {
  let bytes = 0;
  const end = items.findIndex((item, at) =>
    (bytes += textOf(item).length) > ENTRY_BYTES_MAX && at > 0 ||
    at === STORE_OPERATIONS_MAX
  );
  return end < 0 ? items : items.slice(0, end);
}
