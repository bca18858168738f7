import assert from "node:assert/strict";
import { interoperabilityTest, type RespClient } from "../_support/mod.ts";
import { startPair } from "./_pair.ts";

const SHORT =
  "#!lua name=a\nredis.register_function('f', function() return 1 end)";
/** Long and repetitive enough to be compressed. */
const LONG = `#!lua name=long\n${
  Array.from(
    { length: 200 },
    (_, i) => `redis.register_function('g${i}', function() return ${i} end)`,
  ).join("\n")
}`;

async function load(client: RespClient): Promise<void> {
  await client.call("FUNCTION", "FLUSH");
  await client.call("FUNCTION", "LOAD", SHORT);
  await client.call("FUNCTION", "LOAD", LONG);
}

for (const direction of ["Redis to AiKv", "AiKv to Redis"] as const) {
  interoperabilityTest(
    `FUNCTION DUMP moves libraries from ${direction}`,
    async () => {
      await using pair = await startPair();
      const servers = [pair.reference, pair.subject];
      if (direction === "AiKv to Redis") servers.reverse();
      const [from, to] = await Promise.all(servers.map((one) => one.connect()));
      await load(from);
      const { value: reply } = await from.send("FUNCTION", "DUMP");
      assert.ok(reply.kind === "bulk" && reply.bytes !== null);
      const payload = reply.bytes;
      assert.ok(payload.length < LONG.length / 2, "it is compressed");
      await to.call("FUNCTION", "RESTORE", payload);
      assert.equal(Number(await to.call("FCALL", "f", "0")), 1);
      assert.equal(Number(await to.call("FCALL", "g199", "0")), 199);
      const again = await to.send("FUNCTION", "RESTORE", payload);
      assert.match(Deno.inspect(again), /already exists/);
      await to.call("FUNCTION", "RESTORE", payload, "REPLACE");
      await to.call("FUNCTION", "RESTORE", payload, "FLUSH");
      const damaged = payload.slice();
      damaged[20] ^= 1;
      const refused = await to.send("FUNCTION", "RESTORE", damaged, "FLUSH");
      assert.match(Deno.inspect(refused), /version or checksum are wrong/);
      assert.equal(Number(await to.call("FCALL", "f", "0")), 1);
    },
  );
}
