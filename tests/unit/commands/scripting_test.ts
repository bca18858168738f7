import assert from "node:assert/strict";
import { fromBytes } from "../../../src/base/byte_string.ts";
import { scriptTest } from "./lua_tiers.ts";
import { type TestClient, TestServer } from "./server_harness.ts";

/** A command with words that may hold blanks. */
function command(...words: readonly string[]): string {
  return `*${words.length}\r\n` +
    words.map((word) => `$${word.length}\r\n${word}\r\n`).join("");
}

function run(client: TestClient, script: string, ...rest: string[]) {
  return client.sendRaw(command("EVAL", script, "0", ...rest));
}

const FAIL = "error('on purpose')";

scriptTest(
  "a script that fails is undone, and propagates nothing",
  async (start) => {
    const test = await start();
    const client = test.connect();
    await client.send("SET a 1", "RPUSH l x");
    test.takeBatches();
    const reply = await run(
      client,
      `redis.call('SET', 'a', 2) redis.call('RPUSH', 'l', 'y') redis.call('DEL', 'l') ${FAIL}`,
    );
    assert.match(
      reply,
      /^-ERR user_script:1: on purpose script: [0-9a-f]{40}, on @user_script:1\.\r\n$/,
    );
    assert.deepEqual(test.takeBatches(), []);
    assert.equal(
      await client.send("GET a", "LRANGE l 0 -1"),
      "$1\r\n1\r\n*1\r\n$1\r\nx\r\n",
    );
  },
);

scriptTest(
  "a command that fails without pcall undoes the script, one with it does not",
  async (start) => {
    const test = await start();
    const client = test.connect();
    await client.send("SET s text");
    assert.match(
      await run(client, "redis.call('SET', 'a', 1) redis.call('INCR', 's')"),
      /^-ERR value is not an integer/,
    );
    assert.equal(await client.send("EXISTS a"), ":0\r\n");
    assert.equal(
      await run(
        client,
        "redis.call('SET', 'a', 1) return redis.pcall('INCR', 's').err",
      ),
      "$43\r\nERR value is not an integer or out of range\r\n",
    );
    assert.equal(await client.send("EXISTS a"), ":1\r\n");
  },
);

scriptTest(
  "with lua-transactional no, what a failed script has done stays",
  async (start) => {
    const test = await start({ "lua-transactional": "no" });
    const client = test.connect();
    test.takeBatches();
    await run(client, `redis.call('SET', 'a', 2) ${FAIL}`);
    assert.equal(await client.send("GET a"), "$1\r\n2\r\n");
    // One effect needs no transaction around it.
    assert.deepEqual(test.takeBatches(), [
      { isTransaction: false, effects: ["0 SET a 2"] },
    ]);
  },
);

scriptTest(
  "what a script has done is propagated as one transaction",
  async (start) => {
    const test = await start();
    const client = test.connect();
    await run(
      client,
      "redis.call('SET', 'a', 1) redis.call('SELECT', 3) redis.call('INCR', 'n')",
    );
    assert.deepEqual(test.takeBatches(), [
      { isTransaction: true, effects: ["0 SET a 1", "3 INCR n"] },
    ]);
    assert.equal(await client.send("GET a"), "$1\r\n1\r\n");
  },
);

scriptTest(
  "in a transaction only the script's own changes are undone",
  async (start) => {
    const test = await start();
    const client = test.connect();
    await client.send("MULTI", "SET a 1");
    await run(client, `redis.call('SET', 'b', 1) ${FAIL}`);
    const reply = await client.send("SET c 1", "EXEC");
    assert.match(reply, /\*3\r\n\+OK\r\n-ERR .*\r\n\+OK\r\n$/);
    assert.deepEqual(test.takeBatches(), [
      { isTransaction: true, effects: ["0 SET a 1", "0 SET c 1"] },
    ]);
    assert.equal(await client.send("EXISTS a b c"), ":2\r\n");
  },
);

scriptTest("set_repl says who is told of what follows", async (start) => {
  const test = await start();
  const { effects } = test.server;
  const logged: string[] = [];
  effects.subscribe({
    audience: "log",
    append: (batch) => {
      for (const { audience, resp } of batch.effects()) {
        const key = /[a-e](?=\r\n)/.exec(fromBytes(resp))![0];
        logged.push(`${key} for ${audience}`);
      }
    },
    missed: () => {},
  });
  const client = test.connect();
  await client.send("SET e 1 PX 5");
  logged.length = 0;
  await test.elapse(10);
  await run(
    client,
    "redis.call('SET', 'a', 1) redis.set_repl(redis.REPL_NONE) redis.call('SET', 'b', 1) redis.call('PUBLISH', 'b', 1) redis.call('GET', 'e') redis.set_repl(redis.REPL_AOF) redis.call('SET', 'c', 1) redis.call('PUBLISH', 'c', 1) redis.set_repl(redis.REPL_REPLICA) redis.call('SET', 'd', 1) redis.set_repl(redis.REPL_ALL) redis.call('SET', 'a', 2)",
  );
  // A key that expires meanwhile is no doing of the script.
  assert.deepEqual(logged, [
    "a for both",
    "e for both",
    "c for log",
    "d for replicas",
    "a for both",
  ]);
});

