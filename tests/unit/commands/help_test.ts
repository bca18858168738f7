/** HELP replies follow from the specs of the subcommands. */

import assert from "node:assert/strict";
import { COMMAND_TABLE } from "../../../src/composition/mod.ts";
import { TestServer } from "./server_harness.ts";

Deno.test("HELP has every subcommand with its whole summary, in 80 columns", async () => {
  const client = (await TestServer.start()).connect();
  for (const { fullName, subcommands } of COMMAND_TABLE.commands) {
    // FT.CONFIG HELP takes an option, and CLUSTER HELP needs a cluster.
    const help = COMMAND_TABLE.find(`${fullName}|help`);
    if (help?.spec.arity !== 2 || fullName === "cluster") continue;
    const reply = await client.send(`${fullName} HELP`);
    const [, heading, ...lines] = reply.trimEnd().split("\r\n+");
    assert.equal(heading, `${fullName.toUpperCase()} <subcommand> is one of:`);
    assert.deepEqual(lines.filter((line) => line.length > 80), []);
    const topics = lines.join("\n").replace(/\n +/g, " ").split("\n");
    assert.equal(topics.length, subcommands.length, reply);
    subcommands.forEach(({ spec }, index) => {
      assert(topics[index].startsWith(`${spec.name.toUpperCase()} `), reply);
      assert(topics[index].endsWith(spec.summary), reply);
    });
  }
});

Deno.test("HELP marks choices and optional and repeated arguments", async () => {
  const client = (await TestServer.start()).connect();
  for (
    const [name, syntax] of [
      ["XGROUP", "SETID key group <id | $> [ENTRIESREAD entries-read]"],
      ["CLIENT", "PAUSE timeout [WRITE | ALL]"],
      ["CONFIG", "SET parameter value [parameter value ...]"],
    ]
  ) {
    const reply = await client.send(`${name} HELP`);
    assert(reply.includes(`+${syntax}\r\n`), reply);
  }
});
