/** MIGRATE between servers in this process, whose connections can be frozen and cut. */
import assert from "node:assert/strict";
import { toBytes } from "../../../src/base/byte_string.ts";
import { MemoryFiles } from "../../_support/memory_files.ts";
import { openEngine } from "./lsm_harness.ts";
import { type TestClient, TestServer } from "./server_harness.ts";
import { Migrations } from "../../../src/migrate/node/migrations.ts";

const PORT = 7000;
const LOOKS_MAX = 200;

interface Pair {
  readonly source: TestServer;
  readonly target: TestServer;
  readonly here: TestClient;
  readonly there: TestClient;
}

async function pair(settings: Record<string, string> = {}): Promise<Pair> {
  const source = await TestServer.start(settings);
  const target = await TestServer.start();
  source.network.servers.set(
    PORT,
    (stream) => target.server.clients.accept(stream),
  );
  return { source, target, here: source.connect(), there: target.connect() };
}

/** The reply, when it comes; two blanks in a command stand around an empty argument. */
async function replyOf(client: TestClient, command?: string): Promise<string> {
  let reply = command === undefined ? "" : await client.send(command);
  for (let looks = 0; reply === "" && looks < LOOKS_MAX; looks++) {
    reply = await client.receive();
  }
  return reply;
}

/** Begins a transfer that goes no further before its connection thaws. */
async function startFrozen({ source, here }: Pair, command: string) {
  source.network.isFrozen = true;
  assert.equal(await here.send(command), "");
  while (source.server.get(Migrations).inTransit.isEmpty) await here.receive();
  source.network.isFrozen = false;
  const link = source.network.links.at(-1)!;
  return {
    thaw: () => link.isFrozen = false,
    cut: () => link.far.close(),
    fill: () => link.isFull = true,
  };
}

const MOVE = `MIGRATE h ${PORT} k 0 5000`;

// ------------------------------------------------------------------ the basics

Deno.test("MIGRATE moves a key with its time to live, and propagates a DEL", async () => {
  const { source, here, there } = await pair();
  await here.send("SET k v PX 5000", "SET stays v");
  source.takeBatches();
  assert.equal(await replyOf(here, `MIGRATE h ${PORT} k 3 1000`), "+OK\r\n");
  assert.equal(await here.send("EXISTS k stays"), ":1\r\n");
  assert.equal(
    await there.send("SELECT 3", "GET k", "PTTL k"),
    "+OK\r\n$1\r\nv\r\n:5000\r\n",
  );
  assert.deepEqual(source.takeBatches(), [
    { isTransaction: false, effects: ["0 DEL k"] },
  ]);
});

Deno.test("MIGRATE deletes the keys that have arrived, and no others", async () => {
  const { source, here, there } = await pair();
  await here.send("SET a 1", "SET b 2", "SET c 3");
  await there.send("SET b busy");
  source.takeBatches();
  assert.equal(
    await replyOf(here, `MIGRATE h ${PORT}  0 1000 KEYS a b nosuch c`),
    "-ERR Target instance replied with error: BUSYKEY Target key name already exists.\r\n",
  );
  assert.equal(await here.send("KEYS *"), "*1\r\n$1\r\nb\r\n");
  assert.equal(await there.send("GET b", "DBSIZE"), "$4\r\nbusy\r\n:3\r\n");
  assert.deepEqual(source.takeBatches(), [
    { isTransaction: false, effects: ["0 DEL a c"] },
  ]);
  assert.equal(
    await replyOf(here, `MIGRATE h ${PORT} b 0 1000 REPLACE`),
    "+OK\r\n",
  );
  assert.equal(await there.send("GET b"), "$1\r\n2\r\n");
});

Deno.test("MIGRATE COPY leaves the keys, and propagates nothing", async () => {
  const { source, here, there } = await pair();
  await here.send("RPUSH a 1 2", "JSON.SET b $ [1]");
  source.takeBatches();
  assert.equal(
    await replyOf(here, `MIGRATE h ${PORT}  0 1000 COPY KEYS a b`),
    "+OK\r\n",
  );
  assert.equal(await here.send("EXISTS a b"), ":2\r\n");
  assert.equal(await there.send("LLEN a", "JSON.GET b"), ":2\r\n$3\r\n[1]\r\n");
  assert.deepEqual(source.takeBatches(), []);
});

