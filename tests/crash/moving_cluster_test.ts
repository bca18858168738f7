/**
 * One cluster is kept like another while clients write, over connections that break all
 * the time with commands on their way. In the end every key is the same, as it would not
 * be if a command had been lost or run twice.
 */

import { strict as assert } from "node:assert";
import type { Stream } from "../../src/base/interfaces.ts";
import { RespClient as OwnClient } from "../../src/base/resp/client.ts";
import { Cluster } from "../../src/tools/common/cluster/cluster.ts";
import { ClusterCopy } from "../../src/tools/follow/cluster/cluster_copy.ts";
import { DEFAULT_TARGET_LIMITS } from "../../src/tools/common/cluster/target_limits.ts";
import { SystemClock } from "../../src/platform/clock.ts";
import { DenoNetwork } from "../../src/platform/deno/network.ts";
import type { Endpoint } from "../../src/tools/common/address.ts";
import { TestCluster } from "../_support/cluster.ts";
import {
  oldRedisBinary,
  oldRedisTest,
  type RespClient,
  SeededRandom,
  sleep,
  testSeed,
  toPlain,
} from "../_support/mod.ts";
import { startCodec } from "../_support/rdb_codec.ts";
import { slotOfKey } from "../_support/slots.ts";
import { clusterCommand } from "./_cluster_commands.ts";
import { FaultyStream } from "./_faulty_stream.ts";

/** So many commands are written, and links broken meanwhile. */
const COMMANDS_MIN = 4000;
const LINKS_MIN = 12;
const WRITING_MS_MAX = 60_000;
const SETTLE_MS_MAX = 60_000;
const COMMANDS_AT_ONCE = 40;
const SLOTS = 16384;

const network = new DenoNetwork();

function open({ host, port }: Endpoint): Promise<Stream> {
  return network.connect({ kind: "tcp", host, port }, 5000);
}

function clusterOf({ nodes: [{ port }] }: TestCluster): Cluster {
  const endpoint = {
    host: "127.0.0.1",
    port,
    isTls: false,
    user: "",
    password: "",
  };
  return new Cluster(
    endpoint,
    async (each) => new OwnClient(await open(each), 10_000, 2 ** 24),
  );
}

/** Writes to a cluster until enough has happened. */
async function write(
  { nodes }: TestCluster,
  random: SeededRandom,
  linkCount: () => number,
): Promise<void> {
  const clients: RespClient[] = [];
  for (const node of nodes) clients.push(await node.connect());
  const deadlineMs = performance.now() + WRITING_MS_MAX;
  let count = 0;
  try {
    while (count < COMMANDS_MIN || linkCount() < LINKS_MIN) {
      assert(performance.now() < deadlineMs, `${count}, ${linkCount()}`);
      for (const [index, client] of clients.entries()) {
        const commands = Array.from(
          { length: COMMANDS_AT_ONCE },
          () => clusterCommand(random),
        ).filter(({ key }) =>
          Math.floor(slotOfKey(key) * nodes.length / SLOTS) === index
        );
        await client.pipeline(commands.map(({ command }) => command));
        count += commands.length;
      }
      await sleep(count < COMMANDS_MIN ? 10 : 50);
    }
  } finally {
    for (const client of clients) client.close();
  }
}

/** Resolves when the copy has everything. */
async function settle(from: Cluster, copy: ClusterCopy): Promise<void> {
  const deadlineMs = performance.now() + SETTLE_MS_MAX;
  const { masters } = from.map;
  for (;;) {
    const ends = await from.tell(
      masters,
      async (server) => (await server.info()).number("master_repl_offset"),
    );
    const isSame = masters.every((master) =>
      copy.shards.followerOf(master)?.hasAll(ends.get(master)!)
    );
    if (isSame) return;
    assert(performance.now() < deadlineMs, "it does not come to an end");
    await sleep(100);
  }
}

/** Contents of all keys that do not expire. */
async function contentsOf({ nodes }: TestCluster): Promise<string[]> {
  const contents: string[] = [];
  for (const node of nodes) {
    using client = await node.connect();
    const keys = await client.call("KEYS", "*") as string[];
    const ask = async (...command: readonly string[]) => {
      const replies = await client.pipeline(
        keys.map((key) => [...command, key]),
      );
      return replies.map(({ value }) => String(toPlain(value)));
    };
    const digests = await ask("DEBUG", "DIGEST-VALUE");
    const times = await ask("PTTL");
    keys.forEach((key, i) => {
      if (times[i] === "-1") contents.push(`${key} ${digests[i]}`);
    });
  }
  return contents.sort();
}

for (const isBack of [false, true]) {
  oldRedisTest(
    `${
      isBack ? "a Redis Cluster" : "AiKv's cluster"
    } is kept like the other over connections that break`,
    async () => {
      const options = ["--repl-diskless-sync-delay", "0"];
      await using redis = await TestCluster.create(2, {
        binary: oldRedisBinary(),
        options,
      });
      await using aikv = await TestCluster.create(2, { options });
      const [source, target] = isBack ? [aikv, redis] : [redis, aikv];
      const random = new SeededRandom(testSeed());
      const [from, to] = [clusterOf(source), clusterOf(target)];
      await from.refresh();
      await to.refresh();
      let broken = 0;
      let isOver = false;
      const copy = await ClusterCopy.start({
        clock: new SystemClock(),
        codec: await startCodec(),
        limits: DEFAULT_TARGET_LIMITS,
        from,
        to,
        isAikv: false,
        hasDatabases: isBack,
        highestDatabase: 0,
        open: async (endpoint) => {
          const stream = await open(endpoint);
          if (isOver) return stream;
          broken++;
          return new FaultyStream(stream, random.fork());
        },
        onOrder: () => {},
      });
      const running = copy.run();
      try {
        await write(source, random.fork(), () => broken);
        isOver = true;
        await settle(from, copy);
        assert.deepEqual(
          await contentsOf(target),
          await contentsOf(source),
          `seed ${random.seed}`,
        );
      } finally {
        copy.close();
        await running;
        from.close();
        to.close();
      }
    },
  );
}
