/**
 * Cross-shard transactions on one node (decision 0076): the coordinator for its clients, and
 * the participant for its shard.
 */

import { sleep } from "../../../base/sleep.ts";
import type { Random } from "../../../base/interfaces.ts";
import { randomId } from "../../../base/random_id.ts";
import type { Keyspace } from "../../../keyspace/mod.ts";
import { DetachedExecutor } from "../../../scripting/node/detached_executor.ts";
import type { Links } from "../../bus/links.ts";
import type { ClusterMap } from "../../forwarding/cluster_map.ts";
import type { ClusterView } from "../../topology/view.ts";
import { Channels, type Port } from "../channels.ts";
import { Coordinator } from "../coordinator.ts";
import {
  type Numbered,
  REPLY,
  type Reply,
  REQUEST,
  type Request,
} from "../messages.ts";
import { Waiters } from "../waiters.ts";
import { TRANSACTION_FLOWS, Wire, type WireEvents } from "../wire.ts";
import {
  type ClientTransactionParts,
  ClientTransactions,
} from "./client_transactions.ts";
import { Participant, type ParticipantServer } from "./participant.ts";
import { Resolver } from "./resolver.ts";
import { Session, type SessionParts } from "./session.ts";
import { SlotChecks, type SlotChecksParts } from "./slot_checks.ts";
import { SlotGuard, type SlotGuardParts } from "./slot_guard.ts";
import { type TrialParts, Trials } from "./trials.ts";

/** Parts of the server that transactions use. */
export type TransactionsServer =
  & ClientTransactionParts
  & ParticipantServer
  & SessionParts
  & TrialParts
  & {
    readonly random: Random;
    readonly keyspace: Keyspace;
    readonly migration: {
      readonly inTransit: { hasAny(test: (key: string) => boolean): boolean };
    };
  };

/** Parts of the cluster's node that transactions use. */
export interface TransactionsNode {
  readonly links: Links;
  readonly routing: SlotGuardParts["routing"] & {
    readonly view: ClusterView;
    readonly holds: SlotChecksParts["holds"];
  };
  map(): ClusterMap;
  /** Slots that `drain` was asked about may be free now. */
  onDrained(): void;
}

const SWEEP_MS = 50;
/** A change of the cluster waits so long for the locks of its slots. */
const FREE_MS_MAX = 5000;
const FREE_POLL_MS = 2;

/** See the top of the file. */
export class Transactions {
  readonly guard: SlotGuard;
  readonly clients: ClientTransactions;
  readonly channels: Channels;
  readonly #server: TransactionsServer;
  readonly #node: TransactionsNode;
  readonly #coordinator: Coordinator;
  readonly #checks: SlotChecks;
  readonly #participant: Participant;
  readonly #resolver: Resolver;
  readonly #sessions = new Set<Session>();
  #timer: ReturnType<typeof setTimeout> | undefined = undefined;
  #isClosed = false;

