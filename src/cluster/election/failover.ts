/**
 * Whether a node that hears no leader is to lead itself, by what the others say.
 * Elections that cannot help are left alone.
 */

import type { PreVote } from "./pre_vote.ts";
import { ElectionBackoff } from "./election_backoff.ts";
import { comparePositions } from "./epochs.ts";
import type { FailoverMode, Obstacle } from "./events.ts";
import type { Following } from "./following.ts";
import type { Here } from "./messages.ts";
import { isListed, type ShardRecord } from "./record.ts";
import { chooseCopy, isIncomplete, isPreferred } from "./recovery.ts";
import type { MemberState } from "./state.ts";
import type { RecordClient } from "./record_client.ts";

/** Dependencies of a candidacy. */
export interface CandidacyParts {
  readonly state: MemberState;
  readonly store: RecordClient;
  readonly following: Following;
  readonly preVote: PreVote;
  /** Answer that this node would give. */
  here(): Here;
}

/** Ended processes that are remembered. */
const ENDED_MAX = 16;

/** Decides from the pre-vote's answers whether this node campaigns. */
export class Candidacy {
  readonly backoff = new ElectionBackoff();
  readonly #parts: CandidacyParts;
  readonly #startedMs: number;
  /** Processes that are known to have ended, the latest last. */
  #ended: readonly string[] = [];
  /** Since then nothing but others' precedence speaks against standing. */
  #readySinceMs: number | undefined = undefined;
  /** Since then it would take over, if nobody were absent. */
  #aloneSinceMs: number | undefined = undefined;
  /** The latest epoch that it has considered standing against, and since when. */
  #opposed = { epoch: -1, sinceMs: -Infinity };

  constructor(parts: CandidacyParts) {
    this.#parts = parts;
    this.#startedMs = parts.state.nowMs;
  }

  noteEnded(run: string): void {
    this.#ended = [...this.#ended, run].slice(-ENDED_MAX);
  }

  end(): void {
    this.#readySinceMs = undefined;
    this.#aloneSinceMs = undefined;
  }

  /** Whether the process that leads by the record can do nothing any more. */
  hasEnded({ leader }: ShardRecord): boolean {
    // One process at a time is a node's.
    return leader === undefined ||
      leader.node === this.#parts.state.settings.node ||
      this.#ended.includes(leader.run);
  }

  /** Whether the process that led is gone, or has been silent for long. */
  hasLost(record: ShardRecord): boolean {
    const { state, store, following: { heardMs } } = this.#parts;
    return this.hasEnded(record) ||
      state.isPast(heardMs + store.failoverMs / 2);
  }

  /** Whether no leader relies on a promise of this node any more (R16a). */
  #isFree(record: ShardRecord): boolean {
    const { state, store, following: { promised } } = this.#parts;
    // Alone in the set: whoever led before it has been removed by a later leader.
    if (record.inSync.length === 1) return true;
    // Once it followed this leader, earlier ones had lost their right to answer.
    if (this.hasEnded(record) && promised.epoch === record.epoch) return true;
    const sinceMs = Math.max(promised.sinceMs, this.#startedMs);
    return state.isPast(sinceMs + store.failoverMs);
  }

