/** Whole servers that are a shard, in worlds where they are killed and cut off. */

import { strict as assert } from "node:assert";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../_support/simulation/mod.ts";
import { SimulatedShard } from "../_support/simulation/shard.ts";
import { testSeed } from "../_support/random.ts";
import { sampled, scaled } from "../_support/scale.ts";
import { AppendedList } from "./_appended_list.ts";

const SETTINGS =
  'repl-diskless-sync-delay 0\nrepl-diskless-load swapdb\nsave ""';
const NAMES = ["one", "two", "three"];
const CLIENTS = 4;
/** A reading shows the whole list, which costs more and more. */
const READ_SHARE = 0.02;
const FAULTS = sampled(12, 6);
/** Without faults, so long until everything is as it should be. */
const RECOVERY_MS_MAX = 60_000;

/** A client that appends and reads, with whichever server leads, until it is told to end. */
async function use(
  world: World,
  list: AppendedList,
  isOver: () => boolean,
): Promise<void> {
  const pause = () => new Promise<void>((done) => world.after(20, done));
  while (!isOver()) {
    const server = world.random.pick(world.servers);
    if (!server.isAlive) {
      await pause();
      continue;
    }
    const client = await server.connect().catch(() => undefined);
    if (client === undefined) continue;
    // Some do not wait for long, and so find out who leads now.
    world.after(world.random.integer(50, 1_500), () => client.close());
    try {
      while (!isOver()) {
        if (
          await client.call("ROLE").then((role) => Object(role)[0]) !== "master"
        ) break;
        await act(world, client, list);
      }
    } catch {
      // Its connection has ended.
    }
    client.close();
    await pause();
  }
}

async function act(
  world: World,
  client: Awaited<ReturnType<SimulatedServer["connect"]>>,
  list: AppendedList,
): Promise<void> {
  const sentMs = world.time.nowMs;
  if (world.random.chance(READ_SHARE)) {
    await client.call("MULTI");
    await client.call("ROLE");
    await client.call("LRANGE", "list", 0, -1);
    const [role, elements] = await client.call("EXEC") as unknown as [
      unknown[],
      string[],
    ];
    if (role[0] !== "master") return;
    list.noteRead(elements, { sentMs, answeredMs: world.time.nowMs });
    return;
  }
  const element = list.next();
  const length = await client.call("RPUSH", "list", element);
  list.noteAppended(element, {
    sentMs,
    answeredMs: world.time.nowMs,
    length: Number(length),
  });
}

async function disturb(world: World, shard: SimulatedShard): Promise<void> {
  const { random } = world;
  const server = random.pick(world.servers);
  const other = random.pick(world.servers.filter((one) => one !== server));
  await random.pickWeighted<() => Promise<void> | void>([
    // One at a time: with more, the last copy in sync may go.
    [3, async () => {
      const victim = random.chance(0.6) ? shard.leader : server;
      if (victim === undefined || world.servers.some((one) => !one.isAlive)) {
        return;
      }
      if (shard.copiesInSync < 2) {
        shard.heal();
        await world.until(
          "two copies are in sync",
          () => shard.copiesInSync > 1,
        );
      }
      shard.kill(victim);
    }],
    [2, () => shard.separate(server, other)],
    [3, () => shard.leader && shard.isolate(shard.leader)],
    [3, () => shard.heal()],
    [1, () => server.setClockRate(random.pick([0.99, 1, 1.01]))],
  ])();
}

async function restart(world: World, shard: SimulatedShard): Promise<void> {
  for (const server of world.servers) {
    if (server.isAlive) continue;
    await server.start();
    shard.join(server);
  }
}

for (let run = 0; run < scaled(1); run++) {
  Deno.test(`servers of a shard that are killed and cut off answer as one (${run + 1})`, async () => {
    await simulate(async (world) => {
      const shard = new SimulatedShard(world, NAMES);
      for (const name of NAMES) shard.join(await world.start(name, SETTINGS));
      const list = new AppendedList();
      let isOver = false;
      const clients = Array.from(
        { length: CLIENTS },
        () => use(world, list, () => isOver),
      );
      await world.run(1_000);
      for (let fault = 0; fault < FAULTS; fault++) {
        await disturb(world, shard);
        await world.run(world.random.integer(100, 2_000));
        if (world.random.chance(0.5)) await restart(world, shard);
      }
      shard.heal();
      await restart(world, shard);
      await world.until(
        "all copies are in sync",
        () => shard.copiesInSync === NAMES.length,
        RECOVERY_MS_MAX,
      );
      isOver = true;
      await world.run(3_000);
      await Promise.all(clients);
      const final = await shard.leader!.call("LRANGE", "list", 0, -1);
      assert.ok(list.appends > 100, `${list.appends} replies`);
      list.check(final as unknown as string[]);
      const digests = await Promise.all(
        world.servers.map((one) => one.digest()),
      );
      assert.equal(new Set(digests).size, 1);
      shard.close();
    }, testSeed() + run);
  });
}
