// What the other open()s of a directory notice when its owner changes: nothing.
import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { dirname } from "node:path";
import process from "node:process";
import { test } from "node:test";
import { open } from "aikv";
import { Queue, Worker } from "bullmq";
import { Redis } from "ioredis";
import { createClient } from "redis";
import {
  ENGINES,
  IS_WINDOWS,
  ownerOf,
  pidOf,
  program,
  sleep,
  temporary,
  until,
} from "./_support.mjs";

const LIMIT = { timeout: 600_000 };
const CHANGES = 50;
const SCRIPTS = Number(process.env.AIKV_TEST_SCRIPTS ?? 200);

const addressIn = (directory) =>
  JSON.parse(readFileSync(`${directory}/aikv.owner`)).path;
const blockedOn = async (db, count) =>
  (await db.info("clients")).includes(`blocked_clients:${count}\r`);

for (const [engine, config] of Object.entries(ENGINES)) {
  test(
    `${engine}: jobs, blocked calls and subscribers see nothing of ${CHANGES} orderly changes`,
    { ...LIMIT, skip: IS_WINDOWS },
    async () => {
      const directory = temporary();
      let owner = await open(directory, { config });
      // It is stopped at each change until its successor is there, so that it never takes over.
      const user = program(`import { open } from "aikv";
      import { Queue, Worker } from "bullmq";
      import { Redis } from "ioredis";
      import { createClient } from "redis";
      const db = await open(${JSON.stringify(directory)});
      const say = (word) => (value) => console.log(word, value);
      const connection = db.ioredis;
      const queue = new Queue("jobs", { connection }).on("error", say("ERROR"));
      const worker = new Worker("jobs", async ({ id }) => {
        console.log("ran", id);
        await new Promise((resolve) => setTimeout(resolve, 3));
      }, { connection, concurrency: 10 })
        .on("error", say("ERROR")).on("failed", say("ERROR"));
      const listener = new Redis(connection).on("error", say("ERROR")).on("close", say("closed"));
      await listener.on("message", (_, text) => console.log("ioredis", text)).subscribe("news");
      const other = await createClient({ socket: await db.socket() }).on("error", say("ERROR")).connect();
      await other.subscribe("news", (text) => console.log("node-redis", text));
      await db.subscribe("news", (text) => console.log("library", text));
      const waiter = new Redis(connection).on("error", say("ERROR"));
      const waits = [db.blpop("a", 0), db.connect().blpop("b", 0), waiter.blpop("c", 0)];
      let isOver = false;
      db.blpop("over", 0).then(() => isOver = true);
      console.log("ready");
      let count = 0;
      for (; !isOver; count++) {
        await queue.add("job", {}, { jobId: "job-" + count });
        await db.publish("news", count);
        await new Promise((resolve) => setTimeout(resolve, 2));
      }
      console.log("popped", JSON.stringify(await Promise.all(waits)));
      while (await queue.getCompletedCount() < count) await new Promise((resolve) => setTimeout(resolve, 20));
      console.log("added", count, "failed", await queue.getFailedCount());
      process.exit(0);`);
      await user.printed(/^ready/m);
      for (let change = 0; change < CHANGES; change++) {
        const length = user.output().length;
        await until(() => /^ran/m.test(user.output().slice(length)));
        const next = await open(directory, { config });
        const address = addressIn(directory);
        process.kill(user.pid, "SIGSTOP");
        const closing = owner.close();
        owner = next;
        await until(() => addressIn(directory) !== address);
        // Sometimes it sleeps until the owner has closed its socket.
        if (change % 8 === 0) await closing;
        process.kill(user.pid, "SIGCONT");
        await closing;
        assert.equal(await pidOf(owner), process.pid);
      }
      for (const key of ["a", "b", "c", "over"]) await owner.rpush(key, "x");
      const { code, output } = await user.ended;
      assert.doesNotMatch(output, /ERROR|closed/);
      assert.equal(code, 0, output.slice(-2000));
      assert.match(output, /popped \[\["a","x"\],\["b","x"\],\["c","x"\]\]/);
      const count = Number(/^added (\d+) failed 0$/m.exec(output)[1]);
      const all = Array.from({ length: count }, (_, index) => index);
      const said = (word) =>
        [...output.matchAll(new RegExp(`^${word} \\D*(\\d+)$`, "gm"))]
          .map(([, number]) => Number(number));
      assert.deepEqual(said("ran").sort((a, b) => a - b), all);
      for (const word of ["ioredis", "node-redis", "library"]) {
        assert.deepEqual(said(word), all, word);
      }
      await owner.close();
    },
  );
}

