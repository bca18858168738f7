/** Work on the LSM store's tables, in a thread of its own. */

import { setImmediate } from "node:timers";
import type { Files } from "../base/interfaces.ts";
import { LsmCore } from "../core/mod.ts";
import { type Line, LocalTables, serveTables } from "../persistence/mod.ts";

/** First message to a thread for tables. */
export interface Beginning {
  /** Compiled `wasm/aikv_lsm.wasm`. */
  readonly module: WebAssembly.Module;
  readonly directory: string;
}

/** Serves the tables of a directory to whoever is at the other end of the line. */
export async function serveTablesOn(
  line: Line,
  { module, directory }: Beginning,
  files: Files,
): Promise<void> {
  const core = await LsmCore.start(module, 0);
  const pause = () => new Promise<void>((resolve) => setImmediate(resolve));
  serveTables(line, new LocalTables(files, directory, core, pause));
  line.send("ready");
}
