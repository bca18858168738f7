/**
 * A planned change of roles (FAILOVER): writes are held up until a replica has
 * everything, and then that one becomes the master of this server.
 *
 *   no-failover ── request ──▶ waiting-for-sync ── in sync, or forced ──▶
 *       ▲                           │                  failover-in-progress
 *       └──── abort, time up ───────┴──── accepted, refused, abort ───┘
 *
 * The target becomes a master when it is asked to by PSYNC … FAILOVER. Until it
 * has agreed, this server can take its part back.
 */

import { assert } from "../../base/assert.ts";
import type { Clock } from "../../base/interfaces.ts";
import type { MasterAddress } from "./master_link.ts";
import type { Log } from "./parts.ts";
import type { ReplicaFigures } from "./replica.ts";

/** States, as INFO names them. */
export type FailoverState =
  | "no-failover"
  | "waiting-for-sync"
  | "failover-in-progress";

/** Options of FAILOVER. */
export interface FailoverRequest {
  /** Undefined: the first replica that has everything. */
  readonly target: MasterAddress | undefined;
  readonly timeoutMs: number | undefined;
  /** When the time is up, the target takes over although it lacks something. */
  readonly isForced: boolean;
}

/** Dependencies of a failover. */
export interface FailoverParts {
  readonly clock: Clock;
  readonly log: Log;
  /** The stream that replicas read; it stands still while writes are held up. */
  readonly stream: { readonly offset: number };
  readonly replicas: { readonly links: readonly ReplicaFigures[] };
  /** Holds up writes, or lets them go on. */
  hold(isHeld: boolean): void;
  /** Follows the target, which is asked to become a master first. */
  handOver(target: MasterAddress): void;
  /** Takes back what was to be handed over. */
  takeBack(): void;
}

/** The state machine of the `FAILOVER` command. */
export class Failover {
  readonly #parts: FailoverParts;
  #state: FailoverState = "no-failover";
  #target: MasterAddress | undefined = undefined;
  #untilMs = Infinity;
  #isForced = false;

  constructor(parts: FailoverParts) {
    this.#parts = parts;
  }

  get state(): FailoverState {
    return this.#state;
  }

  /** Begins; if it cannot, returns why not. */
  begin({ target, timeoutMs, isForced }: FailoverRequest): string | undefined {
    assert(this.#state === "no-failover", "a failover is under way");
    const { clock, log, hold } = this.#parts;
    if (target !== undefined) {
      const replica = this.#find(target);
      if (replica === undefined) {
        return "FAILOVER target HOST and PORT is not a replica.";
      }
      if (replica.state !== "online") {
        return "FAILOVER target replica is not online.";
      }
    }
    log.notice(
      target === undefined
        ? "FAILOVER requested to any replica."
        : `FAILOVER requested to ${nameOf(target)}.`,
    );
    this.#target = target;
    this.#untilMs = timeoutMs === undefined
      ? Infinity
      : clock.nowMs() + timeoutMs;
    this.#isForced = isForced;
    this.#state = "waiting-for-sync";
    hold(true);
    return undefined;
  }

  #find({ host, port }: MasterAddress): ReplicaFigures | undefined {
    return this.#parts.replicas.links.find((one) =>
      one.traits.listeningPort === port &&
      one.host.toLowerCase() === host.toLowerCase()
    );
  }

  /** To be called when a replica has got further, and now and then. */
  check(): void {
    if (this.#state !== "waiting-for-sync") return;
    const { clock, log, replicas, stream } = this.#parts;
    if (clock.nowMs() >= this.#untilMs) {
      if (!this.#isForced) {
        this.abort("Replica never caught up before timeout");
        return;
      }
      const target = this.#target!;
      log.notice(
        `FAILOVER to ${nameOf(target)} time out exceeded, failing over.`,
      );
      this.#handOver(target);
      return;
    }
    const replica = this.#target === undefined
      ? replicas.links.find((one) => one.offset === stream.offset)
      : this.#find(this.#target);
    if (replica === undefined || replica.offset !== stream.offset) return;
    const target = this.#target ??
      { host: replica.host, port: replica.traits.listeningPort };
    log.notice(
      `Failover target ${nameOf(target)} is synced, failing over.`,
    );
    this.#handOver(target);
  }

  #handOver(target: MasterAddress): void {
    this.#target = target;
    this.#state = "failover-in-progress";
    this.#parts.handOver(target);
  }

  /** The target is the master now, and this server goes on as its replica, or it refuses. */
  answer(isAccepted: boolean): void {
    // It may have been given up meanwhile, or be done: the link is made anew at times.
    if (this.#state !== "failover-in-progress") return;
    if (isAccepted) this.#end();
    else this.abort("Failover target rejected psync request");
  }

  /** Ends it: this server goes on as the master. */
  abort(reason: string): void {
    const state = this.#state;
    if (state === "no-failover") return;
    const { log, takeBack } = this.#parts;
    const target = this.#target;
    log.notice(
      `FAILOVER to ${
        target === undefined ? "any replica" : nameOf(target)
      } aborted: ${reason}`,
    );
    if (state === "failover-in-progress") takeBack();
    this.#end();
  }

  #end(): void {
    this.#state = "no-failover";
    this.#parts.hold(false);
  }
}

function nameOf({ host, port }: MasterAddress): string {
  return `${host}:${port}`;
}
