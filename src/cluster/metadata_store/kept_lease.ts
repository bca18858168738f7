/** The owner's side of leases that end unless they are renewed in time. */

import type { SetTimer } from "../../base/platform.ts";
import { setTimer as setRuntimeTimer } from "../../base/sleep.ts";
import type { Lease } from "./store.ts";

/** Renewals in the time that a lease lasts, so that some may be lost. */
const RENEWALS = 4;

/** Asks the store about a lease. */
export interface LeaseBackend {
  /** Resolves to whether there was anything left to renew; rejects if the store gives no answer. */
  renew(id: string): Promise<boolean>;
  release(id: string): Promise<void>;
  /** The runtime's timers by default. */
  readonly setTimer?: SetTimer;
}

/** The leases of one owner. */
export class KeptLeases {
  readonly #backend: LeaseBackend;
  readonly #leases = new Set<KeptLease>();

  constructor(backend: LeaseBackend) {
    this.#backend = backend;
  }

  /** Renews a lease that has just begun, until it is released or has ended. */
  keep(id: string, ttlMs: number, onEnded: () => void): Lease {
    const lease = new KeptLease(id, ttlMs, this.#backend, (isEnded) => {
      this.#leases.delete(lease);
      if (isEnded) onEnded();
    });
    this.#leases.add(lease);
    return lease;
  }

  /** Renews them no more, as if their owner were gone. */
  abandon(): void {
    for (const lease of [...this.#leases]) lease.abandon();
  }
}

class KeptLease implements Lease {
  readonly id: string;
  readonly #ttlMs: number;
  readonly #backend: LeaseBackend;
  readonly #onOver: (isEnded: boolean) => void;
  #cancelRenewal: (() => void) | undefined = undefined;
  #isKept = true;

  /** @param onOver it is renewed no more; has it ended by itself? */
  constructor(
    id: string,
    ttlMs: number,
    backend: LeaseBackend,
    onOver: (isEnded: boolean) => void,
  ) {
    this.id = id;
    this.#ttlMs = ttlMs;
    this.#backend = backend;
    this.#onOver = onOver;
    this.#renewLater();
  }

  #renewLater(): void {
    const { setTimer = setRuntimeTimer } = this.#backend;
    this.#cancelRenewal = setTimer(() => this.#renew(), this.#ttlMs / RENEWALS);
  }

  async #renew(): Promise<void> {
    // Without an answer it may still be there: only the store can say.
    const isThere = await this.#backend.renew(this.id).catch(() => true);
    if (!this.#isKept) return;
    if (isThere) this.#renewLater();
    else this.#end(true);
  }

  #end(isEnded: boolean): void {
    this.#isKept = false;
    this.#cancelRenewal?.();
    this.#onOver(isEnded);
  }

  abandon(): void {
    if (this.#isKept) this.#end(false);
  }

  async release(): Promise<void> {
    this.abandon();
    await this.#backend.release(this.id).catch(() => {});
  }
}
