/**
 * A replica's side: whose stream it takes, and what it has acknowledged.
 *
 *   idle ── follow ──▶ asking ── continue ─────────────────▶ following
 *    ▲                   │ └──── replace, full ──▶ loading ──▶──┘ │
 *    └── disconnected, declined, silence, another leader ─────────┘
 */

import { RetryInterval } from "../retry_interval.ts";
import { EpochStarts } from "./epochs.ts";
import type { Accept, Decline, Heartbeat, LeaderName } from "./messages.ts";
import type { MemberState } from "./state.ts";
import type { RecordClient } from "./record_client.ts";

/** A replica asks for at most so many times T for its overload: writes wait meanwhile. */
const ANNOUNCED_MAX = 4;

/** The state machine of a replica's connection to its leader. */
export class Following {
  readonly #state: MemberState;
  readonly #store: RecordClient;
  readonly #newCopy: () => string;
  #phase: "idle" | "asking" | "loading" | "following" = "idle";
  /** Name of the latest attempt. */
  #link = "";
  #attempt = 0;
  #leader: LeaderName = { node: "", epoch: -1 };
  #askedMs = -Infinity;
  readonly #retry = new RetryInterval();
  /** The answer that a snapshot belongs to. */
  #accepted: Accept | undefined = undefined;
  /** Of the latest heartbeat: when it was sent, by the leader's clock, and when it came. */
  #sentMs = -Infinity;
  #cameMs: number;
  /** The latest acknowledgement to this leader. */
  #acked = { offset: -1, sentMs: -Infinity };
  /** The allowance for overload in the latest acknowledgement, which may be lost, and in the one before. */
  #announcedMs: readonly [number, number] = [0, 0];
  #isDoubted = false;
  /** When a leader that has been busy for half of its limit will be T beyond it. */
  #hungMs: number | undefined = undefined;
  /** When a leader was last heard. */
  heardMs: number;
  /**
   * The latest promise not to campaign: to the leader of which epoch, and
   * since when (R11).
   */
  promised = { epoch: -1, sinceMs: -Infinity };
  /** Epoch of a leader that lacks effects of this listed copy (R20). */
  aheadOfEpoch = -1;
  /** Epoch of a leader from which this copy keeps writes that may have been acknowledged (R34). */
  protectedEpoch = -1;
  /** Epoch of the leader whose data an operator wants in the place of this copy. */
  #resyncEpoch = -1;

  /** @param newCopy gives a number that no other copy has */
  constructor(
    state: MemberState,
    store: RecordClient,
    newCopy: () => string,
  ) {
    this.#state = state;
    this.#store = store;
    this.#newCopy = newCopy;
    this.heardMs = this.#cameMs = state.nowMs;
  }

  /** The leader that it follows. */
  get leader(): LeaderName | undefined {
    return this.#hasLeader ? this.#leader : undefined;
  }

