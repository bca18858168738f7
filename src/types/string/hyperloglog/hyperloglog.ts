/** Counting distinct elements approximately. */

import type { Call } from "../../../framework/call.ts";
import {
  type CommandSpec,
  key,
  keyAt,
  keyRange,
  MULTIPLE,
  string,
} from "../../../framework/spec.ts";
import { notifyStored } from "../commands/_values.ts";
import {
  checkHyperLogLog,
  CORRUPT,
  isDone,
  sparseBytesMax,
} from "./_values.ts";

/** `PFADD` */
export const pfadd: CommandSpec = {
  name: "pfadd",
  summary: "Records elements in a HyperLogLog.",
  since: "2.8.9",
  group: "hyperloglog",
  complexity: "O(N) for N elements",
  arity: -2,
  flags: ["write", "denyoom", "fast"],
  keys: [keyAt(1, "RW", "insert")],
  arguments: [
    key("key"),
    string("element", { optional: true, multiple: true }),
  ],
  handler: pfaddHandler,
};

/** `PFCOUNT` */
export const pfcount: CommandSpec = {
  name: "pfcount",
  summary: "Estimates the distinct elements of HyperLogLogs taken together.",
  since: "2.8.9",
  group: "hyperloglog",
  complexity: "O(N) for N keys",
  arity: -2,
  flags: ["readonly", "may_replicate"],
  keys: [{
    ...keyRange(1, -1, 1, "RW", "access"),
    notes: "The estimate is cached in the value, and that write is replicated.",
  }],
  arguments: [key("key", MULTIPLE)],
  traits: { holdsOneKey: true },
  handler: pfcountHandler,
};

/** `PFMERGE` */
export const pfmerge: CommandSpec = {
  name: "pfmerge",
  summary: "Folds HyperLogLogs into a destination.",
  since: "2.8.9",
  group: "hyperloglog",
  complexity: "O(N) for N keys",
  arity: -2,
  flags: ["write", "denyoom"],
  keys: [
    keyAt(1, "RW", "access", "insert"),
    keyRange(2, -1, 1, "RO", "access"),
  ],
  arguments: [
    key("destkey"),
    key("sourcekey", { keySpecIndex: 1, optional: true, multiple: true }),
  ],
  traits: { holdsOneKey: true },
  handler: pfmergeHandler,
};

function pfaddHandler(call: Call): void {
  const entry = call.lookupWrite(1);
  if (entry !== 0 && !checkHyperLogLog(call, entry)) return;
  const changes = call.x.hllAdd(call.db, entry, sparseBytesMax(call));
  if (!isDone(call, changes)) return;
  if (changes > 0) notifyStored(call, 1, entry === 0, "pfadd");
  call.reply.flag(changes > 0);
}

function pfcountHandler(call: Call): void {
  const { reply, x } = call;
  if (call.argc > 2) {
    if (uniteAll(call)) x.hllUnionReply();
    return;
  }
  const entry = call.lookupRead(1);
  if (entry === 0) {
    reply.integer(0);
    return;
  }
  if (!checkHyperLogLog(call, entry)) return;
  if (x.hllCount(call.db, entry)) x.hllCountReply();
  else reply.error(CORRUPT);
}

/** Unites what the keys hold in the core; false if an error was replied. */
function uniteAll(call: Call): boolean {
  const { x } = call;
  x.hllUnionBegin();
  for (let index = 1; index < call.argc; index++) {
    const entry = call.lookupRead(index);
    if (entry === 0) continue;
    if (!checkHyperLogLog(call, entry)) return false;
    if (!x.hllUnionAdd(entry)) {
      call.reply.error(CORRUPT);
      return false;
    }
  }
  return true;
}

function pfmergeHandler(call: Call): void {
  const { x } = call;
  if (!uniteAll(call)) return;
  const entry = call.lookupWrite(1);
  call.keyspace.need(
    x.hllUnionStore(
      call.db,
      x.argPtr(1),
      x.argLength(1),
      entry,
      sparseBytesMax(call),
    ),
  );
  notifyStored(call, 1, entry === 0, "pfadd");
  call.reply.ok();
}
