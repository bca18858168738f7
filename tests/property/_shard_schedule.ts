/**
 * One course of events for a simulated shard: it forms, whatever can go wrong does,
 * then all is well again, or all but one thing, and it has to serve.
 */

import type { ShardRecord } from "../../src/cluster/election/record.ts";
import { SeededRandom } from "../_support/random.ts";
import { BrokenHistory } from "./_shard_history.ts";
import type { MemberClass } from "./_shard_process.ts";
import { type ShardNode, withoutEnd } from "./_shard_node.ts";
import { ShardWorld } from "./_shard_world.ts";

/** T of the protocol. */
const FAILOVER_MS = 1000;

/** Once all is well a shard serves again within so long. */
const HEALING_MS_MAX = 12 * FAILOVER_MS;

export interface Outcome {
  readonly answerCount: number;
  readonly electionCount: number;
  readonly lossCount: number;
  readonly healingMs: number;
}

/** A fault that lasts, as in the exhaustive model. */
type LastingFault = "none" | "silent" | "cut off" | "cut link" | "no store";

export function runSchedule(Member: MemberClass, seed: number): Outcome {
  const schedule = new Schedule(Member, seed);
  try {
    return schedule.run();
  } catch (error) {
    if (error instanceof Error) {
      error.message =
        `seed ${seed}: ${error.message} (${schedule.description})`;
    }
    throw error;
  }
}

class Schedule {
  readonly #random: SeededRandom;
  readonly #world: ShardWorld;
  readonly #minInSync: number;
  /** The minimum is that of R39, and `#minInSync` its lower bound. */
  readonly #isAuto: boolean;
  readonly #isDurable: boolean;
  /**
   * Copies that may be lost: so many, whichever they are; or any number, but never
   * the last of those that are listed; or all of them.
   */
  #losses: number | "not the last" | "all";
  #fault: LastingFault = "none";
  /** Backup of the store; undefined if it is never lost in this schedule. */
  #snapshot: ShardRecord | undefined = undefined;

  constructor(Member: MemberClass, seed: number) {
    const random = new SeededRandom(seed);
    const nodeCount = random.pickWeighted([[1, 1], [4, 2], [12, 3], [3, 5]]);
    this.#random = random;
    this.#minInSync = nodeCount === 1 ? 1 : random.integer(1, 2);
    this.#isAuto = this.#minInSync === 1 && seed % 2 === 1;
    this.#isDurable = random.chance(0.4);
    this.#losses = nodeCount === 1 ? "all" : random.pickWeighted<
      number | "not the last" | "all"
    >([[3, this.#minInSync - 1], [5, "not the last"], [2, "all"]]);
    this.#world = new ShardWorld({
      Member,
      random,
      nodeCount,
      minInSync: this.#isAuto ? "auto" : this.#minInSync,
      isDurable: this.#isDurable,
      failoverMs: FAILOVER_MS,
      messageMsMax: 20,
      storeMsMax: 20,
      hasProofs: random.chance(0.3),
    });
    this.#world.canLoseAll = this.#losses === "all";
  }

  get description(): string {
    const { nodes, nowMs, store: { record } } = this.#world;
    const wanted = nodes.filter(({ isWanted }) => isWanted).length;
    return `${nodes.length} nodes, ${wanted} wanted, ` +
      `min-in-sync ${this.#isAuto ? "auto" : this.#minInSync}, ` +
      `${this.#isDurable ? "durable, " : ""}losses: ${this.#losses}, ` +
      `lasting fault: ${this.#fault}, ` +
      `at ${Math.round(nowMs)} ms, ${JSON.stringify(record)}`;
  }

  /** The most copies that a write may need. */
  get #neededCount(): number {
    const wanted = this.#world.nodes.filter(({ isWanted }) => isWanted);
    return this.#isAuto && wanted.length >= 3 ? 2 : this.#minInSync;
  }

