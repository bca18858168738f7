/** Time that is set forward, for tests of what expires. */

import type { Services } from "../../framework/services.ts";
import type { Turns } from "./turns.ts";

/**
 * Moves the server's time on. Clients whose wait is over by then are answered soon, and
 * keys that have expired are gone when it returns, but on a replica.
 */
export function advanceTime(
  services: Services,
  turns: Turns,
  durationMs: number,
): void {
  const { clock, clients, keyspace } = services;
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
