/** MAXCOUNT and MAXSIZE of XREAD and XREADGROUP. */

import assert from "node:assert/strict";
import { checkFacts } from "../../commands/reply_facts.ts";
import { TestServer } from "../../commands/server_harness.ts";

checkFacts(
  "MAXCOUNT and MAXSIZE are positive, and are not taken for keys",
  [
    [
      "XREAD MAXCOUNT 0 STREAMS a 0",
      "-ERR MAXCOUNT must be a positive integer",
    ],
    ["XREAD MAXSIZE -1 STREAMS a 0", "-ERR MAXSIZE must be a positive integer"],
    [
      "XREAD MAXSIZE x STREAMS a 0",
      "-ERR value is not an integer or out of range",
    ],
    [
      "XREAD MAXCOUNT 2 COUNT 3 STREAMS a 0",
      "-ERR MAXCOUNT must be greater than or equal to COUNT",
    ],
    ["COMMAND GETKEYS XREAD MAXCOUNT 1 MAXSIZE 1 STREAMS a b 0 0", "*2 a b"],
  ],
  [],
);

/** Streams `a` and `b` with three entries of 31 bytes of RESP each, and a group `g`. */
async function start() {
  const server = await TestServer.start();
  const client = server.connect();
  for (const [key, ms] of [["a", 1], ["b", 2]]) {
    for (const seq of [1, 2, 3]) {
      await client.send(`XADD ${key} ${ms}-${seq} f v`);
    }
    await client.send(`XGROUP CREATE ${key} g 0`);
  }
  server.takeBatches();
  const ids = async (command: string) => idsOf(await client.send(command));
  return { server, client, ids };
}

function idsOf(reply: string): string {
  return reply.match(/\d-\d/g)?.join(" ") ?? "";
}

Deno.test("XREAD fills its budget from the first stream on", async () => {
  const { ids } = await start();
  for (
    const [options, expected] of [
      ["MAXCOUNT 4", "1-1 1-2 1-3 2-1"],
      ["COUNT 2 MAXCOUNT 3", "1-1 1-2 2-1"],
      ["MAXSIZE 1", "1-1"],
      ["MAXSIZE 93", "1-1 1-2 1-3"],
      ["MAXSIZE 94", "1-1 1-2 1-3 2-1"],
      ["MAXSIZE 94 MAXCOUNT 2", "1-1 1-2"],
      ["MAXSIZE 9223372036854775807", "1-1 1-2 1-3 2-1 2-2 2-3"],
    ]
  ) {
    assert.equal(
      await ids(`XREAD ${options} STREAMS a b 0 0`),
      expected,
      options,
    );
  }
});

Deno.test("entries beyond the budget are neither pending nor propagated", async () => {
  const { server, client, ids } = await start();
  assert.equal(
    await ids("XREADGROUP GROUP g c MAXSIZE 32 STREAMS a b > >"),
    "1-1 1-2",
  );
  const effects = server.takeBatches().flatMap(({ effects }) => effects);
  const claims = effects.filter((effect) => effect.includes("XCLAIM"));
  assert.equal(claims.length, 2);
  assert.doesNotMatch(effects.join(), /1-3|2-1/);
  assert.equal(await ids("XPENDING a g - + 9"), "1-1 1-2");
  assert.equal(await ids("XPENDING b g - + 9"), "");
  assert.match(await client.send("XINFO CONSUMERS b g"), /^\*1/);
  assert.equal(
    await ids("XREADGROUP GROUP g c MAXCOUNT 2 STREAMS a b > >"),
    "1-3 2-1",
  );
});

Deno.test("history and CLAIM share the budget", async () => {
  const { client, ids } = await start();
  await client.send("XREADGROUP GROUP g c COUNT 2 STREAMS a b > >");
  assert.equal(
    await ids("XREADGROUP GROUP g c MAXCOUNT 3 STREAMS a b 0 0"),
    "1-1 1-2 2-1",
  );
  assert.equal(
    await ids("XREADGROUP GROUP g c MAXSIZE 1 STREAMS a b 0 0"),
    "1-1",
  );
  const claim = "XREADGROUP GROUP g d CLAIM 0 MAXCOUNT 4 STREAMS a b > >";
  assert.equal((await ids(claim)).split(" ").length, 4);
  assert.equal(await ids("XPENDING a g - + 9 d"), "1-1 1-2 1-3");
  assert.equal((await ids("XPENDING b g - + 9 d")).split(" ").length, 1);
});

Deno.test("a blocked client keeps its budget", async () => {
  const { server, client } = await start();
  const reader = server.connect();
  assert.equal(
    await reader.send("XREAD MAXCOUNT 2 BLOCK 0 STREAMS a b $ $"),
    "",
  );
  await client.send(
    "MULTI",
    "XADD b 3-1 f v",
    "XADD b 3-2 f v",
    "XADD a 4-1 f v",
    "EXEC",
  );
  assert.equal(idsOf(await reader.receive()), "4-1 3-1");
});
