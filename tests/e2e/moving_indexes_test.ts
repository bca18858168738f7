/** The tools report the search indexes that do not reach their target. */

import { strict as assert } from "node:assert";
import { EXIT } from "../../src/tools/follow/parts.ts";
import { TestCluster } from "../_support/cluster.ts";
import { startServer } from "../_support/mod.ts";
import { temporaryDirectory } from "../_support/temporary.ts";
import { compressedFile } from "../unit/persistence/rdb/_compressed.ts";
import {
  file,
  moduleData,
  string,
  unsignedPart,
} from "../unit/persistence/rdb/_format.ts";
import { BackupProcess } from "./_backup.ts";
import { follow } from "./_moving.ts";

Deno.test("aikv-follow cuts over to a cluster only when that has every index", async () => {
  await using source = await startServer({
    options: ["--repl-diskless-sync-delay", "0"],
  });
  await using cluster = await TestCluster.create(1);
  const [node] = cluster.nodes;
  using old = await source.connect();
  using fresh = await node.connect();
  await old.call("FT.CREATE", "books", "SCHEMA", "t", "TEXT");
  await fresh.call("ACL", "SETUSER", "default", "-ft.create");
  const refused = await follow(source, node, "--switch", "--waive", "users");
  assert.equal(refused.code, EXIT.notSwitched, refused.text);
  assert.match(refused.text, /Search indexes missing on .*: books/);
  assert.equal(await old.call("SET", "k", "v"), "OK");

  await fresh.call("ACL", "SETUSER", "default", "+ft.create");
  const done = await follow(source, node, "--switch");
  assert.equal(done.code, EXIT.done, done.text);
  assert.deepEqual(await fresh.call("FT._LIST"), ["books"]);
});

Deno.test("aikv-backup restores the keys of Valkey's LZ4 snapshot, and names its indexes", async () => {
  await using target = await startServer();
  const directory = await temporaryDirectory();
  const indexes = moduleData(
    "Vk-Search",
    1,
    ...[2, 65536, 1].map(unsignedPart),
  );
  const rdb = file("VALKEY081", [0], string("k"), string("v"), [247], indexes);
  await Deno.writeFile(`${directory}/dump.rdb`, compressedFile([[[...rdb]]]));
  const restore = new BackupProcess([
    ...["restore", "--rdb", `${directory}/dump.rdb`, "--work-dir", directory],
    ...["--to", `redis://127.0.0.1:${target.port}`],
  ]);
  assert.notEqual(await restore.end(), 0);
  assert.match(
    restore.text,
    /Not restored:\n.*indexes of Valkey's search module/,
  );
  using client = await target.connect();
  assert.equal(await client.call("GET", "k"), "v");
});
