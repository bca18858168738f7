/**
 * Access to the keys of each slot: that of clients, and of the server itself, which
 * removes keys that expire or make room. Slots of other shards are hidden from those who
 * look at all keys, unless somebody moves their keys here one by one.
 */

import type { ClusterView } from "../../topology/view.ts";
import {
  SLOT_COUNT,
  SLOT_HIDDEN,
  SLOT_OPEN,
  SLOT_STILL,
} from "../../../core/mod.ts";
import {
  ACCESS_ALL,
  ACCESS_NONE,
  ACCESS_READS,
  ACCESS_WITHOUT_MIGRATE,
} from "./slot_holds.ts";
import type { LocalNode } from "../../node/local_node.ts";

/** Commands that are executed; the others wait. */
export type SlotOpening = "all" | "all but migrate" | "reads" | "nothing";

const ACCESS: Readonly<Record<SlotOpening, number>> = {
  "all": ACCESS_ALL,
  "all but migrate": ACCESS_WITHOUT_MIGRATE,
  "reads": ACCESS_READS,
  "nothing": ACCESS_NONE,
};

/** Tells routing and the core which slots are open, read-only or hidden. */
export class SlotAccess {
  readonly #node: LocalNode;
  readonly #access = new Uint8Array(SLOT_COUNT);
  /** The slots whose keys may not change. */
  #still: number[] = [];
  #isUnconfirmed = false;
  #view: ClusterView;

  constructor(node: LocalNode) {
    this.#node = node;
    this.#view = node.view;
    this.#update();
  }

  set view(view: ClusterView) {
    this.#view = view;
    this.#update();
  }

  open(slots: readonly number[], to: SlotOpening): void {
    for (const slot of slots) this.#access[slot] = ACCESS[to];
    this.#tell();
  }

  /** The same for all slots. They are closed while a new leader reads which it owns (S7). */
  openAll(to: "all" | "nothing"): void {
    this.#isUnconfirmed = to === "nothing";
    this.#access.fill(ACCESS[to]);
    this.#tell();
  }

  #tell(): void {
    const { blocking } = this.#node.server;
    const { routing } = this.#node;
    this.#still = [];
    for (let slot = 0; slot < SLOT_COUNT; slot++) {
      if (this.#access[slot] >= ACCESS_READS) this.#still.push(slot);
    }
    // Keys stay as they are before anybody relies on that, and until nobody does.
    this.#update();
    routing.holds.restrict(this.#access.slice(), this.#isUnconfirmed);
    blocking.endPause();
  }

  #update(): void {
    const { myShard } = this.#view;
    const states = this.#view.fillBySlot(
      new Uint8Array(SLOT_COUNT),
      (owner) =>
        owner === undefined || owner === myShard ? SLOT_OPEN : SLOT_HIDDEN,
    );
    for (const slot of myShard.importing.keys()) states[slot] = SLOT_OPEN;
    for (const slot of this.#still) {
      if (states[slot] === SLOT_OPEN) states[slot] = SLOT_STILL;
    }
    this.#node.server.keyspace.slots?.setStates(states);
  }
}
