/**
 * A start appended to a log file that a truncated or missing manifest did not list, so the
 * next start replayed writes that this one had not loaded.
 */

import { strict as assert } from "node:assert";
import { simulate } from "../_support/simulation/mod.ts";

const FAULTS = {
  memory: (files, path) =>
    files.damage(path, (bytes) => bytes.subarray(0, bytes.indexOf(10) + 1)),
  lsm: (files, path) => files.remove(path),
};

for (const [engine, spoil] of Object.entries(FAULTS)) {
  for (const isRewritten of [false, true]) {
    Deno.test(`${engine}: a log file that the manifest lacks stops the start${isRewritten ? ", after a rewrite" : ""}`, () =>
      simulate(async (world) => {
        const node = await world.start(
          "node",
          `storage-engine ${engine}\nappendonly yes\nappendfsync always\n`,
        );
        await node.call("SET", "key", "value");
        if (isRewritten) await node.call("BGREWRITEAOF");
        await world.run(1000);
        await node.call("RPUSH", "list", "unlisted");
        node.kill();
        const find = (end) =>
          [...node.files.contents.keys()].find((path) => path.endsWith(end));
        const log = find(".incr.aof");
        spoil(node.files, find(".manifest"));
        await assert.rejects(node.start(), /move those files away/);
        node.files.remove(log);
        await node.start();
        assert.equal(await node.call("RPUSH", "list", "new"), 1);
        node.kill();
        await node.start();
        assert.deepEqual(await node.call("LRANGE", "list", 0, -1), ["new"]);
      }));
  }
}
