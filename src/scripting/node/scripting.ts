/**
 * Scripts and functions where they meet clients: running them, taking back what
 * one that fails has done, and serving others while one takes long.
 */

import {
  BUSY_SLICE_MS,
  SCRIPT_HEAP_LOOK_MS,
  SCRIPT_STUCK_MS_MAX,
} from "../../base/limits.ts";
import type { Call } from "../../framework/call.ts";
import type { CommandEntry } from "../../framework/entries.ts";
import type { ScriptRunner } from "../../framework/services.ts";
import {
  ALLOW_CROSS_SLOT,
  ALLOW_OOM,
  ArgumentWriter,
  type CachedScript,
  COMPATIBLE,
  type InterruptAction,
  type MachineParts,
  NO_WRITES,
  type Outcome,
  type Program,
  ReplyReader,
  type Runnable,
  type ScriptArguments,
  ScriptCache,
  scriptHeader,
  ScriptMachine,
  setHeapGauge,
  spend,
} from "../mod.ts";
import { LibraryStore } from "./library_store.ts";
import { ScriptCaller, type ScriptState } from "./script_caller.ts";
import {
  replyScriptError,
  ResultWriter,
  startRefusal,
} from "./script_reply.ts";
import {
  argumentTables,
  type FoundScript,
  KILLED,
  newRun,
  type Run,
  type RunningScript,
} from "./script_run.ts";
import { scriptEnvironment } from "./script_environment.ts";
import { flagsOfScript } from "./script_flags.ts";
import { HeapUse, ScriptHeap } from "./script_heap.ts";
import { SCRIPT_MISSED, ScriptMisses } from "./script_misses.ts";
import { ScriptTimes } from "./script_times.ts";
import { ScriptUndo } from "./script_undo.ts";
import { Suspension } from "../../server/execution/suspension.ts";
import type { ScriptNaming } from "../../framework/traits.ts";
import { applyReplyMode } from "../../server/execution/reply_mode.ts";
import type { Server } from "../../server/server.ts";
import { SCRIPTING_OPTIONS } from "../options.ts";

const DIGEST_DIGITS = 40;
const NOT_BUSY = "NOTBUSY No scripts in execution right now.";
const UNKILLABLE =
  "UNKILLABLE Sorry the script already executed write commands against the dataset. You can either wait the script termination or kill the server in a hard way using the SHUTDOWN NOSAVE command.";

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

/** Scripts and functions. Errors are texts with their code. */
export class Scripting implements ScriptRunner {
  readonly libraries: LibraryStore;
  readonly times: ScriptTimes;
  readonly #server: Server;
  readonly #machineParts: MachineParts;
  readonly #caller: ScriptCaller;
  readonly #undo: ScriptUndo;
  readonly #misses: ScriptMisses;
  readonly #writer: ArgumentWriter;
  readonly #heap: ScriptHeap;
  #results: ResultWriter | undefined = undefined;
  #machine: ScriptMachine | undefined = undefined;
  #scripts: ScriptCache | undefined = undefined;
  #run: Run | undefined = undefined;
  #found: FoundScript[] | undefined = undefined;
  #suspension: Suspension | undefined = undefined;
  readonly #heapGauge = Scripting.#gaugeOf(new WeakRef(this));

  constructor(server: Server) {
    this.#server = server;
    const { core } = server;
    this.times = new ScriptTimes((naming) => this.#named(naming));
    this.#writer = new ArgumentWriter(core);
    this.#machineParts = {
      environment: scriptEnvironment(server, () => this.#misses.mayLog()),
      writer: this.#writer,
      reader: new ReplyReader(core),
    };
    this.libraries = new LibraryStore(core, this.#machineParts);
    this.#caller = new ScriptCaller(server);
    this.#caller.interrupt = (isYieldable) => this.#interrupt(isYieldable);
    this.#undo = new ScriptUndo(server);
    this.#misses = new ScriptMisses(server, this.#caller);
    this.#heap = new ScriptHeap(
      server.process,
      server.heapRoom,
      server.transient,
    );
    setHeapGauge(this.#heapGauge);
  }

  /** The meter is the process's, and must not keep a server that has ended. */
  static #gaugeOf(scripting: WeakRef<Scripting>): (bytes: number) => number {
    return (wantedBytes) => {
      const alive = scripting.deref();
      return alive === undefined ? Infinity : alive.#heapRoom(wantedBytes);
    };
  }

  /** Made when first needed: many servers run no scripts. */
  get #evalScripts(): ScriptCache {
    this.#machine ??= new ScriptMachine(this.#machineParts);
    return this.#scripts ??= new ScriptCache(this.#server.core, this.#machine);
  }

