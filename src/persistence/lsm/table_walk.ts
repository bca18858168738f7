/** Steps that the table worker's walks and lookups share. */

import { type LsmCore, present } from "../../core/mod.ts";
import { END, FOUND, HEAT_SCAN, NEED, PRESENT, TOMBSTONE } from "./codes.ts";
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

/** Tables as a version of their own. */
export function versionOf(
  parts: WalkParts,
  levels: State["levels"],
  drops: State["drops"] = [],
): { readonly ptr: number } & Disposable {
  const versions = new Versions(
    parts.core,
    ({ number }) => parts.closeTable(number),
  );
  versions.install({ ...EMPTY_STATE, levels, drops });
  const { current } = versions;
  return {
    ptr: current.ptr,
    [Symbol.dispose]: () => versions.release(current),
  };
}

/** Loads blocks for an operation that has returned `NEED`, until it returns another code. */
async function resume(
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

/** The keys of a version in their order, with those of tombstones. */
export class KeyWalk {
  readonly merge: number;
  /** Whether the last key is that of a tombstone. */
  isDeleted = false;
  readonly #parts: WalkParts;

  constructor(parts: WalkParts, version: number) {
    const { x } = parts.core;
    this.#parts = parts;
    this.merge = present(x.mergeNew(version));
    if (x.mergeAddAll(this.merge, HEAT_SCAN)) return;
    x.mergeFree(this.merge);
    present(0);
  }

  /** Goes before the first key at or above `from`. An empty `end` is none. */
  seek(from: Uint8Array, end: Uint8Array = new Uint8Array()): void {
    const { core } = this.#parts;
    const at = core.put(from, end);
    const endAt = at + from.length;
    present(core.x.mergeSeek(this.merge, at, from.length, endAt, end.length));
  }

  /** The next key; undefined at the end. */
  async next(): Promise<Uint8Array | undefined> {
    const { merge } = this;
    const { core, core: { x } } = this.#parts;
    let code = x.mergeNext(merge);
    if (code === NEED) {
      code = await resume(this.#parts, () => x.mergeNext(merge));
    }
    if (code === END) return undefined;
    if (code !== FOUND && code !== TOMBSTONE) this.#parts.fail(code);
    this.isDeleted = code === TOMBSTONE;
    return core.bytes(x.mergeKey(merge), x.mergeKeyLength(merge));
  }

  [Symbol.dispose](): void {
    this.#parts.core.x.mergeFree(this.merge);
  }
}

/**
 * What `read` makes of a key's value, if it has one. It is a promise only if a block has to be read, or is corrupt.
 *
 * @param skipsPlain a string with a fingerprint, which has no expiry, may count as no value
 */
export function lookUp<Result>(
  parts: WalkParts,
  version: number,
  key: Uint8Array,
  read: (value: Uint8Array) => Result,
  skipsPlain: boolean = false,
): Result | undefined | Promise<Result | undefined> {
  const { core, core: { x } } = parts;
  const lookup = present(
    x.lookupNew(version, core.put(key), key.length, skipsPlain),
  );
  const resultOf = (code: number): Result | undefined => {
    if (code === END || code === TOMBSTONE || code === PRESENT) {
      return undefined;
    }
    if (code !== FOUND) parts.fail(code);
    return read(core.view(x.lookupValue(lookup), x.lookupValueLength(lookup)));
  };
  const finish = async (code: number): Promise<Result | undefined> => {
    try {
      const find = (): number => x.lookupRun(lookup);
      return resultOf(code === NEED ? await resume(parts, find) : code);
    } finally {
      x.lookupFree(lookup);
    }
  };
  const code = x.lookupRun(lookup);
  // Those are NEED and the failures.
  if (code < 0) return finish(code);
  const result = resultOf(code);
  x.lookupFree(lookup);
  return result;
}
