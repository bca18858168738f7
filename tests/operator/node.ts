/** One machine as its operator handles it: its files, its process and its ports. */

import assert from "node:assert/strict";
import { fromBytes, toBytes } from "../../src/base/byte_string.ts";
import { sleep } from "../../src/base/sleep.ts";
import { Cluster } from "../../src/cluster/node/cluster.ts";
import { Storage } from "../../src/persistence/node/storage.ts";
import type { Argument } from "../_support/resp_client.ts";
import {
  type SimulatedClient,
  SimulatedServer,
  type World,
} from "../_support/simulation/mod.ts";
import { CONFIG_FILE } from "../_support/simulation/server.ts";
import { DiskModel, type Durability, type Ending } from "./model/disk.ts";
import type { Value } from "./model/register.ts";
import { optionOf } from "./options.ts";
import { type Port, PORTS, type Swarm } from "./swarm.ts";
import { rulesOf } from "./users.ts";

const ACL_FILE = "/users.acl";
const REPLY_MS_MAX = 50_000;
/** A stricter `appendfsync` covers the earlier writes after this long. */
const POLICY_CHANGE_MS = 2_200;

/** A time in which a node was down. Its disk had to keep the writes before `keptMs`. */
export interface Outage {
  readonly fromMs: number;
  readonly toMs: number;
  readonly keptMs: number;
  readonly isFromLog: boolean;
}

export class Node {
  readonly server: SimulatedServer;
  readonly disk = new DiskModel();
  /** Its outages since the deployment was last healthy. */
  readonly outages: Outage[] = [];
  /** Since the deployment was last healthy, its files have lost writes that it had at this time. */
  liedMs: number | undefined = undefined;
  /** Is called before each change of its files. */
  onFileChange: () => void = () => {};
  /** The options of its last process that has served. */
  options;
  readonly #world: World;
  readonly #swarm: Swarm;
  #state: "down" | "starting" | "serving" = "down";
  #endedMs: number | undefined = undefined;
  #idleClients: Partial<Record<Port, SimulatedClient[]>> = {};
  #earlierOptions: { atMs: number; options: Durability }[] = [];

  constructor(world: World, swarm: Swarm, readonly name: string) {
    this.#world = world;
    this.#swarm = swarm;
    this.server = new SimulatedServer(world, name, "");
    world.servers.push(this.server);
    if (!swarm.hasAclFile) return;
    this.server.files.put(ACL_FILE, new Uint8Array());
    this.editOption("aclfile", ACL_FILE);
  }

  get address(): string {
    return `${this.server.host}:${PORTS.own}`;
  }

  get isDown(): boolean {
    return this.#state === "down";
  }

  /** Its part of the cluster, while it runs. */
  get cluster() {
    return this.server.server?.get(Cluster).node;
  }

  get isLeading(): boolean {
    return this.cluster?.shard.isLeading === true;
  }

  get isLoading(): boolean {
    return this.server.server?.get(Storage).snapshots.loading.isBusy === true;
  }

  /** It was in sync when the deployment was last healthy, and must have the writes before this time. */
  get keptMs(): number {
    if (this.liedMs !== undefined) return 0;
    return Math.min(...this.outages.flatMap((one) => [one.fromMs, one.keptMs]));
  }

  noteLie(atMs = this.#endedMs): void {
    this.liedMs = atMs;
  }

  editOption(name: string, value: string): void {
    this.#edit(CONFIG_FILE, name, value || '""');
  }

  editUser(name: string, value: Value): void {
    const path = this.#swarm.hasAclFile ? ACL_FILE : CONFIG_FILE;
    this.#edit(path, `user ${name}`, value && rulesOf(value).join(" "));
  }

