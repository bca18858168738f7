/**
 * Slots that an operator wants here (`CLUSTER MIGRATION IMPORT`): whoever leads the shard
 * that has them is asked to give them away, again and again until that is done or the
 * order is cancelled. So it outlives a failover at the other side, and, as it is kept in
 * the store, one at this side.
 */

import { sleep } from "../../../base/sleep.ts";
import { jsonObject } from "../../json_object.ts";
import { inTime } from "../../metadata_store/confirmation.ts";
import { parseRanges, rangesText } from "../../../base/slot_ranges.ts";
import type { ShardView } from "../../topology/view.ts";
import {
  type MoveTasks,
  NO_LONGER_MASTER,
  rangesOf,
  slotsOf,
} from "./move_tasks.ts";
import { StoredOrders } from "./stored_orders.ts";
import type { LocalNode } from "../../node/local_node.ts";

/** Question to a leader: is it giving away what is wanted? If not, it begins to. */
export const WANTED = "slots-wanted";
/** The same of what is wanted no more. */
export const UNWANTED = "slots-unwanted";

/** Slots that a shard wants. */
export interface Wish {
  readonly move: string;
  readonly slots: readonly number[];
  /** Id of the shard. */
  readonly to: string;
}

const RETRY_MS = 500;
/** A client waits so long for the store to record an order or its removal. */
const RECORD_MS_MAX = 5000;

export function wishText({ move, slots, to }: Wish): string {
  const ranges = rangesText(rangesOf(slots));
  return JSON.stringify({ move, slots: ranges, to });
}

/** Undefined if it is none. */
export function parseWish(text: string): Wish | undefined {
  const { move, slots, to } = jsonObject(text);
  const ranges = parseRanges(String(slots));
  return ranges === undefined
    ? undefined
    : { move: String(move), slots: slotsOf(ranges), to: String(to) };
}

/** Keeps asking the sources for the slots that this shard is to import. */
export class MoveOrders {
  readonly #node: LocalNode;
  readonly #tasks: MoveTasks;
  /** By the id of the move. */
  readonly #orders = new Map<string, Wish>();
  readonly #stored: StoredOrders;
  /** This node leads, and has read the store since its election. */
  #isCurrent = false;
  #timer: ReturnType<typeof setTimeout> | undefined = undefined;

  constructor(node: LocalNode, tasks: MoveTasks) {
    this.#node = node;
    this.#tasks = tasks;
    this.#stored = new StoredOrders(node.keeper.mirror, () => node.view);
  }

  /** Begins an import, and resolves to whether that may be acknowledged. */
  add(wish: Wish): Promise<boolean> {
    const stored = this.#stored.set(wish.to, wish.move, wishText(wish));
    this.#begin(wish);
    return this.#mayAcknowledge(stored);
  }

  /** Stops asking for slots, and resolves to whether that may be acknowledged. */
  remove(wish: Wish): Promise<boolean> {
    return this.#mayAcknowledge(this.#end(wish));
  }

