/**
 * The piece of a value that a digest covers. DEBUG DIGEST takes whole values. Replicas are
 * compared piece by piece, so where a piece ends must follow from the contents alone, and never
 * from their encoding. A position is a rank, an index, a timestamp, an ID or a byte offset.
 */
import { digestBlocks } from "./sha1";

/** A piece ends after so many blocks of SHA-1, or so many bytes of a string or a filter. */
const PIECE_BLOCKS: u64 = 512;
export const PIECE_BYTES: u64 = PIECE_BLOCKS * 64;

/** The bounds of the current piece. Only the IDs of streams have a sequence number. */
@unmanaged
export class Piece {
  start: u64;
  startSequence: u64;
  /** Where the next piece starts, if `hasMore`. */
  next: u64;
  nextSequence: u64;
  /** The last position of a value whose positions can grow forever, as in a capped stream. */
  last: u64;
  /** The value of `digestBlocks` at which the piece is full. */
  endBlocks: u64;
  /** The bytes that `pieceClip` has been shown. */
  passedBytes: u64;
  hasMore: bool;
  /** False if the whole value is wanted, with the digest that Redis gives it. */
  isBounded: bool;
}

export const piece = changetype<Piece>(memory.data(offsetof<Piece>(), 8));

/** The following digests cover whole values. */
export function pieceReset(): void {
  memory.fill(changetype<usize>(piece), 0, offsetof<Piece>());
}

/** Until `pieceReset`, a digest covers the piece at a position. The first piece is at 0. */
export function pieceBegin(start: u64, sequence: u64): void {
  pieceReset();
  piece.isBounded = true;
  piece.start = start;
  piece.startSequence = sequence;
  piece.last = u64.MAX_VALUE;
  piece.endBlocks = digestBlocks + PIECE_BLOCKS;
}

export function pieceIsFull(): bool {
  return piece.isBounded && digestBlocks >= piece.endBlocks;
}

/** Whether the element at a position is left to the next piece. */
export function pieceEndsAt(position: u64, sequence: u64 = 0): bool {
  if (!pieceIsFull()) return false;
  piece.hasMore = true;
  piece.next = position;
  piece.nextSequence = sequence;
  return true;
}

/** Of the value's next `length` bytes, those within the piece: their offset in the upper half, their count in the lower. */
export function pieceClip(length: u32): u64 {
  if (!piece.isBounded) return length;
  const first = piece.passedBytes;
  piece.passedBytes += length;
  piece.next = piece.start + PIECE_BYTES;
  piece.hasMore = piece.passedBytes > piece.next;
  const from = max(first, piece.start);
  const to = min(piece.passedBytes, piece.next);
  return from < to ? from - first << 32 | to - from : 0;
}

export function pieceHasMore(): bool {
  return piece.hasMore;
}

export function pieceNext(): u64 {
  return piece.next;
}

export function pieceNextSequence(): u64 {
  return piece.nextSequence;
}

export function pieceLast(): u64 {
  return piece.last;
}
