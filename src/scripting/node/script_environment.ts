/** The services of the server that scripts may use at any time. */

import type { Clock } from "../../base/interfaces.ts";
import type { ProcessFigures } from "../../framework/services.ts";
import type { Config } from "../../config/mod.ts";
import type { Core } from "../../core/mod.ts";
import type { Logs } from "../../monitoring/log/log.ts";
import type { ScriptEnvironment } from "../mod.ts";

/** Parts of the server behind those services. */
export interface EnvironmentParts {
  readonly core: Core;
  readonly config: Config;
  readonly clock: Clock;
  readonly log: Logs;
  readonly process: ProcessFigures;
}

const LEVELS = ["debug", "verbose", "notice", "warning"] as const;

/** See the top of the file. */
export function scriptEnvironment(parts: EnvironmentParts): ScriptEnvironment {
  const { core, config, log } = parts;
  return {
    core,
    hasDeprecated: config.values.luaEnableDeprecatedApi,
    log: (level, text) => log.scripting.log(LEVELS[level], text),
    logLevel: () => LEVELS.findIndex((level) => log.scripting.isOn(level)),
    monotonicMs: () => parts.clock.monotonicMs(),
    cpuSeconds: () => {
      const { user, system } = parts.process.cpuSeconds();
      return user + system;
    },
    heapUsedBytes: () => parts.process.heapUsedBytes(),
  };
}
