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
