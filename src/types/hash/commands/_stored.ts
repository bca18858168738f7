/** Effects of storing fields and members with options. */

import type { EffectArgument } from "../../../effects/mod.ts";
import type { Call } from "../../../framework/call.ts";
import type { FieldOptions } from "./_field_options.ts";
import { kindOf } from "./_kinds.ts";

/** Words that others need, too: NX and XX have had their effect, and Redis lacks them. */
const PROPAGATED_WORDS = ["fnx", "fxx", "mnx", "mxx", "keepttl"];

/**
 * Propagates HSETEX or SADDEX, the time absolute; `step` arguments belong to each
 * field or member.
 */
export function propagateStored(
  call: Call,
  { fields, whenMs, words }: FieldOptions,
  step: number,
): void {
  if (!call.services.effects.isRecording) return;
  const options: EffectArgument[] = PROPAGATED_WORDS
    .filter((word) => words.has(word)).map((word) => word.toUpperCase());
  if (whenMs !== undefined) options.push("PXAT", whenMs);
  const { first, count } = fields;
  const parts = call.effectArgs(first, step * count);
  const key = call.effectArg(1);
  const name = call.entry.fullName.toUpperCase();
  const word = kindOf(call).word.toUpperCase();
  call.rewrite([name, key, ...options, word, count, ...parts]);
}
