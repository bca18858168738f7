/** A simulated cluster of three shards with direct ports, to which nodes can be added. */

import { simulate } from "../../../_support/simulation/mod.ts";
import { ForwardingCluster } from "../forwarding/node/_cluster.ts";
import { startNode, untilAgreed } from "../node/_nodes.ts";

export const DIRECT_PORT = 7000;

export function inCluster(name: string, run, more = "") {
  Deno.test(name, async () => {
    await simulate(async (world) => {
      const settings = `cluster-direct-port-offset ${
        DIRECT_PORT - 6379
      }\n${more}`;
      const cluster = await ForwardingCluster.start(world, 3, settings);
      const { servers } = cluster;
      /** Starts a node without slots, and has it join. */
      const join = async (name = "added") => {
        const node = await startNode(
          world,
          name,
          `cluster-forward yes\n${settings}`,
        );
        await node.call("CLUSTER", "MEET", servers[0].host, 6379);
        await world.until(
          "the node has joined",
          () => node.server.cluster.view.nodes.size > 3,
        );
        await world.run(500);
        return node;
      };
      /** Resolves when a node has imported the slots. */
      const give = async (node, first, last) => {
        await node.call("CLUSTER", "MIGRATION", "IMPORT", first, last);
        await world.until("the slots have moved", () => {
          const { view } = node.server.cluster;
          return view.ownerOf(first) === view.myShard &&
            view.ownerOf(last) === view.myShard;
        });
      };
      await untilAgreed(world, servers);
      await run({ world, cluster, servers, join, give });
    });
  });
}

/** Runs commands on a new connection, and gives the last reply; an error is its text. */
export async function ask(node, lines: string[], port = undefined) {
  const client = await node.connect(port);
  let reply;
  for (const line of lines) {
    client.post(...line.split(" "));
    reply = await client.reply();
  }
  client.close();
  return reply instanceof Error ? `-${reply.message}` : reply;
}

export const library = (name, result, padding = "") =>
  `#!lua name=${name}\nredis.register_function('${name}', function() return ${result} end) --${padding}`;

/** Kills nodes, calls `meanwhile`, starts them, and lets the cluster settle. */
export async function restart(world, nodes, meanwhile = () => {}) {
  for (const node of nodes) node.kill();
  meanwhile();
  for (const node of nodes) await node.start();
  const running = world.servers.filter(({ isAlive }) => isAlive);
  await world.run(2000);
  if (running.length === world.servers.length) {
    await untilAgreed(world, running);
  }
}

export function putText(node, path, text) {
  node.files.put(path, new TextEncoder().encode(text));
}

export function addSetting(node, line) {
  const text = new TextDecoder().decode(node.files.readFile("/redis.conf"));
  putText(node, "/redis.conf", `${text}\n${line}\n`);
}

export const FILE = "/users.acl";

export async function useAclFiles(world, servers, text = "") {
  for (const node of servers) {
    putText(node, FILE, text);
    addSetting(node, `aclfile ${FILE}`);
  }
  await restart(world, servers);
}

/** What the nodes report as `cluster_catalog_problem`. */
export async function problemsOf(nodes) {
  let text = "";
  for (const node of nodes) text += await node.call("INFO", "cluster");
  return text.match(/(?<=cluster_catalog_problem:).*/g)?.join("\n") ?? "";
}
