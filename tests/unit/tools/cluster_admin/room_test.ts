import { strict as assert } from "node:assert";
import { lackOfRoomIn } from "../../../../src/tools/cluster_admin/room.ts";
import { Info } from "../../../../src/tools/common/server.ts";

const MIB = 1024 * 1024;

/** A master with 10 MB of keys. */
function masterOf(limitMib, ...fields) {
  const lines = [
    "db0:keys=1,expires=0",
    `used_memory:${11 * MIB}`,
    `used_memory_dataset:${10 * MIB}`,
    `maxmemory:${limitMib * MIB}`,
    ...fields,
  ];
  return { info: new Info(lines.join("\r\n")) };
}

Deno.test("a shrink is refused only if no choice of shards could hold the keys", () => {
  const small = masterOf(16);
  assert.match(lackOfRoomIn([small, small], 1), /take 10 MB.* have 5 MB free/);
  assert.equal(lackOfRoomIn([small, small, small], 2), undefined);
  for (
    const roomy of [
      masterOf(21),
      masterOf(0),
      masterOf(16, "maxmemory_policy:allkeys-lru"),
      masterOf(16, "aikv_compression_enabled:1"),
      masterOf(16, "lsm_file_bytes:0"),
    ]
  ) assert.equal(lackOfRoomIn([small, roomy], 1), undefined);
});
