/**
 * Takes the pictures of the console in the README and the manual, in about a minute:
 *
 *     deno task build --if-stale
 *     deno run --allow-all tests/e2e/_console_pictures.ts [port [folder]]
 *
 * The server listens on `port`, 6379 by default, and its console on the next one.
 */

import { gzipSync } from "node:zlib";
import { encode } from "@msgpack/msgpack";
import { launchBrowser, newPage } from "../_support/browser.ts";
import { type RespClient, startServer } from "../_support/mod.ts";

const [port = "6379", folder = "docs/images"] = Deno.args;
const consolePort = Number(port) + 1;
const TEAS = ["Green", "Black", "White", "Oolong", "Jasmine", "Smoked", "Mint"];
const ORIGINS = ["Assam", "Darjeeling", "Fujian", "Uji", "Yunnan"];

async function fill(client: RespClient): Promise<void> {
  await client.call("DEBUG", "POPULATE", 40_000, "session", 100);
  for (let at = 1; at <= 200; at++) {
    const embedding = Float32Array.from(
      { length: 384 },
      (_, i) => Math.sin(at * (i + 1)) / 14,
    );
    await client.call(
      ...[
        "HSET",
        `product:${at}`,
        "title",
        `${TEAS[at % 7]} tea from ${ORIGINS[at % 5]}`,
      ],
      ...[
        "packaging",
        at % 3 ? "tin" : "pouch",
        "price",
        (4.9 + at % 23).toFixed(2),
      ],
      ...[
        "warehouse",
        `9.${100 + at},53.55`,
        "embedding",
        new Uint8Array(embedding.buffer),
      ],
    );
  }
  for (let id = 1001; id <= 1006; id++) {
    const order = {
      id,
      status: "paid",
      total: 59.7,
      items: [
        { sku: "TEA-021", quantity: 2, price: 19.9 },
        { sku: "CUP-104", quantity: 1, price: 19.9 },
      ],
      shipping: { method: "standard", country: "IT" },
    };
    await client.call(
      "SET",
      `order:${id}`,
      gzipSync(encode(order)),
      "EX",
      45 * 5 ** (id - 1001),
    );
  }
  const startMs = Date.now() - 86_400_000;
  await client.call("TS.CREATE", "disk:used", "LABELS", "unit", "bytes");
  await client.call(
    "TS.MADD",
    ...Array.from({ length: 288 }, (_, at) => [
      "disk:used",
      startMs + at * 300_000,
      Math.round(7.2e9 + at * 3.8e6 + 1.5e8 * Math.sin(at / 20)),
    ]).flat(),
  );
  await client.call("XADD", "events", "*", "type", "order");
  await client.call("RPUSH", "jobs", "invoice");
  await client.call("PFADD", "visitors", "a", "b");
}

/** A minute of reads and writes whose rate rises and falls. */
async function runLoad(client: RespClient): Promise<void> {
  for (const startMs = Date.now(); Date.now() < startMs + 62_000;) {
    const count = 200 + 80 * Math.sin((Date.now() - startMs) / 6000);
    await client.pipeline(
      Array.from(
        { length: count },
        (_, at) =>
          at % 10 === 0
            ? ["HINCRBY", "counters", "views", 1]
            : at % 5 === 1
            ? ["SET", `session:${at}`, "x".repeat(100)]
            : ["GET", `session:${at * 170}`],
      ),
    );
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
}

await using server = await startServer({
  port: Number(port),
  options: ["--console-port", `${consolePort}`, "--maxmemory", "1gb"],
});
using client = await server.connect();
await fill(client);
await using browser = await launchBrowser();
const { page } = await newPage(browser, {
  viewport: { width: 1280, height: 740 },
});
const press = (name: string): Promise<void> =>
  page.getByRole("button", { name, exact: true }).click();
const take = async (name: string): Promise<void> => {
  await page.mouse.move(0, 0);
  // Rows are measured, and charts drawn, a moment after they appear.
  await page.waitForTimeout(500);
  await page.screenshot({ path: `${folder}/console-${name}.png` });
};

await page.goto(`http://127.0.0.1:${consolePort}/#/keys`);
const list = page.getByRole("treegrid");
await page.getByRole("button", { name: "Refresh" }).waitFor();
await list.getByText("order:").click();
await list.getByText("1004").click();
await take("keys");
await list.getByText("disk:used").click();
await take("time-series");

await page.getByRole("link", { name: "Search" }).click();
await press("New index…");
await page.getByLabel("Key prefix").fill("product:");
await press("Propose index");
await take("new-index");
await press("Create index");
await page.getByLabel("Query").fill("green @price:[5 15]");
await press("Search");
await page.getByRole("cell", { name: "200", exact: true }).waitFor();
await take("search");

await page.getByRole("link", { name: "Overview" }).click();
await page.getByLabel("Last").selectOption("1 min");
await runLoad(client);
await take("overview");
