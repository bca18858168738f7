/**
 * The behaviour of a node that does not lead: it follows the leader, looks for one, or campaigns.
 */

import { Candidacy } from "./failover.ts";
import { PreVote } from "./pre_vote.ts";
import { comparePositions, NO_POSITION } from "./epochs.ts";
import type {
  FailoverMode,
  GiveUpReason,
  Obstacle,
  ShardNote,
} from "./events.ts";
import { Following } from "./following.ts";
import type { Here, LeaderName, Offer } from "./messages.ts";
import { isListed, type ListedCopy, type ShardRecord } from "./record.ts";
import type { RecordCheck } from "./record_check.ts";
import { afterRecovery } from "./recovery.ts";
import type { MemberState } from "./state.ts";
import type { RecordClient } from "./record_client.ts";

/** This replica is to lead, as an operator or its leader wants. */
interface FailoverRequest {
  readonly mode: FailoverMode;
  /** The present one: a later leader is left alone. */
  readonly epoch: number;
  readonly sinceMs: number;
  readonly untilMs: number;
  /** When the leader was last asked to hand over. */
  askedMs: number;
}

/**
 * An operator's takeover of a record in doubt skips so many epochs, so that it is newer
 * than whatever absent nodes know (R26).
 */
export const EPOCHS_SKIPPED = 1_000_000;

/** A member's behaviour while it replicates or campaigns. */
export class ReplicaRole {
  readonly following: Following;
  readonly preVote: PreVote;
  readonly candidacy: Candidacy;
  readonly #state: MemberState;
  readonly #store: RecordClient;
  readonly #check: RecordCheck;
  #request: FailoverRequest | undefined = undefined;

  /**
   * @param newCopy gives a number that no other copy has
   * @param here the answer to others' questions
   */
  constructor(
    state: MemberState,
    store: RecordClient,
    check: RecordCheck,
    newCopy: () => string,
    here: () => Here,
  ) {
    this.#state = state;
    this.#store = store;
    this.#check = check;
    const following = new Following(state, store, newCopy);
    const preVote = new PreVote(state, store);
    this.following = following;
    this.preVote = preVote;
    this.candidacy = new Candidacy({ state, store, following, preVote, here });
  }

  /** The time that an operator's takeover was given; 0 if none is under way. */
  get takeoverMs(): number {
    const request = this.#request;
    return request?.mode === "takeover" ? request.untilMs - request.sinceMs : 0;
  }

  /** It leads now. */
  end(): void {
    this.following.stop();
    this.preVote.end();
    this.candidacy.end();
    this.#request = undefined;
  }

