/** A master's snapshot as the loader of RDB reads it: at once what is there, the rest later. */

import type { RdbSource } from "../../persistence/mod.ts";
import type { Transfer } from "../protocol/mod.ts";

/** Adapts the transfer of a snapshot to the source that the RDB loader reads. */
export class TransferSource implements RdbSource {
  readonly totalBytes: number;
  readonly #transfer: Transfer;
  /** Arrived, and not read yet. */
  #bytes: Uint8Array = new Uint8Array(0);
  #isOver = false;

  constructor(transfer: Transfer) {
    this.#transfer = transfer;
    this.totalBytes = transfer.totalBytes;
  }

  read(bytes: Uint8Array): number | undefined {
    const piece = this.#bytes.subarray(0, bytes.length);
    if (piece.length === 0) return this.#isOver ? 0 : undefined;
    bytes.set(piece);
    this.#bytes = this.#bytes.subarray(piece.length);
    return piece.length;
  }

  async whenReadable(): Promise<void> {
    if (this.#bytes.length > 0 || this.#isOver) return;
    // To the loader, a link that breaks is a file that is too short.
    const bytes = await this.#transfer.next().catch(() => undefined);
    if (bytes === undefined) this.#isOver = true;
    else this.#bytes = bytes;
  }

  /** Whether the transfer has ended where the data did. */
  async isWhole(): Promise<boolean> {
    await this.whenReadable();
    return this.#isOver && this.#transfer.isOver;
  }

  close(): void {}
}
