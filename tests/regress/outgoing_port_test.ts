/** A node could not restart, because another had got its bus port for an outgoing connection. */

import { strict as assert } from "node:assert";
import { existsSync } from "node:fs";
import { startServer } from "../_support/mod.ts";

/** The number of this machine's TCP sockets with a local port. */
function socketsOn(port: number): number {
  const hex = port.toString(16).toUpperCase().padStart(4, "0");
  const row = new RegExp(`^ *\\d+: \\w+:${hex} `, "gm");
  return ["/proc/net/tcp", "/proc/net/tcp6"].filter((path) => existsSync(path))
    .flatMap((path) => Deno.readTextFileSync(path).match(row) ?? []).length;
}

Deno.test({
  name:
    "a server can listen on the local port of another's outgoing connection",
  ignore: Deno.build.os !== "linux",
  fn: async () => {
    using master = Deno.listen({ hostname: "127.0.0.1", port: 0 });
    await using replica = await startServer({ options: ["--reactor", "yes"] });
    using client = await replica.connect();
    await client.call("REPLICAOF", "127.0.0.1", master.addr.port);
    for (;;) {
      using link = await master.accept();
      // The handshake has begun, so the connection is set up.
      await link.read(new Uint8Array(1));
      const { port } = link.remoteAddr;
      // Other programs' connections may have the same port, and would be in the way.
      if (socketsOn(port) > 1) continue;
      using listener = Deno.listen({ hostname: "127.0.0.1", port });
      return assert.equal(listener.addr.port, port);
    }
  },
});
