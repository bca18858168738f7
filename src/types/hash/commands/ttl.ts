/** Reading the time a field of a hash expires. */

import { type Call, WRONG } from "../../../framework/call.ts";
import { type CommandSpec, key, keyAt } from "../../../framework/spec.ts";
import {
  FIELDS_ARGUMENT,
  readFieldList,
  replyNoFields,
} from "./_field_list.ts";
import { type ElementKind, FIELDS } from "./_kinds.ts";
import { isLasting, replyLasting } from "./_lasting.ts";

/** The metadata of the commands that read an expiry. */
const READING = {
  since: "7.4.0",
  group: "hash",
  complexity: "O(N) for N fields given",
  arity: -5,
  flags: ["readonly", "fast"],
  acl: ["hash"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key"), FIELDS_ARGUMENT],
} as const satisfies Partial<CommandSpec>;

/** `HTTL` */
export const httl: CommandSpec = {
  ...READING,
  name: "httl",
  summary: "Reports how many seconds hash fields have left.",
  tips: ["nondeterministic_output"],
  handler: (call) => replyTimes(call, FIELDS, call.nowMs, 1000),
};

/** `HPTTL` */
export const hpttl: CommandSpec = {
  ...READING,
  name: "hpttl",
  summary: "Reports how many milliseconds hash fields have left.",
  tips: ["nondeterministic_output"],
  handler: (call) => replyTimes(call, FIELDS, call.nowMs, 1),
};

/** `HEXPIRETIME` */
export const hexpiretime: CommandSpec = {
  ...READING,
  name: "hexpiretime",
  summary: "Reports when hash fields expire, in Unix seconds.",
  handler: (call) => replyTimes(call, FIELDS, 0, 1000),
};

/** `HPEXPIRETIME` */
export const hpexpiretime: CommandSpec = {
  ...READING,
  name: "hpexpiretime",
  summary: "Reports when hash fields expire, in Unix milliseconds.",
  handler: (call) => replyTimes(call, FIELDS, 0, 1),
};

/** For each field -2 if it is not there, -1 if it does not expire, or the units from `baseMs` until it does. */
export function replyTimes(
  call: Call,
  kind: ElementKind,
  baseMs: number,
  unitMs: number,
): void {
  const entry = call.lookupReadOf(1, kind.type);
  if (entry === WRONG) return;
  const fields = readFieldList(call, kind);
  if (fields === undefined) return;
  if (entry === 0) return replyNoFields(call, fields);
  if (isLasting(call, entry)) return replyLasting(call, entry, fields);
  call.x.hashTimesReply(entry, baseMs, unitMs);
}
