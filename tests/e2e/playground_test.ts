/** The playground in Chromium, and with it the console's export and import of keys. */

import { strict as assert } from "node:assert";
import { Buffer } from "node:buffer";
import { browserTest, newPage } from "../_support/browser.ts";
import { repositoryRoot } from "../_support/mod.ts";
import { outputOf } from "./_installed.ts";
import { servePages } from "./_pages.ts";

browserTest(
  "the playground has sample data, which can be exported and imported",
  async (browser) => {
    await outputOf([Deno.execPath(), "task", "playground"], {
      cwd: repositoryRoot,
    });
    // It need not be at the root of a site.
    await using site = servePages(`${repositoryRoot}dist`);
    const { page, problems } = await newPage(browser);
    const click = (name) =>
      page.getByRole("button", { name, exact: true }).click();
    const importing = async (buffer, outcome) => {
      await click("Import…");
      await page.getByLabel("File of exported keys")
        .setInputFiles({ name: "keys.jsonl", mimeType: "text/plain", buffer });
      await click("Import");
      await page.getByText(outcome).waitFor();
      await click("Close");
    };
    const exporting = async () => {
      await page.getByText("34 keys", { exact: true }).first().waitFor();
      await click("Export…");
      const [download] = await Promise.all([
        page.waitForEvent("download"),
        page.getByRole("link", { name: "Download" }).click(),
      ]);
      await click("Close");
      return Deno.readTextFileSync(await download.path());
    };
    await page.goto(`${site.origin}/playground/`);
    const links = page.getByRole("navigation").getByRole("link");
    await links.first().waitFor();
    for (const link of await links.all()) await link.click();
    await page.getByRole("link", { name: "Keys" }).click();
    const text = await exporting();
    assert.match(text, /"key":"session:1","expiresAt":\d+,"dump"/);

    await importing(
      Buffer.from(text),
      "Imported 0 keys, kept 34 that existed.",
    );
    await click("Flush database…");
    await click("Delete all keys");
    await importing(Buffer.from(`${text}{}`), "Line 35 is not an exported key");
    await importing(
      Buffer.from('{"key":"\\\\xff","dump":"AAAA"}'),
      "and 1 failed",
    );
    await importing(
      Buffer.from('{"key":"old","expiresAt":1000000000000,"dump":"AAAA"}'),
      "skipped 1 that had expired",
    );
    // As a Windows editor saves it.
    const saved = Buffer.from(
      `\ufeff${text.replaceAll("\n", "\r\n")}`,
      "utf16le",
    );
    await importing(saved, "Imported 34 keys.");
    const sorted = (lines) => lines.split("\n").sort();
    assert.deepEqual(sorted(await exporting()), sorted(text));
    await page.context().close();
    assert.deepEqual(problems, []);
  },
);
