/**
 * The loop of a thread that others give work: batch after batch while there is some,
 * asleep while there is none. Batches follow each other in microtasks, during which
 * no timer fires and no socket is polled; so the loop gives way after each slice of
 * work (docs/internals/decisions/0012).
 */

import type { Clock } from "../base/interfaces.ts";
import type { Bell } from "./bell.ts";

/** Work for so long, in one batch or in many, is followed by a turn of all else. */
const SLICE_MS = 1;

/** The runtime of a thread, as its loop needs it. */
export interface LoopParts {
  readonly clock: Pick<Clock, "monotonicMs">;
  afterWaitingEvents(callback: () => void): void;
}

/** The work of a thread. Whoever makes `hasWork` true rings the bell. */
export interface Work {
  hasWork(): boolean;
  /** Does a batch of it. */
  work(): void;
}

export class WorkLoop {
  readonly #parts: LoopParts;
  readonly #bell: Bell;
  readonly #work: Work;
  #leftMs = SLICE_MS;
  #untilMs = 0;

  constructor(parts: LoopParts, bell: Bell, work: Work) {
    this.#parts = parts;
    this.#bell = bell;
    this.#work = work;
  }

  /** Begins, never before it has returned. */
  start(): void {
    this.#sleep();
  }

  /** Whether the present batch is to end. */
  isTimeUp(): boolean {
    return this.#parts.clock.monotonicMs() >= this.#untilMs;
  }

  #sleep(): void {
    this.#bell.sleep(this.#hasWork, this.#run);
  }

  readonly #hasWork = (): boolean => this.#work.hasWork();

  readonly #run = (): void => {
    const { clock } = this.#parts;
    this.#untilMs = clock.monotonicMs() + this.#leftMs;
    this.#work.work();
    this.#leftMs = this.#untilMs - clock.monotonicMs();
    if (this.#leftMs > 0) return this.#sleep();
    this.#leftMs = SLICE_MS;
    this.#parts.afterWaitingEvents(this.#run);
  };
}
