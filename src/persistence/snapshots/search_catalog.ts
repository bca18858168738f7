/** The definitions of search indexes in snapshots (docs/internals/formats/search.md). */

import type { ModuleData } from "../../base/rdb_names.ts";

/** The definitions that a file has. */
export interface SavedCatalog {
  /** The commands that recreate them, as RESP. */
  readonly commands: Uint8Array;
  /** Those that RediSearch has written. */
  readonly moduleData: readonly ModuleData[];
}

/** The catalog, as saving and loading see it. */
export interface CatalogKeeper {
  /** Its commands at this moment; empty if it has none. */
  save(): Uint8Array;
  clear(): void;
  /** Names the parts of a module's auxiliary data that `load` would leave out. */
  omissionsOf(data: ModuleData): readonly string[];
  /** Loads the code that `load` will need. Throws `CodeUnavailable`. */
  loadCode(saved: SavedCatalog): void;
  /** Replaces it, unless the file has none. The state of observers is restored afterwards. */
  load(saved: SavedCatalog): void;
}
