/**
 * Sends the scatters of a round together: the parts for one node are joined in one share, so that
 * the cost of a message and of a proxy client's turn is paid once for all clients.
 *
 * A pipeline over several shards keeps its order (T13): the slots of all its commands are locked
 * before any runs, and each shard releases its own when it has run its shares. Whoever sees a
 * later command's effect therefore waits for the earlier ones.
 */

import { defer } from "../../../base/defer.ts";
import { FLOW_PIECE_BYTES } from "../../../base/limits.ts";
import type { Server } from "../../../server/server.ts";
import { optionsOf } from "../../options.ts";
import { Batcher } from "../../transactions/batcher.ts";
import type { Coordinator, Job } from "../../transactions/coordinator.ts";
import { type ClientTiming, Gathering } from "../../transactions/gathering.ts";
import type { Part } from "../part.ts";
import type { Scatter } from "../scatter.ts";
import type { Sessions } from "../sessions.ts";
import { Share, type ShareLocks } from "../share.ts";

/** The parts of the server that the dispatcher uses. */
type DispatcherHost = Pick<
  Server,
  "afterWaitingEvents" | "clientEviction" | "clock" | "config"
>;

/** With no more runs of commands for one node, sending one run after another is as quick. */
const SEQUENTIAL_RUNS_MAX = 3;
/** A part looks at so many of its node's shares for one with its identity. */
const OPEN_SHARES_MAX = 4;

/** Collects the scatters of a round, locks their slots if need be, and sends them as shares. */
export class Dispatcher {
  readonly #server: DispatcherHost;
  readonly #coordinator: Coordinator;
  readonly #sessions: Sessions;
  readonly #batcher: Batcher<Scatter>;
  /** The scatters of this round that need no locks. */
  #due: Scatter[] = [];
  #isDue = false;
  readonly #gathering: Gathering;

  constructor(
    server: DispatcherHost,
    coordinator: Coordinator,
    sessions: Sessions,
  ) {
    this.#server = server;
    this.#coordinator = coordinator;
    this.#sessions = sessions;
    this.#gathering = new Gathering(
      coordinator.gatheringParts,
      "one round trip",
    );
    this.#gathering.onDue = this.#sendDue;
    this.#batcher = new Batcher({
      kind: "hold",
      monotonicMs: () => server.clock.monotonicMs(),
      gathering: new Gathering(coordinator.gatheringParts, "locks"),
      batchTimeoutMs: () => coordinator.batchTimeoutMs,
      // This node's own shares run in microtasks, and their locks would be in the way.
      later: (callback) => server.afterWaitingEvents(callback),
      together: (scatters, job) => this.#lock(scatters, job),
      alone: (scatter) => scatter.startInSequence(),
    });
  }

  /** The scatter's owner hears nothing within this call. */
  start(scatter: Scatter, timing: ClientTiming): void {
    const { runCount } = scatter;
    if (runCount === 1 || optionsOf(this.#server).clusterForwardParallel) {
      this.#due.push(scatter);
      this.#gathering.arrive(timing);
      if (!this.#isDue) defer(this.#sendDue);
      this.#isDue = true;
      return;
    }
    const { hasOpenSlots } = this.#coordinator.map;
    if (runCount <= SEQUENTIAL_RUNS_MAX || hasOpenSlots) {
      scatter.startInSequence();
      return;
    }
    this.#batcher.add(scatter);
    this.#batcher.gathering.arrive(timing);
  }

  close(): void {
    this.#gathering.close();
    this.#batcher.close();
  }

  readonly #sendDue = (): void => {
    this.#isDue = false;
    if (this.#gathering.holds()) return;
    const scatters = this.#due;
    this.#due = [];
    for (const shares of this.#sharesOf(scatters).values()) {
      send(shares, undefined);
    }
  };

  async #lock(scatters: Scatter[], job: Job): Promise<never[]> {
    const locked = await this.#coordinator.run(job, async (transaction) => {
      const read: number[] = [];
      const written: number[] = [];
      for (const scatter of scatters) scatter.listSlots(read, written);
      transaction.lockOnly(read, written);
      await transaction.run([]);
      return transaction;
    });
    const reached: string[] = [];
    const isReached = ({ node }: Part): boolean =>
      reached.includes(node) ||
      this.#sessions.reaches(node) && reached.push(node) > 0;
    const ready = scatters.filter((scatter) => {
      const isReady = scatter.fits(locked.map) &&
        scatter.parts.every(isReached);
      if (!isReady) scatter.startInSequence();
      return isReady;
    });
    const byNode = this.#sharesOf(ready);
    for (const shares of byNode.values()) {
      send(shares, { id: locked.id, count: 0 });
    }
    locked.releaseExcept((node) => byNode.has(node));
    return [];
  }

  #sharesOf(scatters: readonly Scatter[]): Map<string, Share[]> {
    const byNode = new Map<string, Share[]>();
    const mayJoin = this.#mayJoin;
    for (const { isClosed, parts } of scatters) {
      if (isClosed) continue;
      for (const part of parts) {
        const shares = byNode.get(part.node);
        if (shares !== undefined && mayJoin && join(shares, part)) continue;
        const share = new Share(this.#sessions, part);
        if (shares === undefined) byNode.set(part.node, [share]);
        else shares.push(share);
      }
    }
    return byNode;
  }

  /** A proxy client that is closed for one client's long reply would take the others' along. */
  get #mayJoin(): boolean {
    const { clientEviction, config } = this.#server;
    const { normal } = config.values.clientOutputBufferLimit;
    return !clientEviction.isOn &&
      normal.hardBytes === 0 && normal.softBytes === 0;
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

function send(shares: readonly Share[], locks: ShareLocks | undefined): void {
  for (const share of shares) share.connect(locks);
  for (const share of shares) share.send();
}