Deno.test("MIGRATE of keys that are not there connects to nobody", async () => {
  const { source, here } = await pair();
  assert.equal(await here.send(MOVE), "+NOKEY\r\n");
  assert.equal(source.network.links.length, 0);
});

Deno.test("MIGRATE into a database that the other server does not have leaves nothing anywhere else", async () => {
  const { here, there } = await pair();
  await here.send("SET k v");
  assert.equal(
    await replyOf(here, `MIGRATE h ${PORT} k 99 1000`),
    "-ERR Target instance replied with error: ERR DB index is out of range\r\n",
  );
  assert.equal(await here.send("EXISTS k"), ":1\r\n");
  assert.equal(await there.send("EXISTS k"), ":0\r\n");
});

Deno.test("MIGRATE is refused where it would hold up the whole server", async () => {
  const { source, here } = await pair();
  await here.send("SET k v");
  const refusal = "MIGRATE is not allowed in a transaction or script";
  assert.match(await here.send("MULTI", MOVE, "EXEC"), new RegExp(refusal));
  const script = `return(redis.call('MIGRATE','h',${PORT},'k',0,100))`;
  assert.match(await here.send(`EVAL ${script} 0`), new RegExp(refusal));
  source.server.state.followsMaster = true;
  assert.equal(
    await here.send(MOVE),
    "-ERR MIGRATE is not allowed on a replica\r\n",
  );
});

// --------------------------------------------------------- what others may do

Deno.test("a write to a key on its way is not lost: it comes after the key has gone", async () => {
  const servers = await pair();
  const { source, here, there } = servers;
  await here.send("SET k old");
  const { thaw } = await startFrozen(servers, MOVE);
  const other = source.connect();
  assert.equal(await other.send("APPEND k new"), "");
  thaw();
  assert.equal(await replyOf(here), "+OK\r\n");
  assert.equal(await replyOf(other), ":3\r\n");
  assert.equal(await here.send("GET k"), "$3\r\nnew\r\n");
  assert.equal(await there.send("GET k"), "$3\r\nold\r\n");
});

Deno.test("commands that may reach a key on its way wait for it, all others are served", async () => {
  const servers = await pair({ "enable-debug-command": "yes" });
  const { source, here } = servers;
  await here.send("SET k v", "SET a v");
  const { thaw } = await startFrozen(servers, MOVE);
  const waiting: TestClient[] = [];
  for (
    const [isHeldUp, ...commands] of [
      [true, "GET k"],
      [true, "MGET a k"],
      [true, "SORT a BY w_*"],
      [true, "SORT nosuch GET *"],
      [true, "EVAL return 0"],
      [true, "DBSIZE"],
      [true, "KEYS *"],
      [true, "FLUSHALL"],
      [true, "SWAPDB 0 1"],
      [true, "REPLICAOF NO ONE"],
      [true, "CLIENT PAUSE 1"],
      [true, "DEBUG OBJECT k"],
      [true, MOVE],
      [true, "MULTI", "GET a", "GET k", "EXEC"],
      [true, "SELECT 1", "MULTI", "SELECT 0", "GET k", "EXEC"],
      [true, "SELECT 1", "COPY a k DB 0"],
      [false, "GET a"],
      [false, "SET b v"],
      [false, "PING"],
      [false, "INFO clients"],
      [false, "MULTI", "GET a", "EXEC"],
      [false, "SELECT 1", "SET k v"],
    ] as const
  ) {
    const client = source.connect();
    for (const command of commands.slice(0, -1)) {
      assert.notEqual(await client.send(command), "", command);
    }
    const last = commands.at(-1)!;
    assert.equal(await client.send(last) === "", isHeldUp, commands.join("; "));
    if (isHeldUp) waiting.push(client);
  }
  thaw();
  assert.equal(await replyOf(here), "+OK\r\n");
  // CLIENT PAUSE has had its turn.
  await source.elapse(10);
  for (const client of waiting) assert.notEqual(await replyOf(client), "");
});

