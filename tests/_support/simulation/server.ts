/**
 * A whole AiKv server on a simulated machine, put together as `src/bin/serve.ts` does
 * it: it loads its data, listens, has a cron, and ends. Its process may be stopped
 * or killed, the machine may lose its power, and it may start again from its files.
 */

import { EXIT_BUG, EXIT_ENVIRONMENT } from "../../../src/base/exit_code.ts";
import type { Clock, ReleasePages } from "../../../src/base/interfaces.ts";
import { Config, startUp } from "../../../src/config/mod.ts";
import { Core, LsmCore } from "../../../src/core/mod.ts";
import { collectingLog } from "../log.ts";
import { Listeners } from "../../../src/server/clients/listeners.ts";
import { joinCluster } from "../../../src/cluster/node/open_cluster.ts";
import { LsmEngine } from "../../../src/persistence/node/lsm_engine.ts";
import { ServerLifecycle } from "../../../src/server/lifecycle.ts";
import type { Server, Subsystem } from "../../../src/server/server.ts";
import { LocalTables } from "../../../src/persistence/lsm/mod.ts";
import { MemoryFiles } from "../memory_files.ts";
import type { SeededRandom } from "../random.ts";
import { chosenTierOptions } from "../server.ts";
import { SimulatedClient } from "./client.ts";
import type { Machine, SimulatedNetwork } from "./network.ts";
import type { SimulatedStore } from "./store.ts";
import { startHeartbeatThread } from "./thread.ts";
import { Actor, ProcessEnded, type VirtualTime } from "./time.ts";
import {
  commandTable,
  OPTION_TABLE,
  SUBSYSTEMS,
} from "../../../src/composition/mod.ts";
import {
  assemble,
  loadData,
  openSubsystems,
  startService,
} from "../../../src/server/assembly.ts";
import { TYPE_TABLE } from "../../../src/types/derived.ts";
import { PERSISTENCE } from "../../../src/persistence/subsystem.ts";
import { CLUSTER } from "../../../src/cluster/subsystem.ts";
import { Storage } from "../../../src/persistence/node/storage.ts";
import { watchAdmission } from "../admission.ts";

export const CONFIG_FILE = "/redis.conf";
/** Options of all servers; the secret is for those that are nodes of a cluster. */
const SETTINGS = `protected-mode no
enable-debug-command yes
appendonly no
cluster-secret known-to-all-of-this-world
`;
const START_MS_MAX = 600_000;
/** Wall-clock time when the world begins. */
const EPOCH_MS = 1_700_000_000_000;
/**
 * Time between two looks at the clock: work that is done in slices of a
 * millisecond takes several of them here, too.
 */
const CLOCK_READ_MS = 0.05;
const LOG_LINES_MAX = 10_000;
const TABLE = commandTable();

const modules = new Map<string, WebAssembly.Module>();

function moduleOf(name: string): WebAssembly.Module {
  let module = modules.get(name);
  if (module === undefined) {
    const url = new URL(`../../../wasm/${name}.wasm`, import.meta.url);
    module = new WebAssembly.Module(Deno.readFileSync(url));
    modules.set(name, module);
  }
  return module;
}

/** Surroundings of a simulated server. */
export interface ServerWorld {
  readonly time: VirtualTime;
  readonly random: SeededRandom;
  readonly network: SimulatedNetwork;
  /** Clients of tests are on this machine. */
  readonly operator: Machine;
  /** Where nodes of a cluster agree. */
  readonly store: SimulatedStore;
  /** The commands of its servers, if they are not the usual ones. */
  readonly table?: Server["table"];
  onCreated(server: Server): void;
  /** The build of the core that servers run. */
  readonly build: string;
  readonly wallClockMs?: number;
  note(event: string): void;
}

