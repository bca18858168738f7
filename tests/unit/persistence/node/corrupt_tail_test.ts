/** `aof-load-corrupt-tail-max-size` */

import { strict as assert } from "node:assert";
import { fromBytes } from "../../../../src/base/byte_string.ts";
import { simulate } from "../../../_support/simulation/mod.ts";
import { startPair } from "../../replication/_pair.ts";

const INCR = "appendonlydir/appendonly.aof.1.incr.aof";
const DAMAGE = {
  "a command's format": "*3\r\n$3\r\nSET\r\n$1\r\nb",
  "a value": "second",
};

for (const [what, text] of Object.entries(DAMAGE)) {
  for (const limit of [0, 20, 1000]) {
    Deno.test(`with ${what} corrupt and a limit of ${limit} bytes, no byte is destroyed`, () =>
      simulate(async (world) => {
        const node = await world.start(
          "node",
          `appendonly yes\naof-load-corrupt-tail-max-size ${limit}\n`,
        );
        for (const pair of ["a first", "b second", "c third"]) {
          await node.call("SET", ...pair.split(" "));
        }
        node.kill();
        const read = (path) => fromBytes(node.files.readFile(path));
        const offset = read(INCR).indexOf(text);
        node.files.damage(INCR, (bytes) => void bytes.set([0x21], offset));
        const damaged = read(INCR);
        if (limit < 1000) {
          await assert.rejects(node.start());
          return assert.equal(read(INCR), damaged);
        }
        await node.start();
        assert.deepEqual(await node.call("KEYS", "*"), ["a"]);
        const tail = read(`${INCR}.corrupt`);
        assert(damaged.endsWith(tail) && tail.includes("third"));
        assert.match(node.log.join("\n"), /Moved a corrupt AOF file tail/);
        await node.call("SET", "d", "fourth");
        node.kill();
        await node.start();
        assert.equal(await node.call("DBSIZE"), 2);
      }));
  }
}

Deno.test("a tail that is cut off an earlier file rules out a partial resync", () =>
  simulate(async (world) => {
    const { master } = await startPair(
      world,
      "appendonly yes\naof-load-corrupt-tail-max-size 1000\n",
    );
    await master.call("SET", "a", "first");
    await master.call("CONFIG", "SET", "rdb-key-save-delay", 1_000_000);
    await master.call("BGREWRITEAOF");
    await world.run(100);
    await master.call("SET", "b", "second");
    master.kill();
    const offset = fromBytes(master.files.readFile(INCR)).indexOf("first");
    master.files.damage(INCR, (bytes) => void bytes.set([0x21], offset));
    await master.start();
    assert.deepEqual(await master.call("KEYS", "*"), ["b"]);
    assert.match(master.log.join("\n"), /rules out a partial resync/);
  }));
