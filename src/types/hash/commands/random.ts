/** Drawing fields of hashes at random. */

import { isReplyCut, writeDraws } from "../../../framework/long_reply.ts";
import { boundedWork } from "../../../framework/bounded_work.ts";
import { type Call, WRONG } from "../../../framework/call.ts";
import {
  block,
  type CommandSpec,
  integer,
  key,
  keyAt,
  OPTIONAL,
  token,
} from "../../../framework/spec.ts";
import { TYPE_HASH } from "../../../core/mod.ts";
import { readRandomCount } from "../../_arguments.ts";

/** `HRANDFIELD` */
export const hrandfield: CommandSpec = {
  name: "hrandfield",
  summary: "Picks hash fields at random.",
  since: "6.2.0",
  group: "hash",
  complexity: "O(N) for N fields picked",
  arity: -2,
  flags: ["readonly"],
  tips: ["nondeterministic_output"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [
    key("key"),
    block("options", [
      integer("count"),
      token("withvalues", "WITHVALUES", OPTIONAL),
    ], OPTIONAL),
  ],
  traits: { drawsElements: true },
  handler: hrandfieldHandler,
};

/** Fields drawn between two looks at whether the reply still has room. */
const DRAWN_AT_ONCE = 1000;

function hrandfieldHandler(call: Call): void {
  if (call.argc > 2) {
    randomFields(call);
    return;
  }
  const entry = call.lookupReadOf(1, TYPE_HASH);
  if (entry === WRONG) return;
  if (entry === 0) return call.reply.null();
  if (expireAll(call, entry)) call.reply.null();
  else call.x.hashRandomReply(entry);
}

/** Removes all fields past their time; whether the hash went with them. */
function expireAll(call: Call, entry: number): boolean {
  return call.keyspace.expireFields(call.db, entry, Infinity);
}

function randomFields(call: Call): void {
  const hasValues = call.argc > 3;
  const count = readRandomCount(call, "withvalues");
  if (count === undefined) return;
  const entry = call.lookupReadOf(1, TYPE_HASH);
  if (entry === WRONG) return;
  if (entry === 0 || expireAll(call, entry) || count === 0n) {
    call.reply.array(0);
  } else if (count < 0n) {
    writeDraws(
      call,
      -Number(count),
      () => replyRepeated(call, entry, -count, hasValues),
    );
  } else replyDistinct(call, entry, count, hasValues);
}

/** The header of a reply of so many fields: with values, they are pairs in RESP3. */
function replyHeader(call: Call, count: bigint, hasValues: boolean): void {
  const { core, x } = call;
  const isFlat = hasValues && x.replyProtocol() === 2;
  const header = `*${isFlat ? count * 2n : count}\r\n`;
  x.outputAppend(core.putText(header), header.length);
}

/** As many fields as asked for, the same ones several times perhaps. */
function replyRepeated(
  call: Call,
  entry: number,
  count: bigint,
  hasValues: boolean,
): void {
  const { x } = call;
  replyHeader(call, count, hasValues);
  for (let left = Number(count); left > 0; left -= DRAWN_AT_ONCE) {
    x.hashRandomMany(entry, Math.min(left, DRAWN_AT_ONCE), hasValues);
    if (isReplyCut(call)) return;
  }
}

/** Different fields, no more than there are. */
function replyDistinct(
  call: Call,
  entry: number,
  count: bigint,
  hasValues: boolean,
): void {
  const { x } = call;
  const total = x.hashCount(entry) >>> 0;
  const wanted = Math.min(Number(count), total);
  call.reply.array(hasValues && x.replyProtocol() === 2 ? wanted * 2 : wanted);
  if (wanted === 1) x.hashRandomMany(entry, 1, hasValues);
  else {
    boundedWork(
      call,
      () => call.keyspace.need(x.hashRandomDistinct(entry, wanted, hasValues)),
    );
  }
}