  run(): Outcome {
    const world = this.#world;
    this.#awaitService("a new shard does not form", world.nodes.length);
    world.slowChance = 0.02;
    if (this.#random.chance(0.4)) this.#snapshot = world.store.record;
    const endMs = world.nowMs + this.#random.integer(4, 16) * FAILOVER_MS;
    while (world.nowMs < endMs) {
      this.#makeTrouble();
      this.#serveClients(this.#random.integer(20, 1500));
    }
    this.#heal();
    const healingMs = this.#awaitService("the shard does not serve again", 0);
    this.#rest();
    const { history: { answerCount, lossCount }, electionCount } = world;
    return { answerCount, electionCount, lossCount, healingMs };
  }

  // -------------------------------------------------------------------- clients

  #serveClients(ms: number): void {
    const world = this.#world;
    const random = this.#random;
    const endMs = world.nowMs + ms;
    while (world.nowMs < endMs) {
      world.run(random.integer(1, 60));
      const node = random.chance(0.5)
        ? world.servingNode ?? random.pick(world.nodes)
        : random.pick(world.nodes);
      world.ask(node, random.chance(0.4));
    }
  }

  /** Waits for a write and a read to be answered, and for so many copies in sync. */
  #awaitService(complaint: string, copyCount: number): number {
    const world = this.#world;
    const sinceMs = world.nowMs;
    for (;;) {
      this.#serveClients(50);
      const { lastReadMs, lastWriteMs, store: { record } } = world;
      const isServing = Math.min(lastReadMs, lastWriteMs) > sinceMs + 50 &&
        world.servingNode !== undefined;
      if (isServing && record.inSync.length >= copyCount) {
        return world.nowMs - sinceMs;
      }
      if (world.nowMs - sinceMs < HEALING_MS_MAX) continue;
      if (this.#canServe()) throw new BrokenHistory(complaint);
      return 0;
    }
  }

