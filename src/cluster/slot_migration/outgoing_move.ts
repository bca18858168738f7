/**
 * Slots on their way to another shard, as the leader of the source sees it.
 *
 *   waiting ─ offer ▶ offered ─ accept ▶ copying ─ near ▶ paused ─ all there ▶ asked
 *      ▲                 │                  │  ▲             │                   │
 *      └─ no answer, ────┴──────────────────┘  └─ too slow ──┴── still ours ─────┤
 *         connection lost                                            moved, or ◀─┘
 *                                                                    cancelled
 */

import { RetryInterval } from "../retry_interval.ts";
import type { MoveEvent, SlotTable } from "./events.ts";
import { type Attempt, type Have, isSame } from "./messages.ts";
import type { MoveState } from "./state.ts";

/** A time, and how long the log was then. */
interface Mark {
  readonly atMs: number;
  readonly offset: number;
}

/** Marks that are remembered, and how many are made in the time of a pause. */
const MARKS_MAX = 64;
const MARKS_A_PAUSE = 32;
/**
 * A target that has said nothing for so many times `retryMs` is given up. One large value
 * can keep either node busy for longer in every attempt, so the limit backs off exponentially.
 */
const SILENCE = 10;
const SILENCE_MAX = 3000;
/** After a pause that was of no use, so many times its length pass until the next. */
const RECOVERY = 10;
/**
 * A target that is far away, or has a slow disk, always lacks what was written just now.
 * The longer that lasts, the longer clients may wait in the end: else the slots would never
 * move while they write. One more `pauseMsMax` each such time, and how many there are.
 */
const BACKOFF_STEP_MS = 2000;
const PAUSES_MAX = 10;

/** The state machine of one slot migration at its source. */
export class OutgoingMove {
  readonly move: string;
  readonly slots: readonly number[];
  readonly to: string;
  #seenTable: SlotTable | undefined = undefined;
  #wasOwner = false;
  /** How long an offer waits for its answer. */
  readonly offers: RetryInterval = new RetryInterval();
  readonly #state: MoveState;
  readonly #newAttempt: () => Attempt;
  #phase: "waiting" | "offered" | "copying" | "paused" | "asked" = "waiting";
  #attempt: Attempt | undefined = undefined;
  #target = { node: "", epoch: -1 };
  /** When the present phase, or the latest request, began. */
  #sinceMs = -Infinity;
  #pauseEndMs = -Infinity;
  /** Readings of the table that had come by then. */
  #readCount = 0;
  /** No pause before. */
  #patientUntilMs = -Infinity;
  #marks: Mark[] = [];
  /** The target's in-sync set has everything up to here, and said so then. */
  #hasPosition = -1;
  #heardMs = -Infinity;
  #silence = SILENCE;
  /** Since then it has all keys, and lacks what has been written meanwhile at most. */
  #followsSinceMs = Infinity;
  /** Nothing is written to the slots behind it (S3). */
  #lastOffset = Infinity;
  /** Revision with which the slots were to be given away. */
  #askedRevision = -1;
  #isCancelled = false;
  /** The request was refused; so many readings had come by then. */
  #refusedCount = Infinity;
  /** It has asked to change the document, so that the slots can be given no more. */
  #hasTouched = false;

  constructor(
    { move, slots, to }: Extract<MoveEvent, { readonly kind: "move" }>,
    state: MoveState,
    newAttempt: () => Attempt,
  ) {
    this.move = move;
    this.slots = slots;
    this.to = to;
    this.#state = state;
    this.#newAttempt = newAttempt;
  }

  isOf(attempt: Attempt): boolean {
    return this.#attempt !== undefined && isSame(this.#attempt, attempt);
  }

  cancel(): void {
    this.#isCancelled = true;
  }

