/** The services of the server that scripts may use at any time. */

import type { ScriptEnvironment } from "../mod.ts";
import type { Server } from "../../server/server.ts";
import { SCRIPTING_OPTIONS } from "../options.ts";

const LEVELS = ["debug", "verbose", "notice", "warning"] as const;

/** @param mayLog asked before each line of `redis.log` */
export function scriptEnvironment(
  server: Server,
  mayLog: () => boolean,
): ScriptEnvironment {
  const { core, config, log } = server;
  return {
    core,
    hasDeprecated: config.of(SCRIPTING_OPTIONS).values.luaEnableDeprecatedApi,
    log: (level, text) => {
      if (log.scripting.isOn(LEVELS[level]) && mayLog()) {
        log.scripting.log(LEVELS[level], text);
      }
    },
    logLevel: () => LEVELS.findIndex((level) => log.scripting.isOn(level)),
    monotonicMs: () => server.clock.monotonicMs(),
    cpuSeconds: () => {
      const { user, system } = server.process.cpuSeconds();
      return user + system;
    },
    heapUsedBytes: () => server.process.heapUsedBytes(),
  };
}
