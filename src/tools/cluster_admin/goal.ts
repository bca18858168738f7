/** The layout that a command wants, and the steps that lead there. */

import type { Address } from "../common/address.ts";
import type { NodeLine } from "../common/node_lines.ts";
import type { Report } from "./survey.ts";

/** A shard as it should be. */
export interface WantedShard {
  /** Its nodes. The first one founds the shard if it is new. */
  readonly nodes: readonly Address[];
  /**
   * `preferred`: the first node is recorded as the preferred master, and is promoted.
   * `recorded` and `master`: only the former or the latter. `any`: the shard keeps its master.
   */
  readonly first: "preferred" | "recorded" | "master" | "any";
}

/** The cluster as it should be. */
export interface Goal {
  readonly shards: readonly WantedShard[];
  /** Whether the shards are given equal numbers of slots. */
  readonly isBalanced: boolean;
  /** Whether a shard whose nodes are all gone may be dropped with its keys. */
  readonly acceptsDataLoss: boolean;
  /** Whether a node that is in none of `shards` is to leave the cluster. */
  removes(node: NodeLine): boolean;
  /** ID of the node that leaves last, so that a command that names it can be run again. */
  readonly lastToLeave?: string;
  /** Whether a shard that is not among `shards` is to give its slots away. */
  drains(nodes: readonly NodeLine[]): boolean;
}

/** A command for one node. */
export interface Action {
  readonly kind: "act";
  /** A description for people. */
  readonly text: string;
  readonly node: Report;
  readonly command: readonly string[];
  /** Set when a node is removed. */
  readonly removed?: NodeLine;
  /** Set for a slot migration. */
  readonly migration?: {
    /** Slots that remain to be moved, including these. */
    readonly slotsLeft: number;
    /** The nodes of the source, if it is being drained. */
    readonly leaving: readonly Report[];
  };
}

/** The next thing to do. */
export type Step =
  | Action
  /** `copy` waits for data that are being copied, which may take any time. */
  | { readonly kind: "wait" | "copy"; readonly text: string }
  /** Only the user can remove the obstacle. */
  | { readonly kind: "refuse"; readonly text: string }
  | { readonly kind: "done"; readonly notes: readonly string[] };
