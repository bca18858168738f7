/**
 * Which node of a cluster has which slots, from what its nodes tell of it
 * (`CLUSTER NODES`). They need not agree, as while a replica takes over. Each knows
 * best what it has itself, and of two that have a slot it is that of the later epoch.
 */

import { SLOTS } from "../../../base/key_slot.ts";

/** A node as others find it. */
export interface ClusterNode {
  /** 40 hexadecimal digits. */
  readonly id: string;
  readonly host: string;
  readonly port: number;
  readonly isMaster: boolean;
  /** Id of the master that it follows; empty if it is one. */
  readonly masterId: string;
}

/** A node's answer to `CLUSTER NODES`. */
export interface NodesAnswer {
  /** Where it was asked: a node may not know its own address. */
  readonly host: string;
  readonly text: string;
  /** The node takes part in an atomic slot migration. */
  readonly isMigrating?: boolean;
}

interface Line extends ClusterNode {
  readonly isMyself: boolean;
  readonly epoch: number;
  readonly slots: readonly (readonly [first: number, last: number])[];
  /** Slots that are moved there or away step by step. */
  readonly moving: number;
}

/** See the top of the file. */
export class ClusterMap {
  readonly nodes: ReadonlyMap<string, ClusterNode>;
  /** By slot. */
  readonly owners: readonly (ClusterNode | undefined)[];
  /** Slots that are on their way from one node to another; an atomic migration counts as one. */
  readonly movingSlots: number;

  constructor(answers: readonly NodesAnswer[]) {
    const lines = new Map<string, Line>();
    for (const answer of answers) {
      for (const line of linesOf(answer)) {
        if (line.isMyself || !lines.has(line.id)) lines.set(line.id, line);
      }
    }
    this.nodes = lines;
    const owners: (Line | undefined)[] = new Array(SLOTS).fill(undefined);
    for (const line of lines.values()) {
      if (!line.isMaster) continue;
      for (const [first, last] of line.slots) {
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
      .reduce((sum, { moving }) => sum + moving, 0) +
      Number(answers.some(({ isMigrating }) => isMigrating));
  }

  /** Nodes that have slots, in the order of these. */
  get masters(): readonly ClusterNode[] {
    const masters = new Set(this.owners);
    masters.delete(undefined);
    return [...masters] as ClusterNode[];
  }

  /** Slots that nobody serves. */
  get missingSlots(): number {
    return this.owners.filter((owner) => owner === undefined).length;
  }
}

function linesOf({ host, text }: NodesAnswer): Line[] {
  return text.split("\n").filter((line) => line !== "").map((line) => {
    const [id, address, flagText, master, , , epoch, , ...slots] = line.trim()
      .split(" ");
    const flags = flagText.split(",");
    // 10.0.0.5:6379@16379,name.example
    const place = /^(.*):(\d+)(?:@|$)/.exec(address.split(",")[0]);
    return {
      id,
      host: place?.[1] || host,
      port: Number(place?.[2] ?? 0),
      isMaster: flags.includes("master"),
      masterId: master === "-" ? "" : master,
      isMyself: flags.includes("myself"),
      epoch: Number(epoch),
      slots: slots.filter((range) => !range.startsWith("["))
        .map((range) => {
          const [first, last = first] = range.split("-").map(Number);
          return [first, last] as const;
        }),
      moving: slots.filter((range) => range.startsWith("[")).length,
    };
  });
}
