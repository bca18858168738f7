/** Slots on their way to this node, each attempt with the copy that it takes. */

import type { Flow, FlowEvents } from "../../bus/flow.ts";
import { type Attempt, isSame } from "../messages.ts";
import type { FlushGuard } from "./slot_holds.ts";
import { IncomingCopy, NO_ROOM } from "./incoming_copy.ts";
import type { RemovalPermits } from "./removal_permits.ts";
import type { LocalNode } from "../../node/local_node.ts";
import type { LeftOvers } from "./left_overs.ts";

/** Events of {@linkcode Arrivals}. */
export interface ArrivalsEvents {
  /** Keys of a move begin to come. */
  onBegin(move: string, slots: readonly number[], from: string): void;
  /** Everything is executed here that the source had written when its log was so long. */
  onReceived(attempt: Attempt, position: number): void;
}

interface Arrival {
  readonly attempt: Attempt;
  readonly slots: readonly number[];
  /** Resolves when they have no old keys. */
  readonly ready: Promise<unknown>;
  copy: IncomingCopy | undefined;
  /** Why they cannot come now. */
  problem: string | undefined;
}

/** Commands that remove all keys wait no longer for the other nodes. */
const FLUSH_MS = 1000;
/** Nothing is taken for so long when there was no room. */
const FULL_MS = 10_000;
const FLUSHED = "a flush of the node's keys is pending";
const NOT_EMPTIED = "the slots have changed their owner";
const OPEN = "these slots are being migrated key by key";

/** For flows that are taken by nobody. */
const NOBODY: FlowEvents = {
  onData() {},
  onNote() {},
  onRoom() {},
  onEnd() {},
};

/** Accepts incoming copies, and keeps flushes away from their keys. */
export class Arrivals implements FlushGuard {
  readonly #node: LocalNode;
  readonly #leftOvers: LeftOvers;
  readonly #permits: RemovalPermits;
  readonly #events: ArrivalsEvents;
  #arrivals: readonly Arrival[] = [];
  /** Present while somebody waits until there are none, to remove all keys. */
  #flushTimer: ReturnType<typeof setTimeout> | undefined = undefined;
  flushProblem: string | undefined = undefined;
  #fullUntilMs = -Infinity;

  constructor(
    node: LocalNode,
    leftOvers: LeftOvers,
    permits: RemovalPermits,
    events: ArrivalsEvents,
  ) {
    this.#node = node;
    this.#leftOvers = leftOvers;
    this.#permits = permits;
    this.#events = events;
  }

  get isAny(): boolean {
    return this.#arrivals.length > 0;
  }

  has(slot: number): boolean {
    return this.#arrivals.some(({ slots }) => slots.includes(slot));
  }

  /** Slots are about to come. */
  add(attempt: Attempt, slots: readonly number[]): void {
    const { server: { clock } } = this.#node;
    const emptied = this.#permits.remove(slots, attempt).then((isEmpty) => {
      if (!isEmpty) refuse(arrival, arrival.problem ?? NOT_EMPTIED);
    });
    const ready = Promise.all([this.#leftOvers.add(slots), emptied]);
    const problem = this.#flushTimer !== undefined
      ? FLUSHED
      : clock.monotonicMs() < this.#fullUntilMs
      ? NO_ROOM
      : undefined;
    const arrival: Arrival = {
      attempt,
      slots,
      ready,
      copy: undefined,
      problem,
    };
    this.#become([...this.#arrivals, arrival]);
  }

  #become(arrivals: readonly Arrival[]): void {
    this.#arrivals = arrivals;
    const { holds } = this.#node.routing;
    if (this.isAny) return holds.guard(this);
    clearTimeout(this.#flushTimer);
    this.#flushTimer = undefined;
    this.flushProblem = undefined;
    holds.guard(undefined);
  }

  /** Takes the data of an attempt. */
  accept(
    flow: Flow,
    [attemptText = "{}", move = ""]: readonly string[],
    from: string,
  ): FlowEvents {
    const attempt: Attempt = JSON.parse(attemptText);
    const arrival = this.#arrivals.find((one) => isSame(one.attempt, attempt));
    if (arrival === undefined || arrival.copy !== undefined) {
      flow.end("the migration attempt has ended");
      return NOBODY;
    }
    const { problem, ready, slots } = arrival;
    if (problem !== undefined) {
      flow.end(problem);
      return NOBODY;
    }
    const { server } = this.#node;
    arrival.copy = new IncomingCopy(server, flow, attempt, ready, {
      onReceived: (position) => this.#events.onReceived(attempt, position),
      onFull: () => this.#fullUntilMs = server.clock.monotonicMs() + FULL_MS,
    });
    this.#events.onBegin(move, slots, from);
    return arrival.copy;
  }

  /** These slots come no more, or have come. */
  end(slots: readonly number[], reason: string): void {
    const ended = new Set(slots);
    const isEnded = (one: Arrival) => one.slots.some((slot) => ended.has(slot));
    for (const one of this.#arrivals) if (isEnded(one)) one.copy?.close(reason);
    this.#become(this.#arrivals.filter((one) => !isEnded(one)));
  }

  endAll(reason: string): void {
    for (const { copy } of this.#arrivals) copy?.close(reason);
    this.#become([]);
  }

  /** Has the other nodes give their attempts up, which soon begin anew. */
  noteFlush(): void {
    if (this.#flushTimer !== undefined) return;
    this.#flushTimer = setTimeout(() => {
      this.flushProblem =
        "TRYAGAIN Slots are being imported from a node that is not responding";
      this.#node.routing.holds.guard(this);
    }, FLUSH_MS);
    for (const arrival of this.#arrivals) refuse(arrival, FLUSHED);
  }

  /**
   * To be called with the slots whose keys are moved one by one: these are not to be told
   * from those of a copy.
   */
  refuseOpen(importing: ReadonlyMap<number, string>): void {
    if (importing.size === 0) return;
    for (const arrival of this.#arrivals) {
      const isOpen = arrival.slots.some((slot) => importing.has(slot));
      if (isOpen) refuse(arrival, OPEN);
    }
  }
}

function refuse(arrival: Arrival, problem: string): void {
  arrival.problem = problem;
  arrival.copy?.close(problem);
}
