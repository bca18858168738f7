/**
 * Exponential backoff of elections. When a leader that this node replaced for its
 * silence turns out to be alive, the timeout was too short for this machine or network,
 * and the node waits twice as long the next time. Leaders that died do not count.
 */

import { RecentFailures } from "./recent_failures.ts";

/** The wait is at most 2³ T. */
const DOUBLINGS_MAX = 3;

/** The recent false suspicions of one node. */
export class ElectionBackoff {
  /** Run number of the leader that this node replaced last, until it is heard again. */
  #replacedRun: string | undefined = undefined;
  /** Replaced leaders that were heard again. */
  readonly #mistakes = new RecentFailures(DOUBLINGS_MAX);

  /** This node was elected in the place of a silent process. */
  noteReplaced(run: string | undefined): void {
    this.#replacedRun = run;
  }

  /** A process has asked to replicate from this node. */
  noteAlive(run: string, nowMs: number): void {
    if (run !== this.#replacedRun) return;
    this.#replacedRun = undefined;
    this.#mistakes.note(nowMs);
  }

  /** Milliseconds to wait for a silent leader in addition to T. */
  delayMs(failoverMs: number, nowMs: number): number {
    return this.#mistakes.delayMs(failoverMs, nowMs);
  }
}
