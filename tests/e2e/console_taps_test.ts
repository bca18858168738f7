/** The console's screens of messages and of live commands in a real browser. */

import { strict as assert } from "node:assert";
import type { Page } from "playwright-core";
import { browserTest, newPage } from "../_support/browser.ts";
import { startConsole } from "../_support/console.ts";
import type { RespClient } from "../_support/mod.ts";

/** A machine that is busy is slow. */
const WAIT_MS = 30_000;

const subscribe = async (page: Page, name: string) => {
  await page.getByLabel("Channel or pattern").fill(name);
  await page.getByRole("button", { name: "Subscribe", exact: true }).click();
};

/** Clients that the server has in this mode: `P` for subscriptions, `O` for MONITOR. */
const countMode = async (client: RespClient, flag: string) => {
  const list = String(await client.call("CLIENT", "LIST"));
  return list.match(new RegExp(` flags=\\w*${flag}`, "g"))?.length ?? 0;
};

async function waitFor(isTrue: () => Promise<boolean>): Promise<void> {
  const endMs = Date.now() + WAIT_MS;
  while (!await isTrue()) {
    assert(Date.now() < endMs, `not so after ${WAIT_MS} ms: ${isTrue}`);
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}

browserTest(
  "messages are seen as they come, and published",
  async (browser) => {
    const { server, address } = await startConsole();
    await using _ = server;
    using client = await server.connect();
    const { page, problems } = await newPage(browser);
    await page.goto(`http://${address}/#/messages`);
    const log = page.getByRole("log");
    await subscribe(page, "orders.*");
    await subscribe(page, `it's "new"`);
    await log.getByText("Nothing has been published yet").waitFor();
    await waitFor(async () => await countMode(client, "P") === 2);
    await client.call("PUBLISH", "orders.paid", "two\nlines <b>");
    await log.getByRole("row", { name: "orders.paid" })
      .getByRole("code").click();
    await log.locator("pre", { hasText: "two\nlines <b>" }).waitFor();
    await page.getByLabel("Channel", { exact: true }).fill(`it's "new"`);
    await page.getByLabel("Message", { exact: true }).fill("from here");
    await page.getByRole("button", { name: "Publish" }).click();
    await page.getByText("Sent to 1 subscriber.").waitFor();
    await log.getByRole("row", { name: "from here" }).waitFor();
    await page.getByRole("button", { name: "Pause" }).click();
    await client.call("PUBLISH", "orders.paid", "meanwhile");
    await page.getByText("Paused: 1 more").waitFor();
    assert.equal(await log.getByText("meanwhile").count(), 0);
    await page.getByRole("button", { name: "Resume" }).click();
    await log.getByText("meanwhile").waitFor();
    await page.getByLabel("Read-only").check();
    await page.getByText("Publishing is disabled in read-only mode").waitFor();
    await page.getByRole("link", { name: "Clients" }).click();
    await waitFor(async () => await countMode(client, "P") === 0);
    assert.deepEqual(problems, []);
  },
);

browserTest(
  "channels of others are listed, and subscriptions survive a lost connection",
  async (browser) => {
    const { server, address } = await startConsole();
    await using _ = server;
    using client = await server.connect();
    using other = await server.connect();
    await other.call("SUBSCRIBE", "jobs");
    const { page, problems } = await newPage(browser);
    await page.goto(`http://${address}/#/messages`);
    await page.getByRole("button", { name: "Subscribe to jobs" }).click();
    await page.getByRole("row", { name: "jobs 2 subscribed" }).waitFor();
    await client.call("CLIENT", "KILL", "TYPE", "pubsub");
    await page.getByText("connection lost, reconnecting").waitFor();
    await page.getByText("connection lost, reconnecting")
      .waitFor({ state: "detached" });
    await client.call("PUBLISH", "jobs", "after that");
    await page.getByRole("log").getByText("after that").waitFor();
    assert.deepEqual(problems, []);
  },
);

browserTest(
  "a flood of messages is shown in part, and the page goes on",
  async (browser) => {
    const { server, address } = await startConsole();
    await using _ = server;
    using client = await server.connect();
    const { page, problems } = await newPage(browser);
    await page.goto(`http://${address}/#/messages`);
    await subscribe(page, "flood");
    await waitFor(async () => await countMode(client, "P") === 1);
    for (let round = 0; round < 50; round++) {
      await client.pipeline(new Array(1000).fill(["PUBLISH", "flood", "x"]));
    }
    await page.getByText(/^50,000 messages, [\d,]+ skipped/).waitFor();
    assert((await page.getByRole("log").getByRole("row").count()) < 1100);
    await page.getByRole("button", { name: "Clear" }).click();
    await page.getByText("0 messages", { exact: true }).waitFor();
    assert.deepEqual(problems, []);
  },
);

browserTest(
  "commands are watched for a while, and found among others",
  async (browser) => {
    const { server, address } = await startConsole();
    await using _ = server;
    using client = await server.connect();
    await client.call("CLIENT", "SETNAME", "worker");
    const { page, problems } = await newPage(browser);
    await page.goto(`http://${address}/#/live-commands`);
    const log = page.getByRole("log");
    assert.equal(await countMode(client, "O"), 0);
    await page.getByRole("button", { name: "Start" }).click();
    await waitFor(async () => await countMode(client, "O") === 1);
    await client.call("SET", "user:1", "Ada L.");
    await client.call("SET", "user:2", "x");
    await log.getByRole("row", { name: 'worker SET user:1 "Ada L."' })
      .waitFor();
    await page.getByLabel("Filter commands").fill("set user:2");
    await log.getByText("user:1").waitFor({ state: "detached" });
    await log.getByText("SET user:2 x").waitFor();
    await page.getByRole("button", { name: "Stop" }).click();
    await waitFor(async () => await countMode(client, "O") === 0);
    await page.getByLabel("Number of commands").selectOption("10,000 commands");
    await page.getByRole("button", { name: "Start" }).click();
    await waitFor(async () => await countMode(client, "O") === 1);
    await client.pipeline(new Array(10_000).fill(["PING"]));
    await page.getByText("Stopped after 10,000 commands.").waitFor();
    await page.getByRole("button", { name: "Start" }).click();
    await waitFor(async () => await countMode(client, "O") === 1);
    await page.getByRole("link", { name: "Clients" }).click();
    await waitFor(async () => await countMode(client, "O") === 0);
    assert.deepEqual(problems, []);
  },
);
