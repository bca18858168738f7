import { strict as assert } from "node:assert";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../../../_support/simulation/mod.ts";
import { SimulatedShard } from "../../../_support/simulation/shard.ts";

const SETTINGS =
  'repl-diskless-sync-delay 0\nrepl-diskless-load swapdb\nsave ""';

/** A shard of three servers, of which one leads and two follow. */
async function startShard(world: World): Promise<SimulatedShard> {
  const names = ["one", "two", "three"];
  const shard = new SimulatedShard(world, names);
  for (const name of names) shard.join(await world.start(name, SETTINGS));
  await world.until(
    "two servers follow",
    async () => await shard.leader?.info("connected_slaves") === "2",
  );
  return shard;
}

/** Writes numbers one after the other until the connection ends; returns the last one acknowledged. */
async function writeNumbers(server: SimulatedServer): Promise<number> {
  const client = await server.connect();
  let number = Number(await client.call("GET", "number"));
  try {
    for (;;) {
      await client.call("SET", "number", number + 1);
      number++;
    }
  } catch {
    return number;
  }
}

Deno.test("a shard whose leaders are killed loses no acknowledged write, and serves within a second", async () => {
  await simulate(async (world) => {
    const shard = await startShard(world);
    for (let round = 0; round < 5; round++) {
      const leader = shard.leader!;
      const writing = writeNumbers(leader);
      await world.run(300 + 100 * round);
      shard.kill(leader);
      const killedMs = world.time.nowMs;
      const acknowledged = await writing;
      assert.ok(acknowledged > 0);
      await world.until("another leads", () => shard.leader !== undefined);
      const number = Number(await shard.leader!.call("GET", "number"));
      const awayMs = world.time.nowMs - killedMs;
      assert.ok(number >= acknowledged, `${number} of ${acknowledged}`);
      assert.ok(awayMs < 1_000, `no service for ${awayMs} ms`);

      // It comes back without any data.
      await leader.start();
      shard.join(leader);
      await world.until(
        "it follows",
        async () => await shard.leader?.info("connected_slaves") === "2",
      );
      await world.run(1_000);
      assert.equal(await leader.digest(), await shard.leader!.digest());
    }
    shard.close();
  });
});
