import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { repositoryRoot } from "../_support/mod.ts";
import { TestServer } from "../unit/commands/server_harness.ts";

Deno.test("an in-process server of a test does not save into the checkout", async () => {
  const server = await TestServer.start();
  await server.connect().send("SAVE");
  assert(!`${Deno.cwd()}/`.startsWith(repositoryRoot), Deno.cwd());
  assert(existsSync("dump.rdb"));
});
