/** Axes, TTLs and decoded values on the console's Keys screen, in a real browser. */

import { strict as assert } from "node:assert";
import { gzipSync } from "node:zlib";
import { encode } from "@msgpack/msgpack";
import type { Browser, Page } from "playwright-core";
import { escapeBytes } from "../../console/keys/bytes.ts";
import { browserTest, newPage } from "../_support/browser.ts";
import { startConsole } from "../_support/console.ts";
import type { RespClient } from "../_support/mod.ts";
import { shared } from "../_support/shared.ts";

const MARKUP = "<img src=x onerror=alert(1)>";

const sharedServer = shared(async () => {
  const { server, address } = await startConsole();
  return Object.assign(server, { consoleAddress: address });
});

/** Runs a test with an empty server, and a function that opens the page of a key. */
async function withPage(
  browser: Browser,
  run: (
    page: Page,
    client: RespClient,
    open: (key: string) => Promise<void>,
  ) => Promise<void>,
): Promise<void> {
  const server = await sharedServer();
  using client = await server.connect();
  await client.call("FLUSHALL");
  const { page, problems } = await newPage(browser);
  await run(page, client, async (key) => {
    await page.goto(`http://${server.consoleAddress}/#/keys/key/${key}`);
    await page.getByRole("heading", { name: key, exact: true }).waitFor();
  });
  assert.deepEqual(problems, []);
}

/** Runs in the page: notes on each canvas the labels drawn on it, and those that are cut off. */
const RECORD_LABELS = `{
  const { fillText } = CanvasRenderingContext2D.prototype;
  CanvasRenderingContext2D.prototype.fillText = function (text, x, y) {
    const size = this.measureText(text);
    const isCut = x - size.actualBoundingBoxLeft < 0 ||
      x + size.actualBoundingBoxRight > this.canvas.width;
    const name = isCut ? "cut" : "labels";
    this.canvas.dataset[name] = (this.canvas.dataset[name] ?? "|") + text + "|";
    fillText.call(this, text, x, y);
  };
}`;

browserTest(
  "the axes of a time series are readable at any magnitude",
  (browser) =>
    withPage(browser, async (page, client, open) => {
      await page.addInitScript(RECORD_LABELS);
      const cases: [
        start: bigint,
        values: number[],
        label: string,
        last: string,
      ][] = [
        [
          1_700_000_000_000n,
          [8.1e9, 8_300_000_001],
          "8,300,000,000",
          "8,300,000,001",
        ],
        [1_700_000_000_000n, [0.00001, 0.00004], "0.00002", "0.00004"],
        [0n, [-3e-40, 3e-40], "-1e-40", "3e-40"],
        [9_000_000_000_000_000_000n, [1e100, 1e100], "9e+18", "1e+100"],
      ];
      for (const [at, [start, values, label, last]] of cases.entries()) {
        for (const [index, value] of values.entries()) {
          await client.call(
            "TS.ADD",
            `series${at}`,
            `${start + 2000n * BigInt(index)}`,
            `${value}`,
          );
        }
        await open(`series${at}`);
        await page.getByRole("list", { name: "Values" }).getByText(last, {
          exact: true,
        }).waitFor();
        const canvas = page.locator(`canvas[data-labels*="|${label}|"]`);
        assert.equal(await canvas.getAttribute("data-cut"), null);
      }
    }),
);

browserTest(
  "the TTL stays in sight beside an open key and on a phone, and runs out",
  (browser) =>
    withPage(browser, async (page, client, open) => {
      await client.call("SET", "lasting", "x");
      await client.call("SET", "session", "x", "EX", 3.5 * 86_400 + 1800);
      await page.clock.install();
      await open("lasting");
      const list = page.getByRole("treegrid");
      const ttl = list.getByRole("gridcell", { name: "3 d 12 h" });
      await list.getByRole("columnheader", { name: "TTL" }).waitFor();
      await ttl.waitFor();
      await list.getByTitle("No expiry").waitFor();
      await page.setViewportSize({ width: 360, height: 700 });
      await page.getByRole("button", { name: "All keys" }).click();
      await ttl.waitFor();
      // The page's clock passes the expiry, and the server no longer has the key.
      await client.call("DEL", "session");
      await page.clock.setSystemTime(Date.now() + 4 * 86_400_000);
      await list.getByText("session").waitFor({ state: "detached" });
    }),
);

browserTest(
  "MessagePack and gzip are decoded, and the raw bytes are what is edited",
  (browser) =>
    withPage(browser, async (page, client, open) => {
      const packed = encode({ note: MARKUP });
      const indented = `{\n  "note": "${MARKUP}"\n}`;
      await client.call("SET", "packed", packed);
      await client.call("SET", "zipped", gzipSync(packed));
      // Longer than the part of a string that is loaded at first.
      await client.call(
        "SET",
        "long",
        gzipSync(`${"x".repeat(100_000)}end`, { level: 0 }),
      );
      await client.call("HSET", "hash", "field", packed);
      await client.call("XADD", "stream", "1-1", "body", gzipSync(packed));

      await open("zipped");
      assert.equal(
        await page.getByLabel("Value decompressed").innerText(),
        indented,
      );
      await open("long");
      await page.getByLabel("Value decompressed").getByText(/xend$/).waitFor();
      await open("hash");
      await page.getByRole("cell", { name: `MessagePack, 35 B {"note":` })
        .waitFor();
      await page.getByRole("button", { name: "field", exact: true }).click();
      assert.equal(
        await page.getByLabel("Value as MessagePack").innerText(),
        indented,
      );
      await open("stream");
      await page.getByText(/^gzip, /).click();
      assert.equal(
        await page.getByLabel("Field decompressed").innerText(),
        indented,
      );
      await open("packed");
      assert.equal(
        await page.getByLabel("Value as MessagePack").innerText(),
        indented,
      );
      assert.equal(await page.locator("main img").count(), 0);

      await page.getByRole("button", { name: "Raw (edit)" }).click();
      const field = page.getByRole("textbox", { name: "Value" });
      assert.equal(await field.inputValue(), escapeBytes(packed));
      await field.fill("\\x91\\x07");
      await page.getByRole("button", { name: "Save" }).click();
      await page.getByText("string · 2 bytes").waitFor();
      assert.equal(
        await client.call("BITFIELD", "packed", "GET", "u16", 0).then(String),
        `${0x9107}`,
      );
    }),
);

browserTest(
  "a gzip bomb and deep MessagePack get a message, and stay reachable",
  (browser) =>
    withPage(browser, async (page, client, open) => {
      await client.call("SET", "bomb", gzipSync(new Uint8Array(32 * 2 ** 20)));
      await client.call("SET", "deep", new Uint8Array(10_000).fill(0x91));
      for (
        const [key, message, start] of [
          ["bomb", "decompresses to more than 4.0 MB", "\\x1f\\x8b"],
          ["deep", "nested more than 32 levels deep", "\\x91\\x91"],
        ]
      ) {
        await open(key);
        await page.getByRole("alert").getByText(message).waitFor();
        await page.getByRole("button", { name: "Raw (edit)" }).click();
        const raw = await page.getByRole("textbox", { name: "Value" })
          .inputValue();
        assert.equal(raw.slice(0, start.length), start);
      }
    }),
);
