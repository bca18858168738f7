/** The console's screens of storage, and of cluster and replicas, in a real browser. */

import { strict as assert } from "node:assert";
import type { Browser, Page } from "playwright-core";
import { browserTest, newPage } from "../_support/browser.ts";
import { startConsole } from "../_support/console.ts";
import type { RespClient } from "../_support/mod.ts";

/** Opens a screen of a new server. */
async function withScreen(
  browser: Browser,
  path: string,
  options: readonly string[],
  run: (page: Page, client: RespClient) => Promise<void>,
): Promise<void> {
  const { server, address } = await startConsole({ options });
  await using _ = server;
  using client = await server.connect();
  const { page, problems } = await newPage(browser);
  await page.goto(`http://${address}/#/${path}`);
  await run(page, client);
  assert.deepEqual(problems, []);
}

browserTest(
  "a snapshot is made with a click, and shows how far it is",
  (browser) =>
    withScreen(
      browser,
      "storage",
      ["--save", "300 100"],
      async (page, client) => {
        await page.getByText("none since startup").waitFor();
        await page.getByText("after 5 min and at least 100 changes").waitFor();
        await client.call("DEBUG", "POPULATE", 1000);
        await client.call("CONFIG", "SET", "rdb-key-save-delay", 100_000);
        const save = page.getByRole("button", { name: "Save now" });
        await save.click();
        await page.getByRole("progressbar", { name: "snapshot" }).waitFor();
        await page.getByText("A snapshot is in progress.").waitFor();
        assert(await save.isDisabled());
        await client.call("CONFIG", "SET", "rdb-key-save-delay", 0);
        await page.getByText("The last snapshot took").waitFor();
        await page.getByText(/^\d+(\.\d)? s ago/).waitFor();
        // Without an append-only file there is nothing to rewrite.
        const rewrite = page.getByRole("button", { name: "Rewrite now" });
        assert(await rewrite.isDisabled());
        await client.call("CONFIG", "SET", "appendonly", "yes");
        await page.getByText("Every write is appended to this file").waitFor();
        await rewrite.click();
        await page.getByText("The last rewrite took").waitFor();
        await page.getByLabel("Read-only").check();
        await page.getByText("The console is in read-only mode.").first()
          .waitFor();
        assert(await save.isDisabled());
      },
    ),
);

browserTest(
  "the levels of an LSM store are shown, and it is told to make a checkpoint",
  (browser) =>
    withScreen(
      browser,
      "storage",
      ["--storage-engine", "lsm", "--maxmemory", "100mb"],
      async (page, client) => {
        await page.getByText("The store has no SSTables yet.").waitFor();
        await client.call("DEBUG", "POPULATE", 1000);
        await page.getByRole("button", { name: "Checkpoint now" }).click();
        // The store has two entries of its own: libraries, and blessed keys.
        await page.getByRole("cell", { name: "1,002" }).waitFor();
        await page.getByText("The last checkpoint took").waitFor();
      },
    ),
);

browserTest(
  "a master shows its replicas, and a replica its master and the link to it",
  (browser) =>
    withScreen(browser, "cluster", [], async (page, client) => {
      await page.getByText("No replicas are connected").waitFor();
      const { server, address } = await startConsole();
      await using _ = server;
      using replica = await server.connect();
      const [, port] = await client.call("CONFIG", "GET", "port") as string[];
      await client.call("CONFIG", "SET", "repl-diskless-sync-delay", 0);
      await replica.call("REPLICAOF", "127.0.0.1", port);
      const row = page.getByRole("row", { name: `127.0.0.1:${server.port}` });
      await row.getByText("online").waitFor();
      await page.goto(`http://${address}/#/cluster`);
      await page.getByText(`This server is a replica of 127.0.0.1:${port}`)
        .waitFor();
      await page.getByText("The link to the master is up").waitFor();
      await client.call("SHUTDOWN", "NOSAVE").catch(() => {});
      await page.getByText("The link to the master has been down for")
        .waitFor();
      // Before that server ends as well.
      await page.goto("about:blank");
    }),
);

browserTest(
  "a node of a cluster shows the shards, and slots that nobody serves",
  (browser) =>
    withScreen(
      browser,
      "cluster",
      ["--cluster-enabled", "yes"],
      async (page, client) => {
        await page.getByText("16384 of 16384 slots are not served").waitFor();
        await client.call("CLUSTER", "ADDSLOTSRANGE", 0, 99, 200, 16383);
        await page.getByText("100 of 16384 slots are not served").waitFor();
        await page.getByText("0–99, 200–16383 (16,284)").waitFor();
        await page.getByText("(this node)").waitFor();
        await page.getByText("has no replica").waitFor();
      },
    ),
);
