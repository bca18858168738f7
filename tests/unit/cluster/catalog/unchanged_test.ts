/** Commands that applications repeat at each connection, and that change nothing. */

import { strict as assert } from "node:assert";
import { simulate } from "../../../_support/simulation/mod.ts";
import { addReplicas, startCluster } from "../node/_nodes.ts";
import { inCluster, library } from "./_catalog.ts";

const LOAD = ["FUNCTION", "LOAD", "REPLACE", library("one", 1)];
const COMMANDS = [
  LOAD,
  ["SCRIPT", "LOAD", "return 1"],
  ["ACL", "SETUSER", "app", "on", ">secret", "~*", "+get"],
  ["CONFIG", "SET", "notify-keyspace-events", "Egx", "maxmemory-samples", 7],
  ["FT._CREATEIFNX", "index", "SCHEMA", "title", "TEXT"],
  ["FT.ALIASUPDATE", "alias", "index"],
  ["FT.DICTADD", "words", "one"],
];

async function startShard(world) {
  const [master] = await startCluster(world, 1, "cluster-forward yes");
  return [
    master,
    ...await addReplicas(world, master, 2, "cluster-forward yes"),
  ];
}

Deno.test("repeated commands write nothing to the store", () =>
  simulate(async (world) => {
    const nodes = await startShard(world);
    const { table } = world.store.database;
    for (const command of COMMANDS) await nodes[0].call(...command);
    await world.run(1000);
    const { revision } = table;
    for (const command of COMMANDS) {
      await Promise.all(nodes.map((node) => node.call(...command)));
      await world.run(500);
      assert.equal(table.revision, revision, command.join(" "));
    }
  }));

Deno.test("an unchanged library is loaded while the store is away", () =>
  simulate(async (world) => {
    const nodes = await startShard(world);
    await nodes[0].call(...LOAD);
    for (const { machine } of nodes) {
      world.network.separate(machine, world.store.machine);
    }
    for (const node of nodes) assert.equal(await node.call(...LOAD), "one");
  }));

inCluster(
  "a repeated command overrules a failed change on a node that is away",
  async ({ world, servers: [away, ...others] }) => {
    await away.call("ACL", "SETUSER", "app", "off");
    for (const { machine } of [...others, world.store]) {
      world.network.separate(away.machine, machine);
    }
    await world.run(10_000);
    await assert.rejects(away.call("ACL", "SETUSER", "app", "on"));
    assert.equal(await others[0].call("ACL", "SETUSER", "app", "off"), "OK");
    world.network.heal();
    await world.run(5000);
    for (const node of [away, ...others]) {
      assert.match(String(await node.call("ACL", "LIST")), /user app off/);
    }
  },
);