  /** Whether to campaign now, with a listed copy. */
  mayCampaign(record: ShardRecord, mode: FailoverMode | undefined): boolean {
    const { state, store } = this.#parts;
    if (record.epoch !== this.#opposed.epoch) {
      this.#opposed = { epoch: record.epoch, sinceMs: state.nowMs };
    }
    const isDue = this.#isFree(record) && this.#isLeaderless(record) &&
      this.#isUseful(record, mode);
    if (!isDue) {
      this.#readySinceMs = undefined;
      return false;
    }
    const isNew = this.#readySinceMs === undefined;
    this.#readySinceMs ??= state.nowMs;
    if (mode !== undefined) return true;
    const delayMs = this.#backoffMs(record);
    if (isNew && delayMs > 0) {
      state.act({ kind: "note", note: { kind: "backs-off", delayMs } });
    }
    // Time that was allowed for overload counts towards the backoff.
    const silentMs = state.held.acceptedEpoch < record.epoch
      ? this.#readySinceMs
      : this.#parts.following.heardMs + store.failoverMs;
    const dueMs = Math.max(
      this.#readySinceMs,
      Math.min(this.#readySinceMs, silentMs) + delayMs,
    );
    return state.isPast(dueMs + this.#preferredCount(record) * store.pauseMs);
  }

  /** Elections back off only where nothing but silence speaks against the leader. */
  #backoffMs(record: ShardRecord): number {
    const { state, store, following } = this.#parts;
    const hasEvidence = this.hasEnded(record) || following.isDoubted ||
      following.aheadOfEpoch === record.epoch;
    return hasEvidence
      ? 0
      : this.backoff.delayMs(store.failoverMs, state.nowMs);
  }

  #isLeaderless(record: ShardRecord): boolean {
    const { state, store, following: { heardMs, aheadOfEpoch } } = this.#parts;
    const { isDoubted } = this.#parts.following;
    if (this.hasEnded(record) || aheadOfEpoch === record.epoch) return true; // R20
    // The silence was a former leader's: one that has just been elected gets its own T.
    const isUntried = state.held.acceptedEpoch < record.epoch &&
      !state.isOverdue(this.#opposed.sinceMs, store.failoverMs);
    if (isUntried || this.#parts.following.isExcused) return false;
    // A closed connection is not explained by a pause of this process.
    return (isDoubted && state.isPast(heardMs + store.failoverMs)) ||
      this.#parts.following.isSilentSince(heardMs); // R16
  }

  #isUseful(record: ShardRecord, mode: FailoverMode | undefined): boolean {
    const { state, store, preVote, following: { aheadOfEpoch } } = this.#parts;
    if (!this.#isAsked(record)) return false;
    if (mode === "takeover" && state.settings.minInSync === "auto") return true; // R39c
    const { answers } = preVote;
    if (answers.size + 1 < store.minInSync) return false; // R16c
    if (mode !== undefined || aheadOfEpoch === record.epoch) return true; // R20
    return !this.#isBarred(record) &&
      (this.hasEnded(record) || !this.#isLed(record.epoch)); // R16b
  }

  /** Whether it leaves the lead to others. */
  #isBarred(record: ShardRecord): boolean {
    const { priority, node, hasDiskError, damage } = this.#parts.state.settings;
    // A damaged copy goes on, to give up its number in the place of a campaign.
    if (damage !== undefined) return false;
    const isUnwilling = hasDiskError === true ||
      (priority === 0 && record.leader?.node !== node);
    return isUnwilling && this.#hasOtherCopy(record);
  }

  /** Whether another node may have everything, too. */
  #hasOtherCopy({ inSync }: ShardRecord): boolean {
    const { state: { settings }, preVote } = this.#parts;
    return inSync.some((one) =>
      one.node !== settings.node && !preVote.isGone(one)
    );
  }

  /** Whether the store, and everyone who can be expected to, has answered. */
  #isAsked(record: ShardRecord): boolean {
    const { state, store, preVote: { sinceMs, answers, nodes } } = this.#parts;
    // So the outcome of a request will be known (R17).
    if (sinceMs === undefined || store.heardMs < sinceMs) return false;
    const isComplete = nodes.every((node) =>
      answers.has(node) ||
      (node === record.leader?.node && this.hasEnded(record))
    );
    return isComplete || state.isPast(sinceMs + store.pauseMs / 2);
  }

