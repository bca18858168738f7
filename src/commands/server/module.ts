/** Modules: AiKv loads none, but has built in what some of them offer. */

import type { Call } from "../../framework/call.ts";
import { helpSpec } from "../../framework/help.ts";
import { block, type CommandSpec, string } from "../../framework/spec.ts";
import { replyModules } from "./_modules.ts";
import { BUILT_IN_MODULES } from "../../types/derived.ts";

/** `MODULE LIST` */
const moduleList: CommandSpec = {
  name: "list",
  summary: "Names the Redis modules whose features are built in.",
  since: "4.0.0",
  group: "server",
  complexity: "O(1)",
  arity: 2,
  flags: ["admin", "noscript"],
  tips: ["nondeterministic_output_order"],
  handler: (call) => replyModules(call.reply),
};

/** `MODULE LOAD` */
const moduleLoad: CommandSpec = {
  name: "load",
  summary: "Always fails, because AiKv loads no modules.",
  since: "4.0.0",
  group: "server",
  complexity: "O(1)",
  arity: -3,
  flags: ["admin", "noscript", "no_async_loading"],
  traits: { enabledBy: "enable-module-command" },
  arguments: [
    string("path"),
    string("arg", { optional: true, multiple: true }),
  ],
  handler: moduleLoadHandler,
};

/** `MODULE LOADEX` */
const moduleLoadex: CommandSpec = {
  ...moduleLoad,
  name: "loadex",
  summary: "Always fails, because AiKv loads no modules.",
  since: "7.0.0",
  arguments: [
    string("path"),
    block("configs", [string("name"), string("value")], {
      token: "CONFIG",
      optional: true,
      multiple: true,
      multipleToken: true,
    }),
    string("args", { token: "ARGS", optional: true, multiple: true }),
  ],
};

/** `MODULE UNLOAD` */
const moduleUnload: CommandSpec = {
  name: "unload",
  summary: "Always fails, because the modules are built in.",
  since: "4.0.0",
  group: "server",
  complexity: "O(1)",
  arity: 3,
  flags: ["admin", "noscript", "no_async_loading"],
  traits: { enabledBy: "enable-module-command" },
  arguments: [string("name")],
  handler: moduleUnloadHandler,
};

/** `MODULE` */
export const module: CommandSpec = {
  name: "module",
  summary: "Inspects the built-in modules.",
  since: "4.0.0",
  group: "server",
  complexity: "Varies by subcommand",
  arity: -2,
  flags: [],
  traits: { scope: "node" },
  subcommands: [
    helpSpec("5.0.0", "server"),
    moduleList,
    moduleLoad,
    moduleLoadex,
    moduleUnload,
  ],
};

function moduleLoadHandler(call: Call): void {
  call.reply.error(
    "ERR Error loading the extension. AiKv does not load modules.",
  );
}

function moduleUnloadHandler(call: Call): void {
  const name = call.argText(2);
  const isBuiltIn = BUILT_IN_MODULES.some((module) => module.name === name);
  call.reply.error(
    `ERR Error unloading module: ${
      isBuiltIn
        ? "the module exports one or more module-side data types, can't unload"
        : "no such module with that name"
    }`,
  );
}
