/** A server in this process over the LSM engine, whose tables are worked on in this thread. */

import type { Files } from "../../../src/base/interfaces.ts";
import { LsmCore } from "../../../src/core/mod.ts";
import { LsmEngine } from "../../../src/persistence/node/lsm_engine.ts";
import { LocalTables } from "../../../src/persistence/lsm/mod.ts";
import { lsmModule } from "../persistence/lsm/_store.ts";
import type { TestServer } from "./server_harness.ts";
import { Storage } from "../../../src/persistence/node/storage.ts";

/** Puts the store in `lsm-dir` below the databases, which must be empty. */
export async function openEngine(
  test: TestServer,
  files: Files,
): Promise<LsmEngine> {
  return await LsmEngine.open(
    test.server,
    test.server.get(Storage),
    {
      files,
      clock: test.server.clock,
      module: lsmModule(),
      tables: async (directory) => {
        const core = await LsmCore.start(lsmModule(), 0);
        return new LocalTables(files, directory, core, () => Promise.resolve());
      },
    },
    { seed: "0123456789abcdef", fingerprintSeed: 77n, tablesMax: 8 },
  );
}
