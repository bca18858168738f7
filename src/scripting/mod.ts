/**
 * Scripts and functions: Lua with what Redis adds to it, knowing nothing of
 * commands. The server gives it a host that runs them (src/scripting/node/scripting.ts).
 *
 * @module
 */

export { ArgumentWriter } from "./arguments.ts";
export type {
  CallSite,
  MachineParts,
  Relay,
  ScriptEnvironment,
  ScriptHost,
} from "./context.ts";
export { errorFacts, errorText } from "./error_object.ts";
export {
  ALLOW_CROSS_SLOT,
  ALLOW_OOM,
  ALLOW_STALE,
  COMPATIBLE,
  NO_CLUSTER,
  NO_WRITES,
} from "./flags.ts";
export { Libraries } from "./libraries.ts";
export { LibraryLoader } from "./library_loader.ts";
export {
  HeapFull,
  type InterruptAction,
  LUA_TTABLE,
  meter,
  spend,
  type Table,
  textOf,
  type TValue,
  untagged,
} from "./lua/mod.ts";
// Not through lua/mod.ts: a server that runs no script does not load Lua (decision 0045).
export { setHeapGauge } from "./lua/meter.ts";
export { ReplyWriter } from "./lua_to_reply.ts";
export type { Program } from "./compiled/mod.ts";
export type { Outcome } from "./machine.ts";
export { decodePayload, encodePayload, joinParts } from "./payload.ts";
export { ReplyReader } from "./reply_to_lua.ts";
export type { Runnable } from "./runnable.ts";
export {
  type CompilingMachine,
  type ScriptArguments,
  ScriptMachine,
} from "./script_machine.ts";
export { type CachedScript, ScriptCache } from "./scripts.ts";
export { scriptHeader } from "./shebang.ts";
export { argumentArray } from "./values.ts";
