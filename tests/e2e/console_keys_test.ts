/** The console's screen of keys in a real browser. */

import { strict as assert } from "node:assert";
import type { Browser, Page } from "playwright-core";
import { browserTest, newPage } from "../_support/browser.ts";
import { startConsole } from "../_support/console.ts";
import type { RespClient } from "../_support/mod.ts";
import { testScale } from "../_support/mod.ts";
import { shared } from "../_support/shared.ts";

/** All that a busy machine may need for a million keys. */
const MILLION_MS = 300_000;
const MANY = testScale() > 1 ? 1_000_000 : 30_000;
const MANY_KEYS = `${MANY.toLocaleString("en-US")} keys`;

const sharedServer = shared(async () => {
  const { server, address } = await startConsole();
  return Object.assign(server, { consoleAddress: address });
});

/** Opens the screen of a server that has some keys. */
async function withKeys(
  browser: Browser,
  fill: (client: RespClient) => Promise<unknown>,
  run: (page: Page, client: RespClient) => Promise<void>,
): Promise<void> {
  const server = await sharedServer();
  using client = await server.connect({ timeoutMs: MILLION_MS });
  await client.call("FLUSHALL");
  await fill(client);
  const { page, problems } = await newPage(browser);
  await page.goto(`http://${server.consoleAddress}/`);
  await page.getByRole("link", { name: "Keys" }).click();
  await run(page, client);
  assert.deepEqual(problems, []);
}

const row = (page: Page, name: string | RegExp) =>
  page.getByRole("treegrid").getByRole("row", { name }).first();

browserTest(
  `the largest of ${MANY_KEYS} are found with one click`,
  (browser) =>
    withKeys(
      browser,
      async (client) => {
        await client.call("DEBUG", "POPULATE", MANY - 2, "user", 20);
        await client.call("SET", "export:all", "x".repeat(3_000_000));
        await client.call("SET", "export:half", "x".repeat(1_500_000));
      },
      async (page) => {
        await page.getByRole("button", { name: "Show the largest keys" })
          .click();
        await page.getByText(MANY_KEYS, { exact: true })
          .waitFor({ timeout: MILLION_MS });
        await page.getByText(/^measured/)
          .waitFor({ state: "detached", timeout: MILLION_MS });
        const rows = page.getByRole("treegrid").getByRole("row");
        // Types of the rows in sight come a moment later.
        await rows.nth(1).getByText("string").waitFor();
        assert.match(
          await rows.nth(1).innerText(),
          /export:all\s+string\s+2\.9 MB/,
        );
        assert.match(await rows.nth(2).innerText(), /export:half/);
        // However many there are, the page has those in sight.
        assert((await rows.count()) < 100);
        await page.getByRole("treegrid").press("End");
        await page.locator(`[aria-rowindex='${MANY + 1}']`).waitFor();
        // All that has been found is still there after a look at something else.
        await page.getByRole("link", { name: "Clients" }).click();
        await page.getByRole("link", { name: "Keys" }).click();
        await page.getByText(MANY_KEYS, { exact: true }).waitFor();
        assert.match(await rows.nth(1).innerText(), /export:all/);
      },
    ),
);

browserTest(
  "a search that ends at once is seen to have ended",
  (browser) =>
    withKeys(
      browser,
      () => Promise.resolve(),
      (page) => page.getByText("0 keys", { exact: true }).waitFor(),
    ),
);

browserTest(
  "names that are long, empty or look like a page are shown as names",
  (browser) =>
    withKeys(
      browser,
      (client) =>
        client.call("MSET", "", "x", "n".repeat(500), "x", "<b>bold</b>", "x"),
      async (page) => {
        const shares = page.getByRole("region", { name: "Selected" });
        await shares.getByText("<b>bold</b>").waitFor();
        const memory = shares.getByRole("columnheader", { name: "Memory" });
        const { x, width } = (await memory.last().boundingBox())!;
        assert(x + width <= 1280, `the memory stands at ${x}`);
        await shares.getByRole("button", { name: "(empty)" }).click();
        await page.getByRole("heading", { name: "(empty)" }).waitFor();
      },
    ),
);

