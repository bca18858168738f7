/** Lua scripts and functions. */

import type { Subsystem } from "../server/server.ts";
import { evalCommand, evalRo, evalsha, evalshaRo } from "./commands/eval.ts";
import { fcall, fcallRo } from "./commands/fcall.ts";
import { functionCommand } from "./commands/function.ts";
import { script } from "./commands/script.ts";
import { FLAG_BITS } from "../framework/entries.ts";
import { Scripting } from "./node/scripting.ts";
import { SCRIPTING_OPTIONS } from "./options.ts";

export const SCRIPTING: Subsystem = {
  commands: [
    evalCommand,
    evalRo,
    evalsha,
    evalshaRo,
    fcall,
    fcallRo,
    functionCommand,
    script,
  ],
  options: [{
    title: "Scripts and functions",
    scope: "cluster",
    options: SCRIPTING_OPTIONS,
  }],
  attach(server): void {
    const scripting = server.scripting = server.provide(new Scripting(server));
    server.admission.add({
      name: "script that takes long",
      phase: "busy",
      concerns: ({ flagBits }) => (flagBits & FLAG_BITS.allow_busy) === 0,
      isInForce: () => scripting.busyText() !== undefined,
      closesLane: "clients",
      client: () => scripting.busyText(),
    });
  },
  delaysShutdown(server): boolean {
    if (server.state.isScriptBusy) server.get(Scripting).giveUp();
    return server.state.isScriptBusy;
  },
};
