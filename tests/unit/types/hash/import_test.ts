/** HIMPORT: replies, effects and the memory of fieldsets. */

import assert from "node:assert/strict";
import { Fieldset } from "../../../../src/types/hash/fieldsets.ts";
import { DirectClient } from "../../../property/_direct_client.ts";
import { checkFacts } from "../../commands/reply_facts.ts";
import { TestServer } from "../../commands/server_harness.ts";

/** Redis has it since 8.10. */
const NOT_YET = [] as const;
const NO_FIELDSET = "-ERR no such fieldset";

checkFacts(
  "HIMPORT SET pairs values with the prepared fields, and sorts them",
  [
    ["HIMPORT SET k u 1", NO_FIELDSET],
    ["HIMPORT PREPARE u name email age b", "+OK"],
    ["HIMPORT SET k u 1 2 3 4", "+OK"],
    ["HGETALL k", "*8 b 4 age 3 name 1 email 2"],
    ["HIMPORT SET k U 1 2 3 4", NO_FIELDSET],
    [
      "HIMPORT SET k u 1",
      "-ERR value count does not match fieldset field count",
    ],
    ["HIMPORT PREPARE u a b a", "-ERR duplicate field name in fieldset"],
    ["HIMPORT SET j u 1 2 3 4", "+OK"],
    ['HIMPORT PREPARE "" "" x', "+OK"],
    ["EXPIRE k 100", ":1"],
    ["HEXPIRE k 100 FIELDS 1 b", "*1 :1"],
    ['HIMPORT SET k "" 5 6', "+OK"],
    ["HVALS k", "*2 5 6"],
    ["TTL k", ":-1"],
    ["HTTL k FIELDS 2 x b", "*2 :-1 :-2"],
    ["SET s 1", "+OK"],
    [
      "HIMPORT SET s none 1",
      "-WRONGTYPE Operation against a key holding the wrong kind of value",
    ],
    ["COMMAND GETKEYS HIMPORT SET k u 1", "*1 k"],
  ],
  NOT_YET,
);

checkFacts(
  "fieldsets last until they are discarded or the connection is reset",
  [
    ["HIMPORT DISCARDALL", ":0"],
    ["MULTI", "+OK"],
    ["HIMPORT PREPARE u a", "+QUEUED"],
    ["HIMPORT SET k u 1", "+QUEUED"],
    ["EXEC", "*2 +OK +OK"],
    ["SELECT 1", "+OK"],
    ["HIMPORT SET k u 1", "+OK"],
    ["HIMPORT DISCARD u", ":1"],
    ["HIMPORT DISCARD u", ":0"],
    ["HIMPORT PREPARE u a", "+OK"],
    ["HIMPORT PREPARE v a", "+OK"],
    ["HIMPORT DISCARDALL", ":2"],
    ["HIMPORT PREPARE u a", "+OK"],
    ["RESET", "+RESET"],
    ["HIMPORT SET k u 1", NO_FIELDSET],
  ],
  NOT_YET,
);

Deno.test("a script has its own fieldsets, and its failure restores a replaced hash", async () => {
  const client = new DirectClient(await TestServer.start());
  const set = "redis.call('himport', 'set', 'k', 'u', 'new')";
  const both = `redis.call('himport', 'prepare', 'u', 'a') ${set}`;
  client.run("HSET", "k", "b", "old");
  assert.match(client.run("EVAL", `${both} error('x')`, "0"), /^-/);
  assert.equal(client.run("HGET", "k", "b"), "$3\r\nold\r\n");
  assert.match(client.run("EVAL", set, "0"), /no such fieldset/);
  client.run("EVAL", both, "0");
  assert.equal(client.run("HVALS", "k"), "*1\r\n$3\r\nnew\r\n");
});

Deno.test("HIMPORT SET is propagated as plain commands", async () => {
  const server = await TestServer.start();
  await server.connect().send(
    "HIMPORT PREPARE u bb a",
    "HIMPORT SET k u 1 2",
    "HIMPORT SET k u 3 4",
    "HIMPORT SET k u 5",
  );
  assert.deepEqual(server.takeBatches(), [
    { isTransaction: false, effects: ["0 HSET k a 2 bb 1"] },
    { isTransaction: true, effects: ["0 DEL k", "0 HSET k a 4 bb 3"] },
  ]);
});

Deno.test("fieldsets are counted for their client, bounded, and released with it", async () => {
  const server = await TestServer.start();
  const [client, other] = [server.connect(), server.connect()];
  const used = (): number => server.server.core.x.memoryUsed();
  const before = used();
  const field = "f".repeat(3_000_000);
  const prepare = (name: string) =>
    client.send(`HIMPORT PREPARE ${name} ${field}`);
  for (const name of ["a", "b", "b"]) {
    assert.equal(await prepare(name), "+OK\r\n");
  }
  assert.match(await prepare("c"), /^-ERR the fieldsets of a connection may/);
  const bytes = Number(
    /tot-mem=(\d+)/.exec(await client.send("CLIENT INFO"))![1],
  );
  assert.ok(bytes > 12e6 && used() > before + 12e6, `${bytes}`);
  assert.equal(await other.send("HIMPORT SET k a 1"), `${NO_FIELDSET}\r\n`);
  await client.hangUp();
  assert.ok(used() < before + 1e6);
});

Deno.test("a hash of many fields is imported whole", async () => {
  const client = new DirectClient(await TestServer.start());
  const fields = Array.from({ length: 5000 }, (_, at) => `${5000 - at}`);
  client.run("HIMPORT", "PREPARE", "u", ...fields);
  client.run("HIMPORT", "SET", "k", "u", ...fields.map((name) => `v${name}`));
  client.run("HSET", "j", ...fields.flatMap((name) => [name, `v${name}`]));
  assert.equal(client.run("HLEN", "k"), ":5000\r\n");
  assert.equal(
    client.run("DEBUG", "DIGEST-VALUE", "k"),
    client.run("DEBUG", "DIGEST-VALUE", "j"),
  );
});

Deno.test("an encoded fieldset is decoded to the same, and a malformed one to none", () => {
  const fieldset = new Fieldset(["2:ab", "", "\xff\0", "1"]);
  assert.deepEqual(Fieldset.decode(fieldset.encode()), fieldset);
  for (const text of ["", "u", "3:ab", "1:a1:a", "1:ab"]) {
    assert.equal(Fieldset.decode(text), undefined, text);
  }
});
