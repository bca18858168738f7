/**
 * Slots that an operator wants here (`CLUSTER MIGRATION IMPORT`): whoever leads the shard
 * that has them is asked to give them away, again and again until that is done or the
 * order is cancelled. So it outlives a failover at the other side, and, as it is kept in
 * the store, one at this side.
 */

import { sleep } from "../../../base/sleep.ts";
import { jsonObject } from "../../json_object.ts";
import { inTime } from "../../metadata_store/confirmation.ts";
import {
  parseRanges,
  rangesOf,
  slotsOf,
  slotsText,
} from "../../../base/slot_ranges.ts";
import type { ShardView } from "../../topology/view.ts";
import { type MoveTasks, NO_LONGER_MASTER } from "./move_tasks.ts";
import { StoredOrders } from "./stored_orders.ts";
import type { LocalNode } from "../../node/local_node.ts";

/** Question to a leader: is it giving away what is wanted? If not, it begins to. */
export const WANTED = "slots-wanted";
/** The same of what is wanted no more. */
export const UNWANTED = "slots-unwanted";

/** Slots that a shard wants. */
export interface ImportOrder {
  readonly move: string;
  readonly slots: readonly number[];
  /** Id of the shard. */
  readonly to: string;
}

const RETRY_MS = 500;
/** A client waits so long for the store to record an order or its removal. */
const RECORD_MS_MAX = 5000;

export function orderText({ move, slots, to }: ImportOrder): string {
  return JSON.stringify({ move, slots: slotsText(slots), to });
}

/** Undefined if it is none. */
export function parseOrder(text: string): ImportOrder | undefined {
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
  readonly #orders = new Map<string, ImportOrder>();
  readonly #stored: StoredOrders;
  /** This node leads, and has read the store since its election. */
  #isCurrent = false;
  #timer: ReturnType<typeof setTimeout> | undefined = undefined;

  constructor(node: LocalNode, tasks: MoveTasks) {
    this.#node = node;
    this.#tasks = tasks;
    this.#stored = new StoredOrders(node.tracker.mirror, () => node.view);
  }

  /** Begins an import, and resolves to whether that may be acknowledged. */
  add(order: ImportOrder): Promise<boolean> {
    const stored = this.#stored.set(order.to, order.move, orderText(order));
    this.#begin(order);
    return this.#mayAcknowledge(stored);
  }

  /** Stops asking for slots, and resolves to whether that may be acknowledged. */
  remove(order: ImportOrder): Promise<boolean> {
    return this.#mayAcknowledge(this.#end(order));
  }

  /** The next master knows only what the store has recorded. */
  #mayAcknowledge(stored: Promise<boolean>): Promise<boolean> {
    const isAvailable = this.#node.health.storeState === "available";
    return inTime(stored, false, isAvailable ? RECORD_MS_MAX : 0);
  }

  #begin(order: ImportOrder): void {
    this.#tasks.add({
      id: order.move,
      direction: "here",
      ranges: rangesOf(order.slots),
      source: this.#node.view.ownerOf(order.slots[0])?.master.id ?? "",
      target: this.#node.view.me,
    });
    this.#orders.set(order.move, order);
    this.#ask(order);
    this.#schedule();
  }

  #end({ move, to }: ImportOrder): Promise<boolean> {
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
    for (const [move, order] of this.#orders) {
      if (!stored.has(move)) this.#stored.set(order.to, move, orderText(order));
    }
    for (const [move, text] of stored) {
      const order = this.has(move) ? undefined : parseOrder(text);
      if (order === undefined) continue;
      const state = this.#tasks.get(move)?.state;
      if (state !== "moved" && state !== "cancelled") this.#begin(order);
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
  async cancel(order: ImportOrder): Promise<boolean> {
    const { move } = order;
    for (;;) {
      const owner = this.#ownerOf(order);
      if (owner === "here") {
        this.#tasks.become(move, "moved");
        return false;
      }
      if (owner === undefined) break;
      try {
        const outcome = await this.#node.links.ask(
          owner.master.id,
          UNWANTED,
          orderText(order),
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
    for (const order of this.#orders.values()) {
      const owner = this.#ownerOf(order);
      if (owner !== "here" && owner !== undefined) continue;
      this.#end(order);
      if (owner === "here") this.#tasks.become(order.move, "moved");
      else {
        const problem = "Cancelled due to slots configuration updated";
        this.#tasks.become(order.move, "cancelled", problem);
      }
    }
  }

  close(): void {
    this.stepDown();
    clearTimeout(this.#timer);
  }

  /** The shard that has the slots; undefined if there is no such one. */
  #ownerOf({ slots }: ImportOrder): ShardView | "here" | undefined {
    const view = this.#node.view;
    const owner = view.ownerOf(slots[0]);
    if (slots.some((slot) => view.ownerOf(slot) !== owner)) return undefined;
    return owner === view.myShard ? "here" : owner;
  }

  #schedule(): void {
    if (this.#orders.size === 0) return;
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined;
      for (const order of this.#orders.values()) this.#ask(order);
      this.#schedule();
    }, RETRY_MS);
  }

  async #ask(order: ImportOrder): Promise<void> {
    const { links } = this.#node;
    const owner = this.#ownerOf(order);
    if (owner === undefined || owner === "here") return;
    let problem = "";
    try {
      problem = await links.ask(owner.master.id, WANTED, orderText(order));
    } catch (error) {
      problem = `The source is not responding: ${(error as Error).message}`;
    }
    const task = this.#tasks.get(order.move);
    if (!this.#orders.has(order.move) || problem === "" || task === undefined) {
      return;
    }
    if (task.state === "waiting") {
      this.#tasks.become(order.move, "waiting", problem);
    }
  }
}