for (
  const [what, change] of [
    ["a command", "redis.call('SET', 'k', 2)"],
    ["FLUSHALL", "redis.call('FLUSHALL')"],
    ["SWAPDB", "redis.call('SWAPDB', 0, 1)"],
  ] as const
) {
  scriptTest(
    `whoever watches a key hears nothing of ${what} that was undone`,
    async (start) => {
      const test = await start();
      const [client, watcher] = [test.connect(), test.connect()];
      await client.send("SET k 1");
      await watcher.send("WATCH k", "MULTI", "PING");
      await run(client, `${change} ${FAIL}`);
      assert.equal(await watcher.send("EXEC"), "*1\r\n+PONG\r\n");
      await watcher.send("WATCH k", "MULTI", "PING");
      await run(client, change);
      assert.equal(await watcher.send("EXEC"), "*-1\r\n");
    },
  );
}

scriptTest(
  "whoever waits for a key is served only by a script that succeeds",
  async (start) => {
    const test = await start();
    const [client, waiting] = [test.connect(), test.connect()];
    await waiting.send("BLPOP l 0");
    await run(client, `redis.call('RPUSH', 'l', 'x') ${FAIL}`);
    assert.equal(await waiting.receive(), "");
    await run(
      client,
      "redis.call('RPUSH', 'l', 'y') redis.call('RPOP', 'l') redis.call('RPUSH', 'l', 'z')",
    );
    assert.equal(await waiting.receive(), "*2\r\n$1\r\nl\r\n$1\r\nz\r\n");
  },
);

scriptTest(
  "messages and notifications are delivered when the script has succeeded",
  async (start) => {
    const test = await start({ "notify-keyspace-events": "KA" });
    const [client, listener] = [test.connect(), test.connect()];
    await listener.send("PSUBSCRIBE *");
    const told =
      "redis.call('SET', 'k', 1) local n = redis.call('PUBLISH', 'c', 'hello')";
    await run(client, `${told} ${FAIL}`);
    assert.equal(await listener.receive(), "");
    assert.equal(await run(client, `${told} return n`), ":1\r\n");
    const heard = await listener.receive();
    assert.ok(
      heard.indexOf("__keyspace@0__:k") < heard.indexOf("hello"),
      heard,
    );
  },
);

scriptTest(
  "a client that tracks keys is not told of what was undone",
  async (start) => {
    const test = await start();
    const [client, tracking] = [test.connect(), test.connect()];
    await client.send("SET k 1");
    await tracking.send("HELLO 3", "CLIENT TRACKING ON", "GET k");
    await run(client, `redis.call('SET', 'k', 2) ${FAIL}`);
    assert.equal(await tracking.receive(), "");
    await run(client, "redis.call('SET', 'k', 2)");
    assert.match(await tracking.receive(), /invalidate/);
  },
);

scriptTest(
  "a client that tracks keys has what its script has read, named or not",
  async (start) => {
    const test = await start();
    const [client, tracking] = [test.connect(), test.connect()];
    await tracking.send("HELLO 3", "CLIENT TRACKING ON");
    await tracking.sendRaw(
      command("EVAL", "return redis.call('GET', 'other')", "1", "named"),
    );
    await client.send("SET named 1");
    assert.equal(await tracking.receive(), "");
    await client.send("SET other 1");
    assert.match(await tracking.receive(), /other/);
  },
);

scriptTest(
  "a key that a failed script found expired is there to expire again",
  async (start) => {
    const test = await start();
    const client = test.connect();
    await client.send("SET k 1 PX 100");
    await test.elapse(200);
    test.takeBatches();
    await run(client, `redis.call('GET', 'k') ${FAIL}`);
    assert.deepEqual(test.takeBatches(), []);
    assert.equal(test.server.keyspace.stats.expiredKeys, 0);
    assert.equal(await client.send("GET k"), "$-1\r\n");
    assert.deepEqual(test.takeBatches()[0].effects, ["0 DEL k"]);
    assert.equal(test.server.keyspace.stats.expiredKeys, 1);
  },
);

