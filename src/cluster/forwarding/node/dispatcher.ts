/**
 * Sends the plain commands of a round together: the parts for one node are joined in one share, so
 * that the cost of a message and of a proxy client's turn is paid once for all clients.
 *
 * A scatter keeps its order (T13): the slots of all its commands are locked before any runs, and
 * each shard releases its own when it has run its shares. Whoever sees a later command's effect
 * therefore waits for the earlier ones.
 */

import { defer } from "../../../base/defer.ts";
import { FLOW_PIECE_BYTES } from "../../../base/limits.ts";
import type { Server } from "../../../server/server.ts";
import { optionsOf } from "../../options.ts";
import { Batcher } from "../../transactions/batcher.ts";
import type { Coordinator, Job } from "../../transactions/coordinator.ts";
import { Gathering } from "../../transactions/gathering.ts";
import type { Pipeline } from "../pipeline.ts";
import type { Sessions } from "../sessions.ts";
import { type Part, Share } from "../share.ts";

/** With fewer runs of commands for one node, sending one run after another is as quick as locking. */
const SCATTER_RUNS_MIN = 4;
/** A part looks at so many of its node's shares for one with its identity. */
const OPEN_SHARES_MAX = 4;

/** Collects the waves of a round, locks their slots if need be, and sends them as shares. */
export class Dispatcher {
  readonly #batcher: Batcher<Pipeline>;
  /** The waves of this round that need no locks. */
  #due: Pipeline[] = [];
  #isDue = false;
  readonly #gathering: Gathering;

  constructor(
    readonly server: Server,
    readonly coordinator: Coordinator,
    readonly sessions: Sessions,
  ) {
    this.#gathering = new Gathering(server, "one round trip");
    this.#gathering.onDue = this.#sendDue;
    this.#batcher = new Batcher({
      kind: "hold",
      coordinator,
      gathering: new Gathering(server, "locks"),
      together: (pipelines, job) => this.#lock(pipelines, job),
      alone: (pipeline) => pipeline.sendInRuns(),
    });
  }

  get #keepsOrder(): boolean {
    return !optionsOf(this.server).clusterForwardParallel;
  }

  get scatterRuns(): number {
    const { hasOpenSlots } = this.coordinator.parts.map();
    return !this.#keepsOrder ? 2 : hasOpenSlots ? Infinity : SCATTER_RUNS_MIN;
  }

  /** The pipeline hears nothing within this call. */
  start(pipeline: Pipeline): void {
    if (pipeline.wave.length > 1 && this.#keepsOrder) {
      this.#batcher.add(pipeline);
      return this.#batcher.parts.gathering.arrive(pipeline.timing);
    }
    this.#due.push(pipeline);
    this.#gathering.arrive(pipeline.timing);
    if (!this.#isDue) defer(this.#sendDue);
    this.#isDue = true;
  }

  close(): void {
    this.#gathering.close();
    this.#batcher.close();
  }

  readonly #sendDue = (): void => {
    this.#isDue = false;
    if (this.#gathering.holds(this.coordinator.parts.map().shardCount)) return;
    const pipelines = this.#due;
    this.#due = [];
    for (const shares of this.#sharesOf(pipelines).values()) Share.send(shares);
  };

  async #lock(pipelines: Pipeline[], job: Job): Promise<never[]> {
    let ready = pipelines;
    const locked = await this.coordinator.run(job, async (transaction) => {
      // The slots of a wave may have moved since it was formed.
      ready = pipelines.filter(({ wave }) =>
        wave.every(({ node, requests }) =>
          requests.every(({ fingerprint, isRepeatable, target }) => {
            const mode = isRepeatable ? "shared" : "exclusive";
            transaction.lock(target as number, mode, fingerprint);
            return transaction.map.leaderOf(target as number) === node;
          })
        )
      );
      await transaction.run([]);
      return transaction;
    });
    ready = ready.filter(({ wave }) =>
      wave.every(({ node }) => this.sessions.reaches(node))
    );
    const sent = new Set(ready);
    for (const one of pipelines) if (!sent.has(one)) one.sendInRuns();
    const byNode = this.#sharesOf(ready);
    for (const shares of byNode.values()) {
      Share.send(shares, { id: locked.id, count: 0 });
    }
    locked.abort(false, (node) => byNode.has(node));
    return [];
  }

  #sharesOf(pipelines: readonly Pipeline[]): Map<string, Share[]> {
    const { clientEviction, config } = this.server;
    const { hardBytes, softBytes } =
      config.values.clientOutputBufferLimit.normal;
    // A proxy client that is closed for one client's long reply would take the others' along.
    const mayJoin = !clientEviction.isOn && hardBytes + softBytes === 0;
    const byNode = new Map<string, Share[]>();
    for (const { isClosed, wave } of pipelines) {
      for (const part of isClosed ? [] : wave) {
        const shares = byNode.get(part.node);
        if (shares !== undefined && mayJoin && join(shares, part)) continue;
        const share = new Share(this.sessions, part, true);
        if (!shares?.push(share)) byNode.set(part.node, [share]);
      }
    }
    return byNode;
  }
}

/** Adds a part to one of its node's shares; false if none can take it. */
function join(shares: readonly Share[], part: Part): boolean {
  const identity = part.owner.identity();
  const first = Math.max(0, shares.length - OPEN_SHARES_MAX);
  for (let at = shares.length - 1; at >= first; at--) {
    const share = shares[at];
    const fits = share.byteCount + part.byteCount <= FLOW_PIECE_BYTES;
    if (!fits || share.identity !== identity) continue;
    share.add(part);
    return true;
  }
  return false;
}