  /** Whether another node hears a leader. */
  #isLed(epoch: number): boolean {
    const { store, preVote, state } = this.#parts;
    return [...preVote.answers.values()].some(({ here: { leader }, cameMs }) =>
      leader !== undefined && leader.epoch >= epoch &&
      !state.isPast(cameMs - leader.silentMs + store.failoverMs)
    );
  }

  /** Other listed copies that are to lead rather than this one. */
  #preferredCount(record: ShardRecord): number {
    const { preVote, here, state: { settings } } = this.#parts;
    const own = here();
    return [...preVote.answers].filter(([name, { here: other }]) =>
      // Those of no priority do not campaign by themselves.
      isListed(record.inSync, other.copy) && other.priority !== 0 &&
      isPreferred(name, other, settings.node, own)
    ).length;
  }

  // -------------------------------------------------- no listed copy is left

  /** Whether to lead with a copy that is not listed, as all that are have gone (R22). */
  mayTakeOver(record: ShardRecord): boolean {
    const { state, preVote } = this.#parts;
    const { settings, held } = state;
    const isDue = this.#isAsked(record) &&
      record.inSync.every((one) => preVote.isGone(one));
    if (!isDue) {
      this.#aloneSinceMs = undefined;
      return false;
    }
    const isChosen = chooseCopy(record, this.#copies).node === settings.node;
    if (!isChosen || this.#recoveryObstacle(record)) return false;
    const absent = this.#absent;
    if (absent.length === 0) return true;
    if (this.#aloneSinceMs === undefined) {
      this.#aloneSinceMs = state.nowMs;
      state.act({ kind: "note", note: { kind: "awaits", nodes: absent } });
    }
    const waitMs = held.offset === 0
      ? settings.emptyAbsenceMsMax
      : settings.absenceMsMax;
    return state.isPast(this.#aloneSinceMs + waitMs);
  }

  /** The copies of this node and of those that answer, except nodes of other shards. */
  get #copies(): ReadonlyMap<string, Here> {
    const { state: { settings }, preVote, here } = this.#parts;
    const copies = new Map([[settings.node, here()]]);
    for (const [name, { here: other }] of preVote.answers) {
      const shard = other.record?.shard ?? settings.shard;
      if (shard === settings.shard) copies.set(name, other);
    }
    return copies;
  }

  get #absent(): readonly string[] {
    const { state: { settings }, preVote: { answers } } = this.#parts;
    return settings.others.filter((name) => !answers.has(name));
  }

  /** Why no amount of waiting lets the nodes that answer recover the shard. */
  #recoveryObstacle(record: ShardRecord): Obstacle | undefined {
    const { settings, held } = this.#parts.state;
    const copies = this.#copies;
    const { node, rivals } = chooseCopy(record, copies);
    if (held.replaced && [node, ...rivals].includes(settings.node)) {
      return { kind: "unloaded" };
    }
    const best = node === settings.node ? undefined : node;
    const awaitsAll = rivals.length > 0 ||
      (settings.isPersistent && isIncomplete(record, copies.get(node)!)); // R33b
    const nodes = this.#absent.filter((name) =>
      awaitsAll || record.inSync.some((one) => one.node === name) // R33a
    );
    if (nodes.length > 0) return { kind: "incomplete", nodes, best };
    if (rivals.length === 0) return undefined;
    return { kind: "conflict", nodes: rivals, best };
  }

  /** Whether an operator's takeover would leave a better copy behind (R22). */
  hasBetter(record: ShardRecord): boolean | undefined {
    if (!this.#isAsked(record)) return undefined;
    return [...this.#parts.preVote.answers.values()]
      .some(({ here }) => isListed(record.inSync, here.copy));
  }

  // ------------------------------------------------------- the record is in doubt

  /** Whether an operator's takeover can be decided on: all have had time to answer. */
  isReadyToOverrule(record: ShardRecord): boolean {
    const { state, store, following: { promised } } = this.#parts;
    const sinceMs = Math.max(promised.sinceMs, this.#startedMs);
    return this.#isAsked(record) && state.isPast(sinceMs + store.failoverMs);
  }

  /** The node that leads, or else has the most data, of those that answer; undefined: this one. */
  get best(): string | undefined {
    const { held } = this.#parts.state;
    let best: string | undefined = undefined;
    let most = held.position;
    for (const [name, { position, leader, isDamaged }] of this.#copies) {
      if (leader?.node === name) return name;
      if (!isDamaged && comparePositions(position, most) > 0) {
        best = name;
        most = position;
      }
    }
    return best;
  }

  /** Why it does not campaign although the record may be acted on, if that is going to last. */
  obstacle(record: ShardRecord): Obstacle | undefined {
    const { preVote, state: { held, settings } } = this.#parts;
    if (!this.hasEnded(record) && this.#isLed(record.epoch)) return undefined;
    const { answers } = preVote;
    if (!isListed(record.inSync, held.copy)) {
      const nodes = record.inSync.filter((one) => !preVote.isGone(one))
        .map(({ node }) => node);
      if (nodes.length === 0) return this.#recoveryObstacle(record);
      // Otherwise it is for one of them to campaign, or to say why not.
      const isAlone = !nodes.some((one) => answers.has(one));
      return isAlone
        ? { kind: "not-in-sync", nodes, best: this.best }
        : undefined;
    }
    const count = answers.size + 1;
    const needed = this.#parts.store.minInSync;
    const isDefault = settings.minInSync === "auto";
    if (count < needed) return { kind: "too-few", count, needed, isDefault };
    if (!this.#isBarred(record)) return undefined;
    return { kind: settings.hasDiskError ? "disk-error" : "priority" };
  }
}
