/**
 * Health of the cluster's store and of this node's shard, for the log, INFO, probes and
 * metrics. The store is probed at intervals, since an idle shard has no need to ask it.
 */

import {
  NewerStoreError,
  probeRead,
  type Store,
  StoreError,
} from "../metadata_store/store.ts";
import { busyLimitMs } from "../bus/node/busy_nodes.ts";
import type { Server } from "../../server/server.ts";
import { DOWN } from "./routing.ts";
import type { ViewTracker } from "./view_tracker.ts";
import { optionsOf } from "../options.ts";
import { Replication } from "../../replication/node/replication.ts";

type HealthHost = Pick<Server, "clock" | "config" | "get" | "log">;

/** Whether the cluster's store answers this node, and takes changes. */
export type StoreState = "available" | "unreachable" | "unwritable";

const PROBE_MS = 2000;
/** A write probe goes through etcd's log: while all is well, only every so many probes has one. */
const PROBES_PER_WRITE = 5;
/** A leader that is able to remove a member has so long for it, and so many times T behind a busy one's limit. */
const REMOVAL_MS_MAX = 30_000;
const REMOVAL_TIMEOUTS = 5;
/** A node counts as busy for so long after the latest heartbeat that says so. */
const BUSY_MS = 1000;

/** A doubt of the record (R26, R27) is logged when so many probes in a row have found the store available. */
const DOUBT_PROBES = 5;

/** What {@linkcode NodeHealth} asks of this node's shard. */
interface ShardHealth {
  /** Something lasting keeps the shard from electing a master. */
  readonly problem: string | undefined;
  readonly doubtsRecord: boolean;
  readonly minInSync: number;
  readonly lacksCopies: boolean;
}

const CONSEQUENCE =
  "Until it recovers, failover and slot migration are unavailable, and a shard that loses a node goes down";

/** Tracks the faults that a view cannot show, since views come from the store. */
export class NodeHealth {
  storeState: StoreState = "available";
  /** Commands that the shard would hold up are refused. */
  isOutage = false;
  /** Why this release cannot read the cluster's state, if a later one has written it. */
  formatProblem: string | undefined = undefined;
  readonly #server: HealthHost;
  readonly #tracker: ViewTracker;
  readonly #store: Store;
  readonly #shard: () => ShardHealth;
  readonly #onFormatProblem: () => void;
  /** Newer formats of the store's entries, and of the store as a whole. */
  #entryProblem: string | undefined = undefined;
  #storeProblem: string | undefined = undefined;
  #isOutageLogged = false;
  #isWriteInDoubt = false;
  #probeCount = 0;
  #doubtCount = 0;
  #busyUntilMs = -Infinity;
  #timer: ReturnType<typeof setTimeout> | undefined = undefined;
  #isClosed = false;

  /** @param onFormatProblem is called when `formatProblem` has changed */
  constructor(
    server: HealthHost,
    tracker: ViewTracker,
    store: Store,
    shard: () => ShardHealth,
    onFormatProblem: () => void,
  ) {
    this.#server = server;
    this.#tracker = tracker;
    this.#store = store;
    this.#shard = shard;
    this.#onFormatProblem = onFormatProblem;
    this.#probeLater();
  }

  /** This master refuses commands, or this replica has lost its master and cannot replace it. */
  get isShardDown(): boolean {
    if (this.isOutage) return true;
    const { master } = this.#server.get(Replication);
    const isObstructed = this.#shard().problem !== undefined;
    if (this.storeState === "available" && !isObstructed) return false;
    // Nobody can be elected, and the view may still show the master as online.
    return !this.#tracker.view.isMaster && master?.state !== "connected";
  }

  /** Notes whether the cluster's entries in the store have a newer format. */
  noteEntries(problem: string | undefined): void {
    this.#entryProblem = problem;
    this.#updateFormatProblem();
  }

