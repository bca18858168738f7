/** Shards of simulated servers: a store in memory, and messages that take their time. */

import type {
  Executable,
  ShardSettings,
} from "../../../src/cluster/election/events.ts";
import type { ShardMessage } from "../../../src/cluster/election/messages.ts";
import {
  foundingState,
  parseRecord,
} from "../../../src/cluster/election/record.ts";
import { MemoryDatabase, MemoryStore } from "../memory_store.ts";
import { ShardRunner } from "../../../src/cluster/node/shard_runner.ts";
import type { SimulatedServer, World } from "./mod.ts";
import { Storage } from "../../../src/persistence/node/storage.ts";
import { Replication } from "../../../src/replication/node/replication.ts";

const FAILOVER_MS = 500;
/** Messages between nodes take between half of it and all of it. */
const MESSAGE_MS_MAX = 1;

/** A server and what makes it a member. */
interface Member {
  readonly server: SimulatedServer;
  readonly runner: ShardRunner;
}

/** One shard, whose members may be killed and started again. */
export class SimulatedShard {
  readonly #world: World;
  readonly #database = new MemoryDatabase();
  readonly #members = new Map<string, Member>();
  readonly #names: readonly string[];
  /** Names of two servers that do not reach each other, or of one without the store. */
  readonly #cuts = new Set<string>();
  #ids = 0;

  constructor(world: World, names: readonly string[]) {
    this.#world = world;
    this.#names = names;
  }

  /** Has a server take part; the first one founds the shard. */
  join(server: SimulatedServer): ShardRunner {
    const { name } = server;
    const settings: ShardSettings = {
      node: name,
      others: this.#names.filter((one) => one !== name),
      isLeaving: false,
      failoverMs: FAILOVER_MS,
      minInSync: 1,
      priority: 100,
      isDurable: false,
      uncommittedBytesMax: 64 * 1024 * 1024,
      absenceMsMax: 5_000,
      emptyAbsenceMsMax: 5_000,
    };
    const isFirst = this.#members.size === 0;
    const runner: ShardRunner = new ShardRunner({
      clock: server,
      log: {
        notice: (text) => this.#world.note(`${name}: ${text}`),
        warning: (text) => this.#world.note(`${name}: ${text}`),
      },
      store: new MemoryStore(this.#database, {
        link: { carry: () => this.#carry(name) },
      }),
      shard: "one",
      settings,
      run: `run-${++this.#ids}`,
      newId: () => `copy-${++this.#ids}`,
      found: undefined,
      replication: server.server!.get(Replication).directed,
      watermark: server.server!.get(Storage).watermark,
      setTimer: server.server!.setTimer,
      gate: server.server!.replyGate,
      addressOf: (node) => {
        const { host, port } = this.#members.get(node)!.server;
        return { host, port };
      },
      send: (node, message) => this.#send(name, node, message),
      awaitsReplicas: () => true,
      save: () => {},
      onService: (executes) => this.#hold(server, executes),
      onRecord: () => {},
      newRecord: () =>
        isFirst
          ? foundingState({ node: name, copy: runner.copy }, FAILOVER_MS)
          : undefined,
      onStoreLost: () => {
        throw new Error("this store loses nothing");
      },
      onLeft: () => {},
    });
    this.#members.set(name, { server, runner });
    return runner;
  }

  /** Holds up clients while nothing may be executed for them. */
  #hold({ server }: SimulatedServer, executes: Executable | undefined): void {
    if (server === undefined) return;
    const { pause } = server;
    pause.unpause("failover");
    if (executes === undefined || executes === "all") return;
    const mode = executes === "reads" ? "write" : "all";
    pause.pause(mode, Infinity, "failover");
  }

  /** A partition, for messages and streams alike. */
  separate(one: SimulatedServer, other: SimulatedServer): void {
    this.#world.network.separate(one.machine, other.machine);
    this.#cuts.add([one.name, other.name].sort().join());
  }

  /** Leaves a server its clients, and neither the other servers nor the store. */
  isolate(server: SimulatedServer): void {
    for (const other of this.#world.servers) {
      if (other !== server) this.separate(server, other);
    }
    this.#cuts.add(server.name);
  }

  /** A message to the store, or from there. */
  async #carry(name: string): Promise<void> {
    if (this.#cuts.has(name)) throw new Error("out of reach");
    const delayMs = this.#world.random.integer(100, 500) / 100;
    await new Promise<void>((done) => this.#world.after(delayMs, done));
  }

  /** Ends all partitions. */
  heal(): void {
    this.#world.network.heal();
    this.#cuts.clear();
  }

  #send(from: string, to: string, message: ShardMessage): void {
    if (this.#cuts.has([from, to].sort().join())) return;
    const delayMs = MESSAGE_MS_MAX * this.#world.random.integer(50, 100) / 100;
    this.#world.after(delayMs, () => {
      const member = this.#members.get(to);
      if (member?.server.isAlive) {
        member.runner.tell({ kind: "message", from, message });
      }
    });
  }

  /** The member that leads, if there is one. */
  get leader(): SimulatedServer | undefined {
    const leaders = [...this.#members.values()].filter(({ server, runner }) =>
      server.isAlive && runner.leadingEpoch !== undefined
    );
    leaders.sort((a, b) => b.runner.leadingEpoch! - a.runner.leadingEpoch!);
    return leaders[0]?.server;
  }

  /** Copies that the record lists. */
  get copiesInSync(): number {
    const entry = this.#database.table.read("shard/one").entries.get(
      "shard/one",
    );
    return parseRecord(entry!.value)!.inSync.length;
  }

  kill(server: SimulatedServer): void {
    this.#members.get(server.name)!.runner.close();
    server.kill();
  }

  close(): void {
    for (const { runner } of this.#members.values()) runner.close();
    this.#database.close();
  }
}
