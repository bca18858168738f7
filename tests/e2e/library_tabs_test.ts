/** Tabs that share a database, while the owner's page is left, frozen or closed. */

import { strict as assert } from "node:assert";
import { until } from "../_support/contents.ts";
import { overrideProgram } from "./_pages.ts";
import { followLink, freeze, goBack, tabsTest } from "./_tabs.ts";

/** Opens the database, with a live query of `n` whose last result is `seen`. */
function join(tab) {
  return tab.evaluate(async () => {
    globalThis.db = await aikv.open("data");
    await db.live(["GET", "n"], (n) => globalThis.seen = Number(n));
  });
}

const increment = (tab) => tab.evaluate(() => db.incr("n"));
const sees = (tab, n) =>
  tab.evaluate(async (n) => {
    while (globalThis.seen !== n) {
      await new Promise((resolve) => setTimeout(resolve, 10));
    }
  }, n);

tabsTest(
  "a tab that follows a link holds up no other, and continues when it is back",
  async (newTab) => {
    const tabs = [await newTab(), await newTab()];
    for (const tab of tabs) await join(tab);
    let n = await increment(tabs[0]);
    // The owner leaves twice, and then a member.
    for (
      const [leaving, staying] of [tabs, tabs.toReversed(), tabs.toReversed()]
    ) {
      await staying.evaluate(() => void (globalThis.popped = db.blpop("l", 0)));
      await followLink(leaving);
      assert.equal(await increment(staying), ++n);
      // A browser may decline to keep such a page.
      if (!await goBack(leaving)) await join(leaving);
      await sees(leaving, n);
      assert.equal(await increment(leaving), ++n);
      await sees(staying, n);
      await leaving.evaluate(() => db.rpush("l", "x"));
      assert.deepEqual(await staying.evaluate(() => popped), ["l", "x"]);
    }
  },
);

tabsTest("a frozen tab holds up no other", async (newTab) => {
  const [first, second] = [await newTab(), await newTab()];
  for (const tab of [first, second]) await join(tab);
  await increment(first);
  const resume = await freeze(first);
  assert.equal(await increment(second), 2);
  await resume();
  await sees(first, 2);
  assert.equal(await increment(first), 3);
}, { browsers: ["Chromium"] });

tabsTest(
  "through orderly changes of owner, each write and each message counts once",
  async (newTab) => {
    const [owners, user] = [await newTab(), await newTab()];
    await owners.evaluate(async () => {
      globalThis.db = await aikv.open("data");
      await db.config("SET", "maxmemory", "1gb");
    });
    await user.evaluate(async () => {
      const db = await aikv.open("data");
      const [heard, counts] = [[], []];
      await db.subscribe("news", (text) => heard.push(Number(text)));
      globalThis.result = (async () => {
        while (!await db.exists("over")) {
          counts.push(await db.incr("n"));
          await db.publish("news", counts.at(-1));
        }
        return [counts, heard, await db.config("GET", "maxmemory")];
      })();
    });
    await owners.evaluate(async () => {
      for (let change = 0; change < 5; change++) {
        const next = await aikv.open("data");
        await db.close();
        globalThis.db = next;
        await db.ping();
      }
      await db.set("over", 1);
    });
    const [counts, heard, [, maxmemory]] = await user.evaluate(() => result);
    assert.deepEqual(counts, counts.map((_, index) => index + 1));
    assert.deepEqual([heard, maxmemory], [counts, `${2 ** 30}`]);
  },
);

tabsTest("a database is exported, deleted and imported", async (newTab) => {
  const tab = await newTab();
  const results = await tab.evaluate(async () => {
    let db = await aikv.open("data");
    await db.set("k", "v");
    const file = new Blob([await db.export()]);
    const refusal = await aikv.destroy("data").catch(({ code }) => code);
    await db.close();
    await aikv.destroy("data");
    db = await aikv.open("data");
    const size = await db.dbsize();
    await db.import(await file.arrayBuffer());
    await db.close();
    return [refusal, size, await (await aikv.open("data")).get("k")];
  });
  assert.deepEqual(results, ["AIKV_LOCKED", 0, "v"]);
});

tabsTest(
  "a tab that has preloaded takes over without the network",
  async (newTab, site) => {
    const [first, second] = [await newTab(), await newTab()];
    await join(first);
    await second.evaluate(async () => {
      globalThis.db = await aikv.open("data", { preload: true });
    });
    overrideProgram(site, () => new Response(null, { status: 404 }));
    const evaluate = (n) =>
      second.evaluate((n) => db.eval(`return ${n}`, 0), n);
    assert.equal(await evaluate(1), 1);
    await first.close();
    assert.equal(await evaluate(2), 2);
  },
);

/** Without the type, Firefox reports an error of the page. */
const notFound = () =>
  new Response(null, {
    status: 404,
    headers: { "content-type": "text/javascript" },
  });

tabsTest(
  "a subscription outlasts a takeover that fails for want of the site's files",
  async (newTab, site) => {
    const [first, second] = [await newTab(), await newTab()];
    await join(first);
    await second.evaluate(async () => {
      globalThis.db = await aikv.open("data", { preload: false });
      await db.subscribe("news", (n) => globalThis.seen = Number(n));
    });
    overrideProgram(site, notFound);
    await first.close();
    // The first call may have gone to the last owner.
    await until(
      "the takeover has failed",
      () =>
        second.evaluate(() =>
          db.ping().then(() => false, ({ code }) => code === "AIKV_NOT_STARTED")
        ),
    );
    site.overrides.clear();
    // It takes over without another call.
    await until(
      "it owns the database",
      () =>
        second.evaluate(async () =>
          (await navigator.locks.query()).held.some(({ name }) =>
            name.startsWith("aikv-owner")
          )
        ),
    );
    assert.equal(await second.evaluate(() => db.publish("news", 7)), 1);
    await sees(second, 7);
  },
);

tabsTest(
  "an owner whose release is gone from the site still loads code for the others",
  async (newTab, site) => {
    const [first, second] = [await newTab(), await newTab()];
    await first.evaluate(() => {
      const { postMessage } = Worker.prototype;
      globalThis.copied = new Promise((resolve) => {
        Worker.prototype.postMessage = function (message, ...rest) {
          postMessage.call(this, message, ...rest);
          if (message.copies) resolve();
        };
      });
    });
    await join(first);
    await first.evaluate(() => copied);
    overrideProgram(site, notFound);
    await join(second);
    assert.deepEqual(
      await second.evaluate(async () => {
        await db.ftCreate("i", "SCHEMA", "t", "TEXT");
        await db.hset("h", "t", "dogs");
        return await db.ftSearch("i", "dog", "NOCONTENT");
      }),
      [1, "h"],
    );
  },
);

tabsTest(
  "a page asks for persistent storage for a directory, and logs a refusal",
  async (newTab) => {
    const tab = await newTab();
    const [counts, line] = await tab.evaluate(async () => {
      let count = 0;
      navigator.storage.persist = () => Promise.resolve(count++ < 0);
      await aikv.open();
      const counts = [count];
      const line = await new Promise((onLog) => aikv.open("data", { onLog }));
      return [[...counts, count], line];
    });
    assert.deepEqual(counts, [0, 1]);
    assert.match(line, /not granted persistent storage/);
  },
);