  #updateFormatProblem(): void {
    const problem = this.#storeProblem ?? this.#entryProblem;
    if (problem === this.formatProblem) return;
    this.formatProblem = problem;
    const log = this.#server.log.cluster;
    if (problem === undefined) {
      log.notice("This node can read the cluster's state again");
    } else log.warning(`${problem}. Until then, it rejects commands for data`);
    this.#onFormatProblem();
  }

  /** Another node of the shard is stalled, and is going to answer. */
  noteBusy(): void {
    this.#busyUntilMs = this.#server.clock.monotonicMs() + BUSY_MS;
  }

  /** How long a leader may wait for a member; 0 if none is busy, and none could be removed. */
  get stallMsMax(): number {
    const isAnyBusy = this.#server.clock.monotonicMs() < this.#busyUntilMs;
    const canRemove = this.storeState === "available" && !this.#isAtMinimum;
    if (!isAnyBusy && !canRemove) return 0;
    const values = optionsOf(this.#server);
    const removalMs = REMOVAL_TIMEOUTS * values.clusterFailoverTimeout;
    return Math.max(REMOVAL_MS_MAX, busyLimitMs(values) + removalMs);
  }

  get #isAtMinimum(): boolean {
    return this.#tracker.view.myShard.inSync.length <= this.#shard().minInSync;
  }

  /** Commands are refused from here on. Why a shard has no leader is for its members to say. */
  beginOutage(isLeader: boolean): void {
    this.isOutage = true;
    this.#isOutageLogged = isLeader && this.formatProblem === undefined;
    if (!this.#isOutageLogged) return;
    this.#server.log.cluster.warning(
      `This master cannot acknowledge commands and rejects them with CLUSTERDOWN: ${this.#outageReason}. Connections waiting for the reply to an executed command are closed`,
    );
  }

  /** The reply to a command that is refused in an outage. */
  get outageError(): string {
    const { lacksCopies, minInSync } = this.#shard();
    return lacksCopies
      ? `CLUSTERDOWN Fewer than ${minInSync} nodes of this shard are in sync and reachable. See cluster_shard_problem in INFO`
      : DOWN;
  }

  get #outageReason(): string {
    if (this.storeState !== "available") {
      return `the in-sync set or the master has to change, but the cluster store is ${this.storeState}`;
    }
    return this.#shard().lacksCopies
      ? "fewer nodes are in sync and reachable than cluster-min-in-sync requires"
      : "an in-sync node is not responding and has not been removed from the in-sync set";
  }

  endOutage(): void {
    this.isOutage = false;
    if (!this.#isOutageLogged) return;
    this.#server.log.cluster.notice("This node is serving clients again");
  }

  #probeLater(): void {
    this.#timer = setTimeout(async () => {
      const [state, reason] = await this.#probe();
      if (this.#isClosed) return;
      this.#noteStore(state, reason);
      this.#noteDoubt();
      this.#updateFormatProblem();
      this.#probeLater();
    }, PROBE_MS);
  }

  /** To be called while clients wait for the shard: the next probe tries a write. */
  doubtStore(): void {
    this.#isWriteInDoubt = true;
  }

  async #probe(): Promise<readonly [StoreState, string?]> {
    const triesWrite = this.#probeCount++ % PROBES_PER_WRITE === 0 ||
      this.#isWriteInDoubt || this.storeState !== "available";
    this.#isWriteInDoubt = false;
    try {
      await probeRead(this.#store);
      this.#storeProblem = undefined;
      const problem = triesWrite ? await this.#store.probeWrite?.() : undefined;
      return problem === undefined ? ["available"] : ["unwritable", problem];
    } catch (error) {
      if (!(error instanceof StoreError)) throw error;
      if (error instanceof NewerStoreError) this.#storeProblem = error.message;
      return ["unreachable", error.message];
    }
  }

  #noteStore(state: StoreState, reason: string | undefined): void {
    if (state === this.storeState) return;
    this.storeState = state;
    const log = this.#server.log.cluster;
    const text = `The cluster store is ${state}`;
    if (state === "available") log.notice(`${text} again`);
    else log.warning(`${text}: ${reason}. ${CONSEQUENCE}`);
  }

  /** A replica with the wrong store replicates as usual, so nothing else would show it. */
  #noteDoubt(): void {
    const { doubtsRecord, problem } = this.#shard();
    const isHidden = doubtsRecord && problem === undefined &&
      this.storeState === "available";
    this.#doubtCount = isHidden ? this.#doubtCount + 1 : 0;
    if (this.#doubtCount !== DOUBT_PROBES) return;
    this.#server.log.cluster.warning(
      "This node cannot be elected, because other nodes of its shard have not confirmed the record in its cluster store. Check that they run, and that all have the same cluster-store",
    );
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
  }
}
