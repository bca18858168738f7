/** A script that runs for a client: the facts about it, and what it is given. */

import type { Call } from "../../framework/call.ts";
import type { Client } from "../../framework/client.ts";
import type { CommandEntry } from "../../framework/entries.ts";
import {
  argumentArray,
  type ArgumentWriter,
  type CompilingMachine,
  HeapFull,
  type Runnable,
  type ScriptArguments,
} from "../mod.ts";
import type { HeapUse } from "./script_heap.ts";
import type { ScriptRights } from "../../server/execution/admission_rule.ts";

/** Texts for the log and for the script's client when a script is ended. */
export const KILLED = {
  user: {
    log: "Killing a script: a client has asked for it with SCRIPT KILL.",
    error: "Script killed by user with SCRIPT KILL...",
  },
  shutdown: {
    log: "Killing a long-running script: the server is shutting down.",
    error: "Script killed because the server is shutting down",
  },
  deposed: {
    log:
      "Rolling back a script: this node is no longer the master of its shard.",
    error: "Script killed because this node is no longer the master",
  },
  memory: {
    log: "Killing a script: out of memory.",
    error: "not enough memory",
  },
  stuck: {
    log:
      "Killing a long-running script: it is in a function that cannot yield.",
    error: "Script killed because it cannot be interrupted",
  },
} as const;

/** A script that has begun. */
export interface Run {
  readonly script: Runnable;
  readonly client: Client;
  readonly entry: CommandEntry;
  /** Where the reply goes. */
  readonly output: number;
  readonly protocol: number;
  /**
   * Of the monotonic clock, when the script was first asked whether it may go on: most
   * have ended before, and need not know.
   */
  startMs: number | undefined;
  /** Unix time that the script sees all along. */
  readonly nowMs: number;
  /** The same for TIME, once it has been asked for. */
  nowMicroseconds: number | undefined;
  /** Party that has asked for the script's end, if any. */
  killer: keyof typeof KILLED | undefined;
  /** When the memory that it takes was looked at. */
  heapLookMs: number;
  /** When it went on after others had been served; undefined: it is not slow yet. */
  sliceStartMs: number | undefined;
  /** Its command, saved when it is suspended; 0: it is not, or there was no memory. */
  frame: number;
  command: readonly string[];
}

/** A script that a command would run, with what it takes to run it elsewhere. */
export interface FoundScript {
  readonly script: Runnable;
  readonly machine: CompilingMachine;
  /** The machine's writer of command arguments. */
  readonly writer: ArgumentWriter;
  readonly given: ScriptArguments;
  readonly rights: ScriptRights;
  readonly heapUse: HeapUse;
}

/** A script begins for the current command. */
export function newRun(call: Call, script: Runnable): Run {
  const { client, entry, nowMs } = call;
  return {
    script,
    client,
    entry,
    nowMs,
    output: call.x.outputSelected(),
    protocol: client.protocol,
    startMs: undefined,
    heapLookMs: 0,
    nowMicroseconds: undefined,
    killer: undefined,
    sliceStartMs: undefined,
    frame: 0,
    command: NO_WORDS,
  };
}

const NO_WORDS: readonly string[] = [];

/** KEYS and ARGV; undefined if V8's heap has no room for them. */
export function argumentTables(
  { core, argc }: Call,
  { recent }: Runnable,
  keyCount: number,
): ScriptArguments | undefined {
  const first = 3 + keyCount;
  try {
    return {
      keys: argumentArray(core, 3, keyCount, recent.keys),
      args: argumentArray(core, first, argc - first, recent.args),
    };
  } catch (error) {
    if (error instanceof HeapFull) return undefined;
    throw error;
  }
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
