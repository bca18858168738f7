/** A full sync discarded writes that no other server had. Rollback copies keep them. */

import { strict as assert } from "node:assert";
import { Replication } from "../../src/replication/node/replication.ts";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../_support/simulation/mod.ts";
import {
  addReplicas,
  startCluster,
  untilLeads,
} from "../unit/cluster/node/_nodes.ts";
import { ENGINES, fill, inSync, startPair } from "../unit/replication/_pair.ts";

const copiesOf = async (server: SimulatedServer) =>
  Number(await server.info("aikv_rollback_copies", "persistence"));
const filesOf = ({ files }: SimulatedServer) =>
  [...files.contents.keys()].filter((path) => path.startsWith("rollback/"));

/** Has a replica follow a master that it may refuse. */
async function orderSync(world: World, master, replica) {
  await world.until(
    "the replica has reached its master",
    async () =>
      /aikv_sync_refused|link_status:up/.test(await replica.call("INFO")),
  );
  await replica.call("REPLICAOF", master.host, master.port);
  await inSync(world, master, replica);
}

/** A master without persistence and with 50 keys, and its replica. */
async function prepare(world: World, settings: string) {
  const { master, replica } = await startPair(
    world,
    settings,
    "repl-backlog-size 16kb",
  );
  const write = async (count: number) => {
    await fill(world, master, "key", count);
    await inSync(world, master, replica);
    return await master.digest();
  };
  const restartEmpty = async () => {
    master.kill();
    await master.start();
    await orderSync(world, master, replica);
    assert.equal(await replica.call("DBSIZE"), 0);
  };
  const fallBehind = async () => {
    await replica.call("SAVE");
    replica.kill();
    for (let i = 0; i < 5; i++) {
      await master.call("SET", "large", "x".repeat(100_000));
    }
    await replica.start();
  };
  return {
    master,
    replica,
    write,
    restartEmpty,
    fallBehind,
    digest: await write(50),
  };
}

/** Opens a copy as the log says, and returns the digest of its data. */
async function open(world: World, replica: SimulatedServer, index = -1) {
  const line = replica.log.filter((each) => each.includes("To open it")).at(
    index,
  );
  const [, directory, flags] = /--dir '\/(.*)'(.*)/.exec(line!)!;
  const reader = await world.start("reader", flags.replaceAll(" --", "\n"));
  reader.kill();
  reader.forget();
  for (const [path, bytes] of replica.files.contents) {
    if (!path.startsWith(`${directory}/`)) continue;
    const name = path.slice(directory.length + 1);
    if (name.includes("/")) reader.files.makeDirectory(name.split("/")[0]);
    reader.files.put(name, bytes);
  }
  await reader.start();
  return await reader.digest();
}

const KINDS = { ...ENGINES, snapshots: "save 3600 1\n" };

for (const [kind, settings] of Object.entries(KINDS)) {
  for (const mode of ["disabled", "swapdb", "flushdb"]) {
    Deno.test(`a master that restarts empty leaves a rollback copy: ${kind}, ${mode}`, () =>
      simulate(async (world) => {
        const { replica, restartEmpty, digest } = await prepare(
          world,
          `${settings}repl-diskless-load ${mode}`,
        );
        await restartEmpty();
        replica.cutPower();
        await replica.start();
        assert.equal(await copiesOf(replica), 1);
        assert.ok(Number(await replica.info("aikv_rollback_bytes")) > 10_000);
        assert.equal(await open(world, replica), digest);
      }));
  }
}

for (const kind of ["memory", "snapshots"]) {
  Deno.test(`data that a failed sync has left only in files are set aside: ${kind}`, () =>
    simulate(async (world) => {
      const { master, replica, restartEmpty, fallBehind, digest } =
        await prepare(world, `${KINDS[kind]}repl-diskless-load flushdb`);
      await master.call(
        "CONFIG",
        "SET",
        "rdb-key-save-delay",
        "100000",
        "rdbcompression",
        "no",
      );
      await fallBehind();
      await world.until("loading", () => replica.server!.state.isLoading);
      assert.equal(await copiesOf(replica), 0);
      await restartEmpty();
      assert.equal(await open(world, replica), digest);
    }));
}

Deno.test("a replica that is merely behind sets nothing aside", () =>
  simulate(async (world) => {
    const { master, replica, fallBehind } = await prepare(
      world,
      ENGINES.memory,
    );
    await fallBehind();
    await inSync(world, master, replica);
    assert.equal(await master.info("sync_full"), "2");
    assert.deepEqual(filesOf(replica), []);
  }));

