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
  readonly #catalogs: DatedCatalog[] = [];
  /** The clients that have been sent the catalog of their starting time. */
  readonly #readers = new WeakSet<object>();

  add(timeMs: number, commands: readonly Command[]): void {
    const catalogs = this.#catalogs;
    catalogs.push({ timeMs, commands });
    if (catalogs.length > CATALOGS_MAX) catalogs.shift();
  }

  /** The catalogs after one time and up to another; at first also the one in force at `afterMs`. */
  between(reader: object, afterMs: number, untilMs: number): DatedCatalog[] {
    const catalogs = this.#catalogs;
    const changes = catalogs
      .filter(({ timeMs }) => timeMs > afterMs && timeMs <= untilMs);
    if (this.#readers.has(reader)) return changes;
    this.#readers.add(reader);
    // The reader may come from another node, whose times differ from this one's.
    const first = catalogs.findLast(({ timeMs }) => timeMs <= afterMs);
    return first === undefined ? changes : [first, ...changes];
  }
}
