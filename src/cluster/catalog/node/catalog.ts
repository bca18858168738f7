/**
 * The cluster's catalog: users, options, functions, scripts and search definitions. The store
 * and every node have an entry for each item that has been changed, and the higher version wins
 * wherever two entries meet. C1 to C6 are the rules of cluster-protocol.md and model/.
 */

import { assert } from "../../../base/assert.ts";
import { sleep, within } from "../../../base/sleep.ts";
import { Storage } from "../../../persistence/node/storage.ts";
import type { Scripting } from "../../../scripting/node/scripting.ts";
import type { Server } from "../../../server/server.ts";
import type { Links } from "../../bus/links.ts";
import { StoreError } from "../../metadata_store/store.ts";
import type { ViewTracker } from "../../node/view_tracker.ts";
import { optionsOf } from "../../options.ts";
import {
  batches,
  type CatalogEntry,
  FLUSH_ID,
  idOf,
  idOfKey,
  isCode,
  type Item,
  outranks,
  type PartName,
  SEARCH_ID,
  UNVERSIONED,
} from "../entries.ts";
import { CatalogCopy } from "./catalog_copy.ts";
import { CatalogPeers } from "./catalog_peers.ts";
import { CatalogStore, type Repair } from "./catalog_store.ts";
import { catalogPathOf } from "./copy_file.ts";
import { FileEdits } from "./file_edits.ts";
import {
  type CatalogDocument,
  type Parts,
  type PartsHost,
  partsOf,
} from "./parts.ts";

const POLL_MS = 10;
/** A repair waits so long, because the mirror may only be late. It doubles while repairs fail. */
const REPAIR_MS = 100;
const REPAIR_MS_MAX = 5000;
/** After so long, a change goes to the other nodes before the store has it. */
const WRITE_MS_MAX = 5000;
/** A client waits so long for the store. */
const STORE_MS_MAX = 15_000;
/** The distance between the versions of changes, which leaves room for those of C5. */
const STEP = 2 ** 10;
/** The distance that outranks what an absent node may have, and the store may have lost. */
const LEAP = 2 ** 30;

/** A change that a command has made on this node. */
export interface Change extends Item {
  /** Makes the value again if another change of the item has come first. */
  readonly redo?: ((value: string | null) => string | null) | undefined;
}

/** What the catalog uses of its server. */
type CatalogHost =
  & PartsHost
  & Pick<
    Server,
    "clock" | "files" | "get" | "log" | "replyGate" | "whenSettled"
  >;

/** What the catalog asks of its node. */
export interface CatalogNode {
  /** Whether the node has loaded its data since it started. */
  hasData(): boolean;
  /** Whether the node leads its shard, and may execute writes now. */
  mayWrite(): boolean;
  isStoreWritable(): boolean;
}

/** Merges entries from the store and other nodes, applies them, and adds this node's changes. */
export class Catalog {
  readonly store: CatalogStore;
  readonly peers: CatalogPeers;
  readonly copy: CatalogCopy;
  readonly edits: FileEdits;
  readonly parts: Parts;
  /** The libraries that the catalog has changed here, and no command since. */
  readonly adopted: Set<string> = new Set();
  /** Search sets it when it opens. */
  document: CatalogDocument | undefined = undefined;
  /** The cluster has slots. */
  isOn = false;
  /** It has read the store since it started, or has the entries of a node that has. */
  isCaughtUp = false;
  /** Called when it has applied entries. */
  onReady: () => void = () => {};
  readonly #server: CatalogHost;
  readonly #tracker: ViewTracker;
  readonly #node: CatalogNode;
  /** The items whose entries have not been applied. */
  readonly #pending = new Set<string>();
  /** The items for which the store may need a repair. */
  readonly #unchecked = new Set<string>();
  /** Those of them that have changed during the present wait, for which the mirror may be late. */
  readonly #recent = new Set<string>();
  /** The last change of each item that has been made here and has no entry yet. */
  readonly #changing = new Map<string, Change>();
  /** Entries that are merged when the data has been loaded. */
  readonly #deferred: CatalogEntry[] = [];
  #cluster: string;
  #hadSlots = false;
  #hasReadStore = false;
  #leapedTo = Infinity;
  /** The store has dropped the expired deletions below this version. */
  #sweptVersion = 0;
  #isWorkDue = false;
  #isRepairing = false;
  /** This node's changes get their entries one after another. */
  #writing: Promise<unknown> = Promise.resolve();
  #isClosed = false;