for (
  const [isBehind, keys, copies] of [
    [true, 60, 0],
    [true, 10, 1],
    [false, 60, 1],
  ]
) {
  Deno.test(`a shard's hint counts only if the offsets agree: ${isBehind}, ${keys} writes against 50`, () =>
    simulate(async (world) => {
      const { replica } = await prepare(world, ENGINES.memory);
      const other = await world.start("other", "repl-diskless-sync-delay 0");
      const { output } = other.server!.get(Replication);
      output.open();
      await fill(world, other, "key", keys);
      replica.server!.get(Replication).directed.follow({
        host: other.host,
        port: other.port,
      }, {
        historyId: output.history.id,
        copy: { leastOffset: 0, isInPlace: false, isBehind },
        onLoaded: () => {},
        onEnd: () => {},
      });
      await inSync(world, other, replica);
      assert.equal(await copiesOf(replica), copies);
    }));
}

Deno.test("only a greater loss pushes a copy out", () =>
  simulate(async (world) => {
    const { replica, restartEmpty, write } = await prepare(
      world,
      `${ENGINES.memory}rollback-max-size 25000`,
    );
    await restartEmpty();
    const first = filesOf(replica);
    for (let round = 0; round < 4; round++) {
      await write(15);
      await restartEmpty();
    }
    assert.equal(await copiesOf(replica), 3);
    assert.ok(first.every((path) => replica.files.stat(path) !== null));
    const digest = await write(80);
    await restartEmpty();
    assert.equal(await copiesOf(replica), 1);
    assert.equal(await open(world, replica), digest);
  }));

for (const [engine, settings] of Object.entries(ENGINES)) {
  Deno.test(`a plain server opens what a cluster's takeover has discarded: ${engine}`, () =>
    simulate(async (world) => {
      const [master] = await startCluster(world, 1, settings);
      await master.call("SET", "first", "1");
      const [replica] = await addReplicas(world, master, 1, settings);
      replica.kill();
      await fill(world, master, "key");
      const digest = await master.digest();
      master.kill();
      await replica.start();
      await world.run(2000);
      await replica.call("CLUSTER", "FAILOVER", "TAKEOVER");
      await untilLeads(world, replica);
      await master.start();
      await inSync(world, replica, master);
      assert.equal(await master.call("DBSIZE"), 1);
      assert.equal(await open(world, master), digest);
      assert.equal(await world.servers.at(-1)!.call("GET", "first"), "1");
      assert.equal(await copiesOf(replica), 0);
    }));
}

const OBSTACLES = {
  "no persistence": ["", () => {}],
  "rollback-max-size": [`${ENGINES.lsm}rollback-max-size 1000`, () => {}],
  "a small disk": [ENGINES.memory, ({ files }) => files.roomBytes = 20_000],
  "a disk error": [
    ENGINES.lsm,
    ({ files }) => files.failures.set("link", "EIO"),
  ],
  "rollback-timeout": [
    `${ENGINES.memory}rollback-timeout 1`,
    ({ files }, world) =>
      files.delay = () => new Promise((resolve) => world.after(1500, resolve)),
  ],
};

for (const [name, [settings, obstruct]] of Object.entries(OBSTACLES)) {
  Deno.test(`the sync continues without a copy: ${name}`, () =>
    simulate(async (world) => {
      const { replica, restartEmpty } = await prepare(world, settings);
      obstruct(replica, world);
      await restartEmpty();
      assert.deepEqual(filesOf(replica), []);
      assert.equal(
        replica.log.some((line) => line.includes("without a rollback copy")),
        settings !== "",
      );
    }));
}

const LIMITS = {
  "its age": (replica) =>
    replica.call("CONFIG", "SET", "rollback-max-age", "1"),
  "lsm-max-disk": (replica) =>
    replica.call("CONFIG", "SET", "lsm-max-disk", "10000"),
  "a disk that fills up": ({ files }) => files.roomBytes = 5000,
};

for (const [name, tighten] of Object.entries(LIMITS)) {
  Deno.test(`a copy is deleted for ${name}`, () =>
    simulate(async (world) => {
      const { replica, restartEmpty } = await prepare(
        world,
        `${ENGINES.lsm}lsm-max-disk 20000`,
      );
      await restartEmpty();
      replica.advance(30 * 86_400_000);
      await world.run(2500);
      assert.equal(await copiesOf(replica), 1);
      await tighten(replica);
      await world.run(2500);
      assert.equal(await copiesOf(replica), 0);
      assert.deepEqual(replica.files.readDirectory("rollback"), []);
    }));
}

for (const [engine, settings] of Object.entries(ENGINES)) {
  Deno.test(`a power cut during the sync loses no copy: ${engine}`, async () => {
    for (let operations = 5; operations < 120; operations += 17) {
      await simulate(async (world) => {
        const { master, replica, digest } = await prepare(world, settings);
        master.kill();
        await master.start();
        await world.run(1500);
        await replica.call("REPLICAOF", master.host, master.port);
        replica.cutPowerAfter(operations);
        await world.run(2500);
        replica.cutPower();
        await replica.start();
        await orderSync(world, master, replica);
        assert.equal(await open(world, replica), digest);
        assert.equal(
          replica.files.readDirectory("rollback").length,
          2 * await copiesOf(replica),
        );
      });
    }
  });
}
