/** Libraries of functions. */

import { fromBytes } from "../../base/byte_string.ts";
import { LIBRARY_LOAD_MS_MAX } from "../../base/limits.ts";
import type { Call } from "../../framework/call.ts";
import { helpSpec, replyUnknownSubcommand } from "../../framework/help.ts";
import {
  type CommandSpec,
  oneOf,
  OPTIONAL,
  string,
  token,
} from "../../framework/spec.ts";
import { encodePayload } from "../mod.ts";
import { killHandler } from "./script.ts";
import { changingCode, everywhere } from "../../framework/forwarding_policy.ts";
import { Scripting } from "../node/scripting.ts";

const TO_ALL = ["request_policy:all_shards", "response_policy:all_succeeded"];

const deleteLibrary: CommandSpec = {
  name: "delete",
  summary: "Removes one library.",
  since: "7.0.0",
  group: "scripting",
  complexity: "O(1)",
  arity: 3,
  flags: ["write", "noscript"],
  acl: ["scripting"],
  tips: TO_ALL,
  arguments: [string("library-name")],
  traits: { scope: "cluster", forwarding: changingCode("shards") },
  handler: deleteHandler,
};

const dump: CommandSpec = {
  name: "dump",
  summary: "Serializes every library for FUNCTION RESTORE.",
  since: "7.0.0",
  group: "scripting",
  complexity: "O(N) for N bytes of source",
  arity: 2,
  flags: ["noscript"],
  acl: ["scripting"],
  handler: dumpHandler,
};

const flush: CommandSpec = {
  name: "flush",
  summary: "Removes every library.",
  since: "7.0.0",
  group: "scripting",
  complexity: "O(N) for N functions",
  arity: -2,
  flags: ["write", "noscript"],
  acl: ["scripting"],
  tips: TO_ALL,
  arguments: [
    oneOf(
      "flush-type",
      [token("async", "ASYNC"), token("sync", "SYNC")],
      OPTIONAL,
    ),
  ],
  traits: { scope: "cluster", forwarding: changingCode("shards") },
  handler: flushHandler,
};

const kill: CommandSpec = {
  name: "kill",
  summary: "Aborts the running function.",
  since: "7.0.0",
  group: "scripting",
  complexity: "O(1)",
  arity: 2,
  flags: ["noscript", "allow_busy"],
  acl: ["scripting"],
  tips: ["request_policy:all_shards", "response_policy:one_succeeded"],
  traits: { scope: "cluster", forwarding: everywhere("any") },
  handler: (call) => killHandler(call, false),
};

const list: CommandSpec = {
  name: "list",
  summary:
    "Describes the libraries and their functions, optionally with source.",
  since: "7.0.0",
  group: "scripting",
  complexity: "O(N) for N functions",
  arity: -2,
  flags: ["noscript"],
  acl: ["scripting"],
  tips: ["nondeterministic_output_order"],
  arguments: [
    string("library-name-pattern", { token: "LIBRARYNAME", optional: true }),
    token("withcode", "WITHCODE", OPTIONAL),
  ],
  handler: listHandler,
};

const load: CommandSpec = {
  name: "load",
  summary: "Compiles a library and registers its functions.",
  since: "7.0.0",
  group: "scripting",
  complexity: "O(N) for N bytes of source",
  arity: -3,
  flags: ["write", "denyoom", "noscript"],
  acl: ["scripting"],
  tips: TO_ALL,
  arguments: [token("replace", "REPLACE", OPTIONAL), string("function-code")],
  traits: {
    scope: "cluster",
    keeps: { what: "code", from: 2 },
    forwarding: changingCode("shards"),
  },
  handler: loadHandler,
};

