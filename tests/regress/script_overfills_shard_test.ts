/** A script's first write in one shard exempted it from `maxmemory` in all others. */

import { strict as assert } from "node:assert";
import { spanning } from "../unit/cluster/transactions/node/_spanning.ts";

/** The shebang, the first write, and whether one full Redis would run the script. */
const SCRIPTS = [
  ["", "INCR", false],
  ["", "DEL", true],
  ["#!lua\n", "INCR", false],
  ["#!lua\n", "DEL", false],
  ["#!lua flags=allow-oom\n", "INCR", true],
];

spanning(
  "a full shard takes a script's write only if one full server would",
  async ({ servers, keys: [roomy, , full], client }) => {
    await servers[2].call("CONFIG", "SET", "maxmemory", "1");
    for (const [shebang, first, isRun] of SCRIPTS) {
      await client.call("SET", roomy, 5);
      const script = `${shebang}redis.call('${first}', KEYS[1])
        redis.call('DEL', KEYS[2])
        return redis.call('SET', KEYS[2], 1)`;
      const reply = client.call("EVAL", script, 2, roomy, full);
      if (isRun) assert.equal(await reply, "OK");
      else {
        await assert.rejects(reply, /OOM/, script);
        assert.equal(await client.call("GET", roomy), "5");
      }
      assert.equal(await client.call("DEL", full), isRun ? 1 : 0);
    }
  },
);
