import { strict as assert } from "node:assert";
import { startServer } from "../_support/mod.ts";

Deno.test("a pipeline that replaces a large set again and again leaves few of them to free", async () => {
  await using server = await startServer();
  using client = await server.connect();
  const members = Array.from({ length: 20_000 }, (_, i) => `member:${i}`);
  await client.call("SADD", "s", ...members);
  const peakOf = async () =>
    Number(
      /used_memory_peak:(\d+)/.exec(await client.call("INFO", "memory"))[1],
    );
  const before = await peakOf();
  await client.pipeline(Array(300).fill(["SUNIONSTORE", "d", "s"]));
  const setBytes = await client.call("MEMORY", "USAGE", "d", "SAMPLES", "0");
  const sets = (await peakOf() - before) / setBytes;
  assert.ok(sets < 30, `memory for ${sets} sets`);
});
