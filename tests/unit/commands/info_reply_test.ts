import { strict as assert } from "node:assert";
import { InfoReply } from "../../../src/admin/commands/info_reply.ts";
import { fromBytes } from "../../../src/base/byte_string.ts";
import { hundredths, seconds } from "../../../src/framework/info_text.ts";
import { TestServer } from "./server_harness.ts";

Deno.test("INFO writes values as a template would, however long the reply gets", () => {
  const values = [
    0,
    -0,
    9,
    10,
    -1,
    1.5,
    NaN,
    Infinity,
    2 ** 31,
    10 ** 15,
    2 ** 53 - 1,
    2 ** 60,
    "",
    "caf\xe9",
    "x".repeat(20_000),
  ];
  const reply = new InfoReply();
  const sections = [];
  for (let section = 0; section < 20; section++) {
    reply.heading(`S${section}`);
    for (const value of values) reply.field("name", value);
    sections.push(
      `# S${section}\r\n${values.map((value) => `name:${value}\r\n`).join("")}`,
    );
  }
  assert.equal(fromBytes(reply.bytes), sections.join("\r\n"));
});

Deno.test("fractions in INFO have a fixed number of digits", () => {
  for (
    const value of [
      0,
      0.004,
      0.996,
      1.05,
      12.3456789,
      -3.2,
      1e20,
      NaN,
      Infinity,
    ]
  ) {
    assert.equal(hundredths(value), value.toFixed(2));
    assert.equal(seconds(value), value.toFixed(6));
  }
});

Deno.test("periodic work and INFO visit the databases that are in use, wherever keys have gone", async () => {
  const test = await TestServer.start();
  const client = test.connect();
  const inUse = () => test.server.keyspace.databasesInUse();
  assert.deepEqual(inUse(), []);
  await client.send("SELECT 3", "SET a 1", "SET b 1", "MOVE b 15");
  assert.deepEqual(inUse(), [3, 15]);
  await client.send("SWAPDB 3 0");
  assert.deepEqual(inUse(), [0, 15]);
  assert.match(
    await client.send("INFO keyspace"),
    /db0:keys=1,.*\r\ndb15:keys=1,/,
  );
});
