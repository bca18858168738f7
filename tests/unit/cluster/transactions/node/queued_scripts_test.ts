/** EVAL and EVALSHA in transactions that one other shard runs. */

import { strict as assert } from "node:assert";
import { createHash } from "node:crypto";
import { spanning } from "./_spanning.ts";

const SCRIPT = "return redis.call('INCR', KEYS[1])";
const DIGEST = createHash("sha1").update(SCRIPT).digest("hex");

async function exec(client, ...commands: unknown[][]) {
  await client.call("MULTI");
  for (const command of commands) await client.call(...command);
  return await client.call("EXEC");
}

spanning(
  "EVALSHA in a transaction finds a script that EVAL ran in another shard",
  async ({ cluster, client }) => {
    await client.call("EVAL", SCRIPT, 1, cluster.key(0));
    const call = ["EVALSHA", DIGEST, 1, cluster.key(1)];
    assert.deepEqual(await exec(client, call, call), [1, 2]);
  },
);

spanning(
  "EVALSHA finds a script that a transaction ran in another shard",
  async ({ cluster, client }) => {
    await exec(client, ["EVAL", SCRIPT, 1, cluster.key(1)]);
    assert.equal(await client.call("EVALSHA", DIGEST, 1, cluster.key(0)), 1);
    assert.equal(await client.call("EVALSHA", DIGEST, 1, cluster.key(2)), 1);
  },
);

spanning(
  "a user who may not run EVAL runs loaded scripts in a transaction",
  async ({ cluster, client }) => {
    await client.call("SCRIPT", "LOAD", SCRIPT);
    const rules = ["on", "nopass", "~*", "+@all", "-eval"];
    await client.call("ACL", "SETUSER", "some", ...rules);
    await client.call("AUTH", "some", "any");
    const call = ["EVALSHA", DIGEST, 1, cluster.key(1)];
    assert.deepEqual(await exec(client, call), [1]);
  },
);

spanning(
  "a script that uses several shards ends when it outgrows the budget",
  async ({ cluster, client }) => {
    await client.call("CONFIG", "SET", "maxmemory", "16mb");
    const keys = [cluster.key(0), cluster.key(1)];
    const script = `for _, key in ipairs(KEYS) do redis.call('INCR', key) end
      return #string.rep('x', 1e8):upper()`;
    await assert.rejects(
      client.call("EVAL", script, 2, ...keys),
      /not enough memory/,
    );
    assert.equal(await client.call("EXISTS", ...keys), 0);
  },
);