  get #hasLeader(): boolean {
    return this.#phase === "loading" || this.#phase === "following";
  }

  /** Whether all is as usual: nobody has to be asked about the leader. */
  get isSettled(): boolean {
    return this.#hasLeader && !this.#isDoubted && !this.#isHung &&
      !this.#state.hasListened(this.heardMs, 2 * this.#store.pauseMs);
  }

  /** Whether a connection to the leader has ended since its last heartbeat. */
  get isDoubted(): boolean {
    return this.#isDoubted;
  }

  /** Whether the leader has been silent for T since a time, and overload does not explain it. */
  isSilentSince(sinceMs: number): boolean {
    const { failoverMs } = this.#store;
    // A new attempt to follow gets its own time.
    if (sinceMs === this.heardMs && this.#isHung) return true;
    return this.#state.hasListened(sinceMs, failoverMs) &&
      this.#state.isOverdue(this.#cameMs, failoverMs);
  }

  /** Whether the leader may still wait for this replica, as it was asked to (R14b). */
  get isExcused(): boolean {
    const overloadMs = Math.max(...this.#announcedMs);
    return overloadMs > 0 &&
      !this.#state.isPast(this.#cameMs + this.#store.failoverMs + overloadMs);
  }

  /** The leader counts as heard, but no longer than `limitMs` without a heartbeat of its own. */
  noteBusy(limitMs: number): void {
    if (this.#state.hasListened(this.#cameMs, limitMs)) return;
    this.heardMs = this.#state.nowMs;
    if (this.heardMs < this.#cameMs + limitMs / 2) return;
    this.#hungMs = Math.max(this.#cameMs + limitMs, this.heardMs) +
      this.#store.failoverMs;
  }

  /** Whether the leader has used up its limit. Pauses of this process do not excuse that. */
  get #isHung(): boolean {
    return this.#hungMs !== undefined && this.#state.isPast(this.#hungMs);
  }

  /** The connection to the leader's process has ended: that may mean anything. */
  doubt(node: string): void {
    if (node === this.#leader.node) this.#isDoubted = true;
  }

  /** Follows a leader, if it does not do so already. */
  pursue(leader: LeaderName): void {
    const { pauseMs } = this.#store;
    if (leader.epoch < this.#leastEpoch) return;
    if (leader.epoch <= this.#leader.epoch) {
      const sinceMs = Math.max(this.#askedMs, this.heardMs);
      const isDue = this.#hasLeader
        // A snapshot is worth waiting for.
        ? this.#phase === "following" &&
          this.isSilentSince(sinceMs)
        : this.#state.isPast(this.#askedMs + this.#retry.ms(pauseMs));
      if (!isDue) return;
    }
    this.stop();
    if (leader.epoch > this.#leader.epoch) this.#hungMs = undefined;
    const { held, nowMs, run } = this.#state;
    this.#phase = "asking";
    this.#leader = leader;
    this.#askedMs = nowMs;
    this.#retry.advance();
    const attempt = ++this.#attempt;
    this.#link = `${run}/${attempt}`;
    const { copy, acceptedEpoch, position } = held;
    this.#state.send(leader.node, {
      kind: "follow",
      link: this.#link,
      attempt,
      run,
      acceptedEpoch,
      copy,
      position,
    });
  }

  /** A node says that it leads now: if it was asked too early, it is asked again. */
  hurry(node: string): void {
    if (this.#phase === "asking" && node === this.#leader.node) {
      this.#askedMs = -Infinity;
    }
  }

  /** Takes nothing more from the present leader (R4b). */
  stop(): void {
    if (this.#phase === "idle") return;
    const { held } = this.#state;
    if (this.#hasLeader) this.#state.act({ kind: "unfollow" });
    this.#phase = "idle";
    this.#link = ""; // R4b: whatever is still on its way is of an earlier link.
    this.#sentMs = -Infinity;
    this.#acked = { offset: -1, sentMs: -Infinity };
    this.#accepted = undefined;
    held.epochs.cut(held.offset);
  }

  /** The leader's stream has ended, or does not go on where the log ends. */
  disconnect(link: string): void {
    if (link !== this.#link) return;
    this.stop();
    this.#isDoubted = true;
  }

  /** Leaders of lower epochs are refused. */
  get #leastEpoch(): number {
    return Math.max(
      this.#state.held.acceptedEpoch, // R4a
      this.#store.request?.next.epoch ?? 0, // R17
      this.#store.known?.epoch ?? 0,
    );
  }

  /** Whether a message is for the present link, and of a leader that it may follow. */
  #isDue(
    { link, epoch }: { readonly link: string; readonly epoch: number },
  ): boolean {
    return link === this.#link && epoch >= this.#leastEpoch;
  }

  /** {@linkcode #isDue} for an answer to `follow`. */
  #takesAnswer(message: Accept | Decline): boolean {
    const isLate = this.#phase === "asking" && message.link !== this.#link;
    if (isLate) this.#retry.noteLateAnswer();
    return this.#isDue(message);
  }

  /** The leader takes it as a replica. */
  begin(message: Accept): void {
    if (this.#phase !== "asking" || !this.#takesAnswer(message)) return;
    const { link, epoch, epochs } = message;
    const { held, settings: { damage } } = this.#state;
    const isResync = epoch === this.#resyncEpoch;
    const kind = isResync || damage === "repaired" ? "full" : message.kind; // R32a
    // Another was elected, so its own request to lead will never be done.
    this.#store.settle();
    this.#leader = { node: this.#leader.node, epoch };
    this.aheadOfEpoch = -1;
    if (this.#keepsData(message)) return this.stop();
    const isBehind = damage !== "inconsistent" &&
      new EpochStarts(epochs).includes(held.position);
    if (kind === "full") held.empty(this.#newCopy());
    if (kind === "continue") held.epochs.replace(epochs);
    held.acceptedEpoch = epoch;
    // R3; and R6: the number first, then the data.
    this.#state.save();
    const from = { leader: this.#leader.node, link, epoch };
    if (kind === "continue") {
      this.#phase = "following";
      const { committedOffset } = message;
      this.#state.act({ kind: "take-stream", ...from, committedOffset });
    } else {
      this.#phase = "loading";
      this.#accepted = message;
      const isInPlace = kind === "replace";
      const leastOffset = held.offset;
      const copy = { isInPlace, isBehind, leastOffset };
      this.#state.act({ kind: "take-copy", ...from, ...copy });
    }
    this.hear(message);
  }

  /** Whether only an operator may give these data up (R34). */
  #keepsData({ isProtected, epoch }: Accept | Decline): boolean {
    const keeps = isProtected === true && epoch !== this.#resyncEpoch;
    this.protectedEpoch = keeps ? epoch : -1;
    return keeps;
  }

  /** Asks for a full sync, whatever that discards. The consent ends with the leadership. */
  resync(): void {
    this.stop();
    this.#resyncEpoch = this.#leader.epoch;
  }

  /** A full sync has failed, and the old data count again. */
  keep(offset: number): void {
    this.stop();
    this.#state.held.keep(offset);
    this.#state.save();
  }

  /** Gives up the copy's number, and with it its place in the in-sync set. */
  renumber(): void {
    this.#state.held.renumber(this.#newCopy());
    this.#state.save();
  }

  /** All data of the snapshot are there. */
  finishLoading(link: string, offset: number): void {
    if (link !== this.#link || this.#accepted === undefined) return;
    this.#state.held.load(offset, this.#accepted.epochs);
    this.#state.save();
    this.#accepted = undefined;
    this.#resyncEpoch = -1;
    this.#phase = "following";
    this.acknowledge();
  }

  /** The data are not what the log says, so no stream can be applied to them. */
  disown(offset: number): void {
    this.stop();
    const { held, settings } = this.#state;
    held.disown(this.#newCopy(), offset);
    if (!settings.isPersistent) held.replaced = undefined;
    this.#state.save();
  }

  /** The leader lacks effects of this copy, which it may not drop. */
  noteAhead(message: Decline): void {
    if (!this.#takesAnswer(message)) return;
    this.stop();
    this.aheadOfEpoch = message.epoch; // R20
  }

  /** The leader takes this node for one that is leaving. Returns whether it is. */
  dismiss(message: Decline): boolean {
    if (!this.#takesAnswer(message)) return false;
    this.stop();
    return this.#state.settings.isLeaving && !this.#keepsData(message);
  }

  hear(message: Omit<Heartbeat, "kind">): void {
    if (!this.#hasLeader || !this.#isDue(message)) return;
    if (message.sentMs <= this.#sentMs) return;
    const { nowMs, held } = this.#state;
    this.heardMs = nowMs;
    this.#isDoubted = false;
    this.#hungMs = undefined;
    this.#sentMs = message.sentMs;
    this.#cameMs = nowMs;
    const { failoverMs } = this.#store;
    const overloadMs = this.#state.pauses.overloadMs(failoverMs, nowMs);
    this.#announcedMs = [
      Math.round(Math.min(overloadMs, ANNOUNCED_MAX * failoverMs)),
      this.#announcedMs[0],
    ];
    if (this.#phase !== "following") return;
    held.commit(message.committedOffset);
    this.acknowledge();
  }

  /** Acknowledges what this copy will not lose, and promises. */
  acknowledge(): void {
    if (this.#phase !== "following" || this.#sentMs === -Infinity) return;
    const { held, run } = this.#state;
    if (held.isInherited) this.renumber(); // R31
    const { node, epoch } = this.#leader;
    const offset = held.safeOffset; // R7b
    const sentMs = this.#sentMs;
    if (offset === this.#acked.offset && sentMs === this.#acked.sentMs) return;
    this.#acked = { offset, sentMs };
    this.promised = { epoch, sinceMs: this.#cameMs };
    this.#state.send(node, {
      kind: "ack",
      link: this.#link,
      epoch,
      copy: held.copy,
      run,
      offset,
      sentMs,
      overloadMs: this.#announcedMs[0] || undefined,
    });
  }
}