Deno.test("a key that is being copied can be read, but not changed", async () => {
  const servers = await pair();
  const { source, here } = servers;
  await here.send("SET k v");
  const { thaw } = await startFrozen(servers, `${MOVE} COPY`);
  const reader = source.connect();
  assert.equal(await reader.send("GET k", "DBSIZE"), "$1\r\nv\r\n:1\r\n");
  assert.equal(await reader.send("DEL k"), "");
  thaw();
  assert.equal(await replyOf(here), "+OK\r\n");
  assert.equal(await replyOf(reader), ":1\r\n");
});

Deno.test("however many keys are on their way, a script gets its turn", async () => {
  const servers = await pair();
  const { source, here, there } = servers;
  await here.send("SET k v", "SET next v");
  const { thaw } = await startFrozen(servers, MOVE);
  const script = source.connect();
  assert.equal(await script.send("EVAL return{} 0"), "");
  const second = source.connect();
  assert.equal(await second.send(`MIGRATE h ${PORT} next 0 1000`), "");
  assert.equal(await there.send("EXISTS next"), ":0\r\n");
  thaw();
  assert.equal(await replyOf(script), "*0\r\n");
  assert.equal(await replyOf(second), "+OK\r\n");
  assert.equal(await replyOf(here), "+OK\r\n");
});

Deno.test("CLIENT UNBLOCK cannot call off keys that are on their way", async () => {
  const servers = await pair();
  const { source, here } = servers;
  const id = (await here.send("SET k v", "CLIENT ID")).match(/:(\d+)/)![1];
  const { thaw } = await startFrozen(servers, MOVE);
  const other = source.connect();
  assert.equal(await other.send(`CLIENT UNBLOCK ${id}`), ":0\r\n");
  thaw();
  assert.equal(await replyOf(here), "+OK\r\n");
});

Deno.test("a client that waits is not served into a key on its way", async () => {
  const servers = await pair();
  const { source, here, there } = servers;
  await here.send("RPUSH k old");
  const waiting = source.connect();
  assert.equal(await waiting.send("BLMOVE from k LEFT RIGHT 0"), "");
  const { thaw } = await startFrozen(servers, MOVE);
  const other = source.connect();
  assert.equal(await other.send("RPUSH from new"), ":1\r\n");
  assert.equal(await waiting.receive(), "");
  thaw();
  assert.equal(await replyOf(here), "+OK\r\n");
  assert.equal(await replyOf(waiting), "$3\r\nnew\r\n");
  assert.equal(await here.send("LRANGE k 0 -1"), "*1\r\n$3\r\nnew\r\n");
  assert.equal(await there.send("LRANGE k 0 -1"), "*1\r\n$3\r\nold\r\n");
});

Deno.test("nobody waits for a server that is being connected to, and the key goes as it is then", async () => {
  const { source, here, there } = await pair();
  await here.send("SET k old", "SET gone v");
  let connect = () => {};
  source.network.delay = new Promise((resolve) => connect = resolve);
  assert.equal(await here.send(MOVE), "");
  const second = source.connect();
  assert.equal(await second.send(`MIGRATE h ${PORT} gone 0 1000`), "");
  const other = source.connect();
  assert.equal(await other.send("SET k new", "DEL gone"), "+OK\r\n:1\r\n");
  connect();
  assert.equal(await replyOf(here), "+OK\r\n");
  assert.equal(await replyOf(second), "+NOKEY\r\n");
  assert.equal(await there.send("GET k"), "$3\r\nnew\r\n");
});

