/** The cluster's port with real sockets: plain, and over TLS. */

import { strict as assert } from "node:assert";
import { toBytes } from "../../../../../src/base/byte_string.ts";
import { Channel } from "../_channel.ts";
import { Config } from "../../../../../src/config/mod.ts";
import { collectingLog } from "../../../../_support/log.ts";
import { SystemClock } from "../../../../../src/platform/clock.ts";
import { DenoFiles } from "../../../../../src/platform/deno/files.ts";
import { SystemRandom } from "../../../../../src/platform/random.ts";
import { DenoNetwork } from "../../../../../src/platform/deno/network.ts";
import { ClusterPort } from "../../../../../src/cluster/bus/node/cluster_port.ts";
import { CertificateAuthority } from "../../../../_support/certificates.ts";
import { findFreePort } from "../../../../_support/mod.ts";
import { OPTION_TABLE } from "../../../../../src/composition/mod.ts";

const NODES = ["0".repeat(40), "1".repeat(40)];
const files = new DenoFiles();
const network = new DenoNetwork();

type Options = Readonly<Record<string, string>>;

/** A node with options of its own, which writes its log into `lines`. */
function makeNode(
  index: number,
  options: Options,
  ports: readonly number[],
  lines: string[],
): { readonly port: ClusterPort; readonly config: Config } {
  const config = new Config({
    files,
    log: () => {},
    temporarySuffix: () => "x",
  }, OPTION_TABLE);
  const settings = {
    ...options,
    bind: "127.0.0.1",
    "cluster-port": String(ports[index]),
  };
  for (const [name, value] of Object.entries(settings)) {
    config.assign(name as Parameters<Config["assign"]>[0], [value]);
  }
  const note = (line: string) => void lines.push(line);
  const port = new ClusterPort(
    {
      config,
      log: collectingLog(note),
      files,
      network,
      clock: new SystemClock(),
      random: new SystemRandom(),
    },
    {
      self: { node: NODES[index], run: NODES[index] },
      secret: () => toBytes("a secret of many bytes"),
      addressOf: (node) => ({
        host: "localhost",
        port: ports[NODES.indexOf(node)],
      }),
      timeoutMs: () => 2000,
    },
    { add: (stream) => stream.close(), review: () => {} },
  );
  return { port, config };
}

/** Two nodes, and the log of both. */
async function start(options: readonly [Options, Options]) {
  const ports = [findFreePort(), findFreePort()];
  const lines: string[] = [];
  const made = options.map((own, index) => makeNode(index, own, ports, lines));
  const nodes = made.map(({ port }) => port);
  for (const node of nodes) assert.ok(await node.open(), lines.join("\n"));
  return {
    nodes,
    configs: made.map(({ config }) => config),
    lines,
    async [Symbol.asyncDispose]() {
      for (const node of nodes) await node.close();
    },
  };
}

/** Sends a message from the first node to the second; undefined if it does not arrive. */
function greet(
  [one, other]: readonly ClusterPort[],
  waitMs = 60_000,
): Promise<string | undefined> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve(undefined), waitMs);
    new Channel<string>(other.links, "greetings").receive((text) => {
      clearTimeout(timer);
      resolve(text);
    });
    new Channel<string>(one.links, "greetings").send(NODES[1], "hello");
  });
}

Deno.test("nodes reach each other on their ports", async () => {
  await using pair = await start([{}, {}]);
  assert.equal(await greet(pair.nodes), "hello");
});

Deno.test("a port that is taken is told in the log", async () => {
  await using pair = await start([{}, {}]);
  const { port } = pair.nodes[0];
  const lines: string[] = [];
  assert.equal(await makeNode(0, {}, [port], lines).port.open(), false);
  assert.match(
    lines.join(),
    new RegExp(
      `:${port}: bind: Address already in use.*on port ${port} \\(cluster\\)`,
    ),
  );
});

Deno.test("with tls-cluster they speak TLS, and only to nodes with a certificate", async () => {
  const authority = await CertificateAuthority.create("The cluster's");
  const stranger = await CertificateAuthority.create("Somebody else's");
  const directory = await Deno.makeTempDir();
  let count = 0;
  const write = async (text: string) => {
    const path = `${directory}/${++count}.pem`;
    await Deno.writeTextFile(path, text);
    return path;
  };
  const identity = async (from: CertificateAuthority): Promise<Options> => {
    const { certificate, key } = await from.issue("localhost");
    return {
      "tls-cluster": "yes",
      "tls-cert-file": await write(certificate),
      "tls-key-file": await write(key),
      "tls-ca-cert-file": await write(authority.certificate),
    };
  };
  try {
    {
      const own = await identity(authority);
      await using pair = await start([own, await identity(authority)]);
      assert.equal(await greet(pair.nodes), "hello");
    }
    {
      const own = await identity(authority);
      const plain = { ...own, "tls-cluster": "no" };
      await using pair = await start([plain, plain]);
      for (const config of pair.configs) {
        const request = { isLocalClient: true, isLoading: false };
        assert.equal(config.set([["tls-cluster", "yes"]], request), null);
        await config.settling;
      }
      assert.equal(await greet(pair.nodes), "hello", "switched on later");
    }
    {
      const own = await identity(authority);
      await using pair = await start([await identity(stranger), own]);
      assert.equal(await greet(pair.nodes, 1500), undefined);
      assert.match(pair.lines.join("\n"), /certificate/i);
    }
    {
      const own = await identity(authority);
      await using pair = await start([{}, own]);
      assert.equal(await greet(pair.nodes, 1500), undefined);
    }
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
});