browserTest(
  "folders are opened and closed with the keyboard",
  (browser) =>
    withKeys(
      browser,
      (client) => client.call("MSET", "a:b:1", "x", "a:b:2", "x", "c", "x"),
      async (page) => {
        const tree = page.getByRole("treegrid");
        await row(page, /^a: 2/).waitFor();
        // A click leaves the keyboard in the tree.
        await row(page, /^a: 2/).click();
        await row(page, /^1 /).waitFor();
        await page.keyboard.press("Home");
        const active = async () => {
          const id = await tree.getAttribute("aria-activedescendant");
          return await page.locator(`#${id}`).innerText();
        };
        await page.keyboard.press("ArrowDown");
        await page.keyboard.press("ArrowDown");
        assert.match(await active(), /^1\s/);
        await tree.press("Enter");
        await page.getByRole("heading", { name: "a:b:1" }).waitFor();
        await tree.press("ArrowLeft");
        assert.match(await active(), /b:/);
        await tree.press("ArrowLeft");
        await row(page, /^1 /).waitFor({ state: "detached" });
      },
    ),
);

browserTest(
  "a key is added, edited, renamed, given an expiry, deleted",
  (browser) =>
    withKeys(
      browser,
      (client) => client.call("SET", "other", "x"),
      async (page, client) => {
        await page.getByRole("button", { name: "Add key…" }).click();
        const dialog = page.getByRole("dialog");
        await dialog.getByLabel("Name").fill("other");
        await dialog.getByLabel("Value").fill("first");
        await dialog.getByRole("button", { name: "Add" }).click();
        await dialog.getByText("A key with that name already exists.")
          .waitFor();
        await dialog.getByLabel("Name").fill("mine");
        await dialog.getByRole("button", { name: "Add" }).click();
        // It has a field for the value, too.
        await dialog.waitFor({ state: "detached" });
        const value = page.getByRole("textbox", { name: "Value" });
        await value.fill("second");
        await page.getByRole("button", { name: "Save" }).click();
        await page.getByRole("button", { name: "Expiry…" }).click();
        await page.getByLabel("Expires in").fill("2 h");
        await page.getByRole("button", { name: "Set", exact: true }).click();
        await page.getByText(/expires in (2 h|1 h 59 min)/).waitFor();
        await page.getByRole("button", { name: "Rename…" }).click();
        await page.getByLabel("New name").fill("yours");
        await page.getByRole("button", { name: "Rename", exact: true }).click();
        await page.getByRole("heading", { name: "yours" }).waitFor();
        assert.equal(await client.call("GET", "yours"), "second");
        await page.getByRole("button", { name: "Delete…" }).click();
        await page.getByRole("button", { name: "Delete", exact: true }).click();
        await row(page, /yours/).waitFor({ state: "detached" });
        assert.deepEqual(await client.call("KEYS", "*"), ["other"]);
      },
    ),
);

browserTest(
  "many keys are deleted after a look at their count",
  (browser) =>
    withKeys(
      browser,
      async (client) => {
        await client.call("DEBUG", "POPULATE", 3000, "old");
        await client.call("MSET", "new:1", "x", "old", "x");
      },
      async (page, client) => {
        await row(page, /^old: 3,000/).click();
        await page.getByRole("button", {
          name: "Delete keys with this prefix…",
        })
          .click();
        const dialog = page.getByRole("dialog");
        await dialog.getByText("3,000 keys will be deleted").waitFor();
        await dialog.getByText("old:0", { exact: true }).waitFor();
        assert.equal(await client.call("DBSIZE"), 3002);
        await dialog.getByRole("button", { name: "Delete 3,000 keys" }).click();
        await dialog.getByText("Deleted 3,000 keys.").waitFor();
        await dialog.getByRole("button", { name: "Close" }).click();
        await row(page, /^old:/).waitFor({ state: "detached" });
        assert.equal(await client.call("DBSIZE"), 2);
      },
    ),
);

