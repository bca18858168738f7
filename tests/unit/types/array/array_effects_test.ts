/** What becomes of changes of arrays: effects, events, snapshots and logs. */

import assert from "node:assert/strict";
import { fromBytes } from "../../../../src/base/byte_string.ts";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import { TestServer } from "../../commands/server_harness.ts";
import { TypeServer } from "../_type_server.ts";
import { Storage } from "../../../../src/persistence/node/storage.ts";

/** Commands, each with whether it is propagated, and its events. */
const CHANGES: readonly [string, boolean, ...string[]][] = [
  ["ARSET a 0 x y z", true, "new new", "array arset"],
  ["ARSET a 0 x", true, "array arset"],
  ["ARMSET a 7 x 9 y", true, "array armset"],
  ["ARINSERT a 1 2", true, "array arinsert"],
  ["ARRING a 10 3 4 5", true, "array arring"],
  ["ARSEEK a 5", true, "array arseek"],
  ["ARSEEK none 5", false],
  ["ARDEL a 1 2", true, "array ardel"],
  ["ARDEL a 1 2", false],
  ["ARDELRANGE a 1 2", false],
  ["ARSCAN a 0 10", false],
  ["ARDELRANGE a 0 100", true, "array ardelrange", "generic del"],
  ["ARRING a 2 x y z", true, "new new", "array arring"],
  ["ARDEL a 0 1", true, "array ardel", "generic del"],
];

Deno.test("what changes an array is propagated as it came, with its events", async () => {
  const server = await TypeServer.start();
  for (const [command, isPropagated, ...events] of CHANGES) {
    const outcome = server.run(command);
    assert.doesNotMatch(outcome.reply, /^-/, command);
    assert.deepEqual(outcome.effects, isPropagated ? [command] : [], command);
    assert.deepEqual(
      outcome.events,
      events.map((event) => `${event} a`),
      command,
    );
  }
});

/** The payload of an array in Redis 8.8, whose cursor is at 8. */
const PAYLOAD = "\x1c\b\x01\b\x00\x03\x05hello" +
  "\x01\x01\x0c\x00\x00\x00\x00\x00\x00\x00" +
  "\x02\x00\x103.14159265358979\x03\x03\x03abc" +
  "\x04\x01\x00\xf2\x05*\x01\x00\x00\x00" +
  "\x05\x00\xc3\t1\x01aa\xe0$\x00\x01aa" +
  "\x80\x00\x01\x11p\x01\xff\xff\xff\xff\xff\xff\xff\xff" +
  "\x81\xff\xff\xff\xff\xff\xff\xfd\x98\x03\x01x" +
  "\x0e\x00\xc3\xdb\x16p\xe1\xfa\x9ak";
const VALUES = ["hello", "12", "3.14159265358979", "abc", "5000000000"];

Deno.test("payloads of Redis 8.8 are restored, and AiKv's are the same", async () => {
  const server = await TestServer.start({ rdbcompression: "no" });
  const client = server.connect();
  const restore = `*4\r\n$7\r\nRESTORE\r\n$1\r\na\r\n$1\r\n0\r\n` +
    `$${PAYLOAD.length}\r\n${PAYLOAD}\r\n`;
  assert.equal(await client.sendRaw(restore), "+OK\r\n");
  const texts = VALUES.map((text) => `$${text.length}\r\n${text}\r\n`);
  assert.equal(
    await client.send("ARGETRANGE a 0 4"),
    `*5\r\n${texts.join("")}`,
  );
  assert.equal(await client.send("ARGET a 5"), `$49\r\n${"a".repeat(49)}\r\n`);
  assert.equal(
    await client.send("ARSCAN a 6 18446744073709551000"),
    "*2\r\n*2\r\n:70000\r\n$2\r\n-1\r\n*2\r\n$20\r\n18446744073709551000\r\n$1\r\nx\r\n",
  );
  assert.equal(await client.send("ARNEXT a"), ":9\r\n");
  const dump = await client.sendRaw("DUMP a\r\n");
  const start = PAYLOAD.slice(0, PAYLOAD.indexOf("\x05\x00\xc3"));
  assert.ok(
    dump.includes(start),
    "the same bytes, as far as none are compressed",
  );
});

for (const preamble of ["yes", "no"]) {
  Deno.test(`arrays are in rewritten logs, with aof-use-rdb-preamble ${preamble}`, async () => {
    const files = new MemoryFiles();
    const settings = {
      save: "",
      appendonly: "yes",
      "aof-use-rdb-preamble": preamble,
      "enable-debug-command": "yes",
    };
    const server = await TestServer.start(settings, files);
    await server.server.get(Storage).appendOnly.loadAtStart();
    const client = server.connect();
    const values = Array.from({ length: 300 }, (_, i) => `v${i}`).join(" ");
    await client.send(
      `ARSET a 4000 ${values}`,
      "ARSET a 18446744073709551614 last",
      "ARSEEK a 18446744073709551615",
      "ARRING r 3 1 2 3 4",
      "ARSET plain 3 x",
      "BGREWRITEAOF",
    );
    const keys = ["a", "r", "plain"];
    const state = (): string[] =>
      keys.flatMap((
        key,
      ) => [`ARSCAN ${key} 0 18446744073709551614`, `ARNEXT ${key}`]);
    while (
      !(await client.send("INFO persistence")).includes("rewrite_in_progress:0")
    );
    const before = await client.send(...state());
    files.killProcesses();
    const next = await TestServer.start(settings, files);
    assert.equal(await next.server.get(Storage).appendOnly.loadAtStart(), true);
    assert.equal(await next.connect().send(...state()), before);
    const [, base] = [...files.contents].find(([name]) =>
      name.includes(".base.")
    )!;
    assert.equal(fromBytes(base).includes("ARMSET"), preamble === "no");
  });
}
