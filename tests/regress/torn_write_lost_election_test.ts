/** After a power cut, a torn write hid the position of the master's log, and a replica with less was elected. */

import { strict as assert } from "node:assert";
import { fromBytes, toBytes } from "../../src/base/byte_string.ts";
import { simulate } from "../_support/simulation/mod.ts";
import {
  addReplicas,
  startCluster,
  untilAgreed,
  untilInSync,
} from "../unit/cluster/node/_nodes.ts";

const COMMAND = "*3\r\n$3\r\nSET\r\n$4\r\ntorn\r\n$1\r\n1\r\n";
const TAILS = [COMMAND, `${COMMAND}#AT:1`, `${COMMAND}*1\r\n$5\r\nMULTI\r\n`];

const logOf = ({ files }) =>
  [...files.contents].findLast(([path]) => path.endsWith(".incr.aof"));

function changeLog(node, change) {
  const [path, bytes] = logOf(node);
  node.files.put(path, toBytes(change(fromBytes(bytes))));
}

for (const engine of ["memory", "lsm"]) {
  const settings =
    `appendonly yes\nappendfsync always\nstorage-engine ${engine}`;

  Deno.test(`the ${engine} engine keeps a write that only a master with a torn log has on disk`, async () => {
    for (const tail of TAILS) {
      await simulate(async (world) => {
        const [master] = await startCluster(world, 1, settings);
        const [replica] = await addReplicas(world, master, 1, settings);
        await master.call("SET", "early", 1);
        await world.run(1000);
        const synced = fromBytes(logOf(replica)[1]);
        await master.call("SET", "acknowledged", 1);
        const nodes = [master, replica];
        for (const node of nodes) node.kill();
        changeLog(master, (log) => log + tail);
        changeLog(replica, () => synced);
        for (const node of nodes) await node.start();
        await world.run(10_000);
        await untilAgreed(world, nodes);
        await untilInSync(world, master, 2);
        for (const node of nodes) {
          const keys = await node.call("KEYS", "*");
          assert.deepEqual(keys.sort(), ["acknowledged", "early"]);
        }
      });
    }
  });

  Deno.test(`a shard's only node keeps the commands behind the last checksum, with the ${engine} engine`, () =>
    simulate(async (world) => {
      const [node] = await startCluster(world, 1, settings);
      await node.call("SET", "early", 1);
      node.kill();
      changeLog(node, (log) => log + COMMAND);
      await node.start();
      await untilAgreed(world, [node]);
      assert.equal(await node.call("GET", "torn"), "1");
    }));
}
