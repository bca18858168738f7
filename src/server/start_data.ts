/** Data that a server starts with, and where replication stood with them. */

import type { ReplicationPosition } from "../persistence/mod.ts";

/** Parts of the server that know where data may be. */
export interface StartParts {
  readonly config: { readonly values: { readonly appendonly: boolean } };
  /** The store of data that are not in memory, if there is one. */
  readonly engine: unknown;
  readonly appendOnly: {
    loadAtStart(): Promise<boolean>;
    readonly loadedPosition: ReplicationPosition | undefined;
  };
  readonly persistence: {
    loadAtStart(): Promise<boolean>;
    readonly loadedPosition: ReplicationPosition | undefined;
  };
  readonly replication: {
    /** Says that the data about to be loaded may be a replica's. */
    expectData(): void;
    start(position: ReplicationPosition | undefined): void;
  };
}

/** Loads what there is; false if that cannot be, and the log says why. */
export async function loadData(parts: StartParts): Promise<boolean> {
  const { config, appendOnly, persistence, replication, engine } = parts;
  if (config.values.appendonly || engine !== undefined) {
    if (!await appendOnly.loadAtStart()) return false;
    replication.start(appendOnly.loadedPosition);
    return true;
  }
  replication.expectData();
  if (!await persistence.loadAtStart()) return false;
  replication.start(persistence.loadedPosition);
  return true;
}
