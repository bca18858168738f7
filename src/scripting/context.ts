/** The parts of the server that a running script uses. */

import type { Core } from "../core/mod.ts";
import type { ArgumentWriter } from "./arguments.ts";
import type { InterruptAction } from "./lua/mod.ts";
import type { ReplyReader } from "./reply_to_lua.ts";

/** Dependencies that machines share. */
export interface MachineParts {
  readonly environment: ScriptEnvironment;
  readonly writer: ArgumentWriter;
  readonly reader: ReplyReader;
}

/** A script's call of a command. */
export interface CallSite {
  /** It is `redis.call`, which raises errors. */
  readonly isRaising: boolean;
  /** The script ignores the reply, and could not catch an error. */
  readonly isResultIgnored: boolean;
  /** The script can be suspended in it. */
  readonly canWait: boolean;
  /** The call's chunk and line, as errors name them. */
  place(): string;
}

/**
 * The fate of a call: `command` runs it now, the script passes it without a reply, or
 * the script is suspended and makes the call again when it is resumed.
 */
export type Relay = "here" | "passed" | "awaited";

/** Error texts begin with their code. */
export interface ScriptHost {
  readonly core: Core;
  /**
   * Runs the command in the current argument frame, of which `scriptCall` said
   * what it is, and leaves its reply in the script's output; if it may not be
   * run, the error, which has been counted.
   */
  command(id: number): string | undefined;
  /** Present if other nodes run commands. It is asked first, with `count` arguments in the frame. */
  relay?(count: number, site: CallSite): Relay;
  /** A kernel has run a command instead. */
  ran(kernel: number): void;
  /** Reports the duration of a kernel that was timed. */
  took(microseconds: number): void;
  /** Whether the user may run the command in the current frame; undefined: there is no such command. */
  mayRun(): boolean | undefined;
  /** `redis.setresp` */
  setProtocol(version: 2 | 3): void;
  /** `redis.set_repl`: who is told from now on of what commands change. */
  setPropagation(toLog: boolean, toReplicas: boolean): void;
  /** Asked from time to time while a script runs. */
  interrupt(isYieldable: boolean): InterruptAction;
}

/** Services that scripts may use at any time. */
export interface ScriptEnvironment {
  readonly core: Core;
  /** Level 0 (debug) to 3 (warning). */
  log(level: number, text: string): void;
  /** The level of the log. */
  logLevel(): number;
  monotonicMs(): number;
  /** Processor time that the server has used. */
  cpuSeconds(): number;
  /** Bytes in V8's heap, where the values of scripts are, too. */
  heapUsedBytes(): number;
  /** `lua-enable-deprecated-api` */
  readonly hasDeprecated: boolean;
}
