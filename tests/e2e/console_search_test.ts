/** The console's Search screen, in a real browser. */

import { strict as assert } from "node:assert";
import type { Page } from "playwright-core";
import { browserTest, newPage } from "../_support/browser.ts";
import { startConsole } from "../_support/console.ts";

const MARKUP = "<img src=x onerror=alert(1)>";

browserTest(
  "indexes are listed and queried, and users' text stays text",
  async (browser) => {
    const { server, address } = await startConsole();
    await using _ = server;
    using client = await server.connect();
    const { page, problems } = await newPage(browser);
    await page.goto(`http://${address}/#/search`);
    await page.getByText("There are no indexes.").waitFor();

    await client.call(
      "FT.CREATE",
      ...["books", "PREFIX", 1, "book:", "SCHEMA", "title", "TEXT"],
      ...["year", "NUMERIC", "SORTABLE"],
    );
    await client.call("FT.CREATE", MARKUP, "SCHEMA", MARKUP, "TAG");
    for (let year = 1; year <= 25; year++) {
      await client.call("HSET", `book:${year}`, "title", MARKUP, "year", year);
    }
    await client.call("HSET", "book:bad", "year", "unknown");
    await page.getByRole("row", { name: "books HASH book:* 25 1" }).waitFor();
    await page.getByRole("button", { name: MARKUP }).click();
    await page.getByRole("row", { name: `${MARKUP} ${MARKUP} TAG` }).waitFor();
    await page.getByRole("button", { name: "books" }).click();
    await page.getByRole("row", { name: "year NUMERIC SORTABLE" }).waitFor();

    const search = async (query: string, options: string) => {
      await page.getByLabel("Query").fill(query);
      await page.getByLabel("Options").fill(options);
      await page.getByRole("button", { name: "Search" }).click();
    };
    const keys = page.getByRole("link", { name: /^book:/ });
    await page.getByLabel("Read-only").check();
    await search("@year >= 3", "SORTBY year DESC");
    await page.getByText("23 matches").waitFor();
    assert.equal(await keys.count(), 20);
    await page.getByRole("button", { name: "Next" }).click();
    await page.getByText("Page 2").waitFor();
    assert.deepEqual(await keys.allInnerTexts(), [
      "book:5",
      "book:4",
      "book:3",
    ]);
    assert(await page.getByRole("button", { name: "Next" }).isDisabled());
    assert.equal(await page.locator("code", { hasText: MARKUP }).count(), 3);
    assert.equal(await page.locator("main img").count(), 0);

    await search("(", "");
    await page.getByRole("alert").getByText("Syntax error").waitFor();
    assert.equal(await keys.count(), 0);
    await search("", "SORTBY year LIMIT 6 1");
    await page.getByText("25 matches").waitFor();
    await keys.getByText("book:7").click();
    await page.getByRole("heading", { name: "book:7" }).waitFor();
    assert.deepEqual(problems, []);
  },
);

const embeddingOf = (seed: number): number[] =>
  Array.from({ length: 32 }, (_, at) => Math.sin(seed + at) / 4);

async function propose(page: Page, prefix: string, keys = ""): Promise<void> {
  await page.getByLabel("Key prefix").fill(prefix);
  await page.getByLabel("Sample keys").fill(keys);
  await page.getByRole("button", { name: "Propose index" }).click();
}

/** Creates the proposed index, and runs a query on it. */
async function createAndSearch(
  page: Page,
  name: string,
  query: string,
): Promise<void> {
  await page.getByRole("button", { name: "Create index" }).click();
  await page.getByRole("heading", { name, exact: true }).waitFor();
  await page.getByLabel("Query").fill(query);
  await page.getByRole("button", { name: "Search" }).click();
}

