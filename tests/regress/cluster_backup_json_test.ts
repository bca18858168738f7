/** `redis-cli --cluster backup` was taken for a Redis replica, and saved documents as strings. */

import { strict as assert } from "node:assert";
import { TestCluster } from "../_support/cluster.ts";
import { redisTest, startServer } from "../_support/mod.ts";
import { temporaryDirectory } from "../_support/temporary.ts";

redisTest(
  "redis-cli --cluster backup keeps JSON documents and members that expire",
  async () => {
    await using cluster = await TestCluster.create(1);
    const [node] = cluster.nodes;
    using client = await node.connect();
    await client.call("JSON.SET", "document", "$", "[1]");
    await client.call("SADDEX", "set", "EX", 1000, "MEMBERS", 1, "member");
    const directory = await temporaryDirectory();
    const { success, stderr } = await new Deno.Command("redis-cli", {
      args: ["--cluster", "backup", `127.0.0.1:${node.port}`, directory],
    }).output();
    assert(success, new TextDecoder().decode(stderr));
    const { name } = [...Deno.readDirSync(directory)]
      .find((entry) => entry.name.endsWith(".rdb"))!;
    await using restored = await startServer({
      options: ["--dir", directory, "--dbfilename", name],
    });
    using reader = await restored.connect();
    assert.equal(await reader.call("JSON.GET", "document"), "[1]");
    assert.equal(await reader.call("SCARD", "set"), 1);
  },
  ["redis-cli"],
);
