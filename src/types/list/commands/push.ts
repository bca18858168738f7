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
  complexity:
    "O(1) for each element added, so O(N) to add N elements when the command is called with multiple arguments.",
  arity: -3,
  flags: ["write", "denyoom", "fast"],
  acl: ["list"],
  keys: [keyAt(1, "RW", "insert")],
  arguments: [key("key"), string("element", MULTIPLE)],
} as const satisfies Partial<CommandSpec>;

/** `LPUSH` */
export const lpush: CommandSpec = {
  ...PUSHING,
  name: "lpush",
  summary:
    "Prepends one or more elements to a list. Creates the key if it doesn't exist.",
  since: "1.0.0",
  history: [["2.4.0", "Accepts multiple `element` arguments."]],
  handler: (call) => push(call, true, false),
};

/** `RPUSH` */
export const rpush: CommandSpec = {
  ...PUSHING,
  name: "rpush",
  summary:
    "Appends one or more elements to a list. Creates the key if it doesn't exist.",
  since: "1.0.0",
  history: [["2.4.0", "Accepts multiple `element` arguments."]],
  handler: (call) => push(call, false, false),
};

/** `LPUSHX` */
export const lpushx: CommandSpec = {
  ...PUSHING,
  name: "lpushx",
  summary: "Prepends one or more elements to a list only when the list exists.",
  since: "2.2.0",
  history: [["4.0.0", "Accepts multiple `element` arguments."]],
  handler: (call) => push(call, true, true),
};

/** `RPUSHX` */
export const rpushx: CommandSpec = {
  ...PUSHING,
  name: "rpushx",
  summary: "Appends an element to a list only when the list exists.",
  since: "2.2.0",
  history: [["4.0.0", "Accepts multiple `element` arguments."]],
  handler: (call) => push(call, false, true),
};

const FIRST_ELEMENT = 2;

function push(call: Call, isLeft: boolean, mustExist: boolean): void {
  const { db, keyspace, x } = call;
  const entry = call.lookupWriteOf(1, TYPE_LIST);
  if (entry === WRONG) return;
  const count = call.argc - FIRST_ELEMENT;
  const atHead = isLeft ? 1 : 0;
  const event = isLeft ? "lpush" : "rpush";
  if (entry !== 0) {
    const length = keyspace.need(
      x.listPush(db, entry, atHead, FIRST_ELEMENT, count),
    );
    call.notify("list", event, 1);
    call.reply.integer(length >>> 0);
    return;
  }
  if (mustExist) {
    call.reply.integer(0);
    return;
  }
  const keyPtr = x.argPtr(1);
  const keyLength = x.argLength(1);
  keyspace.need(
    x.listCreate(db, keyPtr, keyLength, atHead, FIRST_ELEMENT, count),
  );
  call.notify("new", "new", 1);
  call.notify("list", event, 1);
  call.reply.integer(count);
}
