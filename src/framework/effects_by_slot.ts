/**
 * Effects while slots are on their way to another node of a cluster, which is sent what
 * happens to their keys, and has no others. A command may have keys of several slots
 * where nodes forward (docs/operating/forwarding.md). Its effects are recorded key by key then.
 */

import { FORM_AIKV } from "../core/mod.ts";
import { type EffectArgument, type Effects } from "../effects/mod.ts";
import { OutOfMemory } from "../keyspace/mod.ts";
import type { Call } from "./call.ts";
import { FrameArguments } from "./frame_arguments.ts";
import { getKeys } from "./key_positions.ts";
import { serialize } from "./payloads.ts";

/** Whether the effects on two keys, given by their arguments, have to be recorded one by one. */
export function areApart(call: Call, one: number, other: number): boolean {
  return call.services.effects.keepsSlotsApart &&
    slotOf(call, one) !== slotOf(call, other);
}

function slotOf({ x }: Call, index: number): number {
  return x.keySlot(x.argPtr(index), x.argLength(index));
}

/** Whether the command, or one that it is rewritten to, names keys of several slots. */
function mixesSlots(call: Call, keys: ReturnType<typeof getKeys>): boolean {
  if (!keys.some(({ index }) => areApart(call, keys[0].index, index))) {
    return false;
  }
  const { rewrites } = call.effect;
  if (rewrites === undefined) return true;
  const slots = new Map(
    keys.map(({ index }) => [call.argPtr(index), slotOf(call, index)]),
  );
  const slotsIn = (arg: EffectArgument): number | number[] =>
    typeof arg === "object" && "ptr" in arg ? slots.get(arg.ptr) ?? [] : [];
  return rewrites.some((args) => new Set(args.flatMap(slotsIn)).size > 1);
}

/** Records what the command has done, key by key. False if its own effects are to be recorded. */
export function recordBySlot(call: Call, effects: Effects): boolean {
  const { core, entry } = call;
  const keys = getKeys(entry.spec, new FrameArguments(core, 0));
  if (!mixesSlots(call, keys)) return false;
  const mark = effects.mark();
  try {
    recordKeys(call, effects, keys);
    return true;
  } catch (error) {
    if (!(error instanceof OutOfMemory)) throw error;
    effects.truncate(mark);
    effects.noteMixed();
    return false;
  }
}

function recordKeys(
  call: Call,
  effects: Effects,
  keys: ReturnType<typeof getKeys>,
): void {
  const { db, entry } = call;
  const size = entry.traits.argumentsPerKey;
  for (const { index, flags } of keys) {
    if (size !== 0) {
      const own = Array.from({ length: size }, (_, i) => index + i);
      effects.emit(db, [0, ...own].map((at) => call.effectArg(at)));
    } else if (!flags.includes("RO")) {
      recordValue(call, effects, index);
    }
  }
}

/** Records what a key is now: the command has made it anew, or removed it. Throws `OutOfMemory`. */
export function recordValue(call: Call, effects: Effects, index: number): void {
  const { keyspace, x } = call;
  const db = databaseOf(call, index);
  const name = call.effectArg(index);
  const entry = keyspace.lookupWrite(db, x.argPtr(index), x.argLength(index));
  if (entry === 0) return effects.emit(db, ["DEL", name]);
  effects.emit(db, restoreOf(call, name, entry, FORM_AIKV));
  x.dumpDone();
}

/** The RESTORE that makes an entry for readers of a form; `dumpDone` must follow. */
export function restoreOf(
  { services, x }: Call,
  name: EffectArgument,
  entry: number,
  form: number,
): EffectArgument[] {
  const whenMs = x.expiryOf(entry);
  const ttl: EffectArgument = whenMs < 0n ? 0 : whenMs;
  const length = serialize(services, entry, form);
  const value = { ptr: x.dumpData(), length };
  return ["RESTORE", name, ttl, value, "REPLACE", "ABSTTL"];
}

/** Database of a key: COPY may name another one than the client's for the second. */
export function databaseOf(call: Call, index: number): number {
  if (index !== 2 || !call.entry.traits.leavesDatabase?.(call.argc)) {
    return call.db;
  }
  for (let at = 3; at < call.argc - 1; at++) {
    if (call.argIs(at, "db")) return Number(call.argInteger(at + 1));
  }
  return call.db;
}
