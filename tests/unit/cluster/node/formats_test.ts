/** Nodes of different releases. The test plays another release by writing to the store. */

import { strict as assert } from "node:assert";
import { AIKV_VERSION } from "../../../../src/base/version.ts";
import { Wire } from "../../../../src/cluster/bus/wire.ts";
import {
  commonFormats,
  FORMATS,
  formatsText,
  newerFormatOf,
  parseFormats,
} from "../../../../src/cluster/topology/formats.ts";
import { unreadiness } from "../../../../src/admin/prometheus/health.ts";
import { Actor } from "../../../_support/simulation/time.ts";
import fc from "../../../_support/fast_check.ts";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../../../_support/simulation/mod.ts";
import {
  addReplicas,
  nodeIdOf,
  startCluster,
  startNode,
  untilLeads,
} from "./_nodes.ts";

const OWN = formatsText(FORMATS);
const OF_0_6 = {
  release: "0.6.0",
  formats: OWN.replace("transactions=4", "transactions=3"),
};

function put(world: World, key: string, value: string | null): void {
  world.store.database.commit({ conditions: [], changes: [{ key, value }] });
}

function entriesUnder(world: World, prefix: string) {
  return [...world.store.database.table.read(prefix).entries.values()];
}

/** Changes members of a JSON entry, and returns a function that undoes it. */
function edit(world: World, key: string, members: object): () => void {
  const [{ value }] = entriesUnder(world, key);
  put(world, key, JSON.stringify({ ...JSON.parse(value), ...members }));
  return () => put(world, key, value);
}

function documentKey(world: World): string {
  return entriesUnder(world, "cluster/")
    .find(({ value }) => value.includes("shards"))!.key;
}

const recordKey = async (node: SimulatedServer) =>
  `shard/${await node.call("CLUSTER", "MYSHARDID")}`;

/** Answers handshakes at a stopped node's address with version 2 of the bus. */
function listenAsNewerBus(world: World, { machine }: SimulatedServer): void {
  world.network.of(machine, new Actor()).listen(
    { kind: "tcp", host: "0.0.0.0", port: 16379, backlog: 0 },
    {
      onStream: async (stream) => {
        const wire = new Wire(stream);
        await wire.receive();
        wire.send("NUMBER", "2", "0");
      },
      keepAlive: () => true,
      onFailure: assert.fail,
      onRefused: assert.fail,
    },
  );
}

/** Asserts that commands for data and for changes fail at once, with the reason. */
async function assertRefuses(
  world: World,
  node: SimulatedServer,
  reason: RegExp,
): Promise<void> {
  await world.run(1000);
  const startMs = world.time.nowMs;
  for (
    const command of [
      "GET a",
      "SET b 1",
      "FLUSHALL",
      "CLUSTER BUMPEPOCH",
      "CLUSTER DELSLOTS 1",
      "CLUSTER RESET",
      `CLUSTER MEET ${node.host} 6379`,
    ]
  ) await assert.rejects(node.call(...command.split(" ")), reason, command);
  assert(world.time.nowMs - startMs < 1000, "commands waited in virtual time");
  assert.equal(await node.call("PING"), "PONG");
  assert.equal(await node.info("cluster_state"), "fail");
  assert.match(String(await node.call("INFO", "cluster")), reason);
  assert(node.log.some((line) => reason.test(line)));
  assert(!node.log.some((line) => /corrupt|invalid/.test(line)));
}

Deno.test("nodes publish their name, release and formats", async () => {
  await simulate(async (world) => {
    const name = "cluster-announce-human-nodename";
    const [first, second] = await startCluster(world, 2);
    await second.call("CONFIG", "SET", name, "two");
    await world.run(1000);
    const members = await first.call("CLUSTER", "MEMBERS") as unknown[][];
    const id = await nodeIdOf(second);
    assert.equal(members.length, 2);
    assert.deepEqual(members.find((one) => one[1] === id), [
      ...["id", id, "name", "two", "endpoint", second.host, "port", 6379],
      ...["release", AIKV_VERSION, "formats", OWN, "preferred", 0],
    ]);
    assert.equal(await second.info("cluster_node_name"), "two");
    assert.equal(await first.info("cluster_node_formats"), OWN);
    assert.equal(await first.info("cluster_formats"), OWN);
  });
});

