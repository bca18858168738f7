/**
 * Commands of replicas, clusters and modules on a server that has none of
 * them, beside a live `redis-server`.
 */

import assert from "node:assert/strict";
import { infoField, until } from "../_support/contents.ts";
import {
  bytesToLatin1,
  isErrorValue,
  type PlainValue,
  printableBytes,
  redisTest,
  RespClient,
  sleep,
  startServer,
} from "../_support/mod.ts";
import { startPair } from "./_pair.ts";

/** An argument that is empty is written as `-`. */
const CALLS = [
  "cluster",
  "cluster info",
  "cluster info x",
  "cluster keyslot k",
  "cluster nodes",
  "cluster slots",
  "cluster nosuch",
  "readonly",
  "readwrite",
  "replicaof no one",
  "slaveof NO ONE",
  "replicaof no two",
  "replicaof host",
  "replicaof host port",
  "replicaof host 65536",
  "replicaof host -1",
  "wait 0 0",
  "wait 1 50",
  "wait -1 50",
  "wait x 1",
  "wait 1 x",
  "wait 1 -1",
  "waitaof 0 0 0",
  "waitaof 0 1 20",
  "waitaof 1 0 0",
  "waitaof 2 0 0",
  "waitaof -1 0 0",
  "waitaof 0 -1 0",
  "waitaof x 0 0",
  "waitaof 0 x 0",
  "waitaof 0 0 x",
  "waitaof 0 0 -1",
  "failover",
  "failover abort",
  "failover to host",
  "failover to host port",
  "failover to host 1 timeout 1 force",
  "failover timeout 0",
  "failover timeout x",
  "failover timeout 1 timeout 1",
  "failover nosuch",
  "replconf",
  "replconf capa",
  "replconf nosuch x",
  "module",
  "module nosuch",
  "module load",
  "module unload nosuch",
  "migrate host 1 k 0",
  "migrate host 1 nosuch 0 100",
  "migrate host 1 k x 100",
  "migrate host 1 k 0 x",
  "migrate host 1 k 0 100 nosuch",
  "migrate host 1 k 0 100 keys k",
  "migrate host 1 - 0 100 copy replace keys a b",
  "migrate host 1 k 0 100 auth",
  "migrate host 1 k 0 100 auth2 user",
  "migrate 127.0.0.1 1 k 0 100",
  "migrate nosuch.invalid 1 k 0 100",
  "migrate 127.0.0.1 1 - 0 100 keys",
  "restore-asking k 0 x",
];

function argumentsOf(line: string): string[] {
  return line.split(" ").map((word) => word === "-" ? "" : word);
}

redisTest(
  "a server by itself answers commands of replicas, clusters and modules as Redis does",
  async () => {
    await using pair = await startPair({
      config: "enable-module-command yes\n",
    });
    for (const protocol of [2, 3]) {
      const [expected, got] = await Promise.all(
        [pair.reference, pair.subject].map(async (server) => {
          using client = await server.connect();
          await client.send("HELLO", protocol);
          await client.call("SET", "k", "v");
          const replies: string[] = [];
          for (const line of CALLS) {
            const { raw } = await client.send(...argumentsOf(line));
            replies.push(`${line}: ${printableBytes(raw)}`);
          }
          await client.call("MULTI");
          await client.call("WAIT", "1", "0");
          const { raw } = await client.send("EXEC");
          return [...replies, printableBytes(raw)];
        }),
      );
      assert.deepEqual(got, expected);
    }
  },
);

async function withServer(
  config: string,
  run: (client: RespClient, other: RespClient) => Promise<void>,
): Promise<void> {
  await using server = await startServer({ config });
  using client = await RespClient.connect({ port: server.port });
  using other = await RespClient.connect({ port: server.port });
  await run(client, other);
}

async function errorOf(client: RespClient, line: string): Promise<string> {
  const { raw, value } = await client.send(...argumentsOf(line));
  assert.ok(isErrorValue(value), `${line}: ${printableBytes(raw)}`);
  return bytesToLatin1(raw).slice(1, -2);
}

Deno.test("modules cannot be loaded", async () => {
  await withServer("enable-module-command yes\n", async (client) => {
    assert.equal(
      await errorOf(client, "module load /x.so"),
      "ERR Error loading the extension. AiKv does not load modules.",
    );
  });
});

Deno.test("modules may not be loaded unless the configuration says so, but listed", async () => {
  await withServer("", async (client) => {
    assert.match(
      await errorOf(client, "module load x"),
      /^ERR MODULE command not allowed\. If the enable-module-command option/,
    );
    const modules = [
      ["ReJSON", 80800],
      ["vectorset", 1],
      ["bf", 80800],
      ["search", 80800],
      ["timeseries", 80800],
    ].map((
      [name, version],
    ) => ["name", name, "ver", version, "path", "", "args", []]);
    assert.deepEqual(await client.call("MODULE", "LIST"), modules);
    const hello = await client.call("HELLO") as PlainValue[];
    assert.deepEqual(hello.at(-1), modules);
    assert.match(
      await client.call("INFO", "modules") as string,
      /^module:name=ReJSON,ver=80800,/m,
    );
  });
});

