/** Adding places. */

import { TYPE_ZSET, ZSET_NX, ZSET_XX } from "../../../core/mod.ts";
import { OutOfMemory } from "../../../keyspace/mod.ts";
import { type Call, WRONG } from "../../../framework/call.ts";
import type { EffectArgument } from "../../../effects/mod.ts";
import * as errors from "../../../framework/errors.ts";
import {
  block,
  type CommandSpec,
  double,
  key,
  keyAt,
  MULTIPLE,
  oneOf,
  string,
  token,
} from "../../../framework/spec.ts";
import { readPlace } from "./_places.ts";

/** An option of the reply alone. */
const CH = 32;

/** `GEOADD` */
export const geoadd: CommandSpec = {
  name: "geoadd",
  summary: "Stores named positions in a sorted set.",
  since: "3.2.0",
  group: "geo",
  complexity: "O(M log N) for M of N members",
  arity: -5,
  flags: ["write", "denyoom"],
  history: [["6.2.0", "Accepts `NX`, `XX` and `CH`."]],
  keys: [keyAt(1, "RW", "update")],
  arguments: [
    key("key"),
    oneOf("condition", [token("nx", "NX"), token("xx", "XX")], {
      since: "6.2.0",
      optional: true,
    }),
    token("change", "CH", { since: "6.2.0", optional: true }),
    block(
      "data",
      [double("longitude"), double("latitude"), string("member")],
      MULTIPLE,
    ),
  ],
  handler: geoaddHandler,
};

/** Redis turns it into a ZADD with the scores of the places. */
function geoaddHandler(call: Call): void {
  let options = 0;
  let first = 2;
  for (; first < call.argc; first++) {
    if (call.argIs(first, "nx")) options |= ZSET_NX;
    else if (call.argIs(first, "xx")) options |= ZSET_XX;
    else if (call.argIs(first, "ch")) options |= CH;
    else break;
  }
  const count = call.argc - first;
  const isBoth = (options & (ZSET_NX | ZSET_XX)) === (ZSET_NX | ZSET_XX);
  if (count % 3 !== 0 || count === 0 || isBoth) {
    call.reply.error(errors.SYNTAX);
    return;
  }
  const read = call.x.geoaddScores(first);
  if (read < 0) throw new OutOfMemory();
  if (read === 0) {
    // The first place that is not valid replies its error.
    for (let i = first; readPlace(call, i) !== undefined;) i += 3;
    return;
  }
  const entry = call.lookupWriteOf(1, TYPE_ZSET);
  if (entry !== WRONG) add(call, entry, first, options);
}

function add(call: Call, entry: number, first: number, options: number): void {
  const { x } = call;
  call.keyspace.need(x.zaddRun(call.db, entry, first, options));
  const added = x.zaddAdded() >>> 0;
  const changed = added + (x.zaddUpdated() >>> 0);
  if (changed > 0) {
    if (entry === 0) call.notify("new", "new", 1);
    call.notify("zset", "zadd", 1);
    if (call.services.effects.isRecording) rewrite(call, first);
  }
  call.reply.integer((options & CH) !== 0 ? changed : added);
}

function rewrite(call: Call, first: number): void {
  // In lower case, as Redis has it.
  const effect: EffectArgument[] = ["zadd"];
  for (let i = 1; i < first; i++) effect.push(call.effectArg(i));
  for (let i = 0, at = first + 2; at < call.argc; i++, at += 3) {
    effect.push(String(call.x.zaddScoreAt(i)), call.effectArg(at));
  }
  call.rewrite(effect);
}
