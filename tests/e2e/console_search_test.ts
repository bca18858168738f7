/** The console's Search screen, in a real browser. */

import { strict as assert } from "node:assert";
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
