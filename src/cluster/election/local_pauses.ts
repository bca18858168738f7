/**
 * Local pause detection: the times in which this process did not read its sockets,
 * because it was busy, stopped or starved of CPU. They do not count as silence of
 * other nodes, whose messages may be waiting, or who may have been paused as well.
 *
 * Repeated pauses also mean that the machine is overloaded, and that the silence of
 * others says little. They lengthen the timeouts, like Lifeguard's local health multiplier.
 */

/** An event is late by this share of the heartbeat interval after a pause. */
const LATE_SHARE = 1 / 5;
/** This share counts as listening, so that a node that is always late still suspects. */
const LISTENING_SHARE = 1 / 4;
/** More than fit into the longest timeout, at one listening share each. */
const PAUSES_MAX = 128;
/** Pauses count as overload for so many times T: ten seconds by default. */
const OVERLOAD_MEMORY = 20;
/** So many pauses in that time are long commands or garbage collections, and no overload. */
const ORDINARY_PAUSES = 2;
/** Overload adds at most so many times T to a timeout. */
const OVERLOAD_MAX = 7;

/** A span of monotonic time. */
interface Pause {
  readonly startMs: number;
  readonly endMs: number;
}

/** The most recent pauses of this process. */
export class LocalPauses {
  /** Oldest first. */
  readonly #pauses: Pause[] = [];

  /**
   * Records the time between two events as a pause if the second one is late.
   * @param dueMs time at which a tick was due
   * @param intervalMs time between heartbeats
   */
  noteEvent(
    previousMs: number,
    dueMs: number,
    nowMs: number,
    intervalMs: number,
  ): void {
    if (nowMs - dueMs <= intervalMs * LATE_SHARE) return;
    const startMs = previousMs + intervalMs * LISTENING_SHARE;
    if (startMs >= nowMs) return;
    this.#pauses.push({ startMs, endMs: nowMs });
    if (this.#pauses.length > PAUSES_MAX) this.#pauses.shift();
  }

  /** Milliseconds for which the process has been paused since a time. */
  pausedMs(sinceMs: number): number {
    let totalMs = 0;
    for (let index = this.#pauses.length - 1; index >= 0; index--) {
      const { startMs, endMs } = this.#pauses[index];
      if (endMs <= sinceMs) break;
      totalMs += endMs - Math.max(startMs, sinceMs);
    }
    return totalMs;
  }

  /** Milliseconds to wait for a silent node in addition to its timeout. */
  overloadMs(failoverMs: number, nowMs: number): number {
    const sinceMs = nowMs - OVERLOAD_MEMORY * failoverMs;
    let totalMs = 0;
    const latest = this.#pauses.length - 1 - ORDINARY_PAUSES;
    for (let index = latest; index >= 0; index--) {
      const { startMs, endMs } = this.#pauses[index];
      if (endMs <= sinceMs) break;
      totalMs += Math.min(endMs - startMs, failoverMs);
    }
    return Math.min(totalMs, OVERLOAD_MAX * failoverMs);
  }
}
