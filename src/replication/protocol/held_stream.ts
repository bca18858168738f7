/**
 * The stream of a master while a snapshot is being taken that comes before it: read
 * as it arrives, so that it waits here and not with the master, up to a bound. It is
 * still gathered while it is being executed, until nothing of it waits.
 */

import type { LinkInput, StreamSource } from "./link_input.ts";
import { LinkLost } from "./link_lost.ts";

/** Longer than a step of execution, so that clients have their turns in between. */
const BLOCK_BYTES = 256 * 1024;

interface Block {
  readonly bytes: Uint8Array<ArrayBuffer>;
  length: number;
}

/** Dependencies of {@linkcode HeldStream}. */
export interface HeldStreamParts {
  /** Memory from which on the rest is left to the master; 0: there is no bound. */
  limitBytes(): number;
  /** The connection has broken; what was read before that is good. */
  onLost(error: LinkLost): void;
}

/** Buffers the master's stream while its snapshot is loaded. */
export class HeldStream implements StreamSource {
  /** The most memory that it has taken. */
  peakBytes = 0;
  readonly #input: LinkInput;
  readonly #parts: HeldStreamParts;
  readonly #blocks: Block[] = [];
  /** Nothing waits any more: what follows is taken from the input itself. */
  #isOver = false;
  readonly #gathering: Promise<void>;
  /** Called when there is room for more. */
  #onRoom: (() => void) | undefined = undefined;

  /** Reads the input from now on. */
  constructor(input: LinkInput, parts: HeldStreamParts) {
    this.#input = input;
    this.#parts = parts;
    this.#gathering = this.#gather();
    this.#gathering.catch((error) => {
      if (!(error instanceof LinkLost)) throw error;
      parts.onLost(error);
    });
  }

  /** Memory that it takes. */
  get heldBytes(): number {
    return this.#blocks.length * BLOCK_BYTES;
  }

  get #isFull(): boolean {
    const limitBytes = this.#parts.limitBytes();
    return limitBytes !== 0 && this.heldBytes >= limitBytes;
  }

  async #gather(): Promise<void> {
    const input = this.#input;
    for (;;) {
      while (input.bytes.length > 0) {
        if (this.#isOver) return;
        const block = this.#blocks.at(-1);
        if (block !== undefined && block.length < BLOCK_BYTES) {
          this.#fill(block);
        } else if (this.#isFull) {
          await new Promise<void>((resolve) => this.#onRoom = resolve);
        } else this.#addBlock();
      }
      await input.fill();
    }
  }

  #fill(block: Block): void {
    const piece = this.#input.bytes.subarray(0, BLOCK_BYTES - block.length);
    block.bytes.set(piece, block.length);
    block.length += piece.length;
    this.#input.take(piece.length);
  }

  #addBlock(): void {
    this.#blocks.push({ bytes: new Uint8Array(BLOCK_BYTES), length: 0 });
    this.peakBytes = Math.max(this.peakBytes, this.heldBytes);
  }

  async next(): Promise<Uint8Array<ArrayBuffer>> {
    const block = this.#blocks.shift();
    if (block === undefined) this.#isOver = true;
    this.#makeRoom();
    if (block !== undefined) return block.bytes.subarray(0, block.length);
    await this.#gathering;
    return await this.#input.next();
  }

  /** Nobody wants it any more. */
  clear(): void {
    this.#isOver = true;
    this.#blocks.length = 0;
    this.#makeRoom();
  }

  #makeRoom(): void {
    this.#onRoom?.();
    this.#onRoom = undefined;
  }
}
