/** The cache of scripts. */

import type { Call } from "../../framework/call.ts";
import { helpSpec } from "../../framework/help.ts";
import {
  type CommandSpec,
  MULTIPLE,
  oneOf,
  string,
  token,
} from "../../framework/spec.ts";
import { changingCode, everywhere } from "../../framework/forwarding_policy.ts";
import { Scripting } from "../node/scripting.ts";

const debug: CommandSpec = {
  name: "debug",
  summary: "Accepts only NO, because AiKv has no Lua debugger.",
  since: "3.2.0",
  group: "scripting",
  complexity: "O(1)",
  arity: 3,
  flags: ["noscript"],
  acl: ["scripting"],
  arguments: [
    oneOf("mode", [
      token("yes", "YES"),
      token("sync", "SYNC"),
      token("no", "NO"),
    ]),
  ],
  handler: debugHandler,
};

const exists: CommandSpec = {
  name: "exists",
  summary: "Checks which SHA-1 digests belong to cached scripts.",
  since: "2.6.0",
  group: "scripting",
  complexity: "O(N) for N digests",
  arity: -3,
  flags: ["noscript"],
  acl: ["scripting"],
  tips: ["request_policy:all_shards", "response_policy:agg_logical_and"],
  arguments: [string("sha1", MULTIPLE)],
  // EVALSHA works in every shard if the client's node has the script.
  traits: { scope: "cluster", forwarding: { kind: "here" } },
  handler: existsHandler,
};

const flush: CommandSpec = {
  name: "flush",
  summary: "Empties the script cache.",
  since: "2.6.0",
  group: "scripting",
  complexity: "O(N) for N scripts",
  arity: -2,
  flags: ["noscript"],
  acl: ["scripting"],
  tips: ["request_policy:all_nodes", "response_policy:all_succeeded"],
  history: [["6.2.0", "Accepts `ASYNC` and `SYNC`."]],
  arguments: [
    oneOf("flush-type", [token("async", "ASYNC"), token("sync", "SYNC")], {
      since: "6.2.0",
      optional: true,
    }),
  ],
  traits: { scope: "cluster", forwarding: changingCode("nodes") },
  handler: flushHandler,
};

const kill: CommandSpec = {
  name: "kill",
  summary: "Aborts the running script.",
  since: "2.6.0",
  group: "scripting",
  complexity: "O(1)",
  arity: 2,
  flags: ["noscript", "allow_busy"],
  acl: ["scripting"],
  tips: ["request_policy:all_shards", "response_policy:one_succeeded"],
  traits: { scope: "cluster", forwarding: everywhere("any") },
  handler: (call) => killHandler(call, true),
};

const load: CommandSpec = {
  name: "load",
  summary: "Compiles and caches a script, and returns its SHA-1.",
  since: "2.6.0",
  group: "scripting",
  complexity: "O(N) for N bytes of source",
  arity: 3,
  flags: ["noscript", "stale"],
  acl: ["scripting"],
  tips: ["request_policy:all_nodes", "response_policy:all_succeeded"],
  arguments: [string("script")],
  traits: {
    scope: "cluster",
    keeps: { what: "code", from: 2 },
    forwarding: changingCode("nodes"),
  },
  handler: loadHandler,
};

const show: CommandSpec = {
  name: "show",
  summary: "Reads the source of a cached script.",
  since: "8.0.0",
  group: "scripting",
  complexity: "O(N) for N bytes of source",
  arity: 3,
  flags: ["noscript", "stale"],
  acl: ["scripting"],
  arguments: [string("sha1")],
  handler: showHandler,
};

/** `SCRIPT` */
export const script: CommandSpec = {
  name: "script",
  summary: "Manages the cache of Lua scripts.",
  since: "2.6.0",
  group: "scripting",
  complexity: "Varies by subcommand",
  arity: -2,
  flags: [],
  traits: {
    scope: "node",
    inStream: { role: "nothing" },
    isLocalInTransaction: true,
  },
  subcommands: [
    debug,
    exists,
    flush,
    helpSpec("5.0.0", "scripting", { acl: ["scripting"] }),
    kill,
    load,
    show,
  ],
};

function debugHandler(call: Call): void {
  // There is no debugger to be turned on; that it is off is the truth.
  if (call.argIs(2, "no")) return call.reply.ok();
  if (call.argIs(2, "yes") || call.argIs(2, "sync")) {
    return call.reply.error("ERR AiKv does not support the script debugger");
  }
  call.reply.error("ERR Use SCRIPT DEBUG YES/SYNC/NO");
}

function existsHandler(call: Call): void {
  call.reply.array(call.argc - 2);
  for (let i = 2; i < call.argc; i++) {
    const isKnown = call.argLength(i) === 40 &&
      call.services.get(Scripting).find(call.argPtr(i)) !== undefined;
    call.reply.flag(isKnown);
  }
}

function flushHandler(call: Call): void {
  // Either way the collector of garbage takes what is left.
  const isValid = call.argc === 2 ||
    (call.argc === 3 && (call.argIs(2, "sync") || call.argIs(2, "async")));
  if (!isValid) {
    return call.reply.error("ERR SCRIPT FLUSH only support SYNC|ASYNC option");
  }
  call.services.get(Scripting).flushScripts();
  call.services.cluster?.code.shareScript(call, "", null);
  call.reply.ok();
}

/** SCRIPT KILL and FUNCTION KILL, which end only what is theirs. */
export function killHandler(call: Call, isEval: boolean): void {
  const problem = call.services.get(Scripting).kill(isEval);
  if (problem === undefined) call.reply.ok();
  else call.reply.error(problem);
}

function loadHandler(call: Call): void {
  const loaded = call.services.get(Scripting).load(
    call.argPtr(2),
    call.argLength(2),
    true,
  );
  if (typeof loaded === "string") return call.reply.error(loaded);
  call.services.cluster?.code.shareScript(call, loaded.name, call.argText(2));
  call.reply.text(loaded.name);
}

function showHandler(call: Call): void {
  const script = call.argLength(2) === 40
    ? call.services.get(Scripting).find(call.argPtr(2))
    : undefined;
  if (script === undefined) {
    return call.reply.error("NOSCRIPT No matching script.");
  }
  call.reply.bytes(script.source);
}
