/** Faults of the host fail commands, and end no database: in browsers, and on Node.js. */

import { strict as assert } from "node:assert";
import { chromium } from "playwright-core";
import { commandNames } from "../../npm/build/command_types.ts";
import {
  BROWSER_NAMES,
  browserTest,
  newPage,
  nextBrowsers,
} from "../_support/browser.ts";
import { repositoryRoot } from "../_support/mod.ts";
import { findNode } from "../_support/node.ts";
import { redisTest } from "../_support/redis_tools.ts";
import { temporaryDirectory } from "../_support/temporary.ts";
import { buildPackage, outputOf } from "./_installed.ts";
import { overrideProgram, servePages } from "./_pages.ts";

const PACKAGE = `${repositoryRoot}dist/npm`;
const PAGE = `<script type="module">
  globalThis.aikv = await import("./browser/aikv.mjs");
  globalThis.outcome = (call) => call.catch((error) => error.message);
  globalThis.noise = (bytes) => crypto.getRandomValues(new Uint8Array(bytes));
  document.body.append("ready");
</script><body>`;

const html = (text, headers = {}) =>
  new Response(text, { headers: { "content-type": "text/html", ...headers } });
const notFound = () => new Response(null, { status: 404 });

/** Serves the package. `fault` may answer in its place, given a file's name and bytes. */
function serveSite() {
  const headers = { "cache-control": "no-store" };
  const site = servePages(PACKAGE, { "/index.html": PAGE }, headers);
  site.fault = (_name, _bytes) => undefined;
  site.overrides.set(
    "/logout",
    () => html("", { "clear-site-data": '"storage"' }),
  );
  overrideProgram(site, (name, bytes) => site.fault(name, bytes));
  return site;
}

async function visit(page, site) {
  await page.goto(site.origin);
  await page.getByText("ready").waitFor();
  return page;
}

function pageTest(name, run, browserNames = nextBrowsers()) {
  for (const browserName of browserNames) {
    browserTest(`${name} (${browserName})`, async (browser) => {
      await buildPackage();
      await using site = serveSite();
      const { page } = await newPage(browser);
      try {
        await run(await visit(page, site), site);
      } finally {
        await page.context().close();
      }
    }, browserName);
  }
}

/** The reply or the error of a command of the page's `db`. */
const call = (page, ...words) =>
  page.evaluate((words) => outcome(db.call(...words)), words);

const LIBRARY =
  "#!lua name=l\nredis.register_function('f', function() return 7 end)";
/** In an order in which each needs one more file: the file, the command, and its reply. */
const NEEDS = [
  ["json_path.js", ["JSON.MERGE", "j", "$", '{"a":"xy"}'], "OK"],
  ["regex.js", ["JSON.SET", "j", '$[?match(@, "x.")]', '"z"'], "OK"],
  ["lua.js", ["EVAL", "return redis.call('INCR', 'n')", 0], 1],
  ["search.js", ["TS.QUERYINDEX", "a=b"], []],
  ["stemmers.js", ["FT.CREATE", "t", "SCHEMA", "t", "TEXT"], "OK"],
  ["geometry.js", ["FT.CREATE", "g", "SCHEMA", "g", "GEOSHAPE"], "OK"],
];
const FAULTS = {
  "is missing": notFound,
  "is a page": () => html("<p>an application</p>"),
  "is empty": () => "",
  "is of another release": (bytes) =>
    new TextDecoder().decode(bytes).replace(/"[\da-f]{16}"/g, '"other"'),
};

pageTest(
  "a chunk that cannot be loaded fails one command",
  async (page, site) => {
    await page.evaluate(async () =>
      void (globalThis.db = await aikv.open("data", { preload: false }))
    );
    for (const [file, command, reply] of NEEDS) {
      const before = await page.evaluate(() => db.info("persistence"));
      for (const [what, fault] of Object.entries(FAULTS)) {
        site.fault = (name, bytes) => name === file ? fault(bytes) : undefined;
        assert.match(
          String(await call(page, ...command)),
          new RegExp(`^UNAVAILABLE AiKv cannot load ${file}`),
          `${file} ${what}`,
        );
      }
      const changes = (info) => info.match(/changes_since_last_save:\d+/g);
      assert.deepEqual(
        changes(await call(page, "INFO", "persistence")),
        changes(before),
      );
      site.fault = () => undefined;
      assert.deepEqual(await call(page, ...command), reply);
    }
  },
);

