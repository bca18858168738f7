/**
 * Which node of a cluster has which slots, from what its nodes tell of it
 * (`CLUSTER NODES`). They need not agree, as while a replica takes over. Each knows
 * best what it has itself, and of two that have a slot it is that of the later epoch.
 */

import { SLOTS } from "../../../base/key_slot.ts";
import type { Address } from "../address.ts";
import { type NodeLine, parseNodeLines } from "../node_lines.ts";

/** A node as others find it. */
export type ClusterNode = NodeLine & Address;

/** A node's answer to `CLUSTER NODES`. */
export interface NodesAnswer {
  /** Where it was asked: a node may not know its own address. */
  readonly host: string;
  readonly text: string;
  /** The node takes part in an atomic slot migration. */
  readonly isMigrating?: boolean;
}

/** The nodes of a cluster and the owners of its slots, merged from several answers. */
export class ClusterMap {
  readonly nodes: ReadonlyMap<string, ClusterNode>;
  /** By slot. */
  readonly owners: readonly (ClusterNode | undefined)[];
  /** Slots that are on their way from one node to another; an atomic migration counts as one. */
  readonly movingSlots: number;

  constructor(answers: readonly NodesAnswer[]) {
    const lines = new Map<string, ClusterNode>();
    for (const { host, text } of answers) {
      for (const line of parseNodeLines(text)) {
        if (!line.isAsked && lines.has(line.id)) continue;
        lines.set(line.id, { ...line, host: line.ip || host });
      }
    }
    this.nodes = lines;
    const owners = new Array<ClusterNode | undefined>(SLOTS).fill(undefined);
    for (const line of lines.values()) {
      if (!line.isMaster) continue;
      for (const { first, last } of line.slots) {
        for (let slot = first; slot <= last; slot++) {
          const other = owners[slot];
          if (other === undefined || other.epoch < line.epoch) {
            owners[slot] = line;
          }
        }
      }
    }
    this.owners = owners;
    this.movingSlots = [...lines.values()]
      .reduce((sum, { openSlots }) => sum + openSlots.length, 0) +
      Number(answers.some(({ isMigrating }) => isMigrating));
  }

  /** Nodes that have slots, in the order of these. */
  get masters(): readonly ClusterNode[] {
    return [...new Set(this.owners)].filter((node) => node !== undefined);
  }

  /** Slots that nobody serves. */
  get missingSlots(): number {
    return this.owners.filter((owner) => owner === undefined).length;
  }
}
