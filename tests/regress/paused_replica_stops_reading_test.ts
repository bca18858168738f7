/** A replica that was paused between two slices of its master's stream read no more of it. */

import { strict as assert } from "node:assert";
import { simulate } from "../_support/simulation/mod.ts";

Deno.test("a replica that is paused between two slices keeps receiving", async () => {
  await simulate(async (world) => {
    const master = await world.start("master", "repl-diskless-sync-delay 0");
    const replica = await world.start(
      "replica",
      `replicaof ${master.host} ${master.port}`,
    );
    const reaches = (field) =>
      world.until(
        `${field} is the master's offset`,
        async () =>
          await replica.info(field) === await master.info("master_repl_offset"),
      );
    await world.until(
      "the replica follows",
      async () => await replica.info("master_link_status") === "up",
    );
    await master.call("SET", "first", "1");
    await reaches("slave_repl_offset");

    // The next write uses up its slice, and the following slice begins after the pause.
    const { server } = replica;
    const { clock, afterWaitingEvents } = server;
    const { monotonicMs } = clock;
    let spentMs = 0;
    clock.monotonicMs = () => monotonicMs.call(clock) + (spentMs += 3);
    const slices = [];
    server.afterWaitingEvents = (slice) => slices.push(slice);
    await master.call("SET", "second", "2");
    await world.until("a slice waits", () => slices.length > 0);
    server.afterWaitingEvents = afterWaitingEvents;
    clock.monotonicMs = () => monotonicMs.call(clock) + spentMs;
    await replica.call("CLIENT", "PAUSE", "100000", "WRITE");
    for (const slice of slices) afterWaitingEvents(slice);

    await master.call("SET", "third", "3");
    await reaches("slave_read_repl_offset");
    assert.equal(await replica.info("master_total_sync_attempts"), "1");
    assert.equal(await replica.call("GET", "third"), null);
    await replica.call("CLIENT", "UNPAUSE");
    await reaches("slave_repl_offset");
    assert.equal(await replica.call("GET", "third"), "3");
  });
});
