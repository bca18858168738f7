/** Decides which nodes hold which shard, so that the machines are even and little moves. */

import { assert } from "../../base/assert.ts";
import {
  LOCAL,
  type MachineName,
  machineOf,
  type NodeName,
  nodeName,
  numberOf,
} from "./plan.ts";

/** The cluster as it should be. */
export interface Target {
  readonly machines: readonly MachineName[];
  readonly shards: number;
  /** Of each shard, its master included. */
  readonly copies: number;
  readonly nodesMin: number;
  /** Whether a shard gives up the copies that it does not need. */
  readonly trims: boolean;
  /** Names that no new node may get. */
  readonly reserved: readonly NodeName[];
}

/** A copy of a shard. One without a node is new. */
interface Copy {
  machine: MachineName;
  node?: NodeName;
}

/**
 * The nodes of each shard, the master first. `before` has the shards that stay, in the same
 * form. A node goes from one of them to another only if it is its machine's first, and its
 * shard keeps all the copies that it needs without it.
 */
export function place(
  before: readonly (readonly NodeName[])[],
  target: Target,
): NodeName[][] {
  assert(before.length <= target.shards, "surplus shards are left out");
  const placer = new Placer(before, target);
  if (target.trims) placer.trim();
  placer.fill();
  placer.balance();
  placer.occupyFirstNodes();
  placer.spreadMasters();
  return placer.names();
}

/** The first of the items that have the lowest cost. */
function cheapest<Item>(
  items: readonly Item[],
  cost: (item: Item) => number,
): Item {
  const costs = items.map(cost);
  return items[costs.indexOf(Math.min(...costs))];
}

function isFirst({ node }: Copy): boolean {
  return node !== undefined && numberOf(node) === 1;
}

function lacks(shard: readonly Copy[], machine: MachineName): boolean {
  return shard.every((copy) => copy.machine !== machine);
}

class Placer {
  readonly #before: readonly (readonly NodeName[])[];
  readonly #target: Target;
  /** The machine of `start` holds all copies, and others hold one of a shard. */
  readonly #isLocal: boolean;
  readonly #copies: number;
  readonly #shards: Copy[][];
  /** The new copies, in the order in which they get their numbers. */
  readonly #added: Copy[] = [];

