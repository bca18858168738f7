/**
 * The end of a node in good order: before it ends, a replica in sync takes the lead, so
 * that clients are sent there and no request fails. The commands that the node has
 * forwarded get their replies first, so a client can safely repeat any that has none.
 *
 * If no replica is in sync but one is connected, it is waited for: outside the in-sync set
 * it could never take over.
 */

import type { NodeView } from "../topology/view.ts";
import type { LocalNode } from "./local_node.ts";
import type { LateReplicas } from "../../server/lifecycle.ts";
import { Replication } from "../../replication/node/replication.ts";

/**
 * After a handover, other nodes still forward commands here until they learn of it. Those
 * are redirected for so long, since an unanswered write would close its client's connection.
 */
const REDIRECT_MS = 300;
/** The wait for forwarded commands is limited, because their node may be shutting down too. */
const DRAIN_MS_MAX = 3000;

/** Delays a shutdown until a replica has taken over and forwarded commands have their replies. */
export class Departure implements LateReplicas {
  readonly #node: LocalNode;
  readonly #catchUp: LateReplicas;
  /** When the handover was first seen complete; Infinity while it is under way. */
  #handedOverMs = -Infinity;
  #drainsUntilMs = Infinity;
  #hasBegun = false;
  /** The replicas that are in sync now have been offered the lead. */
  #hasOffered = false;

  /** @param catchUp sends the replicas that cannot lead what they lack */
  constructor(node: LocalNode, catchUp: LateReplicas) {
    this.#node = node;
    this.#catchUp = catchUp;
  }

  /** The replicas that would lead in the place of this node; none if it does not lead. */
  get #willing(): readonly NodeView[] {
    const { shard } = this.#node;
    if (!shard.isLeading) return [];
    const { me, myShard: { master, replicas } } = this.#node.view;
    return [master, ...replicas]
      .filter(({ id, facts }) => id !== me && !facts.staysReplica);
  }

  /** The in-sync nodes that run: one that has exited stays in a set at its minimum. */
  get #inSync(): readonly string[] {
    const { links, view: { me, myShard } } = this.#node;
    return myShard.inSync.filter((id) => id === me || links.isLinked(id));
  }

  get #hasSuccessor(): boolean {
    const inSync = this.#inSync;
    return this.#willing.some(({ id }) => inSync.includes(id));
  }

  /** Whether a replica is connected that has yet to join the in-sync set. */
  get #expectsSuccessor(): boolean {
    const { replicas } = this.#node.server.get(Replication);
    const online = replicas.filter(({ state }) => state === "online");
    return online.length >= this.#inSync.length &&
      this.#willing.some(({ health }) => health === "online");
  }

  get isDone(): boolean {
    if (this.#hasSuccessor || this.#expectsSuccessor) return false;
    const { clock } = this.#node.server;
    const { forwarding } = this.#node;
    const nowMs = clock.monotonicMs();
    this.#handedOverMs = Math.min(this.#handedOverMs, nowMs);
    return nowMs - this.#handedOverMs >= REDIRECT_MS && this.#catchUp.isDone &&
      (!forwarding.isBusy || nowMs >= this.#drainsUntilMs);
  }

  begin(): void {
    const { clock } = this.#node.server;
    const { forwarding, shard } = this.#node;
    this.#drainsUntilMs = clock.monotonicMs() + DRAIN_MS_MAX;
    forwarding.drain(true);
    this.#node.sharedPort.noteLeaving(true);
    shard.checkCondition();
    this.#hasBegun = true;
    this.#hasOffered = false;
    if (this.#hasSuccessor) this.follow();
    else if (shard.isLeading || !this.#catchUp.isDone) {
      // This pauses writes. On a replica, those that it has forwarded would wait for it.
      this.#catchUp.begin();
    }
  }

  /** To be called with each view and each change of a link: a replica that has joined is offered the lead. */
  follow(): void {
    if (!this.#hasBegun) return;
    const hasSuccessor = this.#hasSuccessor;
    if (hasSuccessor && !this.#hasOffered) {
      this.#handedOverMs = Infinity;
      this.#node.shard.handOver();
    }
    this.#hasOffered = hasSuccessor;
  }

  end(): void {
    this.#hasBegun = false;
    this.#drainsUntilMs = Infinity;
    this.#node.forwarding.drain(false);
    this.#node.sharedPort.noteLeaving(false);
    this.#node.shard.checkCondition();
    this.#catchUp.end();
  }

  report(): void {
    // The final save follows, for which the shard is not to wait.
    this.#node.bus.heartbeats.mute();
    this.#node.shard.checkCondition();
    this.#catchUp.report();
  }
}