  /** Counts the commands of scripts that have not been counted. */
  settle(): void {
    this.#caller.settle();
  }

  // ----------------------------------------------------------------- scripts

  /** The cached script whose name is the 40 bytes at an address. */
  find(ptr: number): CachedScript | undefined {
    return this.#scripts?.find(ptr);
  }

  /**
   * The script of a text, checked and cached; an error if it is wrong. Only if
   * it is to last, it stays until all are forgotten.
   */
  load(ptr: number, length: number, isLasting: boolean): CachedScript | string {
    const scripts = this.#evalScripts;
    const { count } = scripts;
    const script = scripts.load(ptr, length, isLasting);
    if (scripts.count > count && typeof script !== "string") {
      this.#server.events.emit("scriptCached", script.text);
    }
    this.#server.stats.evictedScripts += scripts.makeRoom();
    return script;
  }

  /** Forgets all scripts. */
  flushScripts(): void {
    this.#scripts?.release();
    this.#machine = undefined;
    this.#scripts = undefined;
    this.#server.events.emit("scriptsFlushed");
  }

  flagsOf(entry: CommandEntry): number {
    return flagsOfScript(entry, this.#declaredFlags(entry));
  }

  #declaredFlags({ traits }: CommandEntry): number | undefined {
    const { core } = this.#server;
    if (traits.script !== "text") return this.#named(traits.script!)?.flags;
    const header = scriptHeader(
      core.view(core.x.argPtr(1), core.x.argLength(1)),
    );
    return "error" in header ? undefined : header.flags;
  }

