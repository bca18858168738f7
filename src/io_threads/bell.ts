/**
 * A bell for a thread that sleeps until others have something for it. It costs them
 * nothing but a look while it is awake.
 */

const AWAKE = 0;
const ASLEEP = 1;

/** Bytes of shared memory for a bell. */
export const BELL_BYTES = 64;

export class Bell {
  readonly #words: Int32Array<SharedArrayBuffer>;

  constructor(memory: SharedArrayBuffer) {
    this.#words = new Int32Array(memory);
  }

  /** Wakes the thread, if it sleeps. To be called after what it is to see was published. */
  ring(): void {
    if (Atomics.load(this.#words, 0) === AWAKE) return;
    if (Atomics.exchange(this.#words, 0, AWAKE) === ASLEEP) {
      Atomics.notify(this.#words, 0);
    }
  }

  /**
   * Calls back when the bell has rung. `hasWork` is asked last, when whoever comes from
   * then on will ring.
   */
  sleep(hasWork: () => boolean, wake: () => void): void {
    Atomics.store(this.#words, 0, ASLEEP);
    if (hasWork()) {
      Atomics.store(this.#words, 0, AWAKE);
      queueMicrotask(wake);
      return;
    }
    const waiting = Atomics.waitAsync(this.#words, 0, ASLEEP);
    if (waiting.async) waiting.value.then(wake);
    else queueMicrotask(wake);
  }
}