export class SimulatedServer implements Clock {
  readonly machine: Machine;
  readonly port = 6379;
  readonly log: string[] = [];
  /** The disk. */
  files = new MemoryFiles();
  /** The server's parts, while its process lives. */
  server: Server | undefined = undefined;
  /** Called when its process serves clients, within that process. */
  onServing: (server: Server) => void | Promise<void> = () => {};
  /** Milliseconds that its wall clock is ahead of the world's. */
  aheadMs = 0;
  /** Size of the heap of its next process, in pages of 64 KiB. */
  heapPages = 65535;
  /** Size of V8's heap, as its next process believes. */
  v8HeapBytes = 4 * 1024 ** 3;
  /** The memory of its container. */
  memoryLimitBytes = 8 * 1024 ** 3;
  /** The `madvise` of its next process, if it has one. */
  releasePages: ReleasePages | undefined = undefined;
  readonly #world: ServerWorld;
  #actor = new Actor();
  /** The heartbeat thread of its process. */
  #thread = new Actor();
  #clockRate = 1;
  #clockBaseMs = 0;
  #clockSinceMs = 0;
  #admin: SimulatedClient | undefined = undefined;
  /** The `user` lines of its configuration file. */
  #users: Parameters<Server["access"]["loadAtStart"]>[0] = [];

  constructor(world: ServerWorld, name: string, settings: string) {
    this.#world = world;
    this.machine = world.network.add(name);
    const chosen = Object.entries(chosenTierOptions()).map(([name, value]) =>
      `${name} ${value}\n`
    ).join("");
    const text = new TextEncoder().encode(SETTINGS + chosen + settings);
    this.files.put(CONFIG_FILE, text);
  }

  get name(): string {
    return this.machine.name;
  }

  get host(): string {
    return this.machine.address;
  }

  get isAlive(): boolean {
    return this.#actor.isAlive && this.server !== undefined;
  }

  // -------------------------------------------------------------------- clock

