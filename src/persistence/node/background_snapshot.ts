/** The background snapshot in progress, of which there is at most one. */

import type { Clock } from "../../base/interfaces.ts";
import type { PersistenceFigures } from "./figures.ts";
import type { Background } from "./snapshot_writer.ts";

/** Tracks the save or stream that runs in the background, and its metrics. */
export class BackgroundSnapshot {
  /** The snapshot in progress. Setting it directly leaves the metrics as they are. */
  current: Background | undefined = undefined;
  readonly #clock: Clock;
  #startedSeconds = -1;
  #lastDurationSeconds = -1;
  #lastKeptBytes = 0;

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
    this.#lastKeptBytes = background.keptBytes;
    this.#lastDurationSeconds = this.#nowSeconds() - this.#startedSeconds;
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

  figures(): Pick<
    PersistenceFigures,
    | "lastDurationSeconds"
    | "currentDurationSeconds"
    | "keysTotal"
    | "keysDone"
    | "keptBytes"
    | "lastKeptBytes"
  > {
    const background = this.current;
    return {
      lastDurationSeconds: this.#lastDurationSeconds,
      currentDurationSeconds: background === undefined
        ? -1
        : this.#nowSeconds() - this.#startedSeconds,
      keysTotal: background?.keysTotal ?? 0,
      keysDone: background?.keysDone ?? 0,
      keptBytes: background?.keptBytes ?? 0,
      lastKeptBytes: this.#lastKeptBytes,
    };
  }

  #nowSeconds(): number {
    return Math.floor(this.#clock.nowMs() / 1000);
  }
}
