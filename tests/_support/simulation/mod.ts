/**
 * A world for tests of whole servers: machines, a network with faults, files that
 * survive crashes, and one clock, all from one seed.
 *
 *     await simulate(async (world) => {
 *       const master = await world.start("master");
 *       const replica = await world.start(
 *         "replica",
 *         `replicaof ${master.host} ${master.port}`,
 *       );
 *       world.after(300, () => master.kill());
 *       world.network.separate(master.machine, replica.machine);
 *       await world.run(5_000);
 *     });
 */

import { crc32 } from "node:zlib";
import type { Server } from "../../../src/server/server.ts";
import { SeededRandom, testSeed } from "../random.ts";
import { sampled } from "../scale.ts";
import { type Machine, SimulatedNetwork } from "./network.ts";
import { SimulatedServer } from "./server.ts";
import { SimulatedStore } from "./store.ts";
import { VirtualTime } from "./time.ts";

export type { SimulatedClient } from "./client.ts";
export type { SimulatedConnection } from "./connection.ts";
export type { LinkQuality, Machine } from "./network.ts";
export { SimulatedServer } from "./server.ts";

/** Events and lines of each log that are shown when a test fails. */
const LINES_SHOWN = 40;

export class World {
  readonly time = new VirtualTime();
  readonly random: SeededRandom;
  readonly network: SimulatedNetwork;
  /** Machine that the tests' clients are on. */
  readonly operator: Machine;
  readonly store: SimulatedStore;
  readonly servers: SimulatedServer[] = [];
  /** The commands of its servers, if they are not the usual ones. */
  table: Server["table"] | undefined = undefined;
  /** Called with each new process of any server, before it loads its data. */
  onCreated: (server: Server) => void = () => {};
  /** The build of the core for servers that start from here on. */
  build: "aikv" | "aikv_invariants" = "aikv";
  /** If set, every wall clock shows this Unix time. Timers and monotonic clocks still run. */
  wallClockMs: number | undefined = undefined;
  /** If set, servers miss the page cache at times, and read past it or by the fallback. */
  reads: string | undefined = Deno.env.get("AIKV_TEST_READS");
  readonly #lastEvents: string[] = [];
  #history = 0x811c9dc5;

  constructor(readonly seed: number) {
    this.random = new SeededRandom(seed);
    const note = (event: string, bytes?: Uint8Array) => this.note(event, bytes);
    this.network = new SimulatedNetwork(this.time, this.random.fork(), note);
    this.operator = this.network.add("operator");
    this.store = new SimulatedStore(this.network);
  }

  /** A number that is the same for the same events at the same moments, bytes sent included. */
  get history(): number {
    return this.#history >>> 0;
  }

  /** Adds an event to the history; those with bytes are not shown. */
  note(event: string, bytes?: Uint8Array): void {
    const text = `${this.time.nowMs} ${event}`;
    let hash = this.#history;
    for (let index = 0; index < text.length; index++) {
      hash = Math.imul(hash ^ text.charCodeAt(index), 0x01000193);
    }
    this.#history = bytes?.length ? crc32(bytes, hash >>> 0) : hash;
    if (bytes !== undefined) return;
    this.#lastEvents.push(text);
    if (this.#lastEvents.length > LINES_SHOWN) this.#lastEvents.shift();
  }

  /**
   * Starts a server on a machine of its own; `settings` are lines of its redis.conf.
   * `onServing` is called whenever a process of it serves clients.
   */
  async start(
    name: string,
    settings = "",
    onServing?: SimulatedServer["onServing"],
  ): Promise<SimulatedServer> {
    const server = new SimulatedServer(this, name, settings);
    if (onServing !== undefined) server.onServing = onServing;
    if (this.reads !== undefined) {
      const random = new SeededRandom(this.seed + this.servers.length);
      server.files.isCached = () => random.chance(CACHED_SHARE);
      server.files.hasDirectReads = this.reads === "direct";
    }
    this.servers.push(server);
    await server.start();
    return server;
  }

  /** Lets time pass. */
  async run(durationMs: number): Promise<void> {
    await this.time.runUntil(() => false, durationMs);
  }

  /** Has something happen later, while time passes for whatever reason. */
  after(delayMs: number, act: () => void | Promise<void>): void {
    this.time.schedule(delayMs, undefined, () => void act(), true);
  }

  /** Lets time pass until nothing is under way but timers; fails if that takes too long. */
  async settle(limitMs = 60_000): Promise<void> {
    if (await this.time.runUntil(() => this.time.isQuiet, limitMs)) return;
    throw new Error(`the world is not quiet after ${limitMs} ms`);
  }

  /** Asks again and again until it is so; fails if it is not within the limit. */
  async until(
    what: string,
    isSo: () => Promise<boolean> | boolean,
    limitMs = 60_000,
  ): Promise<void> {
    const endMs = this.time.nowMs + limitMs;
    while (!await isSo()) {
      if (this.time.nowMs > endMs) {
        throw new Error(`not within ${limitMs} ms: ${what}`);
      }
      await this.run(10);
    }
  }

  /** Seed, last events and ends of the logs. */
  report(): string {
    return [
      `AIKV_TEST_SEED=${this.seed} repeats this; it was ${this.time.nowMs} ms`,
      ...this.#lastEvents,
      ...this.servers.flatMap(({ log }) => log.slice(-LINES_SHOWN)),
    ].join("\n");
  }
}

/** Enough for a server to find soon that its file system tells misses. */
const CACHED_SHARE = 0.7;

/** Runs a test in a world of its own. If it fails, the seed is printed. */
export async function simulate<T>(
  test: (world: World) => Promise<T>,
  seed = testSeed(),
): Promise<T> {
  const world = new World(seed);
  const uninstall = world.time.install();
  try {
    return await test(world);
  } catch (error) {
    console.error(world.report());
    throw error;
  } finally {
    uninstall();
  }
}

let deviceRuns = 0;

/**
 * `simulate` above a device, with each way of reading, or that of `AIKV_TEST_READS`. Below scale 1,
 * the tests of a run take the two in turn.
 */
export async function simulateOnDevice(
  test: (world: World) => Promise<unknown>,
  seed = testSeed(),
): Promise<void> {
  const ways = ["direct", "threads"] as const;
  for (const way of sampled(ways, [ways[(seed + deviceRuns++) % 2]])) {
    await simulate((world) => {
      world.reads ??= way;
      return test(world);
    }, seed);
  }
}
