/** Events `overwritten` and `type_changed`, with the facts of Redis 8.8. */

import assert from "node:assert/strict";
import { simulate } from "../../_support/simulation/mod.ts";
import { DirectClient } from "../../property/_direct_client.ts";
import { TestServer } from "./server_harness.ts";

async function start(classes: string) {
  const test = await TestServer.start({ "notify-keyspace-events": classes });
  const listener = new DirectClient(test);
  listener.run("PSUBSCRIBE", "__keyevent@*");
  listener.takeMessages();
  const client = new DirectClient(test);
  const eventsOf = (...command: string[]): string => {
    listener.takeMessages();
    client.run(...command);
    test.server.effects.close();
    const found = listener.takeMessages().matchAll(
      /__keyevent@(\d+)__:(\w+)\r\n\$\d+\r\n(.*)\r\n/g,
    );
    return [...found].map(([, db, event, key]) =>
      `${event} ${key}${db === "0" ? "" : `@${db}`}`
    ).join(", ");
  };
  return {
    test,
    client,
    /** Runs a command; its events and their keys, `event key, event key`. */
    eventsOf,
    events: (command: string) => eventsOf(...command.split(" ")),
    prepare: (commands: string) => {
      for (const command of ["FLUSHALL", ...commands.split("; ")]) {
        client.run(...command.split(" "));
      }
    },
  };
}

/** Commands that make the data, the one that is tried, and its events. */
const FACTS: readonly (readonly [
  before: string,
  command: string,
  events: string,
])[] = [
  ["SET k v", "SET k w", "overwritten k, set k"],
  ["RPUSH k v", "SET k w", "overwritten k, type_changed k, set k"],
  ["SET k v", "SET k w KEEPTTL", "overwritten k, set k"],
  ["SET k v", "SET k w EX 100", "overwritten k, set k, expire k"],
  ["SET k v", "SET k w IFEQ v", "overwritten k, set k"],
  ["SET k v", "SET k w NX", ""],
  ["SET k v", "SETNX k w", ""],
  ["SET k v", "SETEX k 100 w", "overwritten k, set k, expire k"],
  ["SET k v", "PSETEX k 100000 w", "overwritten k, set k, expire k"],
  ["SET k v", "GETSET k w", "overwritten k, set k"],
  ["SET k v", "SET k w GET", "overwritten k, set k"],
  [
    "RPUSH k v",
    "MSET k 1 n 2 n 3",
    "overwritten k, type_changed k, set k, new n, set n, overwritten n, set n",
  ],
  [
    "SET k v",
    "MSETEX 2 k 1 n 2 EX 100",
    "overwritten k, expire k, set k, new n, expire n, set n",
  ],
  ["SET k v", "APPEND k w", "append k"],
  // RedisJSON replaces what is in the document, not the document.
  ["JSON.SET k $ 1", "JSON.SET k $ 2", ""],
  ["SET k 1", "INCR k", "incrby k"],
  ["SET k v", "SETRANGE k 0 w", "setrange k"],
  ["PFADD k a; PFADD j b", "PFMERGE k j", "pfadd k"],
  [
    "SET k v; RPUSH j w",
    "RENAME j k",
    "new k, rename_from j, rename_to k, overwritten k, type_changed k",
  ],
  ["SET k v; RPUSH j w", "RENAMENX j k", ""],
  ["SET k v", "RENAME k k", ""],
  ["SET k v; SET j w", "COPY j k REPLACE", "new k, copy_to k, overwritten k"],
  [
    "SET k v; SELECT 1; RPUSH k v; SELECT 0",
    "COPY k k DB 1 REPLACE",
    "new k@1, copy_to k@1, overwritten k@1, type_changed k@1",
  ],
  [
    "SET k v; SADD a x",
    "SUNIONSTORE k a",
    "overwritten k, type_changed k, sunionstore k",
  ],
  ["SADD k v; SADD a x", "SDIFFSTORE k a", "overwritten k, sdiffstore k"],
  ["SADD k v; SADD a x", "SINTERSTORE k a k", "del k"],
  [
    "SET k v; ZADD a 1 x",
    "ZUNIONSTORE k 1 a",
    "overwritten k, type_changed k, zunionstore k",
  ],
  ["ZADD k 1 v", "ZRANGESTORE k k 0 -1", "overwritten k, zrangestore k"],
  ["ZADD k 1 v", "ZRANGESTORE k k 5 6", "del k"],
  [
    "SET k v; RPUSH a 1",
    "SORT a STORE k",
    "overwritten k, type_changed k, sortstore k",
  ],
  [
    "RPUSH k v; SET a 1",
    "BITOP NOT k a",
    "overwritten k, type_changed k, set k",
  ],
  [
    "SET k v; GEOADD a 1 1 x",
    "GEOSEARCHSTORE k a FROMLONLAT 1 1 BYRADIUS 9 km",
    "overwritten k, type_changed k, geosearchstore k",
  ],
  [
    "ZADD k 1 v; GEOADD a 1 1 x",
    "GEORADIUS a 1 1 9 km STOREDIST k",
    "overwritten k, georadiusstore k",
  ],
  ["SET k v", "EVAL redis.call('SET','k','w') 0", "overwritten k, set k"],
  ["HSET k a 1", "HSET k a 2", "hset k"],
];

