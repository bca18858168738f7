/** A selector with a pattern that ends in `)` was read back with its other rules in the root. */

import assert from "node:assert/strict";
import { simulate } from "../_support/simulation/mod.ts";
import { startServer } from "../_support/mod.ts";
import { ForwardingCluster } from "../unit/cluster/forwarding/node/_cluster.ts";

const USER = [
  ...["ACL", "SETUSER", "u", "on", "nopass", "+set"],
  `(~f(x) ~a ~b ~c "~it's" +get)`,
];

Deno.test("a selector with a parenthesis grants the same in every shard", async () => {
  await simulate(async (world) => {
    const { servers } = await ForwardingCluster.start(world, 3);
    await servers[0].call(...USER);
    for (const server of servers) {
      const client = await server.connect();
      await client.call("AUTH", "u", "any");
      for (const key of ["a", "b", "c", "f(x)", "it's"]) {
        assert.equal(await client.call("GET", key), null);
        await assert.rejects(client.call("SET", key, 1), /NOPERM/);
      }
    }
  });
});

Deno.test("a selector with a parenthesis survives CONFIG REWRITE", async () => {
  await using first = await startServer({ config: "" });
  using before = await first.connect();
  await before.call(...USER);
  await before.call("CONFIG", "REWRITE");
  await using second = await startServer({
    config: await Deno.readTextFile(`${first.directory}/redis.conf`),
  });
  using after = await second.connect();
  assert.deepEqual(
    await after.call("ACL", "GETUSER", "u"),
    await before.call("ACL", "GETUSER", "u"),
  );
});