  constructor(server: TransactionsServer, node: TransactionsNode) {
    const { blocking, clock, keyspace, ledger, migration, replyGate } = server;
    const { links, routing } = node;
    const onChange = this.#onChange;
    this.#server = server;
    this.#node = node;
    const detached = new DetachedExecutor(server);
    const waiters = new Waiters();
    const channels = this.channels = new Channels({
      self: () => routing.view.me,
      links,
      connectLocally: (events) => this.#connectLocally(events),
      hasRoom: (bytes) => server.heapRoom.take(bytes),
      onWake: (waiter) => waiters.wake(waiter),
      onLost: (channel) => waiters.noteLost(channel),
    });
    const idPrefix = randomId(server.random).slice(0, 16);
    const map = (): ClusterMap => node.map();
    this.#coordinator = new Coordinator({
      clock,
      channels,
      idPrefix,
      map,
      self: () => routing.view.me,
    });
    this.clients = new ClientTransactions(
      server,
      detached,
      this.#coordinator,
      waiters,
    );
    this.guard = new SlotGuard({
      clock,
      blocking,
      routing,
      slots: keyspace.slots!,
      isInDoubt: () => this.#inDoubtCount > 0,
      onChange,
    });
    const checks = this.#checks = new SlotChecks({
      clock,
      view: () => routing.view,
      holds: routing.holds,
      isInTransit: (isConcerned) =>
        migration.inTransit.hasAny((key) => isConcerned(this.#slotOf(key))),
    });
    const participant = this.#participant = new Participant({
      server,
      checks,
      locks: this.guard.locks,
      trials: new Trials(server, detached),
      slotCount: () => routing.view.myShard.slotCount,
      onChange,
    });
    const leaderOf = (slot: number): string | undefined => map().leaderOf(slot);
    this.#resolver = new Resolver({
      ledger,
      replyGate,
      participant,
      channels,
      leaderOf,
    });
    links.accept(TRANSACTION_FLOWS, (flow, _words, peer) => {
      const session = this.#newSession(peer.node);
      const wire = new Wire(REPLY, REQUEST, {
        onMessage: (request) => participant.receive(session, request),
        onEnd: () => session.end(),
        hasRoom: (bytes) => server.heapRoom.take(bytes),
      });
      wire.start(flow);
      session.port = wire;
      return wire;
    });
  }

  readonly #slotOf = (key: string): number => {
    const { core } = this.#server;
    return core.x.keySlot(core.putText(key), key.length);
  };

  #newSession(node: string): Session {
    const session = new Session(this.#server, {
      guard: this.guard,
      slotOf: this.#slotOf,
      onChange: this.#onChange,
      onEnd: () => {
        this.#sessions.delete(session);
        this.#participant.abandon(session);
      },
    }, node);
    this.#sessions.add(session);
    return session;
  }

  /** Messages are delivered in microtasks, and so outside any turn. */
  #connectLocally(events: WireEvents<Numbered<Reply>>): Port<Request> {
    const session = this.#newSession(this.#node.routing.view.me);
    session.port = {
      send: (reply) => queueMicrotask(() => events.onMessage(reply)),
      close: () => queueMicrotask(() => events.onEnd()),
    };
    return {
      send: (request) =>
        queueMicrotask(() => {
          if (!session.isEnded) this.#participant.receive(session, request);
        }),
      close: () => session.end(),
    };
  }

  // ---------------------------------------------------------------- following

  /** To be called when this node begins to lead its shard, or does no more. */
  lead(epoch: number | undefined): void {
    this.#participant.lead(epoch);
    this.#dismissWaiters();
  }

  /** To be called when the view of the cluster is another one. */
  follow(before: ClusterView): void {
    const { view } = this.#node.routing;
    for (const session of this.#sessions) {
      if (!hasFallenSilent(session.node, before, view)) continue;
      // If it is only slow, it tries its transactions and blocked commands again.
      this.#participant.abandon(session);
      session.dismiss(() => false);
    }
    this.#dismissWaiters();
  }

  /** Sends away the waiters whose keys are no longer served here. */
  #dismissWaiters(): void {
    const { view } = this.#node.routing;
    const { isLeading } = this.#participant;
    for (const session of this.#sessions) {
      session.dismiss((key) => {
        const slot = this.#slotOf(key);
        return isLeading && view.ownerOf(slot) === view.myShard &&
          !view.myShard.migrating.has(slot);
      });
    }
  }

  /**
   * Whether slots may leave this shard now (T9). If not, they take no new locks for a
   * while, and `onDrained` follows.
   */
  drain(slots: readonly number[]): boolean {
    this.#participant.flushFinished();
    if (this.#participant.pins(this.#checks.drain(slots))) return false;
    this.#checks.endDrain(slots);
    return true;
  }

  get isWholeLocked(): boolean {
    return this.guard.locks.isWhole;
  }

  /** Resolves to whether `drain` has succeeded in time. */
  async whenDrained(slots: readonly number[]): Promise<boolean> {
    const { clock } = this.#server;
    const untilMs = clock.monotonicMs() + FREE_MS_MAX;
    while (!this.drain(slots)) {
      if (this.#isClosed || clock.monotonicMs() > untilMs) return false;
      await sleep(FREE_POLL_MS);
    }
    return true;
  }

  readonly #onChange = (): void => {
    if (this.#isClosed) return;
    this.#timer ??= setTimeout(this.#sweep, SWEEP_MS);
    if (this.#checks.isDraining) this.#node.onDrained();
  };

  readonly #sweep = (): void => {
    const { clock, ledger } = this.#server;
    const participant = this.#participant;
    const nowMs = clock.monotonicMs();
    this.#timer = undefined;
    participant.sweep(nowMs);
    this.#resolver.sweep(nowMs);
    let isBusy = participant.branches.size > 0 ||
      (participant.isLeading && ledger.decided.size > 0);
    for (const session of this.#sessions) {
      session.sweep(nowMs);
      isBusy ||= session.hasReservations;
    }
    if (isBusy) this.#onChange();
  };

  get #inDoubtCount(): number {
    return this.#participant.branches.values()
      .filter(({ state }) => state === "in doubt" || state === "committed")
      .length;
  }

  /** The lines for `INFO cluster`. */
  infoLines(): string[] {
    const { committed, failed, retried } = this.#coordinator.figures;
    const { prepared, decided } = this.#server.ledger;
    return [
      `cluster_transactions_committed:${committed}`,
      `cluster_transactions_failed:${failed}`,
      `cluster_transactions_retried:${retried}`,
      `cluster_transactions_active:${this.#participant.branches.size}`,
      `cluster_transactions_in_doubt:${this.#inDoubtCount}`,
      `cluster_transactions_records:${prepared.size + decided.size}`,
      `cluster_transactions_lock_waiters:${this.guard.locks.waiting}`,
    ];
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#coordinator.close();
    this.channels.close();
    for (const session of [...this.#sessions]) session.close();
  }
}

/** Whether another node has just left its shard's in-sync set, or lost its lease in the store. */
function hasFallenSilent(
  node: string,
  before: ClusterView,
  after: ClusterView,
): boolean {
  const isInSync = (view: ClusterView): boolean =>
    view.shardsByNode.get(node)?.inSync.includes(node) === true;
  const isOnline = (view: ClusterView): boolean =>
    view.nodes.get(node)?.health === "online";
  return node !== after.me &&
    [isInSync, isOnline].some((isSo) => isSo(before) && !isSo(after));
}
