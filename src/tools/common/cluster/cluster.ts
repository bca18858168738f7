/** A cluster as it is asked about itself and told things: one connection to each node. */

import { within } from "../../../base/sleep.ts";
import { addressText, type Endpoint } from "../address.ts";
import {
  asServerError,
  byteStringOf,
  type Connect,
  ifRefused,
  ignoreServerError,
  Info,
  NO_CLUSTER,
  recordsOf,
  Server,
  ServerError,
} from "../server.ts";
import { ClusterMap, type ClusterNode } from "./cluster_map.ts";

/** Nodes that take longer to answer are left out for now. */
const PATIENCE_MS = 1000;

/** An order is given so often, as long as the connection breaks. */
const TRIES_MAX = 3;

/** Something that is asked of a node, over the connection to it. */
type Question<Answer> = (server: Server, node: ClusterNode) => Promise<Answer>;

/** A node with the connection to it. */
interface Member {
  readonly server: Server;
  /** Questions that it has not answered. They take turns. */
  open: number;
  last: Promise<void>;
}

/** Further questions are not put to a node that does not answer. */
const OPEN_MAX = 3;

/** Id of a server that is no node of a cluster. */
const SINGLE = "single";
/** The last states of a slot migration of Valkey. */
const ENDED = ["success", "failed", "cancelled"];

/** `CLUSTER NODES` of a server; one that is in no cluster appears as having all slots. */
async function nodesOf(server: Server): Promise<string> {
  const reply = await server.call("CLUSTER", "NODES")
    .catch(ifRefused(undefined, NO_CLUSTER));
  if (reply !== undefined) return byteStringOf(reply);
  const info = await server.info();
  if (info.number("cluster_enabled") === 1) {
    throw new ServerError(
      `${server.name} hides its cluster on this port. Specify its direct port instead.`,
    );
  }
  if (info.get("role") === "slave") {
    throw new ServerError(
      `${server.name} is a replica. Specify its master instead.`,
    );
  }
  const { port } = server.endpoint;
  return `${SINGLE} :${port}@0 myself,master - 0 0 0 connected 0-16383`;
}

/** Whether a node exports or imports slots in an atomic migration, which `CLUSTER NODES` does not show. */
async function isMigrating(server: Server): Promise<boolean> {
  const info = new Info(byteStringOf(await server.call("CLUSTER", "INFO")));
  const tasks = info.get("cluster_slot_migration_active_tasks");
  if (tasks !== "") return Number(tasks) > 0;
  const jobs = await server.call("CLUSTER", "GETSLOTMIGRATIONS");
  return recordsOf(jobs).some(({ state }) => !ENDED.includes(state));
}

/** A client of all nodes of a cluster. All nodes have the same log-in. */
export class Cluster {
  /** The node that was named, and the log-in. */
  readonly endpoint: Endpoint;
  readonly #connect: Connect;
  readonly #patienceMs: number;
  readonly #members = new Map<string, Member>();
  #map: ClusterMap | undefined = undefined;

  constructor(endpoint: Endpoint, connect: Connect, patienceMs = PATIENCE_MS) {
    this.#patienceMs = patienceMs;
    this.endpoint = endpoint;
    this.#connect = connect;
  }

  /** It is one server, and no cluster. */
  get isSingle(): boolean {
    return this.nodes.some(({ id }) => id === SINGLE);
  }

  /** Its kind, for messages. */
  get noun(): string {
    return this.isSingle ? "server" : "cluster";
  }

  /** The cluster as `refresh` has found it last. */
  get map(): ClusterMap {
    return this.#map!;
  }

  /** All nodes, replicas included, but for those without an address. */
  get nodes(): readonly ClusterNode[] {
    return [...this.map.nodes.values()].filter(({ port }) => port > 0);
  }

  endpointOf({ host, port }: ClusterNode): Endpoint {
    return { ...this.endpoint, host, port };
  }