const restore: CommandSpec = {
  name: "restore",
  summary:
    "Loads the libraries of a FUNCTION DUMP. The default, APPEND, fails if a name is taken.",
  since: "7.0.0",
  group: "scripting",
  complexity: "O(N) for N bytes of source",
  arity: -3,
  flags: ["write", "denyoom", "noscript"],
  acl: ["scripting"],
  tips: TO_ALL,
  arguments: [
    string("serialized-value"),
    oneOf("policy", [
      token("flush", "FLUSH"),
      token("append", "APPEND"),
      token("replace", "REPLACE"),
    ], OPTIONAL),
  ],
  traits: {
    scope: "cluster",
    keeps: { what: "code", from: 2 },
    forwarding: changingCode("shards"),
  },
  handler: restoreHandler,
};

const stats: CommandSpec = {
  name: "stats",
  summary: "Reports the running function, and counts libraries and functions.",
  since: "7.0.0",
  group: "scripting",
  complexity: "O(1)",
  arity: 2,
  flags: ["noscript", "allow_busy"],
  acl: ["scripting"],
  tips: [
    "nondeterministic_output",
    "request_policy:all_shards",
    "response_policy:special",
  ],
  handler: statsHandler,
};

/** `FUNCTION` */
export const functionCommand: CommandSpec = {
  name: "function",
  summary: "Manages libraries of Lua functions.",
  since: "7.0.0",
  group: "scripting",
  complexity: "Varies by subcommand",
  arity: -2,
  flags: [],
  traits: { scope: "node", inStream: { role: "functions" } },
  subcommands: [
    deleteLibrary,
    dump,
    flush,
    helpSpec("7.0.0", "scripting", { acl: ["scripting"] }),
    kill,
    list,
    load,
    restore,
    stats,
  ],
};

function deleteHandler(call: Call): void {
  const shared = call.services.cluster?.code;
  const name = call.argText(2);
  if (call.services.get(Scripting).libraries.delete(name)) {
    call.addDirty(1);
    shared?.shareLibraries(call, [name]);
  } else if (!shared?.isRepeat(call, name)) {
    return call.reply.error("ERR Library not found");
  }
  call.reply.ok();
}

function dumpHandler({ core, reply, services }: Call): void {
  reply.bytes(encodePayload(core, services.get(Scripting).libraries.saved()));
}

function flushHandler(call: Call): void {
  if (call.argc > 3) return replyUnknownSubcommand(call);
  if (call.argc === 3 && !call.argIs(2, "sync") && !call.argIs(2, "async")) {
    return call.reply.error(
      "ERR FUNCTION FLUSH only supports SYNC|ASYNC option",
    );
  }
  const { libraries } = call.services.get(Scripting);
  const names = [...libraries.all()].map(({ name }) => name);
  libraries.clear();
  call.services.cluster?.code.shareLibraries(call, names, true);
  call.addDirty(1);
  call.reply.ok();
}

function listHandler(call: Call): void {
  const { reply } = call;
  let pattern = -1;
  let isCodeWanted = false;
  for (let i = 2; i < call.argc; i++) {
    if (!isCodeWanted && call.argIs(i, "withcode")) isCodeWanted = true;
    else if (pattern < 0 && call.argIs(i, "libraryname")) {
      if (i === call.argc - 1) {
        return reply.error("ERR library name argument was not given");
      }
      pattern = ++i;
    } else return reply.error(`ERR Unknown argument ${call.argPrinted(i)}`);
  }
  const libraries = [...call.services.get(Scripting).libraries.all()]
    .filter(({ name }) => pattern < 0 || matches(call, pattern, name));
  reply.array(libraries.length);
  for (const { name, engine, functions, code } of libraries) {
    reply.map(isCodeWanted ? 4 : 3);
    reply.text("library_name");
    reply.text(name);
    reply.text("engine");
    reply.text(engine);
    reply.text("functions");
    reply.array(functions.size);
    for (const { name, description, flagNames } of functions.values()) {
      reply.map(3);
      reply.text("name");
      reply.text(name);
      reply.text("description");
      if (description === undefined) reply.null();
      else reply.text(description);
      reply.text("flags");
      reply.set(flagNames.length);
      for (const flag of flagNames) reply.simple(flag);
    }
    if (!isCodeWanted) continue;
    reply.text("library_code");
    reply.bytes(code);
  }
}

