/** Says in the log every few seconds how far loading is, and how long it will take. */

import type { Clock } from "../../base/interfaces.ts";
import type { MessageLog } from "../../monitoring/log/log.ts";

const INTERVAL_MS = 5_000;

/** Logs the progress of loading. */
export class LoadingLog {
  readonly #log: MessageLog;
  readonly #clock: Clock;
  /** When loading began, and when the next line is due; undefined between loads. */
  #startedMs: number | undefined = undefined;
  #nextMs = 0;

  constructor(log: MessageLog, clock: Clock) {
    this.#log = log;
    this.#clock = clock;
  }

  /** To be called whenever something has been loaded. */
  note(loadedBytes: number, totalBytes: number): void {
    const nowMs = this.#clock.monotonicMs();
    if (this.#startedMs === undefined) {
      this.#startedMs = nowMs;
      this.#nextMs = nowMs + INTERVAL_MS;
    }
    if (nowMs < this.#nextMs || loadedBytes === 0) return;
    this.#nextMs = nowMs + INTERVAL_MS;
    if (totalBytes === 0) {
      const megabytes = (loadedBytes / 1024 / 1024).toFixed(1);
      this.#log.notice(`Loading: ${megabytes} Mb so far`);
      return;
    }
    const percent = loadedBytes / totalBytes * 100;
    const leftMs = (nowMs - this.#startedMs) *
      (totalBytes - loadedBytes) / loadedBytes;
    this.#log.notice(
      `Loading: ${percent.toFixed(1)} % of ${
        (totalBytes / 1024 / 1024).toFixed(1)
      } Mb, about ${Math.ceil(leftMs / 1000)} seconds left`,
    );
  }

  /** Loading has ended. */
  end(): void {
    this.#startedMs = undefined;
  }
}
