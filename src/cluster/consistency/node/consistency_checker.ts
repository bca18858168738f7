/** Decides when a master compares which slots with its replicas. */

import { SLOT_COUNT } from "../../../base/slot_ranges.ts";
import { Replication } from "../../../replication/node/replication.ts";
import type { LocalNode } from "../../node/local_node.ts";
import { optionsOf } from "../../options.ts";
import type { ClusterView } from "../../topology/view.ts";
import { Comparison } from "./comparison.ts";
import { SlotWalk } from "./slot_walk.ts";

/** After a batch, the background pauses for this multiple of its work. The messages count as a fixed time per replica. */
const PAUSE_FACTOR = 250;
const MESSAGES_MS = 2;
/** A batch that seems to have taken longer was held up by something else. */
const WORK_MS_MAX = 200;
/** The pause before a pass, and between two invitations of a replica that does not answer. */
const REST_MS = 5000;

/** What has become of the last CLUSTER COMPARE. */
export type RequestState = "none" | "running" | "done" | "aborted";

/** The state of the master when a pass began. The next pass takes the slots that have changed or arrived since. */
interface Baseline {
  /** A tick of the slots' versions; 0 if there was no memory for them. */
  readonly version: number;
  readonly effectsOffset: number;
  readonly view: ClusterView;
}

/** Runs passes over the slots: slowly as a chore, or at full speed on request. */
export class ConsistencyChecker {
  requestState: RequestState = "none";
  /** The passes that have ended. */
  passes = 0;
  /** Absent unless this node is a master with replicas. */
  comparison: Comparison | undefined = undefined;
  readonly #node: LocalNode;
  #walk: SlotWalk | undefined = undefined;
  #baseline: Baseline | undefined = undefined;
  /** A pass starts where the last was interrupted, so that every slot gets its turn. */
  #firstSlot = 0;
  /** The client IDs of the replicas. One that has restarted or resynchronized has a new ID. */
  #connections: readonly number[] = [];
  #isBusy = false;
  #batchDueMs = 0;
  #invitationDueMs = 0;

  constructor(node: LocalNode) {
    this.#node = node;
  }

  /** The slots that the current pass has yet to compare. */
  get pendingSlots(): number {
    return this.#walk?.pendingSlots ?? 0;
  }

  /** CLUSTER COMPARE, on a master. */
  request(): void {
    this.#hasNewConnection();
    this.#restart(new Comparison(this.#node));
    this.requestState = "running";
    if (!this.#isBusy) this.#run();
  }

  /** The chore. It only looks whether a batch is due, and starts it. */
  poll(nowMs: number): void {
    if (this.#isBusy) return;
    const { server, shard, view } = this.#node;
    if (this.comparison?.isCurrent === false) this.#restart(undefined);
    if (!shard.isLeading || view.myShard.replicas.length === 0) return;
    if (!optionsOf(server).clusterCompareReplicas) return;
    // An intended difference must not take the shard's failover away.
    if (server.effects.hasLocalWrites) return;
    if (this.#hasNewConnection() || this.comparison === undefined) {
      this.#restart(new Comparison(this.#node));
      this.#batchDueMs = nowMs + REST_MS;
    }
    if (nowMs < this.#batchDueMs) return;
    if (this.#hasWork || this.#invitees(nowMs).length > 0) this.#run();
  }

  #hasNewConnection(): boolean {
    const known = this.#connections;
    // Tools that read the stream listen on no port.
    this.#connections = this.#node.server.get(Replication).replicas
      .filter(({ state, traits }) =>
        state === "online" && traits.listeningPort !== 0
      )
      .map(({ clientId }) => clientId);
    return this.#connections.some((id) => !known.includes(id));
  }

  /** The next pass takes all slots. */
  #restart(comparison: Comparison | undefined): void {
    if (comparison !== this.comparison) this.#invitationDueMs = 0;
    this.comparison = comparison;
    this.#firstSlot = this.#walk?.slot ?? this.#firstSlot;
    this.#walk = this.#baseline = undefined;
  }

  get #hasWork(): boolean {
    const { server, view } = this.#node;
    return this.comparison!.replicas.size > 0 &&
      (this.#walk !== undefined || this.#baseline?.view !== view ||
        this.#baseline.effectsOffset !== server.effects.offset);
  }

  #invitees(nowMs: number): string[] {
    if (nowMs < this.#invitationDueMs) return [];
    const { links, view } = this.#node;
    const { declined, replicas } = this.comparison!;
    return view.myShard.replicas.map(({ id }) => id).filter((id) =>
      !replicas.has(id) && !declined.has(id) && links.isLinked(id)
    );
  }

  async #run(): Promise<void> {
    this.#isBusy = true;
    do {
      const comparison = this.comparison!;
      await this.#step(comparison);
      const workMs = Math.min(comparison.takeWorkMs(), WORK_MS_MAX) +
        MESSAGES_MS * comparison.replicas.size;
      this.#batchDueMs = this.#node.server.clock.monotonicMs() +
        PAUSE_FACTOR * workMs + (this.#walk === undefined ? REST_MS : 0);
    } while (this.requestState === "running");
    this.#isBusy = false;
  }

  /** Compares one batch. A request may replace the comparison at each wait. */
  async #step(comparison: Comparison): Promise<void> {
    const nowMs = this.#node.server.clock.monotonicMs();
    const invitees = this.#invitees(nowMs);
    // A requested pass keeps the replicas that it began with, so that it ends.
    const mayInvite = this.requestState !== "running" ||
      this.#walk === undefined;
    if (mayInvite && invitees.length > 0) {
      this.#invitationDueMs = nowMs + REST_MS;
      const hasJoined = await comparison.invite(invitees);
      if (comparison !== this.comparison) return;
      if (hasJoined) this.#restart(comparison);
    }
    if (this.#hasWork) {
      await comparison.advance(this.#walk ??= this.#beginPass());
    }
    if (comparison !== this.comparison) return;
    if (!comparison.isCurrent || comparison.replicas.size === 0) {
      this.#restart(comparison);
      this.#endRequest("aborted");
    } else if (this.#walk?.pendingSlots === 0) {
      this.#walk = undefined;
      this.passes++;
      this.#endRequest("done");
    }
  }

  #endRequest(state: RequestState): void {
    if (this.requestState === "running") this.requestState = state;
  }

  #beginPass(): SlotWalk {
    const { server, server: { core: { x } }, view } = this.#node;
    const before = this.#baseline;
    const slots: number[] = [];
    for (let index = 0; index < SLOT_COUNT; index++) {
      const slot = (this.#firstSlot + index) % SLOT_COUNT;
      if (view.ownerOf(slot) !== view.myShard) continue;
      const isSettled = before !== undefined &&
        before.view.ownerOf(slot) === before.view.myShard &&
        !x.slotChangedSince(slot, before.version);
      const wasSkipped = this.comparison!.skippedSlots.delete(slot);
      if (!isSettled || wasSkipped) slots.push(slot);
    }
    const version = x.slotVersionsTick();
    this.#baseline = { version, effectsOffset: server.effects.offset, view };
    return new SlotWalk(server, slots);
  }
}
