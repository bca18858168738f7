/** Loading an RDB into a server that stays as it is otherwise. */

import { RdbLoad, type RdbSource } from "../../../../src/persistence/mod.ts";
import type { TestServer } from "../../commands/server_harness.ts";

/** Begins to load; libraries of functions are left out. */
export function loadOf(
  { server }: TestServer,
  source: RdbSource,
  dropsExpired = false,
): RdbLoad {
  return new RdbLoad(server.core, source, {
    documents: server.json,
    replaces: false,
    dropsExpired,
    checks: true,
    log: () => {},
    loadLibrary: () => undefined,
    loadLibraryParts: () => undefined,
  });
}