test(
  "the jobs of a worker that takes over are not disturbed",
  LIMIT,
  async () => {
    const directory = temporary();
    const [first, db] = [await open(directory), await open(directory)];
    const [connection, ran, errors] = [db.ioredis, [], []];
    const queue = new Queue("jobs", { connection });
    await queue.addBulk(Array(200).fill({ name: "job", data: {} }));
    const worker = new Worker("jobs", async ({ id }) => {
      if (ran.push(id) === 50) first.close();
      await sleep(5);
    }, { connection, concurrency: 10 });
    for (const name of ["error", "failed"]) {
      worker.on(
        name,
        (e) => errors.push(e),
      );
    }
    await until(async () => await queue.getCompletedCount() === 200);
    assert.deepEqual([errors, ran.length], [[], 200]);
    await Promise.all([worker.close(), queue.close()]);
    await db.close();
  },
);

test(
  `${SCRIPTS} scripts that open a directory at once all succeed`,
  LIMIT,
  async () => {
    const directory = temporary();
    const endings = ["", "await db.close()", "process.exit(0)"];
    const results = await Promise.all(
      Array.from(
        { length: SCRIPTS },
        (_, index) =>
          program(`import { open } from "aikv";
      import process from "node:process";
      const db = await open(${JSON.stringify(directory)});
      console.log(await db.incr("n"));
      ${endings[index % endings.length]}`).ended,
      ),
    );
    assert.deepEqual(
      results.filter(({ code }) => code !== 0),
      [],
    );
    assert.deepEqual(
      results.map(({ output }) => Number(output)).sort((a, b) => a - b),
      results.map((_, index) => index + 1),
    );
  },
);

test(
  "a transaction continues, but aborts if it has watched a key",
  LIMIT,
  async () => {
    const directory = temporary();
    const [first, db] = [await open(directory), await open(directory)];
    const [watching, queuing] = [new Redis(db.ioredis), new Redis(db.ioredis)];
    const own = db.connect();
    await Promise.all([watching.watch("n"), own.watch("n")]);
    await queuing.multi({ pipeline: false });
    await queuing.incr("m");
    await first.set("n", 5);
    await first.close();
    assert.equal(await watching.multi().incr("n").exec(), null);
    assert.equal(await own.transaction([["INCR", "n"]]), null);
    await queuing.incr("m");
    assert.deepEqual(await queuing.exec(), [[null, 1], [null, 2]]);
    assert.deepEqual(await watching.multi().incr("n").exec(), [[null, 6]]);
    for (const client of [watching, queuing]) client.disconnect();
    await db.close();
  },
);

test(
  "no open() gets less durability than it has asked for",
  LIMIT,
  async () => {
    const directory = temporary();
    const first = await open(directory, { config: { appendonly: "no" } });
    await first.set("early", "v");
    const config = { appendonly: "yes", appendfsync: "always" };
    const db = await open(directory, { config });
    assert.deepEqual(await db.config("GET", "appendfsync"), [
      "appendfsync",
      "always",
    ]);
    await first.close();
    await db.set("late", "v");
    await db.close();
    const again = await open(directory);
    assert.deepEqual(await again.mget("early", "late"), ["v", "v"]);
    await again.close();
  },
);

test("data without a log are handed over, and not kept", LIMIT, async () => {
  const [directory, config] = [temporary(), { appendonly: "no" }];
  const first = await open(directory, { config });
  const db = await open(directory, { config });
  await db.set("k", "v");
  await first.close();
  assert.equal(await db.get("k"), "v");
  await db.close();
  const again = await open(directory, { config });
  assert.equal(await again.get("k"), null);
  await again.close();
});

