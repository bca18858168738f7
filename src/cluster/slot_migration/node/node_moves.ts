/**
 * Slots that move in one step, as the node of a cluster is asked for it: by clients, and
 * by other nodes that want slots of its shard.
 */

import { fromBytes } from "../../../base/byte_string.ts";
import { randomId } from "../../../base/random_id.ts";
import { FrameError } from "../../bus/frame_reader.ts";
import {
  inTime,
  UNCONFIRMED_CHANGE,
} from "../../metadata_store/confirmation.ts";
import {
  rangesOf,
  type SlotRange,
  slotsOf,
} from "../../../base/slot_ranges.ts";
import type { ClusterView, ShardView } from "../../topology/view.ts";
import type { Call } from "../../../framework/call.ts";
import { UnfinishedCommand } from "../../../server/clients/unfinished_command.ts";
import { LeftOvers } from "./left_overs.ts";
import {
  type ImportOrder,
  MoveOrders,
  parseOrder,
  UNWANTED,
  WANTED,
} from "./move_orders.ts";
import {
  hasEnded,
  type MoveStep,
  type MoveTask,
  MoveTasks,
} from "./move_tasks.ts";
import { SLOTS_FLOW } from "./outgoing_copy.ts";
import { RemovalPermits } from "./removal_permits.ts";
import { MOVES_CHANNEL, SlotMover } from "./slot_mover.ts";
import type { LocalNode } from "../../node/local_node.ts";

/** Writes the reply of a command that has waited. */
type LateReply = (call: Call) => void;

const unconfirmed: LateReply = ({ reply }) => reply.error(UNCONFIRMED_CHANGE);
const cancellationOverdue: LateReply = ({ reply }) =>
  reply.error(
    "ERR The cancellation was not confirmed in time; see CLUSTER MIGRATION STATUS for its outcome",
  );

/** Starts and cancels slot migrations, and reports their progress. */
export class NodeMoves {
  readonly permits: RemovalPermits;
  readonly #node: LocalNode;
  readonly #mover: SlotMover;
  readonly #tasks: MoveTasks;
  readonly #orders: MoveOrders;
  readonly #leftOvers: LeftOvers;
  /** Called when a move to elsewhere has ended. */
  readonly #onEnded = new Map<string, (() => void)[]>();

