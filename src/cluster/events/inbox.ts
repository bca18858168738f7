/** Delivers the events of one source in order, and holds them back behind a fence. */

/** With so many events waiting, fences are ignored: memory counts more than order. */
const WAITING_MAX = 100_000;

interface Fence {
  isOpen: boolean;
}

/** A FIFO queue of deliveries and fences, which is empty unless a fence is closed. */
export class Inbox {
  #waiting: (Fence | (() => void))[] = [];

  /** Runs a delivery now, or when the fences before it have opened. */
  add(deliver: () => void): void {
    if (this.#waiting.length === 0) return deliver();
    this.#waiting.push(deliver);
    if (this.#waiting.length > WAITING_MAX) this.#drain(true);
  }

  /** Later deliveries wait until the promise resolves. */
  fence(until: Promise<void> | undefined): void {
    if (until === undefined) return;
    const fence = { isOpen: false };
    this.#waiting.push(fence);
    until.then(() => {
      fence.isOpen = true;
      this.#drain(false);
    });
  }

  #drain(isForced: boolean): void {
    const waiting = this.#waiting;
    let count = 0;
    for (; count < waiting.length; count++) {
      const next = waiting[count];
      if (typeof next === "function") next();
      else if (!next.isOpen && !isForced) break;
    }
    this.#waiting = waiting.slice(count);
  }
}
