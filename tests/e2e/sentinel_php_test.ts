/** No request of Predis or phpredis fails in a failover, or because of a node without a master. */

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { until } from "../_support/contents.ts";
import { redisTest, RespClient } from "../_support/mod.ts";
import { openSentinelPort, SentinelShard } from "./_sentinel_shard.ts";

const SCRIPT = `${import.meta.dirname}/_sentinel_requests.php`;

function startRequests(library: string, ports: readonly number[]) {
  const child = spawn("php", [SCRIPT, library, ...ports.map(String)], {
    stdio: ["pipe", "pipe", "inherit"],
  });
  const closed = once(child, "close");
  const lines: string[] = [];
  createInterface(child.stdout).on("line", (line) => lines.push(line));
  return {
    library,
    lines,
    async [Symbol.asyncDispose]() {
      child.stdin.end();
      await closed;
    },
  };
}

redisTest(
  "Predis and phpredis go through failovers, with a masterless node first in their list",
  async () => {
    await using shard = await SentinelShard.start();
    const stranger = await openSentinelPort(await shard.cluster.add());
    await until(
      "the node without a master has closed its port",
      () =>
        RespClient.connect({ port: stranger })
          .then((client) => client.close(), () => true),
    );
    const ports = [stranger, ...shard.sentinelPorts];
    await using predis = startRequests("predis", ports);
    await using phpredis = startRequests("phpredis", ports);
    const steps = [
      () => shard.cluster.nodes[0].port,
      () => shard.handOver(),
      () => shard.killMaster(),
    ];
    for (const step of steps) {
      using master = await RespClient.connect({ port: await step() });
      for (const { library, lines } of [predis, phpredis]) {
        const count = lines.length;
        await until(
          `${library} writes`,
          () => lines.length > count + 5,
          60_000,
        );
        const numbers = [...lines];
        assert.deepEqual(numbers.filter((line) => !/^\d+$/.test(line)), []);
        const found = await master.call("SMISMEMBER", library, ...numbers);
        assert(!found.includes(0), `${library} lost writes`);
      }
    }
  },
  ["php"],
);
