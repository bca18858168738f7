/**
 * Takes the commands of a master's stream one after the other: sends them to the
 * target, or leaves them out where the target's keys are not as the source's were.
 */

import { fromBytes } from "../../../../base/byte_string.ts";
import type { Clock } from "../../../../base/interfaces.ts";
import { keySlot } from "../../../../base/key_slot.ts";
import type { Definition } from "../../../common/cluster/definitions.ts";
import {
  type CommandKind,
  type CommandKinds,
  expiryMsOf,
  isAbsolute,
  keyUses,
  readsClock,
} from "../source/command_kinds.ts";
import { slotsInDoubt } from "../source/slot_commands.ts";
import type { StreamCommand } from "../source/stream_command.ts";
import type { Doubts } from "./doubts.ts";
import { keyIdOf } from "./key_id.ts";

/**
 * A key that expires earlier than this from now on could be gone when the command
 * arrives. It is copied when its time has come, since it has mostly ceased to be then.
 */
export const SOON_MS = 1000;
/** Time for the source to notice that a key has expired. */
export const EXPIRY_MARGIN_MS = 100;
const DOCUMENT = "json:";

/** Transactions of more bytes are not kept together. */
const TRANSACTION_BYTES_MAX = 16 * 1024 * 1024;

/** Way of commands to the target. */
export interface CommandTaker {
  /** Sends commands for keys of a slot together; false if its node cannot be reached. */
  send(slot: number, db: number, commands: readonly StreamCommand[]): boolean;
}

/** Dependencies of {@linkcode Dispatcher}. */
export interface DispatcherParts {
  readonly kinds: CommandKinds;
  readonly doubts: Doubts;
  readonly writes: CommandTaker;
  readonly clock: Clock;
  /** All keys have changed, or nobody knows which. */
  onEverything(): void;
  onFunctions(): void;
  onDefinition(command: Definition): void;
  /** Slots may have migrated at the source. */
  onMigration(): void;
  /** The master wants to know how far this replica is. */
  onQuestion(): void;
}

/** A command and the database that was selected for it. */
interface Held {
  readonly command: StreamCommand;
  readonly kind: CommandKind;
  readonly db: number;
}

/** Decides for each command of a master's stream whether the target gets it. */
export class Dispatcher {
  readonly #parts: DispatcherParts;
  #db = 0;
  /**
   * Commands of the transaction that has begun. They are looked at when it has ended:
   * copies of keys contain all of it, or nothing.
   */
  #transaction: Held[] | undefined = undefined;
  #transactionBytes = 0;
  /** Database that was selected before it. */
  #dbBefore = 0;

  constructor(parts: DispatcherParts) {
    this.#parts = parts;
  }

  /** The stream goes on behind the last transaction that has ended, or another begins. */
  reconnect(isContinued: boolean): void {
    if (!isContinued) this.#db = 0;
    else if (this.isHolding) this.#db = this.#dbBefore;
    this.#transaction = undefined;
  }

  /** Whether commands are held that the target has not been sent. */
  get isHolding(): boolean {
    return this.#transaction !== undefined;
  }

  /** Takes the next command, which ends at an offset of the stream. */
  take(command: StreamCommand, offset: number): void {
    const parts = this.#parts;
    const kind = parts.kinds.of(command);
    switch (kind.role) {
      case "select":
        this.#db = command.integer(1) ?? 0;
        return;
      case "multi":
        this.#transaction = [];
        this.#transactionBytes = 0;
        this.#dbBefore = this.#db;
        return;
      case "exec":
        return this.#endTransaction(offset);
      case "everything":
        return parts.onEverything();
      case "functions":
        return parts.onFunctions();
      case "definitions":
        return parts.onDefinition(
          command.words().map((word) => fromBytes(word)),
        );
      case "slots":
        for (const [first, last] of slotsInDoubt(command)) {
          for (let slot = first; slot <= last; slot++) {
            parts.doubts.addSlot(slot);
          }
        }
        return parts.onMigration();
      case "remark":
        if (command.equals(1, "getack")) return parts.onQuestion();
        break;
      case "nothing":
        return;
    }
    // The samples of TS.MADD are independent, and a series that is copied instead may be very long.
    const policy = kind.traits.forwarding;
    const isSplit = policy?.kind === "groups" && policy.joining === "places";
    if (isSplit && command.length > 1 + policy.size) {
      for (let at = 1; at < command.length; at += policy.size) {
        this.#takeWrite(command.withOnly(at, policy.size), kind, offset);
      }
    } else this.#takeWrite(command, kind, offset);
  }

