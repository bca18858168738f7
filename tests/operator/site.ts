/** The deployment that is operated: its nodes and tools, with the model of what they hold. */

import assert from "node:assert/strict";
import { readCopy } from "../../src/cluster/catalog/node/copy_file.ts";
import type { SeededRandom } from "../_support/random.ts";
import {
  BackupMachine,
  type ToolRun,
} from "../_support/simulation/backup_tool.ts";
import type { World } from "../_support/simulation/mod.ts";
import { Absences } from "./absences.ts";
import { discardIgnoredEdits } from "./actions/settings.ts";
import { startOrRepair } from "./directory.ts";
import { Model } from "./model/mod.ts";
import type { Period } from "./model/register.ts";
import { Node } from "./node.ts";
import type { Port, Swarm } from "./swarm.ts";

const TOOL_MS_MAX = 400_000;
const TOOL_ATTEMPTS_MAX = 3;
/** A reply can arrive this long after its sender has died. */
const REPLY_MS = 5;
const FIRST_PASSWORD = "v0";

/** Returns the period whose acknowledged writes may have been on lying disks only, if there is one. */
function periodAtRisk(
  shard: readonly Node[],
  absences: Absences,
): Period | undefined {
  const toMs = Math.max(...shard.map(({ liedMs }) => liedMs ?? 0));
  const fromMs = Math.max(
    ...shard.map((node) => Math.min(node.keptMs, absences.sinceMs(node, toMs))),
  );
  return fromMs < toMs ? { fromMs, toMs: toMs + REPLY_MS } : undefined;
}

export class Site {
  readonly model: Model;
  readonly tools: BackupMachine;
  /** All machines in service, including those that are joining or leaving. */
  nodes: Node[] = [];
  /** The layout that the operator wants. A server outside a cluster is the only shard. */
  shards: Node[][] = [];
  /** The options in the file of the next new node. */
  readonly configuration: Record<string, string>;
  /** The lines that a failure prints. */
  readonly journal: string[] = [];
  /** A fault has hit the current action, so its commands and tools may fail. */
  isDisturbed = false;
  /** The last process of `aikv-cluster` that has changed anything. */
  administration: ToolRun | undefined = undefined;
  hasHadWrongClock = false;
  onFileChange: (node: Node) => void = () => {};
  /** The layout when the deployment was last healthy. */
  #healthyShards: Node[][] = [];
  readonly #absences: Absences;
  #nodeCount = 0;

  constructor(
    readonly world: World,
    public random: SeededRandom,
    readonly swarm: Swarm,
  ) {
    const { users, options } = swarm;
    this.model = new Model(world.time, this.isCluster, users, options);
    this.tools = new BackupMachine(world);
    this.#absences = new Absences(world, () => this.nodes);
    this.configuration = { ...swarm.configuration };
  }

  get isCluster(): boolean {
    return this.swarm.shardCount > 0;
  }

  get nowMs(): number {
    return this.world.time.nowMs;
  }

  /** The nodes that clients use: they have joined, and are not about to be removed. */
  get members(): Node[] {
    return this.#healthyShards.flat()
      .filter((node) => this.shards.flat().includes(node));
  }

  anyNode(): Node {
    return this.random.pick(this.shards.flat());
  }

  anyPort(): Port {
    return this.random.pick(this.swarm.ports);
  }

  note(text: string): void {
    this.journal.push(`${this.nowMs.toFixed().padStart(7)} ms  ${text}`);
  }

  /** Starts empty nodes, with the files that the first ones had. */
  async addNodes(count: number): Promise<Node[]> {
    const { users, options } = this.model;
    for (let added = 0; added < count; added++) {
      const node = new Node(this.world, this.swarm, `node${++this.#nodeCount}`);
      this.note(`${node.name} is set up at ${node.address}`);
      for (const [name, value] of Object.entries(this.configuration)) {
        node.editOption(name, value);
      }
      for (const user of users) {
        node.editUser(user.name, FIRST_PASSWORD);
        user.noteNode(node.name, FIRST_PASSWORD);
      }
      node.onFileChange = () => this.onFileChange(node);
      this.nodes.push(node);
      await startOrRepair(this, node);
      for (const option of options) {
        option.noteNode(node.name, node.optionText(option.name));
      }
    }
    return this.nodes.slice(-count);
  }

  /** Switches machines off for good. */
  retire(nodes: readonly Node[]): void {
    for (const node of nodes) node.crash("power");
    this.nodes = this.nodes.filter((node) => !nodes.includes(node));
  }

  crash(nodes: readonly Node[], ending: "kill" | "power"): void {
    const names = nodes.map(({ name }) => name).join(", ");
    this.note(`${ending === "kill" ? "kill -9" : "the power fails"}: ${names}`);
    this.isDisturbed = true;
    for (const node of nodes) node.crash(ending);
  }