  /** With nothing more going wrong, the shard has to come to rest. */
  #rest(): void {
    const world = this.#world;
    this.#serveClients(6 * FAILOVER_MS);
    const { electionCount } = world;
    this.#serveClients(6 * FAILOVER_MS);
    if (world.electionCount > electionCount + 1) {
      throw new BrokenHistory("elections do not end");
    }
    const { servingNode, nodes, store: { record } } = world;
    const isWhole = this.#fault === "none" && record.inSync.length > 1 &&
      nodes.every(({ isWanted }) => isWanted) && servingNode !== undefined;
    if (!isWhole) return;
    const { node } = this.#random.pick(
      record.inSync.filter((one) => one.node !== servingNode.name),
    );
    if (this.#random.chance(0.5)) this.#handOver(world.nodeOf(node));
    else if (record.inSync.length > this.#neededCount) {
      this.#loseReplica(world.nodeOf(node));
    }
  }

  /** However much is written, a replica that is to lead does so soon. */
  #handOver(node: ShardNode): void {
    const world = this.#world;
    const mode = "hand-over";
    const timeoutMs = FAILOVER_MS;
    node.tell({ kind: "failover", mode, timeoutMs });
    const endMs = world.nowMs + timeoutMs;
    while (
      world.nowMs < endMs && world.store.record.leader!.node !== node.name
    ) {
      world.run(1);
      if (world.servingNode) world.ask(world.servingNode, true);
    }
    if (world.store.record.leader!.node === node.name) return;
    throw new BrokenHistory("a leader does not hand over");
  }

  /** A replica that is cut off costs no election. */
  #loseReplica(node: ShardNode): void {
    const world = this.#world;
    const { electionCount } = world;
    this.#isolate(node);
    this.#serveClients(4 * FAILOVER_MS);
    if (world.electionCount > electionCount) {
      throw new BrokenHistory("a replica that was cut off was elected");
    }
  }

  // -------------------------------------------------------------------- trouble

  #makeTrouble(): void {
    const world = this.#world;
    const random = this.#random;
    const node = random.chance(0.4)
      ? world.servingNode ?? random.pick(world.nodes)
      : random.pick(world.nodes);
    const other = random.pick(world.nodes);
    random.pickWeighted<() => void>([
      [4, () => this.#crash(node)],
      [3, () => {
        this.#crash(node);
        world.after(random.integer(1, 300), () => this.#start(node));
      }],
      [3, () => this.#divide(node)],
      [2, () => this.#restartOthers(node)],
      [5, () => this.#start(node)],
      [3, () => void world.network.cuts.add(`${node.name}>${other.name}`)],
      [2, () => this.#isolate(node)],
      [4, () => world.network.cuts.clear()],
      [2, () => node.pause(random.integer(100, 3000))],
      [2, () => {
        node.reachesStore = false;
      }],
      [3, () => this.#reconnectStore()],
      [1, () => {
        for (const each of world.nodes) each.reachesStore = false;
      }],
      [2, () => {
        world.network.lateChance = random.pick([0, 0.02, 0.1, 0.4]);
        world.storeLateChance = random.pick([0, 0, 0.2, 0.7]);
      }],
      [2, () => this.#failOver(node, other)],
      [2, () => this.#changeNodes(node)],
      [2, () => {
        for (const { process } of world.nodes) {
          process?.trim(random.pick([0, 9]));
        }
      }],
      [
        1,
        () => node.tell({ kind: "unreachable", node: other.name }),
      ],
      [1, () => node.tell({ kind: "clock-stopped" })],
      // True or not: no safety rule may rest on it.
      [2, () => node.tell({ kind: "busy", node: other.name, limitMs: 5000 })],
      [2, () => node.process?.stallExecution(random.pick([300, 1500, 6000]))],
      [this.#snapshot === undefined ? 0 : 5, () => this.#loseStore()],
      [this.#snapshot === undefined ? 0 : 3, () => this.#strand(other)],
    ])();
  }

  #loseStore(): void {
    const world = this.#world;
    this.#random.pickWeighted<() => void>([
      [2, () => world.loseStore(undefined)],
      [2, () => world.loseStore(this.#snapshot)],
      [1, () => this.#snapshot = world.store.present ?? this.#snapshot],
    ])();
  }

  /** A node drops out, the others go on and end, and the store goes back to before that. */
  #strand(node: ShardNode): void {
    const world = this.#world;
    const snapshot = world.store.present;
    if (this.#random.chance(0.5)) this.#crash(node, 1);
    else {
      this.#isolate(node);
      node.reachesStore = false;
    }
    this.#serveClients(2 * FAILOVER_MS);
    for (const other of world.nodes) if (other !== node) this.#crash(other, 1);
    world.loseStore(snapshot);
    // Earlier snapshots may be of a history that nobody knows of any more.
    this.#snapshot = snapshot ?? this.#snapshot;
    node.reachesStore = true;
    this.#start(node);
    this.#serveClients(2 * FAILOVER_MS);
  }

  /** @param keptChance chance that the node's disk keeps all */
  #crash(node: ShardNode, keptChance = 0.6): void {
    const { process } = node;
    if (process === undefined) return;
    const isKept = this.#isDurable && this.#random.chance(keptChance);
    if (!isKept) {
      if (this.#losses === 0) return;
      if (this.#losses === "not the last" && !this.#world.hasListedCopy(node)) {
        return;
      }
      if (typeof this.#losses === "number") this.#losses--;
    }
    const { disk } = process;
    const isPartOfUse = disk !== undefined && this.#random.chance(0.5);
    this.#world.stop(
      node,
      isKept
        ? disk
        : isPartOfUse
        ? withoutEnd(disk, this.#random.integer(0, 5))
        : undefined,
    );
  }

  #start(node: ShardNode): void {
    if (node.process !== undefined) return;
    if (!node.isWanted) {
      node.isWanted = true;
      this.#world.tellSettings();
    }
    this.#world.start(node);
  }

  #failOver(node: ShardNode, target: ShardNode): void {
    const random = this.#random;
    // It is the operator's part to know that no listed copy is left (R22).
    const canTakeOver = !this.#world.hasListedCopy() &&
      this.#world.store.lossCount === 0;
    if (canTakeOver) this.#world.isForced = true;
    node.tell({
      kind: "failover",
      mode: canTakeOver ? "takeover" : random.pick(["hand-over", "force"]),
      target: random.chance(0.5) ? target.name : undefined,
      timeoutMs: random.integer(50, 4000),
    });
  }

  /** A node is to leave the shard, and others get another priority. */
  #changeNodes(node: ShardNode): void {
    const random = this.#random;
    const { nodes } = this.#world;
    random.pick(nodes).priority = random.pick([10, 100, 100]);
    const wanted = nodes.filter(({ isWanted }) => isWanted);
    if (random.chance(0.5) && wanted.length > this.#minInSync) {
      node.isWanted = false;
    }
    this.#world.tellSettings();
  }

  /** A node no longer reaches the store, nor some of the others. */
  #divide(node: ShardNode): void {
    const { nodes, network } = this.#world;
    node.reachesStore = false;
    network.cuts.clear();
    for (const other of nodes) {
      if (this.#random.chance(0.5)) network.separate(node, other);
    }
  }

  /**
   * A node is cut off for some time, and the others restart while it may still
   * believe that it leads.
   */
  #restartOthers(node: ShardNode): void {
    const world = this.#world;
    const random = this.#random;
    this.#isolate(node);
    node.reachesStore = false;
    world.run(random.pick([1, 50, 1100, 1300, 1500]));
    if (random.chance(0.5)) world.network.cuts.clear();
    const reachesStore = random.chance(0.5);
    for (const other of world.nodes) {
      if (other === node) continue;
      other.reachesStore = reachesStore;
      this.#crash(other, 1);
      world.after(random.integer(1, 50), () => this.#start(other));
    }
  }

  #isolate(node: ShardNode): void {
    const { nodes, network } = this.#world;
    for (const other of nodes) network.separate(node, other);
  }

  #reconnectStore(): void {
    for (const node of this.#world.nodes) {
      if (node.reachesStore) continue;
      node.reachesStore = true;
      this.#world.tellRecord(node);
    }
  }

  // -------------------------------------------------------------------- healing

  #heal(): void {
    const world = this.#world;
    world.network.cuts.clear();
    world.network.lateChance = 0;
    world.storeLateChance = 0;
    world.slowChance = 0;
    this.#reconnectStore();
    for (const node of world.nodes) {
      node.resume();
      this.#start(node);
    }
    // Late messages are still on their way.
    if (this.#random.chance(0.5)) return;
    const [first, ...others] = this.#random.shuffle(world.nodes);
    const { leader } = world.store.record;
    // A leader's troubles matter most.
    const node = leader !== undefined && this.#random.chance(0.4)
      ? world.nodeOf(leader.node)
      : first;
    this.#fault = this.#random.pick<LastingFault>(
      ["silent", "cut off", "cut link", "no store"],
    );
    if (this.#fault === "silent") node.pause(Infinity);
    if (this.#fault === "cut off") this.#isolate(node);
    if (this.#fault === "no store") node.reachesStore = false;
    if (this.#fault === "cut link" && others.length > 1) {
      world.network.separate(others[0], others[1]);
    }
  }

  /** Whether a node with a listed copy reaches the store and enough others (R22). */
  #canServe(): boolean {
    const { nodes, store: { record }, network: { cuts } } = this.#world;
    // Where all listed copies are gone, all nodes have to be heard.
    if (this.#fault === "none") return true;
    // So they have for a record in doubt (R26, R27).
    if (nodes.some(({ process }) => process?.member.isInDoubt)) return false;
    return nodes.some((node) =>
      !node.isPaused && node.reachesStore &&
      record.inSync.some(({ copy }) => copy === node.copy) &&
      nodes.filter((other) =>
        !other.isPaused && (other.isWanted || other === node) &&
        !cuts.has(`${node.name}>${other.name}`) &&
        // Without the store a candidate does not learn how its request ended.
        (other.reachesStore || other === node)
      ).length >= this.#neededCount
    );
  }
}
