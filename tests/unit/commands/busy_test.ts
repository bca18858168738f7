import assert from "node:assert/strict";
import { scriptTest } from "./lua_tiers.ts";
import type { TestClient, TestServer } from "./server_harness.ts";

/** A server whose clock goes on by a millisecond whenever it is read. */
async function start(
  inTier: typeof TestServer.start,
  settings: Readonly<Record<string, string>> = {},
): Promise<TestServer> {
  const test = await inTier({
    "busy-reply-threshold": "5",
    ...settings,
  });
  let nowMs = test.nowMs;
  Object.defineProperty(test, "nowMs", { get: () => nowMs++ });
  return test;
}

function command(...words: readonly string[]): string {
  return `*${words.length}\r\n` +
    words.map((word) => `$${word.length}\r\n${word}\r\n`).join("");
}

const ENDLESS = "redis.call('SET', 'k', 'changed') while true do end";
/** The same, but most of its time goes into a function of the library. */
const ENDLESS_SEARCH =
  "redis.call('SET', 'k', 'changed') local text = string.rep('ab', 3000) while not string.match(text, 'a-c') do redis.call('GET', 'k') end";
/** Long enough to be suspended some times, also if it begins compiled. */
const LONG =
  "redis.call('SET', 'k', 'changed') for i = 1, 3000000 do end return 'done'";

const BUSY =
  /^-BUSY Redis is busy running a script\. You can only call SCRIPT KILL or SHUTDOWN NOSAVE\.\r\n$/;

async function untilReply(client: TestClient): Promise<string> {
  for (let i = 0; i < 500; i++) {
    const reply = await client.receive();
    if (reply !== "") return reply;
  }
  throw new Error("no reply");
}

for (const script of [ENDLESS, ENDLESS_SEARCH]) {
  scriptTest(
    `while a script is slow others are refused, and it can be killed without a trace (${script.length} bytes)`,
    async (inTier) => {
      const test = await start(inTier);
      const [client, other] = [test.connect(), test.connect()];
      await client.send("SET k before");
      test.takeBatches();
      assert.equal(await client.sendRaw(command("EVAL", script, "0")), "");
      assert.match(await other.send("GET k"), BUSY);
      assert.match(await other.send("SET k 1"), BUSY);
      assert.match(await other.send("FUNCTION KILL"), BUSY);
      assert.match(await other.send("SHUTDOWN"), BUSY);
      assert.equal(await other.send("SCRIPT KILL"), "+OK\r\n");
      assert.match(
        await untilReply(client),
        /^-ERR Script killed by user with SCRIPT KILL\.\.\. script: \w+, on @user_script:1\.\r\n$/,
      );
      assert.equal(await other.send("GET k"), "$6\r\nbefore\r\n");
      assert.deepEqual(test.takeBatches(), []);
      assert.match(await other.send("SCRIPT KILL"), /^-NOTBUSY/);
    },
  );
}

scriptTest(
  "a script that has written cannot be killed where it would not be undone",
  async (inTier) => {
    const test = await start(inTier, { "lua-transactional": "no" });
    const [client, other] = [test.connect(), test.connect()];
    await client.sendRaw(command("EVAL", LONG, "0"));
    assert.match(await other.send("SCRIPT KILL"), /^-UNKILLABLE/);
    assert.equal(await untilReply(client), "$4\r\ndone\r\n");
    assert.equal(await other.send("GET k"), "$7\r\nchanged\r\n");
  },
);

scriptTest(
  "what follows a slow script in a pipeline waits for it",
  async (inTier) => {
    const test = await start(inTier);
    const client = test.connect();
    await client.sendRaw(
      command("EVAL", LONG, "0") + command("GET", "k") + command("PING"),
    );
    let replies = "";
    while (!replies.endsWith("+PONG\r\n")) replies += await untilReply(client);
    assert.equal(replies, "$4\r\ndone\r\n$7\r\nchanged\r\n+PONG\r\n");
  },
);

