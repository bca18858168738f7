/** JSON integers wrapped round, and `JSON.DEL` left empty documents. Logs that did so still replay. */

import { strict as assert } from "node:assert";
import {
  AS_AIKV,
  attach,
  commands,
  startMaster,
} from "../unit/replication/_replicas.ts";
import { refuses, run, serverTest } from "../unit/search/catalog/_server.ts";

const MAX = "9223372036854775807";
const MIN = "-9223372036854775808";

serverTest(
  "integer overflow is refused and changes nothing",
  async (server) => {
    for (
      const [command, value, operand] of [
        ["INCR", MAX, 1],
        ["INCR", MIN, -1],
        ["MULT", MAX, 2],
        ["MULT", MIN, -1],
        ["POW", 2, 63],
        ["POW", -2, 65],
        ["POW", 3, MAX],
      ]
    ) {
      const text = `{"a":1,"b":${value}}`;
      await run(server, `JSON.SET k $ ${text}`);
      await refuses(
        server,
        `JSON.NUM${command}BY k $.* ${operand}`,
        "ERR numeric overflow",
      );
      assert.equal(await run(server, "JSON.GET k"), text);
    }
    await run(server, "JSON.SET k $ [0,-2,-1]");
    assert.equal(await run(server, `JSON.NUMINCRBY k [0] ${MAX}`), MAX);
    assert.equal(await run(server, "JSON.NUMPOWBY k [1] 63"), MIN);
    assert.equal(await run(server, `JSON.NUMPOWBY k [2] ${MAX}`), "-1");
  },
);

serverTest(
  "only deleting a document's last member deletes its key",
  async (server) => {
    for (
      const [before, command, reply, after] of [
        ['{"a":1}', "DEL k $.a", 1, null],
        ['{"a":1}', "FORGET k a", 1, null],
        ["[[1],2]", "DEL k $..*", 2, null],
        ["[1,2]", "DEL k $[0,0]", 1, "[2]"],
        ["[[1]]", "DEL k $[0][0]", 1, "[[]]"],
        ["{}", "DEL k $.*", 0, "{}"],
        ['{"a":1}', 'MERGE k $ {"a":null}', "OK", "{}"],
        ['{"a":1}', "CLEAR k", 1, "{}"],
        ["[1]", "ARRPOP k", "1", "[]"],
      ]
    ) {
      await run(server, `JSON.SET k $ ${before}`);
      assert.equal(await run(server, `JSON.${command}`), reply, command);
      assert.equal(await run(server, "JSON.GET k"), after, command);
    }
  },
);

Deno.test("the deletion is propagated in words that every release takes alike", async () => {
  const server = await startMaster();
  const client = server.connect();
  await client.send("JSON.SET k $ [1]");
  const { replica } = await attach(server, AS_AIKV);
  await client.send("JSON.DEL k $[0]");
  assert.equal(commands(await replica.receive()).at(-1), "JSON.DEL k");
});

for (const storage of ["appendonly yes", "storage-engine lsm"]) {
  serverTest(
    `commands that an earlier release propagated keep their effect, with ${storage}`,
    async (master, world) => {
      const replica = await world.start(
        "replica",
        `replicaof ${master.host} ${master.port}`,
      );
      await world.until(
        "the replica has synchronized",
        async () => await replica.info("master_link_status") === "up",
      );
      const relay = await master.connect();
      await run(relay, "REPLCONF capa relay");
      await run(relay, `JSON.MSET old $ [1] new $ [1] n $ ${MAX}`);
      await refuses(relay, "JSON.DEL old $[0]", /cannot tell whether/);
      await run(relay, "JSON.NUMINCRBY n $ 1");
      await run(master, "JSON.DEL new $[0]");
      await run(master, "WAIT 1 0");
      const check = async (server) =>
        assert.deepEqual(await run(server, "JSON.MGET old new n ."), [
          "[1]",
          null,
          MIN,
        ]);
      await check(replica);
      master.kill();
      await master.start();
      await check(master);
    },
    `${storage}\nappendfsync always`,
  );
}
