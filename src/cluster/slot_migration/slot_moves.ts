/**
 * Slots that move from one shard to another, in one step: the decisions of a leader,
 * for as long as it leads. Events go in, actions come out, as with `ShardMember`.
 *
 * The rules S1 to S8 are those of docs/internals/cluster-protocol.md; each is named where it is
 * kept.
 */

import { assert } from "../../base/assert.ts";
import type {
  MoveAction,
  MoveEvent,
  MoveSettings,
  ShardLeader,
  SlotTable,
} from "./events.ts";
import { IncomingMove } from "./incoming_move.ts";
import {
  type Attempt,
  isLater,
  type MoveMessage,
  type Offer,
} from "./messages.ts";
import { OutgoingMove } from "./outgoing_move.ts";
import { MoveState } from "./state.ts";

/** The state machine of all slot migrations of one leadership. */
export class SlotMoves {
  readonly #state: MoveState;
  #outgoing: readonly OutgoingMove[] = [];
  #incoming: readonly IncomingMove[] = [];
  /** The latest attempt of each shard that was taken (S1). */
  readonly #latest = new Map<string, Attempt>();
  #attemptCount = 0;
  #askedMs: number;

  constructor(settings: MoveSettings, nowMs: number) {
    this.#state = new MoveState(settings, nowMs);
    this.#askedMs = nowMs;
    this.#state.read(); // S7
  }

  /** A tick is due then, if no other event comes before. */
  get dueMs(): number {
    return this.#state.dueMs;
  }

  /** Actions are to be carried out in order, before the next event. */
  handle(event: MoveEvent, nowMs: number): readonly MoveAction[] {
    const state = this.#state;
    assert(nowMs >= state.nowMs, "the clock went back");
    state.begin(nowMs);
    this.#take(event);
    if (state.table !== undefined) this.#proceed();
    else if (state.isPast(this.#askedMs + state.settings.retryMs)) {
      this.#askedMs = nowMs;
      state.read();
      state.isPast(nowMs + state.settings.retryMs);
    }
    return state.takeActions();
  }

  #take(event: MoveEvent): void {
    const state = this.#state;
    switch (event.kind) {
      case "tick":
        return;
      case "message":
        return this.#receive(event.from, event.message);
      case "log":
        state.offset = event.offset;
        state.committedOffset = event.committedOffset;
        return;
      case "table":
        return this.#learn(event.table, event.isRead);
      case "leader":
        return this.#noteLeader(event.shard, event.leader);
      case "refused":
        this.#find(event.move)?.noteRefused();
        return state.read();
      case "move":
        return this.#begin(event);
      case "cancel":
        return this.#find(event.move)?.cancel();
      case "received":
        return this.#incoming.find((one) => one.isOf(event.attempt))
          ?.receive(event.position);
      case "disconnected":
        return this.#outgoing.find((one) => one.isOf(event.attempt))
          ?.disconnect();
    }
  }

