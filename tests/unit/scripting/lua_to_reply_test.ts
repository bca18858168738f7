import assert from "node:assert/strict";
import { Table } from "../../../src/scripting/lua/mod.ts";
import { ReplyWriter } from "../../../src/scripting/mod.ts";
import { TestServer } from "../commands/server_harness.ts";

/** A table that holds another twice, and so on: 2^60 elements. */
function exponential(): unknown {
  let value: unknown = 1;
  for (let i = 0; i < 60; i++) value = Table.fromItems([value, value]);
  return value;
}

Deno.test("a reply that would have no end is an error", async () => {
  const { server } = await TestServer.start();
  const { core, executor: { call } } = server;
  const { x } = core;
  const output = x.outputNew();
  x.outputSelect(output);
  call.reply.simple("before");
  const writer = new ReplyWriter(core, call.reply, 10_000);
  writer.write(exponential(), 2);
  assert.equal(
    core.text(x.outputStart(output), x.outputLength(output)),
    "+before\r\n-ERR the reply of the script has too many elements\r\n",
  );
});

Deno.test("a reply that nobody gets is not written to its end", async () => {
  const { server } = await TestServer.start();
  const { core, executor: { call } } = server;
  core.x.outputSelect(0);
  new ReplyWriter(core, call.reply).write(exponential(), 2);
  assert.equal(core.x.outputSelected(), 0);
});