Deno.test("commands that replace a whole value tell so", async () => {
  const { events, prepare } = await start("KEAnoc");
  for (const [before, command, expected] of FACTS) {
    prepare(before);
    assert.equal(events(command), expected, `${before}; ${command}`);
  }
});

Deno.test("RESTORE replaces a value, too", async () => {
  const { client, eventsOf, prepare } = await start("Eoc");
  prepare("RPUSH k v; SET j 1");
  const dumped = client.run("DUMP", "j");
  const payload = dumped.slice(dumped.indexOf("\n") + 1, -2);
  assert.equal(
    eventsOf("RESTORE", "k", "0", payload, "REPLACE"),
    "overwritten k, type_changed k",
  );
});

Deno.test("a replica tells what its master's commands replace", async () => {
  await simulate(async (world) => {
    const master = await world.start("master", "repl-diskless-sync-delay 0");
    await master.call("RPUSH", "k", "v");
    const replica = await world.start(
      "replica",
      `replicaof ${master.host} ${master.port}\nnotify-keyspace-events Eoc`,
    );
    const listener = await replica.connect();
    await listener.call("PSUBSCRIBE", "*");
    await world.until(
      "the replica follows",
      async () => await replica.info("master_link_status") === "up",
    );
    await master.call("SET", "k", "w", "EX", "100");
    const event = async () => String((await listener.reply() as string[])[2]);
    assert.deepEqual(
      [await event(), await event()],
      ["__keyevent@0__:overwritten", "__keyevent@0__:type_changed"],
    );
  });
});

Deno.test("a value past its time is not overwritten: it has expired", async () => {
  const { events, prepare, test } = await start("KEAnoc");
  for (
    const [command, after] of [
      ["SET k w", "new k, set k"],
      ["MSET k w", "new k, set k"],
      ["GETSET k w", "new k, set k"],
      ["RENAME j k", "new k, rename_from j, rename_to k"],
      ["SUNIONSTORE k j", "new k, sunionstore k"],
    ]
  ) {
    prepare("SET k v PX 10; SADD j 1");
    test.nowMs += 20;
    test.server.turns.tick();
    assert.equal(events(command), `expired k, ${after}`);
  }
});

Deno.test("both classes are no part of A, and each is told alone", async () => {
  for (
    const [classes, expected] of [
      ["KEA", "set k"],
      ["Eo", "overwritten k"],
      ["Ec", "type_changed k"],
    ]
  ) {
    const { events, prepare } = await start(classes);
    prepare("RPUSH k v");
    assert.equal(events("SET k w"), expected);
  }
});
