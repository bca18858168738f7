/**
 * A simulated shard: nodes with clocks of their own, a network, a store with
 * compare-and-swap, clients. A seed gives the same course of events each time.
 */

import type { ShardSettings } from "../../src/cluster/election/events.ts";
import {
  compareRecords,
  foundingState,
  isListed,
  type ShardRecord,
} from "../../src/cluster/election/record.ts";
import type { SeededRandom } from "../_support/random.ts";
import { BrokenHistory, NO_DATA, ShardHistory } from "./_shard_history.ts";
import { ShardNetwork } from "./_shard_network.ts";
import { ShardNode } from "./_shard_node.ts";
import { type Disk, type MemberClass, ShardProcess } from "./_shard_process.ts";
import { EventQueue } from "./_shard_queue.ts";
import { ShardStore } from "./_shard_store.ts";

export interface ShardOptions {
  readonly Member: MemberClass;
  readonly random: SeededRandom;
  readonly nodeCount: number;
  readonly minInSync: ShardSettings["minInSync"];
  readonly isDurable: boolean;
  /** T of the protocol. */
  readonly failoverMs: number;
  /** Messages take so long, if nothing delays them. */
  readonly messageMsMax: number;
  /** The store takes so long for a request, besides the way to it and back. */
  readonly storeMsMax: number;
  /** Whether a process that has ended is known to have. */
  readonly hasProofs: boolean;
}

/** A restore takes so many times T: the bound of R27d, on the slowest clock. */
const RESTORE_TIMEOUTS = 21;

export class ShardWorld {
  readonly random: SeededRandom;
  readonly nodes: readonly ShardNode[];
  readonly network: ShardNetwork;
  readonly store: ShardStore;
  readonly history = new ShardHistory();
  /** Chance that a command takes long. */
  slowChance = 0;
  /** Chance that the store takes long. */
  storeLateChance = 0;
  /** All listed copies may be lost, and acknowledged writes with them. */
  canLoseAll = false;
  /** An operator has chosen a copy. */
  isForced = false;
  /** Fewer than three nodes have been wanted at some time. */
  #hasBeenSmall = false;
  writeCount = 0;
  electionCount = 0;
  lastWriteMs = 0;
  lastReadMs = 0;
  readonly #options: ShardOptions;
  readonly #queue = new EventQueue();
  /** Numbers of copies that were given up for others. */
  readonly #dropped = new Set<string>();
  #idCount = 0;