  constructor(before: readonly (readonly NodeName[])[], target: Target) {
    const { machines, copies, shards } = target;
    this.#before = before;
    this.#target = target;
    this.#isLocal = machines[0] === LOCAL;
    this.#copies = this.#isLocal ? copies : Math.min(copies, machines.length);
    this.#shards = Array.from(
      { length: shards },
      (_, index) =>
        (before[index] ?? [])
          .map((node) => ({ machine: machineOf(node), node }))
          .filter(({ machine }) => machines.includes(machine)),
    );
  }

  #on(machine: MachineName): Copy[] {
    return this.#shards.flat().filter((copy) => copy.machine === machine);
  }

  #load(machine: MachineName): number {
    return this.#on(machine).length;
  }

  #add(shard: Copy[], machine: MachineName): void {
    const copy = { machine };
    shard.push(copy);
    this.#added.push(copy);
  }

  /** Has another node on a machine take the place of a copy. */
  #move(copy: Copy, machine: MachineName): void {
    if (copy.node !== undefined) this.#added.push(copy);
    Object.assign(copy, { machine, node: undefined });
  }

  trim(): void {
    for (const shard of this.#shards) {
      const isTwin = (copy: Copy): boolean =>
        !this.#isLocal && !isFirst(copy) &&
        shard.some((one) => one !== copy && one.machine === copy.machine);
      while (shard.some(isTwin) || shard.length > this.#copies) {
        const copy = shard.findLast(isTwin) ?? cheapest(
          shard.toReversed(),
          (one) => Number(isFirst(one)) / 2 - this.#load(one.machine),
        );
        shard.splice(shard.indexOf(copy), 1);
      }
    }
  }

  /** On one machine, the masters get the first numbers. */
  fill(): void {
    const { machines, nodesMin } = this.#target;
    for (let count = 1; count <= this.#copies; count++) {
      for (const shard of this.#shards) {
        while (shard.length < (this.#isLocal ? count : this.#copies)) {
          const free = machines
            .filter((machine) => this.#isLocal || lacks(shard, machine));
          this.#add(shard, cheapest(free, (machine) => this.#load(machine)));
        }
      }
    }
    while (this.#shards.flat().length < nodesMin) {
      this.#add(this.#smallest(), machines[0]);
    }
  }

  #smallest(): Copy[] {
    return cheapest(this.#shards, ({ length }) => length);
  }

  /** A machine with two nodes more than another has two shards that the other lacks. */
  balance(): void {
    const { machines } = this.#target;
    for (;;) {
      const from = cheapest(machines, (machine) => -this.#load(machine));
      const to = cheapest(machines, (machine) => this.#load(machine));
      if (this.#load(from) - this.#load(to) < 2) return;
      const movable = this.#shards.filter((shard) => lacks(shard, to)).flat()
        .filter((copy) => copy.machine === from && !isFirst(copy));
      this.#move(cheapest(movable, costOfMoving), to);
    }
  }

  /** Clients are given the ports of each machine's first node, so it must serve. */
  occupyFirstNodes(): void {
    for (const machine of this.#target.machines) {
      const copies = this.#on(machine);
      if (copies.some((copy) => isFirst(copy) || !copy.node)) continue;
      if (copies.length > 0) {
        this.#move(cheapest(copies, costOfMoving), machine);
        continue;
      }
      const first = nodeName(machine, 1);
      const former = this.#before.findIndex((nodes) => nodes.includes(first));
      this.#add(this.#shards[former] ?? this.#smallest(), machine);
    }
  }

  /** An optimal semi-matching: applies cost-reducing paths until there is none. */
  spreadMasters(): void {
    const ledBy = (machine: MachineName): Copy[][] =>
      this.#shards.filter(([master]) => master.machine === machine);
    // A shard that is new, or gets another master anyway, needs no further failover.
    const costOfChange = ([{ node }]: Copy[]): number =>
      Number(this.#before.some(([master]) => master === node));
    const relieve = (
      machine: MachineName,
      countMax: number,
      seen: Set<MachineName>,
    ): boolean => {
      seen.add(machine);
      const shards = ledBy(machine).toReversed()
        .sort((one, other) => costOfChange(one) - costOfChange(other));
      for (const shard of shards) {
        const heirs = shard.toSorted((one, other) =>
          ledBy(one.machine).length - ledBy(other.machine).length
        );
        const heir = heirs.find((copy) =>
          !seen.has(copy.machine) &&
          (ledBy(copy.machine).length <= countMax ||
            relieve(copy.machine, countMax, seen))
        );
        if (heir === undefined) continue;
        shard.unshift(...shard.splice(shard.indexOf(heir), 1));
        return true;
      }
      return false;
    };
    const canImprove = (machine: MachineName): boolean =>
      relieve(machine, ledBy(machine).length - 2, new Set());
    while (this.#target.machines.some(canImprove));
  }

  /** A node that leaves keeps its number until it has left. */
  names(): NodeName[][] {
    const taken = new Set([
      ...this.#target.reserved,
      ...this.#before.flat().filter((node) => numberOf(node) > 1),
      ...this.#shards.flat().map(({ node }) => node),
    ]);
    for (const copy of this.#added) {
      let number = 1;
      while (taken.has(nodeName(copy.machine, number))) number++;
      taken.add(copy.node = nodeName(copy.machine, number));
    }
    return this.#shards.map((shard) => shard.map(({ node }) => node!));
  }
}

/** A new copy moves for free. Moving the highest numbers keeps the range of ports small. */
function costOfMoving({ node }: Copy): number {
  return node === undefined ? 0 : 1 / numberOf(node);
}
