import assert from "node:assert/strict";
import { type TestClient, TestServer } from "./server_harness.ts";

function command(...words: readonly string[]): string {
  return `*${words.length}\r\n` +
    words.map((word) => `$${word.length}\r\n${word}\r\n`).join("");
}

function load(client: TestClient, code: string): Promise<string> {
  return client.sendRaw(
    command("FUNCTION", "LOAD", "REPLACE", `#!lua name=test\n${code}`),
  );
}

/** Compiled code leaves what is not a number to the interpreter, which runs the function again. */
const BAIL = "local nan = tostring(0 / 0)";

Deno.test("a function that begins again leaves no trace of its first run", async () => {
  const test = await TestServer.start({ "lua-compile": "always" });
  const client = test.connect();
  await load(
    client,
    `local START, count = 10, 0
    redis.register_function('add', function(keys, args)
      local n = redis.call('INCRBY', keys[1], START) args[1] = 'z' ${BAIL}
      return {n, #args, args[2], nan}
    end)
    redis.register_function('count', function() count = count + 1 ${BAIL} return count end)`,
  );
  test.takeBatches();
  for (let time = 1; time <= 8; time++) {
    assert.equal(
      await client.send("FCALL add 1 n x y"),
      `*4\r\n:${10 * time}\r\n:2\r\n$1\r\ny\r\n$4\r\n-nan\r\n`,
    );
    assert.equal(await client.send("FCALL count 0"), `:${time}\r\n`);
  }
  assert.equal(test.takeBatches().length, 8);
  assert.match(await client.send("INFO commandstats"), /incrby:calls=8,/);
});

for (const mode of ["no", "always"]) {
  Deno.test(`errors of functions name the library's lines, and undo them (lua-compile ${mode})`, async () => {
    const test = await TestServer.start({ "lua-compile": mode });
    const client = test.connect();
    await load(
      client,
      `redis.register_function('fail', function(keys)
        redis.call('SET', keys[1], 'x')
        return redis.call('INCR', keys[1])
      end)
      redis.register_function{function_name = 'read', flags = {'no-writes'},
        callback = function(keys) return redis.call('DEL', keys[1]) end}`,
    );
    assert.equal(
      await client.send("FCALL fail 1 k", "EXISTS k"),
      "-ERR value is not an integer or out of range script: fail, on @user_function:4.\r\n:0\r\n",
    );
    assert.equal(
      await client.send("FCALL read 1 k"),
      "-ERR Write commands are not allowed from read-only scripts. script: read, on @user_function:7.\r\n",
    );
  });

  Deno.test(`a function that takes long can be killed without a trace (lua-compile ${mode})`, async () => {
    const test = await TestServer.start({
      "lua-compile": mode,
      "busy-reply-threshold": "5",
    });
    let nowMs = test.nowMs;
    Object.defineProperty(test, "nowMs", { get: () => nowMs++ });
    const [client, other] = [test.connect(), test.connect()];
    await load(
      client,
      "redis.register_function('f', function() redis.call('SET', 'k', 1) while true do end end)",
    );
    assert.equal(await client.send("FCALL f 0"), "");
    assert.equal(await other.send("FUNCTION KILL"), "+OK\r\n");
    let reply = "";
    for (let i = 0; i < 500 && reply === ""; i++) {
      reply = await client.receive();
    }
    assert.match(
      reply,
      /^-ERR Script killed by user .*@user_function:2\.\r\n$/,
    );
    assert.equal(await other.send("EXISTS k"), ":0\r\n");
  });
}

Deno.test("a library that is loaded anew begins with its own variables", async () => {
  const test = await TestServer.start({ "lua-compile": "always" });
  const client = test.connect();
  const library = (value: string) => `local t, n = { x = 1 }, ${value}
    redis.register_function('get', function() return {n, t.x} end)
    redis.register_function('set', function() t.x = t.x + 1 end)`;
  await load(client, library("1"));
  await client.send("FCALL set 0");
  assert.equal(await client.send("FCALL get 0"), "*2\r\n:1\r\n:2\r\n");
  await load(client, library("1"));
  assert.equal(await client.send("FCALL get 0"), "*2\r\n:1\r\n:1\r\n");
  await load(client, library("'a'"));
  assert.equal(await client.send("FCALL get 0"), "*2\r\n$1\r\na\r\n:1\r\n");
});

Deno.test("setfenv changes what names in other functions mean", async () => {
  const test = await TestServer.start({
    "lua-compile": "always",
    "lua-enable-deprecated-api": "yes",
  });
  const client = test.connect();
  await load(
    client,
    `local function get() return type(1) end
    redis.register_function('get', get)
    redis.register_function('change', function()
      setfenv(get, { type = function() return 'changed' end })
    end)`,
  );
  assert.equal(await client.send("FCALL get 0"), "$6\r\nnumber\r\n");
  await client.send("FCALL change 0");
  assert.equal(await client.send("FCALL get 0"), "$7\r\nchanged\r\n");
});
