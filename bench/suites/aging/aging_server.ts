/** A server that goes through the rounds of a workload, and the figures of its last one. */

import type { Figures } from "../../runner/results.ts";
import { until } from "../../servers/client.ts";
import { dataBytesOf, startLsm } from "../../servers/disk.ts";
import { ServerProcess } from "../../servers/process.ts";
import type { Program } from "../../servers/programs.ts";
import { MIB } from "../../servers/server.ts";
import {
  type Engine,
  isMaintaining,
  LSM_MAXMEMORY_MIB,
  maintenanceOf,
} from "./schedule.ts";
import type { AgingWorkload, Round } from "./workloads.ts";

const OPTIONS = ["--enable-debug-command", "local"];

/** A server of its own for one workload. */
export class AgingServer {
  figures: Figures = {};
  #rounds = 0;
  #send!: Round;

  private constructor(
    readonly server: ServerProcess,
    readonly engine: Engine,
    readonly workload: AgingWorkload,
  ) {}

  /** Starts a server, which `stack` stops. `clients` closes the workload's connections. */
  static async start(
    program: Program,
    engine: Engine,
    workload: AgingWorkload,
    stack: AsyncDisposableStack,
    clients: AsyncDisposableStack,
  ): Promise<AgingServer> {
    const server = stack.use(
      await (engine === "lsm"
        ? startLsm(program, LSM_MAXMEMORY_MIB, OPTIONS)
        : ServerProcess.start(program, [...OPTIONS, "--appendonly", "yes"])),
    );
    const aging = new AgingServer(server, engine, workload);
    aging.#send = await workload.begin(server, engine, clients);
    return aging;
  }

  /** Deletes the data and begins again, with the code that V8 has compiled so far. */
  async startOver(clients: AsyncDisposableStack): Promise<void> {
    await this.server.call("FLUSHALL", "SYNC");
    this.#send = await this.workload.begin(this.server, this.engine, clients);
  }

  /** Runs the next round, and pauses after each of its steps. Sizes are the largest after a step. */
  async *round(): AsyncGenerator<void> {
    const { server } = this;
    const commands = async (): Promise<number> =>
      (await server.info("stats")).total_commands_processed;
    const [startCommands, startUs] = [await commands(), server.cpuUs()];
    let [step, residentBytes, diskBytes, maxMs] = [0, 0, 0, 0];
    for await (const roundTripMs of this.#send(this.#rounds++ > 0)) {
      maxMs = Math.max(maxMs, roundTripMs);
      residentBytes = Math.max(residentBytes, server.residentBytes());
      diskBytes = Math.max(diskBytes, dataBytesOf(server.directory));
      await this.#endStep(step++);
      yield;
    }
    this.figures = {
      residentMib: residentBytes / MIB,
      diskMib: diskBytes / MIB,
      cpuUs: (server.cpuUs() - startUs) / (await commands() - startCommands),
      maxMs,
    };
  }

  async #endStep(step: number): Promise<void> {
    using client = await this.server.connect();
    await client.call(
      "DEBUG",
      "ADVANCE-CLOCK",
      this.workload.stepSeconds * 1000,
    );
    const isIdle = async (): Promise<boolean> =>
      !isMaintaining(await client.call("INFO", "persistence", "lsm"));
    for (const command of maintenanceOf(this.engine, step)) {
      await until(isIdle, "a checkpoint or compaction does not end");
      await client.call(...command.split(" "));
    }
    await until(isIdle, "a checkpoint or compaction does not end");
  }
}

/** Runs one round on each server. They take turns, so all meet the same changes of the machine's speed. */
export async function runRound(servers: readonly AgingServer[]): Promise<void> {
  await using stack = new AsyncDisposableStack();
  const rounds = servers.map((server) =>
    stack.adopt(server.round(), async (round) => void await round.return(0))
  );
  for (let isDone = false; !isDone; rounds.reverse()) {
    for (const round of rounds) isDone = (await round.next()).done === true;
  }
}
