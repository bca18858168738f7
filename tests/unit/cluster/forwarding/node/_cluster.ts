/** Clusters of simulated servers that forward commands to each other. */

import { ReplyError } from "../../../../_support/mod.ts";
import type {
  SimulatedClient,
  SimulatedServer,
  World,
} from "../../../../_support/simulation/mod.ts";
import { slotOfKey } from "../../../../_support/slots.ts";
import { nodeIdOf, startCluster, untilAgreed } from "../../node/_nodes.ts";

const SLOT_COUNT = 16384;
/** Keys that move at once. */
const BATCH = 3;

/** Runs commands in one pipeline; errors are texts. */
export async function pipeline(
  client: SimulatedClient,
  ...commands: readonly string[]
): Promise<unknown[]> {
  for (const line of commands) client.post(...line.split(" "));
  const replies: unknown[] = [];
  for (const _ of commands) {
    const reply = await client.reply();
    replies.push(reply instanceof ReplyError ? `-${reply.message}` : reply);
  }
  return replies;
}

/** The servers, and the owner of each slot as the test has arranged it. */
export class ForwardingCluster {
  readonly servers: readonly SimulatedServer[];
  readonly ids: readonly string[];
  /** For each slot the index of the server that has it. */
  readonly owners = new Int16Array(SLOT_COUNT);
  readonly #world: World;

  private constructor(
    world: World,
    servers: readonly SimulatedServer[],
    ids: readonly string[],
  ) {
    this.#world = world;
    this.servers = servers;
    this.ids = ids;
    this.owners.forEach((_, slot) =>
      this.owners[slot] = Math.floor(slot * servers.length / SLOT_COUNT)
    );
  }

  /** @param count servers, each the only node of its shard */
  static async start(
    world: World,
    count: number,
    settings = "",
  ): Promise<ForwardingCluster> {
    const servers = await startCluster(
      world,
      count,
      `cluster-forward yes\n${settings}`,
    );
    const ids = await Promise.all(servers.map(nodeIdOf));
    return new ForwardingCluster(world, servers, ids);
  }

  /**
   * Moves a slot with its keys to another server, step by step as `redis-cli` does.
   * False, and all is as before, if it cannot be: there are keys in other databases.
   * @param pause is called between the steps
   */
  async move(
    slot: number,
    to: number,
    pause: () => Promise<void> = () => Promise.resolve(),
  ): Promise<boolean> {
    const from = this.owners[slot];
    if (from === to) return true;
    const [source, target] = [this.servers[from], this.servers[to]];
    const set = (node: SimulatedServer, ...words: string[]) =>
      node.call("CLUSTER", "SETSLOT", slot, ...words);
    await set(target, "IMPORTING", this.ids[from]);
    try {
      await set(source, "MIGRATING", this.ids[to]);
    } catch {
      await set(target, "STABLE");
      return false;
    }
    for (;;) {
      await pause();
      const keys = await source.call("CLUSTER", "GETKEYSINSLOT", slot, BATCH);
      if ((keys as string[]).length === 0) break;
      const place = [target.host, target.port, "", 0, 5000] as const;
      await source.call("MIGRATE", ...place, "KEYS", ...keys as string[]);
    }
    await set(target, "NODE", this.ids[to]);
    this.owners[slot] = to;
    return true;
  }

  /** Moves a slot with its keys to another server, in one step. */
  async moveAtOnce(slot: number, to: number): Promise<void> {
    if (this.owners[slot] === to) return;
    const target = this.servers[to];
    await target.call("CLUSTER", "MIGRATION", "IMPORT", slot, slot);
    const hasMoved = () => {
      const { view } = target.server!.cluster!;
      return view.ownerOf(slot) === view.myShard;
    };
    await this.#world.until("the slot has moved", hasMoved);
    this.owners[slot] = to;
  }

  /** Gives a slot to another server, without its keys: its own has gone. */
  async claim(slot: number, by: number): Promise<void> {
    const server = this.servers[by];
    await server.call("CLUSTER", "SETSLOT", slot, "NODE", this.ids[by]);
    this.owners[slot] = by;
  }

  /** Time passes until all nodes that run tell the same of the slots. */
  async settle(): Promise<void> {
    await untilAgreed(
      this.#world,
      this.servers.filter(({ isAlive }) => isAlive),
    );
  }

  /** A key that a server has, with a name of its own for each `number`. */
  key(index: number, number = 0): string {
    for (let tag = 0;; tag++) {
      const key = `{${tag}}${number}`;
      if (this.owners[slotOfKey(key)] === index) return key;
    }
  }
}
