/**
 * Slots that move in one step, for a node that leads its shard: the core of the moves
 * (src/cluster/slot_migration) is told what happens, and what it decides is done here, in
 * order (docs/internals/decisions/0038).
 *
 * Events wait until no command, script or transaction is under way: what one of them
 * writes must not get into the midst of a pause.
 */

import type { Flow, FlowEvents } from "../../bus/flow.ts";
import type { MoveAction, MoveEvent } from "../events.ts";
import { type Attempt, isSame, type MoveMessage } from "../messages.ts";
import { SlotMoves } from "../slot_moves.ts";
import type { ClusterView } from "../../topology/view.ts";
import { Arrivals } from "./arrivals.ts";
import type { MoveStep } from "./move_tasks.ts";
import { type CopyOrder, OutgoingCopy } from "./outgoing_copy.ts";
import type { RemovalPermits } from "./removal_permits.ts";
import { Storage } from "../../../persistence/node/storage.ts";
import { SlotAccess } from "./slot_access.ts";
import { SlotLedger } from "./slot_ledger.ts";
import type { LocalNode } from "../../node/local_node.ts";
import type { LeftOvers } from "./left_overs.ts";
import { Migrations } from "../../../migrate/node/migrations.ts";

/** Messages between leaders about slots that move. */
export const MOVES_CHANNEL = "slot-moves";

/** Clients of slots that move are held up no longer, unless the store is slow. */
const PAUSE_MS_MAX = 80;
const RETRY_MS = 200;
/** Shortest time between two looks at the log. */
const GROWTH_MS = 1;

/** Feeds events to the migration state machine, and carries out its actions. */
export class SlotMover {
  readonly #node: LocalNode;
  readonly #leftOvers: LeftOvers;
  readonly #permits: RemovalPermits;
  readonly #onStep: (step: MoveStep) => void;
  readonly #access: SlotAccess;
  readonly #ledger: SlotLedger;
  readonly #arrivals: Arrivals;
  #view: ClusterView;
  /** Present while this node leads. */
  #moves: SlotMoves | undefined = undefined;
  #epoch: number | undefined = undefined;
  #shard = "";
  /** For this leadership: the offset that `#secure` has reached, and whether it is at work. */
  #secured = { offset: 0, isPending: false };
  #offset = -1;
  #safeOffset = -1;
  #events: MoveEvent[] = [];
  #isScheduled = false;
  #timer: ReturnType<typeof setTimeout> | undefined = undefined;
  #timerMs = Infinity;
  #growthMs = -Infinity;
  /** Slots that it gives away, and to which shard, by the names of the moves. */
  readonly #leaving = new Map<
    string,
    { readonly slots: readonly number[]; readonly to: string }
  >();
  /** Those of them that the state machine has not been told of yet. */
  readonly #waiting = new Set<string>();
  /** This node leads, and has read the table since its election (S7). */
  #isCurrent = false;
  #copies: readonly OutgoingCopy[] = [];

