// Several open()s of one directory, and a full disk. AIKV_TEST_ROUNDS is the number of kills.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { cpSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import process from "node:process";
import { test } from "node:test";
import { open } from "aikv";
import { Redis } from "ioredis";
import { createClient } from "redis";
import {
  ENGINES,
  IS_WINDOWS,
  ownerOf,
  pidOf,
  program,
  run,
  temporary,
  until,
} from "./_support.mjs";

const KILLS = Number(process.env.AIKV_TEST_ROUNDS ?? 50);
const LIMIT = { timeout: 900_000 };
const IS_NODE = !("Deno" in globalThis || "Bun" in globalThis);

test(
  "a second open() in a process has the whole API, and takes over",
  LIMIT,
  async () => {
    const directory = temporary();
    const [first, db] = await Promise.all([open(directory), open(directory)]);
    const large = "é".repeat(2_000_000);
    await first.set("k", large, "EX", 100);
    assert.equal(await db.get("k"), large);
    await assert.rejects(db.hget("k", "a"), { code: "WRONGTYPE" });
    await assert.rejects(db.call("MULTI"), TypeError);
    const popped = db.blpop("l", 0);
    assert.deepEqual(await db.transaction([["RPUSH", "l", "a"]]), [1]);
    assert.deepEqual(await popped, ["l", "a"]);
    const snapshot = await db.snapshot();
    await db.advance(100_000);
    assert.equal(await first.exists("k"), 0);
    await db.restore(snapshot);
    assert.equal(await first.exists("k"), 1);

    // None of these is in doubt, wherever the end of the owner falls among them.
    const counts = [];
    const closing = first.close();
    for (let i = 0; i < 300; i++) {
      counts.push(db.incr("n"));
      if (i % 10 === 0) await new Promise((resolve) => setTimeout(resolve));
    }
    assert.deepEqual(await Promise.all(counts), counts.map((_, i) => i + 1));
    await closing;
    await db.close();
    await db.closed;
  },
);

test(
  "the state, the subscriptions and the clients of an open() outlive the owner",
  LIMIT,
  async () => {
    const directory = temporary();
    const owner = await ownerOf(directory);
    const db = await open(directory);
    assert.equal(await pidOf(db), owner.pid);
    const heard = [];
    await db.subscribe("news", (message) => heard.push(message));
    const ioredis = new Redis(db.ioredis).on("error", () => {});
    const nodeRedis = await createClient({ socket: await db.socket() })
      .on("error", () => {}).connect();
    await Promise.all([
      ioredis.incr("n"),
      nodeRedis.incr("n"),
      db.select(3),
      db.hello(3),
    ]);
    const own = db.connect();
    await own.watch("k");
    await db.set("k", "v");
    const popped = [db.blpop("l", 0), ioredis.blpop("l", 0)];
    await until(async () => /blocked_clients:3/.test(await db.info("clients")));
    await owner.kill();
    assert.equal(await db.get("k"), "v");
    assert.equal(await pidOf(db), process.pid);
    assert.match(await db.client("INFO"), / db=3 .* resp=3/);
    assert.equal(await own.transaction([["PING"]]), null);
    await Promise.all([db.rpush("l", "a"), own.rpush("l", "b")]);
    assert.deepEqual(await Promise.all(popped), [["l", "a"], ["l", "b"]]);
    await until(async () => await db.publish("news", "again") === 1);
    assert.equal(await ioredis.incr("n"), 3);
    await until(() => nodeRedis.isReady);
    assert.equal(await nodeRedis.incr("n"), 4);
    assert.deepEqual(heard, ["again"]);
    ioredis.disconnect();
    nodeRedis.destroy();
    await db.close();
  },
);

test(
  "others keep no owner alive, and its exit leaves no call in doubt",
  LIMIT,
  async () => {
    const directory = temporary();
    const owner = await ownerOf(directory, 'await db.blpop("go", 0)');
    const db = await open(directory);
    let hasEnded = false;
    owner.ended.then(() => hasEnded = true);
    await db.rpush("go", 1);
    for (let count = 1; !hasEnded; count++) {
      assert.equal(await db.incr("n"), count);
      await new Promise((resolve) => setTimeout(resolve, 2));
    }
    assert.equal((await owner.ended).code, 0);
    await db.close();
    const twice = program(`import { open } from "aikv";
    const path = ${JSON.stringify(directory)};
    console.log(await (await open(path)).ping(), await (await open(path)).ping());`);
    assert.deepEqual(await twice.ended, { code: 0, output: "PONG PONG\n" });
  },
);

