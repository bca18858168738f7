/**
 * The write-ahead log of a shard's slots (S10). The store may lose changes of the cluster's
 * document, but a shard's record outlives that (R29). So the leader keeps in the record an
 * excerpt of the document, with every slot that the shard has given away or opened for
 * MIGRATE, and applies it wherever the document is older. The journal also names the slots
 * in which a migration may have left keys, which could else be taken for the only copy.
 *
 * Commands for a slot wait while the journal and the document disagree about it.
 */

import { parseSlots, slotsText } from "../../../base/slot_ranges.ts";
import { recordText } from "../../election/record.ts";
import { StoreError } from "../../metadata_store/store.ts";
import {
  type ClusterDocument,
  type DocumentEntry,
  documentText,
  parseWithContent,
} from "../../topology/document.ts";
import {
  excerpt,
  migrationTarget,
  newerSlots,
  NO_SLOTS,
  successor,
  withNewerSlots,
} from "../../topology/generations.ts";
import { newerFormatOf } from "../../topology/formats.ts";
import { shardKey } from "../../topology/store_keys.ts";
import type { Routing } from "../../node/routing.ts";
import type { ViewTracker } from "../../node/view_tracker.ts";
import type { LedShard, NodeShard } from "../../node/node_shard.ts";
import type { NodeHealth } from "../../node/node_health.ts";

/** Slots that leave the shard together, and the excerpt that says where they go. */
interface Departure {
  readonly slots: readonly number[];
  readonly entry: ClusterDocument;
  readonly isCopied: boolean;
}

/** A journal's text, its excerpt of the document, and the slots that it names as left over. */
interface ParsedJournal {
  readonly text: string;
  readonly journal: ClusterDocument;
  readonly leftOvers: ReadonlySet<number>;
}

/** Pause before another attempt, unless the store has changed. */
const RETRY_MS = 200;