  /** The next master knows only what the store has recorded. */
  #mayAcknowledge(stored: Promise<boolean>): Promise<boolean> {
    const isAvailable = this.#node.health.storeState === "available";
    return inTime(stored, false, isAvailable ? RECORD_MS_MAX : 0);
  }

  #begin(wish: Wish): void {
    this.#tasks.add({
      id: wish.move,
      direction: "here",
      ranges: rangesOf(wish.slots),
      source: this.#node.view.ownerOf(wish.slots[0])?.master.id ?? "",
      target: this.#node.view.me,
    });
    this.#orders.set(wish.move, wish);
    this.#ask(wish);
    this.#schedule();
  }

  #end({ move, to }: Wish): Promise<boolean> {
    return this.#orders.delete(move)
      ? this.#stored.set(to, move, null)
      : Promise.resolve(true);
  }

  /** This node leads, and has read the orders that its predecessors have left (S7). */
  lead(): void {
    this.#isCurrent = true;
    this.follow();
  }

  /** This node leads no more: its successor finds the orders in the store. */
  stepDown(): void {
    this.#isCurrent = false;
    this.#orders.clear();
    this.#stored.abandon();
  }

  /** A master that has restarted takes orders before it leads, and may lose the election. */
  #failAll(): void {
    for (const move of this.#orders.keys()) {
      this.#tasks.become(move, "failed", NO_LONGER_MASTER);
    }
    this.#orders.clear();
  }

  /** Continues the orders of former leaders, and repairs a store that was wiped or restored. */
  #reconcile(): void {
    const shard = this.#node.view.myShard.id;
    const stored = this.#stored.of(shard);
    for (const [move, wish] of this.#orders) {
      if (!stored.has(move)) this.#stored.set(wish.to, move, wishText(wish));
    }
    for (const [move, text] of stored) {
      const wish = this.has(move) ? undefined : parseWish(text);
      if (wish === undefined) continue;
      const state = this.#tasks.get(move)?.state;
      if (state !== "moved" && state !== "cancelled") this.#begin(wish);
      else this.#stored.set(shard, move, null);
    }
  }

  has(move: string): boolean {
    return this.#orders.has(move);
  }

  /**
   * Tells the source that the slots are not wanted, after `remove`. Resolves when it is
   * certain whether they stay where they are.
   */
  async cancel(wish: Wish): Promise<boolean> {
    const { move } = wish;
    for (;;) {
      const owner = this.#ownerOf(wish);
      if (owner === "here") {
        this.#tasks.become(move, "moved");
        return false;
      }
      if (owner === undefined) break;
      try {
        const outcome = await this.#node.links.ask(
          owner.master.id,
          UNWANTED,
          wishText(wish),
        );
        if (outcome !== "moved") break;
        this.#tasks.become(move, "moved");
        return false;
      } catch {
        await sleep(RETRY_MS);
      }
    }
    this.#tasks.become(move, "cancelled", "Cancelled due to user request");
    return true;
  }

  /** To be called when the node's view of the cluster is another one. */
  follow(): void {
    if (!this.#node.view.isMaster) return this.#failAll();
    if (this.#isCurrent) this.#reconcile();
    for (const wish of this.#orders.values()) {
      const owner = this.#ownerOf(wish);
      if (owner !== "here" && owner !== undefined) continue;
      this.#end(wish);
      if (owner === "here") this.#tasks.become(wish.move, "moved");
      else {
        const problem = "Cancelled due to slots configuration updated";
        this.#tasks.become(wish.move, "cancelled", problem);
      }
    }
  }

  close(): void {
    this.stepDown();
    clearTimeout(this.#timer);
  }

  /** The shard that has the slots; undefined if there is no such one. */
  #ownerOf({ slots }: Wish): ShardView | "here" | undefined {
    const view = this.#node.view;
    const owner = view.ownerOf(slots[0]);
    if (slots.some((slot) => view.ownerOf(slot) !== owner)) return undefined;
    return owner === view.myShard ? "here" : owner;
  }

  #schedule(): void {
    if (this.#orders.size === 0) return;
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined;
      for (const wish of this.#orders.values()) this.#ask(wish);
      this.#schedule();
    }, RETRY_MS);
  }

  async #ask(wish: Wish): Promise<void> {
    const { links } = this.#node;
    const owner = this.#ownerOf(wish);
    if (owner === undefined || owner === "here") return;
    let problem = "";
    try {
      problem = await links.ask(owner.master.id, WANTED, wishText(wish));
    } catch (error) {
      problem = `The source is not responding: ${(error as Error).message}`;
    }
    const task = this.#tasks.get(wish.move);
    if (!this.#orders.has(wish.move) || problem === "" || task === undefined) {
      return;
    }
    if (task.state === "waiting") {
      this.#tasks.become(wish.move, "waiting", problem);
    }
  }
}
