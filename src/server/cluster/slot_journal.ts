/**
 * The write-ahead log of a shard's slots (S10). The store may lose changes of the cluster's
 * document, but a shard's record outlives that (R29). So the leader keeps in the record an
 * excerpt of the document, with every slot that the shard has given away or opened for
 * MIGRATE, and applies it wherever the document is older.
 *
 * Commands for a slot wait while the journal and the document disagree about it.
 */

import { recordText, type ShardState } from "../../cluster/shard/record.ts";
import { StoreError } from "../../cluster/store/store.ts";
import {
  type ClusterDocument,
  documentText,
  parseDocument,
} from "../../cluster/topology/document.ts";
import {
  excerpt,
  migrationTarget,
  newerSlots,
  NO_SLOTS,
  successor,
  withNewerSlots,
} from "../../cluster/topology/generations.ts";
import { hasJournal } from "../../cluster/topology/node_facts.ts";
import { shardKey } from "../../cluster/topology/store_keys.ts";
import type { ClusterView } from "../../cluster/topology/view.ts";
import type { Logs } from "../../observability/log.ts";
import type { StoredDocument } from "./membership.ts";
import type { StoreMirror, Swap } from "./store_mirror.ts";

/** The shard that a node leads. */
export interface LedShard {
  readonly id: string;
  /** As this node has it on disk. */
  readonly record: ShardState;
  /** Asks for a change of the record, until it is made or the leadership ends. */
  writeJournal(text: string): void;
}

/** Dependencies of {@linkcode SlotJournal}. */
export interface SlotJournalParts {
  readonly log: Logs;
  readonly mirror: StoreMirror;
  readonly membership: { readonly stored: StoredDocument | undefined };
  view(): ClusterView;
  /** Undefined unless this node leads. */
  led(): LedShard | undefined;
  /** Commands for these slots wait until the function that is returned is called. */
  hold(slots: readonly number[]): () => void;
  /** The change that marks the keys of these slots for deletion, if it has any to mark. */
  leftOversWith(slots: readonly number[]): Swap | undefined;
  /** The journal and the document agree again. */
  onSettled(): void;
}

/** Slots that leave the shard together, and the excerpt that says where they go. */
interface Departure {
  readonly slots: readonly number[];
  readonly entry: ClusterDocument;
}

/** Pause before another attempt, unless the store has changed. */
const RETRY_MS = 200;

/** Keeps the journal of the shard that this node leads, and the document, in step. */
export class SlotJournal {
  readonly #parts: SlotJournalParts;
  /** Shard and epoch of the leadership that the next two fields belong to. */
  #leadership: string | undefined = undefined;
  #departures: Departure[] = [];
  /** The text that the record is to have, until it has it. */
  #requested: string | undefined = undefined;
  #parsed = { text: "", journal: NO_SLOTS };
  #held: readonly number[] = [];
  #release: (() => void) | undefined = undefined;
  #isApplying = false;
  #isSettled = true;
  #waiting: (() => void)[] = [];
  #timer: ReturnType<typeof setTimeout> | undefined = undefined;
  #isClosed = false;

  constructor(parts: SlotJournalParts) {
    this.#parts = parts;
  }

  /** Whether this node leads, and no node of the cluster is of a release without journals. */
  get isInUse(): boolean {
    const { nodes } = this.#parts.view();
    return this.#led !== undefined &&
      [...nodes.values()].every(({ facts }) => hasJournal(facts));
  }

  /** Whether the document has everything that the journal says, or is about to say. */
  get isSettled(): boolean {
    return this.#isSettled;
  }

