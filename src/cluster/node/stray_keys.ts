/**
 * Keys of slots that are not the node's own. It finds some when it starts, or has them
 * left when another node claims their slot. Those that nobody asks for are deleted.
 */

import type { Clock } from "../../base/interfaces.ts";
import type { ClusterRequest } from "../topology/changes.ts";
import type { TrimFigures } from "../topology/texts.ts";
import { type ClusterView, isElsewhere } from "../topology/view.ts";
import type { Config } from "../../config/mod.ts";
import type { SlotRemoval } from "../../keyspace/mod.ts";
import type { Logs } from "../../monitoring/log/log.ts";
import type { Answer } from "./changes.ts";
import type { NodeSlotKeys } from "./slot_keys.ts";

/** Parts of the server that stray keys concern. */
export interface StrayKeysParts {
  readonly clock: Clock;
  readonly config: Config;
  readonly log: Logs;
  readonly keys: NodeSlotKeys;
  readonly effects: { close(isTransaction: boolean): void };
  readonly whenSettled: (callback: () => void) => void;
  readonly settleTouched: () => void;
  readonly view: () => ClusterView;
  /** Whether this node leads its shard: then its data are the shard's. */
  readonly leads: () => boolean;
  readonly change: (request: ClusterRequest) => Promise<Answer>;
  /** Slots of which some keys may be left over from a move; undefined: nobody knows yet. */
  readonly leftOvers: () => ReadonlySet<number> | undefined;
  /** Whether keys of a slot come here in one step. */
  readonly isArriving: (slot: number) => boolean;
  /** Calls `remove` as the owners of the slots allow it; resolves when that is over (S11). */
  readonly removeIfPermitted: (slots: readonly number[]) => Promise<unknown>;
  /** Nothing is left of slots, unless they are the node's own. */
  readonly onRemoved: (slots: readonly number[]) => void;
}

const RETRY_MS = 1000;
/** Pause before another look whether this node leads. */
const LEAD_MS = 20;
/**
 * Time in which a tool that has had a slot claimed can open it here, to move the keys
 * (`CLUSTER SETSLOT IMPORTING`). Redis leaves about as much, by the pace of its gossip.
 */
const GRACE_MS = 2000;
/** Time for which keys are removed before others have their turn. */
const SLICE_MS = 1;

/** A slot whose keys go, and whoever waits for that. */
interface Due {
  readonly slot: number;
  readonly onEmpty?: () => void;
}

/** See the top of the file. */
export class StrayKeys {
  readonly #parts: StrayKeysParts;
  #hasLoaded = false;
  /** It is known what the keys are worth that were there when the server started. */
  #isAdopted = false;
  #isClosed = false;
  /** Slots that others have claimed a short while ago. */
  readonly #lost = new Set<number>();
  /** Slots whose keys go next, the removal of the first one, and keys removed so far. */
  #due: Due[] = [];
  #removal: SlotRemoval | undefined = undefined;
  #removed = 0;
  /** Times that the queue was emptied and keys were removed. */
  #completedJobs = 0;
  #timer: ReturnType<typeof setTimeout> | undefined = undefined;
  #graceTimer: ReturnType<typeof setTimeout> | undefined = undefined;

  constructor(parts: StrayKeysParts) {
    this.#parts = parts;
  }

  /**
   * To be called when the server has loaded its data. If they are those of its shard,
   * slots of keys that nobody has become the node's. Those of others are open, so that
   * tools find the keys, or go if they are left over from a move.
   */
  async adopt(): Promise<void> {
    this.#hasLoaded = true;
    const { leads, view } = this.#parts;
    const loaded = this.#slotsWithKeys();
    while (loaded.length > 0 && view().isMaster && !this.#isClosed) {
      if (leads() && await this.#adoptSome(loaded)) break;
      const pauseMs = leads() ? RETRY_MS : LEAD_MS;
      await new Promise((resolve) => setTimeout(resolve, pauseMs));
    }
    this.#isAdopted = true;
    this.removeAll();
  }

  /** False if the store could not be asked. */
  async #adoptSome(loaded: readonly number[]): Promise<boolean> {
    const { change, leftOvers, log, view } = this.#parts;
    const left = leftOvers();
    if (left === undefined) return false;
    const slots = loaded.filter((slot) => !left.has(slot));
    if (slots.length === 0) return true;
    const { owners } = view().document;
    const free = slots.filter((slot) => owners[slot] === undefined);
    const result = await change({ kind: "keep keys", slots });
    if ("error" in result) return false;
    if (free.length > 0) {
      log.cluster.notice(
        `I have keys for ${free.length} unassigned slots. Taking responsibility for them.`,
      );
    }
    const foreign = slots.filter((slot) =>
      owners[slot] !== undefined && owners[slot] !== view().myShard.id
    );
    if (foreign.length > 0) {
      log.cluster.warning(
        `This node holds keys in ${foreign.length} slots of other shards, such as slot ${
          foreign[0]
        }, and clients cannot see them. The slots are marked as importing: redis-cli --cluster fix moves the keys to their owners`,
      );
    }
    return true;
  }

