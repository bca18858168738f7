/** Payloads of Redis 8.8 that older versions do not write. */

import { strict as assert } from "node:assert";
import { latestTest, startLatest } from "../_support/latest.ts";
import { type RespClient, startServer } from "../_support/mod.ts";
import {
  keyMetadata,
  payload,
  string,
} from "../unit/persistence/rdb/_format.ts";

async function bytesOf(client: RespClient, ...words: string[]) {
  const { value } = await client.send(...words);
  assert(value.kind === "bulk" && value.bytes !== null);
  return value.bytes;
}

latestTest(
  "redis",
  "AiKv restores what Redis 8.8 dumps and restores",
  async () => {
    await using redis = await startLatest("redis");
    await using aikv = await startServer();
    using from = await redis.connect();
    using to = await aikv.connect();
    // Elements of 2^14 - 1 and 2^21 - 1 bytes, whose lengths just fill their bytes.
    for (const bytes of [16_378, 2_097_146]) {
      const value = "x".repeat(bytes);
      await from.call("XADD", "s", "*", "f", value, "g", "v");
    }
    await to.call("RESTORE", "s", 0, await bytesOf(from, "DUMP", "s"));
    const range = ["XREVRANGE", "s", "+", "-"];
    assert.deepEqual(await to.call(...range), await from.call(...range));

    const library =
      "#!lua name=l\nredis.register_function('f', function() end)";
    await from.call("FUNCTION", "LOAD", library);
    await to.call(
      "FUNCTION",
      "RESTORE",
      await bytesOf(from, "FUNCTION", "DUMP"),
    );
    assert.equal(await to.call("FCALL", "f", 0), null);

    for (
      const bytes of [
        payload(14, [0], string("v")),
        payload(14, keyMetadata("KMT1", true), [0], string("v")),
        payload(14, keyMetadata("KMT1", false), [0], string("v")),
      ]
    ) {
      const [expected, actual] = await Promise.all(
        [from, to].map((one) => one.send("RESTORE", "k", 0, bytes, "REPLACE")),
      );
      assert.deepEqual(actual.value, expected.value);
    }
  },
);
