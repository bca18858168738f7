/** Logs with the snapshots and commands of Redis 8.12 and Valkey 9.2 load. */

import { strict as assert } from "node:assert";
import { toBytes } from "../../src/base/byte_string.ts";
import { simulate, SimulatedServer } from "../_support/simulation/mod.ts";
import { compressedFile } from "../unit/persistence/rdb/_compressed.ts";
import { file, string } from "../unit/persistence/rdb/_format.ts";
import { run } from "../unit/search/catalog/_server.ts";
import { assertEffects } from "../unit/types/_bf_module.ts";
import { LocalNode } from "../unit/types/suite/_node.ts";

const BASE = compressedFile([[[
  ...file("VALKEY081", [0], string("text"), string("a")),
]]]);
const LOG = [
  ...["SELECT 1", "SET moved old", "SET kept old", "SELECT 0"],
  ...["MULTI", "BITCONVERT bits", "SETBIT bits 6 1", "EXEC"],
  ...["BITCONVERT text", "BITCONVERT empty", "BITROAROP OR both text bits"],
  ...["CMS.INITBYDIM plain 50 3", "CMS.INCRBY plain a 9 a -2 a -8"],
  ...["CMS.INITBYDIM small 50 3 CELL_SIZE 1", "CMS.INCRBY small a 200 a 200"],
  ...["SET moved new", "MOVE moved 1 REPLACE", "MOVE kept 1 REPLACE"],
  "_FT._CREATEIFNX i SCHEMA v VECTOR HNSW 10 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2 COMPRESSION SQ8 TRAINING_THRESHOLD 0",
].map((line) => {
  const words = line.split(" ").map((word) => `$${word.length}\r\n${word}\r\n`);
  return `*${words.length}\r\n${words.join("")}`;
}).join("");

for (const engine of ["memory", "lsm"]) {
  Deno.test(`the ${engine} engine loads the newest servers' log, and has its data after a restart`, () =>
    simulate(async (world) => {
      const server = new SimulatedServer(
        world,
        "server",
        `appendonly yes\nstorage-engine ${engine}`,
      );
      world.servers.push(server);
      const { files } = server;
      files.makeDirectory("appendonlydir");
      const put = (name: string, bytes: Uint8Array) =>
        files.put(`appendonlydir/appendonly.aof.${name}`, bytes);
      put("1.base.rdb", BASE);
      put("1.incr.aof", toBytes(LOG));
      put(
        "manifest",
        toBytes(
          "file appendonly.aof.1.base.rdb seq 1 type b\nfile appendonly.aof.1.incr.aof seq 1 type i\n",
        ),
      );
      for (let start = 0; start < 3; start++) {
        await server.start();
        assert.deepEqual(await run(server, "MGET text empty both moved"), [
          "a",
          "",
          "c",
          null,
        ]);
        assert.equal(String(await run(server, "CMS.QUERY plain a")), "7");
        assert.equal(String(await run(server, "CMS.QUERY small a")), "200");
        assert.deepEqual(await run(server, "FT._LIST"), ["i"]);
        await run(server, "SELECT 1");
        assert.deepEqual(await run(server, "MGET moved kept"), ["new", "old"]);
        server.kill();
      }
    }));
}

Deno.test("those commands are passed on as commands that every server has", async () => {
  assertEffects(await LocalNode.start(), [
    ["BITROAROP OR b a"],
    ["BITCONVERT a", "SET a "],
    ["BITCONVERT a"],
    ["SET a x", "SET a x"],
    ["BITROAROP NOT b a", "BITOP NOT b a"],
    ["MOVE a 1 REPLACE", "MOVE a 1"],
    ["SET a y", "SET a y"],
    ["MOVE a 1 REPLACE", "DEL a", "MOVE a 1"],
  ]);
});

Deno.test("MOVE with REPLACE is logged, and rolled back with a script", () =>
  simulate(async (world) => {
    const server = await world.start("server", "appendonly yes");
    for (const line of ["RPUSH k old", "MOVE k 1", "SET k new"]) {
      await run(server, line);
    }
    const before = await server.digest();
    await assert.rejects(
      server.call(
        "EVAL",
        "redis.call('MOVE', 'k', 1, 'REPLACE') error('stop')",
        0,
      ),
      /stop/,
    );
    assert.equal(await server.digest(), before);
    await run(server, "MOVE k 1 REPLACE");
    server.kill();
    await server.start();
    assert.equal(await run(server, "GET k"), null);
    await run(server, "SELECT 1");
    assert.equal(await run(server, "GET k"), "new");
  }));
