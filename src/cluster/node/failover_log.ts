/**
 * A failover as the log tells it: the master is missed, the others are asked, a replica
 * is elected, it serves; each with the time since the master was last heard.
 */

import type { Clock } from "../../base/interfaces.ts";
import type {
  GiveUpReason,
  Obstacle,
  RemovalReason,
  ShardNote,
} from "../election/events.ts";

const REMOVALS: Readonly<Record<RemovalReason, string>> = {
  disconnected: "its connection was lost",
  silent:
    "no acknowledgement for half of cluster-failover-timeout, or for its cluster-busy-timeout if it was busy",
  stuck: "it is responding, but its replication offset is not advancing",
  slow: "it is delaying replies, and enough other nodes keep up",
  left: "it has left the shard",
};

const ADVICE: Readonly<Partial<Record<GiveUpReason, string>>> = {
  "copies-in-sync":
    " (an in-sync node is reachable; send the command to that node)",
  "newer-copy":
    " (a node with newer data is reachable; send the command to that node)",
  damaged: " (this node's data was repaired, or differs from its master's)",
  unloaded:
    " (a full sync has not finished; if the master is lost, restart this node to load its files)",
  "disk-error": " (this node cannot write to its disk)",
};

const ABSENCES = {
  unconfirmed:
    "the store's record may be out of date, and the nodes that could confirm it",
  "not-in-sync": "this node is not in sync, and the in-sync nodes",
  incomplete:
    "the running nodes may lack acknowledged writes, and the nodes that could have them",
} as const;

/** Why a failover that was asked for has not happened. */
export function abortedText(reason: GiveUpReason): string {
  return `Failover aborted: ${reason}${ADVICE[reason] ?? ""}`;
}

/** Dependencies of {@linkcode FailoverLog}. */
export interface FailoverLogParts {
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly log: { notice(text: string): void; warning(text: string): void };
  /** This node serves in the place of a master whose last sign is so long ago. */
  readonly onFailover?: (milliseconds: number) => void;
}

/** Logs each step of a failover with its elapsed time. */
export class FailoverLog {
  readonly #clock: FailoverLogParts["clock"];
  readonly #log: FailoverLogParts["log"];
  readonly #onFailover: FailoverLogParts["onFailover"];
  /** It has followed a master, whom it can miss. */
  #hasFollowed = false;
  /** When the master that is missed gave its last sign. */
  #missedMs: number | undefined = undefined;
  /** When this node took the place of a master that it followed; -Infinity if it did not. */
  takenOverMs = -Infinity;

  constructor({ clock, log, onFailover }: FailoverLogParts) {
    this.#onFailover = onFailover;
    this.#clock = clock;
    this.#log = log;
  }

