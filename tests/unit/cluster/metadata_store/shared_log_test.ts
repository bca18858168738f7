import { strict as assert } from "node:assert";
import { LogFolder } from "../../../../src/cluster/metadata_store/files/log_folder.ts";
import { SharedLog } from "../../../../src/cluster/metadata_store/files/shared_log.ts";
import { SystemRandom } from "../../../../src/platform/random.ts";
import { MemoryFiles } from "../../../_support/memory_files.ts";

const FOLDER = "/stores/one";

/** A process that does nothing by itself. */
function openLog(files: MemoryFiles): SharedLog {
  const random = new SystemRandom();
  return new SharedLog(new LogFolder(FOLDER, { files, random }), random, 600);
}

async function put(log: SharedLog, value: string): Promise<void> {
  const changes = [{ key: "a", value }];
  const outcome = await log.ask({ transaction: { conditions: [], changes } });
  assert.equal(outcome.kind, "done", JSON.stringify(outcome));
}

function valueOf(log: SharedLog): string | undefined {
  return log.table.read("").entries.get("a")?.value;
}

/**
 * A process that is stopped just before it gives the next file its name may go on when
 * that file is long gone, and so make it again.
 */
Deno.test("a file of the log that is made again too late is nobody's log", async () => {
  const files = new MemoryFiles();
  files.makeDirectory("/stores");
  const [fast, slow] = [openLog(files), openLog(files)];
  await slow.catchUp();
  while (fast.number < 2) await put(fast, "old");
  const late = files.contents.get(`${FOLDER}/log-2`)!;
  while (fast.number < 5) await put(fast, "new");
  assert.equal(files.stat(`${FOLDER}/log-2`), null);
  files.put(`${FOLDER}/log-2`, late);

  await slow.catchUp();
  assert.equal(valueOf(slow), "new");
  await put(slow, "last");
  await fast.catchUp();
  assert.equal(valueOf(fast), "last");
  await Promise.all([fast.close(), slow.close()]);
});
