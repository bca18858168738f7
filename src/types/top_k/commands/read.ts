/** Looking up items in a sketch, listing the top ones, and describing the sketch. */

import type { Call } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  type CommandSpec,
  key,
  keyAt,
  MULTIPLE,
  OPTIONAL,
  string,
  token,
} from "../../../framework/spec.ts";
import { needSketch, TOPK } from "./_sketches.ts";

const READING = {
  ...TOPK,
  flags: ["readonly"],
  keys: [keyAt(1, "RO", "access")],
} as const;

/** `TOPK.QUERY` */
export const topkQuery: CommandSpec = {
  ...READING,
  name: "topk.query",
  summary: "Checks which items are currently among the top k.",
  complexity: "O(k) per item",
  arity: -3,
  arguments: [key("key"), string("item", MULTIPLE)],
  handler: (call) =>
    replyForItems(
      call,
      (entry, i) => call.reply.boolean(call.x.topKHas(entry, i) !== 0),
    ),
};

/** `TOPK.COUNT` */
export const topkCount: CommandSpec = {
  ...READING,
  name: "topk.count",
  summary: "Estimates the frequencies of items in a Top-K sketch.",
  complexity: "O(depth+k) per item",
  arity: -3,
  arguments: [key("key"), string("item", MULTIPLE)],
  handler: (call) =>
    replyForItems(
      call,
      (entry, i) => call.reply.integer(call.x.topKCount(entry, i)),
    ),
};

/** `TOPK.LIST` */
export const topkList: CommandSpec = {
  ...READING,
  name: "topk.list",
  summary: "Lists the top k items, most frequent first.",
  complexity: "O(k log k)",
  arity: -2,
  arguments: [key("key"), token("withcount", "WITHCOUNT", OPTIONAL)],
  handler: listHandler,
};

/** `TOPK.INFO` */
export const topkInfo: CommandSpec = {
  ...READING,
  name: "topk.info",
  summary: "Reports a Top-K sketch's settings.",
  complexity: "O(1)",
  arity: 2,
  acl: ["fast"],
  arguments: [key("key")],
  handler: infoHandler,
};

function replyForItems(
  call: Call,
  replyOne: (entry: number, argument: number) => void,
): void {
  const entry = needSketch(call);
  if (entry === undefined) return;
  call.reply.array(call.argc - 2);
  for (let i = 2; i < call.argc; i++) replyOne(entry, i);
}

function listHandler(call: Call): void {
  const { argc, reply, x } = call;
  if (argc > 3) return reply.error(errors.wrongArityOf(call.entry));
  const hasCounts = argc === 3;
  // Redis accepts any prefix of the word.
  if (hasCounts && !"withcount".startsWith(call.argWord(2))) {
    return reply.error("WITHCOUNT keyword expected");
  }
  const entry = needSketch(call);
  if (entry === undefined) return;
  const top: { item: number; count: number }[] = [];
  for (let i = 0, k = x.topKSlots(entry); i < k; i++) {
    const count = x.topKSlotCount(entry, i);
    if (count !== 0) top.push({ item: x.topKSlotItem(entry, i), count });
  }
  top.sort((a, b) => b.count - a.count);
  reply.array(hasCounts ? 2 * top.length : top.length);
  for (const { count, item } of top) {
    reply.bulk(x.topKItemData(item), x.topKItemLength(item));
    if (hasCounts) reply.integer(count);
  }
}

function infoHandler(call: Call): void {
  const { reply, x } = call;
  const entry = needSketch(call);
  if (entry === undefined) return;
  reply.map(4);
  reply.simple("k");
  reply.integer(x.topKSlots(entry));
  reply.simple("width");
  reply.integer(x.topKWidth(entry));
  reply.simple("depth");
  reply.integer(x.topKDepth(entry));
  reply.simple("decay");
  reply.double(x.topKDecay(entry));
}