  #takeWrite(command: StreamCommand, kind: CommandKind, offset: number): void {
    const held = { command, kind, db: this.#db };
    if (this.#transaction === undefined) {
      const slot = this.#slotOf(held, offset);
      if (slot !== undefined) this.#send(slot, [held]);
      return;
    }
    this.#transaction.push({ ...held, command: command.copy() });
    this.#transactionBytes += command.bytes.length;
    if (this.#transactionBytes > TRANSACTION_BYTES_MAX) {
      this.#endTransaction(offset);
    }
  }

  #endTransaction(offset: number): void {
    const held = this.#transaction ?? [];
    this.#transaction = undefined;
    let together: Held[] = [];
    let slot: number | undefined = undefined;
    for (const one of held) {
      const next = this.#slotOf(one, offset);
      if (next === undefined) continue;
      if (next !== slot || one.db !== together[0].db) {
        if (slot !== undefined) this.#send(slot, together);
        slot = next;
        together = [];
      }
      together.push(one);
    }
    if (slot !== undefined) this.#send(slot, together);
  }

  /** The slot whose node is to be sent a command; undefined if it is to be left out. */
  #slotOf(
    { command, kind, db }: Held,
    offset: number,
  ): number | undefined {
    const { doubts, clock, onEverything } = this.#parts;
    if (kind.role === "remark") {
      this.#hearRemark(command, db);
      return undefined;
    }
    const isTimed = readsClock(command, kind);
    if (kind.onlyKey !== 0 && !kind.mayExpire && !isTimed) {
      const slot = keySlot(command.argument(kind.onlyKey));
      if (!doubts.owns(slot)) return undefined;
      if (!doubts.concerns(slot)) return slot;
    }
    const uses = keyUses(command, kind, db);
    if (uses === undefined) {
      onEverything();
      return undefined;
    }
    const mine = uses.filter(({ slot }) => doubts.owns(slot));
    if (mine.length === 0) return undefined;
    const [{ slot }] = uses;
    const expiryMs = kind.mayExpire ? expiryMsOf(command, kind) : undefined;
    const leftMs = (expiryMs ?? Infinity) - clock.nowMs();
    const canBeSent = kind.role === "write" && leftMs > SOON_MS && !isTimed &&
      uses.every((use) => use.slot === slot);
    if (canBeSent) {
      const isSent = doubts.judge(uses, offset, isAbsolute(command, kind));
      return isSent ? slot : undefined;
    }
    const dueMs = leftMs === Infinity ? undefined : dueAfter(clock, leftMs);
    for (const use of mine) {
      if (use.isWritten) doubts.addKey(use.slot, use.id, dueMs);
    }
    return undefined;
  }

  /**
   * `REPLCONF capa json:KEY`: the string that AiKv has just set is a document, since a
   * Redis is among its replicas. A copy is one.
   */
  #hearRemark(command: StreamCommand, db: number): void {
    if (command.length < 3 || !command.text(2).startsWith(DOCUMENT)) return;
    const name = command.argument(2).subarray(DOCUMENT.length);
    this.#parts.doubts.addKey(keySlot(name), keyIdOf(db, name));
  }

  /** Sends commands for keys of a slot together. */
  #send(slot: number, held: readonly Held[]): void {
    const { writes, doubts } = this.#parts;
    const [{ db }] = held;
    if (writes.send(slot, db, held.map(({ command }) => command))) return;
    for (const { command, kind } of held) {
      for (const { id, isWritten } of keyUses(command, kind, db)!) {
        if (isWritten) doubts.addKey(slot, id);
      }
    }
  }
}

/** When a key is to be copied of which there is so much time left. */
export function dueAfter(clock: Clock, leftMs: number): number {
  return clock.monotonicMs() + EXPIRY_MARGIN_MS + Math.max(0, leftMs);
}
