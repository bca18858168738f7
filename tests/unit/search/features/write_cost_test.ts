import { strict as assert } from "node:assert";
import { WordList } from "../../../../src/search/model/word_lists.ts";
import { restart } from "../../../_support/simulation/small_heap.ts";
import { infoOf, keysOf, run, serverTest } from "../catalog/_server.ts";

const KINDS = {
  HASH: {
    field: "t",
    write: "HSET k t boy views 1",
    outside: "HINCRBY k views 1",
    inside: "HSET k t girl",
  },
  JSON: {
    field: "$.t",
    write: 'JSON.SET k $ {"t":"boy","views":1}',
    outside: "JSON.NUMINCRBY k $.views 1",
    inside: 'JSON.SET k $.t "girl"',
  },
};

for (const [on, { field, write, outside, inside }] of Object.entries(KINDS)) {
  serverTest(
    `a write that leaves the indexed values alone adds no version (${on})`,
    async (server, world) => {
      const versions = async () => (await infoOf(server, "i")).max_doc_id;
      await run(server, `FT.CREATE i ON ${on} SCHEMA ${field} AS t TEXT`);
      await run(server, write);
      await run(server, "DEBUG RELOAD");
      for (const text of [outside, "EXPIRE k 100", "PERSIST k", write]) {
        await run(server, text);
      }
      assert.equal(await versions(), 1);

      await run(server, "FT.SYNUPDATE i g SKIPINITIALSCAN boy lad");
      assert.deepEqual(await keysOf(server, "i", "lad"), []);
      await run(server, outside);
      assert.deepEqual(await keysOf(server, "i", "lad"), ["k"]);
      await run(server, inside);
      assert.deepEqual(await keysOf(server, "i", "boy"), []);

      await run(server, "DEBUG SET-ACTIVE-EXPIRE 0");
      await run(server, "PEXPIRE k 50");
      await world.run(100);
      assert.deepEqual(await keysOf(server, "i"), []);
    },
  );
}

const blobOf = (x: number) => new Uint8Array(Float32Array.of(x, 0).buffer);

for (const [on, engine] of [["HASH", "lsm"], ["JSON", "memory"]]) {
  serverTest(
    `a write beside a vector does not index it again (${on}, ${engine})`,
    async (server) => {
      const path = on === "JSON" ? "$." : "";
      const write = (x: number, t: string) =>
        on === "JSON"
          ? run(server, `JSON.SET k${x} $`, JSON.stringify({ t, v: [x, 0] }))
          : run(server, `HSET k${x} t`, t, "v", blobOf(x));
      const nearest = (filter: string, ...options: string[]) =>
        run(
          server,
          "FT.SEARCH i",
          `${filter}=>[KNN 2 @v $v]`,
          "NOCONTENT",
          "DIALECT",
          2,
          "PARAMS",
          2,
          "v",
          blobOf(0),
          ...options,
        );
      const size = async () => (await infoOf(server, "i")).vector_index_sz_mb;
      await run(
        server,
        `FT.CREATE i ON ${on} SCHEMA ${path}t AS t TEXT ${path}v AS v VECTOR HNSW 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2`,
      );
      for (let x = 0; x < 20; x++) await write(x, "old");
      await run(server, "SAVE");
      const before = await size();
      for (const x of [1, 5]) await write(x, "new text");
      assert.equal(await size(), before);
      await run(server, "SAVE");
      await restart(server);
      assert.doesNotMatch(server.log.join("\n"), /rebuilding/);
      assert.deepEqual(await nearest("new"), [2, "k1", "k5"]);
      assert.deepEqual(await nearest("old"), [2, "k0", "k2"]);
      const scored = await run(
        server,
        "FT.SEARCH i * NOCONTENT WITHSCORES INKEYS 2 k0 k1",
      );
      assert.deepEqual(await nearest("*", "WITHSCORES"), scored);
      await run(server, "CONFIG SET search-partial-access filter");
      await run(server, "ACL SETUSER default resetkeys ~k[5-9]");
      assert.deepEqual(await nearest("new"), [1, "k5"]);
    },
    `storage-engine ${engine}\nmaxmemory 64mb`,
  );
}

Deno.test("versions of a word list share their table, and none changes", () => {
  const first = WordList.EMPTY.with(["a", "b"], "1");
  const second = first.with(["b", "c"], "2");
  const branch = first.with(["d"], "1");
  assert.equal(second.table, first.table);
  assert.deepEqual([...first], [["a", ["1"]], ["b", ["1"]]]);
  assert.deepEqual(
    [...second],
    [
      ["a", ["1"]],
      ["b", ["1", "2"]],
      ["c", [
        "2",
      ]],
    ],
  );
  assert.deepEqual([...branch.keys()], ["a", "b", "d"]);
  assert.deepEqual([...WordList.EMPTY], []);
  assert.equal(WordList.EMPTY.with(["b", "a", "a"], "1").digest, first.digest);
  assert.notEqual(branch.digest, second.digest);
});
