/**
 * Atomic slot migrations between real nodes of Redis 8.8 and Valkey 9.1, finished and
 * cancelled: AiKv ends with the same keys as they do, however it reads their streams.
 */

import { strict as assert } from "node:assert";
import { moveSlot, nodeIdOf, TestCluster } from "../_support/cluster.ts";
import {
  assertSameContents,
  caughtUp,
  contentsOf,
  infoField,
  until,
} from "../_support/contents.ts";
import {
  latestBinary,
  type LatestServer,
  latestTest,
} from "../_support/latest.ts";
import { sleep, startServer, type TestServer } from "../_support/mod.ts";
import { follow, Load } from "./_moving.ts";

const options = ["--repl-diskless-sync-delay", "0"];
const DURABLE = ["--appendonly", "yes", "--appendfsync", "always"];
/** Slots of the first of two nodes: those of `{c}`, `{f}` and `{b}`, and some with the load's keys. */
const SLOW = 7365;
const FLUSHED = 3168;
const STEPPED = 3300;
const BUSY = [4000, 7000] as const;
/** A switch that does not wait for a migration is over by then, on a quiet machine. */
const SWITCH_MS = 2500;

function startCluster(kind: LatestServer): Promise<TestCluster> {
  return TestCluster.create(2, {
    binary: latestBinary(kind),
    options: [...options, ...DURABLE],
  });
}

async function call(server: TestServer, ...words: (string | number)[]) {
  using client = await server.connect();
  return await client.call(...words);
}

async function begin(
  kind: LatestServer,
  [source, target]: readonly TestServer[],
  ...range: number[]
): Promise<void> {
  using client = await target.connect();
  if (kind === "redis") {
    await client.call("CLUSTER", "MIGRATION", "IMPORT", ...range);
    return;
  }
  const node = ["NODE", await nodeIdOf(client)];
  await call(
    source,
    "CLUSTER",
    "MIGRATESLOTS",
    "SLOTSRANGE",
    ...range,
    ...node,
  );
}

async function migrate(
  kind: LatestServer,
  cluster: TestCluster,
  nodes: readonly TestServer[],
): Promise<void> {
  await begin(kind, nodes, ...BUSY);
  await until(
    "the slots have moved",
    async () => await cluster.masterOf(BUSY[0]) === nodes[1],
  );
  await cluster.settle();
}

/** Begins a migration that does not finish, and cancels it once keys have arrived. */
async function cancelMigration(
  kind: LatestServer,
  nodes: readonly TestServer[],
  meanwhile: () => Promise<void>,
): Promise<void> {
  const [source, target] = nodes;
  for (let i = 0; i < 20; i++) await call(source, "SET", `{c}${i}`, i);
  const stall = kind === "redis"
    ? ["ASM-FAILPOINT", "migrate-main-channel", "handoff-prep"]
    : ["SLOTMIGRATION", "PREVENT-PAUSE", 1];
  await call(source, "DEBUG", ...stall);
  const changes = async () => {
    using client = await target.connect();
    return Number(await infoField(client, "rdb_changes_since_last_save"));
  };
  const before = await changes();
  await begin(kind, nodes, SLOW, SLOW);
  await until("keys have arrived", async () => await changes() >= before + 20);
  await meanwhile();
  if (kind === "redis") {
    await call(target, "CLUSTER", "MIGRATION", "CANCEL", "ALL");
  } else await call(source, "CLUSTER", "CANCELSLOTMIGRATIONS");
  await until(
    "the target has dropped the keys",
    async () => await call(target, "CLUSTER", "COUNTKEYSINSLOT", SLOW) === 0,
  );
}

async function startReplica(master: TestServer, ...more: string[]) {
  const replica = await startServer({ options: more });
  await call(replica, "REPLICAOF", "127.0.0.1", master.port);
  await awaitReplica(master, replica);
  return replica;
}

async function awaitReplica(master: TestServer, replica: TestServer) {
  using writer = await master.connect();
  using reader = await replica.connect();
  await caughtUp(writer, reader);
  const errors = await infoField(reader, "unexpected_error_replies");
  assert.equal(errors, "0", replica.logs);
}