pageTest(
  "transactions, scripts and indexes stay whole without the network",
  async (page, site) => {
    await page.evaluate(async () => {
      globalThis.db = await aikv.open();
      await db.eval("return 1", 0);
      await db.jsonSet("j", "$", '{"t":["running"]}');
      await db.call("ARSET", "array", 0, "x");
    });
    const create = [
      "FT.CREATE",
      "i",
      "ON",
      "JSON",
      "SCHEMA",
      '$.t[?match(@, "r.*")]',
      "AS",
      "t",
      "TEXT",
    ];
    site.fault = notFound;
    const replies = await page.evaluate(async () => {
      const own = db.connect();
      await own.call("MULTI");
      await own.call("SET", "a", 1);
      await own.call("ARGREP", "array", "-", "+", "RE", "x+");
      await own.call("INCR", "a");
      return (await own.call("EXEC")).map((one) => one.code ?? one);
    });
    assert.deepEqual(replies, ["OK", "UNAVAILABLE", 2]);
    const script =
      `redis.call('INCR', 'a') redis.call('JSON.GET', 'j', '$.t[?match(@, "r")]')`;
    assert.match(await call(page, "EVAL", script, 0), /^UNAVAILABLE/);
    assert.equal(await call(page, "GET", "a"), "2");
    for (
      const file of ["search.js", "aikv_search.wasm", "stemmers.js", "regex.js"]
    ) {
      site.fault = (name) => name === file ? html("a page") : undefined;
      assert.match(
        await call(page, ...create),
        new RegExp(`^UNAVAILABLE .*${file}`),
      );
      assert.deepEqual(await call(page, "FT._LIST"), []);
    }
    site.fault = () => undefined;
    await call(page, "DEL", "j");
    assert.equal(await call(page, ...create), "OK");
    site.fault = notFound;
    assert.equal(
      await call(page, "JSON.SET", "k", "$", '{"t":["running"]}'),
      "OK",
    );
    assert.deepEqual(await call(page, "FT.SEARCH", "i", "run", "NOCONTENT"), [
      1,
      "k",
    ]);
  },
);

pageTest(
  "no command ends a database that has none of its chunks",
  async (page, site) => {
    await page.evaluate(async () => void (globalThis.db = await aikv.open()));
    site.fault = notFound;
    const pong = await page.evaluate(async (names) => {
      for (
        const name of names.filter((one) => !/shutdown|wait|^b[lrz]/.test(one))
      ) {
        for (
          const args of [
            ["k"],
            ["k", "$", 1],
            ["k", 0],
            ["LIST"],
            ["k", "SCHEMA", "t", "TAG"],
          ]
        ) {
          const own = db.connect();
          await own.call(name, ...args).catch(() => {});
          await own.close();
        }
      }
      await outcome(db.config("SET", "rest-port", 1));
      return await db.ping();
    }, commandNames());
    assert.equal(pong, "PONG");
  },
  ["Chromium"],
);

pageTest(
  "data whose code cannot be loaded fail an open or a restore, and stay",
  async (page, site) => {
    const check = () =>
      page.evaluate(async () => {
        const db = await aikv.open("data");
        const found = [
          await db.fcall("f", 0),
          await db.ftSearch("i", "run", "NOCONTENT"),
          await db.jsonGet("j"),
        ];
        await db.bgrewriteaof();
        while (
          /rewrite_(in_progress|scheduled):1/.test(await db.info("persistence"))
        );
        await db.close();
        return found;
      });
    await page.evaluate(async (library) => {
      const db = await aikv.open("data");
      await db.function("LOAD", library);
      await db.hset("h", "t", "running");
      await db.transaction([
        ["FT.CREATE", "i", "SCHEMA", "t", "TEXT"],
        ["JSON.SET", "j", "$", "[1]"],
      ]);
      globalThis.snapshot = await db.snapshot();
      await db.close();
    }, LIBRARY);
    const files = ["lua.js", "search.js", "aikv_search.wasm", "stemmers.js"];
    // The commands are in the log at first, and then in its base.
    for (const missing of [[...files, "json_path.js"], files]) {
      for (const file of missing) {
        site.fault = (name) => name === file ? notFound() : undefined;
        const [code, message] = await page.evaluate(() =>
          aikv.open("data").then(
            () => [],
            (error) => [error.code, error.message],
          )
        );
        assert.equal(code, "AIKV_NOT_STARTED", file);
        assert.match(message, new RegExp(`cannot load \\S*${file}`));
      }
      site.fault = () => undefined;
      assert.deepEqual(await check(), [7, [1, "h"], "[1]"]);
    }
    await page.evaluate(async () =>
      await (globalThis.db = await aikv.open()).set("own", 1)
    );
    for (const file of files) {
      site.fault = (name) => name === file ? notFound() : undefined;
      assert.match(
        await page.evaluate(() => outcome(db.restore(snapshot))),
        /cannot restore .* cannot load/,
      );
      assert.deepEqual(await call(page, "KEYS", "*"), ["own"]);
    }
  },
  ["Chromium"],
);