Deno.test("MONITOR, commandstats and the slow log have a MIGRATE once, without its password", async () => {
  const { source, here } = await pair({ "slowlog-log-slower-than": "0" });
  await here.send("SET k v");
  const monitor = source.connect();
  await monitor.send("MONITOR");
  await replyOf(here, `MIGRATE h ${PORT} k 0 1000 AUTH2 default secret`);
  const shown = await monitor.receive();
  assert.equal(shown.match(/MIGRATE/g)?.length, 1, shown);
  assert.match(
    await here.send("INFO commandstats"),
    /cmdstat_migrate:calls=1,/,
  );
  const slow = await here.send("SLOWLOG GET 10");
  assert.equal(slow.match(/MIGRATE/g)?.length, 1, slow);
  assert.ok(!`${slow}${shown}`.includes("secret"));
});

// --------------------------------------------------------- what may go wrong

Deno.test("a client that goes does not stop its keys: they arrive, and are deleted here", async () => {
  const servers = await pair();
  const { source, here, there } = servers;
  await here.send("SET k v", "CLIENT REPLY SKIP");
  const { thaw } = await startFrozen(servers, MOVE);
  source.takeBatches();
  const other = source.connect();
  assert.equal(await other.send("CLIENT KILL TYPE normal"), ":1\r\n");
  assert.ok(here.isClosed);
  assert.equal(await other.send("GET k"), "");
  thaw();
  assert.equal(await replyOf(other), "$-1\r\n");
  assert.equal(await there.send("GET k"), "$1\r\nv\r\n");
  assert.deepEqual(source.takeBatches(), [
    { isTransaction: false, effects: ["0 DEL k"] },
  ]);
});

Deno.test("a client that has sent its last byte is told that its keys have arrived, and closed then", async () => {
  const servers = await pair();
  const { here } = servers;
  await here.send("SET k v");
  const { thaw } = await startFrozen(servers, MOVE);
  await here.hangUp();
  assert.ok(!here.isClosed);
  thaw();
  assert.equal(await replyOf(here), "+OK\r\n");
  await here.receive();
  assert.ok(here.isClosed);
});

Deno.test("a key whose time is over while it is on its way goes once", async () => {
  const { source, here, there } = await pair();
  await here.send("SET first v");
  await replyOf(here, `MIGRATE h ${PORT} first 0 1000`);
  const [link] = source.network.links;
  // The connection is there, so the key is sent at once.
  link.isFrozen = true;
  await here.send("SET k v PX 50");
  assert.equal(await here.send(MOVE), "");
  source.takeBatches();
  await source.elapse(100);
  link.isFrozen = false;
  assert.equal(await replyOf(here), "+OK\r\n");
  assert.equal(await here.send("EXISTS k"), ":0\r\n");
  assert.equal(await there.send("PTTL k"), ":50\r\n");
  assert.deepEqual(source.takeBatches().map(({ effects }) => effects), [
    ["0 DEL k"],
  ]);
});

Deno.test("a key whose time is over before it is sent is not sent", async () => {
  const servers = await pair();
  const { source, here, there } = servers;
  await here.send("SET k v PX 50");
  const { thaw } = await startFrozen(servers, MOVE);
  await source.elapse(100);
  thaw();
  assert.equal(await replyOf(here), "+OK\r\n");
  assert.equal(await here.send("EXISTS k"), ":0\r\n");
  assert.equal(await there.send("EXISTS k"), ":0\r\n");
});

Deno.test("a server that cannot be reached, falls silent or hangs up gets no key", async () => {
  const servers = await pair();
  const { source, here } = servers;
  await here.send("SET k v");
  assert.equal(
    await replyOf(here, "MIGRATE h 1 k 0 1000"),
    "-IOERR error or timeout writing to target instance\r\n",
  );
  await startFrozen(servers, `MIGRATE h ${PORT} k 0 30`);
  const other = source.connect();
  assert.equal(await other.send("GET k"), "");
  await new Promise((resolve) => setTimeout(resolve, 40));
  const failure = "-IOERR error or timeout reading to target instance\r\n";
  assert.equal(await replyOf(here), failure);
  assert.equal(await replyOf(other), "$1\r\nv\r\n");
  const { cut, thaw } = await startFrozen(servers, MOVE);
  cut();
  thaw();
  assert.equal(await replyOf(here), failure);
  const { fill, thaw: thawFull } = await startFrozen(
    servers,
    `MIGRATE h ${PORT} k 0 30`,
  );
  fill();
  thawFull();
  await new Promise((resolve) => setTimeout(resolve, 40));
  assert.equal(
    await replyOf(here),
    "-IOERR error or timeout writing to target instance\r\n",
  );
  assert.equal(await here.send("EXISTS k"), ":1\r\n");
  assert.match(await here.send("INFO stats"), /migrate_cached_sockets:0\r/);
});

