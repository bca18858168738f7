/** `cluster-certificates`: all that passes between nodes uses mutual TLS on the cluster bus port. */

import { strict as assert } from "node:assert";
import { Buffer } from "node:buffer";
import { once } from "node:events";
import net from "node:net";
import tls from "node:tls";
import { NODE_USER, nodePassword } from "../../src/cluster/bus/node_login.ts";
import {
  type Certificate,
  CertificateAuthority,
  writeTlsFiles,
} from "../_support/certificates.ts";
import {
  nodeIdOf,
  PATIENT_FAILOVER,
  untilInSync,
} from "../_support/cluster.ts";
import {
  DIRECT_PORT_OFFSET,
  findFreePort,
  RespClient,
  sleep,
  startServer,
  type TestServer,
} from "../_support/mod.ts";

const SECRET = "the secret of these nodes";
const LOGIN = nodePassword(new TextEncoder().encode(SECRET));
const PASSWORD = "a-password-of-clients";
const VALUE = "a-value-for-no-onlooker";
/** Keys of the first and of the second shard, and their slots. */
const [NEAR, FAR] = ["bar", "foo"];
const [NEAR_SLOT, FAR_SLOT] = [5061, 12182];

const [old, renewed] = await Promise.all(
  ["old", "new"].map((name) => CertificateAuthority.create(name)),
);

async function until(isDone: () => Promise<unknown>): Promise<void> {
  const deadlineMs = performance.now() + 60_000;
  while (!await isDone()) {
    assert(performance.now() < deadlineMs, `never true: ${isDone}`);
    await sleep(20);
  }
}

/** The nodes' certificates name a host at which nobody reaches them. */
function issue(authority: CertificateAuthority): Promise<Certificate> {
  return authority.issue("node", [], { host: "elsewhere.invalid" });
}

async function writeFolder(
  folder: string,
  trusted: readonly CertificateAuthority[],
  own?: Certificate,
): Promise<void> {
  const texts = {
    "authorities.crt": trusted.map((one) => one.certificate).join(""),
    ...own && { "own.crt": own.certificate, "own.key": own.key },
  };
  await Deno.mkdir(folder, { recursive: true });
  for (const [name, text] of Object.entries(texts)) {
    await Deno.writeTextFile(`${folder}/${name}`, text);
  }
}

/** Passes connections on to a port, and records their bytes. */
function record(stack: AsyncDisposableStack, port: number, seen: Buffer[][]) {
  const sockets = new Set<net.Socket>();
  const proxy = net.createServer({ noDelay: true }, (near) => {
    const far = net.connect({ host: "127.0.0.1", port, noDelay: true });
    for (const [from, to] of [[near, far], [far, near]]) {
      const pieces: Buffer[] = [];
      seen.push(pieces);
      sockets.add(from);
      from.on("data", (piece: Buffer) => pieces.push(piece)).pipe(to);
      from.on("error", () => to.end());
    }
  });
  const own = findFreePort();
  proxy.listen(own, "127.0.0.1");
  stack.defer(async () => {
    for (const socket of sockets) socket.destroy();
    await once(proxy.close(), "close");
  });
  return own;
}

interface Node {
  readonly server: TestServer;
  /** On its Unix socket. */
  readonly client: RespClient;
  readonly folder: string;
  readonly tlsPort: number;
  readonly sharedPort: number;
  readonly sentinelPort: number;
  /** That of the recording proxy, which is all that other nodes know. */
  readonly busPort: number;
}

/** Nodes without a plain port. They do not trust each other's certificates for clients. */
class Nodes implements AsyncDisposable {
  readonly #stack = new AsyncDisposableStack();
  readonly directory = Deno.makeTempDirSync({ prefix: "aikv-certificates-" });
  /** The bytes of each direction of each connection between nodes. */
  readonly seen: Buffer[][] = [];
  readonly all: Node[] = [];