pageTest("after preload, no command needs the network", async (page, site) => {
  const open = () =>
    page.evaluate(() =>
      aikv.open({ preload: true }).then(
        (one) => void (globalThis.db = one),
        (error) => error.code,
      )
    );
  site.fault = (name) => name === "geometry.js" ? notFound() : undefined;
  assert.equal(await open(), "AIKV_NOT_STARTED");
  // A browser has no ports, and so no use for the REST API.
  const unloaded = new Set(
    [...Deno.readDirSync(`${PACKAGE}/browser`)].map(({ name }) => name)
      .filter((name) => name.endsWith(".js") && name !== "rest.js"),
  );
  site.fault = (name) => void unloaded.delete(name);
  assert.equal(await open(), undefined);
  assert.deepEqual([...unloaded], []);
  site.fault = notFound;
  for (const [, command, reply] of NEEDS) {
    assert.deepEqual(await call(page, ...command), reply);
  }
});

const nested = (open, inner, close, levels) =>
  open.repeat(levels) + inner + close.repeat(levels);
const recursion = (step) =>
  `local function f() return (${step}) end return f()`;
const table = (levels) => `local t = {} for i = 1, ${levels} do t = {t} end`;
const DEEP_DATA = [
  ["JSON.SET", "j", "$", "[]"],
  ...Array.from(
    { length: 9 },
    (
      _,
      i,
    ) => [
      "JSON.SET",
      "j",
      "$" + "[0]".repeat(i * 110),
      nested("[", "", "]", 111),
    ],
  ),
  [
    "FT.CREATE",
    "i",
    "ON",
    "JSON",
    "SCHEMA",
    "$..*",
    "AS",
    "t",
    "TAG",
    "$.x",
    "AS",
    "x",
    "TEXT",
  ],
  ["JSON.SET", "k", "$", '{"x":"a"}'],
  ["ARSET", "array", 0, "a"],
  ["VADD", "v", "VALUES", 1, 1, "e", "SETATTR", '{"a":1}'],
];
const DEEP_COMMANDS = [
  ["JSON.GET", "j"],
  ["JSON.GET", "j", "INDENT", " ", "$..[?count(@..*) > 990]"],
  ["JSON.GET", "j", "$[?@ == $[0]]"],
  ["JSON.RESP", "j"],
  ["JSON.DEBUG", "MEMORY", "j"],
  ["COPY", "j", "copy"],
  ["DUMP", "j"],
  ["JSON.GET", "k", `$[?${nested("(", "@", ")", 95)}]`],
  ["JSON.GET", "k", `$[?match(@, "${nested("(", "a", ")", 495)}")]`],
  ["JSON.GET", "k", `$[?${"@&&".repeat(5000)}@]`],
  ["ARGREP", "array", "-", "+", "RE", nested("(", "a", ")*", 600)],
  [
    "FT.SEARCH",
    "i",
    nested("(a|-(b ", "c", "))", 50),
    "NOCONTENT",
    "DIALECT",
    2,
  ],
  ["FT.SEARCH", "i", nested("(", "a", ")", 250), "NOCONTENT"],
  ["FT.EXPLAIN", "i", nested("-(", "a", ")", 120)],
  ...[
    nested("(", "1", ")", 990),
    nested("abs(", "1", ")", 990),
    "1+".repeat(990) + "1",
    "!".repeat(990) + "1",
  ]
    .map((text) => ["FT.AGGREGATE", "i", "*", "APPLY", text, "AS", "y"]),
  ["VSETATTR", "v", "e", `{"a":${nested("[", "", "]", 998)}}`],
  ["VSIM", "v", "ELE", "e", "FILTER", nested("(", ".a", ")", 250)],
  ...[
    recursion("1 + f()"),
    recursion("select(2, pcall(f))"),
    recursion("string.gsub('a', 'a', f)"),
    recursion("coroutine.wrap(f)()"),
    recursion("table.sort({1, 2}, f)"),
    recursion("setmetatable({}, {__index = f}).x"),
    `return ${nested("(", "1", ")", 190)}`,
    `return ${"1+".repeat(50_000)}KEYS[1]`,
    `return string.find(string.rep('a', 1e5), string.rep('a?', 1e5))`,
    `return #string.rep('x', 2^30)`,
    `${table(998)} return #cjson.encode(t)`,
    `cjson.encode_max_depth(1e6) ${table(1e5)} return #cjson.encode(t)`,
    `cjson.decode_max_depth(1e6) return #cjson.decode(string.rep('[', 1e5))`,
    `return cmsgpack.unpack(string.rep('\\145', 1e5))`,
    `${table(1e5)} return t`,
  ].flatMap((script) => Array(3).fill(["EVAL", script, 0])),
  ["JSON.CLEAR", "copy", "$..*"],
  ["BGREWRITEAOF"],
];