  constructor(node: LocalNode) {
    const { links, server: { clock } } = node;
    this.#node = node;
    this.#tasks = new MoveTasks(() => clock.nowMs());
    this.#leftOvers = new LeftOvers(
      node,
      (slot) => this.isArriving(slot) || this.#hasStray(slot),
    );
    this.permits = new RemovalPermits(
      node,
      (shard, except) => this.#mover.slotsCopiedTo(shard, except),
    );
    this.#mover = new SlotMover(
      node,
      this.#leftOvers,
      this.permits,
      (step) => this.#note(step),
    );
    this.#orders = new MoveOrders(node, this.#tasks);
    links.receive(
      MOVES_CHANNEL,
      (payload, { node }) =>
        this.#mover.receive(node, readJson(fromBytes(payload))),
    );
    links.accept(
      SLOTS_FLOW,
      (flow, words, { node }) => this.#mover.accept(flow, words, node),
    );
    links.answer(
      WANTED,
      (text, { node }) => this.#begin(orderOf(text), node) ?? "",
    );
    links.answer(UNWANTED, (text) => this.#giveUp(orderOf(text).move));
  }

  /** To be called when the node's view of the cluster is another one. */
  follow(view: ClusterView): void {
    this.#mover.follow(view);
    this.#orders.follow();
  }

  /** To be called when this node begins to lead its shard, or does no more. */
  noteLead(): void {
    this.#mover.update();
  }

  /** The log has grown, or more of it is committed. */
  noteGrowth(): void {
    this.#mover.noteGrowth();
  }

  /** Transactions may have released slots that are waiting to leave (T9). */
  noteDrained(): void {
    this.#mover.tell({ kind: "tick" });
  }

  /** Slots of which some keys may be left over from a move; undefined: nobody knows yet. */
  get leftOvers(): ReadonlySet<number> | undefined {
    return this.#leftOvers.slots;
  }

  /** Whether the keys that a slot has here belong to a migration, running or ended. */
  hasLeftOvers(slot: number): boolean {
    const { view, view: { myShard } } = this.#node;
    return view.ownerOf(slot) !== myShard &&
      !myShard.importing.has(slot) && this.leftOvers?.has(slot) === true;
  }

  /** Nothing is left of slots, unless they are the node's own, or come here. */
  noteRemoved(slots: readonly number[]): void {
    this.#leftOvers.forget(slots);
  }

  #hasStray(slot: number): boolean {
    const { keys, view } = this.#node;
    return view.ownerOf(slot) !== view.myShard && keys.countStored(slot) > 0;
  }

  close(): void {
    this.permits.close();
    this.#leftOvers.close();
    this.#orders.close();
    this.#mover.close();
  }

  // ------------------------------------------------------------------- metrics

  /** The running migrations, and some that have ended; the latest first. */
  get tasks(): readonly MoveTask[] {
    return this.#tasks.all;
  }

  /** Whether a slot is on its way, here or elsewhere. */
  isMoving(slot: number): boolean {
    return this.#mover.isMoving(slot);
  }

  /** Whether keys of a slot are on their way here, which nobody may see. */
  isArriving(slot: number): boolean {
    return this.#mover.isArriving(slot);
  }

  #note(step: MoveStep): void {
    const { log } = this.#node.server;
    switch (step.kind) {
      case "leading":
        return this.#orders.lead();
      case "taking":
        return this.#noteArrival(step);
      case "taken":
        return this.#endArrivals(step.slots, "moved");
      case "dropped":
        return this.#endArrivals(step.slots, "failed");
      case "retried":
        return this.#noteRetry(step);
      case "ended":
        log.cluster.notice(
          `Slot migration ${step.move} ended: ${step.outcome}`,
        );
    }
    this.#tasks.follow(step);
    if (step.kind === "ended") this.#tellEnd(step.move);
    else if (step.kind === "stepped down") {
      this.#orders.stepDown();
      for (const move of [...this.#onEnded.keys()]) this.#tellEnd(move);
    }
  }

  #noteRetry(step: Extract<MoveStep, { readonly kind: "retried" }>): void {
    const problem = this.#tasks.get(step.move)?.problem;
    this.#tasks.follow(step);
    // It tries several times a second, for as long as it takes.
    if (this.#tasks.get(step.move)?.problem === problem) return;
    this.#node.server.log.cluster.notice(
      `Slot migration ${step.move} will be retried: ${step.reason}`,
    );
  }

  #tellEnd(move: string): void {
    const waiting = this.#onEnded.get(move) ?? [];
    this.#onEnded.delete(move);
    for (const resolve of waiting) resolve();
  }

  #noteArrival(
    { from, move, slots }: Extract<MoveStep, { readonly kind: "taking" }>,
  ): void {
    const known = this.#tasks.get(move);
    if (known === undefined) {
      const target = this.#node.view.me;
      const ranges = rangesOf(slots);
      const direction = "here";
      this.#tasks.add({ id: move, direction, ranges, source: from, target });
    }
    this.#tasks.become(move, "taking");
  }

  #endArrivals(slots: readonly number[], state: "moved" | "failed"): void {
    const concerned = new Set(slots);
    for (const task of this.#tasks.all) {
      const isConcerned = task.direction === "here" && !hasEnded(task) &&
        task.ranges.some(({ first }) => concerned.has(first));
      if (!isConcerned) continue;
      const problem = "the source aborted the attempt";
      if (state === "moved") this.#tasks.become(task.id, state);
      else if (this.#orders.has(task.id)) this.#tasks.retry(task.id, problem);
      // If the source tries again, it says so.
      else this.#tasks.become(task.id, state, problem);
    }
  }

  // -------------------------------------------------------------------- orders

  /** Imports slots of one other shard, and replies with the migration's ID once that is recorded. */
  fetch(call: Call, ranges: readonly SlotRange[]): void {
    const { random } = this.#node.server;
    const move = randomId(random);
    const order = {
      move,
      slots: slotsOf(ranges),
      to: this.#node.view.myShard.id,
    };
    const accepted: LateReply = ({ reply }) => reply.text(move);
    this.#replyAfter(
      call,
      async () => await this.#orders.add(order) ? accepted : unconfirmed,
      accepted,
    );
  }

  /** Gives away slots that are not moving. */
  give(ranges: readonly SlotRange[], to: ShardView): void {
    const id = randomId(this.#node.server.random);
    this.#start({ move: id, slots: slotsOf(ranges), to: to.id }, to.master.id);
  }

  #start({ move, slots, to }: ImportOrder, target: string): void {
    const source = this.#node.view.me;
    const ranges = rangesOf(slots);
    const direction = "elsewhere";
    const known = this.#tasks.get(move);
    if (known === undefined) {
      this.#tasks.add({ id: move, direction, ranges, source, target });
    } else this.#tasks.retry(move, known.problem);
    this.#mover.begin(move, slots, to);
  }

  /** Another node wants slots; returns why it does not get them, if so. */
  #begin(order: ImportOrder, from: string): string | undefined {
    const view = this.#node.view;
    const { move, slots, to } = order;
    const task = this.#tasks.get(move);
    if (task !== undefined && !hasEnded(task)) return undefined;
    const target = view.shardsByNode.get(from);
    if (!this.#mover.isReady) {
      return "The source is not the master of its shard";
    }
    if (target?.id !== to) return "The source does not know the target";
    // A deposed master's request may arrive long after its order has ended.
    if (target.master.id !== from) {
      return "The target is not the master of its shard";
    }
    if (slots.some((slot) => view.ownerOf(slot) !== view.myShard)) {
      return "The source does not own the slots";
    }
    const { importing, migrating } = view.myShard;
    const isBusy = (slot: number) =>
      this.isMoving(slot) || importing.has(slot) || migrating.has(slot);
    if (slots.some(isBusy)) return "The slots are already being migrated";
    this.#start(order, from);
    return undefined;
  }

  /** Resolves with the outcome of a move that is not to be. */
  async #giveUp(move: string): Promise<string> {
    const task = this.#tasks.get(move);
    if (task === undefined) return "unknown";
    if (!hasEnded(task)) {
      const ended = new Promise<void>((resolve) => {
        this.#onEnded.set(move, [...this.#onEnded.get(move) ?? [], resolve]);
      });
      this.#mover.cancel(move);
      await ended;
    }
    return this.#tasks.get(move)?.state ?? "unknown";
  }

  /** Aborts migrations, and replies when it is certain how many of them will not complete. */
  cancel(
    call: Call,
    tasks: readonly MoveTask[],
    reply: (call: Call, count: number) => void,
  ): void {
    if (tasks.length === 0) return reply(call, 0);
    const allStay: LateReply = (later) => reply(later, tasks.length);
    const cancelAll = async (): Promise<LateReply> => {
      const outcomes = await Promise.all(tasks.map((one) => this.#cancel(one)));
      if (outcomes.includes(undefined)) return unconfirmed;
      if (!outcomes.includes(false)) return allStay;
      return (later) => reply(later, outcomes.filter(Boolean).length);
    };
    this.#replyAfter(
      call,
      () => inTime(cancelAll(), cancellationOverdue),
      allStay,
    );
  }

  /** Whether a migration's slots stay; undefined if the next master may continue it. */
  async #cancel(
    { direction, id, ranges }: MoveTask,
  ): Promise<boolean | undefined> {
    if (direction !== "here") return await this.#giveUp(id) === "cancelled";
    const to = this.#node.view.myShard.id;
    const order = { move: id, slots: slotsOf(ranges), to };
    const [isRemoved, doSlotsStay] = await Promise.all([
      this.#orders.remove(order),
      this.#orders.cancel(order),
    ]);
    return isRemoved ? doSlotsStay : undefined;
  }

  /**
   * Blocks a client until `act` has its reply. A transaction cannot wait, so it gets `atOnce`,
   * which is held back until `act` confirms it.
   */
  #replyAfter(
    call: Call,
    act: () => Promise<LateReply>,
    atOnce: LateReply,
  ): void {
    if (!call.canBlock) {
      const { port } = call.client;
      // The reply cannot be changed any more, so any other is an unknown outcome (R12).
      port.holdReplies(
        act().then((late) => {
          if (late !== atOnce) port.close();
        }),
      );
      return atOnce(call);
    }
    UnfinishedCommand.replyAfter(call, act);
  }
}

function readJson(text: string) {
  try {
    return JSON.parse(text);
  } catch {
    throw new FrameError("invalid slot migration message");
  }
}

function orderOf(text: string): ImportOrder {
  const order = parseOrder(text);
  if (order === undefined) throw new Error("invalid slot migration request");
  return order;
}