test("the workers of node:cluster share a directory", {
  ...LIMIT,
  skip: !IS_NODE,
}, async () => {
  const { ended } = program(`import cluster from "node:cluster";
    import { open } from "aikv";
    if (cluster.isPrimary) for (let i = 0; i < 3; i++) cluster.fork();
    else {
      const db = await open(${JSON.stringify(temporary())});
      console.log(await db.incr("n"));
      await db.close();
      cluster.worker.disconnect();
    }`);
  const { output } = await ended;
  assert.deepEqual(output.trim().split(/\s+/).sort(), ["1", "2", "3"]);
});

test(
  "a program with another protocol is refused, as owner and as member",
  LIMIT,
  async () => {
    const directory = temporary();
    const db = await open(directory);
    await db.set("k", "v");
    const file = `${directory}/aikv.owner`;
    const address = JSON.parse(readFileSync(file));
    let received = "";
    const socket = connect(address.path).on("data", (data) => received += data);
    socket.write(`*2\r\n$64\r\n${address.secret}\r\n$7\r\nsession\r\n`);
    await until(() =>
      /refused.*AIKV_LOCKED.*another sharing protocol/s.test(received)
    );
    socket.destroy();
    for (const protocol of [undefined, 3]) {
      writeFileSync(file, JSON.stringify({ ...address, protocol }));
      await assert.rejects(open(directory), {
        code: "AIKV_LOCKED",
        message: /another sharing protocol/,
      });
    }
    assert.equal(await db.get("k"), "v");
    await db.close();
  },
);

test(
  "neither a stranger nor a copy of the directory reaches the owner",
  LIMIT,
  async () => {
    const [directory, copy] = [temporary(), temporary()];
    const db = await open(directory);
    await db.set("k", "v");
    const file = `${directory}/aikv.owner`;
    if (!IS_WINDOWS) assert.equal(statSync(file).mode & 0o007, 0);
    const { path, secret } = JSON.parse(readFileSync(file));
    const hello = (word) =>
      `*2\r\n$${word.length}\r\n${word}\r\n$6\r\nmember\r\nDEL k\r\n`;
    for (
      const bytes of [
        ...[
          "DEL k\r\n",
          hello(""),
          hello(secret.slice(1)),
          hello(`${secret}0`),
        ],
        ...["*1\r\n".repeat(50_000), `$9999999\r\n${"x".repeat(100_000)}`],
      ]
    ) {
      let received = "";
      const socket = connect(path).on("data", (data) => received += data);
      socket.on("error", () => {}).write(bytes);
      await new Promise((resolve) => socket.on("close", resolve));
      assert.equal(received, "");
    }
    cpSync(directory, copy, { recursive: true });
    const other = await open(copy);
    await other.set("k", "other");
    assert.equal(await db.get("k"), "v");
    await Promise.all([db.close(), other.close()]);
  },
);

test("options that the owner lacks cause a warning", LIMIT, async () => {
  const { output } = await program(`import { open } from "aikv";
    const path = ${JSON.stringify(temporary())};
    await open(path, { config: { hz: 20, maxmemory: "1gb", appendfsync: "no" } });
    await open(path, { config: { hz: 20, maxmemory: "2gb" } });`).ended;
  assert.match(output, /these options: maxmemory\r?\n/);
});

test(
  "a successor keeps the options, and gives no user more rights",
  LIMIT,
  async () => {
    const directory = temporary();
    const config = { appenddirname: "log", databases: 32n, requirepass: "pw" };
    const first = await open(directory, { config });
    const db = await open(directory, { config: { maxmemory: "banana" } });
    const reader = await open(directory);
    await db.select(20);
    await db.set("k", "v");
    await reader.acl("SETUSER", "reader", "on", ">pw", "~*", "+@read");
    await reader.auth("reader", "pw");
    await first.close();
    assert.equal(await db.get("k"), "v");
    await assert.rejects(reader.set("k", "w"), { code: "NOPERM" });
    const redis = new Redis({ ...db.ioredis, retryStrategy: null }).on(
      "error",
      () => {},
    );
    await assert.rejects(redis.get("k"), /NOAUTH|closed/);
    redis.disconnect();
    await db.close();
    await assert.rejects(reader.set("k", "w"), { code: "NOPERM" });
    await reader.close();
  },
);