scriptTest("calls of scripts count, and their errors once", async (start) => {
  const test = await start();
  const client = test.connect();
  await run(
    client,
    "for i = 1, 10 do redis.call('INCR', 'n') end return redis.pcall('INCR')",
  );
  const { commandStats, table, stats } = test.server;
  test.server.settle();
  const figures = (name: string) => commandStats.figures[table.find(name)!.id];
  assert.equal(figures("incr").calls, 10);
  assert.equal(figures("incr").rejectedCalls, 1);
  assert.equal(figures("eval").calls, 1);
  assert.equal(stats.errorReplies, 1);
  assert.equal(stats.errors.get("ERR"), 1);
});

scriptTest(
  "monitors hear of the script, then of what it calls",
  async (start) => {
    const test = await start();
    const [client, monitor] = [test.connect(), test.connect()];
    await monitor.send("MONITOR");
    await run(client, "redis.call('SET', 'k', 1)");
    const lines = (await monitor.receive()).trimEnd().split("\r\n");
    assert.match(lines[0], /\[0 127\.0\.0\.1:\d+\] "EVAL"/);
    assert.match(lines[1], /\[0 lua\] "SET" "k" "1"/);
  },
);

/** Compiled code leaves what is not a number to the interpreter, which runs the script again. */
const BAIL = "local nan = tostring(0 / 0)";

Deno.test("a script that begins again does not take back what others have called", async () => {
  const test = await TestServer.start({ "lua-compile": "always" });
  const client = test.connect();
  await run(client, "redis.call('GET', 'k')");
  // INFO counts the call before.
  await run(client, `redis.call('INFO', 'commandstats') ${BAIL}`);
  test.server.settle();
  assert.equal(test.server.stats.commandsProcessed, 4);
});

for (const transactional of ["yes", "no"]) {
  Deno.test(`a script that begins again leaves no trace of its first run (lua-transactional ${transactional})`, async () => {
    const test = await TestServer.start({
      "lua-compile": "always",
      "lua-transactional": transactional,
    });
    const client = test.connect();
    test.takeBatches();
    const script =
      `local n = redis.call('INCR', 'n') redis.call('GET', 'none') ARGV[1] = 'z'
      redis.call('RPUSH', 'l', 'a', 'b', 'c', 'd') ${BAIL}
      return {n, #ARGV, ARGV[2], nan, redis.call('LLEN', 'l')}`;
    for (let time = 1; time <= 8; time++) {
      assert.equal(
        await run(client, script, "x", "y"),
        `*5\r\n:${time}\r\n:2\r\n$1\r\ny\r\n$4\r\n-nan\r\n:${4 * time}\r\n`,
      );
    }
    assert.equal(test.takeBatches().length, 8);
    const info = await client.send("INFO commandstats", "INFO stats");
    assert.match(info, /cmdstat_incr:calls=8,/);
    assert.match(info, /cmdstat_rpush:calls=8,/);
    assert.match(info, /keyspace_misses:8\r/);
  });
}

scriptTest(
  "metamethods call commands, which an error rolls back",
  async (start) => {
    const test = await start();
    const client = test.connect();
    const hash = `local hash = setmetatable({}, {
    __index = function(_, field) return redis.call('HGET', 'h', field) end,
    __newindex = function(_, field, by) redis.call('HINCRBY', 'h', field, by) end,
  })\n`;
    assert.equal(
      await run(client, `${hash}hash.n = 2 return hash.n`),
      "$1\r\n2\r\n",
    );
    assert.equal(
      await run(client, `${hash}hash.n = 1 ${BAIL} return hash.n`),
      "$1\r\n3\r\n",
    );
    assert.match(
      await run(client, `${hash}hash.n = 1 hash.n = 'x'`),
      /^-ERR value is not an integer .* on @user_script:3\.\r\n$/,
    );
    assert.equal(await client.send("HGET h n"), "$1\r\n3\r\n");
  },
);

Deno.test("errors of a first run are not counted", async () => {
  const test = await TestServer.start({ "lua-compile": "always" });
  const client = test.connect();
  await client.send("RPUSH l x");
  await run(
    client,
    `redis.pcall('GET') redis.pcall('GET', 'l') redis.pcall('NONE') ${BAIL}`,
  );
  const info = await client.send("INFO commandstats", "INFO errorstats");
  assert.match(info, /cmdstat_get:.*,rejected_calls=1,failed_calls=1\r/);
  assert.match(info, /errorstat_ERR:count=2\r/);
  assert.match(info, /errorstat_WRONGTYPE:count=1\r/);
});

Deno.test("compiled scripts do not call what getfenv gives", async () => {
  const test = await TestServer.start({
    "lua-compile": "always",
    "lua-enable-deprecated-api": "yes",
  });
  const client = test.connect();
  assert.equal(
    await run(client, "return getfenv(0).type('x')"),
    "$6\r\nstring\r\n",
  );
});