  #enter(phase: "waiting" | "offered" | "copying" | "paused" | "asked"): void {
    this.#phase = phase;
    this.#sinceMs = this.#state.nowMs;
  }

  // --------------------------------------------------------------------- events

  accept(from: string, epoch: number): void {
    if (this.#phase !== "offered") return;
    this.#target = { node: from, epoch };
    this.#hasPosition = -1;
    this.#followsSinceMs = Infinity;
    this.#marks = [];
    const { slots } = this;
    const attempt = this.#attempt!;
    this.#state.act({ kind: "copy", attempt, slots, to: from });
    this.#enter("copying");
  }

  /** The target's in-sync set has more. */
  advance({ epoch, position }: Have): void {
    // Another leader of the target knows nothing of this attempt.
    if (epoch !== this.#target.epoch) return;
    const { nowMs } = this.#state;
    this.#hasPosition = Math.max(this.#hasPosition, position);
    this.#heardMs = nowMs;
    if (position >= 0) {
      this.#followsSinceMs = Math.min(this.#followsSinceMs, nowMs);
    }
  }

  /** The target may have another leader. */
  noteLeader(shard: string, epoch: number): void {
    if (shard === this.to && epoch > this.#target.epoch) this.disconnect();
  }

  /** The connection for the data has ended. */
  disconnect(): void {
    if (this.#phase === "copying" || this.#phase === "paused") this.#restart();
  }

  /** The store did not do what it was asked for. */
  noteRefused(): void {
    if (this.#phase === "asked") this.#refusedCount = this.#state.readCount;
  }

  // -------------------------------------------------------------- at each event

  /** Returns how it has ended, if it has. */
  proceed(): "moved" | "cancelled" | "not-owned" | undefined {
    const outcome = this.#proceed();
    if (outcome === undefined) this.#awaitEnd();
    return outcome;
  }

  /** However nothing happens, the present phase does not last for ever. */
  #awaitEnd(): void {
    const { retryMs } = this.#state.settings;
    if (this.#phase === "paused") {
      this.#state.isPast(this.#pauseEndMs);
    } else if (this.#phase === "offered") {
      this.#state.isPast(this.#offerEndMs);
    } else this.#state.isPast(this.#sinceMs + retryMs);
  }

  #proceed(): "moved" | "cancelled" | "not-owned" | undefined {
    if (this.#phase === "asked" && !this.#isDecided) {
      this.#askAgain();
      return undefined;
    }
    if (!this.#isOwner) {
      const isMoved = this.#phase === "asked" &&
        this.#state.owns(this.to, this.slots);
      if (isMoved) this.#stopCopy();
      else this.#giveUp();
      return isMoved ? "moved" : "not-owned";
    }
    if (this.#phase === "asked") this.#goOn();
    if (this.#isCancelled) {
      this.#giveUp();
      return "cancelled";
    }
    if (this.#phase === "waiting") this.#offer();
    else if (this.#phase === "offered") this.#offerAgain();
    else if (this.#phase === "copying") this.#considerPause();
    else if (this.#phase === "paused") this.#considerAsking();
    return undefined;
  }

  /** Whether the slots are still this shard's, looked up when the table has changed. */
  get #isOwner(): boolean {
    const { table, settings } = this.#state;
    if (table !== this.#seenTable) {
      this.#seenTable = table;
      this.#wasOwner = this.#state.owns(settings.shard, this.slots);
    }
    return this.#wasOwner;
  }

  #offer(): void {
    const { leaders, settings } = this.#state;
    const leader = leaders.get(this.to);
    const isDue = this.#state.isPast(this.#sinceMs + settings.retryMs);
    if (leader === undefined || !isDue) return;
    const attempt = this.#newAttempt();
    this.#attempt = attempt;
    const { slots } = this;
    this.#state.send(leader.node, { kind: "offer", attempt, slots });
    this.offers.advance();
    this.#enter("offered");
  }

  #offerAgain(): void {
    if (this.#state.isPast(this.#offerEndMs)) this.#restart();
  }

  get #offerEndMs(): number {
    return this.#sinceMs + this.offers.ms(2 * this.#state.settings.retryMs);
  }

  /** Gives the attempt up, before anything has been asked for, and begins another. */
  #restart(): void {
    this.#giveUp();
    this.#enter("waiting");
  }

  /** Nothing has been asked for that could still be done. */
  #giveUp(): void {
    const attempt = this.#attempt;
    if (this.#phase === "paused" || this.#phase === "asked") this.#open("all");
    if (attempt === undefined) return;
    if (this.#phase !== "offered") {
      this.#stopCopy();
      this.#state.send(this.#target.node, { kind: "over", attempt });
    }
    this.#attempt = undefined;
  }

  #stopCopy(): void {
    this.#state.act({ kind: "stop-copy", attempt: this.#attempt! });
  }

  #open(to: "all" | "reads" | "nothing"): void {
    this.#state.act({ kind: "open", slots: this.slots, to });
  }

  // --------------------------------------------------------------------- pausing

  /** Longest pause by now. */
  get #pauseMsMax(): number {
    const { nowMs, settings } = this.#state;
    const triedMs = Math.max(0, nowMs - this.#followsSinceMs);
    return settings.pauseMsMax *
      Math.min(1 + triedMs / BACKOFF_STEP_MS, PAUSES_MAX);
  }

  /** Pauses when what is written now will soon be there. */
  #considerPause(): void {
    const { nowMs, offset, readCount, settings: { retryMs } } = this.#state;
    const pauseMsMax = this.#pauseMsMax;
    const there = this.#marks.findLast((mark) =>
      mark.offset <= this.#hasPosition
    );
    const markedMs = this.#marks.at(-1)?.atMs ?? -Infinity;
    if (nowMs - markedMs >= pauseMsMax / MARKS_A_PAUSE) {
      this.#marks = [...this.#marks, { atMs: nowMs, offset }].slice(-MARKS_MAX);
    }
    const heardMs = Math.max(this.#heardMs, this.#sinceMs);
    if (this.#state.isPast(heardMs + this.#silence * retryMs)) {
      this.#silence = Math.min(2 * (nowMs - heardMs) / retryMs, SILENCE_MAX);
      return this.#restart();
    }
    const isNear = this.#hasPosition >= offset ||
      (there !== undefined && nowMs - there.atMs <= pauseMsMax / 4);
    if (!isNear) return;
    if (!this.#state.isPast(this.#patientUntilMs)) return;
    if (this.#state.settings.isFree?.(this.slots) === false) return; // T9
    this.#open("reads"); // S3
    this.#lastOffset = offset;
    this.#pauseEndMs = nowMs + pauseMsMax;
    this.#readCount = readCount;
    this.#enter("paused");
    // So the outcome of what it will ask for will be known, and soon.
    this.#state.read();
  }

  #considerAsking(): void {
    const { readCount, committedOffset, nowMs, table } = this.#state;
    const isThere = this.#hasPosition >= this.#lastOffset && // S2
      committedOffset >= this.#lastOffset && readCount > this.#readCount;
    if (isThere) {
      this.#open("nothing"); // S4
      this.#askedRevision = table!.revision;
      this.#refusedCount = Infinity;
      this.#hasTouched = false;
      this.#enter("asked");
      this.#give();
      return;
    }
    if (!this.#state.isPast(this.#pauseEndMs)) return;
    this.#open("all");
    this.#patientUntilMs = nowMs + RECOVERY * this.#pauseMsMax;
    this.#enter("copying");
  }

  // ---------------------------------------------------------------------- asking

  #give(): void {
    const { settings: { epoch } } = this.#state;
    this.#sinceMs = this.#state.nowMs;
    this.#state.act({
      kind: "give",
      move: this.move,
      slots: this.slots,
      revision: this.#askedRevision,
      to: this.to,
      epoch,
      toEpoch: this.#target.epoch,
    }); // S5
  }

  /** Until the document has moved, it may happen at any time (S6). */
  get #isDecided(): boolean {
    return this.#state.table!.revision !== this.#askedRevision;
  }

  /** Nobody knows the outcome, or the request cannot be done as things are. */
  #askAgain(): void {
    const { settings: { retryMs }, nowMs, readCount } = this.#state;
    // It was refused, and yet the document is as it was: a leader has been replaced.
    const isVain = readCount > this.#refusedCount;
    const isLate = this.#state.isPast(this.#sinceMs + retryMs);
    if (!isLate && !(isVain && !this.#hasTouched)) return;
    if (this.#isCancelled || isVain) {
      const { move } = this;
      const revision = this.#askedRevision;
      this.#sinceMs = nowMs;
      this.#hasTouched = true;
      this.#state.act({ kind: "touch", move, revision });
    } else this.#give();
    this.#state.read();
  }

  /** It was not done, and never will be. */
  #goOn(): void {
    this.#open("reads");
    this.#enter("paused");
    // Else the target still has everything.
    if (this.#hasTouched) this.#restart();
  }
}
