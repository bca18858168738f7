/** Calling functions. */

import type { Call } from "../../framework/call.ts";
import type { CommandSpec } from "../../framework/spec.ts";
import {
  callArguments,
  countedKeys,
  getCountedKeys,
  keyCountOrReply,
  READ_ONLY,
  READ_WRITE,
} from "./_keys.ts";
import { READER_FLAGS, WRITER_FLAGS } from "./eval.ts";
import { Scripting } from "../node/scripting.ts";

/** `FCALL` */
export const fcall: CommandSpec = {
  name: "fcall",
  summary: "Runs a library's function atomically.",
  since: "7.0.0",
  group: "scripting",
  complexity: "That of the function",
  arity: -3,
  flags: WRITER_FLAGS,
  acl: ["scripting"],
  keys: countedKeys(
    READ_WRITE,
    "The function may read or write any of its keys.",
  ),
  getKeys: getCountedKeys,
  arguments: callArguments("function"),
  traits: { script: "function", runsAnywhere: true },
  handler: (call) => fcallHandler(call, false),
};

/** `FCALL_RO` */
export const fcallRo: CommandSpec = {
  ...fcall,
  name: "fcall_ro",
  summary: "Runs a library's function that is flagged no-writes.",
  flags: READER_FLAGS,
  keys: countedKeys(
    READ_ONLY,
    "The function may read any of its keys.",
  ),
  handler: (call) => fcallHandler(call, true),
};

function fcallHandler(call: Call, isReadOnly: boolean): void {
  const scripting = call.services.get(Scripting);
  scripting.feedMonitors(call);
  const found = scripting.libraries.findAt(
    call.core.u8,
    call.argPtr(1) >>> 0,
    call.argLength(1),
  );
  if (found === undefined) return call.reply.error("ERR Function not found");
  const keyCount = keyCountOrReply(call, "ERR Bad number of keys provided");
  if (keyCount === undefined) return;
  scripting.run(call, found, keyCount, isReadOnly);
}
