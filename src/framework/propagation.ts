/** Records the effects of a command after its handler has run. */

import type { Call } from "./call.ts";
import { recordBySlot } from "./effects_by_slot.ts";

/** Records what the handler that just ran propagates. */
export function propagate(call: Call, hasChanged: boolean): void {
  const { effect, entry, services: { effects, replication } } = call;
  if (entry.mayBeUnfit && hasChanged) replication.refuseUnfit();
  if (!effects.isRecording || effect.isSuppressed) return;
  if (!hasChanged && !effect.isForced) return;
  if (effect.isForReplicas) recordForReplicas(call);
  else replication.propagate(call);
}

function recordForReplicas(call: Call): void {
  call.services.effects.forReplicas(() => recordEffect(call));
}

/** Records the command as it came, or what its handler has rewritten it to. */
export function recordEffect(call: Call): void {
  const { db, effect: { rewrites }, services: { effects } } = call;
  if (effects.keepsSlotsApart && recordBySlot(call, effects)) return;
  if (rewrites === undefined) return effects.emitFrame(db);
  for (const args of rewrites) effects.emit(db, args);
}
