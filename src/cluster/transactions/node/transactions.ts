/**
 * Cross-shard transactions on one node (decision 0040): the coordinator for its clients, and
 * the participant for its shard.
 */

import { defer } from "../../../base/defer.ts";
import { sleep } from "../../../base/sleep.ts";
import { randomId } from "../../../base/random_id.ts";
import { DetachedExecutor } from "../../../scripting/node/detached_executor.ts";
import type { Links } from "../../bus/links.ts";
import type { ClusterMap } from "../../forwarding/cluster_map.ts";
import type { ClusterView } from "../../topology/view.ts";
import { type Channel, Channels } from "../channels.ts";
import { Coordinator } from "../coordinator.ts";
import { REPLY, REQUEST, type Request, resultBytesOf } from "../messages.ts";
import { type Port, TRANSACTION_FLOWS, Wire } from "../wire.ts";
import { ClientTransactions } from "./client_transactions.ts";
import { Participant } from "./participant.ts";
import { Resolver } from "./resolver.ts";
import { Session } from "./session.ts";
import { SlotChecks } from "./slot_checks.ts";
import { SlotGuard } from "./slot_guard.ts";
import { Trials } from "./trials.ts";
import type { Server } from "../../../server/server.ts";
import type { Routing } from "../../node/routing.ts";
import { Storage } from "../../../persistence/node/storage.ts";
import type { OpenTrial } from "./open_trial.ts";
import { PREFIXES_QUESTION } from "../key_prefixes.ts";
import { SCRIPT_RATES_QUESTION } from "../script_rates.ts";
import { CopyBudget } from "../../forwarding/copy_budget.ts";

const SWEEP_MS = 50;
/** A change of the cluster waits so long for the locks of its slots. */
const FREE_MS_MAX = 5000;
const FREE_POLL_MS = 2;

/** Connects the coordinator and the participant to the other nodes, and runs their timer. */
export class Transactions {
  readonly guard: SlotGuard;
  readonly clients: ClientTransactions;
  readonly channels: Channels;
  readonly coordinator: Coordinator;
  readonly openTrial: OpenTrial;
  readonly copyBudget: CopyBudget;
  readonly participant: Participant;
  readonly #checks: SlotChecks;
  readonly #resolver: Resolver;
  readonly #sessions = new Set<Session>();
  #timer: ReturnType<typeof setTimeout> | undefined = undefined;
  #isClosed = false;

  /** @param onDrained is called when slots that `drain` was asked about may be free */
  constructor(
    readonly server: Server,
    readonly links: Links,
    readonly routing: Routing,
    map: () => ClusterMap,
    readonly onDrained: () => void,
  ) {
    const { clock, core: { x }, process, transient } = server;
    const onChange = this.#onChange;
    const self = (): string => routing.view.me;
    const detached = new DetachedExecutor(server);
    const copyBudget = this.copyBudget = new CopyBudget(transient, process);
    const channels = this.channels = new Channels({
      connect: (channel) =>
        channel.node === self()
          ? this.#connectLocally(channel)
          : this.#connect(channel),
      ownMark: (node) => node === self() ? x.slotVersionsTick() : undefined,
      onNotice: (channel, { status, text, turn }) => {
        if (status === "wounded") this.coordinator.wound(text);
        else this.clients.waiters.get(text)?.wake(channel, turn);
      },
      // The participant has forgotten its waiters.
      onLost: (channel) => {
        for (const waiter of this.clients.waiters.values()) {
          if (waiter.channels.delete(channel)) waiter.wake(channel);
        }
      },
    });
    this.coordinator = new Coordinator({
      clock,
      channels,
      copyBudget,
      idPrefix: randomId(server.random).slice(0, 16),
      map,
      newStamp: () => this.guard.locks.newStamp(clock.nowMs()),
    });
    this.clients = new ClientTransactions(server, detached, this.coordinator);
    const isInDoubt = (): boolean => this.#inDoubtCount > 0;
    this.guard = new SlotGuard(server, routing, isInDoubt, onChange);
    const checks = this.#checks = new SlotChecks(server, routing);
    const trials = new Trials(server, detached, routing);
    this.openTrial = trials.open;
    const participant = this.participant = new Participant(server, {
      routing,
      guard: this.guard,
      checks,
      trials,
      copyBudget,
      onChange,
      unsentBytes: () =>
        this.#sessions.values().reduce((sum, one) => sum + one.unsentBytes, 0),
    });
    this.#resolver = new Resolver(server, participant, channels, map);
    const { prefixes, scripts } = this.clients;
    links.answer(PREFIXES_QUESTION, () => JSON.stringify(prefixes.counts()));
    links.answer(SCRIPT_RATES_QUESTION, () => JSON.stringify(scripts.rates()));
    links.accept(TRANSACTION_FLOWS, (flow, _words, peer) => {
      const session = this.#newSession(peer.node);
      const wire = session.port = new Wire(REPLY, REQUEST, {
        onMessage: (request) => participant.receive(session, request),
        onEnd: () => session.end(),
      }, this.#hasRoom);
      wire.flow = flow;
      return wire;
    });
  }

  readonly #hasRoom = (bytes: number): boolean =>
    this.server.heapRoom.take(bytes);

  #newSession(node: string): Session {
    const { guard: { reservations }, server } = this;
    const session = new Session(server, reservations, node, () => {
      this.#sessions.delete(session);
      this.participant.abandon(session);
    });
    this.#sessions.add(session);
    return session;
  }