/** A server that has loaded a copy of another's append-only files. */
async function startOnLog({ directory }: TestServer): Promise<TestServer> {
  const [from, to] = [directory, `${directory}/copy`]
    .map((path) => `${path}/appendonlydir`);
  await Deno.mkdir(to, { recursive: true });
  for await (const { name } of Deno.readDir(from)) {
    await Deno.copyFile(`${from}/${name}`, `${to}/${name}`);
  }
  return await startServer({
    options: ["--appendonly", "yes", "--dir", `${directory}/copy`],
  });
}

for (const kind of ["redis", "valkey"] as const) {
  const contents = (...servers: TestServer[]) =>
    contentsOf(servers, { hasProducers: kind === "redis" });

  latestTest(
    kind,
    `replicas and logs of ${kind} nodes that migrate slots have their keys`,
    async () => {
      await using cluster = await startCluster(kind);
      await using replicas = new AsyncDisposableStack();
      const { nodes, nodes: [source, target] } = cluster;
      const pairs = [
        [source, replicas.use(await startReplica(source))],
        [target, replicas.use(await startReplica(target))],
      ];
      await using load = new Load(kind, nodes);
      await load.progress();
      const lsm = ["--storage-engine", "lsm"];
      pairs.push([source, replicas.use(await startReplica(source, ...lsm))]);
      await migrate(kind, cluster, nodes);
      await load.progress();
      await load.end();
      const assertLogs = async () => {
        for (const node of nodes) {
          await using loaded = await startOnLog(node);
          assertSameContents(await contents(loaded), await contents(node));
        }
      };
      await call(source, "SET", "{b}", "moves key by key");
      await moveSlot(STEPPED, source, target);
      await assertLogs();
      await cancelMigration(kind, nodes, async () => {
        // Both get a snapshot with a part of the slot.
        pairs.push([target, replicas.use(await startReplica(target))]);
        await call(target, "BGREWRITEAOF");
        using client = await target.connect();
        await until(
          "the log is rewritten",
          async () =>
            await infoField(client, "aof_rewrites") === "1" &&
            await infoField(client, "aof_rewrite_in_progress") === "0",
        );
      });
      if (kind === "valkey") {
        await call(source, "SET", "{f}", "flushed");
        await call(source, "CLUSTER", "FLUSHSLOT", FLUSHED);
      }
      for (const [master, replica] of pairs) {
        await awaitReplica(master, replica);
        assertSameContents(await contents(replica), await contents(master));
      }
      await assertLogs();
    },
  );

  latestTest(
    kind,
    `aikv-follow follows a ${kind} cluster through slot migrations`,
    async () => {
      await using cluster = await startCluster(kind);
      await using aikv = await TestCluster.create(1, {
        options: [...options, ...DURABLE],
      });
      const { nodes, nodes: [source] } = cluster;
      const [fresh] = aikv.nodes;
      await call(source, "SET", "{f}", "flushed");
      await using load = new Load(kind, nodes);
      await load.progress();
      const following = follow(source, fresh);
      let switched: ReturnType<typeof follow> | undefined = undefined;
      try {
        await until(
          "it follows",
          async () => await call(fresh, "EXISTS", "{f}") === 1,
        );
        for (const order of [nodes, nodes.toReversed(), nodes]) {
          await migrate(kind, cluster, order);
        }
        await call(source, "SET", "{b}", "moves key by key");
        await moveSlot(STEPPED, source, nodes[1]);
        await load.progress();
        await load.end();
        if (kind === "valkey") {
          await call(source, "CLUSTER", "FLUSHSLOT", FLUSHED);
        }
        await cancelMigration(kind, nodes, async () => {
          switched = follow(source, fresh, "--switch");
          const isWaiting = sleep(SWITCH_MS).then(() => true);
          assert.equal(await Promise.race([switched, isWaiting]), true);
        });
      } finally {
        switched ??= follow(source, fresh, "--switch");
        await Promise.all([following, switched]);
      }
      const { code, text } = await switched;
      assert.equal(code, 0, text);
      assertSameContents(await contents(fresh), await contents(...nodes));
    },
  );
}
