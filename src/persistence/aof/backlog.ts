/**
 * Effects that gather in the writer's buffer during a sync can be tens of megabytes. They
 * are written in pieces, two at a time, so that no single write holds up all clients.
 */

/** A piece ends with the first turn that has made it this large. */
const PIECE_BYTES = 512 * 1024;

/** A part of the buffer that ends between two turns. */
export interface Piece {
  readonly end: number;
  /** The position in the stream of effects at its end. */
  readonly offset: number;
}

/** The places at which a write of the buffer may end early. */
export class Backlog {
  /** Bytes at the start of the buffer that the file has already. */
  writtenBytes = 0;
  #pieces: Piece[] = [];

  /** Whether more than one write's worth is waiting. */
  get isLong(): boolean {
    return this.#pieces.length > 2;
  }

  /** Whether a piece should end where a buffer of this length does. */
  isPieceDue(length: number): boolean {
    return length - (this.#pieces.at(-1)?.end ?? 0) >= PIECE_BYTES;
  }

  add(piece: Piece): void {
    this.#pieces.push(piece);
  }

  /** Has the next two pieces written: a turn adds at most one, so the backlog shrinks. */
  advance(write: (from: number, piece: Piece) => void): void {
    const piece = this.#pieces[1];
    write(this.writtenBytes, piece);
    this.writtenBytes = piece.end;
    this.#pieces.splice(0, 2);
  }

  /** The buffer is empty. */
  clear(): void {
    this.writtenBytes = 0;
    if (this.#pieces.length > 0) this.#pieces = [];
  }
}
