/** The manifest of an aborted rewrite was appended to that of the next, which had the same temporary file. */

import { strict as assert } from "node:assert";
import { fromBytes, toBytes } from "../../src/base/byte_string.ts";
import { writeSynced } from "../../src/base/replace_file.ts";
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
