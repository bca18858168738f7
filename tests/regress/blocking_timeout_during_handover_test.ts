import { strict as assert } from "node:assert";
import { simulate } from "../_support/simulation/mod.ts";
import { slotOfKey } from "../_support/slots.ts";
import { ForwardingCluster } from "../unit/cluster/forwarding/node/_cluster.ts";

const COMMANDS = [
  "BLPOP KEY 1",
  "BLMOVE KEY KEY LEFT LEFT 1",
  "BZMPOP 1 1 KEY MIN",
  "XREADGROUP GROUP block streams BLOCK 1000 STREAMS KEY:stream >",
];

Deno.test("a blocking command's timeout runs while its slot is held", async () => {
  await simulate(async (world) => {
    const cluster = await ForwardingCluster.start(world, 2);
    const key = cluster.key(1);
    const owner = cluster.servers[1];
    const stream = `${key}:stream`;
    await owner.call("XGROUP", "CREATE", stream, "block", "$", "MKSTREAM");
    for (const server of cluster.servers) {
      for (const command of COMMANDS) {
        const client = await server.connect();
        const { holds } = owner.server!.cluster!.routing;
        const release = holds.hold([slotOfKey(key)]);
        const startMs = world.time.nowMs;
        client.post(...command.replaceAll("KEY", key).split(" "));
        await world.run(600);
        release();
        assert.equal(await client.reply(), null);
        const waitedMs = world.time.nowMs - startMs;
        assert(waitedMs > 999 && waitedMs < 1100, `${command}: ${waitedMs} ms`);
      }
    }
  });
});
