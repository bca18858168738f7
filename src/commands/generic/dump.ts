/** Values as bytes: DUMP. */

import type { Call } from "../../framework/call.ts";
import { FORM_AIKV, FORM_REDIS_7_0, FORM_REDIS_8_8 } from "../../core/mod.ts";
import { type CommandSpec, key, keyAt } from "../../framework/spec.ts";
import { isHash } from "../../types/hash/tag.ts";
import { isStream } from "../../types/stream/tag.ts";
import { isTooLarge, serialize, TOO_LARGE } from "../../framework/payloads.ts";
import { typeOfEntry } from "../../types/derived.ts";
import { FORBIDDEN_KEY } from "./scan.ts";

/** The largest paged value that is serialized for a relay. The heap holds the payload and the reply. */
const RELAYED_BYTES_MAX = 1024 * 1024 * 1024;

/** `DUMP` */
export const dump: CommandSpec = {
  name: "dump",
  summary: "Serializes a value for RESTORE.",
  since: "2.6.0",
  group: "generic",
  complexity: "O(N) for N bytes of value",
  arity: 2,
  flags: ["readonly"],
  acl: ["keyspace"],
  tips: ["nondeterministic_output"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key")],
  handler: dumpHandler,
};

function dumpHandler(call: Call): void {
  const { x, reply } = call;
  const entry = call.lookupRead(1);
  if (entry === 0) return reply.null();
  const named = typeOfEntry(x, entry).namedKeys?.(call, entry);
  const isVisible = named && call.client.user.visibleKeys(call.db);
  if (isVisible && !named.every((name) => isVisible(name))) {
    return reply.error(FORBIDDEN_KEY);
  }
  // `aikv-follow` passes a long payload on in chunks.
  const bytesMax = call.isPropagated ? RELAYED_BYTES_MAX : 0;
  if (isTooLarge(call.services, entry, bytesMax)) return reply.error(TOO_LARGE);
  const length = serialize(
    call.services,
    entry,
    formFor(call, entry),
    bytesMax,
  );
  reply.bulk(x.dumpData(), length);
  x.dumpDone();
}

/** The form that the client has asked for, unless that would drop expiries of fields. */
function formFor({ client, db, services, x }: Call, entry: number): number {
  // This form keeps the active times of consumers on the way to another shard.
  if (client.trial !== undefined && isStream(x, entry)) return FORM_REDIS_8_8;
  const form = services.replication.dumpFormOf(client);
  const isUnfit = form === FORM_REDIS_7_0 && isHash(x, entry) &&
    x.fieldExpiresAny(db) !== 0;
  return isUnfit ? FORM_AIKV : form;
}
