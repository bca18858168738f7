/** Sends one form of a command to one server, and measures the server's CPU time. */

import { Buffer } from "node:buffer";
import { encodeCommand, type RawClient } from "./_client.ts";
import { type Form, passCommands, setupCommands } from "./_command_form.ts";
import type { BenchServer } from "./_process.ts";
import { ReplyCounter } from "./_reply_counter.ts";

/** Commands that a connection sends before it reads their replies. */
const PIPELINE = 16;
/** Connections that send at the same time. */
const CONNECTIONS = 8;
/** A warm-up ends after this many slices in a row in which V8 compiles nothing. */
const QUIET_SLICES = 4;
const SLICE_MS = 25;
/** Threads that use more than this share of the main thread's CPU time are compiling. */
const QUIET_SHARE = 0.06;

/** Commands that are written together. */
interface Batch {
  readonly bytes: Uint8Array;
  readonly commands: number;
}

/** The bytes of a form, made once for all servers. */
export interface PreparedForm {
  readonly form: Form;
  readonly setup: Batch;
  readonly pass: readonly Batch[];
}

function batchOf(commands: readonly string[]): Batch {
  return {
    bytes: Buffer.from(commands.join(""), "latin1"),
    commands: commands.length,
  };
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
 * Sends a batch and returns the number of nulls in its replies.
 * @throws {Error} for an error reply
 */
async function send(client: RawClient, batch: Batch): Promise<number> {
  const counter = new ReplyCounter();
  await client.write(batch.bytes);
  for (let missing = batch.commands; missing > 0;) {
    const chunk = await client.readChunk();
    if (chunk === null) throw new Error("the server closed the connection");
    missing -= counter.count(chunk, chunk.length);
  }
  return counter.nulls;
}

/** Whether a server has all these commands. */
export async function hasCommands(
  server: BenchServer,
  names: readonly string[],
): Promise<boolean> {
  using client = await server.connect();
  const bytes = encodeCommand("COMMAND", "INFO", ...names);
  return await send(client, { bytes, commands: 1 }) === 0;
}

/** The connections on which one server is sent one form. `using` closes them. */
export class FormLoad {
  readonly #clients: RawClient[] = [];

  constructor(readonly server: BenchServer, readonly prepared: PreparedForm) {}

  /** Connects, and replaces the server's data with the form's fixture. */
  async setUp(): Promise<void> {
    while (this.#clients.length < CONNECTIONS) {
      this.#clients.push(await this.server.connect());
    }
    await this.#clients[0].call("FLUSHALL", "SYNC");
    await send(this.#clients[0], this.prepared.setup);
  }

  /** Sends the form until V8's compiler threads are idle, or for this long at most. */
  async warmUp(durationMsMax: number): Promise<void> {
    const { server } = this;
    const endMs = performance.now() + durationMsMax;
    for (let quiet = 0; quiet < QUIET_SLICES && performance.now() < endMs;) {
      const startNs = server.cpuNs();
      const mainStartNs = server.mainThreadCpuNs();
      await this.measure(SLICE_MS);
      const mainNs = server.mainThreadCpuNs() - mainStartNs;
      const othersNs = server.cpuNs() - startNs - mainNs;
      quiet = othersNs > QUIET_SHARE * mainNs ? 0 : quiet + 1;
    }
  }

  /**
   * Sends passes for about this long, and returns the server's CPU time per command in
   * nanoseconds. Rebuilding the fixture is not counted.
   * @throws {Error} for an error reply or an unexpected null
   */
  async measure(durationMs: number): Promise<number> {
    const { form, setup } = this.prepared;
    const endMs = performance.now() + durationMs;
    let cpuNs = 0;
    let commands = 0;
    do {
      if (form.rebuilds) await send(this.#clients[0], setup);
      const startNs = this.server.cpuNs();
      const sent = await this.#sendUntil(performance.now() + durationMs);
      const usedNs = this.server.cpuNs() - startNs;
      // A thread that has exited takes its time out of the sum.
      if (usedNs <= 0) continue;
      cpuNs += usedNs;
      commands += sent;
    } while (commands === 0 || performance.now() < endMs);
    return cpuNs / commands;
  }

  /** Sends until the deadline, but one pass at most if the form rebuilds; returns the count. */
  async #sendUntil(deadlineMs: number): Promise<number> {
    const { form, pass } = this.prepared;
    const limit = form.rebuilds ? pass.length : Infinity;
    let next = 0;
    let commands = 0;
    await Promise.all(this.#clients.map(async (client) => {
      do {
        const batch = pass[next++ % pass.length];
        commands += batch.commands;
        if (await send(client, batch) > 0 && !form.allowsNull) {
          throw new Error("a reply is null");
        }
      } while (next < limit && performance.now() < deadlineMs);
    }));
    return commands;
  }

  [Symbol.dispose](): void {
    for (const client of this.#clients) client.close();
  }
}
