/** Sends one form of a command to one server, and measures the server's CPU time. */

import { Generator } from "../../load/generator.ts";
import { cpuUsOf, nowMs } from "../../load/libc.ts";
import { type Bytes, bytesOf, type Reply } from "../../load/resp.ts";
import { schedulerTimes, type Server } from "../../servers/server.ts";
import { type Form, passCommands, setupCommands } from "./form.ts";

/** Commands that a connection sends before it reads their replies. */
export const PIPELINE = 16;
const CONNECTIONS = 8;
/** A warm-up ends after this many slices in a row in which V8 compiles nothing. */
const QUIET_SLICES = 4;
const SLICE_MS = 25;
/** Threads that use more than this share of the main thread's CPU time are compiling. */
const QUIET_SHARE = 0.06;
const REST_MS_MAX = 5;

/** Commands that are written together. */
interface Batch {
  readonly bytes: Bytes;
  readonly commands: number;
}

/** The bytes of a form, made once for all servers. */
export interface PreparedForm {
  readonly form: Form;
  readonly setup: Batch;
  readonly pass: readonly Batch[];
}

function batchOf(commands: readonly string[]): Batch {
  return { bytes: bytesOf(commands.join("")), commands: commands.length };
}

/** Encodes a form. The commands of a form that has several stay in one pipeline. */
export function prepare(form: Form): PreparedForm {
  const groups = passCommands(form);
  const step = Math.ceil(PIPELINE / groups[0].length);
  const pass: Batch[] = [];
  for (let start = 0; start < groups.length; start += step) {
    pass.push(batchOf(groups.slice(start, start + step).flat()));
  }
  return { form, setup: batchOf(setupCommands(form.fixture)), pass };
}

/**
 * The CPU time of a server once it sleeps. Linux adds a running thread's time only at a tick,
 * so the end of a fixture's rebuild would otherwise count for the pass that follows.
 */
function cpuUsAtRest(pid: number): number {
  const endMs = nowMs() + REST_MS_MAX;
  const isRunning = (): boolean =>
    Deno.readTextFileSync(`/proc/${pid}/task/${pid}/stat`).includes(") R ");
  while (isRunning() && nowMs() < endMs);
  return cpuUsOf(pid);
}

/** The connections on which one server is sent one form. `using` closes them. */
export class Passes {
  readonly #generator = new Generator();
  /** For each connection, the replies still to come. */
  readonly #awaited = new Int32Array(CONNECTIONS);
  #batches: readonly Batch[] = [];
  #sent = 0;
  #sentMax = 0;
  #endMs = 0;
  #commands = 0;
  #allowsNull = true;

  constructor(readonly server: Server, readonly prepared: PreparedForm) {}

  /** Connects, and replaces the server's data with the form's fixture, or adds that to them. */
  setUp({ keepsData = false }: { keepsData?: boolean } = {}): void {
    for (let connection = 0; connection < CONNECTIONS; connection++) {
      const onReply = (reply: Reply): void => this.#onReply(connection, reply);
      const handshake = connection === 0 && !keepsData ? ["FLUSHALL SYNC"] : [];
      this.#generator.connect(this.server.port, { onReply }, handshake);
    }
    this.#rebuild();
  }

  /** Deletes the keys of the fixture, and those that the form has made. */
  deleteFixture(): void {
    const { fixture } = this.prepared.form;
    const deletions = batchOf(setupCommands({ ...fixture, setup: [] }));
    this.#send([deletions], 1, Infinity);
  }

  /** Sends the form until V8's compiler threads are idle, or for this long at most. */
  warmUp(durationMsMax: number): void {
    const { pid } = this.server;
    const endMs = nowMs() + durationMsMax;
    for (let quiet = 0; quiet < QUIET_SLICES && nowMs() < endMs;) {
      const startUs = cpuUsOf(pid);
      const mainStartMs = schedulerTimes(pid).runMs;
      this.measure(SLICE_MS);
      const mainMs = schedulerTimes(pid).runMs - mainStartMs;
      const othersMs = (cpuUsOf(pid) - startUs) / 1000 - mainMs;
      quiet = othersMs > QUIET_SHARE * mainMs ? 0 : quiet + 1;
    }
  }

  /**
   * Sends passes for about this long. Returns the CPU time per command of the server and
   * of the generator, without that of rebuilding the fixture.
   */
  measure(durationMs: number): { cpuUs: number; generatorUs: number } {
    const { form, pass } = this.prepared;
    const endMs = nowMs() + durationMs;
    let [cpuUs, generatorUs, commands] = [0, 0, 0];
    do {
      if (form.rebuilds) this.#rebuild();
      this.#allowsNull = form.allowsNull === true;
      cpuUs -= cpuUsAtRest(this.server.pid);
      generatorUs -= cpuUsOf(Deno.pid);
      this.#send(pass, form.rebuilds ? pass.length : Infinity, durationMs);
      generatorUs += cpuUsOf(Deno.pid);
      cpuUs += cpuUsAtRest(this.server.pid);
      commands += this.#commands;
    } while (cpuUs <= 0 || nowMs() < endMs);
    return { cpuUs: cpuUs / commands, generatorUs: generatorUs / commands };
  }

  #rebuild(): void {
    this.#allowsNull = true;
    this.#send([this.prepared.setup], 1, Infinity);
  }

  /** Sends batches in rotation until either limit is reached, and awaits their replies. */
  #send(batches: readonly Batch[], count: number, durationMs: number): void {
    this.#batches = batches;
    this.#sent = this.#commands = 0;
    this.#sentMax = count;
    this.#endMs = nowMs() + durationMs;
    for (let connection = 0; connection < CONNECTIONS; connection++) {
      this.#sendNext(connection);
    }
    while (this.#awaited.some((replies) => replies > 0)) this.#generator.poll();
  }

  #sendNext(connection: number): void {
    if (this.#sent === this.#sentMax || this.#generator.nowMs >= this.#endMs) {
      return;
    }
    const batch = this.#batches[this.#sent++ % this.#batches.length];
    this.#commands += this.#awaited[connection] = batch.commands;
    this.#generator.send(connection, batch.bytes);
  }

  #onReply(connection: number, reply: Reply): void {
    if (reply.hasError || (reply.hasNull && !this.#allowsNull)) {
      throw reply.unexpected("a command");
    }
    if (--this.#awaited[connection] === 0) this.#sendNext(connection);
  }

  [Symbol.dispose](): void {
    this.#generator[Symbol.dispose]();
  }
}
