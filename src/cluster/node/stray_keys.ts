/**
 * Keys of slots that are not the node's own. It finds some when it starts, or has them
 * left when another node claims their slot. Those that nobody asks for are deleted.
 */

import { sleep } from "../../base/sleep.ts";
import { slotsOf } from "../../base/slot_ranges.ts";
import type { TrimMetrics } from "../topology/texts.ts";
import { type ClusterView, isElsewhere } from "../topology/view.ts";
import type { SlotRemoval } from "../../keyspace/mod.ts";
import type { LocalNode } from "./local_node.ts";
import type { NodeMoves } from "../slot_migration/node/node_moves.ts";
import type { ClusterChanges } from "./changes.ts";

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

/** Adopts the stray keys that a node starts with, and deletes the others in time slices. */
export class StrayKeys {
  readonly #node: LocalNode;
  readonly #changes: ClusterChanges;
  readonly #moves: NodeMoves;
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

  constructor(node: LocalNode, changes: ClusterChanges, moves: NodeMoves) {
    this.#node = node;
    this.#changes = changes;
    this.#moves = moves;
  }

  /**
   * To be called when the server has loaded its data. If they are those of its shard,
   * slots of keys that nobody has become the node's. Those of others are open, so that
   * tools find the keys, or go if they are left over from a move.
   */
  async adopt(): Promise<void> {
    this.#hasLoaded = true;
    const loaded = this.#slotsWithKeys();
    while (loaded.length > 0 && this.#node.view.isMaster && !this.#isClosed) {
      if (this.#node.shard.isLeading && await this.#adoptSome(loaded)) break;
      const pauseMs = this.#node.shard.isLeading ? RETRY_MS : LEAD_MS;
      await sleep(pauseMs);
    }
    this.#isAdopted = true;
    // A replica may just lack its master's last deletions.
    if (this.#node.shard.isLeading) this.removeAll();
  }

  /** False if the store could not be asked. */
  async #adoptSome(loaded: readonly number[]): Promise<boolean> {
    const { journal } = this.#node;
    const { log } = this.#node.server;
    const left = journal.isSettled ? this.#moves.leftOvers : undefined;
    if (left === undefined) return false;
    const slots = loaded.filter((slot) => !left.has(slot));
    if (slots.length === 0) return true;
    const { owners } = this.#node.view.document;
    const free = slots.filter((slot) => owners[slot] === undefined);
    const result = await this.#changes.applyOne({ kind: "keep keys", slots });
    if ("error" in result) return false;
    if (free.length > 0) {
      log.cluster.notice(
        `I have keys for ${free.length} unassigned slots. Taking responsibility for them.`,
      );
    }
    const foreign = slots.filter((slot) =>
      owners[slot] !== undefined && owners[slot] !== this.#node.view.myShard.id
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
    const counts = this.#node.keys.countAll();
    return counts.keys().filter((slot) => counts[slot] > 0).toArray();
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
    const slots = this.#slotsWithKeys().filter((slot) =>
      !this.#moves.isArriving(slot) && isElsewhere(this.#node.view, slot)
    );
    while (slots.length > 0 && !await this.#adoptSome(slots)) {
      await sleep(RETRY_MS);
      if (!this.#node.shard.isLeading || this.#isClosed) return;
    }
    // Some may have begun to come here meanwhile.
    await this.#moves.permits.remove(
      slots.filter((slot) => !this.#moves.isArriving(slot)),
    );
    this.#moves.noteRemoved(slots);
  }

  /** Progress of the removals, for CLUSTER INFO. */
  get metrics(): TrimMetrics {
    const view = this.#node.view;
    const trimmed = this.#removed + (this.#removal?.removed ?? 0);
    let keys = trimmed;
    for (const slot of new Set(this.#due.map(({ slot }) => slot))) {
      if (isElsewhere(view, slot)) keys += this.#node.keys.countStored(slot);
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
    for (const slot of slotsOf(before.myShard.slots)) {
      if (isElsewhere(view, slot)) this.#lost.add(slot);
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
        this.#moves.permits.remove(
          lost.filter((slot) => !this.#moves.isArriving(slot)),
        );
        if (this.#lost.size > 0) this.#removeLater();
      }, GRACE_MS / 2);
    }, GRACE_MS / 2);
  }

  #removeOn(): void {
    this.#node.server.whenSettled(() => this.#removeSome());
  }

  /** Removes keys for a moment, and goes on later if there are more. */
  #removeSome(): void {
    const { clock, config, effects, log } = this.#node.server;
    const { keys } = this.#node;
    const endMs = clock.monotonicMs() + SLICE_MS;
    const isTimeUp = () => clock.monotonicMs() >= endMs;
    const isLazy = config.values.lazyfreeLazyServerDel;
    while (this.#due.length > 0 && !isTimeUp()) {
      const [{ onEmpty, slot }] = this.#due;
      const view = this.#node.view;
      if (this.#node.shard.isLeading && isElsewhere(view, slot)) {
        this.#removal ??= keys.removal(slot);
        if (this.#removal.step(isTimeUp, isLazy)) break;
      }
      this.#removed += this.#removal?.removed ?? 0;
      this.#removal = undefined;
      this.#due.shift();
      onEmpty?.();
    }
    effects.close(false);
    this.#node.server.settleChanges(undefined);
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
