/** Presence of the other nodes, as far as the store tells, and since when. */

import type { Clock } from "../../base/interfaces.ts";
import type { Liveness } from "../topology/view.ts";

/** Derives each node's health from its lease in the store. */
export class LivenessTracker {
  /** `sinceMs` is only shown. The timeout runs from `changedMs`, on the monotonic clock. */
  readonly #nodes = new Map<string, Liveness & { changedMs: number }>();

  /**
   * Takes note of who is here. Returns after how many milliseconds a node that is
   * missing will count as failed; undefined if there is none.
   * @param present ids of nodes that keep a lease
   * @param expected ids of all nodes
   */
  note(
    present: ReadonlySet<string>,
    expected: readonly string[],
    clock: Clock,
    timeoutMs: number,
  ): number | undefined {
    let nextMs: number | undefined = undefined;
    const nowMs = clock.monotonicMs();
    for (const node of expected) {
      const before = this.#nodes.get(node);
      const isHere = present.has(node);
      const wasHere = before === undefined || before.health === "online";
      const { sinceMs, changedMs } = before !== undefined && isHere === wasHere
        ? before
        : { sinceMs: clock.nowMs(), changedMs: nowMs };
      const leftMs = changedMs + timeoutMs - nowMs;
      if (!isHere && leftMs > 0) nextMs = Math.min(nextMs ?? leftMs, leftMs);
      const missing = leftMs > 0 ? "suspected" : "failed";
      const health = isHere ? "online" : missing;
      this.#nodes.set(node, { health, sinceMs, changedMs });
    }
    return nextMs;
  }

  /** A node that nothing was noted of has just come. */
  of(node: string): Liveness {
    return this.#nodes.get(node) ?? { health: "online", sinceMs: 0 };
  }
}