pageTest("the deepest inputs end no database", async (page) => {
  const ended = await page.evaluate(async ([setup, deep]) => {
    const db = await aikv.open("data");
    await db.pipeline(setup);
    for (const command of deep) {
      await db.call(...command).catch(() => {});
      const reply = await outcome(db.ping());
      if (reply !== "PONG") return [command.join(" ").slice(0, 99), reply];
    }
    const text = await db.jsonGet("j");
    await db.close();
    const again = await aikv.open("data");
    return [text.length, await again.jsonGet("j") === text];
  }, [DEEP_DATA, DEEP_COMMANDS]);
  assert.deepEqual(ended, [2 * 991, true]);
});

/** Chromium keeps the files of a profile on the disk, and those of a private window in memory. */
function storageTest(name, run, browserNames) {
  pageTest(name, run, browserNames);
  browserTest(`${name} (Chromium with a profile)`, async () => {
    await buildPackage();
    await using site = serveSite();
    const find =
      'command -v "$AIKV_TEST_CHROMIUM" || command -v chromium-headless-shell || command -v chromium';
    await using context = await chromium.launchPersistentContext(
      await temporaryDirectory(),
      {
        executablePath: (await outputOf(["sh", "-c", find])).trim(),
      },
    );
    await run(await visit(await context.newPage(), site), site);
  });
}

storageTest(
  "under a quota of 10 MB, a key can be saved for ever, and space can be freed",
  async (page, site) => {
    const session = await page.context().newCDPSession(page);
    await session.send("Storage.overrideQuotaForOrigin", {
      origin: site.origin,
      quotaSize: 10e6,
    });
    const seen = await page.evaluate(async () => {
      let db = await aikv.open("data");
      for (let n = 0; n < 500; n++) await db.mset("k", noise(50_000), "n", n);
      await db.pipeline(
        Array.from({ length: 300 }, () => ["SET", "k", noise(50_000)]),
      );
      const fill = async () => {
        for (let n = 0;; n++) {
          const reply = await outcome(db.set(`k${n}`, noise(50_000)));
          if (reply !== "OK") return [n, reply.split(".")[0]];
        }
      };
      const [count, refusal] = await fill();
      await db.close();
      db = await aikv.open("data");
      const seen = [
        count > 15,
        refusal,
        await db.dbsize() - count,
        await db.get("n"),
      ];
      for (let n = 0; n < count / 2; n++) await db.del(`k${n}`);
      seen.push(await db.set("k0", noise(50_000)));
      await fill();
      seen.push(await db.flushall(), await db.set("last", "v"));
      await db.close();
      return [...seen, await (await aikv.open("data")).keys("*")];
    });
    const refusal = "MISCONF The disk or the storage quota is full";
    assert.deepEqual(seen, [true, refusal, 2, "499", "OK", "OK", "OK", [
      "last",
    ]]);
  },
  ["Chromium"],
);