browserTest(
  "indexes are proposed for hashes and JSON, edited and created, and results abbreviate vectors",
  async (browser) => {
    const { server, address } = await startConsole();
    await using _ = server;
    using client = await server.connect();
    for (let at = 1; at <= 60; at++) {
      const shop = {
        title: `Shop ${at} ${MARKUP}`,
        kind: at % 2 ? "cafe" : "bar",
        seats: at,
        place: `13.${at},52.5`,
      };
      const vector = new Uint8Array(Float32Array.from(embeddingOf(at)).buffer);
      await client.call(
        "HSET",
        `shop:${at}`,
        "vector",
        vector,
        ...Object.entries(shop).flat(),
      );
      await client.call(
        "JSON.SET",
        `doc:${at}`,
        "$",
        JSON.stringify({
          vector: embeddingOf(at),
          ...shop,
          "open on": [`day${at}`],
        }),
      );
    }
    const { page, problems } = await newPage(browser);
    await page.goto(`http://${address}/#/search`);
    const command = page.getByRole("region", { name: "Command" });
    const vectorOptions =
      "VECTOR HNSW 6 TYPE FLOAT32 DIM 32 DISTANCE_METRIC COSINE";
    const query = "shop @kind:{cafe} @seats:[7 8] @place:[13.7 52.5 1 km]";
    const result = page.locator(".results tbody tr");
    const lastLine =
      /\nvector \[0\.1642, 0\.2473, 0\.103, -0\.136, … 32 numbers\]\s*$/;

    await page.getByRole("button", { name: "New index…" }).click();
    await propose(page, "nothing:");
    await page.getByText("No such hashes or JSON documents").waitFor();
    await propose(page, "shop:");
    await page.getByText("guessed from 50 hashes").waitFor();
    assert.equal(
      await command.innerText(),
      `FT.CREATE idx:shop ON HASH PREFIX 1 shop: SCHEMA vector ${vectorOptions} ` +
        "title TEXT kind TAG seats NUMERIC SORTABLE place GEO",
    );
    await page.getByLabel("Options of kind").fill("NONSENSE");
    await page.getByRole("button", { name: "Create index" }).click();
    await page.getByRole("alert").waitFor();
    await page.getByLabel("Options of kind").fill("CASESENSITIVE");
    await page.getByLabel("Index name").fill("shops");
    await createAndSearch(page, "shops", query);
    await page.getByRole("row", { name: /^kind kind TAG .*CASESENSITIVE/ })
      .waitFor();
    assert.match(await result.innerText(), lastLine);

    await page.getByRole("button", { name: "New index…" }).click();
    await propose(page, "doc:");
    await page.getByText("guessed from 50 JSON documents").waitFor();
    await command.getByText(`$.vector AS vector ${vectorOptions}`).waitFor();
    await page.getByLabel("Type of $.title").selectOption("TAG");
    await command.getByText("AS title TAG").waitFor();
    await page.getByLabel("Include $.title").uncheck();
    await page.getByRole("button", { name: "Add field" }).click();
    await page.getByText("Every field needs a source.").waitFor();
    await page.getByLabel("Source").last().fill("$.title");
    await createAndSearch(page, "idx:doc", `${query} @open_on:{day7}`);
    await result.getByRole("link", { name: "doc:7" }).waitFor();
    assert.match(await result.innerText(), lastLine);
    await page.getByRole("row", { name: "idx:doc JSON doc:* 60 0" }).waitFor();
    await page.getByRole("row", { name: "shops HASH shop:* 60 0" }).waitFor();
    assert.equal(await page.locator("main img").count(), 0);
    assert.deepEqual(problems, []);
  },
);

browserTest(
  "a user who may not list indexes, read all keys or scan still creates an index",
  async (browser) => {
    const { server, address } = await startConsole({
      options: ["--requirepass", "secret"],
    });
    await using _ = server;
    using client = await server.connect();
    await client.call("AUTH", "secret");
    await client.call(
      "ACL",
      "SETUSER",
      "app",
      "on",
      ">pw",
      "%R~app:*",
      "%W~other:*",
      "+@read",
      "+@search",
      "+hello",
      "-@admin",
    );
    await client.call("HSET", "app:1", "color", "red");
    await client.call("HSET", "other:1", "hidden", "x");
    await client.call("JSON.SET", "app:doc", "$", '{"size":1}');
    const { page, problems } = await newPage(browser);
    const logIn = async (): Promise<void> => {
      await page.getByLabel("User").fill("app");
      await page.getByLabel("Password").fill("pw");
      await page.getByRole("button", { name: "Log in" }).click();
      await page.getByText("permission to list indexes").waitFor();
    };
    await page.goto(`http://${address}/#/search`);
    await logIn();
    await page.getByRole("button", { name: "New index…" }).click();
    await propose(page, "");
    await page.getByText("guessed from 1 hash. Skipped 1 key").waitFor();
    assert.equal(await page.getByLabel("Indexed prefix").inputValue(), "app:");
    await page.getByLabel("Indexed prefix").fill("");
    await page.getByRole("button", { name: "Create index" }).click();
    await page.getByText("read access to all keys with its prefix").waitFor();
    await page.getByLabel("Indexed prefix").fill("app:");
    await createAndSearch(page, "idx:app", "@color:{red}");
    await page.getByRole("link", { name: "app:1" }).waitFor();

    await client.call("ACL", "SETUSER", "app", "-scan");
    await page.getByRole("button", { name: "New index…" }).click();
    await propose(page, "app:");
    await page.getByText("Name some sample keys instead.").waitFor();
    await propose(page, "", "app:doc app:missing");
    await page.getByLabel("Index name").fill("documents");
    await createAndSearch(page, "documents", "@size:[1 1]");
    await page.getByRole("link", { name: "app:doc" }).waitFor();

    await page.getByRole("button", { name: "Log out" }).click();
    await logIn();
    await page.getByLabel("Index to open").fill("idx:app");
    await page.getByRole("button", { name: "Open", exact: true }).click();
    await page.getByRole("heading", { name: "idx:app" }).waitFor();
    assert.deepEqual(problems, []);
  },
);
