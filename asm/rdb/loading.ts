/** The state of reading a module's value in parts (module_loading.ts). */
import { TextPieces } from "./text_pieces";

/** A value that is being read. */
@unmanaged
export class Loading {
  /** A number that the type counts down, such as its elements to come. */
  remaining: u64;
  /** The place (paged/flat.ts) for the next bytes of the array that `expectArray` has opened. */
  arrayAt: u64;
  tag: u32;
  version: u32;
  /** The number of parts that have been read. */
  index: u32;
  /** The head of the value; 0 if it is to be whole. */
  pages: u32;
  /** The whole value, or the head's `rest`. The type sets it. */
  value: u32;
  /** The type's own: a word, and a buffer that `loadingClose` frees. */
  own: u32;
  buffer: u32;
  text: TextPieces;
  /** False for a stored head, whose arrays are in its pages. */
  hasArrays: bool;
  isDone: bool;
}
