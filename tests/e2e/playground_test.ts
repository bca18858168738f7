/** The playground in Chromium, and with it the console's export and import of keys. */

import { strict as assert } from "node:assert";
import { Buffer } from "node:buffer";
import { browserTest, newPage } from "../_support/browser.ts";
import { repositoryRoot } from "../_support/mod.ts";
import { outputOf } from "./_installed.ts";
import { servePages, type Site } from "./_pages.ts";

let built: Promise<string> | undefined;

async function servePlayground(): Promise<Site> {
  await (built ??= outputOf([Deno.execPath(), "task", "playground"], {
    cwd: repositoryRoot,
  }));
  // It need not be at the root of a site.
  return servePages(`${repositoryRoot}dist`);
}

/** Of the guide's commands, in their order. */
const REPLIES = [
  /^OK$/,
  /^"Hello, world"$/,
  /^\(integer\) 1$/,
  /"name" => "Steel kettle"/,
  /3\) "order:3"$/,
  /^1\) "Steel ruler"/,
  /count\W+2/,
  /\b3\b/,
  /Steel spade/,
  /garden/,
  /^\(integer\) 84$/,
];

browserTest(
  "the playground opens on a guide whose commands run, and has no logout",
  async (browser) => {
    await using site = await servePlayground();
    const { page, problems } = await newPage(browser);
    await page.goto(`${site.origin}/playground/`);
    await page.getByRole("heading", { name: "Try AiKv" }).waitFor();
    assert.equal(await page.getByText("Log out").count(), 0);
    const examples = await page.getByRole("main").getByRole("listitem").all();
    assert.equal(examples.length, REPLIES.length);
    for (const [index, example] of examples.entries()) {
      await example.getByRole("button").click();
      assert.match(await example.locator("pre").innerText(), REPLIES[index]);
    }
    const counter = examples[2];
    await counter.getByRole("button").click();
    await counter.getByText("(integer) 2").waitFor();
    await page.getByLabel("Read-only").check();
    await counter.getByRole("button").click();
    await counter.getByText("READONLY").waitFor();
    await page.getByRole("link", { name: "browse the data" }).click();
    await page.getByText("36 keys", { exact: true }).first().waitFor();
    await page.context().close();
    assert.deepEqual(problems, []);
  },
);

browserTest(
  "the playground has sample data, which can be exported and imported",
  async (browser) => {
    await using site = await servePlayground();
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
    const saved = `\ufeff${text.replaceAll("\n", "\r\n")}`;
    await importing(Buffer.from(saved, "utf16le"), "Save it as UTF-8");
    await importing(Buffer.from(saved), "Imported 34 keys.");
    const sorted = (lines) => lines.split("\n").sort();
    assert.deepEqual(sorted(await exporting()), sorted(text));
    await page.context().close();
    assert.deepEqual(problems, []);
  },
);