test(
  "an open() waits for an owner that is busy while it starts",
  LIMIT,
  async () => {
    const directory = temporary();
    const owner = program(`import { existsSync, writeSync } from "node:fs";
    import { open } from "aikv";
    const opened = open(${JSON.stringify(directory)});
    while (!existsSync(${JSON.stringify(`${directory}/aikv.lock`)})) await null;
    writeSync(1, "locked");
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 3000);
    await (await opened).blpop("never", 0);`);
    await owner.printed(/^locked/);
    const db = await open(directory);
    assert.equal(await pidOf(db), owner.pid);
    await db.close();
    await owner.kill();
  },
);

test("options that would leave files unread are refused", LIMIT, async () => {
  const directory = temporary();
  await (await open(directory)).close();
  await assert.rejects(
    open(directory, { config: { appendonly: false } }),
    /'appendonly yes'/,
  );
});

for (const [engine, config] of Object.entries(ENGINES)) {
  test(
    `${engine}: three processes lose and double no write in ${KILLS} kills of the owner`,
    LIMIT,
    async () => {
      const directory = temporary();
      const begin = () =>
        run("_sharer.mjs", [directory, JSON.stringify(config)]);
      const [alive, outputs] = [[begin(), begin(), begin()], []];
      /** Waits until each process has new replies in each way. */
      const untilServed = () => {
        const lengths = alive.map((one) => one.output().length);
        return until(() =>
          alive.every((one, i) =>
            ["call", "transaction", "ioredis"].every((way) =>
              new RegExp(`^done \\d+-${way}`, "m").test(
                one.output().slice(lengths[i]),
              )
            )
          )
        );
      };
      try {
        for (let kills = 0; kills < KILLS; kills++) {
          await untilServed();
          const looker = await open(directory);
          const pid = await pidOf(looker);
          await looker.close();
          const index = alive.findIndex((one) => one.pid === pid);
          outputs.push((await alive[index].kill()).output);
          alive[index] = begin();
        }
        await untilServed();
      } finally {
        for (
          const { output } of await Promise.all(alive.map((one) => one.kill()))
        ) {
          outputs.push(output);
        }
      }
      const db = await open(directory, { config });
      const items = await db.lrange("items", 0, -1);
      const stored = new Set(items);
      assert.equal(stored.size, items.length, "an item was doubled");
      const lines = outputs.join("").trim().split("\n");
      // A kill within a write of the log, which is rare, leaves one call of each way in doubt.
      assert.ok(lines.filter((line) => /^unknown/.test(line)).length <= 6);
      for (const line of lines) {
        const [outcome, item] = line.split(" ");
        assert.ok(
          outcome === "unknown" || outcome === "done" && stored.has(item),
          line,
        );
      }
      await db.close();
    },
  );

  // A limit on the size of files fails a write as a full disk does.
  test(`${engine}: a full disk refuses writes until there is space`, {
    ...LIMIT,
    skip: process.platform !== "linux" || !IS_NODE,
  }, async () => {
    const limit = (bytes) =>
      execFileSync("prlimit", [`--pid=${process.pid}`, `--fsize=${bytes}:`]);
    const directory = temporary();
    let db = await open(directory, { config });
    const redis = new Redis(db.ioredis).on("error", () => {});
    await db.select(1);
    await db.mset("k", "v", "brief", "v");
    await db.expire("brief", 100);
    await redis.ping();
    limit(100_000);
    try {
      const large = "x".repeat(200_000);
      await assert.rejects(db.set("large", large), {
        code: "AIKV_OUTCOME_UNKNOWN",
      });
      await assert.rejects(db.set("k", "w"), { code: "MISCONF" });
      await db.advance(100_000);
      assert.deepEqual(await db.mget("k", "brief"), ["v", null]);
      await assert.rejects(db.close(), { code: "AIKV_NOT_SAVED" });
      limit("unlimited");
      await until(() => db.set("k", "w").catch(() => false));
      limit(300_000);
      await assert.rejects(
        redis.append("twice", large),
        /AIKV_OUTCOME_UNKNOWN/,
      );
    } finally {
      limit("unlimited");
    }
    await until(() => redis.set("k", "v").catch(() => false));
    redis.disconnect();
    await db.close();
    db = await open(directory);
    assert.equal(await db.strlen("twice"), 200_000);
    await db.select(1);
    assert.equal(await db.get("k"), "w");
    await db.close();
  });
}
