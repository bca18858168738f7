/** Commands that scripts call. */

import { Client } from "../../framework/client.ts";
import { type CommandEntry, FLAG_BITS } from "../../framework/entries.ts";
import { type Core, LANE_READS, LANE_WRITES } from "../../core/mod.ts";
import type { Audience } from "../../effects/mod.ts";
import { type InterruptAction, type ScriptHost, spend } from "../mod.ts";
import { OUT_OF_MEMORY } from "../../framework/errors.ts";
import { SCRIPTING_OPTIONS } from "../options.ts";
import { ScriptTrial } from "./script_trial.ts";
import {
  SCRIPT_LOCKED,
  SCRIPT_SPANS,
} from "../../server/execution/admission_rule.ts";
import type { ScriptRights } from "../../server/execution/admission_rule.ts";
import { silentPort } from "../../server/execution/silent_port.ts";
import type { Server } from "../../server/server.ts";
import { REPLAYED_SCRIPT, SCRIPT } from "../../framework/context.ts";

const WRITE = FLAG_BITS.write;

/** Rights of a script, and its doings. */
export interface ScriptState extends ScriptRights {
  /** The client whose command runs the script. */
  readonly caller: Client;
  db: number;
  hasWritten: boolean;
  mayEscape: boolean;
  /** Those that are told of changes that the script makes. */
  audience: Audience | "nobody";
  protocol: 2 | 3;
}

/** Runs commands for the script that runs. */
export class ScriptCaller implements ScriptHost {
  readonly core: Core;
  /** Where the replies go that scripts get. */
  readonly output: number;
  readonly client: Client;
  /** Asked by the script from time to time. */
  interrupt: (isYieldable: boolean) => InterruptAction = () => "continue";
  state: ScriptState;
  /** Why the script is to be rolled back and run again, if it is. */
  escape: string | undefined = undefined;
  readonly #server: Server;
  readonly #trial: ScriptTrial;
  #isTrial = false;
  #mode = 0;
  /** By kernel: calls of the script that runs, and of those before that are not settled. */
  readonly #kernelCalls: Int32Array;
  readonly #unsettled: Float64Array;
  /** 1 for the kernels of commands that write; known when a script begins. */
  #isWriting: Uint8Array | undefined = undefined;
  /** The kernels that the running script has called: the first `#calledCount`. */
  readonly #called: Uint8Array;
  #calledCount = 0;
  #kernelMicroseconds = 0.3;

  constructor(server: Server) {
    this.#server = server;
    this.#trial = new ScriptTrial(server);
    this.core = server.core;
    this.#kernelCalls = new Int32Array(server.core.kernelsEnd);
    this.#called = new Uint8Array(server.core.kernelsEnd);
    this.#unsettled = new Float64Array(server.core.kernelsEnd);
    this.output = server.core.x.outputNew();
    if (this.output === 0) throw new Error("out of memory for scripts");
    // The caller selects the output for the replies.
    const port = { ...silentPort(server.core), selectOutput: () => {} };
    this.client = new Client(0, "?:0", "?:0", false, 0, port);
    this.state = {
      caller: this.client,
      isReplay: false,
      isReadOnly: false,
      allowsOom: false,
      isOutOfMemory: false,
      hasWritten: false,
      db: 0,
      crossesSlots: false,
      slot: -1,
      mayEscape: false,
      audience: "both",
      protocol: 2,
    };
  }

  /** A script begins. */
  begin(state: ScriptState): void {
    const { caller } = state;
    const { client } = this;
    this.state = state;
    this.escape = undefined;
    this.#isWriting ??= writingKernels(this.#server);
    client.context = state.isReplay ? REPLAYED_SCRIPT : SCRIPT;
    client.user = caller.user;
    client.db = caller.db;
    client.isAuthenticated = caller.isAuthenticated;
    client.inMulti = caller.inMulti;
    client.isNoTouch = caller.isNoTouch;
    client.isTls = caller.isTls;
    // Such as the fieldsets that the script before has prepared.
    client.resetAttachments();
  }

  /** The script may have to begin again: `takeBack` forgets what it has done until then. */
  beginTrial(): void {
    this.#isTrial = true;
    this.#trial.begin();
  }

  takeBack(): void {
    this.#isTrial = false;
    this.#kernelCalls.fill(0);
    this.#calledCount = 0;
    this.client.commandsProcessed = 0;
    this.#trial.takeBack();
    this.#server.executor.accounting.begin();
  }

  /**
   * Makes the core ready for the script's commands: when it begins, and when it goes on.
   *
   * @returns the address of the pairs of the script's frame
   */
  enter(): number {
    this.#mode = this.#laneMode();
    return this.core.x.scriptEnter(
      this.output,
      this.state.protocol,
      this.client.db,
      this.#mode,
    );
  }

  /** The script has ended, or is suspended: back to the frame and the output below. */
  leave(output: number, protocol: number): void {
    const { x } = this.core;
    x.scriptLeave(this.output, output, protocol);
    if (this.#server.cluster !== undefined) x.laneOnlySlot(-1);
    this.#keepCalls();
    // They count as commands of the one who runs the script.
    const { caller } = this.state;
    caller.commandsProcessed += this.client.commandsProcessed;
    caller.scriptCommands += this.client.commandsProcessed;
    this.client.commandsProcessed = 0;
    this.#isTrial = false;
  }

  #openLane(): void {
    this.#mode = this.#laneMode();
    this.core.x.laneMode(this.client.db, this.#mode);
  }

  /** The mode of the fast lane for the script; in a cluster it is told of the slot. */
  #laneMode(): number {
    const { state } = this;
    let mode = this.#server.lane.modeForScript(state.caller);
    if (state.isReadOnly) mode &= ~LANE_WRITES;
    if (state.audience !== "both") mode = 0;
    if (this.#server.cluster !== undefined) {
      const { crossesSlots, slot } = state;
      if (!crossesSlots && slot < 0) mode = 0;
      this.core.x.laneOnlySlot(crossesSlots ? -1 : slot);
    }
    return mode;
  }