Deno.test("a server that cannot be reached says nothing about the next one", async () => {
  const { here } = await pair();
  await here.send("SET k v");
  here.stream.push(toBytes(`MIGRATE h 1 k 0 1000\r\n${MOVE}\r\nPING\r\n`));
  let replies = "";
  while (!replies.endsWith("+PONG\r\n")) replies += await replyOf(here);
  assert.match(replies, /^-IOERR .*\r\n\+OK\r\n\+PONG\r\n$/);
});

Deno.test("a connection is kept for ten seconds, and replaced if the other side has closed it", async () => {
  const { source, here, there } = await pair();
  const { links } = source.network;
  const migrate = async (key: string) => {
    await here.send(`SET ${key} v`);
    assert.equal(
      await replyOf(here, `MIGRATE h ${PORT} ${key} 0 1000`),
      "+OK\r\n",
    );
  };
  const kept = async () =>
    (await here.send("INFO stats")).match(/migrate_cached_sockets:(\d+)/)?.[1];
  await migrate("a");
  await migrate("b");
  assert.equal(links.length, 1);
  assert.equal(await kept(), "1");
  links[0].far.close();
  await migrate("c");
  assert.equal(links.length, 2);
  source.nowMs += 9_000;
  source.server.get(Migrations).targets.cron();
  assert.equal(await kept(), "1");
  source.nowMs += 2_000;
  source.server.get(Migrations).targets.cron();
  assert.equal(await kept(), "0");
  assert.ok(links[1].near.isClosed);
  assert.equal(await there.send("EXISTS a b c"), ":3\r\n");
});

Deno.test("nobody uses a connection that another has logged in", async () => {
  const { here, there } = await pair();
  await there.send("CONFIG SET requirepass secret");
  await here.send("SET a v", "SET b v", "SET c v");
  const replies = [];
  for (const rest of ["a 0 1000 AUTH secret", "b 0 1000", "c 0 1000 AUTH x"]) {
    replies.push(await replyOf(here, `MIGRATE h ${PORT} ${rest}`));
  }
  const error = "-ERR Target instance replied with error:";
  assert.deepEqual(replies, [
    "+OK\r\n",
    `${error} NOAUTH Authentication required.\r\n`,
    `${error} WRONGPASS invalid username-password pair or user is disabled.\r\n`,
  ]);
  assert.equal(await here.send("EXISTS a b c"), ":2\r\n");
});

Deno.test("a key that the other server has no memory for stays", async () => {
  const { here, there } = await pair();
  await there.send("CONFIG SET maxmemory 1");
  await here.send("SET k v");
  assert.match(
    await replyOf(here, MOVE),
    /^-ERR Target instance replied with error: OOM command not allowed/,
  );
  assert.equal(await here.send("EXISTS k"), ":1\r\n");
});

Deno.test("keys that are on the disk migrate, too", async () => {
  const source = await TestServer.start({ "storage-engine": "lsm" });
  const target = await TestServer.start();
  source.network.servers.set(
    PORT,
    (stream) => target.server.clients.accept(stream),
  );
  const engine = await openEngine(source, new MemoryFiles());
  const here = source.connect();
  await here.send("SET a 1", "RPUSH b 1 2");
  engine.evictAll();
  assert.equal(
    await replyOf(here, `MIGRATE h ${PORT}  0 1000 KEYS a b`),
    "+OK\r\n",
  );
  assert.equal(await here.send("EXISTS a b"), ":0\r\n");
  assert.equal(
    await target.connect().send("GET a", "LLEN b"),
    "$1\r\n1\r\n:2\r\n",
  );
});
