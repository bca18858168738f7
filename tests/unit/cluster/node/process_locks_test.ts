/** Proof that processes have ended. */

import { strict as assert } from "node:assert";
import { DenoFiles } from "../../../../src/platform/deno/files.ts";
import { ProcessLocks } from "../../../../src/cluster/node/process_locks.ts";

const files = new DenoFiles();

/** A process that runs. */
function started(folder: string, run: string): ProcessLocks {
  const locks = new ProcessLocks(files, folder, run);
  locks.take({ warning: assert.fail });
  return locks;
}

Deno.test("a process has ended when its lock is free, and not when nobody knows of it", async () => {
  const folder = await Deno.makeTempDir({ prefix: "aikv-locks-" });
  const one = started(folder, "one");
  const other = started(folder, "other");
  assert.equal(other.hasEnded("one"), false);
  assert.equal(other.hasEnded("nobody"), false);
  one.close();
  assert.equal(other.hasEnded("one"), true);
  assert.equal(other.hasEnded("other"), false);
  other.close();
  await Deno.remove(folder, { recursive: true });
});

Deno.test("files of processes that ended long ago do not gather", async () => {
  const folder = await Deno.makeTempDir({ prefix: "aikv-locks-" });
  const alive = started(folder, "alive");
  for (let run = 0; run < 250; run++) {
    started(folder, `run${run}`).close();
  }
  const names = [...Deno.readDirSync(`${folder}/processes`)];
  assert(names.length < 202, `${names.length} files`);
  assert(names.some(({ name }) => name === "alive"));
  alive.close();
  await Deno.remove(folder, { recursive: true });
});

Deno.test("the folder in which nodes meet is not made by the locks", async () => {
  const folder = await Deno.makeTempDir({ prefix: "aikv-locks-" });
  const locks = new ProcessLocks(files, `${folder}/store`, "run");
  assert.equal(locks.hasEnded("run"), false);
  assert.deepEqual([...Deno.readDirSync(folder)], []);
  locks.close();
  await Deno.remove(folder);
});

Deno.test("two processes are not the same node at once", async () => {
  const folder = await Deno.makeTempDir({ prefix: "aikv-locks-" });
  const one = started(folder, "one");
  const other = started(folder, "other");
  assert.equal(one.takeNode("a"), true);
  assert.equal(other.takeNode("a"), false);
  assert.equal(other.takeNode("a"), false);
  one.close();
  assert.equal(other.takeNode("a"), true);
  other.close();
  await Deno.remove(folder, { recursive: true });
});
