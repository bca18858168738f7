/** A node could not restart, because another had got its bus port for an outgoing connection. */

import { strict as assert } from "node:assert";
import { startServer } from "../_support/mod.ts";

Deno.test({
  name:
    "a server can listen on the local port of another's outgoing connection",
  ignore: Deno.build.os !== "linux",
  fn: async () => {
    using master = Deno.listen({ hostname: "127.0.0.1", port: 0 });
    await using replica = await startServer({ options: ["--reactor", "yes"] });
    using client = await replica.connect();
    await client.call("REPLICAOF", "127.0.0.1", master.addr.port);
    using link = await master.accept();
    // The handshake has begun, so the connection is set up.
    await link.read(new Uint8Array(1));
    const { port } = link.remoteAddr;
    using listener = Deno.listen({ hostname: "127.0.0.1", port });
    assert.equal(listener.addr.port, port);
  },
});