  note(note: ShardNote): void {
    switch (note.kind) {
      case "leader-lost":
        // A node that has just started misses nobody.
        if (!this.#hasFollowed) return;
        this.#missedMs ??= this.#clock.monotonicMs() - note.silentMs;
        return this.#tell("Master unreachable; starting a pre-vote");
      case "leader-heard":
        this.#missedMs = undefined;
        return;
      case "backs-off":
        return this.#log.notice(
          `Delaying the election by ${note.delayMs} ms: masters that this node replaced recently were still alive`,
        );
      case "campaigns":
        return this.#tell(`Starting an election for epoch ${note.epoch}`);
      case "awaits":
        return this.#log.notice(
          `All in-sync copies are lost. Waiting for nodes that may have newer data: ${
            note.nodes.join(", ")
          }`,
        );
      case "failover-given-up":
        return this.#log.notice(abortedText(note.reason));
      case "removes":
        return this.#log.warning(
          `Removing node ${note.node} from the in-sync set: ${
            REMOVALS[note.reason]
          }`,
        );
      case "in-sync": {
        const changes = [
          ...note.left.map((node) => `node ${node} left`),
          ...note.joined.map((node) => `node ${node} joined`),
        ];
        return this.#log.notice(
          `In-sync set changed: ${
            changes.join(", ")
          }; nodes in sync: ${note.count}`,
        );
      }
      case "outage":
        return this.#log.warning(problemText(note.obstacle));
    }
  }

  /** This node follows a master. */
  noteFollowing(): void {
    this.#hasFollowed = true;
    this.#missedMs = undefined;
  }

  /**
   * This node leads.
   * @param lost nodes whose copies were in sync, and are gone
   */
  noteElected(epoch: number, lost: readonly string[]): void {
    if (lost.length > 0) {
      this.#log.warning(
        `The shard's copies on these nodes are lost or may be incomplete, so writes that only they had may be gone: ${
          lost.join(", ")
        }`,
      );
    }
    if (this.#hasFollowed) this.takenOverMs = this.#clock.monotonicMs();
    this.#tell(`This node is the master of its shard in epoch ${epoch}`);
  }

  /** Clients may write again. */
  noteServing(): void {
    if (this.#missedMs === undefined) return;
    this.#tell("Failover complete; serving clients");
    this.#onFailover?.(this.#clock.monotonicMs() - this.#missedMs);
    this.#missedMs = undefined;
  }

  #tell(text: string): void {
    const sinceMs = this.#missedMs;
    const time = sinceMs === undefined
      ? ""
      : ` (${
        Math.round(this.#clock.monotonicMs() - sinceMs)
      } ms since the last contact with the previous master)`;
    this.#log.notice(`${text}${time}`);
  }
}

/** The reason why a node neither serves nor replicates, and what the operator can do. */
export function problemText(obstacle: Obstacle): string {
  return obstacle.kind === "protected"
    ? "This node refuses a full sync: it has writes that its master lacks, and they may have been acknowledged. To discard them, run CLUSTER RESYNC on this node. To discard the master's data instead, stop the shard's in-sync nodes, run CLUSTER FAILOVER TAKEOVER on this node, and start them again"
    : `The shard is down as seen from this node: ${obstacleText(obstacle)}`;
}

function obstacleText(
  obstacle: Exclude<Obstacle, { kind: "protected" }>,
): string {
  const force =
    "To make it the master anyway, run CLUSTER FAILOVER FORCE on this node";
  switch (obstacle.kind) {
    case "store":
      return "the cluster store is unreachable or has no record of the shard. Elections and changes to the in-sync set are blocked until it recovers";
    case "too-few":
      return obstacle.isDefault
        ? "a write needs two copies, and no other in-sync node is reachable. Start another node of the shard and let it catch up. To accept writes with one copy until then, run CLUSTER FAILOVER TAKEOVER on this node"
        : `only ${obstacle.count} of the ${obstacle.needed} nodes required by cluster-min-in-sync are available. Start another node, or run CONFIG SET cluster-min-in-sync ${obstacle.count} on the running nodes`;
    case "unloaded":
      return "this node lost its master during a full sync, and its files may have writes that no other node has. Restart this node to load them";
    case "priority":
      return `this node is not eligible for election (cluster-replica-no-failover, or replica-priority 0). ${force}`;
    case "disk-error":
      return `this node is not eligible for election, because it cannot write to its disk. ${force}`;
  }
  const nodes = obstacle.nodes.join(", ") || "another node";
  const place = obstacle.best === undefined
    ? "this node"
    : `node ${obstacle.best}`;
  if (obstacle.kind === "conflict") {
    return `no copy is known to be complete. The best copy is on ${place}, but these nodes may have later writes, in data that is damaged, has diverged or has no known offset: ${nodes}. Compare their INFO keyspace, and run CLUSTER FAILOVER TAKEOVER on the node whose data you want to keep`;
  }
  return `${
    ABSENCES[obstacle.kind]
  } are unreachable: ${nodes}. Start them. If they are permanently lost, run CLUSTER FAILOVER TAKEOVER on ${place}, which discards any writes that only they have`;
}
