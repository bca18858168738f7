import { strict as assert } from "node:assert";
import { simulate } from "../../_support/simulation/mod.ts";

Deno.test("the link to the master belongs to no user", async () => {
  await simulate(async (world) => {
    const master = await world.start("master", "repl-diskless-sync-delay 0");
    const replica = await world.start(
      "replica",
      `replicaof ${master.host} ${master.port}`,
    );
    await world.until(
      "the replica follows",
      async () => await replica.info("master_link_status") === "up",
    );
    const links = () => replica.call("CLIENT", "LIST", "TYPE", "master");
    const before = String(await links());
    assert.match(before, / flags=M .* user=\(superuser\) /);
    await replica.call("CLIENT", "KILL", "USER", "default");
    const idOf = (text: string) => /^id=\d+/.exec(text)?.[0];
    assert.equal(idOf(String(await links())), idOf(before));
  });
});

Deno.test("a full sync waits for a script that goes on", async () => {
  await simulate(async (world) => {
    const master = await world.start("master", "repl-diskless-sync-delay 0");
    for (const load of ["disabled", "swapdb"]) {
      const replica = await world.start(
        `replica-${load}`,
        `replicaof ${master.host} ${master.port}\nrepl-diskless-load ${load}\nbusy-reply-threshold 1`,
      );
      const isUp = async () =>
        await replica.info("master_link_status") === "up";
      await world.until("the replica follows", isUp);
      const client = await replica.connect();
      const script = client.call("EVAL", "while true do end", 0);
      const ended = script.then(() => "done", (error) => String(error));
      await world.until(
        "the script is busy",
        () => replica.call("PING").then(() => false, () => true),
      );
      await master.call("DEBUG", "CHANGE-REPL-ID");
      await master.call("CLIENT", "KILL", "TYPE", "replica");
      await master.call("SET", "key", load);
      const isComing = () =>
        replica.log.filter((line) =>
          line.includes("receiving a snapshot of unknown size")
        )
          .length === 2;
      await world.until("a snapshot comes", isComing);
      await world.run(20);
      await assert.rejects(async () => await replica.call("PING"), /BUSY/);
      await replica.call("SCRIPT", "KILL");
      assert.match(await ended, /Script killed by user/);
      await world.until("the replica follows again", isUp);
      assert.equal(await replica.call("GET", "key"), load);
    }
  });
});

Deno.test("the master's stream waits for a slow script, also one that cannot be rolled back", async () => {
  await simulate(async (world) => {
    const master = await world.start("master", "repl-diskless-sync-delay 0");
    const replica = await world.start(
      "replica",
      `replicaof ${master.host} ${master.port}\nlua-transactional no\nbusy-reply-threshold 1`,
    );
    await world.until(
      "the replica follows",
      async () => await replica.info("master_link_status") === "up",
    );
    const client = await replica.connect();
    const script = "while not redis.call('GET', 'key') do end return 'seen'";
    const ended = client.call("EVAL", script, 0).catch(String);
    await world.until(
      "the script is busy",
      () => replica.call("PING").then(() => false, () => true),
    );
    await master.call("SET", "key", "value");
    await world.run(20);
    await replica.call("SCRIPT", "KILL");
    assert.match(String(await ended), /Script killed by user/);
    await world.until(
      "the write arrives",
      async () => await replica.call("GET", "key") === "value",
    );
  });
});
