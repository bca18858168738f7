/** Finds the clients that keep transient memory without reading or sending. */

/** A client has stalled if it has not moved `PROGRESS_BYTES` in this time. */
export const STALL_MS = 5000;
const PROGRESS_BYTES = 64 * 1024;
/** A longer time between two looks means that the server itself has not run. */
const LOOK_MS_MAX = 1000;

/** A connection that may keep transient memory. */
export interface Holder {
  /** All bytes that it has sent and received. */
  readonly movedBytes: number;
  /** The bytes that it keeps until its peer reads or sends; 0 if they are few, or it waits for the server. */
  readonly stuckBytes: number;
}

/** The traffic of a holder at its last progress, and the time since. */
interface Progress {
  readonly bytes: number;
  idleMs: number;
}

/** Finds the holders that make no progress. */
export class StallWatch<One extends Holder> {
  #progress = new Map<One, Progress>();
  #lookedMs = 0;

  /** Returns those that have stalled, the largest first. To be called periodically. */
  look(holders: Iterable<One>, nowMs: number): One[] {
    const elapsedMs = Math.min(nowMs - this.#lookedMs, LOOK_MS_MAX);
    const before = this.#progress;
    const stalled: One[] = [];
    this.#lookedMs = nowMs;
    this.#progress = new Map();
    for (const holder of holders) {
      if (holder.stuckBytes === 0) continue;
      const bytes = holder.movedBytes;
      let progress = before.get(holder);
      if (progress === undefined || bytes - progress.bytes >= PROGRESS_BYTES) {
        progress = { bytes, idleMs: 0 };
      } else progress.idleMs += elapsedMs;
      this.#progress.set(holder, progress);
      if (progress.idleMs >= STALL_MS) stalled.push(holder);
    }
    return stalled.sort((one, other) => other.stuckBytes - one.stuckBytes);
  }

  forget(): void {
    if (this.#progress.size > 0) this.#progress.clear();
  }
}
