/** The catalog turned the log on before the data were loaded, and an empty base replaced them. */

import { strict as assert } from "node:assert";
import { simulate } from "../_support/simulation/mod.ts";
import {
  addReplicas,
  shutDown,
  startCluster,
  untilAgreed,
} from "../unit/cluster/node/_nodes.ts";

const SETTINGS =
  'cluster-forward yes\ncluster-shared-port 8000\nsave ""\nappendonly no\n';

Deno.test("a shard whose log was turned on at run time survives repeated restarts", () =>
  simulate(async (world) => {
    const [master] = await startCluster(world, 1, SETTINGS);
    const nodes = [master, ...await addReplicas(world, master, 1, SETTINGS)];
    for (let n = 0; n < 1000; n++) await master.call("SET", `key:${n}`, n);
    await (await master.connect(8000)).call(
      "CONFIG",
      "SET",
      "appendonly",
      "yes",
    );
    for (let restart = 0; restart < 3; restart++) {
      await world.run(2000);
      for (const node of nodes) await shutDown(world, node);
      for (const node of nodes) await node.start();
      await untilAgreed(world, nodes);
      await world.run(2000);
      for (const node of nodes) {
        assert.equal(node.server.keyspace.size(0), 1000);
      }
    }
  }));

Deno.test("a node that has returned to its file's option keeps it against an older entry", () =>
  simulate(async (world) => {
    const [node] = await startCluster(
      world,
      1,
      `${SETTINGS}appendonly yes\nappendfsync always\n`,
    );
    await (await node.connect(8000)).call("CONFIG", "SET", "appendonly", "no");
    await node.call("CONFIG", "SET", "appendonly", "yes");
    await node.call("SET", "key", "v");
    node.kill();
    await node.start();
    assert.equal(node.server.keyspace.size(0), 1);
  }));
