import { strict as assert } from "node:assert";
import type { Page } from "playwright-core";
import { browserTest, newPage } from "../_support/browser.ts";
import { startConsole } from "../_support/console.ts";
import { sleep } from "../_support/mod.ts";

const SCREENS = [
  ...["Search", "Storage", "Replication & cluster"],
  ...["Overview", "Keys", "Command line", "Slow log", "Clients"],
  ...["Live commands", "Pub/Sub", "Users", "Configuration"],
];

async function show(page: Page, screen: string): Promise<void> {
  await page.getByRole("link", { name: screen, exact: true }).click();
  await page.getByRole("heading", { name: screen, exact: true }).waitFor();
}

browserTest(
  "the console logs in as a user of the ACL, who may do there what he may elsewhere",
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
      "ada",
      "on",
      ">pw",
      "+@read",
      "+hello",
      "+info",
      "~*",
    );
    const { page, problems } = await newPage(browser);
    await page.goto(`http://${address}/`);
    await page.getByLabel("User").fill("ada");
    await page.getByLabel("Password").fill("wrong");
    await page.getByRole("button", { name: "Log in" }).click();
    await page.getByText("WRONGPASS").waitFor();
    await page.getByLabel("Password").fill("pw");
    await page.getByRole("button", { name: "Log in" }).click();
    await show(page, "Configuration");
    await page.getByText("NOPERM").waitFor();
    await page.getByRole("button", { name: "Log out" }).click();
    await page.getByLabel("Password").waitFor();
    assert.deepEqual(problems, []);
  },
);

browserTest(
  "charts follow the server, also a hundred times a second",
  async (browser) => {
    const { server, address } = await startConsole();
    await using _ = server;
    const { page, problems } = await newPage(browser);
    await page.goto(`http://${address}/`);
    const commands = page.locator(".chart", { hasText: "Commands per second" });
    await commands.getByText(/all \d/).waitFor();
    assert.equal(await page.locator(".chart canvas").count(), 6);
    // It sees its own looks at the server.
    await page.getByLabel("every").selectOption("0.01 s");
    await commands.getByText(/all [1-9]\d/).waitFor();
    assert.deepEqual(problems, []);
  },
);

browserTest(
  "a page that was cut off connects again by itself",
  async (browser) => {
    const { server, address } = await startConsole();
    await using _ = server;
    using client = await server.connect();
    const { page, problems } = await newPage(browser);
    await page.goto(`http://${address}/#/configuration`);
    await page.getByText("TCP port; 0 disables it").first().waitFor();
    await client.call("CLIENT", "KILL", "TYPE", "normal");
    await page.getByText("Reconnecting").waitFor();
    await page.getByText("Reconnecting").waitFor({ state: "hidden" });
    await show(page, "Clients");
    await page.getByRole("row", { name: "console" }).waitFor();
    assert.deepEqual(problems, []);
  },
);

browserTest(
  "the command line shows replies with their types, completes and remembers",
  async (browser) => {
    const { server, address } = await startConsole();
    await using _ = server;
    const { page, problems } = await newPage(browser);
    await page.goto(`http://${address}/#/command-line`);
    const line = page.getByRole("textbox", { name: "Command" });
    const replies = page.getByRole("log");
    const run = async (command: string, reply: string) => {
      await line.fill(command);
      await line.press("Enter");
      await replies.getByText(reply, { exact: true }).waitFor();
    };
    await run("HSET user name 'Ada L.'", "(integer) 1");
    await run("HGETALL user", '1# "name" => "Ada L."');
    await run(
      "GET user",
      "(error) WRONGTYPE Operation against a key holding the wrong kind of value",
    );
    await line.press("ArrowUp");
    await line.press("ArrowUp");
    assert.equal(await line.inputValue(), "HGETALL user");
    await line.fill("config rew");
    await page.getByText("Rewrites the current configuration file").or(
      page.getByRole("button", { name: "CONFIG REWRITE" }),
    ).first().waitFor();
    await line.press("Tab");
    assert.equal(await line.inputValue(), "CONFIG REWRITE ");
    assert.deepEqual(problems, []);
  },
);

