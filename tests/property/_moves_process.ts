/**
 * The leader of a simulated shard whose slots come and go: it carries out what the
 * moves under test decide. Each slot has a list for data.
 *
 * What `_shard_world.ts` shows is taken for granted here: of a shard's processes only
 * the one elected last answers clients, and its log begins with all that was committed.
 */

import type {
  MoveAction,
  MoveEvent,
} from "../../src/cluster/slot_migration/events.ts";
import {
  type Attempt,
  isSame,
} from "../../src/cluster/slot_migration/messages.ts";
import type { SlotMoves } from "../../src/cluster/slot_migration/slot_moves.ts";
import {
  type Data,
  NO_DATA,
  type Question,
  withEntry,
} from "./_shard_history.ts";

/** The class under test, or one with a mistake. */
export type MovesClass = typeof SlotMoves;

/** An effect: what a slot has from now on; undefined: nothing. */
export interface Effect {
  readonly slot: number;
  readonly data: Data | undefined;
}

/** Pieces of what an attempt copies. */
export interface CopyPiece {
  readonly effects: readonly Effect[];
  /** Length of the source's log. */
  readonly position: number;
}

/** The source's end of a connection. */
export interface CopyConnection {
  readonly isOpen: boolean;
  send(piece: CopyPiece): void;
}

/** The world as a leader sees it. */
export interface LeaderSurroundings {
  readonly Moves: MovesClass;
  readonly pauseMsMax: number;
  nowMs(): number;
  after(ms: number, run: () => void): void;
  /** A short time. */
  delayMs(): number;
  /** Until the shard's replicas have what is written now. */
  commitMs(): number;
  connect(to: string, attempt: Attempt): CopyConnection;
  /** Anything that others or the store have to do with. */
  carryOut(action: MoveAction): void;
  answer(slot: number, data: Data, question: Question): void;
  refuse(slot: number, entry: number): void;
}

interface OutgoingCopy {
  readonly attempt: Attempt;
  readonly slots: readonly number[];
  readonly connection: CopyConnection;
  sentLength: number;
}

interface HeldAnswer {
  readonly slot: number;
  readonly data: Data;
  readonly question: Question;
  readonly length: number;
}

export class MovesProcess {
  readonly name: string;
  readonly shard: string;
  readonly epoch: number;
  readonly log: Effect[];
  committedLength: number;
  /** Another has been elected since, which this one may not know. */
  isReplaced = false;
  isAlive = true;
  /** Slots that it answers for, once it knows. */
  readonly owned = new Set<number>();
  /** Slots that it is to give away, with the names of the moves. */
  readonly moving = new Map<number, string>();
  readonly #moves: SlotMoves;
  readonly #world: LeaderSurroundings;
  readonly #slots = new Map<number, Data>();
  readonly #access = new Map<number, "reads" | "nothing">();
  #held: HeldAnswer[] = [];
  #tickMs = Infinity;
  #outgoing: OutgoingCopy[] = [];
  #incoming: { readonly attempt: Attempt; readonly slots: Set<number> }[] = [];

  constructor(
    world: LeaderSurroundings,
    shard: string,
    epoch: number,
    log: readonly Effect[],
  ) {
    this.#world = world;
    this.shard = shard;
    this.epoch = epoch;
    this.name = `${shard}${epoch}`;
    this.log = [...log];
    this.committedLength = log.length;
    for (const { slot, data } of log) this.#set(slot, data);
    const { pauseMsMax } = world;
    const settings = { shard, epoch, pauseMsMax, retryMs: 100 };
    this.#moves = new world.Moves(settings, world.nowMs());
    world.after(0, () => this.handle({ kind: "tick" }));
    this.#pumpOn();
  }

