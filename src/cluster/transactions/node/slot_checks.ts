/** Which slots a transaction may lock here, and the draining of slots that are to leave (T9). */

import { UNSETTLED } from "../../forwarding/unavailable.ts";
import { NOT_SERVING, Retry } from "../errors.ts";
import type { RunRequest } from "../messages.ts";
import type { Server } from "../../../server/server.ts";
import type { Routing } from "../../node/routing.ts";
import { Migrations } from "../../../migrate/node/migrations.ts";

const MOVING = "TRYAGAIN The keys are being migrated to another node";

/** If locks do not go, such as those of a transaction in doubt, slots open again for as long. */
const DRAIN_MS = 1000;

type Checked = Pick<RunRequest, "locks" | "open">;
type Drain = { readonly slots: ReadonlySet<number>; readonly sinceMs: number };

/** Checks that this shard owns the slots of a request, and that they are not moving. */
export class SlotChecks {
  /** Slots that take no new locks, by the lists that asked for it. */
  readonly #drains = new Map<readonly number[], Drain>();

  constructor(readonly server: Server, readonly routing: Routing) {}

  /** Refuses new locks on slots for a while; returns them as a set. */
  drain(slots: readonly number[]): ReadonlySet<number> {
    const sinceMs = this.server.clock.monotonicMs();
    this.#expire(sinceMs);
    const drain = (): Drain => ({ slots: new Set(slots), sinceMs });
    return this.#drains.getOrInsertComputed(slots, drain).slots;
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
    const nowMs = this.server.clock.monotonicMs();
    this.#expire(nowMs);
    for (const { slots, sinceMs } of this.#drains.values()) {
      const isConcerned = slot === undefined || slots.has(slot);
      if (isConcerned && nowMs - sinceMs < DRAIN_MS) return true;
    }
    return false;
  }

  /** Whether this shard owns a slot, and is certain of it. */
  serves(slot: number): boolean {
    const { holds, view } = this.routing;
    return view.ownerOf(slot) === view.myShard && !holds.keepsWrites(slot);
  }

  /** Throws `Retry` unless the request's locks may be taken here. */
  check({ locks: { shared, exclusive, whole }, open }: Checked): void {
    const { holds, view } = this.routing;
    if (!view.isOk) throw new Retry("CLUSTERDOWN The cluster is down");
    if (holds.isUnconfirmed) throw new Retry(NOT_SERVING);
    this.#checkSlots(shared, open);
    this.#checkSlots(exclusive, open);
    const isWholeMoving = whole !== undefined &&
      (holds.keepsWhole(whole === "exclusive") || this.#isDrained());
    if (isWholeMoving) throw new Retry(MOVING);
    const { core } = this.server;
    const isInTransit = this.server.get(Migrations).inTransit
      .hasAny((key) => {
        const slot = core.slotOf(key);
        return whole !== undefined || shared.includes(slot) ||
          exclusive.includes(slot);
      });
    if (isInTransit) throw new Retry(MOVING);
  }

  #checkSlots(slots: readonly number[], open: readonly number[]): void {
    const { holds, view, view: { myShard } } = this.routing;
    const hasMigrating = myShard.migrating.size > 0;
    const { isDraining } = this;
    for (const slot of slots) {
      const isOpen = open.length > 0 && open.includes(slot);
      const isExpected = view.ownerOf(slot) === myShard
        ? isOpen === (hasMigrating && myShard.migrating.has(slot))
        : isOpen && myShard.importing.has(slot);
      if (!isExpected) throw new Retry(UNSETTLED);
      if (holds.keepsWrites(slot) || isDraining && this.#isDrained(slot)) {
        throw new Retry(MOVING);
      }
    }
  }

  /** A slot by which the transaction can find this shard. Throws `Retry` if there is none. */
  anchorFor({ locks: { shared, exclusive } }: RunRequest): number {
    const { myShard } = this.routing.view;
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
    const isLeaving = myShard.slotCount > 0 || myShard.importing.size > 0;
    throw new Retry(isLeaving ? MOVING : UNSETTLED);
  }
}