/** Has a running node publish the facts of an earlier release. */
async function playOutdated(world: World, node: SimulatedServer) {
  const key = `node/${await nodeIdOf(node)}`;
  // It would publish its own facts again.
  node.server!.cluster!.tracker.mirror.swap = () => new Promise(() => {});
  edit(world, key, OF_0_6);
  await world.run(2000);
}

Deno.test("an outdated node is refused, named in both logs, and taken back with its keys when it is upgraded", async () => {
  await simulate(async (world) => {
    const settings = "cluster-forward yes\nappendonly yes";
    const [node, old] = await startCluster(world, 2, settings);
    await node.call("MSET", "a", 1, "b", 2);
    await playOutdated(world, old);
    await world.run(20_000);
    assert.deepEqual(await node.call("CLUSTER", "LINKS"), []);
    const warnings = node.log.filter((line) => /runs AiKv 0.6.0/.test(line));
    assert.equal(warnings.length, 1);
    assert.match(warnings[0], /refused. Stop it, and start it with this/);
    assert.match(old.log.join(), /UPGRADE_THIS_NODE/);
    assert.equal(await node.info("cluster_formats"), OF_0_6.formats);

    old.kill();
    await old.start();
    await world.run(1000);
    assert.deepEqual(await node.call("MGET", "a", "b"), ["1", "2"]);
    assert.equal(await node.info("cluster_formats"), OWN);
  });
});

Deno.test("a node starts beside an outdated one only when that has stopped", async () => {
  await simulate(async (world) => {
    const settings = "cluster-forward yes\nappendonly yes";
    const [node, old] = await startCluster(world, 2, settings);
    await node.call("MSET", "a", 1, "b", 2);
    await playOutdated(world, old);
    node.kill();
    const stored = entriesUnder(world, "node/");
    await assert.rejects(node.start());
    assert.match(node.log.join(), /0.6.0.*Stop all nodes/);
    assert.deepEqual(entriesUnder(world, "node/"), stored);

    old.kill();
    for (const one of [node, old]) await one.start();
    await world.run(1000);
    assert.deepEqual(await node.call("MGET", "a", "b"), ["1", "2"]);
  });
});

Deno.test("CLUSTER MEET refuses an outdated node", async () => {
  await simulate(async (world) => {
    const [old] = await startCluster(world, 1);
    await playOutdated(world, old);
    const node = await startNode(world, "new");
    await assert.rejects(
      node.call("CLUSTER", "MEET", old.host, 6379),
      /runs AiKv 0.6.0.*Upgrade its cluster first/,
    );
    assert.equal(await old.info("cluster_known_nodes"), "1");
  });
});

const NEWER: Record<
  string,
  (world: World, record: string) => () => void
> = {
  "cluster configuration has format 3": (world) =>
    edit(world, documentKey(world), { format: 3 }),
  "shard record has format 2": (world, record) =>
    edit(world, record, { format: 2 }),
  "slot journal has format 2": (world, record) => {
    edit(world, record, { journal: '{"format":2}' });
    // The node is elected again meanwhile, which keeps the journal.
    return () => edit(world, record, { journal: undefined, version: 100 });
  },
  "cluster store has format 2": (world) => {
    put(world, "store-format", "2");
    return () => put(world, "store-format", null);
  },
};

