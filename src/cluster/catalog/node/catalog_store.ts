/** The catalog's entries in the cluster store. */

import { within } from "../../../base/sleep.ts";
import { StoreError } from "../../metadata_store/store.ts";
import type { StoreMirror, Swap } from "../../metadata_store/store_mirror.ts";
import { catalogPrefix } from "../../topology/store_keys.ts";
import {
  batches,
  type CatalogEntry,
  idOf,
  keyOf,
  parseStored,
  SEARCH_ID,
  storedText,
} from "../entries.ts";

/** A repair with an unknown outcome holds up the others for so long. */
const REPAIR_MS_MAX = 10_000;

/** The entry that the store should have for an ID, or null for none. */
export type Repair = readonly [id: string, entry: CatalogEntry | null];

/** Reads entries from the mirror, and writes them by compare-and-swap. */
export class CatalogStore {
  readonly #mirror: StoreMirror;
  readonly #cluster: () => string;
  readonly #warn: (message: string) => void;
  /** The last refusal that was logged, until a repair succeeds. */
  #refusal: string | undefined = undefined;

  constructor(
    mirror: StoreMirror,
    cluster: () => string,
    warn: (message: string) => void,
  ) {
    this.#mirror = mirror;
    this.#cluster = cluster;
    this.#warn = warn;
  }

  ids(): string[] {
    const stored = this.#mirror.under(catalogPrefix(this.#cluster()));
    return [SEARCH_ID, ...[...stored].map(([id]) => id)];
  }

  textOf(id: string): string | undefined {
    return this.#mirror.get(keyOf(this.#cluster(), id))?.value;
  }

  /** Returns null if the store has no entry, and undefined if this release cannot read it. */
  get(id: string): CatalogEntry | null | undefined {
    const text = this.textOf(id);
    return text === undefined ? null : parseStored(id, text);
  }

  /** Reads an entry as it is now. Rejects with `StoreError`. */
  refresh(id: string): Promise<void> {
    return this.#mirror.refreshKey(keyOf(this.#cluster(), id));
  }

  #swapOf([id, entry]: Repair): Swap {
    const key = keyOf(this.#cluster(), id);
    return {
      key,
      value: entry && storedText(entry),
      revision: this.#mirror.revisionOf(key),
    };
  }

  /** Writes entries, which `make` is asked for again if another node was faster. Rejects with `StoreError`. */
  async write(make: () => readonly CatalogEntry[]): Promise<void> {
    const refuse = (reason: string): never => {
      throw new StoreError(reason);
    };
    for (;;) {
      const swaps = make().map((entry) => this.#swapOf([idOf(entry), entry]));
      if (swaps.length === 0 || await this.#mirror.swap(swaps, refuse, true)) {
        return;
      }
    }
  }

  /** Tries each repair once. One that the store refuses is logged and skipped, and the result is false. */
  async repair(repairs: readonly Repair[]): Promise<boolean> {
    let refusal: string | undefined = undefined;
    const attempt = async (all: readonly Swap[]): Promise<void> => {
      const swaps = all.filter(({ key, revision }) =>
        this.#mirror.revisionOf(key) === revision
      );
      if (swaps.length === 0) return;
      let reason: string | undefined = undefined;
      await within(
        this.#mirror.swap(swaps, (text) => reason = text, true),
        REPAIR_MS_MAX,
        false,
      );
      if (reason === undefined) return;
      if (swaps.length === 1) refusal = reason;
      else {
        // The store may allow fewer operations or bytes in a request than by default.
        await attempt(swaps.slice(0, swaps.length >> 1));
        await attempt(swaps.slice(swaps.length >> 1));
      }
    };
    try {
      const swaps = repairs.map((one) => this.#swapOf(one));
      for (const some of batches(swaps)) await attempt(some);
    } catch (error) {
      if (!(error instanceof StoreError)) throw error;
      return false;
    }
    if (refusal !== undefined && refusal !== this.#refusal) {
      this.#warn(
        `The cluster store refuses an entry of the catalog; retrying: ${refusal}`,
      );
    }
    this.#refusal = refusal;
    return refusal === undefined;
  }
}
