/** The services of the server that scripts may use at any time. */

import type { ScriptEnvironment } from "../mod.ts";
import type { Server } from "../../server/server.ts";
import { SCRIPTING_OPTIONS } from "../options.ts";

const LEVELS = ["debug", "verbose", "notice", "warning"] as const;

export function scriptEnvironment(server: Server): ScriptEnvironment {
  const { core, config, log } = server;
  return {
    core,
    hasDeprecated: config.of(SCRIPTING_OPTIONS).values.luaEnableDeprecatedApi,
    log: (level, text) => log.scripting.log(LEVELS[level], text),
    logLevel: () => LEVELS.findIndex((level) => log.scripting.isOn(level)),
    monotonicMs: () => server.clock.monotonicMs(),
    cpuSeconds: () => {
      const { user, system } = server.process.cpuSeconds();
      return user + system;
    },
    heapUsedBytes: () => server.process.heapUsedBytes(),
  };
}
