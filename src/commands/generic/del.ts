/** Removing keys, counting them, marking them as used. */

import type { Call } from "../../framework/call.ts";
import {
  type CommandSpec,
  key,
  keyRange,
  MULTIPLE,
} from "../../framework/spec.ts";
import { inGroups, perKey } from "../../framework/forwarding_policy.ts";

/** `DEL` */
export const del: CommandSpec = {
  name: "del",
  summary: "Removes keys, and counts those that existed.",
  since: "1.0.0",
  group: "generic",
  complexity: "O(N) for N keys, plus the elements that are freed at once",
  arity: -2,
  flags: ["write"],
  acl: ["keyspace"],
  tips: ["request_policy:multi_shard", "response_policy:agg_sum"],
  keys: [keyRange(1, -1, 1, "RM", "delete")],
  arguments: [key("key", MULTIPLE)],
  traits: {
    holdsOneKey: true,
    ...perKey(1, "sum"),
    inStream: { isAbsolute: () => true },
  },
  handler: delHandler,
};

/** `UNLINK`. How soon the memory of large values is given back is the key space's matter. */
export const unlink: CommandSpec = {
  ...del,
  name: "unlink",
  summary: "Removes keys, and frees large values in the background.",
  since: "4.0.0",
  complexity: "O(N) for N keys",
  flags: ["write", "fast"],
};

/** `EXISTS` */
export const exists: CommandSpec = {
  name: "exists",
  summary: "Counts how many of the given keys are present.",
  since: "1.0.0",
  group: "generic",
  complexity: "O(N) for N keys",
  arity: -2,
  flags: ["readonly", "fast"],
  acl: ["keyspace"],
  tips: ["request_policy:multi_shard", "response_policy:agg_sum"],
  history: [["3.0.3", "Takes several keys."]],
  keys: [keyRange(1, -1, 1, "RO")],
  arguments: [key("key", MULTIPLE)],
  traits: { holdsOneKey: true, forwarding: inGroups(1, "sum") },
  handler: existsHandler,
};

/** `TOUCH` */
export const touch: CommandSpec = {
  name: "touch",
  summary: "Marks keys as just used, and counts those present.",
  since: "3.2.1",
  group: "generic",
  complexity: "O(N) for N keys",
  arity: -2,
  flags: ["readonly", "fast"],
  acl: ["keyspace"],
  tips: ["request_policy:multi_shard", "response_policy:agg_sum"],
  keys: [keyRange(1, -1, 1, "RO")],
  arguments: [key("key", MULTIPLE)],
  traits: {
    holdsOneKey: true,
    ignoresNoTouch: true,
    forwarding: inGroups(1, "sum"),
  },
  handler: touchHandler,
};

function delHandler(call: Call): void {
  // A script's effects stay in memory until it ends, so a long one omits absent keys.
  const effect = call.client.isScript && call.x.effectsAreLarge() !== 0
    ? [call.effectArg(0)]
    : undefined;
  let deleted = 0;
  for (let index = 1; index < call.argc; index++) {
    const found = call.keyspace.delete(
      call.db,
      call.argPtr(index),
      call.argLength(index),
    );
    if (!found) continue;
    deleted++;
    effect?.push(call.effectArg(index));
  }
  if (effect !== undefined && deleted > 0) call.rewrite(effect);
  call.reply.integer(deleted);
}

function existsHandler(call: Call): void {
  let found = 0;
  for (let index = 1; index < call.argc; index++) {
    const entry = call.keyspace.peekCounted(
      call.db,
      call.argPtr(index),
      call.argLength(index),
    );
    if (entry !== 0) found++;
  }
  call.reply.integer(found);
}

function touchHandler(call: Call): void {
  let found = 0;
  for (let index = 1; index < call.argc; index++) {
    if (call.lookupRead(index) !== 0) found++;
  }
  call.reply.integer(found);
}
