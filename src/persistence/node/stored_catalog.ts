/** Loads the definitions of search indexes from the LSM store. */

import { type CatalogKeeper, StoreUnreadable } from "../mod.ts";
import type { LsmEngine } from "./lsm_engine.ts";

/** If they cannot be read, the server starts without them, so that its keys stay within reach. */
export function loadStoredCatalog(
  engine: LsmEngine,
  search: CatalogKeeper,
  log: { warning(message: string): void },
): void {
  try {
    search.load({ commands: engine.keys.catalog(), moduleData: [] });
  } catch (error) {
    if (!(error instanceof StoreUnreadable)) throw error;
    log.warning(
      `Cannot load search indexes from the LSM store; continuing without them. Create them again with FT.CREATE: ${error.message}`,
    );
  }
}
