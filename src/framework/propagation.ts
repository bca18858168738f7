/** Records the effects of a command after its handler has run. */

import type { RdbForm } from "../persistence/mod.ts";
import {
  documentKeys,
  recordDocuments,
} from "../types/json/commands/foreign_data.ts";
import type { Call } from "./call.ts";
import { recordBySlot } from "./effects_by_slot.ts";
import { NEW_WORDS } from "./pending_effect.ts";
import { recordTranslated } from "./translation.ts";
import { tellValues } from "../replication/node/value_translation.ts";

/** Records what the handler that just ran propagates. */
export function propagate(call: Call, hasChanged: boolean): void {
  const { effect, entry, services: { effects, replication } } = call;
  if (entry.mayBeUnfit && hasChanged) replication.refuseUnfit();
  if (!effects.isRecording || effect.isSuppressed) return;
  if (hasChanged || effect.isForced) recordForAudience(call);
}

/** Records the command for those who are to get it. */
function recordForAudience(call: Call): void {
  const { effect, entry, services: { effects, replication } } = call;
  if (effect.isForReplicas) {
    effects.forReplicas(() => record(call));
    return;
  }
  if (entry.foreignData !== undefined && replication.hasRedisReplicas) {
    const documents = documentKeys(call);
    if (documents.length > 0) {
      recordDocuments(call, documents, () => record(call));
      return;
    }
  }
  recordKnown(call);
}

/** Records the command in words that all replicas know. */
function recordKnown(call: Call): void {
  const { effects, replication } = call.services;
  const form = knownWith(call);
  // Where members of sets expire, no Redis is left.
  const isTranslated = form === "aikv" && call.entry.spec.group !== "set";
  if (!isTranslated || !replication.hasRedisReplicas) {
    if (form !== undefined) replication.noteForeign(form);
    record(call);
    return;
  }
  const { rewrites, translation } = call.effect;
  const tell = typeof translation === "function"
    ? translation
    : () => tellValues(call, effects);
  effects.forLogs(() => record(call));
  effects.forReplicas(() => recordTranslated(call, effects, tell, rewrites));
}

/** Readers of this form of data know what is propagated; undefined: Redis 7.0 does. */
function knownWith({ effect, entry }: Call): RdbForm | undefined {
  if (effect.translation !== undefined) return "aikv";
  if (effect.rewrites === undefined) return entry.knownWith;
  for (const [name] of effect.rewrites) {
    const form = NEW_WORDS.get(name);
    if (form !== undefined) return form;
  }
  return entry.typeForm;
}

function record(call: Call): void {
  const { db, effect: { rewrites }, services: { effects } } = call;
  if (rewrites !== undefined) {
    for (const args of rewrites) effects.emit(db, args);
  } else if (effects.keepsSlotsApart) recordBySlot(call, effects);
  else effects.emitFrame(db);
}