browserTest(
  "very many keys are deleted by their pattern",
  (browser) =>
    withKeys(
      browser,
      async (client) => {
        await client.call("DEBUG", "POPULATE", 12_000, "old");
        await client.call("MSET", "new:1", "x", "old", "x");
      },
      async (page, client) => {
        await row(page, /^old: 12,000/).click();
        await page.getByRole("button", {
          name: "Delete keys with this prefix…",
        })
          .click();
        const dialog = page.getByRole("dialog");
        await dialog.getByText("12,000 keys and any others").waitFor();
        await client.call("SET", "old:later", "x");
        await dialog.getByRole("button", { name: "Delete 12,000 keys" })
          .click();
        await dialog.getByText("Deleted 12,001 keys.").waitFor();
        assert.equal(await client.call("DBSIZE"), 2);
      },
    ),
);

browserTest(
  "single keys are selected with the mouse or the keyboard, and deleted",
  (browser) =>
    withKeys(
      browser,
      (client) =>
        client.call("MSET", ..."abcdef".split("").flatMap((k) => [k, k])),
      async (page, client) => {
        const box = (name: string) =>
          page.getByRole("checkbox", { name: `Select ${name}`, exact: true });
        await box("b").click();
        await box("d").click({ modifiers: ["Shift"] });
        await page.getByText("3 selected").waitFor();
        await box("c").click();
        assert.deepEqual(
          await Promise.all(
            ["b", "c", "d"].map((name) => box(name).isChecked()),
          ),
          [true, false, true],
        );
        const tree = page.getByRole("treegrid");
        await tree.press("End");
        await tree.press("Space");
        await page.getByText("3 selected").waitFor();
        assert(await box("f").isChecked());
        await page.getByRole("button", { name: "Delete selected…" }).click();
        const dialog = page.getByRole("dialog");
        await dialog.getByText("3 keys will be deleted").waitFor();
        await dialog.getByRole("button", { name: "Delete 3 keys" }).click();
        await dialog.getByRole("button", { name: "Close" }).click();
        await box("f").waitFor({ state: "detached" });
        await page.getByText(/\d selected/).waitFor({ state: "detached" });
        assert.deepEqual(
          (await client.call("KEYS", "*") as string[]).toSorted(),
          ["a", "c", "e"],
        );
        await page.getByLabel("Read-only").check();
        await box("a").waitFor({ state: "detached" });
      },
    ),
);

browserTest(
  "groups of a stream and their consumers are made and removed",
  (browser) =>
    withKeys(
      browser,
      (client) => client.call("XADD", "orders", "1-0", "item", "book"),
      async (page, client) => {
        await row(page, /^orders /).click();
        await page.getByLabel("New group").fill("workers");
        await page.getByLabel("Start position").selectOption("all");
        await page.getByRole("button", { name: "Add group" }).click();
        await page.getByLabel("New consumer").fill("idler");
        await page.getByRole("button", { name: "Add consumer" }).click();
        await page.getByRole("row", { name: /^idler 0/ }).waitFor();
        await client.call(
          ...["XREADGROUP", "GROUP", "workers", "ann", "STREAMS", "orders"],
          ">",
        );
        await page.getByRole("button", { name: "workers", exact: true })
          .click();
        await page.getByRole("button", { name: "workers", exact: true })
          .click();
        const ann = page.getByRole("row", { name: /^ann 1/ });
        await ann.getByRole("button", { name: "Remove" }).click();
        await ann.getByRole("button", {
          name: "Remove ann and 1 pending entry?",
        }).click();
        await page.getByText("No pending entries.").waitFor();
        await page.getByRole("button", { name: "Remove group workers" })
          .click();
        await page.getByRole("button", { name: "Remove the group?" }).click();
        await page.getByText("Consumers of workers")
          .waitFor({ state: "detached" });
        assert.deepEqual(await client.call("XINFO", "GROUPS", "orders"), []);
      },
    ),
);