  constructor(options: ShardOptions) {
    this.#options = options;
    const { random, nodeCount, failoverMs, messageMsMax, storeMsMax } = options;
    this.random = random;
    const network = new ShardNetwork(this.#queue, random, messageMsMax);
    this.network = network;
    this.nodes = Array.from(
      { length: nodeCount },
      (_, index) => new ShardNode("ABCDE"[index], this.#queue, random),
    );
    const [first, ...others] = this.nodes;
    this.start(first);
    const copy = { node: first.name, copy: first.copy };
    this.store = new ShardStore(foundingState(copy, failoverMs), {
      after: (ms, run) => this.after(ms, run),
      delayMs: () =>
        network.delayMs(Math.max(network.lateChance, this.storeLateChance)) +
        random.integer(0, storeMsMax / 2),
      onChange: (before) => this.#noteChange(before),
    });
    for (const node of others) this.start(node);
    this.tellRecord(first);
  }

  get nowMs(): number {
    return this.#queue.nowMs;
  }

  run(ms: number): void {
    this.#queue.run(ms);
  }

  after(ms: number, run: () => void): void {
    this.#queue.after(ms, run);
  }

  nodeOf(name: string): ShardNode {
    return this.nodes.find((node) => node.name === name)!;
  }

  // ---------------------------------------------------------------------- nodes

  #settingsOf({ name, priority, isWanted }: ShardNode): ShardSettings {
    const { minInSync, isDurable, failoverMs } = this.#options;
    this.#hasBeenSmall ||= this.nodes.filter((one) => one.isWanted).length < 3;
    return {
      node: name,
      others: this.nodes.filter((other) => other.isWanted)
        .map((other) => other.name).filter((other) => other !== name),
      isLeaving: !isWanted,
      failoverMs,
      minInSync,
      priority,
      isDurable,
      isPersistent: isDurable,
      uncommittedBytesMax: 20,
      absenceMsMax: 4 * failoverMs,
      emptyAbsenceMsMax: Infinity,
    };
  }

  start(node: ShardNode): void {
    const { random, network } = this;
    const { Member, messageMsMax } = this.#options;
    const { disk } = node;
    node.disk = undefined;
    node.process = new ShardProcess(
      {
        Member,
        nowMs: () => node.nowMs,
        newId: () => `#${++this.#idCount}`,
        after: (ms, run) => node.after(ms, run),
        delayMs: () => random.integer(1, messageMsMax),
        send: (to, message) => network.send(node, this.nodeOf(to), message),
        connect: (to, request, onPiece, onEnd) =>
          network.connect(node, this.nodeOf(to), request, onPiece, onEnd),
        read: () => this.tellRecord(node),
        memory: node.memory,
        remember: (memory) => void (node.memory = memory),
        restore: (base, next) =>
          // The others, and this node, hear of a success as of any change.
          this.store.swap({ base, next }, node.reachesStore, () => {}),
        swap: (base, next) => {
          const { process } = node;
          const swap = { base, next };
          this.store.swap(swap, node.reachesStore, (outcome) => {
            if (node.process !== process) return;
            if (outcome === "unknown") node.tell({ kind: "swap", outcome });
            else if (!node.reachesStore) return;
            else if (outcome === "refused") {
              node.tell({ kind: "swap", outcome });
            } else node.tell({ kind: "record", record: outcome });
          });
        },
        drop: (copy) => void this.#dropped.add(copy),
        answer: (data, question, isWrite) => {
          this.history.answer(data, question);
          this.#check();
          if (isWrite) this.lastWriteMs = this.nowMs;
          else this.lastReadMs = this.nowMs;
        },
        refuse: (entry) => this.history.refuse(entry),
        leave: () => this.after(0, () => this.#forget(node)),
      },
      this.#settingsOf(node),
      disk,
    );
    node.run(() => node.tell({ kind: "tick" }), 1);
  }

  /** It has left, and begins again with nothing. */
  #forget(node: ShardNode): void {
    if (node.isWanted) throw new BrokenHistory("a node left that was wanted");
    this.stop(node, undefined);
  }

  /** @param disk what will be found when it starts again */
  stop(node: ShardNode, disk: Disk | undefined): void {
    if (node.process === undefined) return;
    const { run } = node.process;
    node.stop(disk);
    const { hasProofs, messageMsMax } = this.#options;
    for (const other of this.nodes) {
      this.after(this.random.integer(1, messageMsMax), () => {
        other.tell({ kind: "unreachable", node: node.name });
        if (hasProofs) other.tell({ kind: "ended", run });
      });
    }
  }

  /** Nodes are told who is in the shard, each in its own time. */
  tellSettings(): void {
    for (const node of this.nodes) {
      this.after(this.network.delayMs(), () => {
        node.tell({ kind: "settings", settings: this.#settingsOf(node) });
      });
    }
  }

  // ---------------------------------------------------------------------- store

  /** Tells a node what the record is. */
  tellRecord(node: ShardNode): void {
    if (!node.reachesStore) return;
    this.store.read((record) => {
      if (!node.reachesStore) return;
      node.tell(record ? { kind: "record", record } : { kind: "no-record" });
    });
  }

  /**
   * The store is wiped, or rolled back to a snapshot. A node that knows no newer record
   * than that can notice only if it is away meanwhile (R27), so it is stalled, or runs
   * without the store for as long as a restore takes.
   */
  loseStore(snapshot: ShardRecord | undefined): void {
    // What a stalled node has been sent by the store, it is going to read.
    if (this.nodes.some(({ isPaused }) => isPaused)) return;
    const unaware = this.nodes.filter(({ memory, process }) =>
      snapshot !== undefined && process !== undefined &&
      compareRecords(memory?.record ?? snapshot, snapshot) <= 0
    );
    const reaching = unaware.filter(({ reachesStore }) => reachesStore);
    const stalled = unaware.filter(() => this.random.chance(0.85));
    for (const node of unaware) node.reachesStore = false;
    for (const node of stalled) {
      node.pause(Infinity);
      // It finds its connection ended before it gets any answer.
      node.tell({ kind: "store-interrupted" });
    }
    const timeouts = stalled.length < unaware.length ? RESTORE_TIMEOUTS : 5;
    if (unaware.length > 0) this.run(timeouts * this.#options.failoverMs);
    const [newest] = this.nodes.flatMap(({ memory }) => memory?.record ?? [])
      .toSorted((one, other) => compareRecords(other, one));
    this.store.lose(snapshot, newest);
    // The last listed copy may have been listed by a change that no node had read.
    if (!this.hasListedCopy()) this.canLoseAll = true;
    for (const node of reaching) node.reachesStore = true;
    for (const node of this.nodes) node.tell({ kind: "store-interrupted" });
    for (const node of stalled) node.resume();
  }

  #noteChange(before: ShardRecord): void {
    const { record } = this.store;
    if (record.epoch > before.epoch) this.electionCount++;
    const [{ node, copy }] = record.inSync;
    const isTaken = record.epoch > before.epoch &&
      record.recovery?.gaps.at(-1)?.epoch === record.epoch;
    const isGuarded = this.#options.minInSync === "auto" &&
      !this.#hasBeenSmall && !this.isForced && this.store.lossCount === 0;
    const isAlone = ({ inSync, awaitsCopy }: ShardRecord) =>
      inSync.length === 1 && !awaitsCopy;
    if (isGuarded && isAlone(record) && !isAlone(before)) {
      throw new BrokenHistory("a shard goes on with one copy");
    }
    if (isTaken) this.#noteTakeover(before, node, copy);
    this.#check();
    for (const node of this.nodes) this.tellRecord(node);
  }

  /** A copy leads that was not listed: nobody else may have one that was. */
  #noteTakeover({ inSync }: ShardRecord, name: string, copy: string): void {
    if (this.nodes.some((node) => isListed(inSync, node.copy))) {
      throw new BrokenHistory("a takeover although a listed copy is left");
    }
    const node = this.nodeOf(name);
    if (node.copy !== copy) return;
    const dataOf = ({ process, disk }: ShardNode) =>
      (process?.disk ?? process ?? disk)?.data ?? NO_DATA;
    const data = dataOf(node);
    // A restart gives a whole copy another number (R31), and loses nothing.
    if (!this.canLoseAll && !this.history.isIn(data)) {
      throw new BrokenHistory("no whole copy is left");
    }
    const isWorse = data.entries.length === 0 && !this.isForced &&
      this.nodes.some((other) =>
        other.isWanted && node.process?.others.includes(other.name) &&
        dataOf(other).entries.length > 0
      );
    if (isWorse) throw new BrokenHistory("an empty copy takes others' place");
    this.history.lose(data);
  }

  /** The reasons why clients see one server. */
  #check(): void {
    const { inSync } = this.store.record;
    if (inSync.some(({ copy }) => this.#dropped.has(copy))) {
      throw new BrokenHistory("a listed copy has been dropped");
    }
    const listed = this.nodes.filter(({ copy }) => isListed(inSync, copy));
    for (const { process, disk } of listed) {
      if (this.history.isIn(process?.safeData ?? disk!.data)) continue;
      throw new BrokenHistory("a listed copy lacks an acknowledged write");
    }
    const logs = listed.map(({ process, disk }) => (process ?? disk!).data)
      .toSorted((a, b) => a.entries.length - b.entries.length);
    for (const [index, { hashes }] of logs.slice(1).entries()) {
      const length = logs[index].entries.length;
      if (hashes[length] === logs[index].hashes[length]) continue;
      throw new BrokenHistory("two listed copies have diverged");
    }
    void this.servingNode;
  }

  /** Whether a copy that is listed, or may become so, is there, besides a node's. */
  hasListedCopy(except?: ShardNode): boolean {
    const { record, swaps } = this.store;
    const pending = [...swaps]
      .filter(({ base }) => base?.revision === record.revision)
      .map(({ next }) => next);
    return [record, ...pending].every(({ inSync }) =>
      this.nodes.some((node) => node !== except && isListed(inSync, node.copy))
    );
  }

  // -------------------------------------------------------------------- clients

  /** A client asks a node, which may find that only after some time. */
  ask(node: ShardNode, isWrite: boolean): void {
    const { process } = node;
    if (process === undefined) return;
    const entry = isWrite ? ++this.writeCount : undefined;
    const question = this.history.ask();
    node.run(() => {
      if (entry !== undefined && this.random.chance(this.slowChance)) {
        const ms = this.random.integer(100, 3000);
        return process.beginLongWrite(entry, question, ms);
      }
      const execute = process.admit(entry, question);
      if (!this.random.chance(this.slowChance)) return execute();
      node.pause(this.random.integer(100, 2000));
      node.run(execute);
    });
  }

  /** The node whose process may serve at present, if there is one. */
  get servingNode(): ShardNode | undefined {
    const serving = this.nodes.filter(({ process }) => process?.isServing);
    if (serving.length > 1) throw new BrokenHistory("two leaders may answer");
    return serving[0];
  }
}
