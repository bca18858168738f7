/**
 * Anticipatory batching, as in a disk scheduler or a journal's group commit. Clients in a tight
 * loop drift apart, and then each batch has two or three of them and pays all its messages for
 * those. If they wait for each other they stay in step, and all of them are served sooner.
 *
 * A client is _eager_ while it mostly sends its next command within a few service times of its
 * reply. Only eager clients ever wait, and only for eager ones: any other starts the batch at once.
 * The service time grows when processors are scarce, and so do the waits and the batches.
 */

import type { Clock } from "../../base/interfaces.ts";
import type { SetTimer } from "../../base/platform.ts";

/** A client is eager from this score on. A prompt command adds 1, and a late one takes 2. */
const EAGER_SCORE = 16;
const SCORE_MAX = 32;
/** In service times: how soon a command is prompt, and how long a batch may wait. */
const PROMPT_FACTOR = 3;
const WAIT_FACTOR = 3;
/** The weight of a new value in a moving average. */
const WEIGHT = 1 / 16;
/** Fewer clients are served sooner one by one. */
const CLIENTS_MIN = 6;
/** So many share the fixed costs well enough, or one for each shard. */
const BATCH_CLIENTS = 32;
/** A batch begins when it has this multiple of the clients that are still expected. */
const QUORUM_FACTOR = 8;
/** A wait ends when nothing has happened for a step, and after a few steps in any case. */
const STEP_MS = 2;
const STEPS_MAX = 3;
/** A command that has waited longer says nothing about the next. */
const SERVICE_MS_MAX = STEP_MS * STEPS_MAX;
/** With more time between arrivals, batches of this cost are too cheap to be worth a wait. */
const GAP_MS_MAX = { "one round trip": 0.25, "locks": 2 } as const;
/** A wait in vain is a debt of this time, and nothing waits while too much is unpaid. */
const MISS_MS = 32 * STEP_MS;
const DEBT_MS_MAX = 3 * MISS_MS;

/** Dependencies of a {@linkcode Gathering}. */
export interface GatheringParts {
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly setTimer: SetTimer;
}

/** When one client has sent its last command, and how promptly it usually sends the next. */
export class ClientTiming {
  gathering: Gathering | undefined = undefined;
  state: "waiting" | "sent" | "answered" = "answered";
  score = 0;
  // Without a number to begin with, V8 would allocate each value of these fields.
  sentMs: number = Infinity;
  /** Its next command is prompt until then. */
  dueMs: number = Infinity;

  /** The client has the reply of its command. */
  answer(): void {
    if (this.state !== "answered") this.gathering?.noteAnswer(this);
  }
}

/** Decides when the next batch of one kind begins. */
export class Gathering {
  readonly #gapMsMax: number;
  /** Called when a batch that `holds` has kept back may begin without a further arrival. */
  onDue: () => void = () => {};
  /** The eager clients of the next batch, and those of earlier ones. */
  #waiting: ClientTiming[] = [];
  readonly #expected: ClientTiming[] = [];
  /** Moving averages of the time from a batch's start to an answer, and between arrivals. */
  #serviceMs = 0.5;
  #gapMs: number;
  #arrivedMs: number = -Infinity;
  /** When the first of the waiting clients has arrived. */
  #sinceMs: number = Infinity;
  #isUrgent = false;
  #hasProgressed = false;
  /** When the debt for waits in vain will be paid. */
  #paidMs: number = -Infinity;
  #steps = 0;
  #cancelTimer: (() => void) | undefined = undefined;

  constructor(readonly parts: GatheringParts, cost: keyof typeof GAP_MS_MAX) {
    this.#gapMsMax = GAP_MS_MAX[cost];
    this.#gapMs = 2 * this.#gapMsMax;
  }

  /** A client's command has joined the next batch. `holds` has to follow. */
  arrive(timing: ClientTiming): void {
    const nowMs = this.parts.clock.monotonicMs();
    const isPrompt = timing.gathering === this && nowMs <= timing.dueMs;
    timing.score = isPrompt
      ? Math.min(timing.score + 1, SCORE_MAX)
      : Math.max(timing.score - 2, 0);
    timing.gathering = this;
    timing.state = "waiting";
    const gapMs = Math.min(nowMs - this.#arrivedMs, 4 * this.#gapMsMax);
    this.#gapMs += WEIGHT * (gapMs - this.#gapMs);
    this.#arrivedMs = nowMs;
    if (this.#waiting.length === 0) this.#sinceMs = nowMs;
    this.#hasProgressed = true;
    timing.sentMs = nowMs;
    if (timing.score >= EAGER_SCORE) this.#waiting.push(timing);
    else this.#isUrgent = true;
  }

  noteAnswer(timing: ClientTiming): void {
    const nowMs = this.parts.clock.monotonicMs();
    const serviceMs = Math.min(nowMs - timing.sentMs, SERVICE_MS_MAX);
    this.#serviceMs += WEIGHT * (serviceMs - this.#serviceMs);
    timing.state = "answered";
    timing.dueMs = nowMs + PROMPT_FACTOR * this.#serviceMs;
    this.#hasProgressed = true;
  }

  /**
   * Whether the next batch waits for more clients. If not, it has to begin now.
   * @param isUrgent it has members that are late already
   */
  holds(shardCount: number, isUrgent: boolean = false): boolean {
    const waiting = this.#waiting;
    const { length } = waiting;
    const fullCount = Math.max(BATCH_CLIENTS, shardCount);
    const mayWait = !isUrgent && !this.#isUrgent;
    this.#isUrgent = false;
    if (length === 0) return false;
    const nowMs = this.parts.clock.monotonicMs();
    const expected = this.#countExpected(nowMs);
    const isWorthIt = this.#gapMs <= this.#gapMsMax &&
      length + expected >= CLIENTS_MIN &&
      length < Math.min(fullCount, QUORUM_FACTOR * expected);
    const hasTime = nowMs - this.#sinceMs <= WAIT_FACTOR * this.#serviceMs &&
      this.#paidMs - nowMs <= DEBT_MS_MAX;
    if (mayWait && isWorthIt && hasTime) {
      if (this.#cancelTimer === undefined) this.#wait();
      return true;
    }
    this.close();
    this.#steps = 0;
    this.#waiting = [];
    for (const timing of waiting) {
      if (timing.state !== "waiting") continue;
      timing.state = "sent";
      timing.sentMs = nowMs;
      if (this.#expected.length < 4 * fullCount) this.#expected.push(timing);
    }
    return false;
  }

  close(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
  }

  /** Forgets the clients that have come back, or should have. */
  #countExpected(nowMs: number): number {
    const expected = this.#expected;
    let count = 0;
    for (const timing of expected) {
      const isComing = timing.gathering === this &&
        (timing.state === "sent" ||
          timing.state === "answered" && nowMs <= timing.dueMs);
      if (isComing) expected[count++] = timing;
    }
    while (expected.length > count) expected.pop();
    return count;
  }

  #wait(): void {
    this.#hasProgressed = false;
    this.#cancelTimer = this.parts.setTimer(this.#onStep, STEP_MS);
  }

  readonly #onStep = (): void => {
    if (this.#hasProgressed && ++this.#steps < STEPS_MAX) return this.#wait();
    this.#cancelTimer = undefined;
    this.#paidMs = Math.max(this.#paidMs, this.parts.clock.monotonicMs()) +
      MISS_MS;
    this.#expected.length = 0;
    this.onDue();
  };
}
