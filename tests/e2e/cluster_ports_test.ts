/** A node's ports and addresses: `CONFIG SET` works or is refused, and every listener obeys `bind`. */

import { strict as assert } from "node:assert";
import { writeTlsFiles } from "../_support/certificates.ts";
import { TestCluster, untilInSync } from "../_support/cluster.ts";
import {
  DIRECT_PORT_OFFSET,
  findFreePort,
  RespClient,
  sleep,
} from "../_support/mod.ts";

/** Reserved for documentation (RFC 5737). */
const UNUSED = "192.0.2.1";

async function untilInfo(client: RespClient, text: string): Promise<void> {
  const deadlineMs = performance.now() + 60_000;
  for (;;) {
    const info = String(await client.call("INFO", "replication", "cluster"));
    if (info.includes(text)) return;
    assert(performance.now() < deadlineMs, `no ${text} in ${info}`);
    await sleep(20);
  }
}

/** Writes certificates for clients, and the same for `cluster-certificates`. */
async function optionsIn(folder: string, isSecure: boolean): Promise<string[]> {
  const options = await writeTlsFiles(folder);
  const names = {
    "tls-ca-cert-file": "authorities.crt",
    "tls-cert-file": "own.crt",
    "tls-key-file": "own.key",
  };
  for (const [from, to] of Object.entries(names)) {
    await Deno.copyFile(`${folder}/${from}`, `${folder}/${to}`);
  }
  return isSecure ? [...options, "--cluster-certificates", folder] : options;
}

for (const isSecure of [false, true]) {
  const name = `${isSecure ? "with" : "without"} cluster-certificates`;
  Deno.test(`a shard stays reachable whatever is set, ${name}`, async () => {
    await using stack = new AsyncDisposableStack();
    const folder = await Deno.makeTempDir({ prefix: "aikv-ports-" });
    stack.defer(() => Deno.remove(folder, { recursive: true }));
    const options = await optionsIn(folder, isSecure);
    const cluster = stack.use(await TestCluster.create(1, { options }));
    await cluster.addReplicas();
    await untilInSync(cluster.nodes[0], 2);
    using master = await cluster.nodes[0].connect();
    using replica = await cluster.nodes[1].connect();
    const set = (...words: (string | number)[]) =>
      master.call("CONFIG", "SET", ...words);

    await assert.rejects(set("port", 0), /needs port or tls-port/);
    await assert.rejects(set("bind", ""), /reach this one at 127.0.0.1/);
    await assert.rejects(set("bind", UNUSED), /reach this one at 127.0.0.1/);
    await assert.rejects(
      set("bind", UNUSED, "cluster-announce-ip", "localhost"),
      /reach this one at 127.0.0.1/,
    );

    const [port, tlsPort, replicaPort] = [0, 0, 0].map(() => findFreePort());
    await set("port", port, "tls-port", tlsPort);
    await untilInfo(replica, `master_port:${port}\r`);
    await replica.call("CONFIG", "SET", "port", replicaPort);
    await untilInfo(master, `port=${replicaPort},state=online`);

    if (isSecure) {
      await set("port", 0);
      await untilInfo(replica, `master_port:${tlsPort}\r`);
      await assert.rejects(set("tls-port", 0), /needs port or tls-port/);
    } else {
      await assert.rejects(
        set("port", 0),
        /replicas connect to this port/,
      );
    }
    await master.call("CLIENT", "KILL", "TYPE", "replica");
    await master.call("SET", "key", "value");
    assert.equal(await master.call("WAIT", 1, 0), 1);
  });
}

Deno.test({
  name: "every port of a node listens only on bind, and follows it",
  // Elsewhere, 127.0.0.2 is no address of the machine.
  ignore: Deno.build.os !== "linux",
  async fn() {
    const [shared, sentinel, ...http] = [0, 0, 0, 0, 0].map(() =>
      findFreePort()
    );
    await using cluster = await TestCluster.start(1, {
      options: Object.entries({
        "bind": "127.0.0.1",
        "cluster-forward": "yes",
        "cluster-shared-port": shared,
        "cluster-sentinel-port": sentinel,
        "console-port": http[0],
        "metrics-port": http[1],
        "rest-port": http[2],
      }).flatMap(([name, value]) => [`--${name}`, String(value)]),
    });
    const [node] = cluster.nodes;
    using client = await node.connect();
    await client.call("CLUSTER", "ADDSLOTSRANGE", 0, 16383);
    const { port } = node;
    const own = [port, port + DIRECT_PORT_OFFSET, port + 10_000];
    const bound = [...own, shared, sentinel];
    const untilOpen = async (hostname: string, expected: number[]) => {
      const deadlineMs = performance.now() + 60_000;
      for (;;) {
        const open: number[] = [];
        for (const port of [...bound, ...http]) {
          using client = await RespClient.connect({ hostname, port })
            .catch(() => undefined);
          if (client !== undefined) open.push(port);
        }
        if (`${open}` === `${expected}`) return;
        assert(performance.now() < deadlineMs, `${hostname} has ${open}`);
        await sleep(20);
      }
    };
    await untilOpen("127.0.0.1", [...bound, ...http]);
    await untilOpen("127.0.0.2", []);
    await client.call("CONFIG", "SET", "bind", "127.0.0.2");
    await untilOpen("127.0.0.2", bound);
    // They have options of their own, whose default is loopback.
    await untilOpen("127.0.0.1", http);
  },
});
