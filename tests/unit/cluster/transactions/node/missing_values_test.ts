/** Commands with keys in several shards whose last key has no value. */

import { strict as assert } from "node:assert";
import { spanning } from "./_spanning.ts";

spanning(
  "a key without its value gives the error of one server, and nothing is written",
  async ({ keys: [a, b, c], client }) => {
    for (
      const words of [
        ["MSET", a, "1", b, "2", c],
        ["MSETNX", a, "1", b, "2", c],
        ["JSON.MSET", a, "$", "1", b, "$", "2", c, "$"],
      ]
    ) {
      const error = /wrong number of arguments/;
      await assert.rejects(client.call(...words), error);
      await client.call("MULTI");
      await client.call(...words);
      assert.match(String(await client.call("EXEC")), error);
      const script = "return redis.pcall(unpack(ARGV))";
      await assert.rejects(client.call("EVAL", script, 0, ...words), error);
      assert.equal(await client.call("EXISTS", a, b, c), 0);
    }
  },
);
