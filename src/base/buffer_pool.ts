/**
 * Buffers of one size that are used again and again. V8 collects a dropped buffer so late
 * that one for each write would leave hundreds of megabytes of garbage.
 */
export class BufferPool {
  readonly #bytes: number;
  readonly #keptMax: number;
  readonly #free: Uint8Array<ArrayBuffer>[] = [];

  constructor(bytes: number, keptMax: number) {
    this.#bytes = bytes;
    this.#keptMax = keptMax;
  }

  take(): Uint8Array<ArrayBuffer> {
    return this.#free.pop() ?? new Uint8Array(this.#bytes);
  }

  /** To be called when nothing reads from it any more. */
  give(buffer: Uint8Array<ArrayBuffer>): void {
    if (this.#free.length < this.#keptMax) this.#free.push(buffer);
  }
}
