/** Effects of storing fields and members with options. */

import type { EffectArgument } from "../../../effects/mod.ts";
import type { Call } from "../../../framework/call.ts";
import type { FieldOptions } from "./_field_options.ts";
import type { ElementKind } from "./_kinds.ts";

/** Words that others need, too: NX and XX have had their effect, and Redis lacks them. */
const PROPAGATED_WORDS = ["fnx", "fxx", "mnx", "mxx", "keepttl"];

/** Propagates HSETEX or SADDEX with an absolute time. */
export function propagateStored(
  call: Call,
  kind: ElementKind,
  { fields, whenMs, words }: FieldOptions,
): void {
  if (!call.services.effects.isRecording) return;
  const options: EffectArgument[] = PROPAGATED_WORDS
    .filter((word) => words.has(word)).map((word) => word.toUpperCase());
  if (whenMs !== undefined) options.push("PXAT", whenMs);
  const { first, count, step } = fields;
  const parts = call.effectArgs(first, step * count);
  const key = call.effectArg(1);
  const word = kind.word.toUpperCase();
  call.rewrite([kind.effects.store, key, ...options, word, count, ...parts]);
}