  async start(options: readonly string[] = []): Promise<Node> {
    const folder = `${this.directory}/${this.all.length}`;
    await writeFolder(folder, [old], await issue(old));
    const [tlsPort, ownBusPort, sharedPort, sentinelPort] = [0, 0, 0, 0]
      .map(() => findFreePort());
    const busPort = record(this.#stack, ownBusPort, this.seen);
    const server = await startServer({
      port: 0,
      unixSocket: true,
      options: [
        ...Object.entries({
          "cluster-enabled": "yes",
          "cluster-store": `file:${this.directory}/store`,
          "cluster-secret": SECRET,
          "cluster-certificates": folder,
          "cluster-port": ownBusPort,
          "cluster-announce-bus-port": busPort,
          "cluster-shared-port": sharedPort,
          "cluster-sentinel-port": sentinelPort,
          "cluster-forward": "yes",
          "notify-keyspace-events": "E$",
          "repl-backlog-size": "16kb",
          "repl-diskless-sync-delay": 0,
          "tls-port": tlsPort,
          "tls-auth-clients": "no",
        }).flatMap(([name, value]) => [`--${name}`, String(value)]),
        ...PATIENT_FAILOVER,
        ...await writeTlsFiles(folder),
        ...options,
      ],
    });
    this.#stack.use(server);
    const client = this.#stack.use(await server.connect());
    const ports = { tlsPort, busPort, sharedPort, sentinelPort };
    const node = { server, client, folder, ...ports };
    this.all.push(node);
    const [{ tlsPort: port, busPort: first }] = this.all;
    if (first !== busPort) {
      await client.call("CLUSTER", "MEET", "127.0.0.1", port, first);
    }
    return node;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#stack.disposeAsync();
    await Deno.remove(this.directory, { recursive: true });
  }
}

async function connectTls({ folder }: Node, port: number): Promise<RespClient> {
  const caCerts = [await Deno.readTextFile(`${folder}/tls-ca-cert-file`)];
  const address = { port, hostname: "localhost", tls: { caCerts } };
  return await RespClient.connect(address);
}

/** A tool's connection to the cluster port. `ask` gives "" if it is closed. */
async function connectTool({ busPort }: Node, own?: Certificate) {
  const socket = tls.connect({
    ...{ host: "127.0.0.1", port: busPort, rejectUnauthorized: false },
    ...own && { cert: own.certificate, key: own.key },
  }).on("error", () => {});
  const closed = new Promise<string>((resolve) =>
    socket.on("close", () => resolve(""))
  );
  await Promise.race([closed, once(socket, "secureConnect").catch(() => {})]);
  socket.resume();
  return {
    closed,
    ask(...words: string[]): Promise<string> {
      const bulks = words.map((word) => `$${word.length}\r\n${word}\r\n`);
      socket.write(`*${words.length}\r\n${bulks.join("")}`);
      const reply = new Promise((resolve) => socket.once("data", resolve));
      return Promise.race([reply.then(String), closed]);
    },
    [Symbol.dispose]: () => void socket.destroy(),
  };
}

async function info({ client }: Node, pattern: RegExp): Promise<string> {
  return pattern.exec(String(await client.call("INFO", "everything")))![1];
}

async function reload({ client, folder }: Node): Promise<void> {
  await client.call("CONFIG", "SET", "cluster-certificates", folder);
}

Deno.test("two shards with replicas and no plain port", async (t) => {
  await using nodes = new Nodes();
  const first = await nodes.start();
  const second = await nodes.start(
    ["--tls-cluster", "yes", "--tls-replication", "yes"],
  );
  await first.client.call("CLUSTER", "ADDSLOTSRANGE", 0, 8191);
  await second.client.call("CLUSTER", "ADDSLOTSRANGE", 8192, 16383);
  for (const node of nodes.all) {
    await until(async () => await info(node, /cluster_state:(\w+)/) === "ok");
  }
  // More than the backlog holds, so that replicas need a full sync.
  for (const value of [VALUE.repeat(20_000), VALUE]) {
    await first.client.call("MSET", NEAR, value, FAR, value);
  }
  const replicas = [
    await nodes.start(["--dual-channel-replication-enabled", "yes"]),
    await nodes.start(["--tls-replication", "yes"]),
  ];
  for (const [index, { client, server }] of [first, second].entries()) {
    const id = await nodeIdOf(client);
    await replicas[index].client.call("CLUSTER", "REPLICATE", id);
    await untilInSync(server, 2);
    assert.equal(await info(nodes.all[index], /sync_full:(\d+)/), "1");
  }

  await t.step("clients are told TLS ports that work", async () => {
    const direct = ({ tlsPort }: Node) => tlsPort + DIRECT_PORT_OFFSET;
    using client = await connectTls(first, direct(first));
    const moved = new RegExp(`MOVED ${FAR_SLOT} 127.0.0.1:${direct(second)}$`);
    await assert.rejects(client.call("GET", FAR), moved);
    const lines = String(await first.client.call("CLUSTER", "NODES"));
    for (const node of nodes.all) assert(lines.includes(`:${direct(node)}@`));
    const [replica] = replicas;
    assert.equal(
      await info(first, /slave0:.*port=(\d+)/),
      `${replica.tlsPort}`,
    );
    const [, , port] = await replica.client.call("ROLE") as unknown[];
    assert([first.tlsPort, direct(first)].includes(Number(port)));
    using sentinel = await RespClient.connect({ port: second.sentinelPort });
    assert.deepEqual(
      await sentinel.call("SENTINEL", "get-master-addr-by-name", "mymaster"),
      ["127.0.0.1", `${first.tlsPort}`],
    );
    using shared = await connectTls(first, first.sharedPort);
    assert.equal(await shared.call("GET", FAR), VALUE);
  });

  await t.step(
    "transactions, messages, events and migrations work",
    async () => {
      const { client } = first;
      using subscriber = await replicas[0].server.connect();
      await subscriber.pipeline(
        [["SUBSCRIBE", "news"], ["SUBSCRIBE", "__keyevent@0__:set"]],
      );
      const next = async () =>
        Buffer.from((await subscriber.readReply()).raw).toString();
      await second.client.call("PUBLISH", "news", VALUE);
      assert((await next()).includes(VALUE));
      await client.call("SET", FAR, VALUE);
      assert((await next()).includes(FAR));
      await client.pipeline([["MULTI"], ["GET", NEAR], ["GET", FAR]]);
      assert.deepEqual(await client.call("EXEC"), [VALUE, VALUE]);

      const count = (node: Node, slot: number) =>
        node.client.call("CLUSTER", "GETKEYSINSLOT", slot, 1);
      await client.call("CLUSTER", "MIGRATION", "IMPORT", FAR_SLOT, FAR_SLOT);
      await until(async () => String(await count(first, FAR_SLOT)) === FAR);
      await until(async () => await info(first, /active_tasks:(\d+)/) === "0");

      const [from, to] = [
        await nodeIdOf(client),
        await nodeIdOf(second.client),
      ];
      const setSlot = ["CLUSTER", "SETSLOT", NEAR_SLOT];
      await second.client.call(...setSlot, "IMPORTING", from);
      await client.call(...setSlot, "MIGRATING", to);
      await client.call(
        "MIGRATE",
        "127.0.0.1",
        second.tlsPort,
        NEAR,
        0,
        60_000,
      );
      await second.client.call(...setSlot, "NODE", to);
      await client.call(...setSlot, "NODE", to);
      assert.deepEqual(await client.call("MGET", NEAR, FAR), [VALUE, VALUE]);
    },
  );

  await t.step(
    "the authority is replaced under writes, and none fails",
    async () => {
      await first.client.call("ACL", "SETUSER", "user", "on", `>${PASSWORD}`);
      const counters = /(?:sync_full|sync_partial_ok|cluster_my_epoch):\d+/g;
      const states = () =>
        Promise.all(
          nodes.all.map(async ({ client }) =>
            String(await client.call("INFO", "everything")).match(counters)
          ),
        );
      const before = await states();
      using blocked = await first.server.connect();
      const popped = blocked.call("BLPOP", `{${NEAR}}list`, 0);
      using tool = await connectTool(first, await issue(old));
      assert.equal(await tool.ask("PING"), "+PONG\r\n");
      let isOver = false;
      const writers = Promise.all([first, second].map(async (node, index) => {
        using client = await node.server.connect();
        const keys = [`{${NEAR}}${index}`, `{${FAR}}${index}`];
        const long = VALUE.repeat(4000);
        for (let count = 1; !isOver; count++) {
          await client.call(
            "MSET",
            ...keys.flatMap((key) => [`${key}.`, long]),
          );
          for (const key of keys) {
            assert.equal(await client.call("INCR", key), count);
          }
        }
      }));
      writers.catch(() => {});
      try {
        for (const node of nodes.all) {
          await writeFolder(node.folder, [old, renewed]);
        }
        await Promise.all(nodes.all.map(reload));
        for (const { folder } of nodes.all) {
          await writeFolder(folder, [old, renewed], await issue(renewed));
        }
        await Promise.all(nodes.all.map(reload));
        assert.equal(await tool.ask("PING"), "+PONG\r\n");
        for (const node of nodes.all) {
          await writeFolder(node.folder, [renewed]);
        }
        const request = ["CONFIG", "SET", "cluster-certificates", first.folder];
        assert.equal(await tool.ask(...request), "+OK\r\n");
        await tool.closed;
        await Promise.all(nodes.all.map(reload));
        await second.client.call("RPUSH", `{${NEAR}}list`, VALUE);
        assert.deepEqual(await popped, [`{${NEAR}}list`, VALUE]);
      } finally {
        isOver = true;
        await writers;
      }
      assert.deepEqual(await states(), before);
    },
  );

  await t.step("a node whose authority is dropped is cut off", async () => {
    const [replica] = replicas;
    for (const { folder } of nodes.all) {
      await writeFolder(folder, [old, renewed]);
    }
    await writeFolder(replica.folder, [old, renewed], await issue(old));
    for (const node of nodes.all) await reload(node);
    // Its own connections are made again, and find the replica's certificate.
    await writeFolder(first.folder, [old, renewed], await issue(renewed));
    await reload(first);
    await writeFolder(first.folder, [renewed]);
    await reload(first);
    await until(async () =>
      await info(first, /connected_slaves:(\d+)/) === "0"
    );
    const links = JSON.stringify(await first.client.call("CLUSTER", "LINKS"));
    assert(!links.includes(await nodeIdOf(replica.client)));
    assert(links.includes(await nodeIdOf(second.client)));
  });

  await t.step("an onlooker sees nothing but TLS", () => {
    const texts = nodes.seen.map((one) =>
      Buffer.concat(one).toString("latin1")
    );
    assert(texts.join("").length > 4000 * VALUE.length);
    for (const text of texts.filter(Boolean)) {
      assert(text.startsWith("\x16\x03"), "no TLS handshake");
      for (const word of [VALUE, PASSWORD, LOGIN, NODE_USER, "PSYNC"]) {
        assert(!text.includes(word), word);
      }
    }
  });
});

Deno.test("the cluster port of one node", async (t) => {
  await using nodes = new Nodes();
  const node = await nodes.start(["--requirepass", PASSWORD]);
  const { client, folder } = node;
  await client.call("AUTH", PASSWORD);
  const own = await issue(old);

  await t.step("a tool needs a certificate, and logs in", async () => {
    for (const wrong of [undefined, await issue(renewed)]) {
      using stranger = await connectTool(node, wrong);
      assert.equal(await stranger.ask("PING"), "");
    }
    using tool = await connectTool(node, own);
    assert.match(await tool.ask("DBSIZE"), /^-NOAUTH/);
    assert.equal(await tool.ask("AUTH", NODE_USER, LOGIN), "+OK\r\n");
    assert.match(await tool.ask("CLUSTER", "MYID"), /^\$40/);
  });

  await t.step("bad files are refused, and the old ones stay", async () => {
    const other = await issue(renewed);
    for (
      const [name, text, reason] of [
        ["own.key", undefined, /own.key: No such file/],
        ["own.key", other.key, /own.key is not the private key of own.crt/],
        ["own.key", "nonsense", /own.key is not the private key/],
        ["own.crt", "", /own.crt holds no certificate/],
        ["own.crt", other.certificate, /not signed by one of authorities.crt/],
        ["authorities.crt", "nonsense", /authorities.crt holds no certificate/],
      ] as const
    ) {
      await writeFolder(folder, [old], own);
      if (text === undefined) await Deno.remove(`${folder}/${name}`);
      else await Deno.writeTextFile(`${folder}/${name}`, text);
      await assert.rejects(reload(node), reason);
    }
    await assert.rejects(
      client.call("CONFIG", "SET", "cluster-certificates", ""),
      /only by a restart/,
    );
    using tool = await connectTool(node, own);
    assert.match(await tool.ask("DBSIZE"), /^-NOAUTH/);
    await assert.rejects(
      nodes.start(["--cluster-certificates", folder]),
      /Cannot use cluster-certificates: .*authorities.crt holds no certificate/,
    );
  });
});