  #edit(path: string, start: string, rest: Value): void {
    const { files } = this.server;
    const lines = fromBytes(files.readFile(path)).split("\n")
      .filter((line) => line !== "" && !line.startsWith(`${start} `));
    if (rest !== null) lines.push(`${start} ${rest}`);
    files.put(path, toBytes(`${lines.join("\n")}\n`));
  }

  /** Tells the disk's model that the options may be about to change. */
  rememberOptions(): void {
    const atMs = this.#world.time.nowMs;
    this.#earlierOptions.push({ atMs, options: { ...this.options } });
  }

  /** Starts its process, again if that crashes on the way. Returns false if it refuses to start. */
  async start(): Promise<boolean> {
    while (this.isDown) {
      this.#state = "starting";
      this.#prepareDisk();
      await this.server.start().catch((error) => {
        if (!/did not start/.test(error.message)) throw error;
      });
      if (this.isDown || this.server.isAlive) continue;
      this.#state = "down";
      return false;
    }
    this.#state = "serving";
    this.options = this.server.server!.config.values;
    this.#earlierOptions = [];
    const recovered = this.disk.noteStart(this.options);
    if (this.#endedMs === undefined) return true;
    const toMs = this.#world.time.nowMs;
    this.outages.push({ fromMs: this.#endedMs, toMs, ...recovered });
    return true;
  }

  #prepareDisk(): void {
    const { files } = this.server;
    const { diskDelayMs } = this.#swarm;
    files.hook = (operation) => {
      if (operation === "read" || files !== this.server.files) return;
      this.onFileChange();
    };
    files.delay = (operation) => {
      if (this.#state !== "serving" || diskDelayMs === 0) return;
      const limitMs = operation === "write" ? diskDelayMs : 5;
      return sleep(this.#world.random.integer(0, limitMs));
    };
  }

  crash(ending: "kill" | "power"): void {
    // A process that has shut down is left to `shutDown`.
    if (this.#state !== "starting" && !this.server.isAlive) return;
    if (ending === "kill") this.server.kill();
    else this.server.cutPower();
    this.#noteEnd(ending);
  }

  /** Repeats `SHUTDOWN` while it is refused. Returns false if the node crashes instead. */
  async shutDown(ending: "saved" | "shutdown"): Promise<boolean> {
    const { files } = this.server;
    await this.#world.until(`${this.name} shuts down`, async () => {
      await this.send(ending === "saved" ? ["SHUTDOWN", "SAVE"] : ["SHUTDOWN"]);
      return await this.#world.time.runUntil(() => !this.server.isAlive, 500);
    });
    if (this.isDown) return false;
    this.#noteEnd(ending);
    // The process may have waited for the store after it stopped replicating.
    this.#endedMs = parseFloat(
      this.server.log.findLast((line) => line.includes("ready to exit")),
    );
    // A shutdown syncs what it needs, so the power may fail right after it.
    if (this.#world.random.chance(this.#swarm.crashChance)) {
      this.server.files = files.afterCrash(() => 0);
    }
    return true;
  }

  #noteEnd(ending: Ending): void {
    const { nowMs } = this.#world.time;
    if (this.#state === "serving") {
      const earlier = this.#earlierOptions
        .filter(({ atMs }) => atMs > nowMs - POLICY_CHANGE_MS)
        .map(({ options }) => options);
      this.disk.noteEnd(ending, [...earlier, this.options], nowMs);
      this.#endedMs = nowMs;
    }
    this.#state = "down";
    this.#idleClients = {};
  }

  /** Sends commands in one go. A reply that fails or never comes is an `Error`. */
  async pipeline(commands: Argument[][], port: Port = "own") {
    const process = this.server.server;
    const isGone = () => !this.server.isAlive || this.server.server !== process;
    const replies = [];
    let isOver = isGone();
    const idle = this.#idleClients[port] ??= [];
    let client;
    const talk = async () => {
      do client = idle.pop(); while (client?.isClosed);
      client ??= await this.server.connect(PORTS[port]);
      if (isGone()) return;
      for (const command of commands) client.post(...command);
      for (const _ of commands) replies.push(await client.reply());
    };
    if (!isOver) talk().catch(() => {}).then(() => isOver = true);
    assert(
      await this.#world.time.runUntil(() => isOver || isGone(), REPLY_MS_MAX),
      `${this.name} does not reply to ${commands[replies.length]?.slice(0, 2)}`,
    );
    if (replies.length === commands.length && client) idle.push(client);
    else client?.close();
    return commands.map((_, at) =>
      at < replies.length ? replies[at] : new Error("no reply")
    );
  }

  async send(command: Argument[], port?: Port) {
    return (await this.pipeline([command], port))[0];
  }

  /** Runs a command that must succeed. */
  async call(...command: Argument[]) {
    const reply = await this.send(command);
    if (!(reply instanceof Error)) return reply;
    assert.fail(`${command[0]} fails at ${this.name}: ${reply.message}`);
  }

  /** Returns an option as `CONFIG GET` prints it. No time passes, so nothing can fail. */
  optionText(name: string): string {
    return this.server.server!.config.text(optionOf(name));
  }
}
