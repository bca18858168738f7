/** The background snapshot in progress, of which there is at most one. */

import type { Clock } from "../../base/interfaces.ts";
import type { Background } from "./snapshot_writer.ts";

/** Tracks the save or stream that runs in the background, and its metrics. */
export class BackgroundSnapshot {
  /** The snapshot in progress. Setting it directly leaves the metrics as they are. */
  current: Background | undefined = undefined;
  /** -1 if none has ended. */
  lastDurationSeconds = -1;
  /** Bytes of keys that the last one serialized early, because somebody was about to use them. */
  lastKeptBytes = 0;
  readonly #clock: Clock;
  #startedSeconds = -1;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get isRunning(): boolean {
    return this.current !== undefined;
  }

  begin(background: Background): void {
    this.current = background;
    this.#startedSeconds = this.#nowSeconds();
  }

  end(background: Background): void {
    // After an abort, the next snapshot may have begun before this is called.
    if (this.current === background) this.current = undefined;
    this.lastKeptBytes = background.keptBytes;
    this.lastDurationSeconds = this.#nowSeconds() - this.#startedSeconds;
  }

  /** Begins a snapshot, and ends it when it has succeeded or failed. */
  track(background: Background): Background {
    this.begin(background);
    const end = (): void => this.end(background);
    background.done.then(end, end);
    return background;
  }

  abort(): void {
    this.current?.abort();
  }

  /** -1 if none is in progress. */
  get durationSeconds(): number {
    return this.isRunning ? this.#nowSeconds() - this.#startedSeconds : -1;
  }

  #nowSeconds(): number {
    return Math.floor(this.#clock.nowMs() / 1000);
  }
}