for (const end of ["close", "kill"]) {
  test(
    `settings, users, scripts and ports outlast a ${end}`,
    LIMIT,
    async () => {
      const directory = temporary();
      const owner = await ownerOf(
        directory,
        'await db.blpop("go", 0); await db.close()',
        { config: { requirepass: "old" } },
      );
      const db = await open(directory);
      await db.config("SET", "requirepass", "new", "maxmemory", "1gb");
      await db.acl("SETUSER", "reader", "on", ">pw", "~*", "+@read");
      const sha = await db.script("LOAD", "return 7");
      const { port } = await db.listen();
      if (end === "close") await db.rpush("go", 1);
      await (end === "close" ? owner.ended : owner.kill());
      assert.equal(await db.evalsha(sha, 0), 7);
      assert.equal(await pidOf(db), process.pid);
      assert.equal((await db.config("GET", "maxmemory"))[1], `${2 ** 30}`);
      const connect = (login) =>
        createClient({ socket: { port, reconnectStrategy: false }, ...login })
          .on("error", () => {}).connect();
      await assert.rejects(connect({ password: "old" }), /WRONGPASS/);
      const admin = await connect({ password: "new" });
      const reader = await connect({ username: "reader", password: "pw" });
      await admin.set("k", "v");
      assert.equal(await reader.get("k"), "v");
      await assert.rejects(reader.del("k"), /NOPERM/);
      for (const client of [admin, reader]) client.destroy();
      await db.close();
    },
  );

  test(
    `a blocked call keeps its deadline and its place in a stream through a ${end}`,
    LIMIT,
    async () => {
      const directory = temporary();
      const owner = await ownerOf(
        directory,
        'await db.blpop("go", 0); await db.close()',
      );
      const db = await open(directory);
      await db.xadd("s", "1-1", "a", 1);
      const read = db.xread("BLOCK", 0, "STREAMS", "s", "$");
      const timed = db.blpop("never", 100);
      await until(() => blockedOn(db, 3));
      await db.advance(60_000);
      if (end === "close") await db.rpush("go", 1);
      await (end === "close" ? owner.ended : owner.kill());
      await until(() => blockedOn(db, 2));
      await db.xadd("s", "1-2", "a", 2);
      assert.deepEqual(await read, [["s", [["1-2", ["a", "2"]]]]]);
      await db.advance(41_000);
      assert.equal(await timed, null);
      await db.close();
    },
  );
}

test("the replies in the log have no passwords", LIMIT, async () => {
  const directory = temporary();
  const [first, db] = [await open(directory), await open(directory)];
  const [redis, own] = [new Redis(db.ioredis), db.connect()];
  await db.config("SET", "masterauth", "sesame");
  const [write, read] = [["SET", "k", "v"], ["CONFIG", "GET", "masterauth"]];
  await db.pipeline([write, ["ECHO", "harmless"]]);
  await db.pipeline([write, read]);
  for (const client of [redis, own]) {
    for (const secret of [read, ["AUTH", "sesame"]]) {
      for (const command of [["MULTI"], secret, write, ["EXEC"]]) {
        await Promise.all([client.call(...command), db.incr("n")]);
      }
    }
  }
  redis.disconnect();
  await Promise.all([first.close(), db.close()]);
  const folder = `${directory}/appendonlydir`;
  const log = readdirSync(folder).map((name) =>
    readFileSync(`${folder}/${name}`)
  ).join("");
  const records = [
    ...log.replaceAll("\r\n#REPLIES:", "").matchAll(/-\d+:([\w+/=]+)\./g),
  ];
  const replies = records.map(([, text]) => atob(text)).join("");
  assert.match(replies, /harmless/);
  assert.doesNotMatch(replies, /sesame/);
});

test(
  "no command of a client on db.socket() is repeated when the owner exits",
  LIMIT,
  async () => {
    const directory = temporary();
    const owner = await ownerOf(
      directory,
      'while (await db.get("n") < 40) await new Promise((go) => setImmediate(go)); process.exit(0)',
    );
    const db = await open(directory);
    const redis = new Redis((await db.socket()).path);
    const counts = [];
    while (counts.length < 2000) {
      counts.push(
        ...await Promise.all(Array.from({ length: 20 }, () => redis.incr("n"))),
      );
    }
    assert.deepEqual(counts, counts.map((_, index) => index + 1));
    assert.equal((await owner.ended).code, 0);
    redis.disconnect();
    await db.close();
  },
);

test("calls to a stopped owner end after the timeout, and later ones work", {
  ...LIMIT,
  skip: IS_WINDOWS,
}, async () => {
  const directory = temporary();
  const owner = await ownerOf(directory);
  const db = await open(directory, { timeout: 1000 });
  await db.set("k", "v");
  process.kill(owner.pid, "SIGSTOP");
  await assert.rejects(db.incr("n"), { code: "AIKV_OUTCOME_UNKNOWN" });
  await assert.rejects(open(directory, { timeout: 200 }), {
    code: "AIKV_LOCKED",
  });
  process.kill(owner.pid, "SIGCONT");
  assert.equal(await db.get("k"), "v");
  await owner.kill();
  await db.close();
});

