/**
 * Clients of a node whose shard may not answer them at the moment. Their commands wait
 * without being executed. If that lasts it is an outage: those commands are refused, and
 * connections whose commands were executed are closed, as their outcome is unknown (R12).
 */

import type { Executable } from "../election/events.ts";
import type { PauseMode } from "../../framework/services.ts";
import type { NodeHealth } from "./node_health.ts";
import type { Server } from "../../server/server.ts";
import type { Routing } from "./routing.ts";
import { Replication } from "../../replication/node/replication.ts";

/** Clients that cannot be answered are held up so long. */
const HOLD_MS_MAX = 5000;
/** The same where only writes wait: longer than a manual failover may take. */
const WRITE_HOLD_MS_MAX = 10_000;
/** Time is counted in ticks, so that a pause of this process does not count. */
const TICK_MS = 250;

/** Pauses clients while the shard cannot answer, and declares an outage if that lasts. */
export class ServiceHold {
  readonly #server: Server;
  readonly #health: NodeHealth;
  readonly #routing: Routing;
  #executes: Executable | undefined = undefined;
  #isMaster = false;
  /** The leader's lease has expired, or the committed offset stands still. */
  #isStalled = false;
  #mode: PauseMode | undefined = undefined;
  #heldMs = 0;
  #isOutage = false;
  #cancelTick: (() => void) | undefined = undefined;
  #isClosed = false;

  constructor(server: Server, health: NodeHealth, routing: Routing) {
    this.#server = server;
    this.#health = health;
    this.#routing = routing;
  }

  /**
   * @param executes what may be executed; undefined if this node does not lead
   * @param isMaster whether clients are sent here
   */
  update(executes: Executable | undefined, isMaster: boolean): void {
    this.#executes = executes;
    this.#isMaster = isMaster;
    if (executes === undefined) this.#isStalled = false;
    this.#apply();
  }

  #apply(): void {
    const isUnreadable = this.#health.formatProblem !== undefined;
    const mode = this.#isStalled || isUnreadable
      ? "data"
      : modeOf(this.#executes, this.#isMaster);
    if (mode !== undefined || this.#executes !== undefined) this.#tickLater();
    if (mode === this.#mode) return;
    this.#mode = mode;
    this.#heldMs = 0;
    if (this.#isOutage) {
      this.#isOutage = false;
      this.#routing.downError = undefined;
      this.#health.endOutage();
    }
    this.#server.pause.set(mode, "shard");
  }

  #tickLater(): void {
    if (!this.#isClosed) {
      this.#cancelTick ??= this.#server.setTimer(this.#tick, TICK_MS);
    }
  }

  readonly #tick = (): void => {
    this.#cancelTick = undefined;
    this.#heldMs += TICK_MS;
    this.#poll();
    if (this.#mode === undefined) return;
    const { pause } = this.#server;
    this.#health.doubtStore();
    if (!this.#isOutage && this.#heldMs >= this.#heldMsMax) {
      this.#isOutage = true;
      this.#health.beginOutage(this.#executes !== undefined);
      if (this.#mode === "data") {
        this.#routing.downError = this.#health.outageError;
      }
      pause.reconsider();
    }
    if (this.#isOutage && this.#mode === "data") {
      this.#server.get(Replication).committed.discard();
    }
  };

  readonly #poll = (): void => {
    if (this.#isClosed) return;
    const { clock } = this.#server;
    this.#isStalled = this.#executes !== undefined &&
      this.#server.get(Replication).committed.pollStall(
        clock.monotonicMs(),
        this.#poll,
      );
    this.#apply();
  };

  get #heldMsMax(): number {
    // Waiting does not help a node that has to be upgraded.
    if (this.#health.formatProblem !== undefined) return 0;
    const leastMs = this.#mode === "write" ? WRITE_HOLD_MS_MAX : HOLD_MS_MAX;
    const isServing = (this.#executes ?? "nothing") !== "nothing";
    return Math.max(leastMs, isServing ? this.#health.stallMsMax : 0);
  }

  close(): void {
    this.#isClosed = true;
    this.#cancelTick?.();
  }
}

function modeOf(
  executes: Executable | undefined,
  isMaster: boolean,
): PauseMode | undefined {
  // Others are sent to whoever leads.
  if (executes === undefined) return isMaster ? "data" : undefined;
  if (executes === "all") return undefined;
  return executes === "reads" ? "write" : "data";
}
