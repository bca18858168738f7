/** Several strings with one condition and one expiry. */

import type { EffectArgument } from "../../../effects/mod.ts";
import type { Call } from "../../../framework/call.ts";
import {
  block,
  type CommandSpec,
  integer,
  key,
  MULTIPLE,
  oneOf,
  OPTIONAL,
  string,
  token,
} from "../../../framework/spec.ts";
import { expiryArgument } from "../../_arguments.ts";
import {
  KEEPTTL,
  MSETEX_WORDS,
  NX,
  readExpiry,
  readOptions,
  XX,
} from "./_expiry_options.ts";
import { storePairs } from "./_pairs.ts";

/** `MSETEX` */
export const msetex: CommandSpec = {
  name: "msetex",
  summary:
    "Writes several strings, with an optional condition and a common TTL.",
  since: "8.4.0",
  group: "string",
  complexity: "O(log N) per key, for N keys with a TTL",
  arity: -4,
  flags: ["write", "denyoom"],
  tips: ["request_policy:multi_shard", "response_policy:all_succeeded"],
  keys: [{
    flags: ["OW", "update"],
    beginSearch: { type: "index", index: 1 },
    findKeys: { type: "keynum", keyNumIndex: 0, firstKey: 1, keyStep: 2 },
  }],
  arguments: [
    integer("numkeys"),
    block("data", [key("key"), string("value")], MULTIPLE),
    oneOf("condition", [token("nx", "NX"), token("xx", "XX")], OPTIONAL),
    expiryArgument("keepttl"),
  ],
  traits: {
    holdsOneKey: true,
    inStream: { pxatFrom: (args) => 2 + 2 * (args.integer(1) ?? 0) },
    spanning: "all or none",
  },
  handler: msetexHandler,
};

const COUNT_MAX = 2 ** 31 - 1;
/** The argument with the first key. */
const FIRST = 2;

function msetexHandler(call: Call): void {
  const count = call.needIntegerIn(
    1,
    1,
    COUNT_MAX,
    "ERR invalid numkeys value",
  );
  if (count === undefined) return;
  const end = FIRST + 2 * count;
  if (end > call.argc) {
    call.reply.error("ERR wrong number of key-value pairs");
    return;
  }
  const options = readOptions(call, end, MSETEX_WORDS);
  if (options === undefined) return;
  const { bits, timeIndex } = options;
  let whenMs: bigint | undefined;
  if (timeIndex !== 0) {
    whenMs = readExpiry(call, timeIndex, bits);
    if (whenMs === undefined) return;
  }
  // Keys past their time go first, as in MSET.
  let isMet = true;
  for (let index = FIRST; index < end; index += 2) {
    if ((bits & (call.lookupWrite(index) !== 0 ? NX : XX)) !== 0) isMet = false;
  }
  if (isMet) {
    storePairs(call, FIRST, end, bits, whenMs);
    if (call.services.effects.isRecording) propagate(call, end, bits, whenMs);
  }
  call.reply.flag(isMet);
}

/** Each key goes out by itself: its slot may be on its way to another node. */
function propagate(
  call: Call,
  end: number,
  bits: number,
  whenMs: bigint | undefined,
): void {
  const options: EffectArgument[] = whenMs !== undefined
    ? ["PXAT", whenMs]
    : (bits & KEEPTTL) !== 0
    ? ["KEEPTTL"]
    : [];
  for (let index = FIRST; index < end; index += 2) {
    const [name, value] = [call.effectArg(index), call.effectArg(index + 1)];
    call.rewrite(["SET", name, value, ...options]);
  }
}