scriptTest(
  "a transaction goes on when a slow script in it has ended",
  async (inTier) => {
    const test = await start(inTier);
    const client = test.connect();
    await client.send("MULTI", "SET a 1");
    await client.sendRaw(
      command("EVAL", LONG, "0") + command("EVAL", LONG, "0"),
    );
    let replies = await client.send("SET b 1", "EXEC");
    while ((replies.match(/done/g) ?? []).length < 2) {
      replies += await untilReply(client);
    }
    assert.ok(
      replies.endsWith(
        "*4\r\n+OK\r\n$4\r\ndone\r\n$4\r\ndone\r\n+OK\r\n",
      ),
      replies,
    );
    assert.deepEqual(test.takeBatches(), [{
      isTransaction: true,
      effects: ["0 SET a 1", "0 SET k changed", "0 SET k changed", "0 SET b 1"],
    }]);
    // Commands outside of transactions may wait again.
    assert.equal(await client.send("BLPOP nolist 0"), "");
  },
);

scriptTest(
  "a script goes on to its end although its client has gone",
  async (inTier) => {
    const test = await start(inTier);
    const [client, other] = [test.connect(), test.connect()];
    await client.sendRaw(command("EVAL", LONG, "0"));
    await client.hangUp();
    let reply = "-BUSY";
    while (reply.startsWith("-BUSY")) reply = await other.send("GET k");
    assert.equal(reply, "$7\r\nchanged\r\n");
    assert.equal(test.takeBatches().length, 1);
  },
);

scriptTest(
  "keys watched while a script is suspended are changed by it",
  async (inTier) => {
    const test = await start(inTier);
    const [client, watcher] = [test.connect(), test.connect()];
    await client.sendRaw(command("EVAL", LONG, "0"));
    assert.equal(await watcher.send("WATCH k"), "+OK\r\n");
    await untilReply(client);
    assert.equal(
      await watcher.send("MULTI", "PING", "EXEC"),
      "+OK\r\n+QUEUED\r\n*-1\r\n",
    );
  },
);

scriptTest(
  "a script that fills the heap is ended without a trace, and the next one runs",
  async (inTier) => {
    const test = await start(inTier, { "busy-reply-threshold": "0" });
    const client = test.connect();
    await client.send("SET k before");
    test.heapUsedBytes = 4 * 1024 ** 3;
    // A short one is none of those that fill it.
    assert.equal(
      await client.sendRaw(command("EVAL", "return 1", "0")),
      ":1\r\n",
    );
    assert.match(
      await client.sendRaw(command("EVAL", ENDLESS, "0")),
      /^-ERR not enough memory script: \w+, on @user_script:1\.\r\n$/,
    );
    assert.equal(await client.send("GET k"), "$6\r\nbefore\r\n");
    test.heapUsedBytes = 0;
    assert.equal(
      await client.sendRaw(command("EVAL", LONG, "0")),
      "$4\r\ndone\r\n",
    );
  },
);

for (const isTransactional of ["yes", "no"]) {
  scriptTest(
    `a blocked client is not served within a transaction whose script is slow (lua-transactional ${isTransactional})`,
    async (inTier) => {
      const test = await start(inTier, {
        "lua-transactional": isTransactional,
      });
      const [client, blocked, other] = [0, 1, 2].map(() => test.connect());
      assert.equal(await blocked.send("BLPOP q 0"), "");
      const script =
        "redis.call('LPUSH', 'q', 'b') for i = 1, 3000000 do end return redis.call('LLEN', 'q')";
      await client.sendRaw(
        "MULTI\r\nRPUSH q a\r\n" + command("EVAL", script, "0"),
      );
      const begun = await client.send("EXEC");
      assert.equal(await other.send("UNWATCH"), "+OK\r\n");
      assert.match(await other.send("LLEN q"), BUSY);
      assert.equal(await blocked.receive(), "");
      assert.equal(begun + await untilReply(client), "*2\r\n:1\r\n:2\r\n");
      assert.equal(await untilReply(blocked), command("q", "b"));
      assert.equal(await other.send("LRANGE q 0 -1"), command("a"));
    },
  );
}
