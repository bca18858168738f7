/** One side's part in a round of a workload. */

import { onSeparateCores } from "../load/affinity.ts";
import { loadData } from "../load/data.ts";
import { cpuUsOf } from "../load/libc.ts";
import { Load, type LoadResult } from "../load/load.ts";
import type { Clients, Limits } from "../load/traffic.ts";
import { until } from "../servers/client.ts";
import type { Info, Server } from "../servers/server.ts";
import { type Deployment, endpointOf } from "./lineup.ts";
import { Bystanders } from "./profile.ts";
import type { Figures } from "./results.ts";
import { sum } from "./statistics.ts";
import type { Workload } from "./workload.ts";

const SETTLE_SECONDS_MAX = 300;

/** Waits for rewrites of the log, and until the clients of the last round have gone. */
export function untilSettled(server: Server): Promise<void> {
  const fields = [
    "aof_rewrite_in_progress",
    "aof_rewrite_scheduled",
    "blocked_clients",
    "pubsub_channels",
  ];
  const isSettled = async (): Promise<boolean> => {
    const info = await server.info();
    return fields.every((field) => !info[field]);
  };
  const problem = `one of ${fields.join(", ")} does not return to 0`;
  return until(isSettled, problem, SETTLE_SECONDS_MAX);
}

/** Sends the traffic on new connections, and checks what the server has done. `using` closes them. */
export class Trial {
  readonly server: Server;
  readonly #workload: Workload;
  readonly #load: Load;
  /** A warm-up is not. */
  readonly #isMeasured: boolean;
  #bystanders!: Bystanders;
  #before!: Info;
  #countsBefore: Figures = {};
  #startUs = 0;
  #generatorUs = 0;
  #result: LoadResult | undefined;
  #isClosed = false;

  constructor(
    readonly side: Deployment,
    workload: Workload,
    clients: Clients,
    isMeasured: boolean,
  ) {
    const { servers: [server], targets = [{ port: server.port }] } = side;
    this.server = server;
    this.#workload = workload;
    this.#isMeasured = isMeasured;
    this.#load = new Load(targets, side.adapt?.(workload) ?? workload, clients);
  }

  /** Connects the bystanders, and waits until all who are to block do. */
  async begin(): Promise<void> {
    const { server } = this;
    const { profile = {}, consumers } = this.#workload;
    const { generator } = this.#load;
    this.#bystanders = new Bystanders(generator, server.port, profile);
    const blocked = Number(profile.hasBlockedClient ?? false) +
      (consumers?.commands.filter((c) => !/^SUBSCRIBE/.test(c)).length ?? 0);
    await until(
      async () => ((await server.info()).blocked_clients ?? 0) >= blocked,
      `fewer than ${blocked} clients are blocked`,
    );
    this.#before = await server.info();
    this.#countsBefore = await this.#counts();
    this.#startUs = this.#serverUs();
  }

  /** Sends all of the round's traffic, or one turn of it. */
  send(limits: Limits): void {
    const hooks = { onPoll: () => this.#bystanders.onPoll() };
    const run = (): LoadResult =>
      this.#load[this.#result ? "extend" : "run"](limits, hooks);
    // Threads that a server starts during the warm-up must not inherit an affinity.
    const isPinned = this.#isMeasured && this.side.servers.length === 1;
    const startUs = cpuUsOf(Deno.pid);
    this.#result = isPinned ? onSeparateCores(this.server.pid, run) : run();
    this.#generatorUs += cpuUsOf(Deno.pid) - startUs;
  }

  /** Stops all processes of the side, or continues them. */
  suspend(isSuspended: boolean): void {
    const { servers, helpers = [] } = this.side;
    for (const one of [...servers, ...helpers]) one.suspend(isSuspended);
  }

  /** The longest round trip so far. */
  get maxMs(): number {
    return this.#result?.maxMs ?? 0;
  }

  async finish(): Promise<Figures> {
    const { server } = this;
    const { raises, reset = [] } = this.#workload;
    const [before, after] = [this.#before, await server.info()];
    this.#bystanders.finish(after.expired_keys - before.expired_keys);
    if (this.#isMeasured && raises && !(after[raises] > before[raises])) {
      throw new Error(`${raises} did not rise during a round`);
    }
    this[Symbol.dispose]();
    await Promise.all(this.side.servers.map(untilSettled));
    const more = await this.side.afterRound?.() ?? {};
    const cpuUs = this.#serverUs() - this.#startUs;
    const counts = Object.entries(await this.#counts());
    loadData(server.port, reset);
    const { operations, misses, seconds, p50Ms, p99Ms, p999Ms } = this.#result!;
    const isCache = this.#workload.operations.some(({ onMiss }) => onMiss);
    return {
      perSecond: operations / seconds,
      cpuUs: cpuUs / operations,
      generatorUs: this.#generatorUs / operations,
      p50Ms,
      p99Ms,
      p999Ms,
      ...Object.fromEntries(
        counts.map((
          [name, count],
        ) => [name, (count - this.#countsBefore[name]) / operations]),
      ),
      ...more,
      ...isCache ? { "hits, %": 100 - 100 * misses / operations } : {},
    };
  }

  /** The totals of those of the workload's counters that the servers have. */
  async #counts(): Promise<Figures> {
    const { counts } = this.#workload;
    if (counts === undefined) return {};
    const infos = await Promise.all(this.side.servers.map((one) => one.info()));
    return Object.fromEntries(
      Object.entries(counts).filter(([, field]) => field in infos[0])
        .map(([name, field]) => [name, sum(infos.map((info) => info[field]))]),
    );
  }

  #serverUs(): number {
    return endpointOf(this.side).cpuUs();
  }

  [Symbol.dispose](): void {
    if (!this.#isClosed) this.#load[Symbol.dispose]();
    this.#isClosed = true;
  }
}
