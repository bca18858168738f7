/** The processes of the nodes that the plan gives a machine. */

import { FileError } from "../../base/file_error.ts";
import { ignoreServerError } from "../common/server.ts";
import type { Directive } from "./configuration.ts";
import type { MachineFolder } from "./folder.ts";
import { LocalCluster } from "./local_cluster.ts";
import type { Host } from "./parts.ts";
import type { Plan } from "./plan.ts";
import { storeOf } from "./plan_store.ts";
import { NodeProcess } from "./process.ts";

/** What the processes report. */
export interface NodeEvents {
  /** A node is about to start, for the first time or again. */
  onStart(): void;
  /** A node has failed in a way that may recur. Returns whether to give up. */
  isHopeless(reason: string): boolean;
  /** No node runs any more. */
  onEnd(): void;
}

/** Starts and stops nodes, and keeps the running ones' settings current. */
export class NodeSet {
  readonly #host: Host;
  readonly #folder: MachineFolder;
  readonly #events: NodeEvents;
  readonly #processes = new Map<number, NodeProcess>();
  /** Those that have left the plan, until they have ended. */
  readonly #leaving = new Set<NodeProcess>();
  /** By running node: the settings that have changed since it started, and that it lacks. */
  readonly #pending = new Map<number, ReadonlyMap<string, string>>();
  /** Their `cluster-store`, if the cluster runs its own etcd. It may lag behind the plan's. */
  #store: string | false;
  #isEnding = false;

  constructor(host: Host, folder: MachineFolder, events: NodeEvents) {
    this.#host = host;
    this.#folder = folder;
    this.#events = events;
    const { hasEtcd, plan } = folder.facts;
    this.#store = hasEtcd && storeOf(folder, plan);
  }

  get #all(): NodeProcess[] {
    return [...this.#processes.values(), ...this.#leaving];
  }

  /** Whether a node is supervised, or has left the plan and still runs. */
  has(number: number): boolean {
    return this.#all.some(({ node }) => node.number === number);
  }

  get isRestarting(): boolean {
    return this.#all.some(({ isRestarting }) => isRestarting);
  }

  /** Keeps a copy of a newer plan, and tells the nodes where etcd's members are. */
  adopt(plan: Plan): void {
    const folder = this.#folder;
    const { hasEtcd, plan: copy } = folder.facts;
    const isNewer = plan.version > copy.version;
    const store = hasEtcd && storeOf(folder, isNewer ? plan : copy);
    if (store && store !== this.#store) {
      this.configure([["cluster-store", store]]);
    }
    if (!isNewer) return;
    // A running node refuses another etcd than the one that it knows.
    if (plan.etcdGeneration !== copy.etcdGeneration) {
      for (const process of this.#processes.values()) process.restart();
    }
    folder.change(() => ({ plan }));
  }

  /** Has just the nodes of the folder's plan run. */
  follow(): void {
    if (this.#isEnding) return;
    const { numbers, nodeFiles, path } = this.#folder;
    for (const [number, process] of this.#processes) {
      if (numbers.includes(number)) continue;
      this.#host.log(`${process.node.name} has left the cluster; stopping it.`);
      this.#processes.delete(number);
      this.#pending.delete(number);
      if (process.isRunning) this.#leaving.add(process);
      process.end();
    }
    const added = numbers.filter((number) => !this.has(number));
    if (added.length === 0) return;
    for (const number of added) nodeFiles.restore(numbers, number);
    const nodes = nodeFiles.read(added);
    const more = this.#processes.size > 0 ? " more" : "";
    const noun = added.length === 1 ? "node" : "nodes";
    this.#host.log(`Starting ${added.length}${more} ${noun} in ${path}`);
    for (const node of nodes) {
      const onStart = (): void => this.#prepare(node.number);
      const process = new NodeProcess(this.#host, node, onStart);
      this.#processes.set(node.number, process);
      void this.#supervise(process);
    }
  }

  #prepare(number: number): void {
    this.#pending.delete(number);
    this.#events.onStart();
    const numbers = [...this.#processes.keys()];
    const { nodeFiles } = this.#folder;
    if (!numbers.some((one) => nodeFiles.has(one))) return;
    try {
      nodeFiles.restore(numbers, number);
    } catch (error) {
      // The node fails for want of its file, and says so.
      if (!(error instanceof FileError)) throw error;
    }
  }

  async #supervise(process: NodeProcess): Promise<void> {
    await process.run((reason) =>
      this.#events.isHopeless(`${process.node.name} cannot start: ${reason}`)
    );
    const hasLeft = this.#leaving.delete(process);
    // One that is about to start again would be alone: all others were shut down.
    const isOver = (this.#isEnding || !hasLeft) &&
      !this.#all.some(({ isRunning }) => isRunning);
    if (isOver) this.#events.onEnd();
  }

  restart(number: number): void {
    this.#processes.get(number)?.restart();
  }

  /** Writes settings to the nodes' files, for {@linkcode applySettings} to send. */
  configure(directives: readonly Directive[]): void {
    this.#folder.nodeFiles.configure(this.#folder.numbers, directives);
    const values = directives.map(([name, value]) => [name, value] as const);
    this.#store = new Map(values).get("cluster-store") ?? this.#store;
    for (const number of this.#processes.keys()) {
      const earlier = this.#pending.get(number) ?? [];
      this.#pending.set(number, new Map([...earlier, ...values]));
    }
  }

  /** Resolves to whether all nodes have their settings. */
  async applySettings(): Promise<boolean> {
    if (this.#pending.size === 0) return true;
    using local = new LocalCluster(this.#host, this.#folder);
    for (const [index, { number }] of local.nodes.entries()) {
      const values = this.#pending.get(number);
      if (values === undefined) continue;
      await local.ownConnections.at(local.addresses[index])
        .call("CONFIG", "SET", ...[...values].flat())
        .then(() => this.#pending.delete(number), ignoreServerError);
    }
    return this.#pending.size === 0;
  }

  /** Ends all nodes in an orderly way; the second time, without saving their data. */
  end(): void {
    this.#isEnding = true;
    for (const process of this.#all) process.end();
    if (!this.#all.some(({ isRunning }) => isRunning)) this.#events.onEnd();
  }
}