browserTest(
  "a page that is read-only refuses commands that write, and says so",
  async (browser) => {
    const { server, address } = await startConsole();
    await using _ = server;
    using client = await server.connect();
    const { page, problems } = await newPage(browser);
    await page.goto(`http://${address}/#/command-line`);
    await page.getByLabel("Read-only").check();
    const line = page.getByRole("textbox", { name: "Command" });
    for (
      const command of [
        "SET key value",
        "EVAL 'return 1' 0",
        "CONFIG SET timeout 5",
      ]
    ) {
      await line.fill(command);
      await line.press("Enter");
      const name = command.split(" ", 1)[0];
      await page.getByText(`read-only mode, and ${name} may modify`)
        .waitFor();
    }
    await line.fill("GET key");
    await line.press("Enter");
    await page.getByText("(nil)").waitFor();
    assert.equal(await client.call("DBSIZE"), 0);
    assert.deepEqual(problems, []);
  },
);

browserTest("the slow log says why a command was slow", async (browser) => {
  const { server, address } = await startConsole();
  await using _ = server;
  using client = await server.connect();
  const fields = Array.from({ length: 2000 }, (_, index) => [index, index]);
  await client.call("HSET", "orders", ...fields.flat());
  // On a busy machine that was slow, too.
  await client.call("SLOWLOG", "RESET");
  await client.call("CONFIG", "SET", "slowlog-log-slower-than", 0);
  await client.call("HGETALL", "orders");
  await client.call("KEYS", "*");
  await client.call("CONFIG", "SET", "slowlog-log-slower-than", 1000000);
  const { page, problems } = await newPage(browser);
  await page.goto(`http://${address}/#/slow-log`);
  await page.getByText("orders currently has 2,000 fields").waitFor();
  await page.getByText("It scans every key in the database").waitFor();
  await page.getByRole("button", { name: "Clear" }).click();
  await page.getByRole("button", { name: "Clear the slow log?" }).click();
  await page.getByText("The slow log is empty").waitFor();
  assert.deepEqual(problems, []);
});

browserTest(
  "a client that hogs the server is found and ended",
  async (browser) => {
    const { server, address } = await startConsole();
    await using _ = server;
    using hog = await server.connect();
    await hog.call("CLIENT", "SETNAME", "hog");
    const { page, problems } = await newPage(browser);
    await page.goto(`http://${address}/#/clients`);
    await page.getByRole("button", { name: "Sample commands" }).click();
    const row = page.getByRole("row", { name: "hog" });
    const ended = assert.rejects(async () => {
      for (;; await sleep(5)) await hog.call("PING");
    });
    await row.getByText(/^[1-9][\d,]+$/).waitFor();
    await row.getByRole("button", { name: "Disconnect" }).click();
    await row.getByRole("button", { name: "Disconnect hog?" }).click();
    await ended;
    await row.waitFor({ state: "detached" });
    assert.deepEqual(problems, []);
  },
);

browserTest(
  "the client that takes most of the server's time stands first after a count",
  async (browser) => {
    const { server, address } = await startConsole();
    await using _ = server;
    let isBusy = true;
    const repeat = async (name: string, ...command: (string | number)[]) => {
      using client = await server.connect();
      await client.call("CLIENT", "SETNAME", name);
      for (; isBusy; await sleep(2)) await client.call(...command);
    };
    const work = Promise.allSettled([
      repeat("chatty", "PING"),
      repeat("chatty", "PING"),
      repeat("hog", "EVAL", "for i = 1, 3e5 do end", 0),
    ]);
    const { page, problems } = await newPage(browser);
    await page.goto(`http://${address}/#/clients`);
    await page.getByRole("button", { name: "Sample commands" }).click();
    await page.getByText(/≈ [1-9]/).first().waitFor();
    const first = await page.getByRole("row").nth(1).innerText();
    isBusy = false;
    await work;
    assert.match(first, /hog/);
    assert.deepEqual(problems, []);
  },
);

