/** Helpers for the tests that run with hashes of both encodings. */

import {
  type Case,
  checkOutcomes,
  type Outcome,
  TypeServer,
} from "../_type_server.ts";

/** Values of `hash-max-listpack-entries`: one for listpacks, one for tables. */
export const LISTPACK_ENTRIES: readonly number[] = [512, 0];

function settingsOf(entries: number): Record<string, string> {
  return { "hash-max-listpack-entries": String(entries) };
}

export function startHashes(
  listpackEntries: number = 512,
): Promise<TypeServer> {
  return TypeServer.start(settingsOf(listpackEntries));
}

/** Declares a test of cases, which by default change and notify nothing. */
export function check(name: string, cases: readonly Case[]): void {
  checkOutcomes(name, cases, {
    settings: LISTPACK_ENTRIES.map(settingsOf),
    defaults: { dirty: 0, events: [] },
  });
}

/** Removes the fields that are due, as the cron does. */
export function expireDue(server: TypeServer): Omit<Outcome, "reply"> {
  const { effects, events, dirty } = server.observe(() => {
    while (server.server.keyspace.expireDueFields(0, () => true));
    return "";
  });
  return { effects, events, dirty };
}