  #set(slot: number, data: Data | undefined): void {
    if (data === undefined) this.#slots.delete(slot);
    else this.#slots.set(slot, data);
  }

  #pumpOn(): void {
    this.#world.after(this.#world.delayMs(), () => {
      this.#pump();
      this.#pumpOn();
    });
  }

  handle(event: MoveEvent): void {
    if (!this.isAlive) return;
    for (const action of this.#moves.handle(event, this.#world.nowMs())) {
      this.#carryOut(action);
    }
    this.#awaitTick();
  }

  /** Ticks come when they are due, and at no other time. */
  #awaitTick(): void {
    const { dueMs } = this.#moves;
    if (dueMs >= this.#tickMs || dueMs === Infinity) return;
    this.#tickMs = dueMs;
    const waitMs = Math.max(0, dueMs - this.#world.nowMs());
    this.#world.after(waitMs, () => {
      if (this.#tickMs !== dueMs) return;
      this.#tickMs = Infinity;
      this.handle({ kind: "tick" });
    });
  }

  /** Slots of which it has any data. */
  get heldSlots(): readonly number[] {
    return [...this.#slots.keys()];
  }

  isOpen(slot: number, isWrite: boolean): boolean {
    const access = this.#access.get(slot);
    return this.isAlive && !this.isReplaced && this.owned.has(slot) &&
      access !== "nothing" && !(isWrite && access === "reads");
  }

  // -------------------------------------------------------------------- clients

  /** A client asks for the data of a slot, or for something to be written. */
  execute(slot: number, entry: number | undefined, question: Question): void {
    if (!this.isOpen(slot, entry !== undefined)) {
      if (entry !== undefined) this.#world.refuse(slot, entry);
      return;
    }
    if (entry !== undefined) {
      const data = withEntry(this.#slots.get(slot) ?? NO_DATA, entry);
      this.#write([{ slot, data }]);
    }
    const data = this.#slots.get(slot) ?? NO_DATA;
    this.#held.push({ slot, data, question, length: this.log.length });
    this.#answer();
  }

  #write(effects: readonly Effect[]): void {
    this.#append(effects);
    this.#report();
  }

  #append(effects: readonly Effect[]): void {
    for (const effect of effects) {
      this.#set(effect.slot, effect.data);
      this.log.push(effect);
    }
    const { length } = this.log;
    this.#world.after(this.#world.commitMs(), () => {
      if (this.isReplaced || length <= this.committedLength) return;
      this.committedLength = length;
      this.#report();
      this.#answer();
    });
  }

  #report(): void {
    const offset = this.log.length;
    const committedOffset = this.committedLength;
    this.handle({ kind: "log", offset, committedOffset });
  }

  #answer(): void {
    if (this.isReplaced || !this.isAlive) return;
    const due = this.#held.filter(({ length }) =>
      length <= this.committedLength
    );
    this.#held = this.#held.filter(({ length }) =>
      length > this.committedLength
    );
    for (const { slot, data, question } of due) {
      this.#world.answer(slot, data, question);
    }
  }

  // -------------------------------------------------------------------- actions

  #carryOut(action: MoveAction): void {
    switch (action.kind) {
      case "begin": {
        for (const [slot, owner] of action.table.owners.entries()) {
          if (owner === this.shard) this.owned.add(slot);
        }
        return this.#drop(
          this.heldSlots.filter((slot) => !this.owned.has(slot)),
        );
      }
      case "open":
        for (const slot of action.slots) {
          if (action.to === "all") this.#access.delete(slot);
          else this.#access.set(slot, action.to);
        }
        return;
      case "own":
        for (const slot of action.slots) this.owned.add(slot);
        return this.#stopTaking(action.slots);
      case "gone":
        for (const slot of action.slots) {
          this.owned.delete(slot);
          this.#access.delete(slot);
        }
        return this.#drop(action.slots);
      case "drop":
        this.#stopTaking(action.slots);
        return this.#drop(action.slots);
      case "take": {
        const { attempt, slots } = action;
        this.#stopTaking(slots);
        this.#incoming.push({ attempt, slots: new Set(slots) });
        return this.#drop(slots);
      }
      case "copy":
        return this.#copy(action.attempt, action.slots, action.to);
      case "stop-copy":
        this.#outgoing = this.#outgoing.filter(({ attempt }) =>
          !isSame(attempt, action.attempt)
        );
        return;
      case "ended":
        for (const [slot, move] of this.moving) {
          if (move === action.move) this.moving.delete(slot);
        }
        return;
      default:
        return this.#world.carryOut(action);
    }
  }

  #drop(slots: readonly number[]): void {
    const held = slots.filter((slot) => this.#slots.has(slot));
    if (held.length === 0) return;
    this.#append(held.map((slot) => ({ slot, data: undefined })));
    // The present event has to be dealt with first.
    this.#world.after(0, () => this.#report());
  }

  // ------------------------------------------------------------------- the copy

  #copy(attempt: Attempt, slots: readonly number[], to: string): void {
    const connection = this.#world.connect(to, attempt);
    const effects = slots.flatMap((slot) => {
      const data = this.#slots.get(slot);
      return data === undefined ? [] : [{ slot, data }];
    });
    const sentLength = this.log.length;
    connection.send({ effects, position: sentLength });
    this.#outgoing.push({ attempt, slots, connection, sentLength });
  }

  /** Sends what has happened to slots that are copied, and how far that goes. */
  #pump(): void {
    for (const copy of this.#outgoing) {
      if (!copy.connection.isOpen) continue;
      const effects = this.log.slice(copy.sentLength)
        .filter(({ slot }) => copy.slots.includes(slot));
      copy.sentLength = this.log.length;
      copy.connection.send({ effects, position: this.log.length });
    }
  }

  #stopTaking(slots: readonly number[]): void {
    this.#incoming = this.#incoming.filter((one) =>
      !slots.some((slot) => one.slots.has(slot))
    );
  }

  /** Something of an attempt has come. */
  take(attempt: Attempt, { effects, position }: CopyPiece): void {
    if (!this.isAlive) return;
    if (!this.#incoming.some((one) => isSame(one.attempt, attempt))) return;
    if (effects.length > 0) this.#write(effects);
    this.handle({ kind: "received", attempt, position });
  }
}
