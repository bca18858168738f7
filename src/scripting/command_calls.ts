/** Commands that scripts call, with their arguments in the core's current frame. */

import { SCRIPT_DONE, SCRIPT_UNKNOWN } from "../core/mod.ts";
import type { ScriptEnvironment, ScriptHost } from "./context.ts";
import { errorObject, errorText } from "./error_object.ts";
import { spend, type Table } from "./lua/mod.ts";
import type { ReplyReader } from "./reply_to_lua.ts";

/** Of the calls, so many are timed if a kernel runs them; a power of two. */
const TIMED_ONE_IN = 32;

/** Steps of a script that a command and its reply count for. */
const COMMAND_STEPS = 1000;
const REPLY_BYTES_A_STEP = 64;

export class CommandCalls {
  /** The last reply, or why there is none, is an error. */
  isError = false;
  readonly #environment: ScriptEnvironment;
  readonly #reader: ReplyReader;
  #isInCall = false;
  #calls = 0;

  constructor(environment: ScriptEnvironment, reader: ReplyReader) {
    this.#environment = environment;
    this.#reader = reader;
  }

  /** Runs a command of so many arguments; returns its reply as a value of Lua. */
  run(host: ScriptHost, count: number): unknown {
    if (this.#isInCall) throw new Error("redis.call within redis.call");
    const { core } = this.#environment;
    const { x } = core;
    const id = (++this.#calls & TIMED_ONE_IN - 1) === 0
      ? this.#timed(host, count)
      : core.scriptCall(count);
    let problem: string | undefined = undefined;
    if (id < SCRIPT_UNKNOWN) host.ran(SCRIPT_DONE - id);
    else {
      this.#isInCall = true;
      try {
        spend(COMMAND_STEPS);
        problem = host.command(id);
      } finally {
        this.#isInCall = false;
      }
    }
    if (problem !== undefined) return this.#fail(`-${problem}`, true);
    const ptr = x.scriptReply();
    if (ptr === 0) {
      return this.#fail("-OOM out of memory for the reply of a command", false);
    }
    const reader = this.#reader;
    const value = reader.read(ptr);
    const bytes = reader.length(ptr);
    if (bytes >= REPLY_BYTES_A_STEP) spend(bytes / REPLY_BYTES_A_STEP | 0);
    this.isError = reader.isError(ptr);
    return value;
  }

  #fail(text: string, isCounted: boolean): Table {
    this.isError = true;
    return errorObject(errorText(text), isCounted);
  }

  /** A command, of which the host is told what a kernel took for it. */
  #timed(host: ScriptHost, count: number): number {
    const { core, monotonicMs } = this.#environment;
    const startMs = monotonicMs();
    const id = core.scriptCall(count);
    if (id < SCRIPT_UNKNOWN) host.took((monotonicMs() - startMs) * 1000);
    return id;
  }
}
