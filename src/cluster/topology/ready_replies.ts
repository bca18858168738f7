/**
 * Replies about a view, kept as bytes from the first client that asks for a moment:
 * after a failover or a move of slots, all clients ask at once.
 */

import { toBytes } from "../../base/byte_string.ts";
import type { Approach } from "./endpoints.ts";
import {
  type CopyMetrics,
  type LinkFacts,
  linksReply,
  membersReply,
  shardsReply,
  slotsReply,
} from "./replies.ts";
import { type Protocol, type Reply, verbatim } from "./resp.ts";
import {
  infoLines,
  type InfoMetrics,
  type LinkStates,
  nodesText,
} from "./texts.ts";
import type { ClusterView, ShardView } from "./view.ts";

/** Names of the replies, as those of CLUSTER's subcommands. */
export type ReadyReply =
  | "slots"
  | "shards"
  | "nodes"
  | "info"
  | "links"
  | "members";

/** Facts besides the view, which replies may tell a little late. */
export interface LiveMetrics extends CopyMetrics, InfoMetrics, LinkStates {
  /** The shards with the slots that clients are sent there for, if those differ from the view's. */
  listedShards?(): readonly ShardView[];
  links(): readonly LinkFacts[];
}

/** Replies are made anew after so long, as they tell of such facts. */
const PASSING_MS = 1000;

interface Kept {
  readonly bytes: Uint8Array;
  /** Monotonic time. */
  readonly madeMs: number;
}

/** Caches the encoded replies of `CLUSTER SLOTS` and related commands for one view. */
export class ReadyReplies {
  readonly #view: ClusterView;
  readonly #metrics: LiveMetrics;
  readonly #kept = new Map<string, Kept>();

  constructor(view: ClusterView, metrics: LiveMetrics) {
    this.#view = view;
    this.#metrics = metrics;
  }

  /** A whole reply. `nowMs` is monotonic time. */
  get(
    name: ReadyReply,
    approach: Approach,
    protocol: Protocol,
    nowMs: number,
  ): Uint8Array {
    // Links come and go, and tools poll INFO for the end of a slot migration.
    if (name === "links" || name === "info") {
      return toBytes(this.#make(name, approach)(protocol));
    }
    const { endpointType, isTls } = approach;
    const key = `${name} ${endpointType} ${isTls} ${protocol}`;
    const kept = this.#kept.get(key);
    if (kept !== undefined && nowMs - kept.madeMs < PASSING_MS) {
      return kept.bytes;
    }
    const bytes = toBytes(this.#make(name, approach)(protocol));
    this.#kept.set(key, { bytes, madeMs: nowMs });
    return bytes;
  }

  /** The lines of CLUSTER INFO. */
  infoLines(): string[] {
    return infoLines(this.#view, this.#metrics);
  }

  #make(name: ReadyReply, approach: Approach): Reply {
    const view = this.#view;
    const metrics = this.#metrics;
    switch (name) {
      case "slots":
        return slotsReply(
          metrics.listedShards?.() ?? view.shards,
          approach,
          metrics,
        );
      case "shards":
        return shardsReply(view, approach, metrics);
      case "nodes":
        return verbatim(nodesText(view, approach, metrics));
      case "info":
        return verbatim(`${this.infoLines().join("\r\n")}\r\n`);
      case "members":
        return membersReply(view, approach);
      case "links":
        return linksReply(metrics.links());
    }
  }
}