  monotonicMs(): number {
    const { time } = this.#world;
    time.spend(CLOCK_READ_MS);
    return this.#clockBaseMs +
      (time.nowMs - this.#clockSinceMs) * this.#clockRate;
  }

  nowMs(): number {
    const ownMs = Math.floor(EPOCH_MS + this.aheadMs + this.monotonicMs());
    return this.#world.wallClockMs ?? ownMs;
  }

  advance(durationMs: number): void {
    this.aheadMs += durationMs;
  }

  /** Makes its clock and its timers fast (above 1) or slow. */
  setClockRate(rate: number): void {
    this.#clockBaseMs = this.monotonicMs();
    this.#clockSinceMs = this.#world.time.nowMs;
    this.#clockRate = rate;
    this.#actor.clockRate = this.#thread.clockRate = rate;
  }

  // --------------------------------------------------------------------- life

  /** Starts a process from what the files hold; rejects if it ends at once. */
  async start(): Promise<void> {
    const { time } = this.#world;
    this.#world.note(`${this.name} starts`);
    const actor = new Actor();
    this.#thread = new Actor();
    actor.clockRate = this.#thread.clockRate = this.#clockRate;
    this.#actor = actor;
    this.machine.isUp = true;
    const config = this.#configure();
    const seed = new Uint8Array(this.#world.random.bytes(24));
    const { databases, clusterEnabled } = config.values;
    const core = await time.outside(() =>
      Core.start(moduleOf(this.#world.build), databases, seed, clusterEnabled)
    );
    core.x.memoryLimitPages(this.heapPages);
    let isReady = false;
    time.schedule(0, actor, () => {
      this.#serve(config, core, actor).then(
        () => isReady = true,
        (error) => time.fail(error),
      );
    });
    await time.runUntil(() => isReady || !actor.isAlive, START_MS_MAX);
    if (isReady) return;
    throw new Error(`${this.name} did not start:\n${this.log.join("\n")}`);
  }

  #configure(): Config {
    const note = (message: string) => this.#note(message);
    const config = new Config({
      files: this.files,
      log: (_level, message) => note(message),
      temporarySuffix: () => String(this.#world.random.nextUint32()),
    }, OPTION_TABLE);
    const startup = startUp(config, [CONFIG_FILE], {
      commandExists: (name) => TABLE.names.has(name),
      checkUser: () => null,
      readStandardInput: () => new Uint8Array(0),
    });
    if (startup.action === "exit") throw new Error(startup.stderr);
    this.#users = startup.directives.users;
    return config;
  }

  async #serve(config: Config, core: Core, actor: Actor): Promise<void> {
    const { files } = this;
    const lifecycle = new ServerLifecycle({
      config,
      log: collectingLog((message) => this.#note(message)),
      random: this.#random(),
      files,
      clock: this,
      startedMs: this.nowMs(),
      processId: 1,
      executable: "aikv-server",
      supervisor: "no",
      exit: (code) => this.#exit(actor, code),
    });
    const server = assemble(
      this.#parts(config, core, actor, lifecycle),
      TYPE_TABLE,
      this.#subsystems(actor),
    );
    watchAdmission(server);
    this.#world.onCreated(server);
    const problems = server.access.loadAtStart(this.#users);
    if (problems !== undefined) throw new Error(problems.join("\n"));
    // Only the subsystems that `#subsystems` changes use the platform.
    if (!await openSubsystems(server, undefined!)) {
      this.#exit(actor, EXIT_ENVIRONMENT);
    }
    const listeners = new Listeners(
      server,
      server.network,
      (stream) => server.clients.accept(stream),
    );
    if (!await listeners.open()) this.#exit(actor, EXIT_ENVIRONMENT);
    listeners.follow();
    if (!await loadData(server)) this.#exit(actor, EXIT_ENVIRONMENT);
    startService(server, listeners);
    await this.onServing(server);
    this.server = server;
  }

  /** The usual subsystems, with simulated threads and a simulated cluster store. */
  #subsystems(actor: Actor): Subsystem[] {
    return SUBSYSTEMS.map((subsystem) => {
      if (subsystem === PERSISTENCE) {
        return { ...subsystem, open: (server) => this.#openEngine(server) };
      }
      return subsystem === CLUSTER
        ? { ...subsystem, open: (server) => this.#joinCluster(server, actor) }
        : subsystem;
    });
  }

  async #openEngine(server: Server): Promise<boolean> {
    if (server.config.values.storageEngine !== "lsm") return true;
    return await this.#openStore(server).then(() => true, (error) => {
      this.#note(`The LSM store cannot be opened: ${error.message}`);
      return false;
    });
  }

  async #joinCluster(server: Server, actor: Actor): Promise<boolean> {
    if (!server.config.values.clusterEnabled) return true;
    const { time, network, store } = this.#world;
    return await joinCluster(
      server,
      () => store.open(this.machine, actor),
      (plan) =>
        startHeartbeatThread(
          time,
          { parent: actor, own: this.#thread },
          {
            clock: this,
            random: this.#random(),
            network: network.of(this.machine, this.#thread),
          },
          plan,
        ),
    );
  }

  #parts(
    config: Config,
    core: Core,
    actor: Actor,
    lifecycle: ServerLifecycle,
  ): Parameters<typeof assemble>[0] {
    const { time, network } = this.#world;
    const process = {
      heapLimitBytes: () => this.v8HeapBytes,
      heapUsedBytes: () => 0,
      collectGarbage: () => {},
      residentBytes: () => 0,
      cpuSeconds: () => ({
        user: 0,
        system: 0,
        childrenUser: 0,
        childrenSystem: 0,
      }),
      mainThreadCpuSeconds: () => ({ user: 0, system: 0 }),
      blocksRead: () => 0,
      coreCount: 2,
      totalSystemMemoryBytes: () => 8 * 1024 ** 3,
      memoryLimitBytes: () => this.memoryLimitBytes,
      operatingSystem: () => "simulated",
      multiplexing: "simulated",
    };
    return {
      core,
      config,
      table: this.#world.table ?? TABLE,
      compileModule: (path) =>
        moduleOf(path.slice("wasm/".length, -".wasm".length)),
      hasReactor: false,
      log: collectingLog((message) => this.#note(message)),
      clock: this,
      random: this.#random(),
      files: this.files,
      network: network.of(this.machine, actor),
      process,
      releasePages: this.releasePages,
      lifecycle,
      afterWaitingEvents: (callback) => void time.schedule(0, actor, callback),
    };
  }

  async #openStore(server: Server): Promise<void> {
    const { files } = server;
    const { time, random } = this.#world;
    const module = moduleOf("aikv_lsm");
    if (server.config.values.maxmemory === 0) {
      server.config.assign("maxmemory", ["3gb"]);
    }
    await time.outside(() =>
      LsmEngine.open(server, server.get(Storage), {
        files,
        clock: this,
        module,
        tables: async (directory) => {
          const core = await LsmCore.start(module, 0);
          return new LocalTables(
            files,
            directory,
            core,
            () => Promise.resolve(),
          );
        },
      }, {
        seed: random.nextUint32().toString(16).padStart(16, "0"),
        fingerprintSeed: 77n,
        tablesMax: 64,
      })
    );
  }

  #random() {
    const random = this.#world.random.fork();
    return {
      fill: (bytes: Uint8Array) => bytes.set(random.bytes(bytes.length)),
      fraction: () => random.nextUint32() / 0x1_0000_0000,
    };
  }

  #note(message: string): void {
    const { nowMs } = this.#world.time;
    this.log.push(`${nowMs.toFixed(1)} ${this.name}: ${message}`);
    if (this.log.length > LOG_LINES_MAX) this.log.shift();
  }

