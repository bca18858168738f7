/**
 * Effects of data that Redis does not have, while some replica is a Redis: a JSON
 * document is a string there, with the document's text. Replicas that know
 * documents hear of it by a capability, which Redis passes over:
 *
 *   SET key text [PXAT ms]
 *   REPLCONF capa json:key
 *
 * With `json-export-format redisjson` all replicas get a RESTORE of the module's value.
 */

import type { EffectArgument } from "../../../effects/mod.ts";
import type { Call } from "../../../framework/call.ts";
import { recordValue } from "../../../framework/effects_by_slot.ts";
import { FrameArguments } from "../../../framework/frame_arguments.ts";
import { getKeys } from "../../../framework/key_positions.ts";
import { isString } from "../../string/tag.ts";
import { TYPE_JSON } from "../../../core/mod.ts";
import { JSON_OPTIONS } from "../options.ts";

/** Capability that says of a key that its string is a document. */
const DOCUMENT_CAPABILITY = "json:";

/**
 * Records for a Redis, too, what the command has done to documents, the keys at these
 * arguments; `record` does so in its own words.
 */
export function recordDocuments(
  call: Call,
  keys: readonly number[],
  record: () => void,
): void {
  const { effects } = call.services;
  effects.forLogs(record);
  effects.forReplicas(() => {
    for (const key of keys) recordDocument(call, key);
  });
}

/** Arguments that name the documents that the command may have changed. */
export function documentKeys(call: Call): readonly number[] {
  const { entry: { foreignData } } = call;
  if (foreignData === "any") {
    const entry = call.lookupWrite(1);
    if (entry === 0 || call.x.entryType(entry) !== TYPE_JSON) return [];
  }
  return getKeys(call.entry.spec, new FrameArguments(call.core, 0)).map((
    { index },
  ) => index);
}

function recordDocument(call: Call, key: number): void {
  const { services: { config, effects, json }, x, db } = call;
  if (config.valuesOf(JSON_OPTIONS).jsonExportFormat === "redisjson") {
    return recordValue(call, effects, key);
  }
  const entry = call.lookupWrite(key);
  const name = call.effectArg(key);
  if (entry === 0) {
    effects.emit(db, ["DEL", name]);
    return;
  }
  const whenMs = x.expiryOf(entry);
  const expiry: EffectArgument[] = whenMs < 0n ? [] : ["PXAT", whenMs];
  effects.emit(db, ["SET", name, json.text(entry), ...expiry]);
  effects.emit(db, [
    "REPLCONF",
    "capa",
    `${DOCUMENT_CAPABILITY}${call.argText(key)}`,
  ]);
}

/**
 * A master has sent a capability: if it says so, the string of a key becomes the
 * document that it is there.
 */
export function takeDocument(call: Call, value: number): void {
  const prefix = DOCUMENT_CAPABILITY.length;
  if (!call.argText(value).startsWith(DOCUMENT_CAPABILITY)) return;
  const { db, keyspace, services: { core, json }, x } = call;
  const keyPtr = call.argPtr(value) + prefix;
  const keyLength = call.argLength(value) - prefix;
  const entry = keyspace.lookupWrite(db, keyPtr, keyLength);
  if (entry === 0 || !isString(x, entry)) return;
  const whenMs = x.expiryOf(entry);
  x.stringView(entry);
  const text = core.view(x.stringViewPtr(), x.stringViewLength());
  const stored = json.storeText(db, keyPtr, keyLength, text);
  if (stored !== undefined && whenMs >= 0n) {
    keyspace.need(x.setExpiry(db, stored, whenMs));
  }
}