for (const [text, write] of Object.entries(NEWER)) {
  Deno.test(`a node answers with an error while the ${text}`, async () => {
    await simulate(async (world) => {
      const reason = new RegExp(`${text}, but .* Upgrade this node`);
      const [node] = await startCluster(world, 1, "appendonly yes");
      await node.call("SET", "a", "kept");
      const blocked = await node.connect();
      blocked.post("BLPOP", "list", 0);
      await world.run(2000);
      const undo = write(world, await recordKey(node));
      const written = entriesUnder(world, "cluster/");
      assert.match(String(await blocked.reply()), reason);
      await assertRefuses(world, node, reason);

      node.kill();
      await node.start();
      await assertRefuses(world, node, reason);
      assert.deepEqual(entriesUnder(world, "cluster/"), written);

      undo();
      await world.run(3000);
      assert.equal(await node.call("GET", "a"), "kept");
      assert.equal(await node.info("cluster_state"), "ok");
    });
  });
}

Deno.test("forwarding nodes and replicas refuse commands, too", async () => {
  await simulate(async (world) => {
    const setting = "cluster-forward yes";
    const [first, second] = await startCluster(world, 2, setting);
    const [replica] = await addReplicas(world, first, 1, setting);
    edit(world, documentKey(world), { format: 3 });
    for (const node of [first, second, replica]) {
      await assertRefuses(world, node, /configuration has format 3/);
    }
  });
});

Deno.test("a master that meets a newer format hands over to a replica that reads it", async () => {
  await simulate(async (world) => {
    const [master] = await startCluster(world, 1);
    const [replica] = await addReplicas(world, master, 1);
    await master.call("SET", "a", "kept");
    // The replica plays the next release, to which the format is no problem.
    replica.server!.cluster!.health.noteEntries = () => {};
    put(world, "store-format", "2");
    await untilLeads(world, replica);
    assert.equal(await replica.call("GET", "a"), "kept");
    assert.equal(await replica.call("SET", "a", "next"), "OK");
    await assertRefuses(world, master, /store has format 2/);
    assert.match(String(unreadiness(master.server!)), /store has format 2/);
  });
});

Deno.test("a node cannot meet a cluster of a newer format, and is not disturbed by it", async () => {
  await simulate(async (world) => {
    const [newer] = await startCluster(world, 1);
    edit(world, documentKey(world), { format: 3 });
    const node = await startNode(world, "old");
    await assert.rejects(
      node.call("CLUSTER", "MEET", newer.host, 6379),
      /configuration has format 3/,
    );
    await node.call("CLUSTER", "ADDSLOTSRANGE", 0, 16383);
    await untilLeads(world, node);
    assert.equal(await node.call("SET", "a", 1), "OK");
  });
});

Deno.test("a change of a corrupt document fails at once", async () => {
  await simulate(async (world) => {
    const [node] = await startCluster(world, 1);
    put(world, documentKey(world), "{");
    await world.run(1000);
    await assert.rejects(node.call("CLUSTER", "BUMPEPOCH"), /or corrupt/);
    await assert.rejects(node.call("CLUSTER", "RESET"), /or corrupt/);
  });
});

Deno.test("CLUSTER MEET says that a node speaks only a newer bus protocol", async () => {
  await simulate(async (world) => {
    const [node, other] = await startCluster(world, 2);
    other.kill();
    listenAsNewerBus(world, other);
    const reason = /cluster bus protocol has format 2, but .* Upgrade this/;
    await assert.rejects(
      node.call("CLUSTER", "MEET", other.host, 6379),
      reason,
    );
    await world.run(20_000);
    const warnings = node.log.filter((line) => /Cannot connect to/.test(line));
    assert.equal(warnings.length, 1);
    assert.match(warnings[0], reason);
  });
});

Deno.test("any published text is read as formats, and none in common is beyond the own", async () => {
  const part = fc.constantFrom("record", "bus", "=", ",", "0", "7", "-", "x");
  const texts = fc.array(part).map((parts) => parts.join(""));
  await fc.assert(
    fc.property(fc.oneof(texts, fc.string(), fc.json()), (text) => {
      const formats = parseFormats(text);
      assert.deepEqual(parseFormats(formatsText(formats)), formats);
      for (const [name, version] of Object.entries(commonFormats([text]))) {
        assert(version >= 0 && version <= parseFormats(OWN)[name]);
      }
      assert.equal(newerFormatOf("record", text), undefined);
    }),
  );
});
