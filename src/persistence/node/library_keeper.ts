/** Libraries of functions, as files of data keep them. */

import type { Libraries } from "../../scripting/mod.ts";

/**
 * See the top of the file. A problem is told as a text. Libraries are loaded into
 * those that clients call, unless others are given.
 */
export interface LibraryKeeper {
  readonly libraries: Libraries;
  /** Code of each library. */
  savedLibraries(): Uint8Array[];
  loadSaved(
    code: Uint8Array<ArrayBuffer>,
    isReplacing: boolean,
    into?: Libraries,
  ): string | undefined;
  /** `loadSaved` of a library in parts. */
  loadSavedParts(
    parts: Uint8Array<ArrayBuffer>,
    isReplacing: boolean,
    into?: Libraries,
  ): string | undefined;
}
