/** Producers that may repeat what they add (XADD IDMP): how long that is known. */

import type { EffectArgument } from "../../../effects/mod.ts";
import { allOrNone } from "../../../framework/all_or_none.ts";
import { needRounded } from "../../../framework/integers.ts";
import type { Call } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  type CommandSpec,
  integer,
  key,
  keyAt,
  string,
} from "../../../framework/spec.ts";
import { NOTHING, tellNewerRedis } from "../../../framework/translation.ts";
import { idText, needStream, readId } from "./_ids.ts";
import { limitsCommand } from "./_production.ts";
import { TYPE_STREAM } from "../../../core/mod.ts";

/** `XCFGSET` */
export const xcfgset: CommandSpec = {
  name: "xcfgset",
  summary: "Limits how long and how many idempotent IDs a stream remembers.",
  since: "8.6.0",
  group: "stream",
  complexity: "O(1)",
  arity: -2,
  flags: ["write", "fast"],
  keys: [keyAt(1, "RW", "update")],
  arguments: [
    key("key"),
    integer("idmp-duration", { token: "IDMP-DURATION", optional: true }),
    integer("idmp-maxsize", { token: "IDMP-MAXSIZE", optional: true }),
  ],
  handler: xcfgsetHandler,
};

/** `XIDMPRECORD` */
export const xidmprecord: CommandSpec = {
  name: "xidmprecord",
  summary: "Links a producer's idempotent ID to an entry. For internal use.",
  since: "8.6.2",
  group: "stream",
  complexity: "O(1)",
  arity: 5,
  flags: ["write", "denyoom", "fast"],
  keys: [keyAt(1, "RW", "update")],
  arguments: [
    key("key"),
    string("pid"),
    string("iid"),
    string("stream-id"),
  ],
  handler: xidmprecordHandler,
};

/** Options of XCFGSET, and what they may be. */
const SETTINGS = [
  { name: "idmp-duration", most: 86_400, unit: "seconds" },
  { name: "idmp-maxsize", most: 10_000, unit: "entries" },
] as const;

/** The values of SETTINGS, 0 for those not given, or undefined after an error. */
function readSettings(call: Call): number[] | undefined {
  const values = SETTINGS.map(() => 0);
  for (let index = 2; index < call.argc; index += 2) {
    const at = SETTINGS.findIndex(({ name }) => call.argIs(index, name));
    if (at < 0 || index + 1 === call.argc) return call.refuse(errors.SYNTAX);
    const { most, name, unit } = SETTINGS[at];
    if (values[at] !== 0) {
      return call.refuse(`ERR ${name.toUpperCase()} specified multiple times`);
    }
    const value = needRounded(call, index + 1);
    if (value === undefined) return undefined;
    if (value < 1 || value > most) {
      return call.refuse(
        `ERR ${name.toUpperCase()} must be between 1 and ${most} ${unit}`,
      );
    }
    values[at] = value;
  }
  if (call.argc > 2) return values;
  return call.refuse("ERR At least one parameter must be specified");
}

/** Redis 8.8 takes the commands as they are; older ones have no producers. */
function propagate(call: Call, commands: readonly EffectArgument[][]): void {
  for (const command of commands) call.rewrite(command);
  call.translate(() => {
    for (const command of commands) {
      tellNewerRedis(call, call.effectArg(1), command);
    }
  });
}

function xcfgsetHandler(call: Call): void {
  const stream = needStream(call, call.lookupWriteOf(1, TYPE_STREAM));
  if (stream === 0) return;
  if (call.argc === 6 && call.argIs(2, "idmp-added") && call.isPropagated) {
    takeFigures(call, stream);
    return;
  }
  const settings = readSettings(call);
  if (settings === undefined) return;
  const [seconds, most] = settings;
  const hadLimits = call.x.streamHasProducerLimits(stream) !== 0;
  call.keyspace.need(call.x.streamProducersSet(stream, seconds, most));
  propagate(call, [
    hadLimits ? call.effectArgs() : limitsCommand(call, stream),
  ]);
  call.reply.ok();
}

/** `XCFGSET key IDMP-ADDED added IDMP-DUPLICATES duplicates`, as only logs have it. */
function takeFigures(call: Call, stream: number): void {
  const added = call.needInteger(3);
  const duplicates = call.needInteger(5);
  if (added === undefined || duplicates === undefined) return;
  const isDone = call.x.streamProducerFigures(stream, added, duplicates);
  call.keyspace.need(isDone);
  call.translate(NOTHING);
  call.reply.ok();
}

function xidmprecordHandler(call: Call): void {
  const { x } = call;
  if (!readId(call, 4)) return;
  for (const [index, what] of [[2, "producer"], [3, "idempotent"]] as const) {
    if (x.argLength(index) > 0) continue;
    call.reply.error(`ERR ${what} ID must be non-empty`);
    return;
  }
  const stream = needStream(call, call.lookupWriteOf(1, TYPE_STREAM));
  if (stream === 0) return;
  // An entry that has gone since must not be added again either.
  if (!call.isPropagated && x.streamHasId(stream) === 0) {
    call.reply.error("ERR No such message in stream");
    return;
  }
  const id = idText(call);
  x.streamIidIs(3);
  if (x.streamProducerFind(stream, 2) !== 0) {
    if (idText(call) === id) call.reply.ok();
    else {
      call.reply.error(
        "ERR IID already exists for this producer with a different stream ID",
      );
    }
    return;
  }
  const hadLimits = x.streamHasProducerLimits(stream) !== 0;
  allOrNone(call, () => x.streamProducerNote(stream, 2) - 1);
  x.dirtyAdd(1);
  propagate(call, [
    ...hadLimits ? [] : [limitsCommand(call, stream)],
    call.effectArgs(),
  ]);
  call.reply.ok();
}
