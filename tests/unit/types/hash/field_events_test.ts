/** Events that name fields of hashes, with the channels and messages of Redis 8.8. */

import assert from "node:assert/strict";
import { TestServer } from "../../commands/server_harness.ts";
import { DirectClient } from "../../../property/_direct_client.ts";

/** A server, a client of it, and one that hears all messages. */
async function start(classes: string) {
  const test = await TestServer.start({ "notify-keyspace-events": classes });
  const listener = new DirectClient(test);
  listener.run("PSUBSCRIBE", "*");
  listener.takeMessages();
  const client = new DirectClient(test);
  return {
    test,
    /** Runs a command; the messages as `channel message`, without `__` and database. */
    events: (...command: string[]) => {
      client.run(...command);
      return messagesOf(listener);
    },
    listener,
  };
}

function messagesOf(listener: DirectClient): string[] {
  const { test } = listener;
  test.server.effects.close();
  const parts = listener.takeMessages().split(/\*4\r\n/).slice(1);
  return parts.map((part) => {
    const [, , channel, message] = part.split(/(?:^|\r\n)\$\d+\r\n/).slice(1);
    return `${channel.replace("__", "").replace("@0__", "")} ${
      message.slice(0, -2)
    }`;
  });
}

Deno.test("each kind of channel tells the fields in its own way", async () => {
  const { events } = await start("STIVh");
  assert.deepEqual(events("HSET", "k", "a,b", "1", "", "2"), [
    "subkeyspace:k hset|3:a,b,0:",
    "subkeyevent:hset 1:k|3:a,b,0:",
    "subkeyspaceitem:k\na,b hset",
    "subkeyspaceitem:k\n hset",
    "subkeyspaceevent:hset|k 3:a,b,0:",
  ]);
  // An item's channel could not be told from that of another key.
  assert.deepEqual(events("HSET", "k\nl", "a", "1"), [
    "subkeyspace:k\nl hset|1:a",
    "subkeyevent:hset 3:k\nl|1:a",
    "subkeyspaceevent:hset|k\nl 1:a",
  ]);
});

Deno.test("channels of fields are independent of the others, and want the class", async () => {
  assert.deepEqual((await start("STIV")).events("HSET", "h", "a", "1"), []);
  assert.deepEqual((await start("STIVg")).events("HSET", "h", "a", "1"), []);
  assert.deepEqual((await start("EVh")).events("HSET", "h", "a", "1"), [
    "keyevent:hset h",
    "subkeyspaceevent:hset|h 1:a",
  ]);
  assert.deepEqual((await start("SA")).events("SET", "s", "a"), []);
});

Deno.test("only fields are told with which something happened", async () => {
  const { events } = await start("Sh");
  const steps: [command: string, event?: string][] = [
    ["HSET h a 1 b 2 a 3", "hset|1:a,1:b,1:a"],
    ["HSETNX h a 1"],
    ["HSETNX h c 1", "hset|1:c"],
    ["HMSET h n 1", "hset|1:n"],
    ["HINCRBY h n 1", "hincrby|1:n"],
    ["HINCRBYFLOAT h n 1", "hincrbyfloat|1:n"],
    ["HDEL h x c c n", "hdel|1:c,1:n"],
    ["HEXPIRE h 100 FIELDS 2 x a", "hexpire|1:a"],
    ["HPERSIST h FIELDS 3 x b a", "hpersist|1:a"],
    ["HGETEX h EX 100 FIELDS 2 x a", "hexpire|1:a"],
    ["HGETEX h PERSIST FIELDS 2 b a", "hpersist|1:a"],
    ["HSETEX h KEEPTTL FIELDS 2 a 1 d 2", "hset|1:a,1:d"],
    ["HGETDEL h FIELDS 3 d x d", "hdel|1:d"],
    ["HEXPIRE h 0 FIELDS 2 x b", "hdel|1:b"],
    ["HGETEX h PXAT 1 FIELDS 2 x a", "hdel|1:a"],
  ];
  for (const [command, event] of steps) {
    const expected = event === undefined ? [] : [`subkeyspace:h ${event}`];
    assert.deepEqual(events(...command.split(" ")), expected, command);
  }
  assert.deepEqual(events("HSETEX", "h", "EX", "0", "FIELDS", "1", "a", "1"), [
    "subkeyspace:h hset|1:a",
    "subkeyspace:h hdel|1:a",
  ]);
});

Deno.test("fields that expire are told together, whoever finds them", async () => {
  const { test, events, listener } = await start("Sh");
  const expiring = async () => {
    events("HSET", "h", "a", "1", "b", "2", "c", "3");
    events("HPEXPIRE", "h", "10", "FIELDS", "1", "b");
    events("HPEXPIRE", "h", "11", "FIELDS", "1", "a");
    test.nowMs += 20;
    test.server.turns.tick();
    await Promise.resolve();
  };
  await expiring();
  const expected = (list: string) => [`subkeyspace:h hexpired|${list}`];
  assert.deepEqual(events("HMGET", "h", "a", "b", "c"), expected("1:a,1:b"));
  await expiring();
  while (test.server.keyspace.expireDueFields(0, () => true));
  assert.deepEqual(messagesOf(listener), expected("1:b,1:a"));
});
