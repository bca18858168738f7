// What the package promises as a library; runs where it is installed.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtemp, readdir, rm } from "node:fs/promises";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { start } from "aikv";

/** The reply to one command. */
function ask(port, command) {
  return new Promise((resolve, reject) => {
    const socket = connect(port, "127.0.0.1");
    socket.on("error", reject);
    socket.on("close", () => reject(new Error("closed")));
    socket.on("data", (bytes) => {
      socket.destroy();
      resolve(String(bytes));
    });
    socket.write(`${command}\r\n`);
  });
}

for (const runAs of ["thread", "process"]) {
  test(`a server in a ${runAs}: emptied, set forward, stopped`, async () => {
    const redis = await start({ runAs });
    assert.equal(redis.url, `redis://127.0.0.1:${redis.port}`);
    assert.equal(await ask(redis.port, "SET key value EX 100"), "+OK\r\n");
    await redis.advance(99_000);
    assert.equal(await ask(redis.port, "EXISTS key"), ":1\r\n");
    await redis.advance(1000);
    assert.equal(await ask(redis.port, "DBSIZE"), ":0\r\n");
    await ask(redis.port, "SET key value");
    await redis.clear();
    assert.equal(await ask(redis.port, "DBSIZE"), ":0\r\n");
    await redis.stop();
    await redis.stop();
    await assert.rejects(ask(redis.port, "PING"), { code: "ECONNREFUSED" });
  });
}

test("a key is gone after exactly its time to live, every time", async () => {
  const redis = await start();
  const socket = connect(redis.port, "127.0.0.1");
  const send = (command) => {
    socket.write(`${command}\r\n`);
    return new Promise((resolve) => socket.once("data", resolve));
  };
  for (let round = 0; round < 200; round++) {
    await send("SET session Ada EX 3600");
    await redis.advance(3_600_000);
    assert.equal(String(await send("GET session")), "$-1\r\n");
  }
  socket.destroy();
  await redis.stop();
});

test("clearing keeps cached scripts, and removes functions", async () => {
  const redis = await start();
  const [, sha] = (await ask(redis.port, "SCRIPT LOAD 'return 7'")).split(
    "\r\n",
  );
  const library =
    "#!lua name=lib\\nredis.register_function('f', function() return 1 end)";
  assert.match(await ask(redis.port, `FUNCTION LOAD "${library}"`), /\nlib/);
  await redis.clear();
  assert.equal(await ask(redis.port, `EVALSHA ${sha} 0`), ":7\r\n");
  assert.equal(await ask(redis.port, "FUNCTION LIST"), "*0\r\n");
  await redis.stop();
});

test("ten side by side have nothing in common", async () => {
  const servers = await Promise.all(Array.from({ length: 10 }, () => start()));
  await Promise.all(servers.map(({ port }) => ask(port, `SET port ${port}`)));
  for (const { port } of servers) {
    assert.match(await ask(port, "GET port"), new RegExp(`\n${port}\r`));
  }
  await Promise.all(servers.map((server) => server.stop()));
});

test("a password is in the URL, and in nobody's way", async () => {
  const redis = await start({ config: { requirepass: "s e:cret" } });
  assert.match(redis.url, /^redis:\/\/:s%20e%3Acret@127/);
  assert.match(await ask(redis.port, "PING"), /^-NOAUTH/);
  await redis.clear();
  await redis.advance(1);
  await redis.stop();
});

test("a list in the configuration is words of a line, or several lines", async () => {
  const redis = await start({
    config: {
      save: ["3600 1", "60 100"],
      bind: ["127.0.0.1", "-::1"],
      user: ["ada on nopass ~* +@all", "bob on >secret ~* +get"],
      "latency-tracking-info-percentiles": [50, 99],
      maxmemory: undefined,
      dir: tmpdir(),
    },
  });
  const valueOf = async (name) =>
    (await ask(redis.port, `CONFIG GET ${name}`)).split("\r\n")[4];
  assert.equal(await valueOf("save"), "3600 1 60 100");
  assert.equal(await valueOf("bind"), "127.0.0.1 -::1");
  assert.equal(await valueOf("latency-tracking-info-percentiles"), "50 99");
  assert.match(await ask(redis.port, "ACL USERS"), /ada[^]*bob/);
  await ask(redis.port, "CONFIG SET save ''");
  await redis.stop();
  const one = await start({ config: { user: "ada on nopass" }, port: 0 });
  assert.match(await ask(one.port, "ACL USERS"), /ada/);
  await one.stop();
  const placed = await start({ config: { port: one.port } });
  assert.equal(placed.port, one.port);
  await placed.stop();
});

test("nothing that clients may do keeps its owner from clearing and stopping it", async () => {
  const full = await start({
    config: { maxclients: 1, "rename-command": ["SHUTDOWN", ""] },
  });
  const socket = connect(full.port, "127.0.0.1").on("error", () => {});
  socket.write("PING\r\n");
  await new Promise((resolve) => socket.once("data", resolve));
  await full.clear();
  await full.stop();
  const busy = await start({ config: { "busy-reply-threshold": 10 } });
  ask(busy.port, "EVAL 'while true do end' 0").catch(() => {});
  while (!/^-BUSY/.test(await ask(busy.port, "PING")));
  await busy.stop();
});