  async start(node: Node): Promise<void> {
    this.note(`${node.name} starts`);
    const isCorrupt = node.liedMs !== undefined &&
      !readCopy(node.server.files, "nodes.conf.catalog");
    await startOrRepair(this, node);
    for (const setting of this.model.settings) {
      if (isCorrupt) setting.noteCorruptCopy(node.name);
      if (node.liedMs !== undefined) setting.noteRollback(node.name);
      setting.noteRestart(node.name);
    }
  }

  /** Starts the nodes that are down, in any order. */
  async startNodes(): Promise<void> {
    for (;;) {
      const node = this.random.pick(this.nodes.filter(({ isDown }) => isDown));
      if (node === undefined) return;
      await this.start(node);
    }
  }

  /** Sends an operator's command, and returns whether it was acknowledged. */
  async command(
    node: Node,
    command: string[],
    port: Port = "own",
    expectedError?: RegExp,
  ): Promise<boolean> {
    const text = command.join(" ").replaceAll("\n", " ");
    this.note(`${node.name}, ${port} port: ${text}`);
    const reply = await node.send(command, port);
    if (!(reply instanceof Error)) return true;
    this.note(`  ${reply.message}`);
    assert(
      this.isDisturbed || expectedError?.test(reply.message),
      `${text} fails without a fault: ${reply.message}`,
    );
    return false;
  }

  /** Waits for a tool to exit, and meanwhile restarts the nodes that crash. */
  async finish(run: ToolRun): Promise<ToolRun> {
    const hasExited = () => run.exitCode !== undefined;
    const needsCare = () => hasExited() || this.nodes.some((one) => one.isDown);
    for (;;) {
      const isInTime = await this.world.time.runUntil(needsCare, TOOL_MS_MAX);
      assert(isInTime, `the tool does not exit\n${run.output}`);
      if (hasExited()) return run;
      await this.world.run(this.random.pick([0, 100, 1500]));
      await this.startNodes();
    }
  }

  /** Runs `aikv-cluster`, and after a fault again with the same arguments, as the manual says. */
  async administer(...args: string[]): Promise<void> {
    for (let attempt = 1;; attempt++) {
      this.note(`aikv-cluster ${args.join(" ")}`);
      const run = this.tools.startAdmin(...args, "--wait", "60");
      this.administration = run;
      const { exitCode, output } = await this.finish(run);
      if (exitCode === 0) return;
      this.note(`  ${output.trim().split("\n").at(-1)}`);
      assert(
        this.isDisturbed && attempt < TOOL_ATTEMPTS_MAX,
        `aikv-cluster ${args[0]} fails\n${output}`,
      );
      await this.startNodes();
      await this.world.run(6_000);
    }
  }

