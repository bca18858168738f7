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
  summary: "Invokes a function.",
  since: "7.0.0",
  group: "scripting",
  complexity: "Depends on the function that is executed.",
  arity: -3,
  flags: WRITER_FLAGS,
  acl: ["scripting"],
  keys: countedKeys(
    READ_WRITE,
    "We cannot tell how the keys will be used so we assume the worst, RW and UPDATE",
  ),
  getKeys: getCountedKeys,
  arguments: callArguments("function"),
  traits: { script: "function", runsAnywhere: true },
  handler: (call) => fcallHandler(call, false),
};

/** `FCALL_RO` */
export const fcallRo: CommandSpec = {
  name: "fcall_ro",
  summary: "Invokes a read-only function.",
  since: "7.0.0",
  group: "scripting",
  complexity: "Depends on the function that is executed.",
  arity: -3,
  flags: READER_FLAGS,
  acl: ["scripting"],
  keys: countedKeys(
    READ_ONLY,
    "We cannot tell how the keys will be used so we assume the worst, RO and ACCESS",
  ),
  getKeys: getCountedKeys,
  arguments: callArguments("function"),
  traits: { script: "function", runsAnywhere: true },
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
