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
  /** For each lease that is kept, the function that stops its renewals. */
  readonly #kept = new Set<() => void>();

  constructor(backend: LeaseBackend) {
    this.#backend = backend;
  }

  /** Renews a lease that has just begun, until it is released or has ended. */
  keep(id: string, ttlMs: number, onEnded: () => void): Lease {
    const backend = this.#backend;
    const { setTimer = setRuntimeTimer } = backend;
    const stop = (): void => {
      if (this.#kept.delete(stop)) cancelRenewal();
    };
    const renew = async (): Promise<void> => {
      // Without an answer it may still be there: only the store can say.
      const isThere = await backend.renew(id).catch(() => true);
      if (!this.#kept.has(stop)) return;
      if (isThere) cancelRenewal = setTimer(renew, ttlMs / RENEWALS);
      else {
        stop();
        onEnded();
      }
    };
    let cancelRenewal = setTimer(renew, ttlMs / RENEWALS);
    this.#kept.add(stop);
    return {
      id,
      async release() {
        stop();
        await backend.release(id).catch(() => {});
      },
    };
  }

  /** Renews them no more, as if their owner were gone. */
  abandon(): void {
    for (const stop of this.#kept) stop();
  }
}
