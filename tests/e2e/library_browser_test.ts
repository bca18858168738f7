/** `open()` of the npm package in browsers: in pages and workers, in memory and on the disk. */

import { strict as assert } from "node:assert";
import { commandNames } from "../../npm/build/command_types.ts";
import { repositoryRoot } from "../_support/mod.ts";
import { testScale, wholeNumberIn } from "../_support/scale.ts";
import { tabsTest } from "./_tabs.ts";

const CLOSINGS = wholeNumberIn("AIKV_TEST_ROUNDS", 1) ??
  (testScale() > 1 ? 20 : 4);

tabsTest(
  "a page has a database in memory, and loads Lua and search on demand",
  async (newTab, site) => {
    const tab = await newTab();
    const loaded = () =>
      site.requested.filter((path) => /lua|search/.test(path));
    const plain = await tab.evaluate(async () => {
      const db = globalThis.db = await aikv.open();
      const popped = db.blpop("l", 0);
      await db.rpush("l", "é😀".repeat(100_000));
      await db.set("bytes", Uint8Array.of(0, 255), "EX", 10);
      const snapshot = await db.snapshot();
      await db.advance(10_000);
      const gone = await db.get("bytes");
      await db.restore(snapshot);
      await db.call("ACL", "SETUSER", "ada", "on", ">secret", "+ping");
      return [
        (await popped)[1] === "é😀".repeat(100_000),
        gone,
        [...await db.callBuffer("GET", "bytes")],
        await db.incr("bytes").catch((error) => error.code),
        await db.connect().auth("ada", "secret"),
      ];
    });
    assert.deepEqual(plain, [true, null, [0, 255], "ERR", "OK"]);
    assert.deepEqual(loaded(), []);
    const more = await tab.evaluate(async () => {
      const script = `return cjson.encode({redis.call('INCR', 'n')}) --${
        "x".repeat(600)
      }`;
      const sha = await db.script("LOAD", script);
      await db.ftCreate("i", "SCHEMA", "t", "TEXT");
      await db.hset("h", "t", "running dogs");
      await db.jsonSet("j", "$", '{"a":[1,2]}');
      return [
        ...await db.pipeline(Array(3).fill(["EVALSHA", sha, 0])),
        await db.ftSearch("i", "run", "NOCONTENT"),
        await db.jsonGet("j", "$.a[?@>1]"),
      ];
    });
    assert.deepEqual(more, ["[1]", "[2]", "[3]", [1, "h"], "[2]"]);
    assert.equal(loaded().length, 3);
  },
);

tabsTest("a page passes objects in and out", async (newTab) => {
  const tab = await newTab();
  const results = await tab.evaluate(async () => {
    const db = await aikv.open();
    const bytes = Uint8Array.of(0, 255);
    await db.ftCreate("i", "ON", "JSON", "SCHEMA", "$.t", "TEXT");
    const written = db.hset("h", { é: bytes });
    bytes.fill(1);
    await written;
    await db.set("k", "v", { ex: 100 });
    await db.objects.jsonSet("j", "$", { t: "dog", id: 2n ** 60n });
    return [
      [...(await db.objects.hgetall("h", { buffers: true })).é],
      await db.ttl("k") > 0,
      await db.connect().objects.ftSearch("i", "dog"),
      await Array.fromAsync(db.objects.scan({ type: "hash" })),
      await db.hset("h", { a: null }).catch((error) => error.code),
    ];
  });
  assert.deepEqual(results, [
    [0, 255],
    true,
    { total: 1, hits: [{ key: "j", value: { t: "dog", id: 2n ** 60n } }] },
    ["h"],
    "AIKV_INVALID_ARGUMENT",
  ]);
});

tabsTest(
  "what a browser cannot do is refused by name, and ends no database",
  async (newTab) => {
    const tab = await newTab();
    const refusals = await tab.evaluate(async (names) => {
      const db = await aikv.open();
      const refusals = await Promise.all([
        aikv.open("d", { config: { "storage-engine": "lsm" } }),
        aikv.open({ config: { port: 6379 } }),
        aikv.open({ config: { maxmemory: "much" } }),
        aikv.start(),
        db.listen(),
        db.call("MIGRATE", "127.0.0.1", 1, "k", 0, 10, "x"),
        db.replicaof("127.0.0.1", 1),
        db.config("SET", "port", 1),
        db.config("SET", "rest-port", 1),
      ].map((call) => call.catch((error) => error.message)));
      for (
        const name of names.filter((one) => !/shutdown|wait|^b[lrz]/.test(one))
      ) {
        for (
          const args of [
            [],
            ["k"],
            ["k", 1],
            ["k", 1, 1],
            ["HELP"],
            ["INFO"],
            ["STATS"],
          ]
        ) {
          const own = db.connect();
          await own.call(name, ...args).catch(() => {});
          await own.close();
        }
      }
      return [...refusals, await db.ping()];
    }, commandNames());
    const expected = [
      ...[
        /'storage-engine lsm' is not available/,
        /'port 6379' is not/,
        /maxmemory/,
      ],
      ...[
        /start\(\) is not/,
        /db.listen\(\) is not/,
        /^ERR/,
        /^ERR REPLICAOF not allowed: a browser/,
        /^ERR/,
        /^ERR/,
        /^PONG$/,
      ],
    ];
    expected.forEach((pattern, index) =>
      assert.match(refusals[index], pattern)
    );
  },
);

