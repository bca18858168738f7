/** A new, wiped or restored store dropped or reverted indexes, dictionaries and code. */

import { strict as assert } from "node:assert";
import {
  ask,
  inCluster,
  library,
  restart,
} from "../unit/cluster/catalog/_catalog.ts";
import {
  readCopy,
  writeCopy,
} from "../../src/cluster/catalog/node/copy_file.ts";

const COPY = "nodes.conf.catalog";

for (const engine of ["appendonly yes", "storage-engine lsm"]) {
  for (const damage of ["wiped", "restored"]) {
    for (const state of ["running", "stopped"]) {
      inCluster(
        `the catalog outlives a store that is ${damage} under ${state} nodes (${engine})`,
        async ({ world, servers, join }) => {
          const [first, second] = servers;
          first.advance(30 * 86_400_000);
          await ask(first, ["FT.CREATE old SCHEMA t TEXT", "ACL SETUSER old"]);
          await first.call("FUNCTION", "LOAD", library("f", 1));
          await first.call("FUNCTION", "LOAD", library("old", 1));
          const old = await first.call("SCRIPT", "LOAD", "return 1");
          const rollBack = world.store.snapshot();
          await ask(second, [
            "FT.DROPINDEX old",
            "FT.CREATE new SCHEMA t TEXT",
            "FT.DICTADD d word",
            "HSET doc t hello",
            "ACL DELUSER old",
            "FUNCTION DELETE old",
            "SCRIPT FLUSH",
          ]);
          await second.call("FUNCTION", "LOAD", "REPLACE", library("f", 2));
          const sha = await second.call("SCRIPT", "LOAD", "return 2");
          await restart(
            world,
            state === "stopped" ? servers : [],
            damage === "wiped" ? () => world.store.lose() : rollBack,
          );
          for (const node of [...servers, await join()]) {
            assert.deepEqual(await node.call("FT._LIST"), ["new"]);
            assert.deepEqual(
              await ask(node, ["FT.SEARCH new hello NOCONTENT"]),
              [1, "doc"],
            );
            assert.deepEqual(await node.call("FT.DICTDUMP", "d"), ["word"]);
            assert.deepEqual(await node.call("ACL", "USERS"), ["default"]);
            assert.equal(await node.call("FCALL", "f", 0), 2);
            await assert.rejects(node.call("FCALL", "old", 0), /not found/);
            assert.equal(await node.call("EVALSHA", sha, 0), 2);
            await assert.rejects(node.call("EVALSHA", old, 0), /NOSCRIPT/);
          }
        },
        engine,
      );
    }
  }
}

inCluster(
  "a change on a node that returns first to a wiped store wins over those it has missed",
  async ({ world, servers }) => {
    const [late, ...others] = servers;
    late.kill();
    await ask(others[0], ["ACL SETUSER app on", "ACL SETUSER app nopass"]);
    for (const node of others) node.kill();
    late.advance(-86_400_000);
    await restart(world, [late], () => world.store.lose());
    assert.equal(await ask(late, ["ACL DELUSER app"]), 0);
    await restart(world, others);
    for (const node of servers) {
      assert.deepEqual(await node.call("ACL", "USERS"), ["default"]);
    }
  },
);

inCluster(
  "a node that missed `appendonly no` still loads its log",
  async ({ world, servers, cluster }) => {
    await servers[2].call("SET", cluster.key(2), "kept");
    await world.run(500);
    servers[2].kill();
    assert.equal(
      await ask(servers[0], ["CONFIG SET appendonly no"], 8000),
      "OK",
    );
    await restart(world, [servers[2]]);
    assert.equal(await servers[2].call("GET", cluster.key(2)), "kept");
    assert.equal(await servers[2].info("aof_enabled"), "0");
  },
  "appendonly yes\ncluster-shared-port 8000",
);

inCluster(
  "a node keeps its entries if it stops before it has saved them for its new cluster",
  async ({ world, servers }) => {
    await ask(servers[0], ["ACL SETUSER app"]);
    await restart(world, servers, () => {
      world.store.lose();
      for (const { files } of servers) {
        writeCopy(files, COPY, { ...readCopy(files, COPY), cluster: "former" });
      }
    });
    assert.deepEqual(await servers[1].call("ACL", "USERS"), ["app", "default"]);
  },
);

inCluster(
  "large scripts outlive the store",
  async ({ world, servers }) => {
    const digests = [];
    for (let at = 0; at < 4; at++) {
      digests.push(
        await servers[0].call(
          "SCRIPT",
          "LOAD",
          `return ${at} --${"x".repeat(50_000)}`,
        ),
      );
    }
    await restart(world, servers, () => world.store.lose());
    assert.deepEqual(await servers[1].call("SCRIPT", "EXISTS", ...digests), [
      1,
      1,
      1,
      1,
    ]);
  },
);
