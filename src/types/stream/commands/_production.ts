/** `IDMP` and `IDMPAUTO`: a producer may repeat XADD without adding an entry twice. */

import { ID_AUTOMATIC } from "../../../core/mod.ts";
import type { EffectArgument } from "../../../effects/mod.ts";
import { allOrNone } from "../../../framework/all_or_none.ts";
import type { Call } from "../../../framework/call.ts";
import {
  type ArgumentSpec,
  block,
  oneOf,
  string,
} from "../../../framework/spec.ts";

/** How the words are documented. */
export const PRODUCTION_ARGUMENT: ArgumentSpec = oneOf("idmp", [
  string("pid", { token: "IDMPAUTO" }),
  block("idmp", [string("pid"), string("iid")], { token: "IDMP" }),
], { since: "8.6.0", optional: true });

/** Arguments that tell one addition of a producer from its others. */
export interface Production {
  readonly producer: number;
  /** The ID the producer gives it; undefined: made from fields and values. */
  readonly iid: number | undefined;
}

/** The arguments behind the word at `index`, or undefined after an error. */
export function readProduction(
  call: Call,
  index: number,
  isAutomatic: boolean,
  before: Production | undefined,
): Production | undefined {
  const producer = index + 1;
  const iid = isAutomatic ? undefined : index + 2;
  const word = isAutomatic ? "IDMPAUTO" : "IDMP";
  if (before !== undefined) {
    call.reply.error(
      "ERR syntax error, IDMP/IDMPAUTO specified multiple times",
    );
  } else if (call.x.argLength(producer) === 0) {
    call.reply.error(
      `ERR syntax error, ${word} requires a non-empty producer ID`,
    );
  } else if (iid !== undefined && call.x.argLength(iid) === 0) {
    call.reply.error(
      "ERR syntax error, IDMP requires a non-empty idempotent ID",
    );
  } else return { producer, iid };
  return undefined;
}

/** Whether the entry's ID is the server's choice, or was; if not, replies an error. */
export function checkProduction(call: Call, idHow: number): boolean {
  if (idHow === ID_AUTOMATIC || call.isPropagated) return true;
  call.reply.error(
    "ERR syntax error, IDMP/IDMPAUTO can be used only with auto-generated IDs",
  );
  return false;
}

/** The core is told which IID the command is about. */
function setIid(call: Call, { iid }: Production, first: number): void {
  if (iid !== undefined) call.x.streamIidIs(iid);
  else {
    const pairs = (call.argc - first) / 2;
    call.keyspace.need(call.x.streamIidOfFields(first, pairs));
  }
}

/**
 * Replies the ID of the entry if the producer has added it already. `entry` is the
 * stream at the key, 0 if there is none; `first`, the first field.
 */
export function findRepeated(
  call: Call,
  entry: number,
  production: Production,
  first: number,
  idHow: number,
): boolean {
  const { x } = call;
  setIid(call, production, first);
  // In a log, the ID that was chosen stands where an entry was added.
  if (idHow !== ID_AUTOMATIC) return false;
  const stream = entry === 0 ? 0 : x.streamOf(entry);
  const isKnown = stream !== 0 &&
    x.streamProducerFind(stream, production.producer) !== 0;
  if (!isKnown && !call.isReplay) return false;
  if (stream !== 0) call.keyspace.need(x.streamProducerRepeats(stream));
  if (isKnown) x.streamIdReply();
  else call.reply.null();
  return true;
}

/** Adds the entry and notes who did, or neither; what `add` returns. */
export function addOnce(
  call: Call,
  production: Production,
  add: () => number,
): number {
  const { x } = call;
  let result = 0;
  allOrNone(call, () => {
    result = add();
    if (result < 0) return 0;
    if (result === 0) return -1;
    const entry = x.find(call.db, x.argPtr(1), x.argLength(1));
    const stream = x.streamOf(entry);
    return x.streamProducerNote(stream, production.producer) - 1;
  });
  return result;
}

/**
 * The command that gives the stream at argument 1 its present limits. It is propagated when
 * the stream gets them, so that no `stream-idmp-*` option of a replica, a restarted server or
 * a restore can change them.
 */
export function limitsCommand(call: Call, stream: number): EffectArgument[] {
  return [
    ...["XCFGSET", call.effectArg(1)],
    ...["IDMP-DURATION", call.x.streamProducerSeconds(stream)],
    ...["IDMP-MAXSIZE", call.x.streamProducerMaxSize(stream)],
  ];
}

/** The command that links the producer's IID to the entry that XADD has added. */
export function recordCommand(
  call: Call,
  { producer }: Production,
  id: EffectArgument,
): EffectArgument[] {
  const iid = { ptr: call.x.streamIidPtr(), length: call.x.streamIidLength() };
  return ["XIDMPRECORD", call.effectArg(1), call.effectArg(producer), iid, id];
}
