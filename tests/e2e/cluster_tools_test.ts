/** `redis-cli --cluster`, unmodified, on a cluster of masters. */

import { strict as assert } from "node:assert";
import { nodeIdOf, TestCluster } from "../_support/cluster.ts";
import {
  redisBinary,
  redisTest,
  startServer,
  type TestServer,
} from "../_support/mod.ts";
import { addressOf, CLI, cli, idOf, tool } from "./_redis_cli.ts";

const KEYS = 200;
const NUMBERS = Array.from({ length: KEYS }, (_, i) => String(i));

/** All keys are where clients look for them. */
async function checkKeys(node: TestServer): Promise<void> {
  const lines = await type(node, NUMBERS.map((i) => `GET key:${i}`));
  assert.deepEqual(lines.filter((line) => /^\d+$/.test(line)), NUMBERS);
}

/** Types commands into one `redis-cli -c`; resolves to the lines that it prints. */
async function type(node: TestServer, commands: string[]): Promise<string[]> {
  const child = new Deno.Command(CLI, {
    args: ["-c", "-p", String(node.port)],
    stdin: "piped",
    stdout: "piped",
  }).spawn();
  const writer = child.stdin.getWriter();
  await writer.write(new TextEncoder().encode(`${commands.join("\n")}\n`));
  await writer.close();
  const { stdout } = await child.output();
  return new TextDecoder().decode(stdout).split("\n");
}

async function slotCountOf(node: TestServer): Promise<number> {
  const text = await tool("info", addressOf(node));
  const line = text.split("\n").find((each) => each.includes(addressOf(node)));
  // A master that has lost its last slot becomes a replica, which has no count.
  return Number(/(\d+) slots/.exec(line ?? "")?.[1] ?? 0);
}

redisTest(
  "redis-cli makes a cluster of masters and looks after it",
  async (context) => {
    await using cluster = await TestCluster.start(3);
    const [first, second, third] = cluster.nodes;

    await context.step("create", async () => {
      const addresses = cluster.nodes.map(addressOf);
      const text = await tool("create", ...addresses, "--cluster-replicas", 0);
      assert.match(text, /All 16384 slots covered/);
      await cluster.settle();
      await type(second, NUMBERS.map((i) => `SET key:${i} ${i}`));
      await checkKeys(third);
    });

    await context.step("call", async () => {
      const text = await tool("call", addressOf(first), "DBSIZE");
      const sizes = text.matchAll(/^127\.0\.0\.1:\d+: (\d+)/gm);
      const total = [...sizes].reduce((sum, [, size]) => sum + Number(size), 0);
      assert.equal(total, KEYS);
    });

    const fourth = await cluster.add();
    await context.step(
      "add-node, with the functions of the others",
      async () => {
        const library =
          "#!lua name=lib\nredis.register_function('f', function() return 1 end)";
        await tool("call", addressOf(first), "FUNCTION", "LOAD", library);
        await tool("add-node", addressOf(fourth), addressOf(first));
        await cluster.settle();
        assert.match(await cli("-p", fourth.port, "FUNCTION", "LIST"), /lib/);
      },
    );

    await context.step("reshard", async () => {
      await tool(
        ...["reshard", addressOf(second)],
        ...["--cluster-from", await idOf(first)],
        ...["--cluster-to", await idOf(fourth)],
        ...["--cluster-slots", 30],
      );
      await cluster.settle();
      assert.equal(await slotCountOf(fourth), 30);
      await checkKeys(fourth);
    });

    await context.step("rebalance", async () => {
      const weights = [`${await idOf(fourth)}=0`];
      await tool("rebalance", addressOf(first), "--cluster-weight", ...weights);
      await cluster.settle();
      assert.equal(await slotCountOf(fourth), 0);
      await checkKeys(first);
    });

    await context.step("del-node", async () => {
      await tool("del-node", addressOf(first), await idOf(fourth));
      using client = await fourth.connect();
      const nodes = String(await client.call("CLUSTER", "NODES"));
      assert.equal(nodes.trim().split("\n").length, 1);
      await cluster.remove(fourth);
      const text = await tool("check", addressOf(second));
      assert.match(text, /All nodes agree about slots configuration/);
      assert(!text.includes(addressOf(fourth)));
    });

    await context.step("fix slots that nobody serves", async () => {
      using client = await first.connect();
      const slot = await client.call("CLUSTER", "KEYSLOT", "key:0") as number;
      for (const node of [first, second, third]) {
        using owner = await node.connect();
        await owner.send("CLUSTER", "DELSLOTS", slot);
      }
      await client.call("CLUSTER", "DELSLOTS", 0);
      await tool("fix", addressOf(second));
      await cluster.settle();
      await checkKeys(second);
    });

    await context.step("fix a slot that was left half-way", async () => {
      using from = await first.connect();
      using to = await second.connect();
      const ids = [await nodeIdOf(from), await nodeIdOf(to)];
      await from.call("CLUSTER", "SETSLOT", 1, "MIGRATING", ids[1]);
      await to.call("CLUSTER", "SETSLOT", 1, "IMPORTING", ids[0]);
      await tool("fix", addressOf(third));
      await cluster.settle();
      const nodes = String(await from.call("CLUSTER", "NODES"));
      assert(!nodes.includes("["), nodes);
    });

    await context.step("import", async () => {
      await using source = await startServer({ binary: redisBinary() });
      using client = await source.connect();
      await client.call("MSET", "imported:1", "a", "imported:2", "b");
      const from = ["--cluster-from", addressOf(source)];
      await tool("import", addressOf(first), ...from);
      assert.equal(await client.call("DBSIZE"), 0);
      const value = await cli("-c", "-p", third.port, "GET", "imported:2");
      assert.match(value, /^b$/m);
    });
  },
  [redisBinary(), CLI],
);
