/** Propagating an edit as its results, where the command would mean something else to a replica. */

import {
  type JsonEdit,
  type JsonLocation,
  PATH_LENGTH_MAX,
} from "../../../json/mod.ts";
import type { Call } from "../../../framework/call.ts";

/** No way to write these in a path suits both RedisJSON and AiKv up to 0.6.0. */
const CONTROL_CHARACTER = /\p{Cc}/u;

/** Heap that an effect takes besides its path and its value. */
const EFFECT_BYTES = 400;

const encoder = new TextEncoder();

/**
 * Propagates a `JSON.SET` of the value that is now at each location, instead of the
 * command. If no path can name a location, the container around it is set.
 */
export function propagateValues(
  call: Call,
  edit: JsonEdit,
  locations: readonly JsonLocation[],
): void {
  const { effects, json } = call.services;
  if (!effects.isRecording) return;
  const values = new Map<string, Uint8Array>();
  for (const location of locations) {
    const { path, depth } = pathTowards(location);
    if (values.has(path)) continue;
    const text = json.copyOfText(edit.valueAt(location.slice(0, depth))!);
    edit.work.hold(EFFECT_BYTES + path.length + text.length);
    values.set(path, text);
  }
  for (const [path, text] of values) {
    call.rewrite(["JSON.SET", call.effectArg(1), encoder.encode(path), text]);
  }
}

/** The longest path towards a location that every server can read, and its number of keys. */
function pathTowards(location: JsonLocation): { path: string; depth: number } {
  let path = "$";
  let depth = 0;
  for (const key of location) {
    if (typeof key === "string" && CONTROL_CHARACTER.test(key)) break;
    const longer = `${path}[${JSON.stringify(key)}]`;
    if (longer.length > PATH_LENGTH_MAX) break;
    path = longer;
    depth++;
  }
  return { path, depth };
}
