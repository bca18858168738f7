/** Sends a Redis replica the TTLs of a hash's fields. */

import type { Call } from "../../framework/call.ts";
import type { EffectArgument } from "../../effects/mod.ts";

/** Redis and Valkey have the same command for these, but not the same payload. */
export function tellFieldExpiries(
  { services: { effects, replication }, x }: Call,
  db: number,
  key: EffectArgument,
  entry: number,
): void {
  x.hashEachBegin(entry);
  while (x.hashEachNext()) {
    const whenMs = x.hashEachWhen();
    if (whenMs === 0n) continue;
    x.hashEachName();
    const field = { ptr: x.hashNamePtr(), length: x.hashNameLength() };
    replication.noteForeign("redis-7.4");
    effects.emit(db, ["HPEXPIREAT", key, whenMs, "FIELDS", 1, field]);
  }
}
