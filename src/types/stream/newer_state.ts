/** Sends a Redis 8.8 replica the parts of a stream that older versions lack. */

import type { Call } from "../../framework/call.ts";
import { restoreOf } from "../../framework/effects_by_slot.ts";
import { tellNewerRedis } from "../../framework/translation.ts";
import { FEATURE_STREAM_8_8, FORM_REDIS_8_8 } from "../../core/mod.ts";
import type { EffectArgument } from "../../effects/mod.ts";

/** Restores the stream once more, with its producers and XNACK marks, if any stream has had them. */
export function tellNewerStream(
  call: Call,
  db: number,
  key: EffectArgument,
  entry: number,
): void {
  const { x } = call;
  if (x.featureWasUsed(FEATURE_STREAM_8_8) === 0) return;
  tellNewerRedis(call, key, restoreOf(call, key, entry, FORM_REDIS_8_8), db);
  x.dumpDone();
}