/** Whether a name matches the glob at an argument, without regard to case. */
function matches(call: Call, pattern: number, name: string): boolean {
  const { x, core } = call;
  return x.globMatch(
    x.argPtr(pattern),
    x.argLength(pattern),
    core.putText(name),
    name.length,
    1,
  ) !== 0;
}

/** Whether a library with this code has come from another master, to which the client sent it first. */
function isRepeat(call: Call, name: string, code: Uint8Array): boolean {
  const known = call.services.get(Scripting).libraries.get(name);
  return known !== undefined && fromBytes(known.code) === fromBytes(code) &&
    call.services.cluster?.code.isRepeat(call, name) === true;
}

function loadHandler(call: Call): void {
  let isReplacing = false;
  for (let i = 2; i < call.argc - 1; i++) {
    if (!call.argIs(i, "replace")) {
      return call.reply.error(
        `ERR Unknown option given: ${call.argPrinted(i)}`,
      );
    }
    isReplacing = true;
  }
  const last = call.argc - 1;
  const code = call.core.bytes(call.argPtr(last), call.argLength(last));
  let isRepeated = false;
  const result = call.services.get(Scripting).libraries.load(
    code,
    // It has loaded in time before, perhaps on a faster machine.
    call.isReplay ? 0 : LIBRARY_LOAD_MS_MAX,
    (name) => isReplacing || (isRepeated = isRepeat(call, name, code)),
  );
  if ("error" in result) return call.reply.error(`ERR ${result.error}`);
  if (!isRepeated) {
    call.addDirty(1);
    call.services.cluster?.code.shareLibraries(call, [result.name]);
  }
  call.reply.text(result.name);
}

function restoreHandler(call: Call): void {
  if (call.argc > 4) return replyUnknownSubcommand(call);
  const policy = call.argc === 4 ? call.argWord(3) : "append";
  if (policy !== "append" && policy !== "replace" && policy !== "flush") {
    return call.reply.error(
      "ERR Wrong restore policy given, value should be either FLUSH, APPEND or REPLACE.",
    );
  }
  const payload = call.core.bytes(call.argPtr(2), call.argLength(2));
  const { libraries } = call.services.get(Scripting);
  const before = new Set(libraries.all());
  let isRepeated = false;
  const problem = libraries.restore(
    payload,
    policy,
    ({ name, code }) => isRepeated = isRepeat(call, name, code),
  );
  if (problem !== undefined) return call.reply.error(`ERR ${problem}`);
  if (isRepeated) call.rewrite(["FUNCTION", "RESTORE", payload, "REPLACE"]);
  const changed = before.symmetricDifference(new Set(libraries.all()));
  const names = [...changed].map(({ name }) => name);
  call.services.cluster?.code.shareLibraries(call, names, policy === "flush");
  call.addDirty(1);
  call.reply.ok();
}

function statsHandler(call: Call): void {
  const { reply } = call;
  const scripting = call.services.get(Scripting);
  const { running, libraries } = scripting;
  const busyText = running?.isEval ? scripting.busyText() : undefined;
  if (busyText !== undefined) return reply.error(busyText);
  reply.map(2);
  reply.text("running_script");
  if (running === undefined) reply.null();
  else {
    reply.map(3);
    reply.text("name");
    reply.text(running.name);
    reply.text("command");
    reply.texts(running.command());
    reply.text("duration_ms");
    reply.integer(running.durationMs());
  }
  reply.text("engines");
  reply.map(1);
  reply.text("LUA");
  reply.map(2);
  reply.text("libraries_count");
  reply.integer(libraries.count);
  reply.text("functions_count");
  reply.integer(libraries.functionCount);
}
