/** COMMANDLOG as in Valkey 9.1, and what Redis 8.12 adds to SLOWLOG. */

import assert from "node:assert/strict";
import { type TestClient, TestServer } from "./server_harness.ts";

const BIG = "x".repeat(3000);

/** A server that notes commands from 1000 bytes on, and clients that run no kernels. */
async function start(hasLane: boolean) {
  const test = await TestServer.start({
    "busy-reply-threshold": "5",
    "fast-lane": hasLane ? "yes" : "no",
  });
  const client = test.connect();
  await client.send(
    "CONFIG SET commandlog-request-larger-than 1000 commandlog-reply-larger-than 1000",
  );
  return { test, client };
}

/** Bytes and commands of a log, oldest first, which is emptied. */
async function logged(client: TestClient, type: string): Promise<string[]> {
  const reply = await client.send(`COMMANDLOG GET -1 ${type}`);
  await client.send(`COMMANDLOG RESET ${type}`);
  return reply.split(/\*6\r\n(?=:)/).slice(1).map((entry) => {
    const [, , bytes, , ...words] = entry.split("\r\n");
    const args = words.filter((word) => !/^[$*]\d+$/.test(word)).slice(0, -3);
    return `${bytes.slice(1)} ${args.join(" ")}`;
  }).reverse();
}

const shown = `${"x".repeat(128)}... (2872 more bytes)`;

for (const hasLane of [true, false]) {
  const how = hasLane ? "by kernels" : "by handlers";

  Deno.test(`large requests and replies are noted (${how})`, async () => {
    const { client } = await start(hasLane);
    await client.send(`SET k ${BIG}`, "GET k", "PING");
    await client.send("GET k");
    await client.send("MGET k k", "STRLEN k", "GET k");
    assert.deepEqual(await logged(client, "large-request"), [
      `3029 SET k ${shown}`,
    ]);
    assert.deepEqual(await logged(client, "LARGE-REPLY"), [
      ...["3009 GET k", "3009 GET k", "6022 MGET k k", "3009 GET k"],
    ]);
    assert.equal(await client.send("COMMANDLOG LEN slow"), ":0\r\n");
  });

  Deno.test(`the thresholds hold to the byte (${how})`, async () => {
    const { client } = await start(hasLane);
    await client.send("SET k abc");
    await client.send(
      "CONFIG SET commandlog-request-larger-than 21 commandlog-reply-larger-than 9",
    );
    await logged(client, "large-request");
    await logged(client, "large-reply");
    await client.send("GET k", "GET kk", "STRLEN k");
    await client.send("GET k");
    await client.send(
      "CONFIG SET commandlog-request-larger-than -1 commandlog-reply-larger-than 10",
    );
    await client.send("GET k");
    await client.send("CONFIG SET commandlog-reply-larger-than -1");
    await client.send(`SET k ${BIG}`, "GET k");
    const requests = await logged(client, "large-request");
    assert.deepEqual(
      requests.filter((line) => !/CONFIG|COMMANDLOG/.test(line)),
      ["21 GET kk", "23 STRLEN k"],
    );
    assert.deepEqual(await logged(client, "large-reply"), [
      "9 GET k",
      "9 GET k",
    ]);
  });
}

Deno.test("commands of transactions are noted each for itself", async () => {
  const { client } = await start(true);
  await client.send("MULTI", `SET k ${BIG}`, "GET k", "STRLEN k", "GET k");
  await client.send("EXEC");
  assert.deepEqual(await logged(client, "large-request"), [
    `3029 SET k ${shown}`,
  ]);
  assert.deepEqual(await logged(client, "large-reply"), [
    "3009 GET k",
    "3009 GET k",
  ]);
});

Deno.test("a client that has waited gets a reply that is noted", async () => {
  const { test, client } = await start(true);
  const other = test.connect();
  await other.send("BLPOP l 0");
  await client.send(`RPUSH l ${BIG}`);
  assert.deepEqual(await logged(client, "large-reply"), ["3020 BLPOP l 0"]);
});

Deno.test("what scripts call is not noted, but what comes of them is", async () => {
  const { client } = await start(true);
  await client.send(`SET k ${BIG}`);
  await logged(client, "large-request");
  const script = "redis.call('GET','k')return{redis.call('GET','k')}";
  await client.send(`EVAL ${script} 0`);
  assert.deepEqual(await logged(client, "large-reply"), [
    `3013 EVAL ${script} 0`,
  ]);
});

Deno.test("secrets are no part of what is noted", async () => {
  const { client } = await start(true);
  await client.send(`AUTH ${BIG}`);
  assert.deepEqual(await logged(client, "large-request"), [
    "3023 AUTH (redacted)",
  ]);
});

