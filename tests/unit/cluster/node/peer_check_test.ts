/** `--multi-raft`, `--node-id` and `--peers`. */

import { strict as assert } from "node:assert";
import { parseCommandLine } from "../../../../src/config/command_line.ts";
import { parsePeers } from "../../../../src/config/peers.ts";
import fc from "../../../_support/fast_check.ts";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../../../_support/simulation/mod.ts";
import { loadText, newConfig } from "../../config/_support.ts";
import { startNode, untilLogged } from "./_nodes.ts";

function configOf(line: string) {
  const { config } = newConfig();
  loadText(config, parseCommandLine(line.split(" ")).options);
  return config.values;
}

const untilPeers = (world: World, node: SimulatedServer, states: string) =>
  world.until(states, async () => await node.info("cluster_peers") === states);

Deno.test("--multi-raft takes a value or none, anywhere on the command line", () => {
  const values = configOf("--multi-raft --node-id n1 --peers n2:1,[::1]:2");
  assert.equal(values.clusterEnabled, true);
  assert.equal(values.clusterAnnounceHumanNodename, "n1");
  assert.deepEqual(parsePeers(values.clusterPeers), [
    { text: "n2:1", host: "n2", port: 1 },
    { text: "[::1]:2", host: "::1", port: 2 },
  ]);
  assert.equal(configOf("--port 1 --multi-raft").clusterEnabled, true);
  assert.equal(configOf("--multi-raft no --port 1").clusterEnabled, false);
});

Deno.test("wrong peers are refused with an example", async () => {
  for (const list of ["n2", "n2:0", "n2:65536", "n2:1,", "::1:2", "a/b:1"]) {
    assert.throws(() => configOf(`--multi-raft --peers ${list}`), /such as n2/);
  }
  assert.throws(() => configOf("--peers n2:1"), /needs --multi-raft/);
  const part = fc.constantFrom(..."n.:,[]19 \n", "::1", "16379");
  await fc.assert(fc.property(fc.array(part), (parts) => {
    for (const { text, host, port } of parsePeers(parts.join("")) ?? []) {
      assert(host !== "" && port >= 1 && port <= 65535 && !/[\s,]/.test(text));
    }
  }));
});

Deno.test("a peer that starts later is waited for, with one warning", () =>
  simulate(async (world) => {
    const peers = "peers n1:16379,n2:16379\n";
    const first = await startNode(world, "n1", `${peers}node-id one`);
    await untilPeers(world, first, "n1:16379=ok,n2:16379=unreachable");
    await world.run(60_000);
    const warnings = first.log.filter((line) => /Peer .* Start it/.test(line));
    assert.equal(warnings.length, 1);
    const second = await startNode(world, "n2", `${peers}node-id two`);
    for (const node of [first, second]) {
      await untilPeers(world, node, "n1:16379=ok,n2:16379=ok");
    }
    await untilLogged(world, first, /Peer n2:16379 is node \w+ \(two\)/);
    await untilLogged(world, first, /This node is named one/);
    assert(!second.log.some((line) => /Peer .* Start it/.test(line)));
  }));

Deno.test("a peer with another secret, another port or no store is named with the remedy", () =>
  simulate(async (world) => {
    await startNode(world, "secret", "cluster-secret another-long-secret");
    const away = await startNode(world, "away");
    away.kill();
    world.network.separate(away.machine, world.store.machine);
    await away.start();
    const list = "secret:16379,secret:6379,away:16379";
    const node = await startNode(world, "n1", `peers ${list}`);
    for (
      const text of [
        /secret:16379 failed the handshake.*same cluster-store .* cluster-secret/,
        /secret:6379 failed the handshake.*its cluster bus port/,
        /away:16379 is not registered in this node's cluster store/,
      ]
    ) await untilLogged(world, node, text);
    const others = "secret:16379=rejected,secret:6379=rejected";
    await untilPeers(world, node, `${others},away:16379=other-store`);
    world.network.heal();
    await untilPeers(world, node, `${others},away:16379=ok`);
  }));

Deno.test("questions of one node to another do not end each other", () =>
  simulate(async (world) => {
    const other = await startNode(world, "other");
    const node = await startNode(world, "n1");
    const clients = [await node.connect(), await node.connect()];
    for (const one of clients) one.post("CLUSTER", "MEET", other.host, 6379);
    for (const one of clients) assert.equal(await one.reply(), "OK");
  }));
