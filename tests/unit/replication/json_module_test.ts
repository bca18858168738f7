/** What replicas are sent with `json-export-format redisjson`. */

import { strict as assert } from "node:assert";
import { moduleData, stringPart } from "../persistence/rdb/_format.ts";
import { AS_AIKV, attach, commands, startMaster } from "./_replicas.ts";

Deno.test("a Redis gets each change of a document as a value of RedisJSON", async () => {
  const server = await startMaster({ "json-export-format": "redisjson" });
  const client = server.connect();
  await client.send('JSON.SET d $ {"a":1}', "PEXPIREAT d 9999999999999");
  const { replica } = await attach(server, "listening-port 7000");
  await client.send("JSON.NUMINCRBY d $.a 2", "JSON.DEL d");
  const [, restore, ...rest] = commands(await replica.receive());
  const value = moduleData("ReJSON-RL", 3, stringPart('{"a":3}'));
  assert.equal(
    restore.slice(0, -8 - " REPLACE ABSTTL".length),
    `RESTORE d 9999999999999 ${String.fromCharCode(7, ...value, 10, 0)}`,
  );
  assert(restore.endsWith(" REPLACE ABSTTL"));
  assert.deepEqual(rest, ["DEL d"]);
});

Deno.test("when the format changes, a Redis needs a full sync and AiKv does not", async () => {
  const server = await startMaster();
  const client = server.connect();
  const { replica: aikv } = await attach(server, AS_AIKV);
  const { replica, id, offset } = await attach(server, "listening-port 7000");
  await client.send("CONFIG SET json-export-format aikv");
  assert(!replica.isClosed);
  await client.send("CONFIG SET json-export-format redisjson");
  assert(replica.isClosed);
  assert(!aikv.isClosed);
  for (
    const [trait, reply] of [
      [AS_AIKV, "+CONTINUE"],
      ["capa eof", "+FULLRESYNC"],
    ]
  ) {
    const again = server.connect();
    await again.send(`REPLCONF ${trait}`);
    const answer = await again.send(`PSYNC ${id} ${offset + 1}`);
    assert(answer.startsWith(reply), answer);
  }
  await client.send("CLIENT KILL TYPE replica");
});
