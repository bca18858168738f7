// The reply that a closed client had not read stayed in memory until the next round, so
// keys were evicted although `maxmemory-clients` had just made room.
import { strict as assert } from "node:assert";
import { until } from "../_support/contents.ts";
import { encodeCommand, startServer } from "../_support/mod.ts";

const BYTES = 32 * 1024 * 1024;

for (const threads of ["1", "2"]) {
  Deno.test(`a closed client's unread reply is freed at once: io-threads ${threads}`, async () => {
    await using server = await startServer({
      options: ["--maxmemory", "1gb", "--io-threads", threads],
    });
    using admin = await server.connect();
    await admin.call("SETRANGE", "key", BYTES, "x");
    using stuck = await Deno.connect({ port: server.port });
    await stuck.write(encodeCommand(["GET", "key"]));
    await until(
      "the GET has run",
      async () => /cmd=get/.test(await admin.call("CLIENT", "LIST")),
    );
    await admin.call("MULTI");
    await admin.call("INFO", "memory");
    await admin.call("CLIENT", "KILL", "TYPE", "normal");
    await admin.call("INFO", "memory");
    const [before, , after] = (await admin.call("EXEC"))
      .map((reply) => Number(/used_memory:(\d+)/.exec(reply)?.[1]));
    assert.ok(before - after > BYTES, `${before} ${after}`);
  });
}
