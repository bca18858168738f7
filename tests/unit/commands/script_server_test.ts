/** The table `server` and SCRIPT SHOW, as in Valkey. */

import assert from "node:assert/strict";
import { TestServer } from "./server_harness.ts";

function command(...words: readonly string[]): string {
  return `*${words.length}\r\n` +
    words.map((word) => `$${word.length}\r\n${word}\r\n`).join("");
}

function bulk(text: string): string {
  return `$${text.length}\r\n${text}\r\n`;
}

const SHA1 = "e0e1f9fabfc9d4800c877a703b823ac0578ff8db";
const NO_SCRIPT = "-NOSCRIPT No matching script.\r\n";

for (const mode of ["no", "always"]) {
  Deno.test(`scripts may call the table redis server (lua-compile ${mode})`, async () => {
    const test = await TestServer.start({ "lua-compile": mode });
    const client = test.connect();
    const run = (script: string) =>
      client.sendRaw(command("EVAL", script, "1", "k"));
    assert.equal(await run("return server == redis"), ":1\r\n");
    assert.equal(
      await run(
        "server.call('SET', KEYS[1], server.sha1hex('')) return server.pcall('GET', KEYS[1])",
      ),
      bulk("da39a3ee5e6b4b0d3255bfef95601890afd80709"),
    );
    assert.equal(
      await run(
        "return {server.LOG_WARNING, server.REPL_ALL, server.SERVER_NAME, server.status_reply('x')}",
      ),
      `*4\r\n:3\r\n:3\r\n${bulk("redis")}+x\r\n`,
    );
    assert.match(
      await run("local a\nreturn server.call('INCR', KEYS[1])"),
      /^-ERR value is not an integer or out of range script: [0-9a-f]{40}, on @user_script:2\.\r\n$/,
    );
    assert.match(
      await run("server.x = 1"),
      /^-ERR user_script:1: Attempt to modify a readonly table/,
    );
  });

  Deno.test(`libraries may call it so, too (lua-compile ${mode})`, async () => {
    const test = await TestServer.start({ "lua-compile": mode });
    const client = test.connect();
    const code = `#!lua name=test
      server.log(server.LOG_DEBUG, 'loading')
      server.register_function('f', function(keys) return server.call('INCR', keys[1]) end)`;
    assert.equal(
      await client.sendRaw(command("FUNCTION", "LOAD", code)),
      bulk("test"),
    );
    assert.equal(
      await client.send("FCALL f 1 n", "FCALL f 1 n"),
      ":1\r\n:2\r\n",
    );
  });
}

Deno.test("SCRIPT SHOW gives the text of a script that is known", async () => {
  const client = (await TestServer.start()).connect();
  assert.equal(await client.send(`SCRIPT SHOW ${SHA1}`), NO_SCRIPT);
  await client.sendRaw(command("EVAL", "return 1", "0"));
  assert.equal(
    await client.send(
      `SCRIPT SHOW ${SHA1}`,
      `SCRIPT SHOW ${SHA1.toUpperCase()}`,
      `SCRIPT SHOW ${SHA1.slice(1)}`,
      "SCRIPT FLUSH",
      `SCRIPT SHOW ${SHA1}`,
    ),
    bulk("return 1") + bulk("return 1") + NO_SCRIPT + "+OK\r\n" + NO_SCRIPT,
  );
});

Deno.test("SCRIPT SHOW gives the first line, and all bytes as they came", async () => {
  const client = (await TestServer.start()).connect();
  const script = "#!lua flags=no-writes\nreturn '\xff\\0'";
  const [, sha1] = (await client.sendRaw(command("SCRIPT", "LOAD", script)))
    .split("\r\n");
  assert.equal(await client.send(`SCRIPT SHOW ${sha1}`), bulk(script));
});

Deno.test("EVAL tells texts of one length apart, and loads again one that was evicted", async () => {
  const client = (await TestServer.start()).connect();
  const evaluate = (script: string) => command("EVAL", script, "0");
  assert.equal(
    await client.sendRaw(
      ["return 1", "return 2", "return 2", "return 1"].map(evaluate).join(""),
    ),
    ":1\r\n:2\r\n:2\r\n:1\r\n",
  );
  const others = Array.from({ length: 500 }, (_, i) => `return ${1000 + i}`);
  await client.sendRaw(others.map(evaluate).join(""));
  assert.equal(await client.send(`SCRIPT SHOW ${SHA1}`), NO_SCRIPT);
  await client.sendRaw(evaluate("return 1"));
  assert.equal(await client.send(`SCRIPT SHOW ${SHA1}`), bulk("return 1"));
});