  /** To be called after each event. */
  proceed(): void {
    const { following, preVote } = this;
    const { record } = this.#store;
    const mode = this.#pursueRequest();
    const leader = this.#latestLeader(record);
    if (
      leader !== undefined && mode === undefined && !this.#mayHaveWon(leader)
    ) {
      following.pursue(leader);
    }
    // Heartbeats may still be on their way from a leader that has ended.
    const isOver = record !== undefined && this.candidacy.hasEnded(record) &&
      record.epoch === following.leader?.epoch;
    if (following.isSettled && !isOver) {
      if (preVote.sinceMs !== undefined) this.#note({ kind: "leader-heard" });
      preVote.end();
      this.candidacy.end();
      return;
    }
    if (preVote.sinceMs === undefined) {
      const silentMs = this.#state.nowMs - following.heardMs;
      this.#note({ kind: "leader-lost", silentMs });
    }
    preVote.ask();
    if (record === undefined || this.#state.settings.isStopping) return; // R35
    // It would lead with a part of a snapshot, and write that over its files.
    if (mode === "takeover" && this.#state.held.replaced) return;
    if (this.#check.isInDoubt) { // R26, R27
      if (mode === "takeover") this.#overrule(record);
    } else if (this.#store.request === undefined) {
      this.#considerLeading(record, mode);
    }
  }

  /** Whether an election that this node asked for may have replaced a leader (R27c). */
  #mayHaveWon({ epoch }: LeaderName): boolean {
    const { hasAsked, known } = this.#store;
    return hasAsked && epoch <= known!.epoch && this.#check.isInDoubt;
  }

  /** Why it does not campaign while no leader is heard, if that is going to last. */
  get obstacle(): Obstacle | undefined {
    if (this.preVote.sinceMs === undefined) return undefined;
    const { record, failoverMs } = this.#store;
    if (record === undefined || this.#store.isSilent(failoverMs)) {
      return { kind: "store" };
    }
    if (this.following.protectedEpoch === record.epoch) {
      const isLed = this.preVote.answers.get(record.leader!.node)?.here.leader;
      if (isLed) return { kind: "protected" };
    }
    if (!this.#check.isInDoubt) return this.candidacy.obstacle(record);
    const { best } = this.candidacy;
    return { kind: "unconfirmed", nodes: this.#check.missing, best };
  }

  /**
   * An inherited number is given up if a member that has lost its own is ahead. A recovery
   * then compares the copies, and does not depend on a mark that may be stale (R31).
   */
  compareWith(node: string, { copy, position, record, isDamaged }: Here): void {
    const { held, settings } = this.#state;
    const isAhead = held.isInherited && record?.shard === settings.shard &&
      !isDamaged && comparePositions(position, held.position) > 0;
    if (!isAhead) return;
    const listed = this.#store.record?.inSync.find((one) => one.node === node);
    if (listed !== undefined && listed.copy !== copy) this.following.renumber();
  }

  /** A busy leader counts as heard, unless an operator wants it replaced regardless. */
  noteBusy(node: string, limitMs: number): void {
    const isForced = (this.#request?.mode ?? "hand-over") !== "hand-over";
    if (isForced || node !== this.#store.record?.leader?.node) return;
    this.following.noteBusy(limitMs);
  }

  #note(note: ShardNote): void {
    this.#state.act({ kind: "note", note });
  }

  /** The leader of the highest epoch that is known, if it is another node. */
  #latestLeader(record: ShardRecord | undefined): LeaderName | undefined {
    const { reportedLeader } = this.preVote;
    const isNews = (reportedLeader?.epoch ?? -1) > (record?.epoch ?? -1);
    if (isNews) this.#store.read();
    const latest = isNews
      ? reportedLeader
      : record?.leader && { node: record.leader.node, epoch: record.epoch };
    return latest?.node === this.#state.settings.node ? undefined : latest;
  }

  // -------------------------------------------------------------------- to lead

  #considerLeading(record: ShardRecord, mode: FailoverMode | undefined): void {
    const { settings, held } = this.#state;
    const { candidacy } = this;
    if (isListed(record.inSync, held.copy)) {
      if (!candidacy.mayCampaign(record, mode)) return;
      if (settings.damage !== undefined) return this.following.renumber(); // R32b
      if (held.isInherited) this.following.renumber(); // R31
      const inSync = record.inSync.map((one) =>
        one.node === settings.node ? { ...one, copy: held.copy } : one
      );
      return this.#campaign(record, inSync); // R18
    }
    // After a power cut, nothing else may tell that the snapshot's sender is gone.
    const isOrphaned = this.following.leader?.epoch === record.epoch &&
      record.inSync.every((one) => this.preVote.isGone(one));
    if (isOrphaned) return this.following.stop();
    if (candidacy.mayTakeOver(record)) return this.#recover(record, mode);
    if (mode !== "takeover") return;
    const hasBetter = candidacy.hasBetter(record);
    if (hasBetter === undefined) return;
    if (!hasBetter) return this.#recover(record, mode); // R22
    this.#giveUpRequest("copies-in-sync");
  }

  /** The operator has decided not to wait for the nodes that may know a newer record. */
  #overrule(record: ShardRecord): void {
    const { candidacy } = this;
    if (!candidacy.isReadyToOverrule(record)) return;
    if (candidacy.best !== undefined) return this.#giveUpRequest("newer-copy");
    const epoch = this.#check.highestEpoch + EPOCHS_SKIPPED;
    this.#request = undefined;
    this.#check.confirm();
    this.#store.settle();
    this.#recover(record, "takeover", epoch);
  }

  /** Campaigns alone in the set, and records which writes that may leave out (R34). */
  #recover(
    record: ShardRecord,
    mode: FailoverMode | undefined,
    epoch = record.epoch + 1,
  ): void {
    const { settings: { node, damage, minInSync }, held } = this.#state;
    if (held.isInherited) this.following.renumber(); // R31
    const recovery = afterRecovery(record, {
      from: damage === undefined ? held.position : NO_POSITION,
      epoch,
      ...mode === "takeover" && { isDiscarded: true },
    });
    const isGuarded = minInSync === "auto" && mode !== "takeover";
    const awaitsCopy = isGuarded && this.#store.minInSync > 1 || undefined; // R39b
    this.#campaign({ ...record, recovery, awaitsCopy }, [{
      node,
      copy: held.copy,
    }], epoch);
  }

  #campaign(
    record: ShardRecord,
    inSync: readonly ListedCopy[],
    epoch = record.epoch + 1,
  ): void {
    const { settings: { node }, held, run } = this.#state;
    const { failoverMs, recovery, awaitsCopy } = record;
    this.following.stop();
    // From now on it follows only leaders of this epoch or later ones (R17).
    held.acceptedEpoch = Math.max(held.acceptedEpoch, record.epoch);
    this.#state.save(); // R3
    this.candidacy.end();
    this.#note({ kind: "campaigns", epoch });
    const leader = { node, run };
    this.#store.ask({
      epoch,
      leader,
      inSync,
      failoverMs,
      ...recovery && { recovery },
      ...awaitsCopy && { awaitsCopy },
    });
  }

  // --------------------------------------------------------------------- requests

  /** The latest epoch that is known. */
  get #epoch(): number {
    return this.#store.known?.epoch ?? 0;
  }

  /** The leader would like this replica to lead, or any. */
  takeOffer({ epoch, timeoutMs, isLeaving }: Offer): void {
    const { priority, hasDiskError } = this.#state.settings;
    const isWilling = isLeaving || (priority !== 0 && !hasDiskError);
    // Another replica may have been faster.
    const isLate = epoch < this.#epoch;
    if (
      isWilling && !isLate && this.#maySucceed && this.#request === undefined
    ) {
      this.#begin("hand-over", timeoutMs, epoch);
    }
  }

  /** Whether a leader may hand over to this node (R32b, R35). */
  get #maySucceed(): boolean {
    const { damage, isStopping } = this.#state.settings;
    return damage === undefined && !isStopping;
  }

  /** An operator would like this replica to lead. */
  requestFailover(mode: FailoverMode, timeoutMs: number): void {
    const { damage, hasDiskError } = this.#state.settings;
    if (mode === "hand-over" && hasDiskError) {
      this.#giveUpRequest("disk-error");
    } else if (mode !== "takeover" && damage !== undefined) {
      this.#giveUpRequest("damaged");
    } else this.#begin(mode, timeoutMs, this.#epoch);
  }

  /** @param epoch that of the leader whose place it is to take */
  #begin(mode: FailoverMode, timeoutMs: number, epoch: number): void {
    const { nowMs } = this.#state;
    const untilMs = nowMs + timeoutMs;
    this.#request = {
      mode,
      epoch,
      sinceMs: nowMs,
      untilMs,
      askedMs: -Infinity,
    };
  }

  #giveUpRequest(reason: GiveUpReason): void {
    this.#request = undefined;
    this.#note({ kind: "failover-given-up", reason });
  }

  /**
   * Asks the leader to hand over. Returns how to go on without it, once it has had
   * the time to do so.
   */
  #pursueRequest(): FailoverMode | undefined {
    const request = this.#request;
    if (request === undefined) return undefined;
    const isLed = this.#epoch > request.epoch;
    if (isLed || this.#state.isPast(request.untilMs)) {
      const reason = this.#state.held.replaced ? "unloaded" : "timeout";
      this.#giveUpRequest(isLed ? "another-leads" : reason);
      return undefined;
    }
    const { leader } = this.following;
    if (leader !== undefined && this.#maySucceed) {
      this.#askLeader(leader, request);
    }
    if (request.mode === "hand-over") return undefined;
    if (leader !== undefined) {
      const waitedMs = request.sinceMs + this.#store.failoverMs;
      if (!this.#state.isPast(waitedMs)) return undefined;
      // Nothing more is promised to it.
      this.following.stop();
    }
    return request.mode;
  }

  #askLeader({ node }: LeaderName, request: FailoverRequest): void {
    const { pauseMs, heardMs } = this.#store;
    // A successor that does not hear that it leads would be none.
    if (heardMs < request.sinceMs) return this.#store.read();
    if (!this.#state.isPast(request.askedMs + pauseMs)) return;
    request.askedMs = this.#state.nowMs;
    const timeoutMs = request.untilMs - request.askedMs;
    this.#state.send(node, {
      kind: "hand-over",
      timeoutMs,
      ...request.mode !== "hand-over" && { isForced: true },
    });
  }
}
