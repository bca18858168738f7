/** Writes to cuckoo filters: their effects, options and memory limits. */

import assert from "node:assert/strict";
import { encodeCommand } from "../../../_support/mod.ts";
import { fromBytes } from "../../../../src/base/byte_string.ts";
import { assertEffects, send } from "../_bf_module.ts";
import { times } from "../suite/_fixture.ts";
import { LocalNode } from "../suite/_node.ts";

const TOO_LARGE = "Error: Couldn't create Cuckoo Filter";

Deno.test("a new filter is propagated as its header, items without options, and no-ops not at all", async () => {
  assertEffects(await LocalNode.start(), [
    ["CF.RESERVE r 8", "CF.LOADCHUNK r 1"],
    ["CF.RESERVE r 8"],
    ["CF.ADD a x", "CF.LOADCHUNK a 1", "CF.INSERT a ITEMS x"],
    ["CF.ADD a x", "CF.ADD a x"],
    ["CF.ADDNX a x"],
    ["CF.INSERTNX a CAPACITY 5 ITEMS x y", "CF.INSERTNX a ITEMS x y"],
    ["CF.INSERT none NOCREATE ITEMS a"],
    ["CF.DEL a x", "CF.DEL a x"],
    ["CF.DEL a absent"],
    ["CF.COMPACT a", "CF.COMPACT a"],
    ["CF.LOADCHUNK a 9999 x"],
  ]);
});

Deno.test("the effects build the same filters whatever the options of the other server", async () => {
  const master = await LocalNode.start({ "cf-initial-size": "4" });
  const other = await LocalNode.start({
    "cf-bucket-size": "100",
    "cf-max-iterations": "1",
    "cf-expansion-factor": "0",
    "cf-max-expansions": "1",
  });
  master.recordEffects();
  send(master, "CF.ADD a x");
  send(master, "CF.RESERVE b 8 EXPANSION 3");
  for (const key of "abc") {
    master.run(
      "CF.INSERT",
      key,
      "CAPACITY",
      "4",
      "ITEMS",
      ...times(30, String),
    );
    master.run("CF.ADD", key, "last");
  }
  other.replay(master.takeEffects());
  assert.deepEqual(other.state(), master.state());
});

Deno.test("a capacity that a Redis master has accepted does not stop a replay", async () => {
  const node = await LocalNode.start({ "cf-bucket-size": "100" });
  node.replay(
    fromBytes(encodeCommand("CF.INSERT k CAPACITY 4 ITEMS a".split(" "))),
  );
  assert.equal(send(node, "CF.EXISTS k a"), "1");
});

Deno.test("cf-initial-size cannot be set below two buckets", async () => {
  const node = await LocalNode.start({ "cf-initial-size": "10" });
  for (const setting of ["cf-initial-size 3", "cf-bucket-size 6"]) {
    assert.match(send(node, `CONFIG SET ${setting}`), /at least twice/);
  }
  assert.equal(
    send(node, "CONFIG SET cf-bucket-size 6 cf-initial-size 12"),
    "OK",
  );
  send(node, "CF.ADD k a");
  assert.match(send(node, "CF.DEBUG k"), /^bktsize:6 buckets:2 /);
});

Deno.test("a filter that can never fit is refused before anything is allocated or evicted", async () => {
  const node = await LocalNode.start({ "maxmemory-policy": "allkeys-lru" });
  node.run("SET", "kept", "x");
  const { memoryBytes } = node.server.core;
  assert.equal(send(node, "CF.RESERVE k 1073741824 BUCKETSIZE 255"), TOO_LARGE);
  node.run("CONFIG", "SET", "maxmemory", "10mb");
  assert.equal(send(node, "CF.RESERVE k 20000000"), TOO_LARGE);
  assert.equal(send(node, "CF.INSERT k CAPACITY 20000000 ITEMS a"), TOO_LARGE);
  assert.equal(node.server.core.memoryBytes, memoryBytes);
  assert.deepEqual(node.run("KEYS", "*"), ["kept"]);
});

Deno.test("items are added together or not at all when the filter cannot grow", async () => {
  const node = await LocalNode.start();
  send(node, "CF.RESERVE k 128 EXPANSION 32768");
  send(node, "CF.INSERT k ITEMS a a");
  const before = node.state();
  node.run("CONFIG", "SET", "maxmemory", `${node.usedBytes() + 2 ** 20}`);
  node.recordEffects();
  assert.match(send(node, "CF.INSERT k ITEMS b a a a"), /^Error: OOM/);
  assert.equal(node.takeEffects(), "");
  assert.deepEqual(node.state(), before);
});