  #exit(actor: Actor, code: number): never {
    // What a dead process still does is of no interest.
    if (!actor.isAlive) throw new ProcessEnded();
    this.#end(actor, `exits with ${code}`, true);
    if (code === EXIT_BUG) {
      this.#world.time.fail(new Error(`${this.name} has crashed`));
    }
    throw new ProcessEnded();
  }

  #end(actor: Actor, how: string, hasPower: boolean): void {
    this.#world.note(`${this.name} ${how}`);
    for (const thread of [actor, this.#thread]) {
      thread.isAlive = false;
      this.#world.network.end(this.machine, thread, hasPower);
    }
    this.server = undefined;
    this.#admin = undefined;
    // Whatever the dead process still does, it does to files that nobody sees.
    this.files = this.files.afterCrash((limit) => limit - 1);
  }

  /** As kill -9: what was written stays, and peers hear of the end. */
  kill(): void {
    if (this.#actor.isAlive) this.#end(this.#actor, "is killed", true);
  }

  /** The machine loses its power: what was not synced may be lost, and nobody is told. */
  cutPower(): void {
    const { random } = this.#world;
    const { files } = this;
    if (this.#actor.isAlive) this.#end(this.#actor, "has no power", false);
    this.machine.isUp = false;
    this.files = files.afterCrash((limit) => random.integer(0, limit - 1));
  }

  /** The power fails in the midst of its work: as so many more operations on files begin. */
  cutPowerAfter(operations: number): void {
    let left = operations;
    this.files.hook = () => {
      if (left-- > 0) return;
      this.cutPower();
      throw new ProcessEnded();
    };
  }

  /** A new machine in the place of the old one: nothing is on its disk but the configuration. */
  forget(): void {
    const config = this.files.readFile(CONFIG_FILE);
    this.files = new MemoryFiles();
    this.files.put(CONFIG_FILE, config);
  }

  /** As SIGSTOP: it does nothing, while its kernel goes on. */
  stop(): void {
    this.#world.note(`${this.name} is stopped`);
    this.#actor.stop();
    this.#thread.stop();
  }

  /** As a long command: the executing thread does nothing, while other threads run. */
  stall(): void {
    this.#world.note(`${this.name} stalls`);
    this.#actor.stop();
  }

  /** As SIGCONT, or the end of a stall. */
  goOn(): void {
    this.#world.note(`${this.name} goes on`);
    this.#world.time.resume(this.#actor);
    this.#world.time.resume(this.#thread);
  }

  // ------------------------------------------------------------------ clients

  /** A new client, over a link without faults unless the test makes some. */
  connect(port: number = this.port): Promise<SimulatedClient> {
    const { time, network, operator } = this.#world;
    const own = network.of(operator, new Actor());
    return SimulatedClient.connect(time, own, this.host, port);
  }

  /** Runs a command by the server's own client of the tests; throws its error. */
  async call(
    ...command: Parameters<SimulatedClient["call"]>
  ): ReturnType<SimulatedClient["call"]> {
    if (this.#admin === undefined || this.#admin.isClosed) {
      this.#admin = await this.connect();
    }
    return await this.#admin.call(...command);
  }

  /** Equal for equal data. */
  async digest(): Promise<string> {
    return String(await this.call("DEBUG", "DIGEST"));
  }

  /** A field of INFO, or undefined. */
  async info(
    field: string,
    section = "everything",
  ): Promise<string | undefined> {
    const text = String(await this.call("INFO", section));
    return new RegExp(`^${field}:(.*)\r$`, "m").exec(text)?.[1];
  }
}
