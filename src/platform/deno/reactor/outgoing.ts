/**
 * The sends of a reactor's streams: first all system calls, then all callbacks. A system call
 * leaves the processor's caches and predictors cold for the server's code.
 */

export type Done = (count: number) => void;

/** A stream with a send that has not been tried. */
export interface Sender {
  sendNow(): void;
}

/** So many sends wait at most: the first does not wait long for the last. */
const SENDS_MAX = 32;

/** Gathers sends, and the callbacks of those that have been made. */
export class Outgoing {
  readonly #onWork: () => void;
  readonly #senders: (Sender | undefined)[] = [];
  #senderCount = 0;
  readonly #done: (Done | undefined)[] = [];
  readonly #counts: number[] = [];
  #doneCount = 0;

  /** @param onWork sees to it that `finish` is called soon */
  constructor(onWork: () => void) {
    this.#onWork = onWork;
  }

  get isEmpty(): boolean {
    return this.#senderCount + this.#doneCount === 0;
  }

  add(sender: Sender): void {
    if (this.isEmpty) this.#onWork();
    if (this.#senderCount === SENDS_MAX) this.send();
    this.#senders[this.#senderCount++] = sender;
  }

  /** Calls `done` soon, but not before the caller has returned. */
  later(done: Done, count: number): void {
    if (this.isEmpty) this.#onWork();
    const index = this.#doneCount++;
    this.#done[index] = done;
    this.#counts[index] = count;
  }

  /** Makes the sends that wait. */
  send(): void {
    for (let i = 0; i < this.#senderCount; i++) {
      const sender = this.#senders[i]!;
      this.#senders[i] = undefined;
      sender.sendNow();
    }
    this.#senderCount = 0;
  }

  /** Sends and calls back until nothing is left. */
  readonly finish = (): void => {
    while (!this.isEmpty) {
      this.send();
      for (let i = 0; i < this.#doneCount; i++) {
        const done = this.#done[i]!;
        this.#done[i] = undefined;
        done(this.#counts[i]);
      }
      this.#doneCount = 0;
    }
  };
}