test("a store of the LSM engine is where its directory is", async () => {
  const dir = await mkdtemp(join(tmpdir(), "aikv-lsm-"));
  const config = { dir, "storage-engine": "lsm", maxmemory: "16mb" };
  const redis = await start({ config });
  const script =
    "for i = 1, 30000 do redis.call('SET', i, ('x'):rep(1000)) end";
  await ask(redis.port, `EVAL "${script}" 0`);
  const members =
    "for i = 1, 30000 do redis.call('ZADD', 'board', i, 'player' .. i) end";
  await ask(redis.port, `EVAL "${members}" 0`);
  await ask(redis.port, "BGREWRITEAOF");
  const hasTables = async () =>
    (await readdir(join(dir, "lsm"))).some((name) => name.endsWith(".sst"));
  for (let tries = 0; !await hasTables(); tries++) {
    assert.ok(tries < 200, "nothing was written to a table");
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
  await redis.stop();
  const again = await start({ config });
  assert.equal(await ask(again.port, "DBSIZE"), ":30001\r\n");
  assert.equal(await ask(again.port, "ZRANK board player20000"), ":19999\r\n");
  assert.equal(await ask(again.port, "KEYS b*"), "*1\r\n$5\r\nboard\r\n");
  const isCompacted = async () =>
    /lsm_level6_tables:[1-9]/.test(await ask(again.port, "INFO lsm"));
  for (let tries = 0; !await isCompacted(); tries++) {
    assert.ok(tries < 600, "no table was compacted");
    // The first checkpoint may not have ended yet.
    await ask(again.port, "LSM COMPACT");
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
  await again.stop();
  await rm(dir, { recursive: true });
});

test("what the process preloads is not loaded for the server", {
  skip: "Deno" in globalThis,
}, () => {
  const output = execFileSync(process.execPath, [
    "--import",
    'data:text/javascript,console.log("loaded")',
    "--eval",
    'require("aikv").start().then((redis) => redis.stop())',
  ]);
  assert.equal(String(output), "loaded\n");
});

test("why a server does not start is told", async () => {
  await assert.rejects(start({ config: { "no-such": "1" } }), /no-such/);
  const redis = await start();
  await assert.rejects(start({ port: redis.port }), /address already in use/i);
  await redis.stop();
});

test("a server whose end nobody has asked for says so", async () => {
  const redis = await start({ config: { "enable-debug-command": "yes" } });
  await ask(redis.port, "SHUTDOWN NOSAVE").catch(() => {});
  await assert.rejects(redis.clear(), /has ended/);
});

// Left running on purpose: the process ends all the same.
await start();
await start({ runAs: "process" });

test("an unknown option is a warning", async () => {
  const warnings = [];
  const note = ({ code, message }) =>
    code === "AIKV_UNKNOWN_OPTION" && warnings.push(message);
  process.on("warning", note);
  const redis = await start({ host: "127.0.0.1", prot: 1, maxmemory: "1mb" });
  process.off("warning", note);
  assert.match(await ask(redis.port, "PING"), /PONG/);
  await redis.stop();
  assert.match(warnings[0], /unknown option 'host'/);
  assert.match(warnings[1], /'prot'. Did you mean 'port'\?/);
  assert.match(warnings[2], /the server's go in config/);
});

test("a mistyped server option or a wrong type is an error", async () => {
  for (
    const [options, message] of [
      [6379, /the options must be an object, not 6379/],
      [null, /the options must be an object/],
      [{ port: "redis" }, /port must be an integer/],
      [{ port: true }, /port must be an integer/],
      [{ port: 65536 }, /port must be an integer/],
      [{ runAs: "proces" }, /runAs must be "thread" or "process"/],
      [{ onLog: "console" }, /onLog must be a function/],
      [{ config: "redis.conf" }, /config must be an object/],
      [{ config: new Map([["hz", 1]]) }, /config must be an object/],
      [{ config: { port: "redis" } }, /config.port must be an integer/],
      [{ config: { requirepass: null } }, /config.requirepass must be/],
      [{ config: { requirepass: {} } }, /config.requirepass must be/],
    ]
  ) await assert.rejects(start(options), { name: "TypeError", message });
  await assert.rejects(start({ config: { maxmemroy: 1 } }), /'(--)?maxmemory'/);
  const redis = await start();
  for (const time of [undefined, "1h", -1, NaN]) {
    await assert.rejects(redis.advance(time), /ERR/);
  }
  await redis.stop();
});

test("empty options select the defaults, and a port may be a string", async () => {
  const first = await start({
    port: NaN,
    runAs: false,
    config: null,
    onLog: false,
  });
  await first.stop();
  const second = await start({ port: `${first.port}` });
  assert.equal(second.port, first.port);
  await second.stop();
});
