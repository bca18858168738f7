/** Reading the time a field of a hash or a member of a set expires. */

import { type Call, WRONG } from "../../../framework/call.ts";
import { type CommandSpec, key, keyAt } from "../../../framework/spec.ts";
import { readFieldList, replyNoFields } from "./_field_list.ts";
import type { ElementKind } from "./_kinds.ts";
import { isLasting, replyLasting } from "./_lasting.ts";

/** `HTTL`, `HPTTL`, `HEXPIRETIME` and `HPEXPIRETIME`, or the same of sets. */
export function ttlCommands(kind: ElementKind): CommandSpec[] {
  const { argument, eventClass: group, prefix, since, word } = kind;
  const common = {
    since,
    group,
    complexity: `O(N) for N ${word} given`,
    arity: -5,
    flags: ["readonly", "fast"],
    keys: [keyAt(1, "RO", "access")],
    arguments: [key("key"), argument],
  } as const;
  return [{
    ...common,
    name: `${prefix}ttl`,
    summary: `Reports how many seconds ${group} ${word} have left.`,
    tips: ["nondeterministic_output"],
    handler: (call) => replyTimes(call, kind, call.nowMs, 1000),
  }, {
    ...common,
    name: `${prefix}pttl`,
    summary: `Reports how many milliseconds ${group} ${word} have left.`,
    tips: ["nondeterministic_output"],
    handler: (call) => replyTimes(call, kind, call.nowMs, 1),
  }, {
    ...common,
    name: `${prefix}expiretime`,
    summary: `Reports when ${group} ${word} expire, in Unix seconds.`,
    handler: (call) => replyTimes(call, kind, 0, 1000),
  }, {
    ...common,
    name: `${prefix}pexpiretime`,
    summary: `Reports when ${group} ${word} expire, in Unix milliseconds.`,
    handler: (call) => replyTimes(call, kind, 0, 1),
  }];
}

/** For each field -2 if it is not there, -1 if it does not expire, or the units from `baseMs` until it does. */
function replyTimes(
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
