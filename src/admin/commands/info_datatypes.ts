/** INFO datatypes: data in memory that Redis or Valkey may have no place for. */

import type { InfoOutput } from "../../framework/info_text.ts";
import { FEATURE_STREAM_8_8 } from "../../core/mod.ts";
import { valueCount } from "../../keyspace/mod.ts";
import type { Services } from "../../framework/services.ts";

/** `aikv-follow` reads these before it moves data to another kind of server. */
export function writeDatatypes(
  out: InfoOutput,
  { core: { x }, keyspace }: Services,
): void {
  let hasMemberExpiry = false;
  for (let db = 0; db < keyspace.databases; db++) {
    hasMemberExpiry ||= x.memberExpiresAny(db) !== 0 ||
      x.tierTimedAny(db, true) !== 0;
  }
  for (const type of keyspace.types.all) {
    if (type.oldestServer === undefined) continue;
    out.field(type.oldestServer.infoField, valueCount(x, type));
  }
  out.field("set_members_expire", hasMemberExpiry ? 1 : 0);
  out.field("stream_idmp_or_nack_used", x.featureWasUsed(FEATURE_STREAM_8_8));
}