test("stopped members make way for others, and lose no write", {
  ...LIMIT,
  skip: IS_WINDOWS,
}, async () => {
  const directory = temporary();
  const config = { maxmemory: "24mb" };
  const owner = await ownerOf(directory, undefined, { config });
  const db = await open(directory);
  const length = await db.setrange("long", 12_000_000, "v");
  const members = Array.from(
    { length: 4 },
    () =>
      program(`import process from "node:process";
      import { open } from "aikv";
      const db = await open(${JSON.stringify(directory)});
      await db.rpush("items", "before " + process.pid);
      const results = Promise.all([
        db.get("long"),
        db.rpush("items", "behind " + process.pid).catch(({ code }) => code),
      ]);
      setImmediate(() => {
        console.log("stopping");
        process.kill(process.pid, "SIGSTOP");
      });
      const [value, pushed] = await results;
      console.log(value.length, typeof pushed === "number" ? "done" : pushed);
      await db.close();`),
  );
  try {
    for (const member of members) await member.printed(/stopping/);
    assert.equal((await db.get("long")).length, length);
    const redis = new Redis(db.ioredis);
    assert.equal((await redis.get("long")).length, length);
    redis.disconnect();
    assert.match(await db.info("stats"), /evicted_clients:[1-4]\r/);
  } finally {
    for (const { pid } of members) process.kill(pid, "SIGCONT");
  }
  for (const { pid, ended } of members) {
    const { output } = await ended;
    assert.match(output, RegExp(`${length} (done|AIKV_OUTCOME_UNKNOWN)`));
    const items = await db.lrange("items", 0, -1);
    const count = (name) =>
      items.filter((item) => item === `${name} ${pid}`).length;
    assert.equal(count("before"), 1);
    if (output.includes("done")) assert.equal(count("behind"), 1);
    else assert.ok(count("behind") <= 1);
  }
  await db.close();
  await owner.kill();
});

test("an owner whose socket is swept away makes another", {
  ...LIMIT,
  skip: IS_WINDOWS,
}, async () => {
  const directory = temporary();
  const owner = await ownerOf(directory);
  rmSync(addressIn(directory));
  const db = await open(directory);
  assert.equal(await pidOf(db), owner.pid);
  await db.close();
  await owner.kill();
});

for (const end of ["close", "kill"]) {
  test(`after a ${end}, a newcomer waits for a member that is stopped`, {
    ...LIMIT,
    skip: IS_WINDOWS,
  }, async () => {
    const directory = temporary();
    const options = { config: { appendonly: end === "kill" } };
    const owner = await ownerOf(
      directory,
      'process.on("SIGTERM", () => db.close()); await db.blpop("never", 0).catch(() => {})',
      options,
    );
    const member = await ownerOf(
      directory,
      'await db.set("k", "v"); await db.acl("SETUSER", "default", "-set"); console.log("set"); await db.blpop("never", 0)',
      options,
    );
    await member.printed(/set/);
    const successor = await open(directory, options);
    process.kill(member.pid, "SIGSTOP");
    process.kill(owner.pid, end === "close" ? "SIGTERM" : "SIGKILL");
    await owner.ended;
    // It owns the database for a while, and never meets the member.
    await successor.ping();
    await successor.close();
    try {
      await assert.rejects(open(directory, { ...options, timeout: 4000 }), {
        code: "AIKV_LOCKED",
      });
      process.kill(member.pid, "SIGCONT");
      const db = await open(directory, options);
      assert.equal(await db.get("k"), "v");
      assert.match(
        await db.acl("DRYRUN", "default", "SET", "k", "v"),
        /no permissions/,
      );
      await db.close();
    } finally {
      await member.kill();
    }
    await (await open(directory, options)).close();
  });
}

test(
  "queued commands stay queued although MULTI has been forbidden",
  LIMIT,
  async () => {
    const directory = temporary();
    const [first, db] = [await open(directory), await open(directory)];
    await db.acl("SETUSER", "u", "on", ">pw", "~*", "+@all");
    const clients = [new Redis(db.ioredis), db.connect()];
    for (const client of clients) {
      for (
        const command of [["AUTH", "u", "pw"], ["MULTI"], ["INCR", "n"]]
      ) await client.call(...command);
    }
    await db.acl("SETUSER", "u", "-multi");
    await first.close();
    for (const client of clients) {
      assert.equal(
        await client.call("DISCARD"),
        "OK",
      );
    }
    assert.equal(await db.get("n"), null);
    clients[0].disconnect();
    await db.close();
  },
);

test("the sockets of a member come back when they are swept away", {
  ...LIMIT,
  skip: IS_WINDOWS,
}, async () => {
  const directory = temporary();
  const [first, db] = [await open(directory), await open(directory)];
  const [presence] =
    JSON.parse(readFileSync(`${directory}/aikv.owner`)).members;
  const socket = await db.socket();
  for (let sweep = 0; sweep < 2; sweep++) {
    for (const path of [presence, dirname(socket.path)]) {
      rmSync(path, { recursive: true });
    }
    await until(() => existsSync(presence) && existsSync(socket.path));
    const client = await createClient({ socket }).connect();
    assert.equal(await client.ping(), "PONG");
    client.destroy();
  }
  await Promise.all([db.close(), first.close()]);
  await until(() => !existsSync(presence) && !existsSync(socket.path));
});
