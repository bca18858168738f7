/** Keys by their slots, as the commands of a cluster's node ask for them. */

import { fromBytes } from "../../base/byte_string.ts";
import type { SlotKeys } from "../../framework/services.ts";
import type { Keyspace, SlotRemoval } from "../../keyspace/mod.ts";

/** Parts of the server that have keys. */
export interface SlotKeysParts {
  readonly keyspace: Keyspace;
}

/** See the top of the file. */
export class NodeSlotKeys implements SlotKeys {
  readonly #parts: SlotKeysParts;
  readonly #isHidden: (slot: number) => boolean;

  /** @param isHidden tells which slots have none, whoever asks for their number or names */
  constructor(parts: SlotKeysParts, isHidden: (slot: number) => boolean) {
    this.#parts = parts;
    this.#isHidden = isHidden;
  }

  get #slots() {
    const { slots } = this.#parts.keyspace;
    if (slots === undefined) throw new Error("the keys are not kept by slot");
    return slots;
  }

  count(db: number, slot: number): number {
    return this.#isHidden(slot) ? 0 : this.#slots.countIn(db, slot);
  }

  names(db: number, slot: number, limit: number): readonly string[] {
    return this.#isHidden(slot)
      ? []
      : this.#slots.names(db, slot, limit).map(fromBytes);
  }

  /** Keys of a slot in all databases, hidden ones included. */
  countStored(slot: number): number {
    return this.#slots.count(slot);
  }

  countAll(): Uint32Array {
    return this.#slots.countAll();
  }

  bytes(slot: number): number {
    return this.#slots.bytes(slot);
  }

  flush(slot: number, isLazy: boolean): void {
    this.removal(slot).step(() => false, isLazy);
  }

  /** Begins to remove all keys of a slot, to which nobody adds any. */
  removal(slot: number): SlotRemoval {
    return this.#slots.remove([slot]);
  }
}
