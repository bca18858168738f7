/** The bounds of decoding: a small stored value must not exhaust the browser. */

/** More than this no page shows without a pause. */
export const SHOWN_BYTES_MAX = 4 * 1024 * 1024;
/** Levels of nesting. Indented text grows with the square of the depth. */
export const DEPTH_MAX = 32;
/** Elements and members of one value, each of which takes a line. */
export const ELEMENTS_MAX = 200_000;

/** A value has the marks of a format but cannot be shown in it. The message says why. */
export class DecodingError extends Error {
  override readonly name = "DecodingError";
}
