/**
 * The heartbeat thread. It is a watchdog of the executing thread: while the progress counter of
 * that is overdue, it tells the other nodes of the shard that this node is busy and not
 * dead, up to a limit. Decision 0036 says why nothing else rests on that.
 *
 * It only makes connections, and accepts none. A heartbeat is a question on a link
 * for questions, which nodes that do not know it answer with an error and ignore.
 */

import type {
  Clock,
  ConnectTarget,
  Network,
  Random,
} from "../../base/interfaces.ts";
import type { Identity } from "./handshake.ts";
import { Links } from "./links.ts";
import { ProgressCounter } from "./progress_counter.ts";
import {
  type NodeAddress,
  type NodeCertificates,
  SecureConnections,
} from "./secure_connections.ts";

/** Name of the question that is a heartbeat; its text is a {@linkcode BusyHeartbeat} as JSON. */
export const BUSY_QUESTION = "busy";

/** A sign of life of a node whose executing thread is stalled. */
export interface BusyHeartbeat {
  readonly node: string;
  /** Estimated duration of the stall so far. */
  readonly stalledMs: number;
  /** The sender's `cluster-busy-timeout`. */
  readonly limitMs: number;
}

/** Everything that the thread has to know, as it cannot ask during a stall. */
export interface HeartbeatPlan {
  readonly self: Identity;
  readonly secret: Uint8Array;
  /** Cluster ports of the shard's other nodes, by their names. */
  readonly targets: ReadonlyMap<string, ConnectTarget & NodeAddress>;
  /** Those of `cluster-certificates`, with which only the addresses of `targets` count. */
  readonly certificates?: NodeCertificates | undefined;
  /** The memory of the {@linkcode ProgressCounter}, and the longest time between its beats. */
  readonly progress: SharedArrayBuffer;
  readonly beatMs: number;
  /** Time between two heartbeats. The first is sent when a beat is half of that late. */
  readonly intervalMs: number;
  /** No heartbeats are sent for a longer stall. */
  readonly limitMs: number;
  /** A link on which nothing is heard for so long is lost. */
  readonly linkTimeoutMs: number;
}

/** Dependencies of the heartbeat thread. */
export interface HeartbeatSenderParts {
  readonly clock: Clock;
  readonly random: Random;
  readonly network: Pick<Network, "connect">;
  /** Whether the thread may block between checks, which costs a fraction of a timer. */
  readonly mayBlock?: boolean;
  /** New plans from the executing thread. */
  readonly line: {
    listen(hear: (message: unknown) => void): void;
  };
}

/** The executing thread has links to the same nodes, and logs their problems. */
const NO_LOG = { verbose: () => {}, warning: () => {} };

/** The thread blocks for at most so long, and this share of the links' timeout. */
const BLOCKING_MS_MAX = 2000;
const BLOCKING_SHARE = 1 / 8;

/** Sends heartbeats in the place of a stalled executing thread. */
export class HeartbeatSender {
  readonly #parts: HeartbeatSenderParts;
  #plan: HeartbeatPlan;
  #links: Links;
  readonly #secure: SecureConnections | undefined;
  readonly #progress: ProgressCounter;
  /** The count of the latest beat that was seen, and when the next one is due. */
  #beatCount: number | undefined = undefined;
  #dueMs = 0;
  #timer: ReturnType<typeof setTimeout> | undefined = undefined;

  constructor(plan: HeartbeatPlan, parts: HeartbeatSenderParts) {
    this.#parts = parts;
    this.#plan = plan;
    this.#secure = plan.certificates &&
      new SecureConnections(parts, plan.certificates);
    this.#links = this.#newLinks(plan.self);
    this.#progress = new ProgressCounter(plan.progress);
    parts.line.listen((message) => this.#adopt(message as HeartbeatPlan));
    this.#adopt(plan);
  }

  #newLinks({ node, run }: Identity): Links {
    const { clock, random, network } = this.#parts;
    return new Links({
      // Under the node's own name, its links and these would replace each other.
      self: { node: `${node}_heartbeats`, run },
      isAskingOnly: true,
      secret: () => this.#plan.secret,
      timeoutMs: () => this.#plan.linkTimeoutMs,
      connect: (to, timeoutMs) => {
        const target = this.#plan.targets.get(to)!;
        return this.#secure?.connect(target, "bus", timeoutMs) ??
          network.connect(target, timeoutMs);
      },
      clock,
      random,
      log: NO_LOG,
    });
  }

