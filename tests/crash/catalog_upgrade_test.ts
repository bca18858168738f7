/** Changes of the catalog through every node, before and after an upgrade from the last release. */

import { strict as assert } from "node:assert";
import { TestCluster } from "../_support/cluster.ts";
import { earlierRelease } from "../_support/earlier_release.ts";
import { library } from "../unit/cluster/catalog/_catalog.ts";

const EARLIER = earlierRelease();
const run = (client, line) => client.call(...line.split(" "));

Deno.test("the catalog of the last release is kept, and changed further", async () => {
  await using cluster = await TestCluster.create(3, {
    binary: EARLIER && `${EARLIER}/bin/aikv-server`,
    isAikv: true,
    options: ["--cluster-forward", "yes", "--appendonly", "yes"],
  });
  const digests = [];
  let round = 0;
  const change = async (node) => {
    using client = await node.connect();
    // Two names take turns, so that deleted items are created again.
    const [old, name] = [`n${round % 2}`, `n${++round % 2}`];
    if (round > 1) {
      for (
        const command of ["ACL DELUSER", "FT.DROPINDEX", "FUNCTION DELETE"]
      ) {
        await run(client, `${command} ${old}`);
      }
    }
    await run(client, `ACL SETUSER ${name}`);
    await run(client, `FT.CREATE ${name} SCHEMA t TEXT`);
    await run(client, `CONFIG SET slowlog-max-len ${round}`);
    await client.call("FUNCTION", "LOAD", library(name, round));
    await run(client, "SCRIPT FLUSH");
    digests.unshift(await client.call("SCRIPT", "LOAD", `return ${round % 2}`));
  };
  const check = async () => {
    const name = `n${round % 2}`;
    for (const node of cluster.nodes) {
      using client = await node.connect();
      assert.deepEqual(await run(client, "ACL USERS"), ["default", name]);
      assert.deepEqual(await run(client, "FT._LIST"), [name]);
      assert.equal(
        (await run(client, "CONFIG GET slowlog-max-len"))[1],
        String(round),
      );
      assert.equal(await run(client, `FCALL ${name} 0`), round);
      assert.equal((await run(client, "FUNCTION LIST")).length, 1);
      assert.equal(await run(client, `EVALSHA ${digests[0]} 0`), round % 2);
      if (round > 1) {
        await assert.rejects(
          run(client, `EVALSHA ${digests[1]} 0`),
          /NOSCRIPT/,
        );
      }
    }
  };
  for (const node of cluster.nodes) await change(node);
  for (const count of [3, 1]) {
    await cluster.upgrade(...cluster.nodes.slice(0, count));
    await cluster.settle();
    await check();
    for (const node of cluster.nodes) {
      await change(node);
      await check();
    }
  }
});
