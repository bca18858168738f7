import { LOG_SUBSYSTEMS } from "../../src/config/mod.ts";
import type { Log } from "../../src/monitoring/log/log.ts";

/** A log that passes on its messages, whatever their level and subsystem. */
export function collectingLog(note: (message: string) => void): Log {
  const log = {
    isOn: () => true,
    log: (_level: string, message: string) => note(message),
    debug: note,
    verbose: note,
    notice: note,
    warning: note,
    reopen: () => {},
    close: () => {},
  };
  const subsystems = LOG_SUBSYSTEMS.map((name) => [name, log]);
  return { ...log, ...Object.fromEntries(subsystems) } as unknown as Log;
}
