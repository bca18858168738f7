import { strict as assert } from "node:assert";
import { fromText } from "../../../src/base/byte_string.ts";
import { FieldError, type FieldValue } from "../../../src/types/fields.ts";
import { compileHashField } from "../../../src/types/hash/fields.ts";
import { isHash } from "../../../src/types/hash/tag.ts";
import { compileJsonField } from "../../../src/types/json/fields.ts";
import { TestServer } from "../commands/server_harness.ts";

/** Reads a field of the key `k`, whatever its type. */
function read({ server }: TestServer, selector: string): FieldValue[] {
  const entry = server.core.tryFind(0, "k")!;
  const compile = isHash(server.core.x, entry)
    ? compileHashField
    : compileJsonField;
  return compile(selector)(server, entry);
}

for (const entries of ["512", "0"]) {
  Deno.test(`the fields of a hash are read by name, with up to ${entries} in a listpack`, async () => {
    const test = await TestServer.start({
      "hash-max-listpack-entries": entries,
    });
    const client = test.connect();
    await client.send("HSET k a \xff\x00b n -12 \x80 1 old x empty ");
    await client.send("HPEXPIRE k 10 FIELDS 1 old");
    assert.deepEqual(read(test, "a"), ["\xff\x00b"]);
    assert.deepEqual(read(test, "n"), ["-12"]);
    assert.deepEqual(read(test, "\x80"), ["1"]);
    assert.deepEqual(read(test, "empty"), [""]);
    assert.deepEqual(read(test, "A"), []);
    assert.deepEqual(read(test, "x".repeat(100_000)), []);
    assert.deepEqual(read(test, "old"), ["x"]);

    await test.elapse(11);
    test.takeBatches();
    assert.deepEqual(read(test, "old"), []);
    assert.equal(test.server.keyspace.stats.expiredFields, 0);
    assert.deepEqual(test.takeBatches(), []);
  });
}

Deno.test("the fields of a document are read by JSONPath", async () => {
  const test = await TestServer.start();
  const client = test.connect();
  const text = fromText(
    '{"s":"é","n":[1,2.5,3.0,9007199254740993],"o":{"b":true,"s":null}}',
  );
  assert.equal(await client.send(`JSON.SET k $ ${text}`), "+OK\r\n");
  assert.deepEqual(read(test, "$.s"), ["\xc3\xa9"]);
  assert.deepEqual(read(test, "$.n"), [[1, 2.5, 3, 2 ** 53]]);
  assert.deepEqual(read(test, "$.n[?(@<3)]"), [1, 2.5]);
  assert.deepEqual(read(test, "$..s"), ["\xc3\xa9", null]);
  assert.deepEqual(read(test, "$.o"), [{ json: '{"b":true,"s":null}' }]);
  assert.deepEqual(read(test, ".o.b"), [true]);
  assert.deepEqual(read(test, "$.none"), []);
  assert.throws(() => read(test, "$.["), FieldError);

  await client.send("EVAL redis.call('JSON.DEL','k','$.o')error() 0");
  assert.deepEqual(read(test, "$.o.b"), [true], "after a rollback");
});

Deno.test("a path that matches too much is refused, and the next read has a new budget", async () => {
  const test = await TestServer.start();
  const nested = "[".repeat(100) + "1" + "]".repeat(100);
  await test.connect().send(`JSON.SET k $ ${nested}`);
  assert.throws(() => read(test, "$..*..*..*..*..*..*"), FieldError);
  assert.deepEqual(read(test, `$${"[0]".repeat(100)}`), [1]);
});
