/**
 * States as the module sees them. Whoever runs on a version holds it; a table
 * that no version holds any more is gone, and its file with it.
 */

import { type LsmCore, present } from "../../core/mod.ts";
import type { State } from "./edit.ts";
import type { TableInfo } from "./table_info.ts";

interface Held {
  readonly info: TableInfo;
  readonly ptr: number;
  versions: number;
}

/** A state that can be read. */
export interface Version {
  readonly ptr: number;
  readonly state: State;
}

interface Counted extends Version {
  users: number;
  readonly tables: readonly Held[];
}

/** All versions that are in use, and their tables. */
export class Versions {
  readonly #core: LsmCore;
  readonly #onGone: (table: TableInfo) => void;
  /** Told of each table that comes into a version for the first time. */
  onNew: (table: TableInfo) => void = () => {};
  readonly #tables = new Map<number, Held>();
  readonly #counted = new Map<Version, Counted>();
  #current: Version | null = null;

  /** @param onGone told of each table that no version holds any more */
  constructor(core: LsmCore, onGone: (table: TableInfo) => void) {
    this.#core = core;
    this.#onGone = onGone;
  }

  get current(): Version {
    return this.#current!;
  }

  /** Versions in use, the current one included. */
  get count(): number {
    return this.#counted.size;
  }

  /** The table with a number, if a version holds it. */
  table(
    number: number,
  ): { readonly info: TableInfo; readonly ptr: number } | undefined {
    return this.#tables.get(number);
  }

  /** Makes a state the current one. */
  install(state: State): void {
    const version = this.#make(state);
    const before = this.#current;
    this.#current = version;
    if (before !== null) this.release(before);
  }

  #make(state: State): Version {
    const { x } = this.#core;
    const ptr = present(x.versionNew());
    const tables: Held[] = [];
    for (const [level, infos] of state.levels.entries()) {
      for (const info of infos) {
        const held = this.#held(info);
        held.versions++;
        tables.push(held);
        if (!x.versionAdd(ptr, level, held.ptr)) present(0);
      }
    }
    for (const { number, from, to } of state.drops) {
      const keys = this.#core.put(from, to);
      const added = x.versionAddDrop(
        ptr,
        number,
        keys,
        from.length,
        keys + from.length,
        to.length,
      );
      if (!added) present(0);
    }
    const version: Counted = { ptr, state, users: 1, tables };
    this.#counted.set(version, version);
    return version;
  }

  #held(info: TableInfo): Held {
    let held = this.#tables.get(info.number);
    if (held === undefined) {
      held = { info, ptr: makeTable(this.#core, info), versions: 0 };
      this.#tables.set(info.number, held);
      this.onNew(info);
    }
    return held;
  }

  /** Keeps the current version, or one that is held, until it is released. */
  hold(version: Version = this.current): Version {
    this.#counted.get(version)!.users++;
    return version;
  }

  release(version: Version): void {
    const counted = this.#counted.get(version)!;
    if (--counted.users > 0) return;
    this.#counted.delete(version);
    this.#core.x.versionFree(counted.ptr);
    for (const held of counted.tables) {
      if (--held.versions > 0) continue;
      this.#tables.delete(held.info.number);
      this.#core.x.tableFree(held.ptr);
      this.#onGone(held.info);
    }
  }
}

/** A table of the module's; whoever makes it frees it. */
export function makeTable(core: LsmCore, info: TableInfo): number {
  const { first, last } = info;
  const keys = core.put(first, last);
  return present(core.x.tableNew(
    info.number,
    info.format,
    info.indexOffset,
    info.indexStored,
    info.filterOffset,
    info.filterStored,
    info.filterProbes,
    info.fingerprintPartitions,
    info.dropsApplied,
    keys,
    first.length,
    keys + first.length,
    last.length,
  ));
}