  /** The script or function that the command in the current frame names, if there is one. */
  #named(naming: ScriptNaming): CachedScript | Runnable | undefined {
    const { core } = this.#server;
    const ptr = core.argPtr(1) >>> 0;
    const length = core.argLength(1) >>> 0;
    if (naming === "text") return this.#scripts?.findRecent(ptr, length);
    if (naming === "function") {
      return this.libraries.findAt(core.u8, ptr, length);
    }
    return length === DIGEST_DIGITS ? this.find(ptr) : undefined;
  }

  // ----------------------------------------------------------------- running

  /** Monitors hear of a script before they hear of what it calls. */
  feedMonitors(call: Call): void {
    const { monitors } = this.#server;
    if (monitors.isActive) monitors.feed(call.client);
  }

  /**
   * Runs a script of the current command, which has that many keys, and replies
   * for it, at once or later.
   */
  run(
    call: Call,
    script: Runnable,
    keyCount: number,
    isReadOnly: boolean,
  ): void {
    const { config, memoryCheck } = this.#server;
    const refusal = call.isReplay ? undefined : startRefusal(
      script,
      isReadOnly,
      config.values.clusterEnabled,
      memoryCheck.isOutOfMemory,
    );
    if (refusal !== undefined) return call.reply.error(refusal);
    if (this.#found !== undefined) {
      return this.#find(call, script, keyCount, isReadOnly);
    }
    const { x } = call;
    this.times.begin(script);
    this.#results ??= new ResultWriter(call, this.#server.executor.invoker);
    const run = newRun(call, script);
    this.#caller.begin(this.#rightsOf(call, script, isReadOnly));
    this.#heap.use.reset();
    const given = argumentTables(call, script, keyCount);
    if (given === undefined) return call.reply.error("ERR not enough memory");
    const program = this.#programOf(script);
    const mayRepeat = program !== undefined || this.#caller.state.mayEscape;
    if (x.scriptBegin(this.#undo.begin(mayRepeat)) === 0) {
      this.#undo.end(true);
      return call.reply.error("ERR commands are nested too deeply");
    }
    this.#run = run;
    this.#misses.begin(call, run);
    this.#heap.use.isBounded = !call.isReplay;
    setHeapGauge(this.#heapGauge);
    this.#enter();
    const outcome = program === undefined
      ? this.#interpret(call, script, given)
      : this.#runProgram(call, run, program, given, keyCount, isReadOnly);
    this.times.end(run.startMs !== undefined);
    this.#leave(call, run, outcome, run.output);
  }

  /** Calls `run`, whose command finds a script, and returns that instead of running it. */
  intercept(run: () => void): FoundScript | undefined {
    const found: FoundScript[] = this.#found = [];
    try {
      run();
    } finally {
      this.#found = undefined;
    }
    return found[0];
  }

  #find(
    call: Call,
    script: Runnable,
    keyCount: number,
    isReadOnly: boolean,
  ): void {
    const heapUse = new HeapUse();
    const given = this.metered(
      heapUse,
      () => argumentTables(call, script, keyCount),
    );
    if (given === undefined) return call.reply.error("ERR not enough memory");
    heapUse.isBounded = true;
    const [machine, writer] = [this.#machineOf(script), this.#writer];
    const rights = this.#rightsOf(call, script, isReadOnly);
    this.#found!.push({ script, machine, writer, given, rights, heapUse });
  }

  /** Calls `work`, whose allocations are those of a script that runs elsewhere. */
  metered<Value>(use: HeapUse, work: () => Value): Value {
    const own = this.#heap.use;
    this.#heap.use = use;
    setHeapGauge(this.#heapGauge);
    try {
      return work();
    } finally {
      this.#heap.use = own;
    }
  }

  /** Within `metered`: whether that script holds more memory than it may. */
  get isOverBudget(): boolean {
    return this.#heap.roomBytes(0) < 0;
  }

  /**
   * Runs a script as JavaScript, or, if it does not get through, in the interpreter.
   * No function is made on the way: it would cost as much as a small script.
   */
  #runProgram(
    call: Call,
    run: Run,
    program: Program,
    given: ScriptArguments,
    keyCount: number,
    isReadOnly: boolean,
  ): Outcome {
    const { script } = run;
    this.#caller.beginTrial();
    const machine = this.#machineOf(script);
    const isDone = machine.runProgram(this.#caller, program, given);
    call.endNested();
    if (isDone || this.#caller.escape !== undefined) return "done";
    script.translation!.noteBail();
    const rest = this.#beginAgain(call, run, keyCount, isReadOnly) ?? given;
    return this.#interpret(call, script, rest);
  }

  #interpret(call: Call, script: Runnable, given: ScriptArguments): Outcome {
    // A function may change variables of its library, which no rollback restores.
    if (!script.isEval) this.#misses.end();
    if (this.#misses.isAllowed) this.#caller.beginTrial();
    return call.nested(() =>
      this.#machineOf(script).interpret(this.#caller, script, given)
    );
  }

  /** The script as JavaScript, if it is to run so. Monitors would be told of it twice. */
  #programOf(script: Runnable): Program | undefined {
    const { config, monitors } = this.#server;
    const mode = config.of(SCRIPTING_OPTIONS).values.luaCompile;
    return mode === "no" || monitors.isActive
      ? undefined
      : this.#machineOf(script).programOf(script, mode === "always");
  }

  #rightsOf(
    { client, isReplay, canBlock }: Call,
    { flags }: Runnable,
    isReadOnly: boolean,
  ): ScriptState {
    const { cluster, memoryCheck } = this.#server;
    const isCompatible = (flags & COMPATIBLE) !== 0;
    return {
      caller: client,
      isReplay,
      isReadOnly: isReadOnly || (!isCompatible && (flags & NO_WRITES) !== 0),
      allowsOom: !isCompatible && (flags & ALLOW_OOM) !== 0,
      isOutOfMemory: memoryCheck.isOutOfMemory,
      hasWritten: false,
      db: client.db,
      crossesSlots: (flags & (COMPATIBLE | ALLOW_CROSS_SLOT)) !== 0 ||
        cluster?.routing.crossesSlots(client) === true,
      slot: cluster?.routing.slot ?? -1,
      mayEscape: canBlock && !isReplay &&
        cluster?.forwarding.isAlone === false,
      audience: "both",
      protocol: 2,
    };
  }

  /**
   * Undoes what a script has done so far, and gives its arguments again, which it may
   * have changed. Undefined if there is no memory for that: then it is to end soon.
   */
  #beginAgain(
    call: Call,
    run: Run,
    keyCount: number,
    isReadOnly: boolean,
  ): ScriptArguments | undefined {
    const { x } = call;
    this.#caller.takeBack();
    this.#undo.takeBack();
    x.scriptMark(this.#undo.begin(this.#caller.state.mayEscape));
    x.framePop();
    // Commands of the script have made the call theirs.
    call.become(run.client, run.entry);
    this.#caller.begin(this.#rightsOf(call, run.script, isReadOnly));
    const given = argumentTables(call, run.script, keyCount);
    x.framePush();
    this.#enter();
    if (given === undefined) {
      run.killer ??= "memory";
      spend(Infinity);
    }
    return given;
  }

  /** It is there, since the script is. */
  #machineOf({ isEval }: Runnable) {
    return isEval ? this.#machine! : this.libraries.machine!;
  }

  #enter(): void {
    this.#writer.begin(this.#caller.enter());
  }

  /** Lua has returned: the script has ended, or gives way. The script's frame is the current one. */
  #leave(call: Call, run: Run, outcome: Outcome, output: number): void {
    this.#misses.end();
    if (this.#caller.escape === SCRIPT_MISSED) this.#caller.takeBack();
    this.#caller.leave(output, run.protocol);
    // While the script was suspended it was the call of others.
    call.become(run.client, run.entry);
    if (outcome === "suspended") this.#suspend(run);
    else this.#end(call, run);
  }

  #end(call: Call, run: Run): void {
    const { script } = run;
    const machine = this.#machineOf(script);
    const { state, escape } = this.#caller;
    this.#writer.end();
    this.#run = undefined;
    this.#heap.use.isBounded = false;
    this.#server.state.isScriptBusy = false;
    if (escape !== undefined) {
      this.#undo.takeBack();
      if (escape === SCRIPT_MISSED) {
        const { abandonment } = this.#server.executor.invoker;
        return abandonment.postpone(run.client, run.entry);
      }
      return this.#server.cluster!.forwarding.takeEscaped(
        run.client,
        run.entry,
        escape,
      );
    }
    const { isError, result } = machine;
    this.#undo.end(
      !isError && this.#results!.write(result, state.protocol, this.#mayKill()),
    );
    if (run.sliceStartMs !== undefined) this.#server.updateAdmission();
    const isKilled = run.killer !== undefined;
    if (isError) replyScriptError(call.reply, script, result, isKilled);
  }

  // -------------------------------------------------------------- slow scripts

  get nowMicroseconds(): number {
    // A script of a cross-shard transaction is not this node's one running script.
    if (this.#run === undefined) return this.#server.wallMicroseconds();
    return this.#run.nowMicroseconds ??= this.#server.wallMicroseconds();
  }

  /** Present while other clients are served although a script has not ended. */
  get running(): RunningScript | undefined {
    const run = this.#run;
    if (run === undefined) return undefined;
    return {
      name: run.script.name,
      isEval: run.script.isEval,
      command: () => run.command,
      durationMs: () =>
        Math.floor(this.#server.clock.monotonicMs() - run.startMs!),
    };
  }

  /** The error while a script is suspended. */
  busyText(): string | undefined {
    const run = this.#run;
    if (run?.sliceStartMs === undefined) return undefined;
    const command = run.script.isEval ? "SCRIPT KILL" : "FUNCTION KILL";
    return `BUSY Redis is busy running a script. You can only call ${command} or SHUTDOWN NOSAVE.`;
  }

  /** Ends the suspended script; an error if it cannot. */
  kill(isEval: boolean): string | undefined {
    const run = this.#run;
    if (run === undefined) return NOT_BUSY;
    if (!this.#mayKill()) return UNKILLABLE;
    if (run.script.isEval !== isEval) return this.busyText();
    run.killer = "user";
    return undefined;
  }

  /** Whether a script that ends now leaves nothing half done. */
  #mayKill(): boolean {
    return this.#undo.isTransactional || !this.#caller.state.hasWritten;
  }

  /** The server is to end: a slow script ends first, at once if that does no harm. */
  giveUp(): void {
    if (this.#run !== undefined && this.#mayKill()) {
      this.#run.killer ??= "shutdown";
    }
  }

  /** Another node leads the shard: no reply to the suspended script could be relied on. */
  depose(): void {
    if (this.#run === undefined) return;
    if (this.#mayKill()) this.#run.killer ??= "deposed";
    this.#run.client.port.close();
  }

  #interrupt(isYieldable: boolean): InterruptAction {
    const run = this.#run!;
    if (this.#caller.escape !== undefined) {
      return { error: this.#caller.escape };
    }
    const nowMs = this.#server.clock.monotonicMs();
    if (run.startMs === undefined) run.startMs = run.heapLookMs = nowMs;
    if (nowMs - run.heapLookMs >= SCRIPT_HEAP_LOOK_MS) {
      run.heapLookMs = nowMs;
      this.#heapRoom(0);
    }
    if (run.killer !== undefined) return this.#killed(run.killer);
    if (run.sliceStartMs === undefined) {
      const threshold =
        this.#server.config.of(SCRIPTING_OPTIONS).values.busyReplyThreshold;
      const elapsedMs = nowMs - run.startMs;
      if (threshold === 0 || elapsedMs < threshold) return "continue";
      if (!isYieldable) return this.#endIfStuck(run, elapsedMs - threshold);
      const { name, isEval } = run.script;
      this.#server.log.scripting.warning(
        `Slow script detected: ${name} has been running for ${
          Math.floor(elapsedMs)
        } ms. To stop it, use ${isEval ? "SCRIPT KILL" : "FUNCTION KILL"}.`,
      );
      run.sliceStartMs = nowMs;
      this.#server.state.isScriptBusy = true;
      return "yield";
    }
    const sliceMs = nowMs - run.sliceStartMs;
    if (sliceMs < BUSY_SLICE_MS) return "continue";
    return isYieldable ? "yield" : this.#endIfStuck(run, sliceMs);
  }

  /** Nobody can kill a script while it does not give way, so it is not to go on for ever. */
  #endIfStuck(run: Run, overdueMs: number): InterruptAction {
    if (overdueMs < SCRIPT_STUCK_MS_MAX) return "continue";
    run.killer = "stuck";
    return this.#killed(run.killer);
  }

  #killed(killer: keyof typeof KILLED): InterruptAction {
    const { log, error } = KILLED[killer];
    this.#server.log.scripting.warning(log);
    return { error };
  }

  /** Bytes that scripts may still put into V8's heap. If they are fewer than wanted, the script ends. */
  #heapRoom(wantedBytes: number): number {
    const roomBytes = this.#heap.roomBytes(wantedBytes);
    if (roomBytes < wantedBytes && this.#run !== undefined) {
      this.#run.killer ??= "memory";
    }
    return roomBytes;
  }

  /** The client's command waits for the script, which waits for its next turn. */
  #suspend(run: Run): void {
    const { client } = run;
    // As in Redis, TIME moves on whenever a script gives way.
    run.nowMicroseconds = undefined;
    const isFirst = run.command.length === 0;
    if (isFirst) {
      run.command = this.#server.shownArguments.texts(
        this.#server.executor.call.entry,
      );
      run.frame = this.#server.core.x.frameSave();
      this.#caller.state.mayEscape = false;
      this.#suspension = client.park(
        new Suspension(this.#server.core, run.startMs!),
      );
      this.#server.updateAdmission();
    }
    this.#server.turns.tick();
    this.#server.afterWaitingEvents(() => this.#goOn(run));
  }

  #goOn(run: Run): void {
    const server = this.#server;
    if (server.state.isEnding) return;
    const { call } = server.executor;
    call.nested(() => this.#resume(call, run));
  }

  #resume(call: Call, run: Run): void {
    setHeapGauge(this.#heapGauge);
    const server = this.#server;
    const { x } = server.core;
    server.turns.freeze(run.nowMs);
    run.sliceStartMs = server.clock.monotonicMs();
    x.framePush();
    if (run.frame !== 0) x.frameLoad(run.frame);
    x.framePush();
    this.#enter();
    const outcome = this.#machineOf(run.script).resume();
    const { client } = run;
    if (outcome === "suspended") {
      // The client may be gone, and its output with it.
      this.#leave(call, run, outcome, 0);
      x.framePop();
      return;
    }
    const suspension = this.#suspension!;
    this.#suspension = undefined;
    client.unpark(suspension);
    if (!client.isClosed) {
      client.port.selectOutput();
      applyReplyMode(server.core, client);
    }
    this.#leave(call, run, outcome, client.isClosed ? 0 : x.outputSelected());
    x.framePop();
    if (run.frame !== 0) x.free(run.frame);
    suspension.finish(() => this.#suspension);
    server.turns.tick();
    if (this.#suspension !== undefined || client.isClosed) return;
    client.port.flush();
    queueMicrotask(() => client.port.resume());
  }

  // ----------------------------------------------------------------- figures

  get codeBytes(): number {
    return (this.#scripts?.bytes ?? 0) + this.libraries.sourceBytes;
  }

  get figures(): ScriptFigures {
    return {
      scripts: this.#scripts?.count ?? 0,
      libraries: this.libraries.count,
      functions: this.libraries.functionCount,
      evalMachineBytes: this.#scripts === undefined
        ? 0
        : MACHINE_BYTES + this.#scripts.compiledBytes,
      functionMachineBytes: this.libraries.machine ? MACHINE_BYTES : 0,
      scriptBytes: this.#scripts?.bytes ?? 0,
      libraryBytes: this.libraries.bytes,
    };
  }
}

/** Bytes of V8's heap that an interpreter keeps besides its code, which all share: about. */
const MACHINE_BYTES = 32 * 1024;