Deno.test("WAITAOF replies when the disk has what was written before", async () => {
  for (const engine of ["", "storage-engine lsm\n"]) {
    const config = `${engine}appendonly yes\nappendfsync no\n`;
    await withServer(config, async (client, other) => {
      await client.call("SET", "k", "v");
      // Nobody syncs: it goes on waiting.
      assert.deepEqual(await client.call("WAITAOF", "1", "0", "50"), [0, 0]);
      const waiting = client.call("WAITAOF", "1", "0", "0");
      await sleep(50);
      await other.call("CONFIG", "SET", "appendfsync", "everysec");
      assert.deepEqual(await waiting, [1, 0]);
      assert.deepEqual(await client.call("WAITAOF", "1", "0", "0"), [1, 0]);
      await other.call("CONFIG", "SET", "appendfsync", "always");
      const replies = await client.pipeline([
        ["SET", "k", "w"],
        ["WAITAOF", "1", "0", "0"],
        ["WAITAOF", "1", "1", "20"],
      ]);
      assert.deepEqual(
        replies.map(({ raw }) => bytesToLatin1(raw)),
        ["+OK\r\n", "*2\r\n:1\r\n:0\r\n", "*2\r\n:1\r\n:0\r\n"],
      );
    });
  }
});

Deno.test("WAITAOF that waits when the append-only file is turned off gets an error", async () => {
  await withServer(
    "appendonly yes\nappendfsync no\n",
    async (client, other) => {
      await client.call("SET", "k", "v");
      const waiting = client.send("WAITAOF", "1", "0", "0");
      await until(
        "WAITAOF waits",
        async () => await infoField(other, "blocked_clients") === "1",
      );
      await other.call("CONFIG", "SET", "appendonly", "no");
      assert.match(
        bytesToLatin1((await waiting).raw),
        /^-ERR WAITAOF cannot be used when numlocal is set but appendonly/,
      );
    },
  );
});

/** What hardened configurations name, whether a server has it or not. */
const HARDENED = `
loadmodule /usr/lib/redis/modules/rejson.so
rename-command REPLICAOF ""
rename-command SLAVEOF ""
rename-command MIGRATE ""
rename-command CLUSTER hidden
replicaof no one
cluster-enabled no
min-replicas-to-write 0
user app on >secret ~app:* &* +@all -@dangerous -module -cluster -failover
user replica on >secret +psync +replconf +ping
user sentinel on >secret allchannels +multi +slaveof +ping +exec +subscribe +config|rewrite +role +publish +info +client|setname +client|kill +script|kill +wait +waitaof
`;

Deno.test("a configuration that names commands of replicas, clusters and modules starts", async () => {
  await withServer(HARDENED, async (client) => {
    assert.match(await errorOf(client, "replicaof no one"), /unknown command/);
    assert.match(await errorOf(client, "hidden info"), /cluster support/);
    for (const rule of ["+cluster|info", "-cluster|reset", "+migrate"]) {
      assert.equal(await client.call("ACL", "SETUSER", "app", rule), "OK");
    }
    assert.equal(
      await client.call("ACL", "DRYRUN", "replica", "PSYNC", "?", "-1"),
      "OK",
    );
    await client.call("AUTH", "app", "secret");
    assert.match(await errorOf(client, "module list"), /^NOPERM User app /);
    assert.match(await errorOf(client, "hidden nodes"), /^NOPERM User app /);
    assert.match(await errorOf(client, "hidden info"), /cluster support/);
  });
});

redisTest(
  "min-replicas-to-write refuses writes as Redis does where there is no replica",
  async () => {
    await using pair = await startPair({ config: "min-replicas-to-write 1\n" });
    const [expected, got] = await Promise.all(
      [pair.reference, pair.subject].map(async (server) => {
        using client = await server.connect();
        const replies: string[] = [];
        for (
          const command of [
            ["SET", "k", "v"],
            ["GET", "k"],
            ["PING"],
            ["EVAL", "return redis.pcall('SET', 'k', 'v')", "0"],
            ["MULTI"],
            ["INCR", "k"],
            ["EXEC"],
            ["CONFIG", "SET", "min-replicas-max-lag", "0"],
            ["SET", "k", "v"],
            ["CONFIG", "SET", "min-replicas-max-lag", "10"],
            ["SET", "k", "v"],
          ]
        ) replies.push(bytesToLatin1((await client.send(...command)).raw));
        return replies;
      }),
    );
    assert.deepEqual(got, expected);
  },
);
