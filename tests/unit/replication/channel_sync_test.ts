import { strict as assert } from "node:assert";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../../_support/simulation/mod.ts";
import { Replication } from "../../../src/replication/node/replication.ts";

const MASTER = "repl-diskless-sync-delay 0\n";

/** Follows a master once its connections cost time. */
function follow(
  world: World,
  replica: SimulatedServer,
  master: SimulatedServer,
) {
  world.network.setQuality(master.machine, replica.machine, {
    bytesPerMs: 250,
    pieceBytesMax: 16 * 1024,
    windowBytes: 64 * 1024,
  });
  return replica.call("REPLICAOF", master.host, master.port);
}

/** Whether the last full sync was one by two connections. */
function hasUsedChannel({ log }: SimulatedServer): boolean {
  const isBeginning = (line: string) =>
    /initialize RDB channel|Full resync from master/.test(line);
  return log.findLast(isBeginning)?.includes("RDB channel") ?? false;
}

async function isUp(replica: SimulatedServer): Promise<boolean> {
  return await replica.info("master_link_status") === "up";
}

/** Waits until a replica has everything. */
async function converge(
  world: World,
  master: SimulatedServer,
  replica: SimulatedServer,
): Promise<void> {
  await world.until("the replica is connected", () => isUp(replica));
  const end = await master.info("master_repl_offset");
  await world.until(
    "the replica has caught up",
    async () => Number(await replica.info("slave_repl_offset")) >= Number(end),
  );
  assert.equal(await replica.digest(), await master.digest());
}

/** Writes data that do not become smaller in a snapshot. */
async function fill(
  world: World,
  master: SimulatedServer,
  kilobytes: number,
): Promise<void> {
  for (let key = 0; key < kilobytes; key += 50) {
    await master.call("SET", `old:${key}`, world.random.bytes(50_000));
  }
}

/** Writes all the time, and returns the most that waited for replicas meanwhile. */
async function writeUntilUp(
  world: World,
  master: SimulatedServer,
  replica: SimulatedServer,
): Promise<number> {
  let pendingMax = 0;
  for (let round = 0; !await isUp(replica); round++) {
    assert.ok(round < 1000, "the replica is not connected");
    await master.call("SET", `new:${round % 50}`, "x".repeat(3000));
    const { replicas } = master.server!.get(Replication);
    const pending = replicas.map(({ pendingBytes }) => pendingBytes);
    pendingMax = Math.max(pendingMax, ...pending);
    await world.run(50);
  }
  return pendingMax;
}

Deno.test("changes wait with the replica, not with the master, while it takes a snapshot", async () => {
  const pendingMax = async (isEnabled: string) => {
    return await simulate(async (world) => {
      const master = await world.start("master", MASTER);
      const replica = await world.start(
        "replica",
        `dual-channel-replication-enabled ${isEnabled}`,
      );
      await fill(world, master, 1000);
      await follow(world, replica, master);
      const bytes = await writeUntilUp(world, master, replica);
      await converge(world, master, replica);
      const peak = Number(await replica.info("replicas_repl_buffer_peak"));
      assert.equal(peak > 0, isEnabled === "yes");
      assert.equal(await replica.info("replicas_repl_buffer_size"), "0");
      return bytes;
    });
  };
  const without = await pendingMax("no");
  const withChannel = await pendingMax("yes");
  assert.ok(without > 150_000, `${without} bytes`);
  assert.ok(withChannel < 20_000, `${withChannel} bytes`);
});

Deno.test("either connection may break at any moment", async () => {
  await simulate(async (world) => {
    const { network, random } = world;
    const master = await world.start("master", `${MASTER}repl-timeout 5`);
    const replica = await world.start("replica", "repl-timeout 5");
    await fill(world, master, 200);
    for (let round = 0; round < 20; round++) {
      const load = random.pick(["disabled", "on-empty-db", "swapdb"]);
      await replica.call("CONFIG", "SET", "repl-diskless-load", load);
      await replica.call("SET", "own", round);
      const noticesMs = () => random.pick([0, random.integer(1, 2000), 20_000]);
      world.after(random.integer(0, 1200), () => {
        const all = network.connections(master.machine, replica.machine);
        const broken = random.chance(0.2)
          ? all
          : all.slice(-1 - round % 2, all.length - round % 2);
        for (const one of broken) one.break(noticesMs(), noticesMs());
      });
      await follow(world, replica, master);
      await writeUntilUp(world, master, replica);
      await converge(world, master, replica);
      await replica.call("REPLICAOF", "NO", "ONE");
    }
  });
});