  /** Starts all nodes, waits until they are healthy, and tells the model what they may have lost. */
  async recover(): Promise<void> {
    const deadlineMs = this.nowMs + 90_000;
    for (let pauseMs = 50;; pauseMs = Math.min(2 * pauseMs, 2_000)) {
      await this.startNodes();
      const problem = await this.#problem();
      if (problem === undefined) break;
      assert(this.nowMs < deadlineMs, `the nodes do not recover\n${problem}`);
      if (this.swarm.hasLyingDisks) {
        for (const shard of this.#healthyShards) await this.#decide(shard);
        await this.#deleteStrayKeys(problem);
      }
      if (problem.includes("Ignoring ")) {
        for (const node of this.members) await discardIgnoredEdits(this, node);
      }
      await this.world.run(pauseMs);
    }
    if (this.swarm.hasReplicaMigration) this.#followMigrations();
    this.#allowLosses();
    this.#healthyShards = this.shards;
  }

  /** Follows "Restored and repaired directories" of docs/operating/cluster-failures.md. */
  async #decide(shard: readonly Node[]): Promise<void> {
    for (const node of shard) {
      const problem = node.cluster?.shard.problem ?? "";
      if (problem.includes("refuses a full sync")) {
        await this.command(node, ["CLUSTER", "RESYNC"]);
      } else if (problem.includes("Restart this node")) {
        this.note(`${node.name} asks for a restart`);
        return void await node.shutDown("shutdown");
      } else if (problem.includes("no copy is known to be complete")) {
        // Nothing proves that a write which was on its way had no reply.
        const endOf = (hasLied: boolean) =>
          Math.max(
            ...shard.filter(({ liedMs }) => hasLied === (liedMs !== undefined))
              .map(({ cluster }) => cluster?.shard.offset ?? 0),
          );
        assert(
          periodAtRisk(shard, this.#absences) || endOf(true) > endOf(false),
          `the shard waits, although an honest node has everything\n${problem}`,
        );
        // A repaired copy has holes, so an honest one is better even if it promises nothing.
        const best = shard.filter(({ liedMs }) => liedMs === undefined)
          .concat(shard)
          .reduce((one, other) => other.keptMs > one.keptMs ? other : one);
        await this.command(
          best,
          ["CLUSTER", "FAILOVER", "TAKEOVER"],
          "own",
          /restart this node/i,
        );
        if (!best.cluster?.shard.problem?.includes("Restart this node")) return;
        // It has to refuse, and its own advice comes next.
        await this.world.run(1_000);
      }
    }
  }

  /** A shard whose only data are another shard's files starts with them, and reports their keys. */
  async #deleteStrayKeys(problem: string): Promise<void> {
    const [, address] = /are open on (\S+) for/.exec(problem) ?? [];
    const node = this.nodes.find((one) => one.address === address);
    const shard = this.#healthyShards.find((one) => one.includes(node));
    if (
      shard === undefined || periodAtRisk(shard, this.#absences)?.fromMs !== 0
    ) return;
    this.note(`${node.name}'s keys of other shards are deleted`);
    for (const slot of [...node.cluster?.view.myShard.importing.keys() ?? []]) {
      const keys = await node.send(["CLUSTER", "GETKEYSINSLOT", slot, 1000]);
      if (keys instanceof Error) return;
      await node.pipeline([
        ...keys.flatMap((key) => [["ASKING"], ["DEL", key]]),
        ["CLUSTER", "SETSLOT", slot, "STABLE"],
      ], "direct");
    }
  }

  /** Accepts the layout that replicas have chosen by themselves. */
  #followMigrations(): void {
    const shardOf = (node: Node) => node.cluster.view.myShard.id;
    const found = [...Map.groupBy(this.shards.flat(), shardOf).values()];
    const text = (shards: Node[][]) =>
      shards.map((shard) => shard.map(({ name }) => name)).join(" and ");
    if (text(found) === text(this.shards)) return;
    this.note(`a replica has migrated: the shards are ${text(found)}`);
    assert.equal(found.length, this.shards.length);
    this.shards = found;
  }

  async #problem(): Promise<string | undefined> {
    const outageCount = () => this.nodes.flatMap((one) => one.outages).length;
    const before = outageCount();
    for (const node of this.nodes) {
      assert(node.isDown || node.server.isAlive, `${node.name} has exited`);
      const [size, info] = await node.pipeline(
        [["DBSIZE"], ["INFO", "replication", "cluster"]],
        this.isCluster ? "shared" : "own",
      );
      const problem = size instanceof Error
        ? size.message
        : /master_link_status:down|cluster_store_state:un.*/.exec(info)?.[0];
      if (problem !== undefined) return `${node.name}: ${problem}`;
    }
    const hasChanged = before > 0 || this.isDisturbed ||
      this.shards !== this.#healthyShards;
    if (this.isCluster && hasChanged) {
      const run = this.tools
        .startAdmin("status", "--node", this.anyNode().address);
      if ((await this.finish(run)).exitCode !== 0) return run.output;
    }
    const hasCrashed = outageCount() > before ||
      this.nodes.some(({ isDown }) => isDown);
    return hasCrashed ? "a node has crashed" : undefined;
  }

  /** A shard loses nothing while one node that was in sync keeps running. Otherwise its disks count. */
  #allowLosses(): void {
    const survivors = this.members.filter((one) => one.outages.length === 0);
    const shards = [...this.#healthyShards, ...this.shards];
    const exposed = shards
      .filter((shard) => !shard.some((node) => survivors.includes(node)));
    for (const node of new Set(exposed.flat())) {
      if (node.liedMs !== undefined) continue;
      for (const { fromMs, toMs, keptMs, isFromLog } of node.outages) {
        if (keptMs === Infinity) continue;
        this.note(`${node.name} may lose writes since ${keptMs.toFixed()} ms`);
        this.model.mayLose({ fromMs: keptMs, toMs }, fromMs);
        const syncs = this.nodes
          .every(({ options }) => options.clusterTransactionFsync);
        if (this.isCluster && !(isFromLog && syncs)) {
          this.model.isAtomic = false;
        }
      }
    }
    for (
      const period of this.#healthyShards.map((shard) =>
        periodAtRisk(shard, this.#absences)
      )
    ) {
      if (period === undefined) continue;
      this.note(
        `no honest node has the writes since ${period.fromMs.toFixed()} ms`,
      );
      this.model.mayLose(period, period.toMs);
      if (this.shards.length > 1) this.model.isAtomic = false;
    }
    for (const node of shards.flat()) {
      node.outages.length = 0;
      node.liedMs = undefined;
    }
    this.#absences.clear();
  }
}
