/**
 * Keeps the order of a pipeline over several shards (T13): the slots of all its commands are
 * locked before any runs, and each shard releases its own when it has run its share. Whoever
 * sees a later command's effect therefore waits for the earlier ones.
 */

import type { Server } from "../../../server/server.ts";
import { Batcher } from "../../transactions/batcher.ts";
import type { Coordinator, Job } from "../../transactions/coordinator.ts";
import type { Scatter } from "../scatter.ts";

/** With no more runs of commands for one node, sending one run after another is as quick. */
const SEQUENTIAL_RUNS_MAX = 3;

/** Starts the scatters of a node's clients, those of one round under the same locks. */
export class OrderedScatters {
  readonly #coordinator: Coordinator;
  readonly #batcher: Batcher<Scatter>;

  constructor(server: Server, coordinator: Coordinator) {
    this.#coordinator = coordinator;
    this.#batcher = new Batcher({
      kind: "hold",
      monotonicMs: () => server.clock.monotonicMs(),
      patienceMs: () => coordinator.patienceMs,
      // This node's own shares run in microtasks, and their locks would be in the way.
      later: (callback) => server.afterWaitingEvents(callback),
      together: (scatters, job) => this.#lock(scatters, job),
      alone: (scatter) => scatter.startInSequence(),
    });
  }

  start(scatter: Scatter): void {
    const { hasOpenSlots, isCurrent } = this.#coordinator.map;
    const { runCount } = scatter;
    if (runCount === 1) scatter.start();
    else if (runCount <= SEQUENTIAL_RUNS_MAX || hasOpenSlots || !isCurrent) {
      scatter.startInSequence();
    } else this.#batcher.add(scatter);
  }

  close(): void {
    this.#batcher.close();
  }

  async #lock(scatters: Scatter[], job: Job): Promise<never[]> {
    const locked = await this.#coordinator.run(job, async (transaction) => {
      for (const scatter of scatters) {
        for (const { slot, isRepeatable } of scatter.commands) {
          transaction.lock(slot, isRepeatable ? "shared" : "exclusive");
        }
      }
      await transaction.run([]);
      return transaction;
    });
    const counts = new Map<string, number>();
    const ready = scatters.filter((scatter) => {
      const nodes = scatter.connect(locked.map);
      if (nodes === undefined) scatter.startInSequence();
      for (const node of nodes ?? []) {
        counts.set(node, (counts.get(node) ?? 0) + 1);
      }
      return nodes !== undefined;
    });
    for (const scatter of ready) scatter.start({ id: locked.id, counts });
    locked.releaseExcept((node) => counts.has(node));
    return [];
  }
}
