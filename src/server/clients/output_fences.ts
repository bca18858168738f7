/**
 * Positions in a client's output beyond which nothing is sent until a promise resolves.
 * A fence acts like a slow socket: earlier bytes leave, and the client's commands run.
 */

interface Fence {
  readonly position: number;
}

/** The fences of one client, in the order of their positions. */
export class OutputFences {
  readonly #fences = new Set<Fence>();
  readonly #onLifted: () => void;
  #last: Fence | undefined = undefined;
  #sentBytes = 0;

  constructor(onLifted: () => void) {
    this.#onLifted = onLifted;
  }

  /** The number of bytes that may be sent now. */
  get openBytes(): number {
    for (const { position } of this.#fences) return position - this.#sentBytes;
    return Infinity;
  }

  /** Adds a fence behind the next `aheadBytes` unsent bytes. */
  add(aheadBytes: number, until: Promise<void>): void {
    const position = Math.max(
      this.#sentBytes + aheadBytes,
      this.#last?.position ?? 0,
    );
    const fence = this.#last = { position };
    this.#fences.add(fence);
    until.then(() => {
      this.#fences.delete(fence);
      this.#onLifted();
    });
  }

  get isEmpty(): boolean {
    return this.#fences.size === 0;
  }

  noteSent(bytes: number): void {
    this.#sentBytes += bytes;
  }
}