storageTest(
  "after the site's data are cleared, a write is kept or refused",
  async (page) => {
    const [replies, stored, later] = await page.evaluate(async () => {
      const db = await aikv.open("data");
      await db.set("old", 1);
      await fetch("/logout");
      const replies = [];
      for (const key of ["a", "b"]) replies.push(await outcome(db.set(key, 1)));
      await outcome(db.close());
      const again = await aikv.open("data");
      return [
        replies,
        await again.mget("a", "b", "old"),
        await again.set("c", 1),
      ];
    });
    assert.deepEqual(stored, [
      ...replies.map((one) => one === "OK" ? "1" : null),
      null,
    ]);
    assert.equal(later, "OK");
  },
  BROWSER_NAMES,
);

/** Runs the commands while it has no free descriptor, and then again. */
const WITHOUT_DESCRIPTORS = `
  import { closeSync, openSync } from "node:fs";
  import process from "node:process";
  import { open } from "${PACKAGE}/aikv.cjs";
  const db = await open(process.argv[2], { preload: process.argv[3] === "preload" });
  const taken = [];
  try {
    for (;;) taken.push(openSync("/dev/null"));
  } catch {}
  const first = (...words) => db.call(...words).then(() => "done", (error) => error.code);
  const create = ["FT.CREATE", "i", "SCHEMA", "t", "TEXT"];
  const seen = [await first(...create), /used_memory_rss:\\d/.test(await db.info("everything"))];
  for (const line of [
    "SET k v", "MEMORY STATS", "MEMORY DOCTOR", "MEMORY PURGE", "LATENCY DOCTOR", "BGREWRITEAOF",
    "SAVE", "BGSAVE", "CONFIG REWRITE", "CONFIG SET maxclients 10", "ACL GENPASS", "ACL SETUSER u >p",
    "EVAL return(1) 0", "INFO", "SET k w",
  ]) await first(...line.split(" "));
  for (const one of taken) closeSync(one);
  if (seen[0] !== "done") seen.push(await first(...create));
  seen.push(await db.get("k"));
  await db.close();
  console.log(seen.join());
`;

const node = await findNode();
// Deno 2.9 panics after a while without a free descriptor, whatever it runs.
redisTest(
  "a program without a free descriptor keeps its database",
  async () => {
    await buildPackage();
    const folder = await temporaryDirectory();
    await Deno.writeTextFile(`${folder}/main.mjs`, WITHOUT_DESCRIPTORS);
    const run = (mode) =>
      outputOf(["prlimit", "--nofile=256", node.path, "main.mjs", mode, mode], {
        cwd: folder,
      });
    assert.equal(await run("lazy"), "UNAVAILABLE,true,done,w\n");
    assert.equal(await run("preload"), "done,true,w\n");
  },
  ["prlimit", node.path],
);

/** Reads and searches a document of 991 levels. A search for a name would skip texts that lack it. */
const WITH_SMALL_STACK = `
  import { open } from "${PACKAGE}/aikv.cjs";
  const db = await open();
  const nested = "[".repeat(111) + "]".repeat(111);
  for (let i = 0; i < 9; i++) await db.jsonSet("j", "$" + "[0]".repeat(i * 110), nested);
  const failure = (call) => call.then(() => "done", (error) => error.message);
  console.log([
    await failure(db.call("JSON.RESP", "j")),
    await failure(db.call("JSON.DEL", "j", "$[?@..[1]]")),
    await db.call("JSON.ARRLEN", "j"),
  ].join());
`;

redisTest(
  "a stack overflow in a read or in a path fails one command",
  async () => {
    await buildPackage();
    const folder = await temporaryDirectory();
    await Deno.writeTextFile(`${folder}/main.mjs`, WITH_SMALL_STACK);
    assert.equal(
      await outputOf([node.path, "--stack-size=80", "main.mjs"], {
        cwd: folder,
      }),
      "ERR stack overflow,ERR path nested too deeply,1\n",
    );
  },
  [node.path],
);