  /** Resolves when it is settled, which it is when the leadership ends. */
  settled(): Promise<void> {
    if (this.#isSettled) return Promise.resolve();
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  /**
   * Gives slots of this shard the owners that they have in `after`, through the journal.
   * That cannot be called off. When it resolves, the document shows the outcome: nothing
   * has changed if another change of these slots came first, or the leadership has ended.
   */
  giveAway(
    before: ClusterDocument,
    after: ClusterDocument,
    slots: readonly number[],
  ): Promise<void> {
    const entry = excerpt(successor(before, after), slots);
    this.#departures.push({ slots, entry });
    this.follow();
    return this.settled();
  }

  /** To be called when the view, the record or the leadership has changed. */
  follow(): void {
    const led = this.#led;
    const leadership = led && `${led.id} ${led.record.epoch}`;
    if (leadership !== this.#leadership) {
      this.#leadership = leadership;
      this.#departures = [];
      this.#requested = undefined;
    }
    if (led === undefined) return this.#settle();
    if (this.#requested === led.record.journal) this.#requested = undefined;
    const journal = this.#parse(led.record.journal ?? "");
    const unapplied = newerSlots(this.#parts.view().document, journal);
    const unrecorded = this.isInUse ? this.#unrecordedMigrations(journal) : [];
    const slots = [...unapplied, ...unrecorded];
    const isIdle = slots.length === 0 && this.#departures.length === 0;
    if (isIdle && this.#requested === undefined) return this.#settle();
    this.#isSettled = false;
    this.#hold(slots);
    if (unapplied.length > 0) this.#apply(led, journal);
    else if (this.#requested === undefined) {
      this.#record(led, journal, unrecorded);
    }
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
  }

  /** A leader that is leaving its shard has no slots. */
  get #led(): LedShard | undefined {
    const led = this.#isClosed ? undefined : this.#parts.led();
    return led?.id === this.#parts.view().myShard.id ? led : undefined;
  }

  #parse(text: string): ClusterDocument {
    if (text === this.#parsed.text) return this.#parsed.journal;
    const stored = parseDocument(text);
    if (text !== "" && stored.kind === "damaged") {
      this.#parts.log.cluster.warning(
        `Ignoring the corrupt slot journal in the shard's record: ${stored.problem}`,
      );
    }
    const journal = stored.kind === "document" ? stored.document : NO_SLOTS;
    this.#parsed = { text, journal };
    return journal;
  }

  /** Slots of this shard that were opened for MIGRATE, or closed, without the journal. */
  #unrecordedMigrations(journal: ClusterDocument): number[] {
    const { document, myShard: { id, migrating } } = this.#parts.view();
    const recorded = journal.shards.get(id)?.migrating.keys() ?? [];
    return [...new Set([...migrating.keys(), ...recorded])].filter((slot) =>
      document.owners[slot] === id &&
      migrationTarget(document, slot) !== migrationTarget(journal, slot)
    );
  }

  #hold(slots: readonly number[]): void {
    const isSame = slots.length === this.#held.length &&
      slots.every((slot, index) => slot === this.#held[index]);
    if (isSame) return;
    const release = this.#release;
    this.#held = slots;
    this.#release = slots.length === 0 ? undefined : this.#parts.hold(slots);
    release?.();
  }

  #settle(): void {
    if (this.#isSettled) return;
    this.#isSettled = true;
    for (const resolve of this.#waiting.splice(0)) resolve();
    this.#parts.onSettled();
    if (this.#isSettled) this.#hold([]);
  }

  /** Asks for a journal with the departures, and its other slots as the document has them. */
  #record(
    led: LedShard,
    journal: ClusterDocument,
    unrecorded: readonly number[],
  ): void {
    let { document } = this.#parts.view();
    const slots = new Set([...newerSlots(NO_SLOTS, journal), ...unrecorded]);
    for (const { entry, slots: leaving } of this.#departures.splice(0)) {
      if (newerSlots(document, entry).length < leaving.length) continue;
      document = withNewerSlots(document, entry);
      for (const slot of leaving) slots.add(slot);
    }
    const text = documentText(excerpt(document, [...slots]));
    if (text === led.record.journal) return this.#settle();
    this.#requested = text;
    led.writeJournal(text);
  }

  async #apply(led: LedShard, journal: ClusterDocument): Promise<void> {
    if (this.#isApplying) return;
    const { membership, mirror } = this.#parts;
    const { stored } = membership;
    // The document is being put back; a new view follows.
    if (stored === undefined) return;
    this.#isApplying = true;
    clearTimeout(this.#timer);
    try {
      if (!await this.#commit(led, stored, journal)) await mirror.refresh();
    } catch (error) {
      if (!(error instanceof StoreError)) throw error;
    } finally {
      this.#isApplying = false;
    }
    if (this.#isSettled || this.#isClosed) return;
    const hasChanged = membership.stored?.revision !== stored.revision ||
      this.#led?.record !== led.record;
    if (hasChanged) this.follow();
    else this.#timer = setTimeout(() => this.follow(), RETRY_MS);
  }

  /** Whether the store has taken the document with the journal's slots. */
  async #commit(
    { id, record }: LedShard,
    { key, revision, document }: StoredDocument,
    journal: ClusterDocument,
  ): Promise<boolean> {
    const { leftOversWith, mirror } = this.#parts;
    const value = documentText(successor(withNewerSlots(document, journal)));
    const left = leftOversWith(
      newerSlots(document, journal)
        .filter((slot) => (journal.owners[slot] ?? id) !== id),
    );
    const swaps = [{ key, revision, value }, ...left ? [left] : []];
    const { kind } = await mirror.commit({
      conditions: [
        ...swaps.map(({ key, revision }) => ({ key, revision })),
        { key: shardKey(id), value: recordText(record) }, // R29
      ],
      changes: swaps.map(({ key, value }) => ({ key, value })),
    });
    return kind === "done";
  }
}