Deno.test("COMMANDLOG says what is wrong with its arguments", async () => {
  const { client } = await start(true);
  const type =
    "-ERR type should be one of the following: slow, large-request, large-reply\r\n";
  const count = "-ERR count should be greater than or equal to -1\r\n";
  assert.equal(
    await client.send(
      "COMMANDLOG GET 1 foo",
      "COMMANDLOG GET x foo",
      "COMMANDLOG GET -2 slow",
      "COMMANDLOG LEN foo",
      "COMMANDLOG RESET foo",
      "COMMANDLOG GET 1",
      "COMMANDLOG FOO",
    ),
    type + count + count + type + type +
      "-ERR wrong number of arguments for 'commandlog|get' command\r\n" +
      "-ERR unknown subcommand 'FOO'. Try COMMANDLOG HELP.\r\n",
  );
});

Deno.test("SLOWLOG and COMMANDLOG show the same slow commands, by options of two names", async () => {
  const test = await TestServer.start();
  const client = test.connect();
  await client.send(
    "CONFIG SET commandlog-execution-slower-than 0 commandlog-slow-execution-max-len 1",
  );
  assert.match(
    await client.send("CONFIG GET slowlog-[lm]*"),
    /slower-than\r\n\$1\r\n0\r\n.*max-len\r\n\$1\r\n1\r\n/s,
  );
  await client.send("MGET a b");
  const entry = `:2\r\n:1700000000\r\n:0\r\n*3\r\n$4\r\nMGET\r\n$1\r\na\r\n` +
    `$1\r\nb\r\n$15\r\n127.0.0.1:40000\r\n$0\r\n\r\n`;
  await client.send("CONFIG SET slowlog-log-slower-than -1");
  await client.send("SLOWLOG LEN");
  const slow = await client.send("SLOWLOG GET");
  const same = await client.send("COMMANDLOG GET 5 slow");
  assert.equal(slow, `*1\r\n*6\r\n${entry}`);
  assert.equal(same, slow);
  // As in Redis 8.12.
  await client.send("CONFIG SET off-cpu-tracking yes");
  const more = await client.send("SLOWLOG GET");
  assert.equal(more, `*1\r\n*8\r\n${entry}:3\r\n:0\r\n`);
  assert.equal(await client.send("COMMANDLOG GET 5 slow"), same);
});

Deno.test("SLOWLOG tells what CPU time a slow command has had at most", async () => {
  const test = await TestServer.start({
    "slowlog-log-slower-than": "0",
    "off-cpu-tracking": "yes",
  });
  const client = test.connect();
  let nowMs = test.nowMs;
  // Whoever looks at the clock has taken long.
  Object.defineProperty(test, "nowMs", { get: () => nowMs += 20 });
  const cpuOf = async () => {
    await client.send("SLOWLOG RESET");
    test.server.cpuTime.sample();
    test.mainThreadCpuSeconds.user += 0.005;
    await client.send("KEYS x");
    return (await client.send("SLOWLOG GET 1")).split("\r\n").at(-2);
  };
  assert.equal(await cpuOf(), ":5000");
});

Deno.test("INFO counts what the slow log has taken, whether it still has it or not", async () => {
  const server = await TestServer.start({ "slowlog-log-slower-than": "0" });
  const client = server.connect();
  const counts = async () => {
    const info = await client.send("INFO stats commandstats");
    const [, all] = /slowlog_commands_count:(\d+)\r/.exec(info)!;
    // As in Redis, a command without slow calls has no figures of them.
    const [, sets] =
      /cmdstat_set:.*,failed_calls=0(?:,slowlog_count=(\d+),slowlog_time_ms_sum=\d+\.\d\d,slowlog_time_ms_max=\d+\.\d\d)?\r/
        .exec(info)!;
    assert.match(info, /slowlog_commands_time_ms_max:\d+\.\d\d\r/);
    assert.match(info, /slowlog_commands_time_ms_sum:\d+\.\d\d\r/);
    return [Number(all), Number(sets ?? 0)];
  };
  await client.send("SET a 1", "SET a 2", "GET a");
  assert.deepEqual(await counts(), [3, 2]);
  await client.send("SLOWLOG RESET", "SET a 3", "CONFIG SET slowlog-max-len 0");
  assert.deepEqual(await counts(), [6, 3], "with INFO and SLOWLOG RESET");
  await client.send("SET a 4");
  assert.deepEqual(await counts(), [6, 3], "the log takes none");
  await client.send("CONFIG RESETSTAT", "SET a 5");
  assert.deepEqual(await counts(), [0, 0]);
});
