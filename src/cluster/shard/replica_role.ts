/**
 * Deeds of a node that does not lead: it follows the leader, looks for one, or stands
 * for election.
 */

import { Candidacy } from "./candidacy.ts";
import { Canvass } from "./canvass.ts";
import type { FailoverMode, ShardNote } from "./events.ts";
import { Following } from "./following.ts";
import type { Here, LeaderName, Offer } from "./messages.ts";
import { isListed, type ListedCopy, type ShardRecord } from "./record.ts";
import type { MemberState } from "./state.ts";
import type { StoreDialogue } from "./store_dialogue.ts";

/** This replica is to lead, as an operator or its leader wants. */
interface Wish {
  readonly mode: FailoverMode;
  /** The present one: a later leader is left alone. */
  readonly epoch: number;
  readonly sinceMs: number;
  readonly untilMs: number;
  /** When the leader was last asked to hand over. */
  askedMs: number;
}

/** See the top of the file. */
export class ReplicaRole {
  readonly following: Following;
  readonly canvass: Canvass;
  readonly candidacy: Candidacy;
  readonly #state: MemberState;
  readonly #store: StoreDialogue;
  #wish: Wish | undefined = undefined;

  /**
   * @param newCopy gives a number that no other copy has
   * @param here the answer to others' questions
   */
  constructor(
    state: MemberState,
    store: StoreDialogue,
    newCopy: () => string,
    here: () => Here,
  ) {
    this.#state = state;
    this.#store = store;
    const following = new Following(state, store, newCopy);
    const canvass = new Canvass(state, store);
    this.following = following;
    this.canvass = canvass;
    this.candidacy = new Candidacy({ state, store, following, canvass, here });
  }

  /** It leads now. */
  end(): void {
    this.following.stop();
    this.canvass.end();
    this.candidacy.end();
    this.#wish = undefined;
  }

  /** To be called after each event. */
  proceed(): void {
    const { following, canvass } = this;
    const { record } = this.#store;
    const mode = this.#pressWish();
    const leader = this.#latestLeader(record);
    if (leader !== undefined && mode === undefined) following.pursue(leader);
    // Heartbeats may still be on their way from a leader that has ended.
    const isOver = record !== undefined && this.candidacy.hasEnded(record) &&
      record.epoch === following.leader?.epoch;
    if (following.isSettled && !isOver) {
      if (canvass.sinceMs !== undefined) this.#note({ kind: "leader-heard" });
      canvass.end();
      this.candidacy.end();
      return;
    }
    if (canvass.sinceMs === undefined) {
      const silentMs = this.#state.nowMs - following.heardMs;
      this.#note({ kind: "leader-lost", silentMs });
    }
    canvass.ask();
    if (record === undefined || this.#store.request !== undefined) return;
    if (record.epoch < this.#state.held.acceptedEpoch) return;
    this.#considerLeading(record, mode);
  }

  /** A busy leader counts as heard, unless an operator wants it replaced regardless. */
  noteBusy(node: string, limitMs: number): void {
    const isForced = (this.#wish?.mode ?? "hand-over") !== "hand-over";
    if (isForced || node !== this.#store.record?.leader?.node) return;
    this.following.noteBusy(limitMs);
  }

  #note(note: ShardNote): void {
    this.#state.act({ kind: "note", note });
  }

  /** The leader of the highest epoch that is known, if it is another node. */
  #latestLeader(record: ShardRecord | undefined): LeaderName | undefined {
    const { rumoured } = this.canvass;
    const isNews = (rumoured?.epoch ?? -1) > (record?.epoch ?? -1);
    if (isNews) this.#store.read();
    const latest = isNews
      ? rumoured
      : record?.leader && { node: record.leader.node, epoch: record.epoch };
    return latest?.node === this.#state.settings.node ? undefined : latest;
  }

  // -------------------------------------------------------------------- to lead

  #considerLeading(record: ShardRecord, mode: FailoverMode | undefined): void {
    const { settings, held } = this.#state;
    const { candidacy } = this;
    if (isListed(record.inSync, held.copy)) {
      if (!candidacy.mayStand(record, mode)) return;
      return this.#stand(record, record.inSync); // R18
    }
    const own = [{ node: settings.node, copy: held.copy }];
    if (candidacy.mayTakeOver(record)) return this.#stand(record, own);
    if (mode !== "takeover") return;
    const hasBetter = candidacy.hasBetter(record);
    if (hasBetter === undefined) return;
    if (!hasBetter) return this.#stand(record, own); // R22
    this.#giveUpWish("copies-in-sync");
  }

  #stand(record: ShardRecord, inSync: readonly ListedCopy[]): void {
    const { settings: { node }, held, run } = this.#state;
    const { failoverMs } = record;
    const epoch = record.epoch + 1;
    this.following.stop();
    // From now on it follows only leaders of this epoch or later ones (R17).
    held.acceptedEpoch = record.epoch;
    this.#state.save(); // R3
    this.candidacy.end();
    this.#note({ kind: "stands", epoch });
    const leader = { node, run };
    this.#store.ask({ epoch, leader, inSync, failoverMs });
  }

  // --------------------------------------------------------------------- wishes

  /** The latest epoch that is known. */
  get #epoch(): number {
    return this.#store.record?.epoch ?? 0;
  }

  /** The leader would like this replica to lead, or any. */
  takeOffer({ epoch, timeoutMs, isLeaving }: Offer): void {
    const isWilling = isLeaving || this.#state.settings.priority !== 0;
    // Another replica may have been faster.
    const isLate = epoch < this.#epoch;
    if (isWilling && !isLate && this.#wish === undefined) {
      this.wishFor("hand-over", timeoutMs, epoch);
    }
  }

  /** @param epoch that of the leader whose place it is to take */
  wishFor(mode: FailoverMode, timeoutMs: number, epoch = this.#epoch): void {
    const { nowMs } = this.#state;
    const untilMs = nowMs + timeoutMs;
    this.#wish = { mode, epoch, sinceMs: nowMs, untilMs, askedMs: -Infinity };
  }

  #giveUpWish(reason: "timeout" | "another-leads" | "copies-in-sync"): void {
    this.#wish = undefined;
    this.#note({ kind: "failover-given-up", reason });
  }

  /**
   * Asks the leader to hand over. Returns how to go on without it, once it has had
   * the time to do so.
   */
  #pressWish(): FailoverMode | undefined {
    const wish = this.#wish;
    if (wish === undefined) return undefined;
    const isLed = this.#epoch > wish.epoch;
    if (isLed || this.#state.isPast(wish.untilMs)) {
      this.#giveUpWish(isLed ? "another-leads" : "timeout");
      return undefined;
    }
    const { leader } = this.following;
    if (leader !== undefined) this.#askLeader(leader, wish);
    if (wish.mode === "hand-over") return undefined;
    if (leader !== undefined) {
      const waitedMs = wish.sinceMs + this.#store.failoverMs;
      if (!this.#state.isPast(waitedMs)) return undefined;
      // Nothing more is promised to it.
      this.following.stop();
    }
    return wish.mode;
  }

  #askLeader({ node }: LeaderName, wish: Wish): void {
    const { pauseMs, heardMs } = this.#store;
    // An heir that does not hear that it leads would be none.
    if (heardMs < wish.sinceMs) return this.#store.read();
    if (!this.#state.isPast(wish.askedMs + pauseMs)) return;
    wish.askedMs = this.#state.nowMs;
    const timeoutMs = wish.untilMs - wish.askedMs;
    this.#state.send(node, { kind: "hand-over", timeoutMs });
  }
}
