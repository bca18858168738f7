/** The script cache, as a client of a forwarding port sees it. */

import { strict as assert } from "node:assert";
import { createHash } from "node:crypto";
import { spanning } from "./_spanning.ts";

spanning(
  "SCRIPT EXISTS finds a script that EVAL has cached, and EVALSHA runs it in every shard",
  async ({ keys, client }) => {
    for (const [at, own] of [[], [keys[1]], keys].entries()) {
      const script = `return ${at}`;
      const digest = createHash("sha1").update(script).digest("hex");
      assert.deepEqual(await client.call("SCRIPT", "EXISTS", digest), [0]);
      await client.call("EVAL", script, own.length, ...own);
      assert.deepEqual(await client.call("SCRIPT", "EXISTS", digest), [1]);
      for (const key of keys) {
        assert.equal(await client.call("EVALSHA", digest, 1, key), at);
      }
    }
  },
);