browserTest("options are explained, found and changed", async (browser) => {
  const { server, address } = await startConsole();
  await using _ = server;
  using client = await server.connect();
  const { page, problems } = await newPage(browser);
  await page.goto(`http://${address}/#/configuration`);
  await page.getByLabel("Search options").fill("idle client");
  await page.getByText("Seconds after which an idle client is disconnected")
    .waitFor();
  await page.getByRole("button", { name: "Change timeout" }).click();
  const field = page.getByRole("textbox", { name: "timeout" });
  await field.fill("never");
  await field.press("Enter");
  await page.getByText("argument couldn't be parsed into an integer").waitFor();
  await field.fill("300");
  await field.press("Enter");
  await page.getByRole("cell", { name: "300 change" }).waitFor();
  assert.deepEqual(await client.call("CONFIG", "GET", "timeout"), [
    "timeout",
    "300",
  ]);
  assert.deepEqual(problems, []);
});

browserTest(
  "every screen fits a telephone and a laptop, and its controls have names",
  async (browser) => {
    const { server, address } = await startConsole();
    await using _ = server;
    using client = await server.connect();
    await client.call("CONFIG", "SET", "slowlog-log-slower-than", 0);
    await client.call("SET", "x".repeat(90), "x".repeat(9000));
    await client.call("CONFIG", "SET", "slowlog-log-slower-than", 1000000);
    for (
      const [colorScheme, width] of [["light", 380], ["dark", 1280]] as const
    ) {
      const { page, problems } = await newPage(browser, {
        viewport: { width, height: 700 },
        colorScheme,
      });
      await page.goto(`http://${address}/`);
      for (const screen of SCREENS) {
        await show(page, screen);
        // Until there is something on it.
        await page.waitForTimeout(300);
        const faults = await page.evaluate(`[
        ...[document.documentElement, document.querySelector("main")]
          .filter((each) => each.scrollWidth > each.clientWidth)
          .map((each) => each.tagName + " is too wide"),
        ...[...document.querySelectorAll("button, input, select")]
          .filter((each) => !(each.ariaLabel || each.labels?.length || each.textContent))
          .map((each) => each.outerHTML),
      ]`);
        assert.deepEqual(faults, [], `${screen}, ${width}`);
      }
      assert.deepEqual(problems, []);
    }
  },
);

/** Tries all that a page can do to another; each must fail. */
const FOREIGN_PAGE = `<!doctype html><script type="module">
const address = location.hash.slice(1);
const socket = new Promise((resolve) => {
  const socket = new WebSocket("ws://" + address + "/client");
  socket.onopen = () => resolve("open");
  socket.onclose = () => resolve("refused");
});
const read = fetch("http://" + address + "/").then(() => "read", () => "refused");
const seen = fetch("http://" + address + "/main.js", { mode: "no-cors" })
  .then(() => "seen", () => "refused");
document.title = (await Promise.all([socket, read, seen])).join();
</script>`;

browserTest(
  "a foreign page can neither speak to the server nor read the console",
  async (browser) => {
    const { server, address } = await startConsole();
    await using _ = server;
    const ending = new AbortController();
    const foreign = Deno.serve(
      { port: 0, hostname: "127.0.0.1", signal: ending.signal, onListen() {} },
      () =>
        new Response(FOREIGN_PAGE, {
          headers: { "content-type": "text/html" },
        }),
    );
    const { page } = await newPage(browser);
    await page.goto(`http://evil.example:${foreign.addr.port}/#${address}`);
    await page.waitForFunction("document.title !== ''");
    assert.equal(await page.title(), "refused,refused,refused");
    // DNS rebinding: now the foreign name is that of the console, to the browser.
    const response = await page.goto(
      `http://evil.example:${address.split(":")[1]}/`,
    );
    assert.equal(response?.status(), 403);
    ending.abort();
    await foreign.finished;
  },
);
