/** The console's banner, database selector, confirmations and value views in a real browser. */

import { strict as assert } from "node:assert";
import { browserTest, newPage } from "../_support/browser.ts";
import { TestCluster } from "../_support/cluster.ts";
import { startConsole } from "../_support/console.ts";
import { findFreePort } from "../_support/ports.ts";

browserTest(
  "values of another database are shown as what they are, and saved as they are typed",
  async (browser) => {
    const { server, address } = await startConsole();
    await using _ = server;
    using client = await server.connect();
    const json = '{"id":12345678901234567890,"note":"<img src=x>"}';
    await client.call("SELECT", 3);
    await client.call("SET", "order", json);
    await client.call("PFADD", "visitors", "a", "b", "c");
    await client.call("GEOADD", "shops", 13.361389, 38.115556, "Palermo");
    await client.call("XADD", "events", "1700000000123-0", "a", "b");
    const { page, problems } = await newPage(browser, {
      timezoneId: "Asia/Tokyo",
    });
    await page.goto(`http://${address}/#/keys`);
    await page.getByText("No keys found.").waitFor();
    await page.getByLabel("Database").selectOption("Database 3 (4 keys)");
    const value = page.getByRole("region", { name: "Selected" });
    const open = (name) =>
      page.getByRole("treegrid").getByText(name, { exact: true }).click();
    await open("order");
    assert.equal(
      await page.getByLabel("Value as JSON").innerText(),
      '{\n  "id": 12345678901234567890,\n  "note": "<img src=x>"\n}',
    );
    const { width } = await value.boundingBox();
    assert(width > page.viewportSize().width / 2, `${width} px for the value`);
    await page.getByRole("button", { name: "Raw (edit)" }).click();
    const field = page.getByRole("textbox", { name: "Value" });
    assert.equal(await field.inputValue(), json);
    await field.fill(`[${json}]`);
    await page.getByRole("button", { name: "Save" }).click();
    await value.getByText(`${json.length + 2} bytes`).waitFor();
    assert.equal(await client.call("GET", "order"), `[${json}]`);
    await open("visitors");
    await value.getByText(/^Distinct elements \(estimate\)3$/).waitFor();
    await open("shops");
    await value.getByRole("row", { name: "Palermo 13.361389 38.115556" })
      .waitFor();
    await value.getByLabel("Show as a geospatial index").uncheck();
    await value.getByRole("row", { name: "Palermo 3479099956230698" })
      .waitFor();
    await open("events");
    await value.getByText("stream · 1 entry").waitFor();
    await value.getByText("2023-11-15 07:13:20.123").waitFor();
    await page.getByRole("link", { name: "Clients" }).click();
    await page.getByRole("link", { name: "Keys" }).click();
    await page.getByRole("button", { name: "Flush database…" }).click();
    await page.getByText("every key of database 3.").waitFor();
    assert.equal(await client.call("DBSIZE"), 4);
    await page.getByRole("button", { name: "Delete all keys" }).click();
    await page.getByText("No keys found.").waitFor();
    assert.equal(await client.call("DBSIZE"), 0);
    assert.deepEqual(problems, []);
  },
);

browserTest(
  "with the LSM engine no snapshots are promised; the command line asks before a flush",
  async (browser) => {
    const { server, address } = await startConsole({
      options: [
        ...["--storage-engine", "lsm", "--maxmemory", "100mb"],
        ...["--save", "300 100"],
      ],
    });
    await using _ = server;
    using client = await server.connect();
    await client.call("SELECT", 2);
    await client.call("SET", "key", "value");
    const { page, problems } = await newPage(browser);
    await page.goto(`http://${address}/#/storage`);
    await page.getByText("the LSM engine ignores the save option").waitFor();
    assert.equal(await page.getByText("100 changes").count(), 0);
    await page.getByRole("link", { name: "Command line" }).click();
    const line = page.getByRole("textbox", { name: "Command" });
    const run = async (command, expected) => {
      await line.fill(command);
      await line.press("Enter");
      await page.getByText(expected).waitFor();
    };
    await run("select 2", /^OK$/);
    // A command that read-only mode refuses must not reset the database.
    await page.getByLabel("Read-only").check();
    await run("flushdb", "flushdb may modify the server");
    await page.getByLabel("Read-only").uncheck();
    await run("flushall", "every key of all databases.");
    await page.keyboard.press("Enter");
    await page.getByText("Nothing was deleted.").waitFor();
    await run("flushdb", "every key of database 2.");
    assert.equal(await client.call("DBSIZE"), 1);
    await page.getByRole("button", { name: "Delete all keys" }).click();
    await page.getByText(/^OK$/).nth(1).waitFor();
    assert.equal(await client.call("DBSIZE"), 0);
    assert.deepEqual(problems, []);
  },
);

browserTest(
  "a cluster node is named, its counts say what they cover, and an outage shows on every screen",
  async (browser) => {
    await using cluster = await TestCluster.create(2, {
      options: ["--cluster-forward", "yes"],
    });
    const [node] = cluster.nodes;
    using client = await node.connect();
    const port = findFreePort();
    await client.call("CONFIG", "SET", "console-port", port);
    await client.call("MSET", "a", 1, "b", 2);
    const id = (await client.call("CLUSTER", "MYID")).slice(0, 8);
    const { page, problems } = await newPage(browser);
    await page.goto(`http://127.0.0.1:${port}/`);
    await page.getByRole("navigation")
      .getByText(`127.0.0.1:${node.port}cluster master ${id}`).waitFor();
    await page.getByText(/^Keys on this node1$/).waitFor();
    await page.getByRole("link", { name: "Keys" }).click();
    await page.getByText("2 keys in the whole cluster").waitFor();
    await client.call("CLUSTER", "DELSLOTSRANGE", 0, 99);
    const banner = page.getByText("Writes are refused: the cluster is down");
    for (
      const link of await page.getByRole("navigation").getByRole("link").all()
    ) {
      await link.click();
      await banner.waitFor();
    }
    await client.call("CLUSTER", "ADDSLOTSRANGE", 0, 99);
    await banner.waitFor({ state: "detached" });
    assert.deepEqual(problems, []);
    await page.goto("about:blank");
  },
);
