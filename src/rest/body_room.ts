/** The transient memory of long requests, which is outside the core until their commands have run. */

import { HTTP_REQUEST_MS_MAX } from "../base/limits.ts";
import type { TransientMemory } from "../framework/transient_memory.ts";
import { Refusal } from "./requests.ts";

/** The rest of a request's time is left for reading its body. */
const WAIT_MS_MAX = HTTP_REQUEST_MS_MAX / 2;

/** Gives requests memory in the order of their arrival, to as many as fit. One always does. */
export class BodyRoom {
  readonly #transient: TransientMemory;
  readonly #share: number;
  readonly #waiting = new Set<{ bytes: number; admit(): void }>();
  #holderCount = 0;

  /** @param share how much of the clients' transient memory may be in use afterwards */
  constructor(transient: TransientMemory, share: number) {
    this.#transient = transient;
    this.#share = share;
  }

  /** Resolves when there is room, to the function that gives it back. Rejects with a `Refusal`. */
  take(bytes: number): Promise<() => void> {
    const release = (): void => {
      this.#holderCount--;
      this.#transient.release(bytes);
      this.#admit();
    };
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        this.#waiting.delete(waiter);
        reject(new Refusal("OOM no memory for the request", 503));
        this.#admit();
      }, WAIT_MS_MAX);
      const admit = (): void => {
        clearTimeout(timer);
        resolve(release);
      };
      const waiter = { bytes, admit };
      this.#waiting.add(waiter);
      this.#admit();
    });
  }

  #admit(): void {
    const transient = this.#transient;
    for (const waiter of this.#waiting) {
      const fits = transient.usedBytes + waiter.bytes <=
        transient.sharedBytesMax * this.#share;
      if (this.#holderCount > 0 && !fits) return;
      this.#holderCount++;
      transient.hold(waiter.bytes);
      this.#waiting.delete(waiter);
      waiter.admit();
    }
  }
}
