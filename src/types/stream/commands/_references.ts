/** `KEEPREF`, `DELREF` and `ACKED`: what deleting entries does about groups that refer to them. */

import {
  REFERENCES_DELETE,
  REFERENCES_KEEP,
  REFERENCES_NONE,
} from "../../../core/mod.ts";
import type { Call } from "../../../framework/call.ts";
import {
  type ArgumentSpec,
  oneOf,
  OPTIONAL,
  token,
} from "../../../framework/spec.ts";

/** How the words are documented. */
export const REFERENCES_ARGUMENT: ArgumentSpec = oneOf("condition", [
  token("keepref", "KEEPREF"),
  token("delref", "DELREF"),
  token("acked", "ACKED"),
], OPTIONAL);

/** REFERENCES_* for the word at this argument; undefined if it is none of the three. */
export function readReferences(call: Call, index: number): number | undefined {
  if (call.argIs(index, "keepref")) return REFERENCES_KEEP;
  if (call.argIs(index, "delref")) return REFERENCES_DELETE;
  if (call.argIs(index, "acked")) return REFERENCES_NONE;
  return undefined;
}

/**
 * Before entries are deleted with a look at references: what becomes of them is noted
 * if a Redis follows, for `tellDeleted`.
 */
export function noteDeleted(call: Call): void {
  call.keyspace.need(call.x.departuresBegin(call.hasTranslator ? 1 : 0));
}

/** Emits in older words which entries have been deleted, and acknowledged. */
export function tellDeleted(call: Call): void {
  call.x.effectDepartures(call.db, 1);
}
