/** Single commands of many clients, whose turns wait for the end of their round. */

import assert from "node:assert/strict";
import { startServer } from "../_support/mod.ts";

/** More keys than the core needs before it prefetches. */
const KEYS = 10_000;
const CLIENTS = 40;
const STEPS = 50;

for (const options of [[], ["--io-threads", "2"]]) {
  Deno.test(`clients of one round get their own replies (${options.join(" ") || "default"})`, async () => {
    await using server = await startServer({ options });
    using admin = await server.connect();
    for (const db of ["1", "0"]) {
      await admin.call("SELECT", db);
      const pairs = Array.from(
        { length: KEYS },
        (_, i) => [`k${i}`, `${db}:${i}`],
      );
      await admin.call("MSET", ...pairs.flat());
    }
    await Promise.all(Array.from({ length: CLIENTS }, async (_, number) => {
      using client = await server.connect();
      const db = `${number % 5 === 0 ? 1 : 0}`;
      await client.call("SELECT", db);
      // Each pair of clients hands items over through a blocking pop.
      const list = `list${number % 20}`;
      for (let step = 1; step <= STEPS; step++) {
        const key = number * STEPS + step;
        assert.equal(await client.call("GET", `k${key}`), `${db}:${key}`);
        assert.equal(Number(await client.call("INCR", `n${number}`)), step);
        if (number < 20) await client.call("RPUSH", list, `${step}`);
        else {
          assert.deepEqual(await client.call("BLPOP", list, "0"), [
            list,
            `${step}`,
          ]);
        }
      }
    }));
  });
}

Deno.test("a client that closes its side after one command is still answered", async () => {
  await using server = await startServer();
  using admin = await server.connect();
  await admin.call(
    "MSET",
    ...Array.from({ length: KEYS }, (_, i) => [`k${i}`, "v"]).flat(),
  );
  await Promise.all(Array.from({ length: CLIENTS }, async () => {
    const conn = await Deno.connect({
      hostname: "127.0.0.1",
      port: server.port,
    });
    await conn.write(
      new TextEncoder().encode("*2\r\n$3\r\nGET\r\n$2\r\nk1\r\n"),
    );
    await conn.closeWrite();
    assert.equal(await new Response(conn.readable).text(), "$1\r\nv\r\n");
  }));
});

Deno.test("long and short queries of many clients arrive whole while the heap grows", async () => {
  await using server = await startServer();
  await Promise.all(Array.from({ length: 8 }, async (_, number) => {
    using client = await server.connect();
    const lengths = [
      5000,
      5000,
      10,
      16_384,
      16_384,
      16_000,
      20_480,
      3e6,
      70_000,
    ];
    for (const [step, length] of [...lengths, ...lengths].entries()) {
      const key = `${number}:${step}`;
      const value = "".padEnd(length, `${key},`);
      assert.equal(await client.call("SET", key, value), "OK");
      assert.ok(await client.call("GET", key) === value, `${key} differs`);
    }
  }));
});
