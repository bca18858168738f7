/** Streams to which very many producers have added. */

import assert from "node:assert/strict";
import { TestServer } from "../../commands/server_harness.ts";

const PRODUCERS = 3000;

Deno.test("additions that come of age together are forgotten a few at a time", async () => {
  const test = await TestServer.start();
  const client = test.connect();
  const memory = async () =>
    Number((await client.send("MEMORY USAGE s")).slice(1));
  const add = (from: number, count: number) =>
    client.send(
      ...Array.from(
        { length: count },
        (_, i) => `XADD s MAXLEN 1 IDMP p${from + i} 1 * f v`,
      ),
    );
  await add(0, PRODUCERS);
  const full = await memory();
  await test.elapse(101_000);
  await add(PRODUCERS, 1);
  assert.match(
    await client.send("XINFO STREAM s"),
    /pids-tracked\r\n:1\r\n.*iids-tracked\r\n:1\r\n/s,
  );
  // Nobody waits for all of them to go.
  assert.ok(await memory() > 0.9 * full);
  await add(PRODUCERS + 1, PRODUCERS / 10);
  assert.ok(await memory() < 0.2 * full);
});
