/**
 * How much of this node's log is safe. Slots go by that: when they have changed hands,
 * their keys are gone from the source, so the target must not lose them more easily; and
 * no reply about them may leave the source any more.
 *
 * Every copy in sync has what is safe. Besides, replies that tell of it may leave, which
 * wait for the disk under `appendfsync always`: so it waits at their gate, as they do.
 */

import type {
  Awaited,
  HeldConnection,
} from "../../../server/clients/connection_parts.ts";

/** Dependencies of {@linkcode SafeLog}. */
export interface SafeLogParts {
  readonly gate: {
    readonly isOpen: boolean;
    add(waiting: HeldConnection): void;
  };
  /** Length of the log, and how much of that every copy in sync has: bytes. */
  readonly log: { readonly offset: number; readonly committedOffset: number };
  /** Told when more may be safe. */
  readonly onGrown: () => void;
}

/** See the top of the file. */
export class SafeLog implements HeldConnection {
  readonly awaited: Awaited = { offset: 0, ms: 0 };
  readonly #parts: SafeLogParts;
  /** Replies may tell of everything up to here. */
  #toldOffset = 0;
  /** Length of the log when it began to wait at the gate, if it does. */
  #waitsFor: number | undefined = undefined;

  constructor(parts: SafeLogParts) {
    this.#parts = parts;
  }

  /** How much is safe; to be called between turns. */
  measure(): number {
    const { gate, log: { committedOffset, offset } } = this.#parts;
    if (gate.isOpen) this.#toldOffset = offset;
    else if (this.#waitsFor === undefined && offset !== this.#toldOffset) {
      this.#waitsFor = offset;
      gate.add(this);
    }
    return Math.min(committedOffset, this.#toldOffset);
  }

  release(): void {
    this.#toldOffset = this.#waitsFor!;
    this.#waitsFor = undefined;
    this.#parts.onGrown();
  }

  /** This node leads no more. */
  close(): void {
    this.#waitsFor = undefined;
  }
}
