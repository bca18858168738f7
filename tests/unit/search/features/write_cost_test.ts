import { strict as assert } from "node:assert";
import { WordList } from "../../../../src/search/model/word_lists.ts";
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

Deno.test("versions of a word list share their table, and none changes", () => {
  const first = WordList.EMPTY.with(["a", "b"], "1");
  const second = first.with(["b", "c"], "2");
  const branch = first.with(["d"], "1");
  assert.equal(second.table, first.table);
  assert.deepEqual([...first], [["a", ["1"]], ["b", ["1"]]]);
  assert.deepEqual([...second], [["a", ["1"]], ["b", ["1", "2"]], ["c", [
    "2",
  ]]]);
  assert.deepEqual([...branch.keys()], ["a", "b", "d"]);
  assert.deepEqual([...WordList.EMPTY], []);
  assert.equal(WordList.EMPTY.with(["b", "a", "a"], "1").digest, first.digest);
  assert.notEqual(branch.digest, second.digest);
});
