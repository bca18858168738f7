/** Which slots a transaction may lock here, and the draining of slots that are to leave (T9). */

import type { Clock } from "../../../base/interfaces.ts";
import type { ClusterView } from "../../topology/view.ts";
import { UNSETTLED } from "../../forwarding/unavailable.ts";
import { Retry } from "../errors.ts";
import type { RunRequest } from "../messages.ts";

/** Dependencies of {@linkcode SlotChecks}. */
export interface SlotChecksParts {
  readonly clock: Pick<Clock, "monotonicMs">;
  view(): ClusterView;
  readonly holds: {
    /** Whether writes to a slot wait because it is changing hands. */
    keepsWrites(slot: number): boolean;
    /** Whether a command on all keys has to wait for a migration. */
    keepsWhole(isFlush: boolean): boolean;
  };
  /** Whether MIGRATE has keys of such a slot on their way. */
  isInTransit(isConcerned: (slot: number) => boolean): boolean;
}

const MOVING = "TRYAGAIN The keys are being migrated to another node";

/** If locks do not go, such as those of a transaction in doubt, slots open again for as long. */
const DRAIN_MS = 1000;

/** See the top of the file. */
export class SlotChecks {
  readonly #parts: SlotChecksParts;
  /** Slots that take no new locks, by the lists that asked for it. */
  readonly #drains = new Map<
    readonly number[],
    { readonly slots: ReadonlySet<number>; readonly sinceMs: number }
  >();

  constructor(parts: SlotChecksParts) {
    this.#parts = parts;
  }

  /** Refuses new locks on slots for a while; returns them as a set. */
  drain(slots: readonly number[]): ReadonlySet<number> {
    const sinceMs = this.#parts.clock.monotonicMs();
    this.#expire(sinceMs);
    if (!this.#drains.has(slots)) {
      this.#drains.set(slots, { slots: new Set(slots), sinceMs });
    }
    return this.#drains.get(slots)!.slots;
  }

  endDrain(slots: readonly number[]): void {
    this.#drains.delete(slots);
  }

  get isDraining(): boolean {
    return this.#drains.size > 0;
  }

  #expire(nowMs: number): void {
    for (const [slots, { sinceMs }] of this.#drains) {
      if (nowMs - sinceMs > 2 * DRAIN_MS) this.#drains.delete(slots);
    }
  }

  /** Without a slot: whether any is drained. */
  #isDrained(slot?: number): boolean {
    if (this.#drains.size === 0) return false;
    const nowMs = this.#parts.clock.monotonicMs();
    this.#expire(nowMs);
    for (const { slots, sinceMs } of this.#drains.values()) {
      const isConcerned = slot === undefined || slots.has(slot);
      if (isConcerned && nowMs - sinceMs < DRAIN_MS) return true;
    }
    return false;
  }

  /** Whether this shard owns a slot, and is certain of it. */
  serves(slot: number): boolean {
    const view = this.#parts.view();
    return view.ownerOf(slot) === view.myShard &&
      !this.#parts.holds.keepsWrites(slot);
  }

  /** Throws `Retry` unless the request's locks may be taken here. */
  check({ locks: { shared, exclusive, whole }, open }: RunRequest): void {
    const { holds, isInTransit } = this.#parts;
    const view = this.#parts.view();
    if (!view.isOk) throw new Retry("CLUSTERDOWN The cluster is down");
    const slots = shared.concat(exclusive);
    const { myShard } = view;
    for (const slot of slots) {
      const isOpen = open.includes(slot);
      const isExpected = view.ownerOf(slot) === myShard
        ? isOpen === myShard.migrating.has(slot)
        : isOpen && myShard.importing.has(slot);
      if (!isExpected) throw new Retry(UNSETTLED);
      if (holds.keepsWrites(slot) || this.#isDrained(slot)) {
        throw new Retry(MOVING);
      }
    }
    const isWholeMoving = whole !== undefined &&
      (holds.keepsWhole(whole === "exclusive") || this.#isDrained());
    if (
      isWholeMoving ||
      isInTransit((slot) => whole !== undefined || slots.includes(slot))
    ) throw new Retry(MOVING);
  }

  /** A slot by which the transaction can find this shard. Throws `Retry` if there is none. */
  anchorFor({ locks: { shared, exclusive } }: RunRequest): number {
    const { myShard } = this.#parts.view();
    const isStable = (slot: number): boolean =>
      this.serves(slot) && !myShard.migrating.has(slot) &&
      !this.#isDrained(slot);
    const own = exclusive.find(isStable) ?? shared.find(isStable);
    if (own !== undefined) return own;
    for (const { first, last } of myShard.slots) {
      for (let slot = first; slot <= last; slot++) {
        if (isStable(slot)) return slot;
      }
    }
    throw new Retry(MOVING);
  }
}
