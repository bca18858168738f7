/** A cluster at work: its nodes are started, made one, looked after, and ended. */

import { lostLine, notReadyLine, readyLines } from "./announcements.ts";
import type { ClusterFolder, LocalNode } from "./folder.ts";
import { form, masterCount } from "./forming.ts";
import type { Host } from "./host.ts";
import { NodeSupervisor } from "./supervisor.ts";
import { NodeError } from "./node_client.ts";
import { awaitReplication, findReplicationProblem } from "./replication.ts";
import { moveShare } from "./sharing.ts";
import { awaitNodes } from "./waiting.ts";

/** The folder is looked at so often, for nodes that were added to it. */
const LOOK_MS = 500;
/** Pause after a failure that may pass. */
const RETRY_MS = 2000;

/** Supervises all nodes of a directory, including those that are added to it. */
export class Service {
  readonly #host: Host;
  readonly #folder: ClusterFolder;
  #supervisors: NodeSupervisor[] = [];
  /** Those of removed nodes, whose processes may still be ending. */
  readonly #retired: NodeSupervisor[] = [];
  readonly #ended = Promise.withResolvers<void>();
  /** All nodes have served: what fails now may get better. */
  #isProven = false;
  /** Replication was reported as broken, and "Ready" is still to be logged. */
  #isDegraded = false;
  #isEnding = false;
  #failure: string | undefined = undefined;

  /** The folder must be locked. */
  constructor(host: Host, folder: ClusterFolder) {
    this.#host = host;
    this.#folder = folder;
  }

  /**
   * Resolves when all nodes have ended: to undefined if somebody wanted that, and else
   * to the reason why they do not become a cluster. Whatever goes wrong, none is left.
   */
  async run(): Promise<string | undefined> {
    try {
      // Nodes that have ended need not be waited for any more.
      await Promise.race([this.#ended.promise, this.#serve()]);
    } catch (error) {
      this.end();
      if (this.#supervisors.length > 0) await this.#ended.promise;
      throw error;
    }
    return this.#failure;
  }

  /** Ends all nodes in an orderly way; the second time, without saving their data. */
  end(): void {
    this.#isEnding = true;
    for (const supervisor of this.#supervisors) supervisor.end();
  }

  #fail(reason: string): void {
    if (this.#isEnding) return;
    this.#failure = reason;
    this.end();
  }

  // --------------------------------------------------------------- processes

  /** Starts nodes that do not run yet. */
  #startNodes(nodes: readonly LocalNode[]): void {
    for (const node of nodes.slice(this.#supervisors.length)) {
      const supervisor = new NodeSupervisor(this.#host, node);
      this.#supervisors.push(supervisor);
      this.#supervise(supervisor);
    }
  }

  async #supervise(supervisor: NodeSupervisor): Promise<void> {
    await supervisor.run((reason) => {
      if (this.#isProven) return false;
      this.#fail(`${supervisor.node.name} cannot start: ${reason}`);
      return true;
    });
    const supervisors = [...this.#supervisors, ...this.#retired];
    if (supervisors.some(({ isRunning }) => isRunning)) return;
    // One that is about to start again would be alone: all others were shut down.
    this.end();
    this.#ended.resolve();
  }

  // ----------------------------------------------------------------- cluster

  async #serve(): Promise<void> {
    while (!this.#isEnding) {
      const nodes = this.#look();
      if (nodes.length > this.#supervisors.length) await this.#begin(nodes);
      else if (this.#isDegraded) {
        const problem = await findReplicationProblem(this.#host, nodes);
        if (problem === undefined) this.#announce(nodes, undefined);
      }
      await this.#host.sleep(LOOK_MS);
    }
    await this.#ended.promise;
  }

  /** The nodes that the folder has. Throws what is wrong with it, but not once nodes run. */
  #look(): readonly LocalNode[] {
    const known = () => this.#supervisors.map(({ node }) => node);
    try {
      const { nodes, removed = [] } = this.#folder.facts;
      this.#retire(removed);
      return nodes > this.#supervisors.length ? this.#folder.nodes : known();
    } catch (error) {
      // The process that adds nodes says it, too.
      if (this.#supervisors.length > 0) return known();
      throw error;
    }
  }

  /** Shuts down the nodes with these numbers, which have left the cluster. */
  #retire(numbers: readonly number[]): void {
    for (const number of numbers) {
      const name = `node${number}`;
      const supervisor = this.#supervisors.find(({ node }) =>
        node.name === name
      );
      if (supervisor === undefined) continue;
      this.#host.log(`${name} was removed from the cluster; stopping it.`);
      this.#supervisors = this.#supervisors.filter((one) => one !== supervisor);
      this.#retired.push(supervisor);
      supervisor.end();
    }
  }

  /** Starts nodes, and has them become part of the cluster. */
  async #begin(nodes: readonly LocalNode[]): Promise<void> {
    const host = this.#host;
    const { joined, replicas } = this.#folder.facts;
    const running = this.#supervisors.length;
    const count = `${nodes.length - running}${running > 0 ? " more" : ""}`;
    const things = nodes.length - running === 1 ? "node" : "nodes";
    host.log(`Starting ${count} ${things} in ${this.#folder.path}`);
    this.#startNodes(nodes);
    const serve = (sign: string, onLost?: (node: LocalNode) => void) =>
      awaitNodes(host, nodes, sign, () => this.#isEnding, onLost);
    if (joined < nodes.length) {
      if (!await serve("cluster_state:")) return;
      await this.#insist(() => form(host, nodes, joined, replicas));
    }
    const onLost = (node: LocalNode) =>
      host.log(lostLine(node, this.#folder.path));
    if (!await serve("cluster_state:ok", onLost)) return;
    this.#isProven = true;
    const problem = await awaitReplication(host, nodes, () => this.#isEnding);
    if (this.#isEnding) return;
    this.#announce(nodes, problem);
    if (joined === nodes.length) return;
    if (joined > 0) await this.#share(nodes.slice(joined), replicas);
    if (!this.#isEnding) this.#folder.noteJoined(nodes.length);
  }

  /** Logs that the cluster is ready, or the problem of its replication. */
  #announce(nodes: readonly LocalNode[], problem: string | undefined): void {
    this.#isDegraded = problem !== undefined;
    const lines = problem === undefined
      ? readyLines(nodes)
      : [notReadyLine(problem)];
    for (const line of lines) this.#host.log(line);
  }

  /** Gives new masters their share of the slots. */
  async #share(
    newcomers: readonly LocalNode[],
    replicas: number,
  ): Promise<void> {
    const host = this.#host;
    const masters = newcomers.slice(0, masterCount(newcomers.length, replicas));
    host.log(
      `Migrating slots to ${masters.map(({ name }) => name).join(", ")}`,
    );
    for (let isLeft = true; isLeft;) {
      await this.#insist(async () => isLeft = await moveShare(host, masters));
      if (this.#isEnding) return;
    }
    host.log("Slots are balanced across all masters.");
  }

  /** Does something again until it works, or the cluster ends; at first, it has to work at once. */
  async #insist(act: () => Promise<unknown>): Promise<void> {
    while (!this.#isEnding) {
      try {
        await act();
        return;
      } catch (error) {
        if (!(error instanceof NodeError)) throw error;
        if (!this.#isProven) return this.#fail(error.message);
        this.#host.log(`${error.message}. Retrying.`);
        await this.#host.sleep(RETRY_MS);
      }
    }
  }
}
