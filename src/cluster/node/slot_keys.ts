/** Keys by their slots, as the commands of a cluster's node ask for them. */

import { fromBytes } from "../../base/byte_string.ts";
import type { Keyspace, SlotRemoval } from "../../keyspace/mod.ts";

/** Counts, lists and removes the keys of a slot. */
export class NodeSlotKeys {
  readonly #keyspace: Keyspace;
  readonly #isHidden: (slot: number) => boolean;

  /** @param isHidden tells which slots have none, whoever asks for their number or names */
  constructor(keyspace: Keyspace, isHidden: (slot: number) => boolean) {
    this.#keyspace = keyspace;
    this.#isHidden = isHidden;
  }

  get #slots() {
    const { slots } = this.#keyspace;
    if (slots === undefined) throw new Error("the keys are not kept by slot");
    return slots;
  }

  /** The keys of a slot in a database, without expired ones. */
  count(db: number, slot: number): number {
    return this.#isHidden(slot) ? 0 : this.#slots.countIn(db, slot);
  }

  /** At most `limit` of them, as byte strings. */
  names(db: number, slot: number, limit: number): readonly string[] {
    return this.#isHidden(slot)
      ? []
      : this.#slots.names(db, slot, limit).map(fromBytes);
  }

  /** Keys of a slot in all databases, hidden ones included. */
  countStored(slot: number): number {
    return this.#slots.count(slot);
  }

  /** The keys of each slot in all databases. */
  countAll(): Uint32Array {
    return this.#slots.countAll();
  }

  /** The memory that a slot's keys take, approximately. */
  bytes(slot: number): number {
    return this.#slots.bytes(slot);
  }

  /** Begins to remove all keys of a slot, to which nobody adds any. */
  removal(slot: number): SlotRemoval {
    return this.#slots.remove([slot]);
  }
}
