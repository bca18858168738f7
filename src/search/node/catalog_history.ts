/** The recent catalogs of a cluster, for backups: its replication streams have no definitions. */

import type { Command } from "../catalog/catalog.ts";

/** The commands that recreate a catalog, and the Unix time from which a node had it. */
export interface DatedCatalog {
  readonly timeMs: number;
  readonly commands: readonly (readonly string[])[];
}

const CATALOGS_MAX = 32;

/** The catalogs that a node has taken from the cluster store, oldest first. */
export class CatalogHistory {
  #catalogs: DatedCatalog[] = [];
  /** The commands that each client was sent last. */
  readonly #sent = new WeakMap<object, DatedCatalog["commands"]>();

  add(timeMs: number, commands: readonly Command[]): void {
    this.#limitTo(timeMs);
    this.#catalogs.push({ timeMs, commands });
    if (this.#catalogs.length > CATALOGS_MAX) this.#catalogs.shift();
  }

  /** Keeps the catalogs in order after the clock has been set back. */
  #limitTo(nowMs: number): void {
    this.#catalogs = this.#catalogs.map((one) =>
      one.timeMs > nowMs ? { ...one, timeMs: nowMs } : one
    );
  }

  /** The catalogs after one time and up to another, and the one in force at `afterMs` if the reader lacks it. */
  between(
    reader: object,
    afterMs: number,
    untilMs: number,
    nowMs: number,
  ): DatedCatalog[] {
    this.#limitTo(nowMs);
    const catalogs = this.#catalogs;
    const changes = catalogs
      .filter(({ timeMs }) => timeMs > afterMs && timeMs <= untilMs);
    // The reader may come from another node, whose times differ from this one's.
    const first = catalogs.findLast(({ timeMs }) => timeMs <= afterMs);
    if (first && first.commands !== this.#sent.get(reader)) {
      changes.unshift(first);
    }
    if (changes.length > 0) this.#sent.set(reader, changes.at(-1)!.commands);
    return changes;
  }
}
