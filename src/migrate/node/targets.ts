/** Connections to the servers that keys are handed over to, kept for the next time. */

import type { Clock } from "../../base/interfaces.ts";
import type { RespClient } from "../../base/resp/client.ts";
import type { Shipment } from "./shipment.ts";

/** Connections kept at most, and how long without use, as in Redis. */
const KEPT_MAX = 64;
const KEPT_MS = 10_000;

/** A connection, and what has been said on it. */
export interface Target {
  /** Address, and whom the connection has logged in as: nobody else may use it. */
  readonly name: string;
  readonly client: RespClient;
  /** Selected database; undefined before any was. */
  db: bigint | undefined;
  /** It was kept, so the other side may have closed it meanwhile. */
  isReused: boolean;
  lastUseMs: number;
}

export function targetName(
  { host, port, credentials }: Shipment,
): string {
  return JSON.stringify([host, port, ...credentials]);
}

/** The pool of connections that MIGRATE keeps open. */
export class Targets {
  readonly #clock: Clock;
  /** Those that nobody uses, the one last used at the end. */
  #idle: Target[] = [];
  #inUse = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get count(): number {
    return this.#idle.length + this.#inUse;
  }

  /** Takes a connection that nobody uses, if there is one; `give` must follow. */
  take(name: string): Target | undefined {
    const at = this.#idle.findLastIndex((target) => target.name === name);
    if (at < 0) return undefined;
    this.#inUse++;
    return this.#idle.splice(at, 1)[0];
  }

  /** Counts a connection that was never kept as taken; `give` must follow. */
  lend(): void {
    this.#inUse++;
  }

  /** Takes a connection back, unless it has been closed. */
  give(target: Target): void {
    this.#inUse--;
    this.keep(target);
  }

  /** Keeps a connection that nobody has taken. */
  keep(target: Target): void {
    if (target.client.isClosed) return;
    target.lastUseMs = this.#clock.monotonicMs();
    this.#idle.push(target);
    if (this.#idle.length > KEPT_MAX) this.#idle.shift()!.client.close();
  }

  /** Closes those that have not been used for long. */
  cron(): void {
    const sinceMs = this.#clock.monotonicMs() - KEPT_MS;
    while (this.#idle.length > 0 && this.#idle[0].lastUseMs < sinceMs) {
      this.#idle.shift()!.client.close();
    }
  }
}
