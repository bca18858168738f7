/** Long request bodies, which are outside the core until their commands have run. */

import { HTTP_REQUEST_MS_MAX } from "../base/limits.ts";
import { Refusal } from "./requests.ts";

/** A body is copied on its way to the query buffer. */
const COPIES = 2;
/** The rest of a request's time is left for reading its body. */
const WAIT_MS_MAX = HTTP_REQUEST_MS_MAX / 2;

/** Lets requests read long bodies in the order of their arrival, as many as fit. One always does. */
export class BodyRoom {
  readonly #bytesMax: () => number;
  readonly #waiting = new Set<{ bytes: number; admit(): void }>();
  #usedBytes = 0;

  constructor(bytesMax: () => number) {
    this.#bytesMax = bytesMax;
  }

  /** Resolves when there is room, to the function that gives it back. Rejects with a `Refusal`. */
  take(bodyBytes: number): Promise<() => void> {
    const bytes = bodyBytes * COPIES;
    const release = (): void => {
      this.#usedBytes -= bytes;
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
    for (const waiter of this.#waiting) {
      const bytes = this.#usedBytes + waiter.bytes;
      if (this.#usedBytes > 0 && bytes > this.#bytesMax()) return;
      this.#usedBytes = bytes;
      this.#waiting.delete(waiter);
      waiter.admit();
    }
  }
}
