/** A start loaded the copy that its options named, although the directory had a newer one. */

import { strict as assert } from "node:assert";
import { fromBytes, toBytes } from "../../src/base/byte_string.ts";
import { simulate } from "../_support/simulation/mod.ts";
import { CONFIG_FILE } from "../_support/simulation/server.ts";
import { shutDown } from "../unit/cluster/node/_nodes.ts";

const ENGINES = {
  appendonlydir: "appendonly yes\n",
  lsm: "storage-engine lsm\n",
};

function configure({ files }, edit) {
  files.put(CONFIG_FILE, toBytes(edit(fromBytes(files.readFile(CONFIG_FILE)))));
}

function restart(node, line = "") {
  node.kill();
  configure(node, (text) => `${text}${line}\n`);
  return node.start();
}

function remove({ files }, pattern) {
  for (const path of files.contents.keys()) {
    if (path.includes(pattern)) files.remove(path);
  }
}

/** The snapshot has `old`, and the log has `new`. */
async function withNewerLog(world, settings) {
  const node = await world.start("node", settings);
  await node.call("SET", "key", "old");
  await node.call("SAVE");
  await node.call("CONFIG", "SET", "appendonly", "yes");
  await world.run(500);
  await node.call("SET", "key", "new");
  return node;
}

for (const save of ["save 3600 1\n", 'save ""\n']) {
  Deno.test(`a log that was turned on at run time is loaded with appendonly no: ${save.trim()}`, () =>
    simulate(async (world) => {
      const node = await withNewerLog(world, save);
      for (let start = 0; start < 2; start++) {
        await restart(node);
        assert.equal(await node.call("GET", "key"), "new");
      }
      await world.run(500);
      await node.call("SET", "key", "newest");
      await node.call("SAVE");
      for (const line of ["", "appendonly yes", ""]) {
        await restart(node, line);
        assert.equal(await node.call("GET", "key"), "newest");
      }
    }));
}

Deno.test("a server without persistence refuses a log that was in use", () =>
  simulate(async (world) => {
    const node = await world.start("node", 'save ""\nappendonly yes\n');
    await node.call("SET", "key", "only copy");
    await assert.rejects(restart(node, "appendonly no"), /'appendonly yes'/);
    await restart(node, "appendonly yes");
    assert.equal(await node.call("GET", "key"), "only copy");
  }));

Deno.test("the LSM engine imports a newer log, and cannot be left out afterwards", () =>
  simulate(async (world) => {
    const node = await withNewerLog(world, "");
    await restart(node, "storage-engine lsm");
    assert.equal(await node.call("GET", "key"), "new");
    await node.call("SET", "key", "stored");
    await assert.rejects(
      restart(node, "storage-engine memory"),
      /start with 'storage-engine lsm'/,
    );
    await restart(node, "storage-engine lsm");
    assert.equal(await node.call("GET", "key"), "stored");
  }));

Deno.test("an LSM store that is put back beside a log that has grown is refused", () =>
  simulate(async (world) => {
    const node = await withNewerLog(world, "");
    await restart(node, "storage-engine lsm");
    node.kill();
    const store = [...node.files.contents]
      .filter(([path]) => path.startsWith("lsm/"));
    remove(node, "lsm/");
    await restart(node, 'storage-engine memory\nappendonly yes\nsave ""');
    await node.call("SET", "key", "later");
    node.kill();
    for (const [path, bytes] of store) node.files.put(path, bytes);
    await assert.rejects(
      restart(node, "storage-engine lsm"),
      /To load appendonlydir, move lsm away/,
    );
  }));

for (const [folder, settings] of Object.entries(ENGINES)) {
  Deno.test(`the server's own backup is refused when it is copied in beside ${folder}`, () =>
    simulate(async (world) => {
      const node = await withNewerLog(world, settings);
      const backup = node.files.readFile("dump.rdb").slice();
      await node.call("BGSAVE");
      await world.run(500);
      await restart(node);
      await shutDown(world, node);
      node.files.put("dump.rdb", backup);
      const before = node.files.contents;
      for (const line of ["", "appendonly no"]) {
        await assert.rejects(restart(node, line), /To load dump.rdb, move/);
      }
      for (const [path, bytes] of before) {
        if (!/\.(rdb|aof)$/.test(path)) continue;
        assert.deepEqual(node.files.readFile(path), bytes);
      }
      remove(node, `${folder}/`);
      await node.start();
      assert.equal(await node.call("GET", "key"), "old");
    }));

  for (const command of ["SAVE", "BGSAVE"]) {
    Deno.test(`a power cut at any step of ${command} beside ${folder} needs no operator`, () =>
      simulate(async (world) => {
        const node = await withNewerLog(world, `${settings}appendfsync always`);
        for (let step = 0, isCut = true; isCut; step += 1) {
          const count = await node.call("INCR", "count");
          node.cutPowerAfter(step);
          (await node.connect()).post(command);
          await world.run(20);
          isCut = !node.isAlive;
          node.files.hook = () => {};
          if (isCut) await node.start();
          assert.equal(await node.call("GET", "count"), String(count));
        }
      }));
  }
}

Deno.test("a log without notes takes precedence only with an explicit appendonly yes", () =>
  simulate(async (world) => {
    const node = await withNewerLog(world, "");
    node.kill();
    remove(node, ".covers-");
    await assert.rejects(node.start(), /nothing records whether/);
    configure(node, (text) => text.replace("appendonly no\n", ""));
    await assert.rejects(node.start(), /nothing records whether/);
    await restart(node, "appendonly yes");
    assert.equal(await node.call("GET", "key"), "new");
  }));
