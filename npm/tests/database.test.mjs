// What open() promises; runs where the package is installed, beside its clients.
import assert from "node:assert/strict";
import { once } from "node:events";
import { get } from "node:http";
import { Buffer } from "node:buffer";
import { existsSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import process from "node:process";
import { json } from "node:stream/consumers";
import { test } from "node:test";
import { open, start } from "aikv";
import { createKeyv } from "@keyv/redis";
import { Redis as Upstash } from "@upstash/redis";
import { Redis } from "ioredis";
import { createClient } from "redis";
import {
  ENGINES,
  IS_WINDOWS,
  ownerOf,
  program,
  temporary,
  until,
} from "./_support.mjs";

function withDatabase(name, body, config = {}) {
  test(name, { timeout: 120_000 }, async () => {
    const db = await open({ config });
    try {
      await body(db);
    } finally {
      await db.close();
    }
  });
}

withDatabase("calls take and return text, bytes and numbers", async (db) => {
  const bytes = Uint8Array.from({ length: 700_000 }, (_, i) => i * 7);
  assert.equal(await db.call("SET", bytes.subarray(0, 300), bytes), "OK");
  const read = await db.callBuffer("GET", bytes.subarray(0, 300));
  assert.ok(Buffer.from(bytes).equals(read));
  await db.call("RPUSH", "l", "\ufeffa", Uint8Array.of(0xac, 0xed));
  const [marked, binary] = await db.call("LPOP", "l", 2);
  assert.deepEqual([marked, [...binary]], ["\ufeffa", [0xac, 0xed]]);
  await db.call("HSET", "names", binary, 1);
  await assert.rejects(db.objects.hgetall("names"), /not UTF-8.*callBuffer/);
  await assert.rejects(db.call("GET", "\ud800"), /lone surrogate/);
  await db.call("HSET", "h", "größe", "\r\n😀", 1.5, new Float32Array([2]));
  assert.deepEqual(
    await db.call("HGETALL", "h"),
    ["größe", "\r\n😀", "1.5", "\0\0\0@"],
  );
  assert.equal(await db.call("GET", "none"), null);
  assert.equal(await db.call("INCRBY", "n", -5), -5);
  assert.equal(await db.call("INCRBY", "n", 2n ** 62n), 2n ** 62n - 5n);
  await assert.rejects(db.call("GET", "h"), {
    name: "ReplyError",
    message: /^WRONGTYPE/,
  });
  for (const command of [[], ["SET", "k", undefined], ["SET", "k", {}]]) {
    await assert.rejects(db.call(...command), TypeError);
  }
  await assert.rejects(db.call("MULTI"), /use transaction/);
  await assert.rejects(db.call("subscribe", "a"), /use subscribe/);
  await assert.rejects(db.call("CLIENT", "REPLY", "OFF"), /no single reply/);
  assert.deepEqual(await db.call("CONFIG", "GET", "port"), ["port", "0"]);
});

withDatabase("pipelines and transactions", async (db) => {
  const [ok, error, n] = await db.pipeline([
    ["SET", "k", "v"],
    ["INCR", "k"],
    ["STRLEN", "k"],
  ]);
  assert.deepEqual([ok, error.name, n], ["OK", "ReplyError", 1]);
  const many = Array.from({ length: 200_000 }, () => ["INCR", "n"]);
  assert.equal((await db.pipeline(many)).at(-1), 200_000);
  assert.deepEqual(await db.pipeline([]), []);
  assert.deepEqual(
    await db.transaction([["SET", "a", 1], ["GET", "a"]], { buffers: true }),
    [Buffer.from("OK"), Buffer.from("1")],
  );
  await assert.rejects(db.transaction([["DEL", "a"], ["GET"]]), /wrong number/);
  await assert.rejects(db.transaction([["DEL", "a"], ["EXEC"]]), TypeError);
  const own = db.connect();
  await own.call("WATCH", "a");
  assert.equal(await db.call("INCR", "a"), 2);
  assert.equal(await own.transaction([["DEL", "a"]]), null);
  await own.close();
  await assert.rejects(own.call("PING"), /connection is closed/);
});

withDatabase("a call that blocks holds up no other", async (db) => {
  db.call("SELECT", 3);
  const popped = [db.call("BLPOP", "l", 0), db.call("BLPOP", "l", 0)];
  await db.call("RPUSH", "l", "a", "b");
  assert.deepEqual(await Promise.all(popped), [["l", "a"], ["l", "b"]]);
  assert.equal(await db.call("BLPOP", "l", 0.01), null);
  const waiting = assert.rejects(db.call("BLPOP", "l", 0), /is closed/);
  const written = db.call("SET", "k", "v");
  await db.close();
  assert.equal(await written, "OK");
  await waiting;
  await assert.rejects(db.call("PING"), /database is closed/);
});

withDatabase(
  "only a command that has really blocked is overtaken",
  async (db) => {
    db.pipeline([["SET", "x", "old"], ["XREAD", "STREAMS", "s", 0]]);
    await db.call("SET", "x", "new");
    assert.equal(await db.call("GET", "x"), "new");
    db.rpush("l", "a");
    const pops = [db.blpop("l", 0), db.lpop("l"), db.blpop("l", 0)];
    await db.rpush("l", "b");
    assert.deepEqual(await Promise.all(pops), [["l", "a"], null, ["l", "b"]]);
    // The first part is too long to run at once, and the last waits for the block.
    const long = db.pipeline([
      ["SET", "x", "y".repeat(1_000_000)],
      ["SELECT", 2],
      ["BLPOP", "l", 0],
      ["SET", "after", 1],
    ]);
    assert.equal(await db.exists("x", "after"), 0);
    await db.rpush("l", "c");
    assert.deepEqual(await long, ["OK", "OK", ["l", "c"], "OK"]);
  },
);

withDatabase("each command has a method", async (db) => {
  assert.equal(await db.incr("n"), 1);
  await db.jsonSet("j", "$", '{"a":1}');
  assert.equal(await db.jsonGet("j", "$.a"), "[1]");
  await assert.rejects(db.multi(), /use transaction/);
  const own = db.connect();
  await Promise.all([own.multi(), own.incr("n")]);
  assert.deepEqual(await own.exec(), [2]);
});

test("an uncaught error is short, has a code and shows the caller", async () => {
  const { code, output } = await program(`import { open } from "aikv";
    const db = await open();
    async function myOwnFunction() {
      await db.hset("h", "a", 1);
      await db.incr("h");
    }
    await myOwnFunction();`).ended;
  assert.equal(code, 1);
  assert.ok(output.length < 3000, output);
  assert.match(output, /myOwnFunction.*script-.*:5:/);
  const db = await open();
  await db.set("k", "v");
  await assert.rejects(db.hget("k", "a"), { code: "WRONGTYPE" });
  await assert.rejects(db.get({}), { code: "AIKV_INVALID_ARGUMENT" });
  await db.close();
  await assert.rejects(db.get("k"), { code: "AIKV_CLOSED" });
});

withDatabase("subscriptions and feeds", async (db) => {
  const heard = [];
  const one = await db.subscribe(["a", "b"], (...both) => heard.push(both));
  await db.feed(["PSUBSCRIBE", "b*"], (reply) => heard.push(reply));
  assert.equal(await db.call("PUBLISH", "b", "é"), 2);
  await until(() => heard.length === 3);
  assert.deepEqual(heard.map(String).sort(), [
    "pmessage,b*,b,é",
    "psubscribe,b*,1",
    "é,b",
  ]);
  await one.close();
  await one.closed;
  assert.equal(await db.call("PUBLISH", "a", ""), 0);
  await assert.rejects(db.subscribe([], () => {}), /wrong number/);
});

withDatabase(
  "the methods for tests keep their place among the calls",
  async (db) => {
    db.call("SET", "k", 1, "EX", 10);
    const snapshot = db.snapshot();
    db.call("INCR", "k");
    const seen = [db.call("GET", "k")];
    db.advance(20_000);
    seen.push(db.call("GET", "k"));
    db.restore(await snapshot);
    seen.push(db.call("GET", "k"));
    assert.deepEqual(await Promise.all(seen), ["2", null, "1"]);
  },
);

test("fake timers do not stop it", { timeout: 120_000 }, async () => {
  const { ended } = program(
    `const { open } = require("aikv");
    for (const name of ["setTimeout", "setInterval", "setImmediate", "queueMicrotask"]) {
      globalThis[name] = () => {};
    }
    open(${JSON.stringify(temporary())}).then(async (db) => {
      await db.call("SET", "k", "v");
      await db.restore(await db.snapshot());
      await db.call("BLPOP", "l", 0.05);
      await db.close();
      console.log("done");
    });`,
    {},
    "cjs",
  );
  assert.deepEqual(await ended, { code: 0, output: "done\n" });
});

withDatabase("a loop of calls lets timers run", async (db) => {
  let hasFired = false;
  setTimeout(() => hasFired = true, 20);
  await db.call("SET", "k", "v", "PX", 10);
  while (!hasFired || await db.call("DBSIZE") > 0) await db.call("PING");
});

withDatabase("unchanged clients connect, and reconnect", async (db) => {
  const ioredis = new Redis({ ...db.ioredis, password: "secret" });
  const socket = await db.socket();
  if (!IS_WINDOWS) {
    assert.equal(statSync(dirname(socket.path)).mode & 0o777, 0o700);
  }
  const options = { socket, password: "secret" };
  const nodeRedis = await createClient(options).on("error", () => {}).connect();
  const keyv = createKeyv(options);
  await ioredis.set("k", "x".repeat(1_000_000));
  assert.equal((await nodeRedis.get("k")).length, 1_000_000);
  assert.equal((await ioredis.get("k")).length, 1_000_000);
  await keyv.set("object", { a: 1 });
  assert.deepEqual(await keyv.get("object"), { a: 1 });
  await keyv.disconnect();

  const before = await ioredis.client("ID");
  const back = new Promise((resolve) => nodeRedis.once("ready", resolve));
  await db.dropConnections();
  await back;
  assert.ok(await ioredis.client("ID") > before);
  assert.equal(await nodeRedis.dbSize(), await db.call("DBSIZE"));
  nodeRedis.destroy();
  const ended = new Promise((resolve) => ioredis.once("end", resolve));
  ioredis.on("error", () => {});
  await db.close();
  await ended;
  assert.ok(!existsSync(IS_WINDOWS ? socket.path : dirname(socket.path)));
}, { requirepass: "secret" });

withDatabase("it listens later, and moves to a server", async (db) => {
  await db.call("SET", "k", "v");
  const server = await start({ config: { dir: temporary() } });
  for (const name of ["port", "rest-port"]) {
    await assert.rejects(db.listen({ [name]: server.port }), /cannot listen/);
  }
  const { port: restPort } = await start().then((one) =>
    one.stop().then(() => one)
  );
  const { port, url } = await db.listen({
    "repl-diskless-sync-delay": 0,
    requirepass: "a b",
    "rest-port": restPort,
  });
  assert.equal(url, `redis://:a%20b@127.0.0.1:${port}`);
  const rest = new Upstash({
    url: `http://127.0.0.1:${restPort}`,
    token: "a b",
  });
  if (IS_WINDOWS) {
    // Under Wine, `fetch` reaches no server at all.
    const headers = { authorization: "Bearer a b" };
    const request = get(`http://127.0.0.1:${restPort}/get/k`, {
      agent: false,
      headers,
    });
    const [response] = await once(request, "response");
    assert.deepEqual(await json(response), { result: "v" });
  } else assert.equal(await rest.get("k"), "v");
  const replica = new Redis(server.port);
  await replica.config("SET", "masterauth", "a b");
  await replica.replicaof("127.0.0.1", port);
  await until(async () => await replica.get("k").catch(() => {}) === "v");
  await db.call("SET", "k", "w");
  assert.equal(await db.call("WAIT", 1, 0), 1);
  await assert.rejects(db.restore(await db.snapshot()), /replicated/);
  await db.close();
  await replica.replicaof("NO", "ONE");
  assert.equal(await replica.get("k"), "w");
  replica.disconnect();
  await server.stop();
  await (await start({ port })).stop();
});

for (const [engine, config] of Object.entries(ENGINES)) {
  test(
    `${engine}: a fixture is restored, durably`,
    { timeout: 120_000 },
    async () => {
      const directory = temporary();
      let db = await open(directory, { config });
      const code =
        "#!lua name=l\nredis.register_function('f', function() return 7 end)";
      await db.call("FUNCTION", "LOAD", code);
      await db.call("FT.CREATE", "i", "SCHEMA", "t", "TEXT");
      await db.call("HSET", "h", "t", "hello");
      await db.call("SET", "session", "v", "EX", 100);
      const fixture = await db.snapshot();
      const check = async () => {
        assert.deepEqual((await db.call("KEYS", "*")).sort(), ["h", "session"]);
        assert.equal(await db.call("FCALL", "f", 0), 7);
        await until(async () =>
          (await db.call("FT.SEARCH", "i", "hello"))[0] === 1
        );
      };
      for (const change of [() => db.clear(), () => db.advance(100_000)]) {
        await change();
        assert.equal(await db.call("GET", "session"), null);
        await db.call("SET", "later", "v");
        await Promise.all([db.restore(fixture), check()]);
      }
      // The checkpoint of the snapshot still drops the former keys.
      await db.restore(fixture);
      await db.restore(await db.snapshot());
      await db.clear();
      await db.call("SET", "later", "v");
      await db.restore(await db.snapshot());
      assert.deepEqual(await db.call("KEYS", "*"), ["later"]);
      await db.restore(fixture);
      await assert.rejects(db.advance(-1), RangeError);
      await assert.rejects(db.restore(new Uint8Array(9)), TypeError);
      await check();
      await db.close();
      // The engine is found out.
      db = await open(directory);
      await check();
      await db.close();
      const dir = { dir: directory };
      const other = { ...dir, appendonly: false, "storage-engine": "memory" };
      await assert.rejects(start({ config: other }), /database of the library/);
      const server = await start({ config: dir, runAs: "process" });
      await assert.rejects(open(directory), /is open already/);
      const client = new Redis(server.port);
      assert.equal(await client.dbsize(), 2);
      await client.set("served", "v");
      client.disconnect();
      await server.stop();
      await (await start({ config: dir })).stop();
      db = await open(directory);
      assert.equal(await db.call("GET", "served"), "v");
      await db.close();
    },
  );

  test(
    `${engine}: one exclusive opener at a time, without flock`,
    { timeout: 120_000 },
    async () => {
      const directory = temporary();
      const holder = program(
        `import { open } from "aikv";
      const db = await open(${JSON.stringify(directory)}, ${
        JSON.stringify({ config, exclusive: true })
      });
      console.log(await db.call("SET", "k", "v"));
      await db.call("BLPOP", "never", 0);`,
        { PATH: "/nonexistent" },
      );
      await holder.printed(/^OK\n$/);
      await assert.rejects(open(directory), /is open already/);
      await assert.rejects(
        start({ config: { dir: directory } }),
        /in use by another/,
      );
      await holder.kill();
      const db = await open(directory);
      await assert.rejects(open(directory, { exclusive: true }), {
        code: "AIKV_LOCKED",
      });
      assert.equal(await db.call("GET", "k"), "v");
      await db.close();
    },
  );

  test(`${engine}: it changes no globals, and lets the process end`, {
    timeout: 120_000,
  }, async () => {
    const { ended } = program(
      `const targets = [globalThis, Promise, Map, Uint8Array, Uint8Array.prototype, ArrayBuffer.prototype];
      const state = () => JSON.stringify([
        targets.map((one) => Reflect.ownKeys(one).map(String).sort()),
        process.eventNames().filter((name) => !/Listener/.test(String(name))).map((name) => [String(name), process.listenerCount(name)]),
        process.cwd(), process.title, process.exitCode,
      ]);
      require("node:worker_threads");
      require("node:child_process");
      const before = state();
      require("aikv").open(${JSON.stringify(temporary())}, ${
        JSON.stringify({ config })
      }).then(async (db) => {
        await db.call("EVAL", "return cjson.encode({redis.call('SET', 'k', 'v')})", 0);
        await db.call("FT.CREATE", "i", "SCHEMA", "t", "TEXT");
        await db.call("BLPOP", "l", 0.05);
        console.log(state() === before || before + state());
      });`,
      { NO_COLOR: "1" },
      "cjs",
    );
    assert.deepEqual(await ended, { code: 0, output: "true\n" });
  });
}

test("a fatal error rejects the calls of its own database alone", async () => {
  const directory = temporary();
  const config = { "enable-debug-command": "yes" };
  const [db, other] = [await open(directory, { config }), await open()];
  await db.call("SET", "k", "v");
  const calls = [
    db.call("BLPOP", "l", 100),
    db.call("DEBUG", "PANIC"),
    db.call("SET", "k", "lost"),
    db.closed,
  ];
  await Promise.all(
    calls.map((call) => assert.rejects(call, /fatal error[^]*DEBUG PANIC/)),
  );
  await db.close();
  assert.equal(await other.call("GET", "k"), null);
  await assert.rejects(other.call("SHUTDOWN"), /database is closed/);
  await other.closed;
  const again = await open(directory);
  assert.equal(await again.call("GET", "k"), "v");
  await again.close();
});

test("what cannot be opened says why, and holds nothing", async () => {
  const directory = temporary();
  writeFileSync(`${directory}/file`, "");
  const refusals = [
    [[""], /must be a path/],
    [[null], /must be a path/],
    [[`${directory}/file`], /cannot open .*file: File exists/],
    [[{ config: { dir: directory } }], /first argument/],
    [[{ config: { "cluster-enabled": true } }], /cluster/],
    [
      [directory, { config: { maxmemory: "much" } }],
      /did not open[^]*maxmemory/,
    ],
  ];
  for (const [args, error] of refusals) {
    await assert.rejects(open(...args), error);
  }
  writeFileSync(`${directory}/dump.rdb`, "garbage");
  await assert.rejects(open(directory), /did not open[^]*RDB/);
  await assert.rejects(open(directory), /did not open[^]*RDB/);
  await assert.rejects(
    open(directory, { config: { logfile: "own.log" } }),
    /did not open[^]*own\.log/,
  );
});

test("an unknown option causes a warning", async () => {
  const warnings = [];
  const note = ({ code, message }) =>
    code === "AIKV_UNKNOWN_OPTION" && warnings.push(message);
  process.on("warning", note);
  await (await open(temporary(), { cofig: {}, dir: "d" })).close();
  await until(() => warnings.length > 1);
  process.off("warning", note);
  assert.match(warnings[0], /Did you mean 'config'/);
  assert.match(warnings[1], /'dir'. Nothing is saved there/);
});

test(
  "a directory named :memory: causes a warning",
  { skip: IS_WINDOWS },
  async () => {
    const { output } = await program(`import { open } from "aikv";
    process.chdir(${JSON.stringify(temporary())});
    await (await open(":memory:")).close();`).ended;
    assert.match(output, /call open\(\) without one/);
  },
);

test("closing waits for the rewrite that turns the AOF on", async () => {
  const directory = temporary();
  const config = { appendonly: false, "rdb-key-save-delay": 100_000 };
  const db = await open(directory, { config });
  await db.call("SET", "k", "v");
  await db.call("CONFIG", "SET", "appendonly", "yes");
  await db.close();
  const again = await open(directory);
  assert.equal(await again.call("GET", "k"), "v");
  await again.close();
});

test("restore() serves a blocked call once the data are saved, and says if they are not", async () => {
  const directory = temporary();
  const config = { "rdb-key-save-delay": 100_000 };
  const db = await open(directory, { config });
  await db.call("RPUSH", "jobs", "job");
  const fixture = await db.snapshot();
  await db.clear();
  const popping = db.call("BLPOP", "jobs", 0);
  const info = (section) => db.connect().call("INFO", section);
  await until(async () => /blocked_clients:1/.test(await info("clients")));
  const restoring = db.restore(fixture);
  assert.deepEqual(await popping, ["jobs", "job"]);
  assert.match(await info("persistence"), /aof_rewrite_in_progress:0/);
  await restoring;
  // There, a directory with an open file cannot be removed.
  if (IS_WINDOWS) return await db.close();
  rmSync(`${directory}/appendonlydir`, { recursive: true });
  writeFileSync(`${directory}/appendonlydir`, "");
  await assert.rejects(db.restore(fixture), /cannot be saved/);
  await assert.rejects(db.call("SET", "k", "v"), /MISCONF/);
  await db.close();
});

withDatabase("an address has the password as a URL needs it", async (db) => {
  assert.match((await db.listen({ requirepass: "pä" })).url, /:p%C3%A4@/);
});

test("a child process keeps neither the lock nor the socket of its parent", {
  timeout: 120_000,
  skip: IS_WINDOWS,
}, async () => {
  const directory = temporary();
  const owner = await ownerOf(
    directory,
    `const { spawn } = await import("node:child_process");
    console.log("child", spawn("sleep", ["100"], { stdio: "ignore" }).pid);
    await db.blpop("never", 0);`,
  );
  await owner.printed(/child \d+\s/);
  try {
    await owner.kill();
    await (await open(directory)).close();
  } finally {
    process.kill(Number(/child (\d+)/.exec(owner.output())[1]));
  }
});
