/** Running scripts. */

import type { Call } from "../../framework/call.ts";
import type { CommandFlag, CommandSpec } from "../../framework/spec.ts";
import {
  callArguments,
  countedKeys,
  getCountedKeys,
  keyCountOrReply,
  READ_ONLY,
  READ_WRITE,
} from "./_keys.ts";
import { Scripting } from "../node/scripting.ts";

/** Scripts may call anything, so the checks are made on what they call. */
export const WRITER_FLAGS: readonly CommandFlag[] = [
  "noscript",
  "stale",
  "skip_monitor",
  "may_replicate",
  "no_mandatory_keys",
];
export const READER_FLAGS: readonly CommandFlag[] = [
  "readonly",
  "noscript",
  "stale",
  "skip_monitor",
  "no_mandatory_keys",
];

/** `EVAL` */
export const evalCommand: CommandSpec = {
  name: "eval",
  summary: "Runs Lua source atomically.",
  since: "2.6.0",
  group: "scripting",
  complexity: "That of the script",
  arity: -3,
  flags: WRITER_FLAGS,
  acl: ["scripting"],
  keys: countedKeys(
    READ_WRITE,
    "The script may read or write any of its keys.",
  ),
  getKeys: getCountedKeys,
  arguments: callArguments("script"),
  traits: {
    script: "text",
    keeps: { what: "code", from: 1 },
    runsAnywhere: true,
  },
  handler: (call) => evalHandler(call, false, false),
};

/** `EVAL_RO` */
export const evalRo: CommandSpec = {
  ...evalCommand,
  name: "eval_ro",
  summary: "Runs Lua source that may not write.",
  since: "7.0.0",
  flags: READER_FLAGS,
  keys: countedKeys(READ_ONLY, "The script may read any of its keys."),
  handler: (call) => evalHandler(call, false, true),
};

/** `EVALSHA` */
export const evalsha: CommandSpec = {
  ...evalCommand,
  name: "evalsha",
  summary: "Runs the cached script with a given SHA-1.",
  keys: countedKeys(READ_WRITE),
  arguments: callArguments("sha1"),
  traits: { script: "digest", runsAnywhere: true },
  handler: (call) => evalHandler(call, true, false),
};

/** `EVALSHA_RO` */
export const evalshaRo: CommandSpec = {
  ...evalsha,
  name: "evalsha_ro",
  summary: "Runs the cached script with a given SHA-1, and refuses its writes.",
  since: "7.0.0",
  flags: READER_FLAGS,
  keys: countedKeys(READ_ONLY),
  handler: (call) => evalHandler(call, true, true),
};

function evalHandler(
  call: Call,
  isDigest: boolean,
  isReadOnly: boolean,
): void {
  const scripting = call.services.get(Scripting);
  scripting.feedMonitors(call);
  const text = "NOSCRIPT No matching script. Please use EVAL.";
  if (isDigest && call.argLength(1) !== 40) return call.reply.error(text);
  const keyCount = keyCountOrReply(call);
  if (keyCount === undefined) return;
  const ptr = call.argPtr(1);
  const cached = isDigest
    ? scripting.find(ptr)
    : scripting.load(ptr, call.argLength(1), false);
  const script = typeof cached === "object" ? cached.runnable() : cached;
  if (script === undefined) {
    const forwarding = call.canBlock
      ? call.services.cluster?.forwarding
      : undefined;
    if (!forwarding?.returnsUnknownScript(call.client)) call.reply.error(text);
  } else if (typeof script === "string") call.reply.error(script);
  else scripting.run(call, script, keyCount, isReadOnly);
}
