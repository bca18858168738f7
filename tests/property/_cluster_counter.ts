/** A client of a cluster that counts in one key, wherever that goes. */

import { strict as assert } from "node:assert";
import { ReplyError } from "../_support/mod.ts";
import type {
  SimulatedClient,
  SimulatedServer,
  World,
} from "../_support/simulation/mod.ts";

/** Pause before a command is sent again. */
const RETRY_MS = 20;

export class ClusterCounter {
  readonly key: string;
  /** The last value that a node has replied with. */
  value = 0;
  /** Requests since then whose outcome is not known. */
  #unsure = 0;
  /** How often it was sent elsewhere. */
  redirections = 0;
  readonly #world: World;
  readonly #clients = new Map<SimulatedServer, SimulatedClient>();
  #node: SimulatedServer;
  /** Tells how often the key may have been lost with all that had it. */
  readonly #lossCount: () => number;
  /** The same, as the node was asked that has replied with the value. */
  #lossesKnown = 0;

  /** @param lossCount by default no write may be missing, whatever happens */
  constructor(world: World, key: string, lossCount = () => 0) {
    this.#world = world;
    this.key = key;
    this.#lossCount = lossCount;
    this.#node = world.servers[0];
  }

  /** Counts on, until a node says that it has. */
  async increment(): Promise<void> {
    let isAsking = false;
    for (;;) {
      const losses = this.#lossCount();
      const reply = await this.#send(isAsking);
      isAsking = false;
      if (typeof reply === "number") {
        const most = this.value + 1 + this.#unsure;
        const least = this.#lossCount() > this.#lossesKnown ? 0 : this.value;
        assert(
          reply > least && reply <= most,
          `${this.key}: ${reply} after ${this.value}, ${most} at most`,
        );
        this.value = reply;
        this.#lossesKnown = losses;
        this.#unsure = 0;
        return;
      }
      const [, kind, , host] = /^(MOVED|ASK) (\d+) ([\d.]+):/.exec(reply) ?? [];
      if (kind === undefined) {
        await this.#world.run(RETRY_MS);
        this.#node = this.#anyNode();
      } else {
        this.redirections++;
        this.#node = this.#world.servers.find((node) => node.host === host)!;
        isAsking = kind === "ASK";
      }
    }
  }

  /** Gives up on a node that will never close the connection. */
  disconnect(node: SimulatedServer): void {
    this.#clients.get(node)?.close();
  }

  #anyNode(): SimulatedServer {
    return this.#world.random.pick(this.#world.servers);
  }

  /** A number, or why there is none. */
  async #send(isAsking: boolean): Promise<number | string> {
    const node = this.#node;
    try {
      let client = this.#clients.get(node);
      if (client === undefined || client.isClosed) {
        if (!node.isAlive) return "it does not run";
        client = await node.connect();
        this.#clients.set(node, client);
      }
      if (isAsking) await client.call("ASKING");
      this.#unsure++;
      const reply = await client.call("INCR", this.key);
      this.#unsure--;
      return Number(reply);
    } catch (error) {
      if (error instanceof ReplyError) {
        this.#unsure--;
        return error.message;
      }
      // Whatever is still under way there may yet be done.
      this.#clients.get(node)?.close();
      this.#clients.delete(node);
      return String(error);
    }
  }
}