tabsTest(
  "a directory outlives its page, and is shared with tabs and workers",
  async (newTab) => {
    const first = await newTab();
    await first.evaluate(async () => {
      const db = globalThis.db = await aikv.open("data");
      await db.function(
        "LOAD",
        "#!lua name=l\nredis.register_function('f', function() return 7 end)",
      );
      // More rewrites than the pool has spare files.
      for (let n = 0; n < 10; n++) {
        await db.incr("n");
        await db.bgrewriteaof();
        while (
          /rewrite_(in_progress|scheduled):1/.test(await db.info("persistence"))
        );
      }
    });
    const second = await newTab();
    const seen = await second.evaluate(async () => {
      const db = globalThis.db = await aikv.open("/data/");
      const worker = new Worker("worker.mjs", { type: "module" });
      return [
        await new Promise((resolve) =>
          worker.onmessage = ({ data }) => resolve(data)
        ),
        await aikv.open("data", { exclusive: true }).catch((error) =>
          error.code
        ),
        /last_bgrewrite_status:ok/.test(await db.info("persistence")),
      ];
    });
    assert.deepEqual(seen, [11, "AIKV_LOCKED", true]);
    await first.evaluate(() => db.close());
    assert.equal(await second.evaluate(() => db.incr("n")), 12);
    await second.close();
    const again = await first.evaluate(async () => {
      const db = await aikv.open("data");
      return [await db.get("n"), await db.fcall("f", 0)];
    });
    assert.deepEqual(again, ["12", 7]);
  },
);

tabsTest("scripts run under a policy that forbids eval", async (newTab) => {
  const counts = await (await newTab()).evaluate(async () =>
    await (await aikv.open()).pipeline(
      Array(4).fill(["EVAL", "return redis.call('INCR', 'n')", 0]),
    )
  );
  assert.deepEqual(counts, [1, 2, 3, 4]);
}, {
  headers: {
    "content-security-policy":
      "script-src 'self' 'unsafe-inline' 'wasm-unsafe-eval'",
  },
});

tabsTest(
  `two tabs lose and double no write in ${CLOSINGS} closings of the owner`,
  async (newTab) => {
    const done = [];
    const writer = async (name) => {
      const tab = await newTab();
      const counter = { tab, count: 0 };
      await tab.exposeFunction(
        "tell",
        (item) => void (counter.count++, done.push(item)),
      );
      await tab.evaluate(async (name) => {
        const db = globalThis.db = await aikv.open("data");
        (async () => {
          for (let n = 0;; n++) {
            try {
              await db.rpush("items", `${name}-${n}`);
              if (n % 50 === 20) db.bgrewriteaof().catch(() => {});
              tell(`${name}-${n}`);
            } catch (error) {
              if (error.code !== "AIKV_OUTCOME_UNKNOWN") throw error;
            }
          }
        })();
      }, name);
      return counter;
    };
    const untilServed = async (counter) => {
      for (
        let waits = 0, goal = counter.count + 30;
        counter.count < goal;
        waits++
      ) {
        assert(waits < 3000, "a tab gets no replies");
        await new Promise((resolve) => setTimeout(resolve, 10));
      }
    };
    let owner = await writer("first");
    for (let closing = 0; closing < CLOSINGS; closing++) {
      const other = await writer(`tab${closing}`);
      await untilServed(other);
      await owner.tab.close();
      await untilServed(owner = other);
    }
    const acknowledged = [...done];
    const items = await owner.tab.evaluate(() => db.lrange("items", 0, -1));
    const stored = new Set(items);
    assert.equal(stored.size, items.length, "an item was doubled");
    assert.deepEqual(acknowledged.filter((item) => !stored.has(item)), []);
  },
);

tabsTest(
  "the core is downloaded once, beside the server's script",
  async (newTab, site) => {
    const tab = await newTab();
    const { promise: coreRequest, resolve } = Promise.withResolvers();
    const answer = async (path, type) =>
      new Response(await Deno.readFile(`${repositoryRoot}dist/npm${path}`), {
        headers: { "content-type": type },
      });
    site.overrides.set("/wasm/aikv.wasm", () => {
      resolve();
      return answer("/wasm/aikv.wasm", "application/wasm");
    });
    site.overrides.set("/browser/server.js", async () => {
      await coreRequest;
      return answer("/browser/server.js", "text/javascript");
    });
    assert.equal(
      await tab.evaluate(async () => await (await aikv.open()).ping()),
      "PONG",
    );
    assert.equal(
      site.requested.filter((path) => path.endsWith(".wasm")).length,
      1,
    );
  },
  { browsers: ["Chromium"] },
);

tabsTest(
  "a missing worker or core fails open(), and a later one works",
  async (newTab, site) => {
    const tab = await newTab();
    const open = () =>
      tab.evaluate(() =>
        aikv.open().then(
          (db) => db.ping(),
          ({ code, message }) => `${code} ${message}`,
        )
      );
    for (
      const [path, pattern] of [
        ["/browser/worker.js", /^AIKV_NOT_STARTED .*worker\.js.*bundler/],
        ["/wasm/aikv.wasm", /^AIKV_NOT_STARTED /],
      ]
    ) {
      site.overrides.set(
        path,
        () =>
          new Response(null, {
            status: 404,
            headers: { "content-type": "text/javascript" },
          }),
      );
      assert.match(await open(), pattern);
      site.overrides.delete(path);
    }
    assert.equal(await open(), "PONG");
  },
);
