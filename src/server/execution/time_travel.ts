/** Time that is set forward, for tests of what expires. */

import type { AdjustableClock } from "../../base/interfaces.ts";
import type { ClientRegistry } from "../../framework/services.ts";

/** Parts of the server that go by the wall clock. */
export interface TimeTravelParts {
  readonly clock: AdjustableClock;
  readonly turns: {
    readonly nowMs: number;
    tick(): void;
    freeze(nowMs: number): void;
  };
  readonly clients: ClientRegistry;
  readonly keyspace: {
    readonly databases: number;
    readonly isExpiryPaused: boolean;
    expireDue(db: number, isTimeUp: () => boolean): boolean;
    expireDueFields(db: number, isTimeUp: () => boolean): boolean;
  };
}

/**
 * Moves the server's time on. Clients whose wait is over by then are answered soon, and
 * keys that have expired are gone when it returns, but on a replica.
 */
export function advanceTime(parts: TimeTravelParts, durationMs: number): void {
  const { clock, turns, clients, keyspace } = parts;
  clock.advance(durationMs);
  turns.tick();
  for (const client of clients.all()) client.armDeadline();
  if (keyspace.isExpiryPaused) return;
  // A key lives through the millisecond of its deadline, and the real clock may not
  // have moved since the key was set: deadlines of this millisecond count as passed.
  const { nowMs } = turns;
  turns.freeze(nowMs + 1);
  for (let db = 0; db < keyspace.databases; db++) {
    keyspace.expireDue(db, () => false);
    keyspace.expireDueFields(db, () => false);
  }
  turns.freeze(nowMs);
}
