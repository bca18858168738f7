/** Matches the shards that are wanted with the shards that a cluster has. */

import { isLoopback } from "../common/address.ts";
import type { NodeLine } from "../common/node_lines.ts";
import { nameOf, type Report, type Shard, shardsOf } from "./survey.ts";

/** The reports of one round. */
export interface Survey {
  /** Those of the wanted nodes, by wanted shard. */
  readonly wanted: readonly (readonly Report[])[];
  /** Those of the cluster's other nodes, as far as they answered. */
  readonly others: readonly Report[];
}

/** The wanted node whose view counts: that of the largest cluster that owns slots. */
export function anchorOf(reports: readonly Report[]): Report {
  const rank = ({ lines, ip }: Report) =>
    Number(lines.some(({ slots }) => slots.length > 0)) * 1e6 +
    // Other machines cannot meet a node at a loopback address.
    lines.length * 2 + Number(!isLoopback(ip));
  return reports.reduce((best, one) => rank(one) > rank(best) ? one : best);
}

/** A survey, indexed for planning. */
export class Layout {
  readonly wanted: Survey["wanted"];
  readonly listed: readonly Report[];
  readonly anchor: Report;
  readonly shards: readonly Shard[];
  /** By wanted shard: the existing shard that it is, if there is one. */
  readonly homes: readonly (Shard | undefined)[];
  readonly #reports: ReadonlyMap<string, Report>;
  readonly #shardsByNode: ReadonlyMap<string, Shard>;

  constructor({ wanted, others }: Survey) {
    this.wanted = wanted;
    this.listed = wanted.flat();
    this.anchor = anchorOf(this.listed);
    this.shards = shardsOf(this.anchor.lines);
    this.#reports = new Map(
      [...others, ...this.listed].map((report) => [report.self.id, report]),
    );
    this.#shardsByNode = new Map(
      this.shards.flatMap((shard) => shard.nodes.map(({ id }) => [id, shard])),
    );
    this.homes = this.#match();
  }

  /** A greedy matching: shards with slots first, then by the number of nodes in common. */
  #match(): (Shard | undefined)[] {
    const pairs = this.wanted.flatMap((reports, index) => {
      const shards = reports.map(({ self }) => this.shardOf(self.id));
      return [...new Set(shards)].flatMap((shard) => {
        if (shard === undefined) return [];
        const hasMaster = reports.some(({ self }) =>
          self.id === shard.master.id
        );
        if (shard.slotCount === 0 && !hasMaster) return [];
        const common = shards.filter((one) => one === shard).length;
        const score = Number(shard.slotCount > 0) * 1e6 + common * 2 +
          Number(hasMaster);
        return [{ index, shard, score }];
      });
    }).sort((one, other) => other.score - one.score);
    const homes: (Shard | undefined)[] = this.wanted.map(() => undefined);
    for (const { index, shard } of pairs) {
      if (!homes.includes(shard)) homes[index] ??= shard;
    }
    return homes;
  }

  get reports(): readonly Report[] {
    return [...this.#reports.values()];
  }

  reportOf({ id }: NodeLine): Report | undefined {
    return this.#reports.get(id);
  }

  shardOf(id: string): Shard | undefined {
    return this.#shardsByNode.get(id);
  }

  isListed({ id }: NodeLine): boolean {
    return this.listed.some(({ self }) => self.id === id);
  }

  nameOf(line: NodeLine): string {
    return nameOf(line, this.reports);
  }
}