  constructor(
    node: LocalNode,
    leftOvers: LeftOvers,
    permits: RemovalPermits,
    onStep: (step: MoveStep) => void,
  ) {
    this.#node = node;
    this.#leftOvers = leftOvers;
    this.#permits = permits;
    this.#onStep = onStep;
    this.#view = node.view;
    this.#access = new SlotAccess(node);
    this.#ledger = new SlotLedger(node, (event) => this.tell(event));
    this.#arrivals = new Arrivals(node, leftOvers, permits, {
      onBegin: (move, slots, from) =>
        onStep({ kind: "taking", move, slots, from }),
      onReceived: (attempt, position) =>
        this.tell({ kind: "received", attempt, position }),
    });
  }

  // -------------------------------------------------------------- what happens

  /** To be called when the node's view of the cluster is another one. */
  follow(view: ClusterView): void {
    this.#view = view;
    this.#access.view = view;
    this.update();
    this.#arrivals.refuseOpen(view.myShard.importing);
    if (this.#moves !== undefined) this.#ledger.follow(view);
    // A master that has restarted takes orders before it leads, and may lose the election.
    else if (!view.isMaster && this.#leaving.size > 0) this.#stepDown();
    for (const [move, { to }] of this.#leaving) {
      // Nobody there could ever take them.
      if (!view.shards.some(({ id }) => id === to)) this.cancel(move);
    }
  }

  /** To be called when this node begins to lead its shard, or does no more. */
  update(): void {
    const { server: { clock } } = this.#node;
    const epoch = this.#node.shard.leadingEpoch;
    const shard = this.#view.myShard.id;
    if (epoch === this.#epoch && shard === this.#shard) return;
    if (this.#moves !== undefined) this.#stepDown();
    this.#epoch = epoch;
    this.#shard = shard;
    if (epoch === undefined) return;
    // Nothing is answered for the slots before the table has been read (S7).
    this.#access.openAll("nothing");
    const settings = {
      shard,
      epoch,
      pauseMsMax: PAUSE_MS_MAX,
      retryMs: RETRY_MS,
      isFree: (slots: readonly number[]) =>
        this.#node.transactions.drain(slots),
    };
    this.#moves = new SlotMoves(settings, clock.monotonicMs());
    this.#secured = { offset: 0, isPending: false };
    this.#ledger.begin(this.#view);
    this.tell({ kind: "tick" });
  }

  #stepDown(): void {
    this.#moves = undefined;
    this.#isCurrent = false;
    this.#events = [];
    this.#offset = -1;
    clearTimeout(this.#timer);
    this.#timerMs = Infinity;
    for (const copy of this.#copies) copy.close();
    this.#copies = [];
    this.#arrivals.endAll("this node is no longer the master");
    this.#leaving.clear();
    this.#waiting.clear();
    this.#access.openAll("all");
    this.#onStep({ kind: "stepped down" });
  }

  close(): void {
    if (this.#moves !== undefined) this.#stepDown();
  }

  get #isBusy(): boolean {
    return this.#copies.length > 0 || this.#arrivals.isAny;
  }

  /** The log has grown, or more of it is safe. */
  noteGrowth(): void {
    if (!this.#isBusy || this.#isScheduled) return;
    const waitMs = this.#growthMs + GROWTH_MS -
      this.#node.server.clock.monotonicMs();
    if (waitMs <= 0) this.#schedule();
    else {
      this.#isScheduled = true;
      setTimeout(this.#runSettled, Math.ceil(waitMs));
    }
  }

  receive(from: string, message: MoveMessage): void {
    this.tell({ kind: "message", from, message });
  }

  /** Has the core look at an event, soon; nothing happens if this node does not lead. */
  tell(event: MoveEvent): void {
    if (this.#moves === undefined) return;
    this.#events.push(event);
    this.#schedule();
  }

  // -------------------------------------------------------------------- orders

  /** Whether a slot is on its way, here or elsewhere. */
  isMoving(slot: number): boolean {
    return this.isArriving(slot) ||
      [...this.#leaving.values()].some(({ slots }) => slots.includes(slot));
  }

  /** Whether keys of a slot come here, which nobody may see. */
  isArriving(slot: number): boolean {
    return this.#arrivals.has(slot);
  }

  /** Slots that this node is copying to a shard, except with this attempt. */
  slotsCopiedTo(shard: string, except?: Attempt): readonly number[] {
    return this.#copies.flatMap(({ order: { attempt, move, slots } }) =>
      this.#leaving.get(move)?.to === shard &&
        (except === undefined || !isSame(attempt, except))
        ? slots
        : []
    );
  }

  /** Whether this node can give slots away now. */
  get isReady(): boolean {
    return this.#moves !== undefined;
  }

  /** Gives slots to another shard, none of which is on its way, as soon as this node leads. */
  begin(move: string, slots: readonly number[], to: string): void {
    this.#leaving.set(move, { slots, to });
    this.#waiting.add(move);
    this.#beginWaiting(move);
  }

  #beginWaiting(move: string): void {
    if (!this.#isCurrent || !this.#waiting.has(move)) return;
    const { slots, to } = this.#leaving.get(move)!;
    this.#access.open(slots, "all but migrate");
    // Keys that MIGRATE has on their way may be deleted here at any time.
    if (!this.#node.server.get(Migrations).inTransit.isEmpty) {
      setTimeout(() => this.#beginWaiting(move), GROWTH_MS);
      return;
    }
    this.#waiting.delete(move);
    this.tell({ kind: "move", move, slots, to });
  }

  /** Gives a move up, unless it is done already: `onStep` tells. */
  cancel(move: string): void {
    if (this.#waiting.delete(move)) {
      this.#end({ kind: "ended", move, outcome: "cancelled" });
    } else this.tell({ kind: "cancel", move });
  }

  // -------------------------------------------------------------------- events

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    queueMicrotask(this.#runSettled);
  }

  readonly #runSettled = (): void => {
    this.#node.server.whenSettled(this.#run);
  };

  readonly #run = (): void => {
    this.#isScheduled = false;
    this.#tellLog();
    const moves = this.#moves;
    while (this.#moves === moves && moves !== undefined) {
      const event = this.#events.shift();
      if (event === undefined) break;
      this.#handle(event);
    }
    this.#awaitTick();
  };

  /** Tells how long the log is: later writes stand behind that. */
  #tellLog(): void {
    const { shard: { offset, committedOffset }, server } = this.#node;
    this.#secure(offset);
    const safeOffset = Math.min(committedOffset, this.#secured.offset);
    if (offset === this.#offset && safeOffset === this.#safeOffset) return;
    this.#offset = offset;
    this.#safeOffset = safeOffset;
    this.#growthMs = server.clock.monotonicMs();
    this.#handle({ kind: "log", offset, committedOffset: safeOffset });
    for (const copy of this.#copies) copy.mark();
  }

  /** Waits until the log so far is synced (T11d), and the replies about it have left (S4). */
  #secure(offset: number): void {
    const secured = this.#secured;
    if (!this.#isBusy || secured.isPending || secured.offset === offset) return;
    const { server } = this.#node;
    let left = 2;
    const pass = (isSafe: boolean = true): void => {
      if (!isSafe) offset = secured.offset;
      if (--left > 0) return;
      secured.offset = offset;
      secured.isPending = false;
      queueMicrotask(() => this.noteGrowth());
    };
    secured.isPending = true;
    server.get(Storage).watermark.whenDurable("synced", pass);
    server.replyGate.whenCommitted(pass, () => pass(false));
  }

  #handle(event: MoveEvent): void {
    const moves = this.#moves;
    if (moves === undefined) return;
    // The source offers the slots again.
    const isOffer = event.kind === "message" && event.message.kind === "offer";
    if (isOffer && this.#node.transactions.guard.locks.held.isWhole) return;
    const nowMs = this.#node.server.clock.monotonicMs();
    for (const action of moves.handle(event, nowMs)) this.#act(action);
  }

  #awaitTick(): void {
    const dueMs = this.#moves?.dueMs ?? Infinity;
    if (dueMs === Infinity || this.#timerMs <= dueMs) return;
    clearTimeout(this.#timer);
    this.#timerMs = dueMs;
    const delayMs = dueMs - this.#node.server.clock.monotonicMs();
    this.#timer = setTimeout(() => {
      this.#timerMs = Infinity;
      this.tell({ kind: "tick" });
    }, Math.max(0, Math.ceil(delayMs)));
  }

  // ------------------------------------------------------------------- actions

  #act(action: MoveAction): void {
    const { links } = this.#node;
    switch (action.kind) {
      case "send": {
        const text = JSON.stringify(action.message);
        links.send(action.to, MOVES_CHANNEL, text);
        return;
      }
      case "read":
        this.#ledger.read();
        return;
      case "give":
        this.#step("giving", action.move);
        this.#ledger.give(action);
        return;
      case "touch":
        this.#ledger.touch(action.revision);
        return;
      case "begin":
        this.#access.openAll("all");
        this.#node.strayKeys.removeAll();
        this.#isCurrent = true;
        for (const move of this.#waiting) this.#beginWaiting(move);
        return this.#onStep({ kind: "leading" });
      case "open":
        this.#access.open(
          action.slots,
          action.to === "all" ? "all but migrate" : action.to,
        );
        return this.#noteOpening(action);
      case "copy":
        return this.#copy(action);
      case "stop-copy":
        return this.#stopCopy(action.attempt);
      case "gone":
        // Those that this node has given away are removed at once; of others, tools may
        // want the keys.
        return;
      case "take":
        this.#arrivals.add(action.attempt, action.slots);
        return this.#arrivals.refuseOpen(this.#view.myShard.importing);
      case "drop":
        this.#arrivals.end(action.slots, "the migration was aborted");
        this.#forget(action.slots, this.#permits.remove(action.slots));
        return this.#onStep({ kind: "dropped", slots: action.slots });
      case "own":
        this.#arrivals.end(action.slots, "the slots have moved");
        this.#leftOvers.remove(action.slots);
        return this.#onStep({ kind: "taken", slots: action.slots });
      case "ended":
        return this.#end(action);
    }
  }

  #end(action: Extract<MoveAction, { readonly kind: "ended" }>): void {
    const slots = this.#leaving.get(action.move)?.slots;
    this.#leaving.delete(action.move);
    if (slots !== undefined && this.#isCurrent) this.#access.open(slots, "all");
    if (slots !== undefined && action.outcome === "moved") {
      this.#forget(slots, this.#node.strayKeys.remove(slots));
    }
    this.#onStep(action);
  }

  /** Slots are left over no more when their keys are gone. */
  async #forget(
    slots: readonly number[],
    removal: Promise<unknown>,
  ): Promise<void> {
    await removal;
    await this.#leftOvers.forget(slots);
  }

  #step(
    kind: "copying" | "following" | "paused" | "resumed" | "giving",
    move: string,
  ): void {
    this.#onStep({ kind, move });
  }

  #noteOpening(
    { slots, to }: Extract<MoveAction, { readonly kind: "open" }>,
  ): void {
    for (const [move, leaving] of this.#leaving) {
      if (leaving.slots !== slots || to === "nothing") continue;
      this.#step(to === "reads" ? "paused" : "resumed", move);
    }
  }

  // --------------------------------------------------------------- to elsewhere

  #copy(
    { attempt, slots, to }: Extract<MoveAction, { readonly kind: "copy" }>,
  ): void {
    const [move] = [...this.#leaving].find(([, one]) => one.slots === slots)!;
    const order: CopyOrder = { attempt, move, slots, to };
    const copy = new OutgoingCopy(
      this.#node,
      order,
      {
        onWhole: () => {
          this.#step("following", move);
          this.#schedule();
        },
        onEnd: (reason) => {
          this.#onStep({ kind: "retried", move, reason });
          this.tell({ kind: "disconnected", attempt });
        },
      },
    );
    this.#copies = [...this.#copies, copy];
    this.#step("copying", move);
  }

  #stopCopy(attempt: Attempt): void {
    const isStopped = ({ order }: OutgoingCopy) =>
      isSame(order.attempt, attempt);
    for (const copy of this.#copies) if (isStopped(copy)) copy.close();
    this.#copies = this.#copies.filter((copy) => !isStopped(copy));
  }

  /** Takes the data of an attempt. */
  accept(flow: Flow, words: readonly string[], from: string): FlowEvents {
    return this.#arrivals.accept(flow, words, from);
  }
}
