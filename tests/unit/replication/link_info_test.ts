/** What a replica reports of its link, and the options of Redis 8 and Valkey for it. */

import { strict as assert } from "node:assert";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../../_support/simulation/mod.ts";

const MASTER = "repl-diskless-sync-delay 0\n";

function untilLink(world: World, replica: SimulatedServer, status: string) {
  return world.until(
    `the link is ${status}`,
    async () => await replica.info("master_link_status") === status,
  );
}

Deno.test("INFO counts a replica's attempts to connect, and the time without a link", async () => {
  await simulate(async (world) => {
    const master = await world.start("master", MASTER);
    const replica = await world.start("replica", 'save ""');
    const figure = async (name: string) => Number(await replica.info(name));
    await master.call("CONFIG", "SET", "rdbcompression", "no");
    await master.call("SET", "key", "x".repeat(50_000));
    await replica.call("REPLICAOF", master.host, master.port);
    await untilLink(world, replica, "up");
    assert(await figure("total_net_repl_input_bytes") > 50_000, "the snapshot");
    await world.run(3100);
    assert.equal(await figure("master_link_up_since_seconds"), 3);
    assert.equal(await figure("master_total_sync_attempts"), 1);
    assert.equal(await figure("total_disconnect_time_sec"), 0);

    await master.call("SAVE");
    master.kill();
    await untilLink(world, replica, "down");
    await world.run(5100);
    assert.equal(await replica.info("master_link_up_since_seconds"), undefined);
    assert.equal(await figure("total_disconnect_time_sec"), 5);
    await master.start();
    await untilLink(world, replica, "up");
    const attempts = await figure("master_current_sync_attempts");
    assert(attempts > 1);
    assert.equal(await figure("master_total_sync_attempts"), attempts + 1);
    const downSeconds = await figure("total_disconnect_time_sec");
    assert(downSeconds >= 5);
    await world.run(10_000);
    assert.equal(await figure("total_disconnect_time_sec"), downSeconds);
  });
});

for (const word of ["flushdb", "flush-before-load"]) {
  Deno.test(`repl-diskless-load ${word} replaces the old data without a file`, async () => {
    await simulate(async (world) => {
      const master = await world.start("master", MASTER);
      const replica = await world.start(
        "replica",
        `repl-diskless-load ${word}`,
      );
      await master.call("SET", "new", 1);
      await replica.call("SET", "old", 1);
      await replica.call("REPLICAOF", master.host, master.port);
      await untilLink(world, replica, "up");
      assert.equal(await replica.digest(), await master.digest());
      assert.match(replica.log.join("\n"), /receiving .* to parser/);
    });
  });
}

for (const isHidden of [false, true]) {
  Deno.test(`a replica's errors ${isHidden ? "hide" : "show"} user data as hide-user-data-from-log says`, async () => {
    await simulate(async (world) => {
      const master = await world.start(
        "master",
        `${MASTER}enable-debug-command yes`,
      );
      const replica = await world.start(
        "replica",
        `hide-user-data-from-log ${isHidden ? "yes" : "no"}`,
      );
      await replica.call("REPLICAOF", master.host, master.port);
      await untilLink(world, replica, "up");
      await master.call("SET", "secret", "text");
      await master.call("WAIT", 1, 0);
      await master.call("DEBUG", "REPLICATE", "EXPIRE", "secret", 1, "secret");
      const log = () => replica.log.join("\n");
      await world.until("it is logged", () => log().includes("CRITICAL"));
      assert.equal(log().includes("secret"), !isHidden, log());
    });
  });
}