  #adopt(plan: HeartbeatPlan): void {
    if (plan.self.node !== this.#plan.self.node) {
      this.#links.close();
      this.#links = this.#newLinks(plan.self);
    }
    const before = JSON.stringify(this.#plan.certificates);
    if (JSON.stringify(plan.certificates) !== before) {
      // A renewal would wait while this thread blocks, and heartbeats may be lost.
      this.#secure!.certificates = plan.certificates!;
      this.#links.keep([]);
    }
    this.#plan = plan;
    this.#links.keep(plan.targets.keys());
    // A plan also comes when a node has restarted.
    for (const node of plan.targets.keys()) this.#links.hurry(node);
    clearTimeout(this.#timer);
    this.#check(false);
  }

  /** @param mayBlock nothing waits for the thread's event loop */
  #check(mayBlock: boolean): void {
    const { clock } = this.#parts;
    const { targets, intervalMs, linkTimeoutMs } = this.#plan;
    if (targets.size === 0) return;
    // A link that was lost is made again before it is needed.
    this.#links.keep(targets.keys());
    const isLinked = [...targets.keys()].every((to) =>
      this.#links.isLinked(to)
    );
    let blockingMs = mayBlock && isLinked
      ? Math.min(BLOCKING_MS_MAX, linkTimeoutMs * BLOCKING_SHARE)
      : 0;
    let pauseMs = this.#checkProgress();
    while (pauseMs !== undefined && pauseMs < blockingMs) {
      blockingMs = this.#progress.sleep(pauseMs) ? blockingMs - pauseMs : 0;
      pauseMs = this.#checkProgress();
    }
    this.#timer = setTimeout(this.#onTimer, pauseMs ?? intervalMs);
    if (pauseMs !== undefined) return;
    this.#report(Math.round(clock.monotonicMs() - this.#dueMs));
  }

  readonly #onTimer = (): void => this.#check(this.#parts.mayBlock === true);

  /** The time until the next beat is overdue; undefined if there was none since the last look. */
  #checkProgress(): number | undefined {
    const { count } = this.#progress;
    if (count === this.#beatCount) return undefined;
    const { clock } = this.#parts;
    const { beatMs, intervalMs } = this.#plan;
    const leftMs = beatMs - this.#progress.ageMs(clock.nowMs(), beatMs);
    this.#beatCount = count;
    this.#dueMs = clock.monotonicMs() + leftMs;
    return leftMs + intervalMs / 2;
  }

  #report(lateMs: number): void {
    const { self: { node }, targets, beatMs, limitMs } = this.#plan;
    if (lateMs <= 0 || lateMs > limitMs || this.#progress.isMuted) return;
    // The stall began between the last beat and the one that is late.
    const stalledMs = Math.round(lateMs + beatMs / 2);
    const heartbeat: BusyHeartbeat = { node, stalledMs, limitMs };
    for (const to of targets.keys()) {
      // The next heartbeat makes up for one that is lost.
      this.#links.ask(to, BUSY_QUESTION, JSON.stringify(heartbeat))
        .catch(() => {});
    }
  }
}

/** Reads a heartbeat of another node. Throws if the text is none. */
export function parseHeartbeat(text: string): BusyHeartbeat {
  const { node, stalledMs, limitMs } = Object(JSON.parse(text));
  const isValid = typeof node === "string" && Number.isFinite(stalledMs) &&
    Number.isFinite(limitMs);
  if (!isValid) throw new Error("invalid heartbeat");
  return { node, stalledMs, limitMs };
}