  #find(move: string): OutgoingMove | undefined {
    return this.#outgoing.find((one) => one.move === move);
  }

  /** Slots of two moves must not be the same. */
  #begin(event: Extract<MoveEvent, { readonly kind: "move" }>): void {
    const taken = new Set(this.#outgoing.flatMap(({ slots }) => slots));
    assert(
      !event.slots.some((slot) => taken.has(slot)),
      "a slot is on its way already",
    );
    const { shard, epoch } = this.#state.settings;
    const newAttempt = () => ({ shard, epoch, count: ++this.#attemptCount });
    const move = new OutgoingMove(event, this.#state, newAttempt);
    this.#outgoing = [...this.#outgoing, move];
  }

  // ------------------------------------------------------------------- messages

  #receive(from: string, message: MoveMessage): void {
    const { attempt } = message;
    switch (message.kind) {
      case "offer":
        return this.#consider(from, message);
      case "accept": {
        const move = this.#outgoing.find((one) => one.isOf(attempt));
        if (move !== undefined) return move.accept(from, message.epoch);
        for (const { offers } of this.#outgoing) offers.noteLateAnswer();
        return;
      }
      case "have": {
        const move = this.#outgoing.find((one) => one.isOf(attempt));
        if (move !== undefined) return move.advance(message);
        const { shard, epoch } = this.#state.settings;
        if (attempt.shard !== shard || attempt.epoch !== epoch) return;
        return this.#state.send(from, { kind: "over", attempt });
      }
      case "over":
        return this.#incoming.find((one) => one.isOf(attempt))?.end();
    }
  }

  /** Another shard's leader wants to copy slots to this one. */
  #consider(from: string, { attempt, slots }: Offer): void {
    const state = this.#state;
    const latest = this.#latest.get(attempt.shard);
    const isNew = latest === undefined || isLater(attempt, latest); // S1
    const leaderEpoch = state.leaders.get(attempt.shard)?.epoch ?? 0;
    if (state.table === undefined || !isNew) return;
    if (attempt.epoch < leaderEpoch) return;
    // The leader of a shard that owned them earlier may not know that yet.
    if (!state.owns(attempt.shard, slots)) return;
    this.#latest.set(attempt.shard, attempt);
    const isKept = (one: IncomingMove) =>
      !one.hasAny(slots) && (one.attempt.shard !== attempt.shard ||
        one.attempt.epoch === attempt.epoch);
    for (const one of this.#incoming) {
      if (!isKept(one)) state.act({ kind: "drop", slots: one.slots });
    }
    this.#incoming = [
      ...this.#incoming.filter(isKept),
      new IncomingMove(attempt, slots, from, state),
    ];
  }

  #noteLeader(shard: string, leader: ShardLeader): void {
    const { leaders } = this.#state;
    if (leader.epoch < (leaders.get(shard)?.epoch ?? 0)) return;
    leaders.set(shard, leader);
    for (const one of this.#outgoing) one.noteLeader(shard, leader.epoch);
    for (const one of this.#incoming) {
      const { attempt } = one;
      // S5: a replaced leader gives nothing away any more.
      if (attempt.shard === shard && attempt.epoch < leader.epoch) one.end();
    }
  }

  // ------------------------------------------------------------------ the table

  #learn(told: SlotTable, isRead: boolean): void {
    const state = this.#state;
    const before = state.table;
    if (!state.learn(told, isRead)) return;
    const table = state.table!;
    if (before === undefined) {
      state.act({ kind: "begin", table }); // S7
      return;
    }
    const { shard } = state.settings;
    const gained: number[] = [];
    const lost: number[] = [];
    const isSame = table.owners === before.owners;
    const slotCount = isSame ? 0 : table.owners.length;
    for (let slot = 0; slot < slotCount; slot++) {
      const isOwn = table.owners[slot] === shard;
      const wasOwn = before.owners[slot] === shard;
      if (isOwn && !wasOwn) gained.push(slot);
      if (!isOwn && wasOwn) lost.push(slot);
    }
    if (gained.length > 0) {
      state.act({ kind: "own", slots: gained }); // S8
      this.#incoming = this.#incoming.filter((one) => !one.hasAny(gained));
    }
    if (lost.length > 0) {
      // First nothing more is copied: their end must not be passed on.
      this.#proceedOutgoing();
      state.act({ kind: "gone", slots: lost });
    }
    for (const one of this.#incoming) {
      // S5: whoever gives slots away has to own them.
      if (!state.owns(one.attempt.shard, one.slots)) one.end();
    }
  }

  #proceedOutgoing(): void {
    this.#outgoing = this.#outgoing.filter((one) => {
      const outcome = one.proceed();
      if (outcome === undefined) return true;
      this.#state.act({ kind: "ended", move: one.move, outcome });
      return false;
    });
  }

  #proceed(): void {
    this.#proceedOutgoing();
    this.#incoming = this.#incoming.filter((one) => {
      if (!one.proceed()) return true;
      this.#state.act({ kind: "drop", slots: one.slots });
      return false;
    });
  }
}
