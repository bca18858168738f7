/**
 * Permission to delete keys of another shard's slots (S11). A complete copy of a slot looks
 * like the remains of a failed migration to a leader whose document is out of date, so
 * the owner is asked: it alone knows whether its journal has given the slot away.
 */

import { parseSlots, slotsText } from "../../../base/slot_ranges.ts";
import { sleep } from "../../../base/sleep.ts";
import type { Attempt } from "../messages.ts";
import { migrationTarget } from "../../topology/generations.ts";
import { isElsewhere } from "../../topology/view.ts";
import type { LocalNode } from "../../node/local_node.ts";

/** The slots that this node is copying to a shard, except with this attempt. */
type SlotsCopiedTo = (shard: string, except?: Attempt) => readonly number[];

/** The question; the answer is the ranges of the slots whose keys may go. */
interface Request {
  readonly slots: string;
  /** The attempt for which the slots are emptied. */
  readonly attempt?: Attempt;
}

const QUESTION = "may delete slots";
/** Pauses between rounds of questions, which double. */
const RETRY_MS_MIN = 5;
const RETRY_MS_MAX = 500;

/** Asks for permission before keys are deleted, and gives it to other shards. */
export class RemovalPermits {
  readonly #node: LocalNode;
  readonly #slotsCopiedTo: SlotsCopiedTo;
  /** The latest removal of each slot that waits: permission for an earlier one is void. */
  readonly #removals = new Map<number, symbol>();
  #isClosed = false;

  constructor(node: LocalNode, slotsCopiedTo: SlotsCopiedTo) {
    this.#node = node;
    this.#slotsCopiedTo = slotsCopiedTo;
    node.links.answer(
      QUESTION,
      (text, { node }) => this.#permit(JSON.parse(text), node),
    );
  }

  /**
   * Deletes the keys of slots as their owners allow it. Resolves to whether all are gone: a
   * slot may become this shard's, a later removal may take over, or the leadership may end.
   * @param attempt begins to copy the slots here. Its source is asked even if they are empty
   */
  async remove(slots: readonly number[], attempt?: Attempt): Promise<boolean> {
    const { keys, strayKeys } = this.#node;
    const hasKeys = (slot: number) => keys.countStored(slot) > 0;
    const epoch = this.#node.shard.leadingEpoch;
    const removal = Symbol();
    for (const slot of slots) this.#removals.set(slot, removal);
    const isDue = (slot: number) =>
      this.#removals.get(slot) === removal &&
      isElsewhere(this.#node.view, slot) &&
      epoch !== undefined && this.#node.shard.leadingEpoch === epoch &&
      !this.#isClosed;
    const left = new Set(attempt === undefined ? slots.filter(hasKeys) : slots);
    const removing: Promise<void>[] = [];
    const askOwner = async ([owner, owned]: [string, readonly number[]]) => {
      const allowed = (await this.#ask(owner, owned, attempt))
        .filter((slot) => isDue(slot) && left.delete(slot));
      removing.push(strayKeys.remove(allowed));
    };
    for (let pauseMs = RETRY_MS_MIN;; pauseMs *= 2) {
      const byOwner = new Map<string, number[]>();
      for (const slot of [...left].filter(isDue)) {
        const owner = this.#node.view.ownerOf(slot)!.master.id;
        if (!byOwner.has(owner)) byOwner.set(owner, []);
        byOwner.get(owner)!.push(slot);
      }
      await Promise.all([...byOwner].map(askOwner));
      if (![...left].some(isDue)) break;
      await sleep(Math.min(pauseMs, RETRY_MS_MAX));
    }
    for (const slot of slots) {
      if (this.#removals.get(slot) === removal) this.#removals.delete(slot);
    }
    await Promise.all(removing);
    return left.size === 0;
  }

  close(): void {
    this.#isClosed = true;
  }

  async #ask(
    owner: string,
    slots: readonly number[],
    attempt: Attempt | undefined,
  ): Promise<readonly number[]> {
    const request: Request = { slots: slotsText(slots), attempt };
    try {
      const { links } = this.#node;
      return parseSlots(
        await links.ask(owner, QUESTION, JSON.stringify(request)),
      );
    } catch {
      return [];
    }
  }

  #permit({ slots, attempt }: Request, node: string): string {
    const { journal } = this.#node;
    const { document, myShard, shardsByNode } = this.#node.view;
    const shard = shardsByNode.get(node);
    if (
      !this.#node.shard.holdsLease || !journal.isSettled || shard === undefined
    ) {
      return "";
    }
    const copied = new Set(this.#slotsCopiedTo(shard.id, attempt));
    const allowed = parseSlots(slots).filter((slot) =>
      document.owners[slot] === myShard.id && !copied.has(slot) &&
      shardsByNode.get(migrationTarget(document, slot) ?? "") !== shard
    );
    return slotsText(allowed);
  }
}