Deno.test("who is promoted in the midst of it has all old data, all new, or none", async () => {
  await simulate(async (world) => {
    const { random } = world;
    const master = await world.start("master", MASTER);
    const replica = await world.start("replica");
    await fill(world, master, 200);
    const outcomes = new Set<number>();
    for (let round = 0; round < 20; round++) {
      const load = random.pick(["disabled", "on-empty-db", "swapdb"]);
      await replica.call("CONFIG", "SET", "repl-diskless-load", load);
      await replica.call("SET", "own", round);
      const possible = [
        await replica.digest(),
        await master.digest(),
        "0".repeat(40),
      ];
      await follow(world, replica, master);
      await world.run(random.integer(0, 1000));
      // While data are loaded, that is refused.
      await world.until(
        "the replica is promoted",
        () =>
          replica.call("REPLICAOF", "NO", "ONE").then(() => true, () => false),
      );
      const outcome = possible.indexOf(await replica.digest());
      assert.ok(outcome >= 0, `the data are neither, with ${load}`);
      outcomes.add(outcome);
      assert.equal(await replica.info("role"), "master");
      assert.notEqual(
        await replica.info("master_replid"),
        await master.info("master_replid"),
      );
      await world.until(
        "the master has noticed",
        async () => await master.info("connected_slaves") === "0",
      );
    }
    assert.ok(outcomes.size > 1);
  });
});

Deno.test("a replica that has no room for changes leaves them to the master", async () => {
  await simulate(async (world) => {
    const master = await world.start("master", MASTER);
    const replica = await world.start(
      "replica",
      "client-output-buffer-limit replica 300kb 0 0",
    );
    await fill(world, master, 1000);
    await follow(world, replica, master);
    world.after(1000, async () => {
      const client = await master.connect();
      for (let key = 0; key < 20; key++) {
        client.post("SET", `much:${key}`, "x".repeat(100_000));
      }
    });
    const pendingMax = await writeUntilUp(world, master, replica);
    assert.ok(pendingMax > 1_000_000);
    await converge(world, master, replica);
    // Two blocks: the limit is looked at before one is added.
    const peak = await replica.info("replicas_repl_buffer_peak");
    assert.equal(peak, String(2 * 256 * 1024));
  });
});

Deno.test("replica-full-sync-buffer-limit bounds the changes that a replica holds", async () => {
  await simulate(async (world) => {
    const master = await world.start("master", MASTER);
    const replica = await world.start(
      "replica",
      "replica-full-sync-buffer-limit 1",
    );
    await fill(world, master, 1000);
    await follow(world, replica, master);
    world.after(1000, async () => {
      (await master.connect()).post("SET", "much", "x".repeat(1_000_000));
    });
    await writeUntilUp(world, master, replica);
    await converge(world, master, replica);
    const peak = await replica.info("replica_full_sync_buffer_peak");
    assert.equal(peak, String(256 * 1024), "one block");
  });
});

Deno.test("a master that has no room for a second connection sends all by the first", async () => {
  await simulate(async (world) => {
    const master = await world.start("master", `${MASTER}maxclients 2`);
    const replica = await world.start("replica");
    await fill(world, master, 100);
    await follow(world, replica, master);
    await converge(world, master, replica);
    assert.ok(!hasUsedChannel(replica));
    assert.equal(await master.info("sync_full"), "1");
  });
});

Deno.test("both connections log in", async () => {
  await simulate(async (world) => {
    const master = await world.start("master", MASTER);
    const user = "copy on >secret +psync +sync +replconf +ping".split(" ");
    await master.call("ACL", "SETUSER", ...user);
    await fill(world, master, 100);
    const replica = await world.start(
      "replica",
      `masteruser copy\nmasterauth secret\nreplicaof ${master.host} ${master.port}`,
    );
    // Whoever has not logged in may not ask.
    await master.call("ACL", "SETUSER", "default", "-replconf", "-psync");
    await converge(world, master, replica);
    assert.ok(hasUsedChannel(replica));
  });
});

Deno.test("a replica of a replica goes on in the database that the stream is in", async () => {
  await simulate(async (world) => {
    const first = await world.start("first", MASTER);
    const second = await world.start(
      "second",
      `${MASTER}replicaof ${first.host} ${first.port}`,
    );
    await converge(world, first, second);
    const client = await first.connect();
    await client.call("SELECT", 3);
    await client.call("SET", "a", 1);
    await converge(world, first, second);
    const third = await world.start(
      "third",
      `replicaof ${second.host} ${second.port}`,
    );
    await converge(world, second, third);
    await client.call("SET", "b", 2);
    await converge(world, first, third);
    assert.ok(hasUsedChannel(third));
  });
});

Deno.test("a master that sends files has no use for a second connection", async () => {
  await simulate(async (world) => {
    const master = await world.start("master", "repl-diskless-sync no");
    await fill(world, master, 100);
    const replica = await world.start(
      "replica",
      `replicaof ${master.host} ${master.port}`,
    );
    await converge(world, master, replica);
    assert.ok(!hasUsedChannel(replica));
  });
});