browserTest(
  "values of every type are shown, and read-only pages change none",
  (browser) =>
    withKeys(
      browser,
      async (client) => {
        await client.call("SET", "bytes", new Uint8Array([0, 255, 65]));
        await client.call("HSET", "hash", "field", "value");
        await client.call("HPEXPIRE", "hash", 9e6, "FIELDS", 1, "field");
        await client.call("RPUSH", "list", "element");
        await client.call("SADD", "set", "member");
        await client.call("ZADD", "ranking", 1.5, "member");
        await client.call("XADD", "stream", "1-1", "field", "value");
        await client.call("XGROUP", "CREATE", "stream", "workers", 0);
        await client.call("JSON.SET", "document", "$", '{"a":{"b":[1]}}');
      },
      async (page) => {
        await page.getByLabel("Read-only").check();
        const open = async (name: string) => {
          await row(page, new RegExp(`^${name} `)).click();
          await page.getByRole("heading", { name, exact: true }).waitFor();
        };
        const selected = page.getByRole("region", { name: "Selected" });
        const sees = (text: string | RegExp) =>
          selected.getByText(text).first().waitFor();
        await open("bytes");
        const value = page.getByRole("textbox", { name: "Value" });
        await value.waitFor();
        assert.equal(await value.inputValue(), "\\x00\\xffA");
        await open("hash");
        await sees("2 h 29 min");
        await open("list");
        await sees("element");
        await open("set");
        await sees("member");
        await open("ranking");
        await sees("1.5");
        await open("stream");
        await sees("workers");
        await sees("1-1");
        await open("document");
        await sees("b [1]");
        for (const button of await selected.getByRole("button").all()) {
          const text = await button.innerText();
          if (/Rename|Expiry|Delete/.test(text)) {
            assert(await button.isDisabled(), text);
          }
          assert.doesNotMatch(text, /Save|Add|Remove/);
        }
      },
    ),
);

browserTest(
  "a suggestion dictionary is made, and completes a prefix",
  (browser) =>
    withKeys(
      browser,
      (client) => client.call("SET", "other", "1"),
      async (page, client) => {
        await page.getByRole("button", { name: /^Add (a )?key/ }).click();
        const dialog = page.getByRole("dialog");
        await dialog.getByLabel("Name").fill("titles");
        await dialog.getByLabel("Type").selectOption("Suggestions");
        await dialog.getByLabel("Suggestion", { exact: true }).fill("hello");
        await dialog.getByRole("button", { name: "Add", exact: true }).click();
        const completions = page.getByRole("list", { name: "Completions" });
        await completions.getByText("hello").waitFor();
        await client.call("FT.SUGADD", "titles", "world", "1");
        await page.getByLabel("Prefix", { exact: true }).fill("wo");
        await completions.getByText("world").waitFor();
        assert.equal(await completions.getByRole("listitem").count(), 1);
      },
    ),
);

browserTest(
  "a Bloom filter is made, and its items are checked and added",
  (browser) =>
    withKeys(
      browser,
      (client) => client.call("SET", "other", "1"),
      async (page, client) => {
        await page.getByRole("button", { name: /^Add (a )?key/ }).click();
        const dialog = page.getByRole("dialog");
        await dialog.getByLabel("Name").fill("seen");
        await dialog.getByLabel("Type").selectOption("Bloom filter");
        await dialog.getByLabel("Item").fill("ann");
        await dialog.getByRole("button", { name: "Add", exact: true }).click();
        await page.getByText(/^Bloom filter · 1 item/).waitFor();
        const answers = {
          ann: "Probably in the filter.",
          bob: "Not in the filter.",
        };
        for (const [item, answer] of Object.entries(answers)) {
          await page.getByLabel("Item", { exact: true }).fill(item);
          await page.getByRole("button", { name: "Check" }).click();
          await page.getByText(answer).waitFor();
        }
        await page.getByRole("button", { name: "Add item" }).click();
        await page.getByText(/^Bloom filter · 2 items/).waitFor();
        assert.equal(await client.call("BF.EXISTS", "seen", "bob"), 1);
      },
    ),
);

