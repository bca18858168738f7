/**
 * A script that would wait for the disk is rolled back, and runs again after the read, so that
 * no other client waits with it (docs/internals/decisions/0064-reads-that-do-not-block.md).
 */

import type { Call } from "../../framework/call.ts";
import type { Server } from "../../server/server.ts";
import { SCRIPTING_OPTIONS } from "../options.ts";
import type { ScriptCaller } from "./script_caller.ts";
import type { Run } from "./script_run.ts";

/** No error, but the reason why such a script is rolled back. */
export const SCRIPT_MISSED = "TRYAGAIN The script has to wait for the disk";

/** A script that has run for longer costs more to repeat than a read does. */
const REPEATED_MS_MAX = 1;

/** Decides whether a fetch may abandon the running script. */
export class ScriptMisses {
  readonly #server: Server;
  readonly #caller: ScriptCaller;
  #run: Run | undefined = undefined;
  #lookups = 0;

  constructor(server: Server, caller: ScriptCaller) {
    this.#server = server;
    this.#caller = caller;
  }

  get isAllowed(): boolean {
    return this.#run !== undefined;
  }

  /** A script begins. Monitors would be told of it twice. */
  begin(call: Call, run: Run): void {
    const { config, core, engine, monitors } = this.#server;
    if (
      !engine.readsDisk || call.context.kind !== "request" ||
      monitors.isActive || !config.of(SCRIPTING_OPTIONS).values.luaTransactional
    ) return;
    this.#run = run;
    this.#lookups = engine.lookups;
    core.isScriptAbandonable = this.#abandon;
  }

  /** False if the script will run again. A line in the log cannot be taken back, so after one it will not. */
  mayLog(): boolean {
    if (this.isAllowed && this.#caller.escape === SCRIPT_MISSED) return false;
    this.end();
    return true;
  }

  /** The script has ended, or can no longer be abandoned. */
  end(): void {
    this.#run = this.#server.core.isScriptAbandonable = undefined;
  }

  readonly #abandon = (): boolean => {
    const { clock, executor } = this.#server;
    const { client, startMs } = this.#run!;
    const caller = this.#caller;
    if (caller.escape !== undefined) return caller.escape === SCRIPT_MISSED;
    const isShort = startMs === undefined ||
      clock.monotonicMs() - startMs < REPEATED_MS_MAX;
    const { abandonment } = executor.invoker;
    if (!isShort || !abandonment.mayRepeat(client, this.#lookups)) return false;
    caller.escapeFor(SCRIPT_MISSED);
    return true;
  };
}
