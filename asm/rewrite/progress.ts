/**
 * Progress through a value that is written piece by piece: the part that is next, and a
 * place in it. Both are 0 at the beginning.
 */

/** Elements that a piece has, about. */
export const PIECE: u32 = 256;
/** The bytes of elements after which a piece of a paged value ends. */
export const PIECE_BYTES: u32 = 65536;

export let part: u32 = 0;
export let place: u32 = 0;

export function goOnAt(nextPart: u32, nextPlace: u32): void {
  part = nextPart;
  place = nextPlace;
}

/** Both numbers as one, with the part in the upper half. */
export function partAndPlace(): u64 {
  return <u64>part << 32 | place;
}

/** `goOnAt` with a number like that of `partAndPlace`; false if it is 0, which is the end. */
export function goOnUnlessZero(next: u64): bool {
  goOnAt(<u32>(next >> 32), <u32>next);
  return next != 0;
}