  ran(kernel: number): void {
    if (this.#kernelCalls[kernel]++ === 0) {
      this.#called[this.#calledCount++] = kernel;
    }
    if (this.#isWriting![kernel] === 1) this.state.hasWritten = true;
  }

  took(microseconds: number): void {
    this.#kernelMicroseconds = microseconds;
  }

  #keepCalls(): void {
    const calls = this.#kernelCalls;
    while (this.#calledCount > 0) {
      const kernel = this.#called[--this.#calledCount];
      this.#unsettled[kernel] += calls[kernel];
      this.client.commandsProcessed += calls[kernel];
      calls[kernel] = 0;
    }
  }

  /**
   * Counts what kernels have run for scripts that have ended. To do so after each script
   * costs as much as some of its commands, so it is done before anybody looks.
   */
  settle(): void {
    // Figures may be taken back to those from before the script.
    if (this.#isTrial) return;
    const { lane, commandStats, stats } = this.#server;
    for (let kernel = 1; kernel < this.#unsettled.length; kernel++) {
      const count = this.#unsettled[kernel];
      if (count === 0) continue;
      this.#unsettled[kernel] = 0;
      const microseconds = count * this.#kernelMicroseconds;
      commandStats.record(lane.idOf(kernel), count, microseconds);
      stats.commandsProcessed += count;
      stats.laneCommands += count;
    }
  }

  command(id: number): string | undefined {
    const entry = this.#entry(id);
    if (this.#isTrial && entry !== undefined) this.#trial.note(entry.id);
    const refusal = this.#refusal(entry);
    if (refusal !== undefined) {
      if (this.#escapes(refusal)) return refusal;
      this.#server.executor.accounting.noteRejected(entry, refusal);
      return refusal;
    }
    const { state, client } = this;
    const { flagBits } = entry!;
    // The script's slot is known now, if it was not before.
    if ((this.#mode & (LANE_READS | LANE_WRITES)) === 0 && state.slot >= 0) {
      this.#openLane();
    }
    if ((flagBits & WRITE) !== 0) state.hasWritten = true;
    const { executor, tracking } = this.#server;
    const { db } = client;
    if (state.audience === "both") executor.execute(client, entry!);
    else this.#executeFor(state.audience, entry!);
    if (tracking.isActive) tracking.remember(state.caller, entry!);
    if (client.db !== db) {
      state.db = client.db;
      this.core.x.laneMode(client.db, this.#mode);
    }
    return undefined;
  }

  #executeFor(audience: Audience | "nobody", entry: CommandEntry): void {
    const { effects, executor } = this.#server;
    effects.hasLocalWrites ||= audience !== "replicas" &&
      (entry.flagBits & WRITE) !== 0;
    effects.limit(audience, () => executor.execute(this.client, entry));
  }

  /** Whether a refusal ends the script, which is then run again in another way. */
  #escapes(refusal: string): boolean {
    const isEscape = refusal === SCRIPT_SPANS || refusal === SCRIPT_LOCKED;
    if (!isEscape || !this.state.mayEscape) return false;
    this.escapeFor(refusal);
    return true;
  }

  /** Ends the script as soon as it asks whether it may go on. */
  escapeFor(reason: string): void {
    this.escape = reason;
    spend(Infinity);
  }

  /** The command in the frame; undefined if there is none. */
  #entry(found: number): CommandEntry | undefined {
    const id = found < 0 ? this.#server.renamed.forScript() : found;
    if (id < 0) return undefined;
    const entry = this.#server.table.entries[id];
    const isIncomplete = entry.subcommands.length > 0 &&
      this.core.x.frameCount() > 1;
    return isIncomplete ? undefined : entry;
  }

  #refusal(entry: CommandEntry | undefined): string | undefined {
    if (entry === undefined) {
      return "ERR Unknown Redis command called from script";
    }
    const { state } = this;
    return this.escape ??
      this.#server.admission.forScript(state.caller, entry, state) ??
      (this.#lacksMemoryFor(entry) ? OUT_OF_MEMORY : undefined);
  }

  /** Whether a write must fail because the script is over its limit. Only one that can be rolled back has a limit. */
  #lacksMemoryFor({ flagBits }: CommandEntry): boolean {
    const { config } = this.#server;
    return (flagBits & WRITE) !== 0 &&
      this.core.x.scriptIsOverLimit() !== 0 &&
      !this.state.isReplay &&
      config.of(SCRIPTING_OPTIONS).values.luaTransactional;
  }

  mayRun(): boolean | undefined {
    const entry = this.#entry(this.core.x.nameFind());
    return entry && this.#server.access.findDenial(
      this.state.caller.user,
      entry,
      0,
      this.client.db,
    ) === undefined;
  }

  setProtocol(version: 2 | 3): void {
    this.state.protocol = version;
    this.core.x.replySetProtocol(version);
  }

  setPropagation(toLog: boolean, toReplicas: boolean): void {
    if (toLog) this.state.audience = toReplicas ? "both" : "log";
    else this.state.audience = toReplicas ? "replicas" : "nobody";
    this.#openLane();
  }
}

/** By number: 1 if the kernel's command writes. */
function writingKernels({ core, lane, table }: Server): Uint8Array {
  const { entries } = table;
  return Uint8Array.from({ length: core.kernelsEnd }, (_, kernel) => {
    const entry = entries[lane.idOf(kernel)];
    return entry !== undefined && (entry.flagBits & WRITE) !== 0 ? 1 : 0;
  });
}
