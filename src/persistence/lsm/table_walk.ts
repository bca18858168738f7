/** Steps that the table worker's walks and lookups share. */

import type { LsmCore } from "../../core/mod.ts";
import { NEED } from "./codes.ts";
import { EMPTY_STATE, type State } from "./edit.ts";
import { Versions } from "./versions.ts";

/** Parts of the table worker that a walk uses. */
export interface WalkParts {
  readonly core: LsmCore;
  /** Returns the block that the module needs, pinned. */
  loadNeeded(): Promise<number>;
  closeTable(number: number): void;
  /** Yields to other work. */
  turn(): Promise<void>;
  /** Throws the error for a status code of the module. */
  fail(code: number): never;
}

/** Tables as a version of their own, which the caller releases. */
export function versionsOf(
  parts: WalkParts,
  levels: State["levels"],
  drops: State["drops"] = [],
): Versions {
  const versions = new Versions(
    parts.core,
    ({ number }) => parts.closeTable(number),
  );
  versions.install({ ...EMPTY_STATE, levels, drops });
  return versions;
}

/** Loads blocks for an operation that has returned `NEED`, until it returns another code. */
export async function resume(
  parts: WalkParts,
  run: () => number,
): Promise<number> {
  for (;;) {
    const pinned = await parts.loadNeeded();
    const code = run();
    parts.core.x.cacheUnpin(pinned);
    if (code !== NEED) return code;
  }
}
