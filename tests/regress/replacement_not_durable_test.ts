/** Files and directories were relied on before they were on the disk. */

import { strict as assert } from "node:assert";
import { Replacement } from "../../src/base/replace_file.ts";
import { makeFolder } from "../../src/cluster/metadata_store/files/log_folder.ts";
import { DirectoryStorage } from "../../src/tools/backup/storage/directory.ts";
import { isOnDisk } from "../../src/tools/common/disk.ts";
import { Info } from "../../src/tools/common/server.ts";
import { MemoryFiles } from "../_support/memory_files.ts";
import { sleep } from "../_support/mod.ts";

Deno.test("the new directories of an archive and of a cluster store are synced into their parents", async () => {
  const files = new MemoryFiles();
  files.makeDirectory("/disk");
  const synced = [];
  files.hook = (operation, path) => {
    if (operation === "syncDirectory") synced.push(path);
  };
  await new DirectoryStorage(files, "/disk/backup/shop").lock();
  assert.deepEqual(synced.splice(0), ["/disk", "/disk/backup"]);
  makeFolder("/disk/store", { files });
  assert.deepEqual(synced, ["/disk"]);
});

Deno.test("a file whose incremental sync has failed replaces nothing", async () => {
  const files = new MemoryFiles();
  const replacement = new Replacement(files, "file", {}, true);
  files.failures.set("sync", "EIO");
  replacement.write(new Uint8Array(4 << 20));
  await sleep(0);
  files.failures.clear();
  assert.throws(() => replacement.sync([]), { code: "EIO" });
  assert.throws(() => replacement.rename(), /only a synced file/);
});

Deno.test("a server that reports no disk state is not waited for", () => {
  assert(isOnDisk({ info: new Info("aikv_version:0.4.0\r\n") }));
  assert(!isOnDisk({ info: new Info("aikv_disk_state:stale\r\n") }));
});