  #connect(channel: Channel): Port<Request> | undefined {
    const wire = new Wire(REQUEST, REPLY, channel, this.#hasRoom);
    const flow = this.links.open(channel.node, TRANSACTION_FLOWS, [], wire);
    // The caller tries again, and finds out then.
    if (flow === undefined) {
      return void this.links.reach(channel.node).catch(() => {});
    }
    wire.flow = flow;
    return wire;
  }

  /** Messages are not encoded, but deferred, and so delivered outside any turn. */
  #connectLocally(events: Channel): Port<Request> {
    const session = this.#newSession(events.node);
    session.port = {
      send: (reply, onSent) =>
        defer(() => {
          onSent?.();
          const substitute = onSent &&
            events.decline(reply.number, resultBytesOf(reply.message));
          events.onMessage(substitute ?? reply);
        }),
      close: () => defer(() => events.onEnd()),
    };
    return {
      send: (request) =>
        defer(() => {
          if (!session.isEnded) this.participant.receive(session, request);
        }),
      close: () => session.end(),
    };
  }

  // ---------------------------------------------------------------- following

  /** To be called when this node begins to lead its shard, or does no more. */
  lead(epoch: number | undefined): void {
    this.participant.lead(epoch);
    this.#dismissWaiters();
  }

  /** To be called when the view of the cluster is another one. */
  follow(before: ClusterView): void {
    const { view } = this.routing;
    for (const session of this.#sessions) {
      if (!hasFallenSilent(session.node, before, view)) continue;
      // If it is only slow, it tries its transactions and blocked commands again.
      this.participant.abandon(session);
      session.dismiss(() => false);
    }
    this.#dismissWaiters();
  }

  /** Sends away the waiters whose keys are no longer served here. */
  #dismissWaiters(): void {
    const { view } = this.routing;
    const { isLeading } = this.participant;
    for (const session of this.#sessions) {
      session.dismiss((slot) =>
        isLeading && view.ownerOf(slot) === view.myShard &&
        !view.myShard.migrating.has(slot)
      );
    }
  }

  /**
   * Whether slots may leave this shard now (T9). If not, they take no new locks for a
   * while, and `onDrained` follows.
   */
  drain(slots: readonly number[]): boolean {
    this.participant.flushFinished();
    if (this.participant.pins(this.#checks.drain(slots))) return false;
    this.#checks.endDrain(slots);
    return true;
  }

  /** Resolves to whether `drain` has succeeded in time. */
  async whenDrained(slots: readonly number[]): Promise<boolean> {
    const { clock } = this.server;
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
    if (this.#checks.isDraining) this.onDrained();
  };

  readonly #sweep = (): void => {
    const { guard: { reservations }, participant, server } = this;
    const { ledger } = server.get(Storage);
    const nowMs = server.clock.monotonicMs();
    this.#timer = undefined;
    participant.sweep(nowMs);
    this.#resolver.sweep(nowMs);
    reservations.sweep(nowMs);
    const isBusy = participant.branches.size > 0 || reservations.isAny ||
      (participant.isLeading && ledger.decided.size > 0);
    if (isBusy) this.#onChange();
  };

  get #inDoubtCount(): number {
    return this.participant.branches.values()
      .filter(({ state }) => state === "in doubt" || state === "committed")
      .length;
  }

  /** The lines for `INFO cluster`. */
  infoLines(): string[] {
    const { committed, failed, retried } = this.coordinator.metrics;
    const { prepared, decided } = this.server.get(Storage).ledger;
    return [
      `cluster_transactions_committed:${committed}`,
      `cluster_transactions_failed:${failed}`,
      `cluster_transactions_retried:${retried}`,
      `cluster_transactions_active:${this.participant.branches.size}`,
      `cluster_transactions_in_doubt:${this.#inDoubtCount}`,
      `cluster_transactions_records:${prepared.size + decided.size}`,
      `cluster_transactions_lock_waits:${this.guard.locks.waitCount}`,
      `cluster_transactions_lock_waiters:${this.guard.locks.waiting}`,
    ];
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.openTrial.close();
    this.clients.batches.close();
    this.coordinator.close();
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
