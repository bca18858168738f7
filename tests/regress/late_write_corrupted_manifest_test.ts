/** The manifest of an aborted rewrite got into that of the next, which had the same temporary file. */

import { strict as assert } from "node:assert";
import { fromBytes, toBytes } from "../../src/base/byte_string.ts";
import { writeSynced } from "../../src/base/replace_file.ts";
import { AofDirectory } from "../../src/persistence/aof/directory.ts";
import { MemoryFiles } from "../_support/memory_files.ts";

Deno.test("a slow write does not reach a later file of the same name", async () => {
  const files = new MemoryFiles();
  const slow = Promise.withResolvers<void>();
  files.delay = () => slow.promise;
  const abandoned = writeSynced(files, "temporary", toBytes("old"));
  files.delay = () => {};
  await writeSynced(files, "temporary", toBytes("new"));
  slow.resolve();
  await abandoned;
  assert.equal(fromBytes(files.readFile("temporary")), "new");
});

Deno.test("the clean-up of an aborted rewrite leaves the next manifest alone", async () => {
  const files = new MemoryFiles();
  const directory = new AofDirectory({
    files,
    log: { debug() {}, verbose() {}, notice() {}, warning: assert.fail },
    settings: {
      appenddirname: "d",
      appendfilename: "a",
      aofDisableAutoGc: false,
    },
  });
  const rewritten = () =>
    directory.manifest.withIncr("a").withBase("a", "rdb", 1);
  directory.make();
  directory.persist(rewritten());
  directory.persist(rewritten());
  const slow = Promise.withResolvers<void>();
  files.removeInBackground = () => slow.promise;
  let isAborted = false;
  const cleanUp = directory.removeHistoryInBackground(() => isAborted);
  isAborted = true;
  directory.claim();
  const next = rewritten();
  await directory.prepare(next);
  slow.resolve();
  await cleanUp;
  await directory.activate(next);
  assert.equal(
    fromBytes(files.readFile("d/a.manifest")),
    fromBytes(next.format()),
  );
});
