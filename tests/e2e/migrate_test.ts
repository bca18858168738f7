/** MIGRATE between AiKv and Redis, in both directions, under load and over TLS. */

import { strict as assert } from "node:assert";
import { writeTlsFiles } from "../_support/certificates.ts";
import { infoField, until } from "../_support/contents.ts";
import {
  aikvBinary,
  encodeCommand,
  findFreePort,
  interoperabilityTest,
  redisBinary,
  redisTest,
  type RespClient,
  scaled,
  SeededRandom,
  sleep,
  startServer,
  testSeed,
} from "../_support/mod.ts";
import { valueDigest } from "../differential/_digest.ts";
import { KINDS, valueCommands } from "../differential/_values.ts";
import { ENGINES } from "../suites/_engines.ts";

const MOVES = scaled(50);

async function digests(client: RespClient, keys: readonly string[]) {
  const found: Record<string, string> = {};
  for (const key of keys) found[key] = await valueDigest(client, key);
  return found;
}

for (
  const [from, to] of [["AiKv", "AiKv"], ["AiKv", "Redis"], ["Redis", "AiKv"]]
) {
  const start = (name: string) =>
    startServer({ binary: name === "AiKv" ? aikvBinary() : redisBinary() });
  const test = from === to ? redisTest : interoperabilityTest;
  test(
    `values of all types migrate from ${from} to ${to} as they are`,
    async () => {
      await using source = await start(from);
      await using target = await start(to);
      using here = await source.connect();
      using there = await target.connect();
      const seed = testSeed();
      const random = new SeededRandom(seed);
      for (const kind of KINDS) {
        await here.pipeline(valueCommands(random.fork(), kind, kind));
      }
      await here.call("PEXPIRE", KINDS[0], 1_000_000);
      const expected = await digests(here, KINDS);
      const move = ["MIGRATE", "127.0.0.1", target.port, "", 0, 60_000];
      assert.equal(await here.call(...move, "KEYS", ...KINDS), "OK");
      assert.equal(await here.call("DBSIZE"), 0);
      assert.deepEqual(await digests(there, KINDS), expected, `seed ${seed}`);
      const leftMs = Number(await there.call("PTTL", KINDS[0]));
      assert.ok(leftMs > 900_000 && leftMs <= 1_000_000, `${leftMs} ms`);
    },
  );
}

interoperabilityTest("a document that Redis cannot hold stays", async () => {
  await using source = await startServer();
  await using target = await startServer({ binary: redisBinary() });
  using here = await source.connect();
  await here.call("JSON.SET", "document", "$", "[1]");
  await assert.rejects(
    here.call("MIGRATE", "127.0.0.1", target.port, "document", 0, 1000),
    /ERR Target instance replied with error: ERR Bad data format/,
  );
  assert.equal(await here.call("EXISTS", "document"), 1);
});

for (const [engine, options] of Object.entries(ENGINES)) {
  Deno.test(`no write to a key is lost while it migrates again and again (${engine})`, async () => {
    await using source = await startServer({ options });
    await using target = await startServer();
    using writer = await source.connect({ timeoutMs: 60_000 });
    using mover = await source.connect({ timeoutMs: 60_000 });
    using there = await target.connect();
    let isWriting = true;
    let moves = 0;
    let next = 0;
    const write = async () => {
      for (; moves < MOVES; next += 3) {
        await writer.call("RPUSH", "k", next);
        await writer.pipeline([
          ["MULTI"],
          ["RPUSH", "k", next + 1],
          ["EXEC"],
          ["EVAL", "return redis.call('RPUSH', 'k', ARGV[1])", 0, next + 2],
        ]);
      }
      isWriting = false;
    };
    const moved: number[] = [];
    const take = async () => {
      const elements = await there.call("LRANGE", "k", 0, -1) as string[];
      moved.push(...elements.map(Number));
      await there.call("DEL", "k");
    };
    const writing = write();
    const command = ["MIGRATE", "127.0.0.1", target.port, "k", 0, 10_000];
    while (isWriting) {
      if (await mover.call(...command) !== "OK") continue;
      moves++;
      await take();
    }
    await writing;
    if (await mover.call(...command) === "OK") await take();
    assert.deepEqual(moved, Array.from({ length: next }, (_, i) => i));
  });
}

Deno.test("a server that is told to end deletes first what has moved elsewhere", async () => {
  await using source = await startServer({
    options: ["--appendonly", "yes"],
  });
  await using target = await startServer();
  using here = await source.connect();
  using there = await target.connect();
  await here.call("SET", "k", "v");
  await there.call("CLIENT", "PAUSE", 60_000, "WRITE");
  await here.write(
    encodeCommand(["MIGRATE", "127.0.0.1", target.port, "k", 0, 60_000]),
  );
  await until(
    "the target holds the key back",
    async () => await infoField(there, "blocked_clients") === "1",
  );
  source.signal("SIGTERM");
  await source.waitForLog(/Received SIGTERM/);
  // Time for a server that would not wait to end.
  await sleep(500);
  await there.call("CLIENT", "UNPAUSE");
  assert.equal((await source.waitForExit()).code, 0);
  const folder = `${source.directory}/appendonlydir`;
  const [log] = [...Deno.readDirSync(folder)]
    .filter(({ name }) => name.endsWith(".incr.aof"));
  const text = await Deno.readTextFile(`${folder}/${log.name}`);
  assert.match(text, /DEL\r\n\$1\r\nk\r\n/);
  assert.equal(await there.call("GET", "k"), "v");
});

Deno.test("with tls-cluster, MIGRATE speaks TLS and shows a certificate", async () => {
  const directory = await Deno.makeTempDir({ prefix: "aikv-tls-" });
  try {
    const options = await writeTlsFiles(directory);
    const tlsPort = findFreePort();
    await using target = await startServer({
      options: [...options, "--tls-port", String(tlsPort)],
    });
    await using source = await startServer({
      options: [...options, "--tls-cluster", "yes"],
    });
    using here = await source.connect();
    using there = await target.connect();
    await here.call("SET", "k", "v");
    const to = (port: number) =>
      here.call("MIGRATE", "localhost", port, "k", 0, 2000);
    await assert.rejects(to(target.port), /IOERR/);
    assert.equal(await to(tlsPort), "OK");
    assert.equal(await there.call("GET", "k"), "v");
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
});