  constructor(
    server: CatalogHost,
    scripting: Scripting,
    tracker: ViewTracker,
    links: Links,
    node: CatalogNode,
  ) {
    const warn = (message: string): void => server.log.cluster.warning(message);
    const path = catalogPathOf(optionsOf(server).clusterConfigFile);
    this.#server = server;
    this.#tracker = tracker;
    this.#node = node;
    this.#cluster = tracker.membership.cluster;
    this.parts = partsOf(server, scripting, node.mayWrite, () => this.document);
    this.copy = new CatalogCopy(server.files, path, warn);
    this.edits = new FileEdits(this.copy, this.parts, warn);
    this.store = new CatalogStore(tracker.mirror, () => this.#cluster, warn);
    this.peers = new CatalogPeers(tracker, links, {
      cluster: () => this.#cluster,
      entries: () => this.isCaughtUp ? this.copy.all() : undefined,
      merge: (entry) => this.merge(entry),
      onPulled: () => this.isCaughtUp = true,
      whenKept: (entries) => this.#confirm(entries),
    });
    tracker.onKeys = (keys) => {
      if (!this.#hasReadStore) return;
      this.#mergeStored(
        keys.flatMap((key) => idOfKey(this.#cluster, key) ?? []),
      );
    };
  }

  /** Applies this node's copy, before the data is loaded and any client can connect. */
  start(): void {
    const { cluster, isPartial = false } = this.copy.open(this.#owner);
    this.#cluster = cluster;
    this.edits.find("users", isPartial);
    this.edits.find("options", isPartial);
    for (const [id] of this.copy.all()) {
      if (!this.copy.item(id)!.isSaved) this.#pending.add(id);
    }
    this.#work();
  }

  get #owner(): { cluster: string; node: string } {
    return { cluster: this.#cluster, node: this.#tracker.view.me };
  }

  close(): void {
    this.#isClosed = true;
  }

  entriesOf(part: PartName): CatalogEntry[] {
    return [...this.copy.of(part).values()];
  }

  /** Whether an entry waits to be applied. */
  get isBehind(): boolean {
    return this.#pending.size > 0;
  }

  /** Whether an item has an entry, and that is its latest change on this node. */
  isCurrent(id: string): boolean {
    return this.copy.get(id) !== undefined && !this.#pending.has(id) &&
      !this.#isChanging(id);
  }

  #isChanging(id: string): boolean {
    return this.#changing.has(id) ||
      id.startsWith("scripts/") && this.#changing.has(FLUSH_ID);
  }

  /** A command has changed an option for this node alone. */
  noteOwn(name: string): void {
    this.edits.noteOwn(idOf({ part: "options", name }));
    this.copy.save(this.#owner);
  }

  /** The server has just read or written the file of a part. */
  noteFile(
    part: PartName,
    source: "load" | "save",
    isInFile: (name: string) => boolean = () => true,
  ): void {
    this.edits.noteFile(part, source, (id) => this.isCurrent(id), isInFile);
    this.#shareEdits();
    this.copy.save(this.#owner);
  }

  /** Gives the edits of files their entries, once the node knows what it has missed (C6). */
  #shareEdits(): void {
    if (!this.#hasReadStore || this.copy.edited.size === 0) return;
    const changes: Change[] = [];
    for (const id of this.copy.edited) {
      const item = this.copy.item(id)!;
      const { affectsLoading, mayDiffer } = this.parts[item.part];
      if (this.#isChanging(id)) continue;
      if (!this.#node.hasData() && affectsLoading?.(item.name)) continue;
      if (item.entry === undefined || mayDiffer?.(item.name)) {
        if (this.#pending.has(id)) continue;
        this.edits.keepLocal(item);
        this.#workSoon();
      } else if (this.#node.isStoreWritable()) {
        changes.push({ ...item.entry, redo: (value) => value });
      }
    }
    for (const some of batches(changes)) {
      this.#record(some, () => WRITE_MS_MAX, true).then(() => this.#workSoon());
    }
  }

  // -------------------------------------------------------------------- merging

  /** To be called with each new view. */
  follow(): void {
    const { membership: { cluster }, mirror, view } = this.#tracker;
    const hasSlots = view.myShard.slotCount > 0;
    if (!this.#hasReadStore) this.#hadSlots = hasSlots;
    if (cluster !== this.#cluster && mirror.isRead) this.#enter(cluster);
    this.#hadSlots = hasSlots;
    this.isOn = view.shards.some(({ slotCount }) => slotCount > 0);
    if (this.#hasReadStore || !mirror.isRead) return;
    this.#hasReadStore = this.isCaughtUp = true;
    this.#mergeStored([
      ...this.store.ids(),
      ...this.copy.all().map(([id]) => id),
    ]);
    if (this.copy.wasLost) this.#reportDifferences();
    this.#shareEdits();
  }

  /** Without its copy, the node cannot tell an edit from a file that is older than a command. */
  #reportDifferences(): void {
    const { file, values } = this.#server.config;
    this.copy.wasLost = false;
    if (file !== null) this.edits.reportDifferences("options");
    if (file !== null || values.aclfile !== "") {
      this.edits.reportDifferences("users");
    }
    this.#workSoon();
  }

  /** A node with slots brings its entries along, unless the other cluster has its own. */
  #enter(cluster: string): void {
    this.#cluster = cluster;
    this.#hasReadStore = false;
    this.#deferred.length = this.#sweptVersion = 0;
    for (const [id, entry] of this.copy.all()) {
      const isBrought = this.#hadSlots && this.store.get(id) === null &&
        (entry.value ?? this.copy.configuredOf(id)) !== null;
      const { part, name } = entry;
      const { value } = this.edits.outcomeOf(id);
      if (isBrought) this.#take(id, { part, name, value, version: 0 });
      else this.#forget(id);
    }
    this.#workSoon();
  }

  #mergeStored(ids: readonly string[]): void {
    for (const id of ids) {
      const [stored, known] = [this.store.get(id), this.copy.get(id)];
      this.#check(id);
      if (!stored) continue;
      const isNew = stored.version === UNVERSIONED && !known;
      this.merge(isNew ? { ...stored, version: this.#nextVersion() } : stored);
    }
  }

  /** Takes an entry unless a newer one is known (C1). Every entry comes in through here. */
  merge(entry: CatalogEntry): void {
    const id = idOf(entry);
    if (!outranks(entry, this.copy.get(id)) || this.#isFlushed(entry)) return;
    if (
      !this.#node.hasData() &&
      this.parts[entry.part].affectsLoading?.(entry.name)
    ) {
      return void this.#deferred.push(entry);
    }
    this.#take(id, entry);
    this.#pending.add(id);
    this.#check(id);
    if (id === FLUSH_ID) this.applyAgain("scripts");
    this.#workSoon();
  }

  #take(id: string, entry: CatalogEntry): void {
    this.copy.update(entry, { ...this.edits.notesFor(id, entry), entry });
  }

  #isFlushed({ part, version }: CatalogEntry): boolean {
    return part === "scripts" &&
      version < (this.copy.get(FLUSH_ID)?.version ?? 0);
  }

  #forget(id: string): void {
    const { part, name } = this.copy.get(id)!;
    this.copy.update({ part, name }, { entry: undefined });
    this.edits.keepLocal({ part, name });
    this.#pending.delete(id);
    this.#check(id);
  }

  // ------------------------------------------------------------------- applying

  /** The server may lack entries of a part that it had, as a new leader may lack functions. */
  applyAgain(part: PartName): void {
    for (const [id, entry] of this.copy.of(part)) {
      if (this.#isFlushed(entry)) this.#forget(id);
      else this.#pending.add(id);
    }
    this.#workSoon();
  }

  /** Does what had to wait. */
  resume(): void {
    this.peers.pull();
    if (this.#node.hasData()) {
      for (const entry of this.#deferred.splice(0)) this.merge(entry);
      if (this.#hasReadStore) this.document?.offer();
    }
    this.#shareEdits();
    if (this.#pending.size === 0) return;
    if (this.#applicable().length > 0) this.#workSoon();
  }

  #applicable(): CatalogEntry[] {
    return [...this.#pending].filter((id) => !this.#isChanging(id))
      .map((id) => this.copy.get(id)!)
      .filter(({ part, name }) => this.parts[part].isReady?.(name) ?? true);
  }

  #workSoon(): void {
    if (this.#isWorkDue) return;
    this.#isWorkDue = true;
    queueMicrotask(() => this.#server.whenSettled(() => this.#work()));
  }

  #work(): void {
    this.#isWorkDue = false;
    if (this.#isClosed) return;
    // Deletions come first, since a function may have moved to another library.
    const entries = this.#applicable().sort((a, b) =>
      Number(a.value !== null) - Number(b.value !== null) ||
      a.version - b.version
    );
    for (const { part, name } of entries) {
      const { valueOf, apply } = this.parts[part];
      const id = idOf({ part, name });
      const { value } = this.edits.outcomeOf(id);
      this.#pending.delete(id);
      if (valueOf(name) === value) continue;
      if (part === "functions") this.adopted.add(name);
      const problem = apply(name, value);
      if (problem === undefined) continue;
      this.#server.log.cluster.warning(
        `Cannot apply ${
          JSON.stringify(name)
        } of the cluster's ${part}: ${problem}`,
      );
    }
    this.copy.save(this.#owner);
    this.onReady();
  }

  /** `#whenKept` for another node, whose `OK` to `appendonly yes` also speaks for this node's log. */
  async #confirm(entries: readonly CatalogEntry[]): Promise<boolean> {
    const isKept = await this.#whenKept(entries);
    const isAboutLog = entries.some(({ part, name }) =>
      part === "options" && name === "appendonly"
    );
    const problem = isAboutLog && await this.#server.get(Storage).whenLogged();
    if (problem) throw new Error(problem);
    return isKept;
  }

  /** Resolves when merged entries are in force, to whether they are also on disk (C2). */
  async #whenKept(entries: readonly CatalogEntry[]): Promise<boolean> {
    const { config, replyGate, whenSettled } = this.#server;
    const ids = entries.map(idOf);
    // An unchanged item keeps its entry, which this node may have failed to apply.
    for (const [at, { part }] of entries.entries()) {
      const mayBeKept = part !== "scripts" && part !== "search";
      if (mayBeKept && this.copy.get(ids[at])) this.#pending.add(ids[at]);
    }
    for (;; await sleep(POLL_MS)) {
      await new Promise<void>(whenSettled);
      this.#work();
      // A replica gets functions from its leader.
      const isWaiting = (id: string): boolean =>
        this.#pending.has(id) &&
        (this.#tracker.view.isMaster || this.#isChanging(id));
      if (this.#isClosed || !ids.some(isWaiting)) break;
    }
    if (entries.some(({ part }) => part === "options")) await config.settling;
    if (entries.some(({ part }) => part === "functions")) {
      await new Promise<void>((resolve) =>
        replyGate.whenCommitted(resolve, resolve)
      );
    }
    return !this.#isClosed && this.copy.save(this.#owner);
  }

  // -------------------------------------------------------- repairing the store

  /** Writes an item's entry to the store soon, unless the store has it by then (C1). */
  async #check(id: string): Promise<void> {
    this.#unchecked.add(id);
    this.#recent.add(id);
    if (this.#isRepairing) return;
    this.#isRepairing = true;
    for (let ms = REPAIR_MS; this.#unchecked.size > 0;) {
      this.#recent.clear();
      await sleep(ms);
      if (this.#isClosed) return;
      if (!this.#hasReadStore || !this.#node.isStoreWritable()) continue;
      const repairs: Repair[] = [];
      for (const one of [...this.#unchecked]) {
        const entry = this.#repairOf(one);
        if (entry === undefined) this.#unchecked.delete(one);
        else if (!this.#recent.has(one)) repairs.push([one, entry]);
      }
      const isDone = await this.store.repair(repairs);
      ms = isDone ? REPAIR_MS : Math.min(2 * ms, REPAIR_MS_MAX);
    }
    this.#isRepairing = false;
  }

  /** Returns undefined if the store needs no change, and null if it should drop its entry. */
  #repairOf(id: string): Repair[1] | undefined {
    const [stored, known] = [this.store.get(id), this.copy.get(id)];
    if (stored === undefined) return undefined;
    if (!known) return stored && this.#isFlushed(stored) ? null : undefined;
    if (stored !== null) return outranks(known, stored) ? known : undefined;
    return this.#isExpired(id, known.version) ? void this.#forget(id) : known;
  }

  /** Whether it is a deletion before the latest ones, and not of a user whom this node's files define. */
  #isExpired(id: string, version: number): boolean {
    return this.copy.deletions.isOld(id, version) &&
      this.copy.configuredOf(id) === null;
  }

  async #dropExpired(): Promise<void> {
    const old = this.copy.deletions.oldFrom(this.#sweptVersion);
    if (old.length === 0) return;
    const repairs = old.filter(({ id, version }) =>
      this.#isExpired(id, version) && this.store.get(id)
    )
      .map(({ id }): Repair => [id, null]);
    this.#sweptVersion = old.at(-1)!.version;
    if (!await this.store.repair(repairs)) this.#sweptVersion = 0;
  }

  // ------------------------------------------------------------------- changing

  /** A version above all that the store and the running nodes have (C3). */
  #nextVersion(): number {
    const { version } = this.copy;
    if (this.peers.hasPulledAll || version >= this.#leapedTo) {
      return version + STEP;
    }
    return this.#leapedTo = version + LEAP;
  }

  /**
   * Gives changes their entries, and resolves when the running nodes have those (C4). For
   * users and options it also waits for the store. The result is an error for the client.
   */
  async publish(changes: readonly Change[]): Promise<string | undefined> {
    const { clock } = this.#server;
    const startMs = clock.monotonicMs();
    const leftMs = (limitMs: number): number =>
      startMs + limitMs - clock.monotonicMs();
    const problems = await Promise.all(
      batches(changes).map(async (some) => {
        let { entries, isStored } = await this.#record(
          some,
          () => leftMs(WRITE_MS_MAX),
        );
        const silent = await this.#announce(entries);
        while (!isStored && !isCode(some[0])) {
          if (leftMs(STORE_MS_MAX) <= 0 || this.#isClosed) {
            return "ERR The change holds on this node, but the cluster store has not confirmed it. The other nodes get it when the store does";
          }
          await sleep(REPAIR_MS);
          const stored = entries.map((one) =>
            this.store.get(idOf(one)) ?? undefined
          );
          isStored = !entries.some((one, at) => outranks(one, stored[at]));
          // The higher entry may be an earlier change that this node had missed.
          if (
            isStored &&
            entries.some(({ value }, at) => value !== stored[at]!.value)
          ) {
            return "ERR Another change has replaced this one before the cluster store confirmed it";
          }
        }
        return silent &&
          `ERR The change is stored, but node ${silent} has not confirmed it`;
      }),
    );
    return problems.find((problem) => problem !== undefined);
  }

  /** Merges an entry for each change, after the store has taken it or has failed to. */
  #record(
    changes: readonly Change[],
    leftMs: () => number,
    isEdit = false,
  ): Promise<{ entries: CatalogEntry[]; isStored: boolean }> {
    const ids = changes.map(idOf);
    const bases = ids.map((id) => this.isCurrent(id) && this.copy.get(id));
    ids.forEach((id, at) => this.#changing.set(id, changes[at]));
    const commits: ((() => void) | undefined)[] = [];
    const entriesAt = (version: number | undefined): CatalogEntry[] =>
      changes.map(({ part, name, value, redo }, at) => {
        const known = this.copy.get(ids[at]);
        if (redo && known && (isEdit || known !== bases[at])) {
          value = redo(this.edits.outcomeOf(ids[at]).value);
        }
        const { entry, commit } = this.edits.draft(
          { part, name, value },
          version ?? (known?.version ?? 0) + 1,
          isEdit,
          redo !== undefined && redo(null) !== value,
        );
        commits[at] = commit;
        assert(outranks(entry, known), "a change has an old version");
        return entry;
      });
    const recording = this.#writing.then(async () => {
      let entries: CatalogEntry[] | undefined = undefined;
      let isStored: boolean | undefined = undefined;
      if (this.#hasReadStore && this.#node.isStoreWritable() && leftMs() > 0) {
        await this.peers.whenPulled();
        const write = async (): Promise<void> => {
          const same = !isEdit && await this.#unchanged(changes);
          if (same) return void (entries = same);
          await this.store.write(() =>
            isStored === undefined
              ? entries = entriesAt(isEdit ? undefined : this.#nextVersion())
              : []
          );
        };
        const writing = write().then(() => true, (error) => {
          if (!(error instanceof StoreError)) throw error;
          return false;
        });
        isStored = await within(writing, Math.max(leftMs(), 0), false);
      }
      // An edit holds on this node, and waits until the store is back.
      if (isEdit) entries ??= [];
      // C5. Code is acknowledged without the store, so it takes a whole step.
      entries ??= entriesAt(
        isCode(changes[0]) ? this.#nextVersion() : undefined,
      );
      for (const [at, entry] of entries.entries()) {
        this.merge(entry);
        commits[at]?.();
      }
      for (const [at, id] of ids.entries()) {
        if (this.#changing.get(id) === changes[at]) this.#changing.delete(id);
        // A second flush would drop the scripts that have been cached since.
        if (id === FLUSH_ID) this.#pending.delete(id);
      }
      return { entries, isStored: isStored === true };
    });
    this.#writing = recording;
    return recording;
  }

  /** The entries of items that a command has left as they are, as applications do at each start (C4). */
  async #unchanged(
    changes: readonly Change[],
  ): Promise<CatalogEntry[] | undefined> {
    if (!changes.every((one) => this.#repeatsEntry(one))) return undefined;
    // This node may have missed a change, and another may have one that the store lacks (C5).
    const [isLatest] = await Promise.all([
      isCode(changes[0]) || this.peers.pullAll(),
      ...changes.map((one) => this.store.refresh(idOf(one))),
    ]);
    const entries = changes.flatMap((one) => this.#storedAs(one) ?? []);
    const isSame = isLatest && entries.length === changes.length &&
      changes.every((one) => this.#repeatsEntry(one));
    return isSame ? entries : undefined;
  }

  /** Whether a new entry would say nothing that this node's present one does not. */
  #repeatsEntry({ part, name, value, redo }: Change): boolean {
    const { entry, edits = [], isIgnored } =
      this.copy.item(idOf({ part, name })) ?? {};
    if (entry?.value !== value) return false;
    if (isCode(entry)) return part === "functions";
    // A command also overrules edits of files (C6), and the values of single machines.
    const { fileVersion = entry.version, origin } = entry.history ?? {};
    const isDerived = redo !== undefined && redo(null) !== value;
    return fileVersion !== entry.version && edits.length === 0 && !isIgnored &&
      (isDerived || origin === undefined) &&
      !this.parts[part].mayDiffer?.(name);
  }

  /** The store's entry of an item, if it has this value and is the latest. */
  #storedAs(item: Item): CatalogEntry | undefined {
    const id = idOf(item);
    const [stored, known] = [this.store.get(id), this.copy.get(id)];
    return stored?.value === item.value && known && !outranks(known, stored)
      ? stored
      : undefined;
  }

  /**
   * Makes a change of the search definitions that takes effect only if the store takes it. `make` is called again if
   * another node was faster. Rejects with `StoreError`, and with what `make` throws.
   */
  async transact(make: () => Item): Promise<void> {
    let entries: CatalogEntry[] = [];
    await this.store.refresh(SEARCH_ID);
    await this.peers.whenPulled();
    await this.store.write(() => {
      const item = make();
      const same = this.#storedAs(item);
      entries = [same ?? { ...item, version: this.#nextVersion() }];
      return same ? [] : entries;
    });
    this.merge(entries[0]);
    await this.#announce(entries);
  }

  /** Resolves to a node that runs and has not confirmed the entries, if there is one. */
  async #announce(
    entries: readonly CatalogEntry[],
  ): Promise<string | undefined> {
    const [isKept, { isUnanimous, silent }] = await Promise.all([
      within(this.#whenKept(entries), STORE_MS_MAX, false),
      this.peers.announce(entries),
    ]);
    // No node is away, so none needs the old deletions.
    if (isKept && isUnanimous && entries.some(({ value }) => value === null)) {
      await within(this.#dropExpired(), WRITE_MS_MAX, undefined);
    }
    return silent;
  }
}
