/** The console's screen of users in a real browser. */

import { strict as assert } from "node:assert";
import { browserTest, newPage } from "../_support/browser.ts";
import { startConsole } from "../_support/console.ts";

browserTest(
  "a user is added, tried, changed and removed",
  async (browser) => {
    const { server, address } = await startConsole();
    await using _ = server;
    using client = await server.connect();
    const { page, problems } = await newPage(browser);
    await page.goto(`http://${address}/#/users`);
    await page.getByRole("row", {
      name: "default yes not required all all all",
    })
      .waitFor();
    await page.getByRole("button", { name: "Add user…" }).click();
    await page.getByLabel("Name").fill("default");
    await page.getByLabel("New password").fill("a secret");
    await page.getByRole("button", { name: "Add user", exact: true }).click();
    await page.getByText("A user with that name already exists").waitFor();
    await page.getByLabel("Name").fill("ada lovelace");
    await page.getByRole("button", { name: "Add user", exact: true }).click();
    await page.getByText("can't contain spaces").waitFor();
    await page.getByLabel("Name").fill(`a"da`);
    await page.getByRole("textbox", { name: /^Keys/ }).fill("app:*");
    await page.getByText(/ACL SETUSER a"da on >•+ resetkeys ~app:\*/).waitFor();
    await page.getByRole("button", { name: "Add user", exact: true }).click();
    await page.getByRole("heading", { name: `a"da` }).waitFor();
    await page.getByText("The server has no ACL file").waitFor();
    assert.equal(await client.call("AUTH", `a"da`, "a secret"), "OK");
    const ask = async (command: string, answer: string) => {
      await page.getByLabel("Command to test").fill(command);
      await page.getByRole("button", { name: "Test" }).click();
      await page.getByText(answer).waitFor();
    };
    await ask("set app:1", "Type the whole command");
    await ask("set app:1 x", "Allowed: set app:1 x");
    await ask("set other x", "no permissions to access the 'other' key");
    await ask("flushall", "no permissions to run the 'flushall' command");
    await page.getByRole("button", { name: "Edit…" }).click();
    await page.getByText("No changes.").waitFor();
    await page.getByRole("combobox", { name: "Commands" }).selectOption("Read");
    await page.getByRole("button", { name: "Save user" }).click();
    await ask("set app:1 x", "no permissions to run the 'set' command");
    await page.getByRole("button", { name: "Delete" }).click();
    await page.getByRole("button", { name: `Delete a"da and disconnect` })
      .click();
    await page.getByRole("heading", { name: "Users" }).waitFor();
    assert.equal(await page.getByRole("link", { name: `a"da` }).count(), 0);
    assert.deepEqual(problems, []);
  },
);

browserTest(
  "users are saved to their file",
  async (browser) => {
    const file = await Deno.makeTempFile();
    const { server, address } = await startConsole({
      options: ["--aclfile", file],
    });
    await using _ = server;
    const { page, problems } = await newPage(browser);
    await page.goto(`http://${address}/#/users/user/default`);
    await page.getByRole("button", { name: "Edit…" }).click();
    await page.getByRole("textbox", { name: "Channels" }).fill("news.*");
    await page.getByRole("button", { name: "Save user" }).click();
    await page.getByText("Unsaved changes").waitFor();
    await page.getByRole("button", { name: /^Save to/ }).click();
    await page.getByText("Saved.", { exact: true }).waitFor();
    assert.equal(await page.getByText("Unsaved changes").count(), 0);
    assert.match(await Deno.readTextFile(file), /^user default .* &news\.\* /m);
    await Deno.remove(file);
    assert.deepEqual(problems, []);
  },
);

browserTest(
  "users without rights are told what they may not do",
  async (browser) => {
    const { server, address } = await startConsole({
      options: ["--requirepass", "secret"],
    });
    await using _ = server;
    using client = await server.connect();
    await client.call("AUTH", "secret");
    await client.call("ACL", "SETUSER", "low", "on", ">pw", "+@read", "+hello");
    const { page, problems } = await newPage(browser);
    await page.goto(`http://${address}/#/users`);
    await page.getByLabel("User").fill("low");
    await page.getByLabel("Password").fill("pw");
    await page.getByRole("button", { name: "Log in" }).click();
    await page.getByText("permission to list users").waitFor();
    await page.getByText("permission to read the ACL log").waitFor();
    await page.getByRole("link", { name: "Live commands" }).click();
    await page.getByRole("button", { name: "Start" }).click();
    await page.getByText("permission to monitor commands").waitFor();
    await page.getByRole("link", { name: "Pub/Sub" }).click();
    await page.getByText("permission to list channels").waitFor();
    await page.getByLabel("Channel or pattern").fill("x");
    await page.getByRole("button", { name: "Subscribe", exact: true }).click();
    await page.getByText("no permissions to run the 'subscribe'").waitFor();
    assert.deepEqual(problems, []);
  },
);
