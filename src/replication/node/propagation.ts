/** Records the effects of a command in words that all replicas know, be they Redis or AiKv. */

import type { Call } from "../../framework/call.ts";
import { NEW_WORDS } from "../../framework/pending_effect.ts";
import { recordEffect } from "../../framework/propagation.ts";
import { recordTranslated } from "../../framework/translation.ts";
import type { RdbForm } from "../../persistence/mod.ts";
import {
  documentKeys,
  recordDocuments,
} from "../../types/json/commands/foreign_data.ts";
import { tellValues } from "./value_translation.ts";

/** Records the command that has just run, with JSON documents as a Redis replica needs them. */
export function recordPortably(call: Call): void {
  const { entry, services: { replication } } = call;
  if (entry.foreignData !== undefined && replication.hasRedisReplicas) {
    const documents = documentKeys(call);
    if (documents.length > 0) {
      recordDocuments(call, documents, () => recordEffect(call));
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
    recordEffect(call);
    return;
  }
  const { rewrites, translation } = call.effect;
  const tell = typeof translation === "function"
    ? translation
    : () => tellValues(call, effects);
  effects.forLogs(() => recordEffect(call));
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