  #slotsWithKeys(): number[] {
    const counts = this.#parts.keys.countAll();
    const slots: number[] = [];
    for (let slot = 0; slot < counts.length; slot++) {
      if (counts[slot] > 0) slots.push(slot);
    }
    return slots;
  }

  /** Removes the keys of slots that are other shards'; resolves when there are none. */
  remove(slots: readonly number[]): Promise<void> {
    if (slots.length === 0) return Promise.resolve();
    return new Promise((onEmpty) => {
      const last = slots.length - 1;
      this.#due.push(
        ...slots.map((slot, index) =>
          index === last ? { slot, onEmpty } : { slot }
        ),
      );
      this.#timer ??= setTimeout(() => this.#removeOn(), 0);
    });
  }

  /**
   * To be called when this node begins to lead its shard, which may have lost slots before.
   * Keys that no move has left over may be all that there is of them: somebody has moved
   * them one by one, and stopped half-way.
   */
  async removeAll(): Promise<void> {
    // Those that were there when the server started are looked at one by one.
    if (!this.#isAdopted || this.#isClosed) return;
    const { isArriving, leads, onRemoved, view } = this.#parts;
    const slots = this.#slotsWithKeys().filter((slot) =>
      !isArriving(slot) && isElsewhere(view(), slot)
    );
    while (slots.length > 0 && !await this.#adoptSome(slots)) {
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
      if (!leads() || this.#isClosed) return;
    }
    // Some may have begun to come here meanwhile.
    await this.#parts.removeIfPermitted(
      slots.filter((slot) => !isArriving(slot)),
    );
    onRemoved(slots);
  }

  /** Progress of the removals, for CLUSTER INFO. */
  get figures(): TrimFigures {
    const view = this.#parts.view();
    const trimmed = this.#removed + (this.#removal?.removed ?? 0);
    let keys = trimmed;
    for (const slot of new Set(this.#due.map(({ slot }) => slot))) {
      if (isElsewhere(view, slot)) keys += this.#parts.keys.countStored(slot);
    }
    return { keys, trimmed, completedJobs: this.#completedJobs };
  }

  /** Notes slots that were the node's until now. */
  follow(view: ClusterView, before: ClusterView): void {
    // Keys that are loaded later are looked at then.
    if (!this.#hasLoaded) return;
    const isSame = view.document.owners === before.document.owners &&
      view.myShard.id === before.myShard.id;
    if (isSame) return;
    for (const { first, last } of before.myShard.slots) {
      for (let slot = first; slot <= last; slot++) {
        if (isElsewhere(view, slot)) this.#lost.add(slot);
      }
    }
    if (this.#lost.size > 0) this.#removeLater();
  }

  #removeLater(): void {
    this.#graceTimer ??= setTimeout(() => {
      const lost = [...this.#lost];
      this.#lost.clear();
      this.#graceTimer = setTimeout(() => {
        this.#graceTimer = undefined;
        // Some may be on their way back.
        this.#parts.removeIfPermitted(
          lost.filter((slot) => !this.#parts.isArriving(slot)),
        );
        if (this.#lost.size > 0) this.#removeLater();
      }, GRACE_MS / 2);
    }, GRACE_MS / 2);
  }

  #removeOn(): void {
    this.#parts.whenSettled(() => this.#removeSome());
  }

  /** Removes keys for a moment, and goes on later if there are more. */
  #removeSome(): void {
    const { clock, config, effects, keys, log, settleTouched } = this.#parts;
    const endMs = clock.monotonicMs() + SLICE_MS;
    const isTimeUp = () => clock.monotonicMs() >= endMs;
    const isLazy = config.values.lazyfreeLazyServerDel;
    while (this.#due.length > 0 && !isTimeUp()) {
      const [{ onEmpty, slot }] = this.#due;
      const view = this.#parts.view();
      if (this.#parts.leads() && isElsewhere(view, slot)) {
        this.#removal ??= keys.removal(slot);
        if (this.#removal.step(isTimeUp, isLazy)) break;
      }
      this.#removed += this.#removal?.removed ?? 0;
      this.#removal = undefined;
      this.#due.shift();
      onEmpty?.();
    }
    effects.close(false);
    settleTouched();
    if (this.#due.length > 0) {
      this.#timer = setTimeout(() => this.#removeOn(), 0);
      return;
    }
    this.#timer = undefined;
    if (this.#removed > 0) {
      this.#completedJobs++;
      log.cluster.notice(
        `Deleted ${this.#removed} keys in slots that now belong to another node`,
      );
    }
    this.#removed = 0;
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    clearTimeout(this.#graceTimer);
  }
}
