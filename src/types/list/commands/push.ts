/** Elements added at the ends. */

import { type Call, WRONG } from "../../../framework/call.ts";
import {
  type CommandSpec,
  key,
  keyAt,
  MULTIPLE,
  string,
} from "../../../framework/spec.ts";
import { TYPE_LIST } from "../../../core/mod.ts";

/** The metadata of all pushes. */
const PUSHING = {
  group: "list",
  complexity: "O(N) for N elements added",
  arity: -3,
  flags: ["write", "denyoom", "fast"],
  keys: [keyAt(1, "RW", "insert")],
  arguments: [key("key"), string("element", MULTIPLE)],
} as const satisfies Partial<CommandSpec>;

/** `LPUSH` */
export const lpush: CommandSpec = {
  ...PUSHING,
  name: "lpush",
  summary: "Adds elements at the head of a list.",
  since: "1.0.0",
  history: [["2.4.0", "Takes several elements."]],
  handler: (call) => push(call, true, false),
};

/** `RPUSH` */
export const rpush: CommandSpec = {
  ...PUSHING,
  name: "rpush",
  summary: "Adds elements at the tail of a list.",
  since: "1.0.0",
  history: [["2.4.0", "Takes several elements."]],
  handler: (call) => push(call, false, false),
};

/** `LPUSHX` */
export const lpushx: CommandSpec = {
  ...PUSHING,
  name: "lpushx",
  summary: "Adds elements at the head of a list that already exists.",
  since: "2.2.0",
  history: [["4.0.0", "Takes several elements."]],
  handler: (call) => push(call, true, true),
};

/** `RPUSHX` */
export const rpushx: CommandSpec = {
  ...PUSHING,
  name: "rpushx",
  summary: "Adds elements at the tail of a list that already exists.",
  since: "2.2.0",
  history: [["4.0.0", "Takes several elements."]],
  handler: (call) => push(call, false, true),
};

const FIRST_ELEMENT = 2;

function push(call: Call, isLeft: boolean, mustExist: boolean): void {
  const { db, keyspace, x } = call;
  const entry = call.lookupWriteOf(1, TYPE_LIST);
  if (entry === WRONG) return;
  const count = call.argc - FIRST_ELEMENT;
  const atHead = isLeft ? 1 : 0;
  if (entry === 0 && mustExist) return call.reply.integer(0);
  const length = keyspace.need(
    entry === 0
      ? x.listCreate(
        db,
        x.argPtr(1),
        x.argLength(1),
        atHead,
        FIRST_ELEMENT,
        count,
      )
      : x.listPush(db, entry, atHead, FIRST_ELEMENT, count),
  );
  if (entry === 0) call.notify("new", "new", 1);
  call.notify("list", isLeft ? "lpush" : "rpush", 1);
  call.reply.integer(entry === 0 ? count : length >>> 0);
}