browserTest(
  "items of a cuckoo filter are deleted, and those of a Count-Min sketch counted",
  (browser) =>
    withKeys(
      browser,
      (client) => client.call("SET", "other", "1"),
      async (page, client) => {
        const create = async (
          name: string,
          type: string,
          inputs: Record<string, string>,
        ) => {
          await page.getByRole("button", { name: /^Add (a )?key/ }).click();
          const dialog = page.getByRole("dialog");
          await dialog.getByLabel("Name").fill(name);
          await dialog.getByLabel("Type").selectOption(type);
          for (const [label, text] of Object.entries(inputs)) {
            await dialog.getByLabel(label).fill(text);
          }
          await dialog.getByRole("button", { name: "Add", exact: true })
            .click();
          await page.getByText(new RegExp(`^${type} · `)).waitFor();
          await page.getByLabel("Item", { exact: true }).fill("ann");
        };
        const press = async (name: string, answer: string) => {
          await page.getByRole("button", { name }).click();
          await page.getByText(answer).waitFor();
        };
        await create("seen", "cuckoo filter", { Item: "ann" });
        await press("Check", "Probably in the filter.");
        await press("Delete item", "Deleted once.");
        await press("Check", "Not in the filter.");
        await press("Add item", "Added.");
        assert.equal(await client.call("CF.COUNT", "seen", "ann"), 1);
        await create("visits", "Count-Min sketch", {
          Width: "100",
          Depth: "5",
        });
        await press("Estimate", "The count is at most 0.");
        await press("Increment", "The count is at most 1.");
        assert.deepEqual(await client.call("CMS.QUERY", "visits", "ann"), [1]);
      },
    ),
);

browserTest(
  "a Top-K sketch and a t-digest are made, added to and shown",
  (browser) =>
    withKeys(
      browser,
      (client) => client.call("SET", "other", "1"),
      async (page, client) => {
        const types = [
          ["Top-K sketch", "Number of top items", "Item", "Top items"],
          ["t-digest", "Compression", "Observation", "Quantiles"],
        ];
        for (const [type, parameter, input, table] of types) {
          await page.getByRole("button", { name: /^Add (a )?key/ }).click();
          const dialog = page.getByRole("dialog");
          await dialog.getByLabel("Name").fill(type);
          await dialog.getByLabel("Type").selectOption(type);
          await dialog.getByLabel(parameter).fill("20");
          await dialog.getByRole("button", { name: "Add", exact: true })
            .click();
          await page.getByLabel(input, { exact: true }).fill("42.5");
          await page.getByRole("button", { name: `Add ${input}` }).click();
          await page.getByRole("table", { name: table }).getByRole("cell", {
            name: "42.5",
          }).first().waitFor();
        }
        assert.deepEqual(
          await client.call("TOPK.COUNT", "Top-K sketch", "42.5"),
          [1],
        );
      },
    ),
);

browserTest(
  "a time series is drawn, in buckets if it is long, and takes a sample",
  (browser) =>
    withKeys(
      browser,
      async (client) => {
        await client.call("TS.CREATE", "heat", "LABELS", "room", "attic");
        const samples = Array.from(
          { length: 2001 },
          (_, at) => ["heat", at * 1000, at % 10],
        );
        await client.call("TS.MADD", ...samples.flat());
      },
      async (page) => {
        await row(page, /heat/).click();
        await page.getByText("room=attic").waitFor();
        await page.getByText("2000 ms", { exact: true }).waitFor();
        const values = page.getByRole("list", { name: "Values" });
        await values.getByText("maximum").waitFor();
        await page.locator(".plot canvas").waitFor();
        await page.getByLabel("Range").selectOption("Last minute");
        await page.getByText("every sample").waitFor();
        await page.getByLabel("New value").fill("21.5");
        await page.getByRole("button", { name: "Add sample" }).click();
        await values.getByText("21.5", { exact: true }).waitFor();
        await page.getByText("2,002", { exact: true }).waitFor();
      },
    ),
);