/** Keeps the journal of the shard that this node leads, and the document, in step. */
export class SlotJournal {
  readonly #warn: (message: string) => void;
  readonly #tracker: ViewTracker;
  readonly #shard: NodeShard;
  readonly #health: NodeHealth;
  readonly #routing: Routing;
  readonly #onSettled: () => void;
  /** Shard and epoch of the leadership that the next three fields belong to. */
  #leadership: string | undefined = undefined;
  #departures: Departure[] = [];
  /** Whether each of these slots is to be named as left over. */
  readonly #marks = new Map<number, boolean>();
  /** The text that the record is to have, until it has it. */
  #requested: string | undefined = undefined;
  #parsed: ParsedJournal = {
    text: "",
    journal: NO_SLOTS,
    leftOvers: new Set(),
  };
  #held: readonly number[] = [];
  #release: (() => void) | undefined = undefined;
  #isApplying = false;
  #isSettled = true;
  #waiting: (() => void)[] = [];
  #timer: ReturnType<typeof setTimeout> | undefined = undefined;
  #isClosed = false;

  /** @param onSettled is called when the journal and the document agree again */
  constructor(
    warn: (message: string) => void,
    tracker: ViewTracker,
    shard: NodeShard,
    health: NodeHealth,
    routing: Routing,
    onSettled: () => void,
  ) {
    this.#warn = warn;
    this.#tracker = tracker;
    this.#shard = shard;
    this.#health = health;
    this.#routing = routing;
    this.#onSettled = onSettled;
  }

  /** Whether this node leads its shard, and so can write the journal. */
  get isLeading(): boolean {
    return this.#led !== undefined;
  }

  /** Whether the document has everything that the journal says, or is about to say. */
  get isSettled(): boolean {
    return this.#isSettled;
  }

  /** Slots in which the shard may hold keys that a migration has left. */
  get leftOvers(): ReadonlySet<number> {
    return this.#parse(this.#shard.journalText ?? "").leftOvers;
  }

  /** Adds slots to {@linkcode leftOvers} or removes them; resolves as `settled` does. */
  markLeftOvers(slots: readonly number[], isLeftOver: boolean): Promise<void> {
    const { leftOvers } = this;
    const isDone = this.#isSettled &&
      slots.every((slot) => leftOvers.has(slot) === isLeftOver);
    if (isDone || this.#led === undefined) return Promise.resolve();
    for (const slot of slots) this.#marks.set(slot, isLeftOver);
    this.follow();
    return this.settled();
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
   * @param isCopied their keys have been copied to the new owner, and are left over here
   */
  giveAway(
    before: ClusterDocument,
    after: ClusterDocument,
    slots: readonly number[],
    isCopied = false,
  ): Promise<void> {
    const entry = excerpt(successor(before, after), slots);
    this.#departures.push({ slots, entry, isCopied });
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
      this.#marks.clear();
      this.#requested = undefined;
    }
    if (led === undefined) return this.#settle();
    if (this.#requested === led.record.journal) this.#requested = undefined;
    const { journal } = this.#parse(led.record.journal ?? "");
    const unapplied = newerSlots(this.#tracker.view.document, journal);
    const unrecorded = this.#unrecordedMigrations(journal);
    const slots = [...unapplied, ...unrecorded];
    const isIdle =
      slots.length + this.#departures.length + this.#marks.size === 0;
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
    // A journal of a newer format must not be overwritten.
    if (this.#isClosed || this.#health.formatProblem) return undefined;
    const { led } = this.#shard;
    return led?.id === this.#tracker.view.myShard.id ? led : undefined;
  }

  #parse(text: string): ParsedJournal {
    if (text === this.#parsed.text) return this.#parsed;
    const { stored, content } = parseWithContent(text);
    const isOwnFormat = text !== "" && !newerFormatOf("journal", text);
    if (isOwnFormat && stored.kind === "damaged") {
      this.#warn(
        `Ignoring the corrupt slot journal in the shard's record: ${stored.problem}`,
      );
    }
    return this.#parsed = {
      text,
      journal: stored.kind === "document" ? stored.document : NO_SLOTS,
      leftOvers: new Set(parseSlots(String(content?.leftOvers ?? ""))),
    };
  }

  /** Slots of this shard that were opened for MIGRATE, or closed, without the journal. */
  #unrecordedMigrations(journal: ClusterDocument): number[] {
    const { document, myShard: { id, migrating } } = this.#tracker.view;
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
    this.#release = slots.length === 0 ? undefined : this.#routing.hold(slots);
    release?.();
  }

  #settle(): void {
    if (this.#isSettled) return;
    this.#isSettled = true;
    for (const resolve of this.#waiting.splice(0)) resolve();
    this.#onSettled();
    if (this.#isSettled) this.#hold([]);
  }

  /** Asks for a journal with the departures, and its other slots as the document has them. */
  #record(
    led: LedShard,
    journal: ClusterDocument,
    unrecorded: readonly number[],
  ): void {
    let { document } = this.#tracker.view;
    const slots = new Set([...newerSlots(NO_SLOTS, journal), ...unrecorded]);
    const leftOvers = new Set(this.leftOvers);
    for (const [slot, isLeftOver] of this.#marks) {
      if (isLeftOver) leftOvers.add(slot);
      else leftOvers.delete(slot);
    }
    this.#marks.clear();
    for (const departure of this.#departures.splice(0)) {
      const { entry, slots: leaving, isCopied } = departure;
      if (newerSlots(document, entry).length < leaving.length) continue;
      document = withNewerSlots(document, entry);
      for (const slot of leaving) {
        slots.add(slot);
        if (isCopied) leftOvers.add(slot);
      }
    }
    const text = documentText(excerpt(document, [...slots]), {
      leftOvers: slotsText([...leftOvers]),
    });
    if (text === led.record.journal) return this.#settle();
    this.#requested = text;
    led.writeJournal(text);
  }

  async #apply(led: LedShard, journal: ClusterDocument): Promise<void> {
    if (this.#isApplying) return;
    const { membership, mirror } = this.#tracker;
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
    { key, revision, document }: DocumentEntry,
    journal: ClusterDocument,
  ): Promise<boolean> {
    const value = documentText(successor(withNewerSlots(document, journal)));
    const { kind } = await this.#tracker.mirror.commit({
      conditions: [
        { key, revision },
        { key: shardKey(id), value: recordText(record) }, // R29
      ],
      changes: [{ key, value }],
    });
    return kind === "done";
  }
}
