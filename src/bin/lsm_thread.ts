/** Work on the LSM store's tables, in a thread of its own. */

import { setImmediate, setTimeout } from "node:timers";
import type { Files } from "../base/interfaces.ts";
import { LsmCore } from "../core/mod.ts";
import {
  type Line,
  LocalTables,
  RenewedTables,
  serveTables,
  type TablesInstance,
} from "../persistence/mod.ts";
import { collectGarbage } from "../platform/collector.ts";

/** After so long without writing a table, the thread returns its memory. */
const REST_MS = 5000;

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
  const pause = () => new Promise<void>((resolve) => setImmediate(resolve));
  const rest = () =>
    new Promise<void>((resolve) => setTimeout(resolve, REST_MS));
  const start = async (): Promise<TablesInstance> => {
    const core = await LsmCore.start(module, 0);
    const tables = new LocalTables(files, directory, core, pause);
    return { tables, heapBytes: () => core.u8.length };
  };
  serveTables(
    line,
    new RenewedTables(await start(), { start, rest, collectGarbage }),
  );
  line.send("ready");
}
