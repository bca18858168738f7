/**
 * Writes batches to an LSM store until it is killed, and tells of each that was
 * acknowledged.
 *
 *   deno run --allow-all tests/e2e/_lsm_writer.ts DIRECTORY wasm/aikv_lsm.wasm
 */

import { DenoFiles } from "../../src/platform/deno/files.ts";
import { startWorker } from "../../src/platform/deno/worker_line.ts";
import { LsmStore, RemoteTables } from "../../src/persistence/lsm/mod.ts";
import { bytes, SMALL } from "../unit/persistence/lsm/_store.ts";
import { changesOf, dropOf } from "./_lsm_changes.ts";

const [directory, modulePath] = Deno.args;
const module = new WebAssembly.Module(Deno.readFileSync(modulePath));

async function startThread(path: string): Promise<RemoteTables> {
  const thread = new URL("../../src/bin/lsm_worker.ts", import.meta.url);
  return new RemoteTables(
    await startWorker(thread, { module, directory: path }),
  );
}

const store = await LsmStore.open(
  {
    files: new DenoFiles(),
    clock: { nowMs: Date.now, monotonicMs: () => performance.now() },
    module,
    tables: startThread,
  },
  directory,
  SMALL,
);
console.log("open");
for (let epoch = store.epoch + 1;; epoch++) {
  const drop = dropOf(epoch);
  if (drop !== null) await store.dropRange(bytes(drop[0]), bytes(drop[1]));
  const batch = store.beginBatch(epoch);
  for (const [key, value] of changesOf(epoch)) {
    if (value === null) batch.delete(bytes(key));
    else batch.put(bytes(key), bytes(value));
  }
  await batch.commit();
  console.log(epoch);
}
