/** Commands that run others: EXEC, scripts, functions. */

import type { CachedScript, Libraries, Runnable } from "../../scripting/mod.ts";
import type { Client } from "../client.ts";
import type { CommandEntry } from "../entries.ts";

/** Runs commands on behalf of EXEC, scripts and loaders. */
export interface Executor {
  /** EXEC: why the client may not run the command in the current frame any more. */
  refusalInExec(client: Client, entry: CommandEntry): string | undefined;
  /**
   * Runs the command in the current argument frame for the client, with
   * statistics, effects and error accounting, as part of the outer command.
   */
  executeNested(client: Client, entry: CommandEntry): void;
  /** Ends MULTI without running anything: DISCARD, RESET, a client that goes. */
  discardTransaction(client: Client): void;
}

/** The script that runs, or has been suspended because it takes long. */
export interface RunningScript {
  /** The script's SHA-1, or the function's name. */
  readonly name: string;
  readonly isEval: boolean;
  /** The command that runs it. Byte strings. */
  command(): readonly string[];
  durationMs(): number;
}

/** Scripts and functions. Errors are texts with their code. */
export interface ScriptControl<Call> {
  readonly libraries: Libraries;
  /** Present while other clients are served although a script has not ended. */
  readonly running: RunningScript | undefined;
  /** The cached script whose name is the 40 bytes at an address. */
  find(ptr: number): CachedScript | undefined;
  /**
   * The script of a text, compiled and cached; an error if it is wrong. Only if
   * it is to last, it stays until all are forgotten.
   */
  load(ptr: number, length: number, isLasting: boolean): Runnable | string;
  /** Unix time as the running script sees it, which is the same all along. */
  readonly nowMicroseconds: number;
  /** Forgets all scripts. */
  flushScripts(): void;
  /**
   * Runs a script of the current command, which has that many keys, and replies
   * for it, at once or later.
   */
  run(
    call: Call,
    script: Runnable,
    keyCount: number,
    isReadOnly: boolean,
  ): void;
  /** Monitors hear of a script before they hear of what it calls. */
  feedMonitors(call: Call): void;
  /**
   * Where the current command has been suspended by a script: what is to be done
   * when that has ended, with the current arguments.
   */
  whenDone(rest: () => void): void;
  /** Ends the suspended script; an error if it cannot. */
  kill(isEval: boolean): string | undefined;
  /** The error while a script is suspended. */
  busyText(): string | undefined;
  /** Makes a library of its code. */
  loadLibrary(
    code: Uint8Array<ArrayBuffer>,
    isReplacing: boolean,
  ): { readonly name: string } | { readonly error: string };
  /** All libraries as FUNCTION DUMP gives them. */
  dump(): Uint8Array;
  /** Takes the libraries of a dump; an error if it cannot. */
  restore(
    payload: Uint8Array<ArrayBuffer>,
    policy: "append" | "replace" | "flush",
  ): string | undefined;
  readonly figures: ScriptFigures;
}

/** For INFO and MEMORY STATS. Bytes are about. */
export interface ScriptFigures {
  readonly scripts: number;
  readonly libraries: number;
  readonly functions: number;
  /** Of the interpreters. */
  readonly evalMachineBytes: number;
  readonly functionMachineBytes: number;
  /** Of scripts and libraries. */
  readonly scriptBytes: number;
  readonly libraryBytes: number;
}
