/**
 * Once a lookup has to wait for a partition of a table's filter or index, all of them are
 * read at once. Otherwise each would cost a read of its own after a start or a compaction.
 */

import type { LsmCore } from "../../core/mod.ts";
import { type BlockFiles, HUGE_BYTES } from "./block_files.ts";
import { HEAT_PARTITION } from "./codes.ts";
import { isReadFailure } from "./errors.ts";
import { indexBytesOf, type TableInfo } from "./table_info.ts";
import type { Version, Versions } from "./versions.ts";

/** Preloads each table at most once, one at a time, and only into free room of the cache. */
export class Preloader {
  readonly #core: LsmCore;
  readonly #versions: Versions;
  readonly #blocks: BlockFiles;
  readonly #tried = new WeakSet<TableInfo>();
  #isBusy = false;

  constructor(core: LsmCore, versions: Versions, blocks: BlockFiles) {
    this.#core = core;
    this.#versions = versions;
    this.#blocks = blocks;
  }

  /** A lookup in a version waits for the block that the module has asked for. */
  noteMiss(version: Version): void {
    const { x } = this.#core;
    if (this.#isBusy || x.neededHeat() < HEAT_PARTITION) return;
    const { info, ptr } = this.#versions.table(x.neededTable() >>> 0)!;
    if (info.format === 1 || this.#tried.has(info)) return;
    if (x.cacheRoom(HEAT_PARTITION) < indexBytesOf(info)) return;
    this.#tried.add(info);
    const length = info.indexOffset + info.indexStored - info.filterOffset;
    if (length <= HUGE_BYTES) this.#preload(info, ptr, length, version);
  }

  async #preload(
    { number, filterOffset }: TableInfo,
    table: number,
    length: number,
    version: Version,
  ): Promise<void> {
    this.#isBusy = true;
    this.#versions.hold(version);
    try {
      const bytes = new Uint8Array(length);
      await this.#blocks.ahead(number, filterOffset, bytes);
      this.#core.x.tablePreload(table, this.#core.put(bytes));
    } catch (error) {
      // The lookups meet it themselves.
      if (!isReadFailure(error) && !(error instanceof RangeError)) throw error;
    } finally {
      this.#versions.release(version);
      this.#isBusy = false;
    }
  }
}