  #memberOf(endpoint: Endpoint): Member {
    return this.#members.getOrInsertComputed(addressText(endpoint), () => ({
      server: new Server(endpoint, this.#connect),
      open: 0,
      last: Promise.resolve(),
    }));
  }

  /** Asks all nodes for what they know. Rejects with `ServerError` if none answers. */
  async refresh(): Promise<ClusterMap> {
    if (this.#map === undefined) {
      const { server } = this.#memberOf(this.endpoint);
      const text = await server.retry(() => nodesOf(server));
      this.#map = new ClusterMap([{ host: this.endpoint.host, text }]);
    }
    const answers = await this.ask(this.nodes, async (server, node) => ({
      // In this order a migration that ends in between shows in the map.
      isMigrating: node.isMaster && node.id !== SINGLE &&
        // A server that has neither command has no such migrations.
        await isMigrating(server).catch(ifRefused(false)),
      text: await nodesOf(server),
    }));
    if (answers.size === 0) {
      throw new ServerError("No node of the cluster can be reached", true);
    }
    this.#map = new ClusterMap(
      [...answers].map(([{ host }, answer]) => ({ host, ...answer })),
    );
    return this.#map;
  }

  /**
   * Asks several nodes at once, and returns the answers that come soon. A question is
   * repeated if its connection is dropped.
   */
  async ask<Answer>(
    nodes: readonly ClusterNode[],
    question: Question<Answer>,
  ): Promise<ReadonlyMap<ClusterNode, Answer>> {
    const answers = new Map<ClusterNode, Answer>();
    const asked = nodes.map((node) => {
      const member = this.#memberOf(this.endpointOf(node));
      if (member.open === OPEN_MAX) return;
      member.open++;
      const { server } = member;
      return member.last = member.last
        .then(() => server.retry(() => question(server, node)))
        .then((answer) => void answers.set(node, answer), ignoreServerError)
        .finally(() => member.open--);
    });
    await within(Promise.all(asked), this.#patienceMs, undefined);
    // Those that come later are nobody's.
    return new Map(answers);
  }

  /** Nodes that are to do something together, by connections of their own. */
  groupOf(nodes: readonly ClusterNode[]): NodeGroup {
    return new NodeGroup(
      nodes.map((node) => [
        node,
        new Server(this.endpointOf(node), this.#connect),
      ]),
    );
  }

  /** Has nodes do something together, once. See {@linkcode NodeGroup.each}. */
  async tell<Answer>(
    nodes: readonly ClusterNode[],
    order: Question<Answer>,
  ): Promise<ReadonlyMap<ClusterNode, Answer>> {
    using group = this.groupOf(nodes);
    return await group.each(order);
  }

  /** `tell` for all masters. The answers are in the order of their slots. */
  async tellMasters<Answer>(order: Question<Answer>): Promise<Answer[]> {
    return [...(await this.tell(this.map.masters, order)).values()];
  }

  /** `tell` for one master, which stands for the cluster. */
  async tellOne<Answer>(order: Question<Answer>): Promise<Answer> {
    const answers = await this.tell(this.map.masters.slice(0, 1), order);
    return [...answers.values()][0];
  }

  close(): void {
    for (const { server } of this.#members.values()) server.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }
}

/** Several nodes, each with a connection to it. */
export class NodeGroup {
  readonly #members: readonly (readonly [ClusterNode, Server])[];

  constructor(members: readonly (readonly [ClusterNode, Server])[]) {
    this.#members = members;
  }

  get nodes(): readonly ClusterNode[] {
    return this.#members.map(([node]) => node);
  }

  /**
   * Has all of them do something, at once. An order may be given again, if a connection
   * breaks. Rejects with the `ServerError` of a node that does not obey.
   */
  async each<Answer>(
    order: Question<Answer>,
  ): Promise<ReadonlyMap<ClusterNode, Answer>> {
    const answers = await Promise.all(
      this.#members.map(async ([node, server]) => {
        for (let tries = 1;; tries++) {
          try {
            return [node, await order(server, node)] as const;
          } catch (error) {
            if (!asServerError(error).isAbsence || tries === TRIES_MAX) {
              throw error;
            }
          }
        }
      }),
    );
    return new Map(answers);
  }

  [Symbol.dispose](): void {
    for (const [, server] of this.#members) server.close();
  }
}
