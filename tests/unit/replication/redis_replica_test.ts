/** What replicas are sent that are a Redis, whose version nobody knows. */

import { strict as assert } from "node:assert";
import {
  AS_AIKV,
  attach,
  commands,
  startMaster,
  synchronize,
} from "./_replicas.ts";
import { Replication } from "../../../src/replication/node/replication.ts";

const REDIS = "listening-port 7000";
const SINCE_8_8 =
  "EVAL if redis.REDIS_VERSION_NUM >= 0x080800 then redis.pcall(unpack(ARGV)) end 1";

/** Commands before, a new one, and what a Redis hears of it. */
const TRANSLATIONS: readonly (readonly [string[], string, string[]])[] = [
  [[], "HSETEX h FIELDS 1 f v", ["HSET h f v"]],
  [["RPUSH l a b c"], "LMOVEM l m LEFT RIGHT", ["LMOVE l m LEFT RIGHT"]],
  [["RPUSH l a b c"], "LMOVEM l m LEFT LEFT COUNT 2 BULK", [
    ...["LMOVE l l LEFT RIGHT", "LMOVE l l LEFT RIGHT"],
    ...["LMOVE l m RIGHT LEFT", "LMOVE l m RIGHT LEFT"],
  ]],
  [["RPUSH l a b c"], "BLMOVEM l m RIGHT RIGHT 0 COUNT 1 OBO", [
    "LMOVE l m RIGHT RIGHT",
  ]],
  [["ZADD z 1.5 a 2 b"], "ZMOVE z y MAX", ["ZREM z b", "ZADD y 2 b"]],
  [["ZADD z 1.5 a 2 b"], "BZMOVE z y MIN 0", ["ZREM z a", "ZADD y 1.5 a"]],
  [["ZADD z 1 a 2 b"], "ZMOVEMEMBER z y MEMBERS 2 b a", [
    ...["ZREM z b a", "ZADD y 2 b 1 a"],
  ]],
  [["XADD s 1-1 f v"], "XDELEX s IDS 1 1-1", ["XDEL s 1-1"]],
  [
    [
      ...["XADD s 1-1 f v", "XGROUP CREATE s g 0"],
      "XREADGROUP GROUP g c STREAMS s >",
    ],
    "XACKDEL s g IDS 1 1-1",
    ["XACK s g 1-1", "XDEL s 1-1"],
  ],
  [
    [
      ...["XADD s 1-1 f v", "XGROUP CREATE s g 0"],
      "XREADGROUP GROUP g c STREAMS s >",
    ],
    "XADD s DELREF MAXLEN 1 2-1 f v",
    ["XADD s 2-1 f v", "XACK s g 1-1", "XTRIM s MAXLEN = 1"],
  ],
  // Without groups all is acknowledged.
  [
    ["XADD s 1-1 f v"],
    "XADD s ACKED MAXLEN 1 2-1 f v",
    ["XADD s 2-1 f v", "XTRIM s MAXLEN = 1"],
  ],
  [["XADD s IDMP p i * f v"], "XCFGSET s IDMP-MAXSIZE 5", [
    `${SINCE_8_8} s XCFGSET s IDMP-MAXSIZE 5`,
  ]],
  [["XADD s 1-1 f v", "XCFGSET s IDMP-MAXSIZE 5"], "XIDMPRECORD s p i 1-1", [
    `${SINCE_8_8} s XIDMPRECORD s p i 1-1`,
  ]],
  [["SET a 1"], "BLESS SET a NO-EVICT", []],
];

for (const [before, command, expected] of TRANSLATIONS) {
  Deno.test(`a Redis hears of ${command} in words that it knows`, async () => {
    const server = await startMaster();
    const client = server.connect();
    for (const words of before) await client.send(words);
    const { replica } = await attach(server, REDIS);
    await client.send(command);
    const sent = commands(await replica.receive());
    const own = `REPLCONF capa aikv:run capa ${
      command.split(" ").join(" capa ")
    }`;
    const plain = sent.filter((words) => !/^(SELECT|MULTI|EXEC)/.test(words));
    const wrapped = plain.pop()!;
    assert.deepEqual(
      plain,
      expected.length === 0 ? [] : ["REPLCONF capa aikv:pass", ...expected],
    );
    // What a blocking command has done is propagated as one that does not wait.
    if (!/^B[LZ]/.test(command)) assert.equal(wrapped, own);
    assert.match(wrapped, /^REPLCONF( capa \S+)+$/);
  });
}

Deno.test("a Redis hears of commands with very many arguments", async () => {
  const server = await startMaster();
  const client = server.connect();
  const { replica } = await attach(server, REDIS);
  const count = 70_000;
  const pairs = Array.from({ length: count }, (_, index) => `${index} v`);
  await client.send(`HSETEX h FIELDS ${count} ${pairs.join(" ")}`);
  let stream = await replica.receive();
  while (!stream.endsWith("EXEC\r\n")) stream += await replica.receive();
  const told = commands(stream).find((words) => words.startsWith("HSET "))!;
  assert.equal(told.split(" ").length, 2 + 2 * count);
});

Deno.test("what a new option makes of a key goes to a Redis as its value", async () => {
  const server = await startMaster();
  const client = server.connect();
  await client.send("SET a abc", "SET b abd", "ZADD z 1 a", "RPUSH l 1");
  const { replica } = await attach(server, REDIS);
  const heard = async (command: string) => {
    await client.send(command);
    const sent = commands(await replica.receive());
    return sent[sent.indexOf("REPLCONF capa aikv:pass") + 1];
  };
  assert.match(await heard("BITOP DIFF c a b"), /^RESTORE c 0 [^]* REPLACE/);
  assert.equal(await heard("BITOP ONE c nothing"), "DEL c");
  // No single moves turn round the end of one list.
  await client.send("RPUSH l 2 3");
  assert.match(
    await heard("LMOVEM l l LEFT LEFT COUNT 2 OBO"),
    /^RESTORE l 0 [^]* REPLACE/,
  );
  assert.match(
    await heard("ZUNIONSTORE y 2 z z AGGREGATE COUNT"),
    /^RESTORE y 0 [^]* REPLACE/,
  );
});

Deno.test("without a Redis, commands go out as they are, and none goes on behind them", async () => {
  const server = await startMaster();
  const client = server.connect();
  const { replica } = await attach(server, AS_AIKV);
  await client.send("RPUSH l a b", "LMOVEM l m LEFT RIGHT");
  const stream = await replica.receive();
  assert.deepEqual(commands(stream), [
    ...["SELECT 0", "RPUSH l a b", "LMOVEM l m LEFT RIGHT"],
  ]);
  const { id } = server.server.get(Replication).stream;
  const redis = server.connect();
  await redis.send(`REPLCONF ${REDIS}`, "REPLCONF capa eof capa psync2");
  assert.match(await redis.send(`PSYNC ${id} 1`), /^\+FULLRESYNC/);
});

Deno.test("a Redis that is away for a moment goes on where it was", async () => {
  const server = await startMaster();
  const client = server.connect();
  await client.send("RPUSH l a b");
  const { replica, id } = await attach(server, REDIS);
  await replica.hangUp();
  await client.send("LMOVEM l m LEFT RIGHT");
  const again = server.connect();
  await again.send(`REPLCONF ${REDIS}`, "REPLCONF capa eof capa psync2");
  const reply = await again.send(`PSYNC ${id} 1`);
  assert.match(reply, /^\+CONTINUE/);
  assert.match(reply, /LMOVE\r\n/);
});

Deno.test("a Redis shows once that it knows fields that expire, though they have gone meanwhile", async () => {
  const server = await startMaster();
  const client = server.connect();
  const expire = async () => {
    await client.send("HSETEX h EX 100 FIELDS 1 f v", "DEL h");
  };
  const first = await attach(server, REDIS);
  await expire();
  assert.ok(first.replica.isClosed, "it may be a Redis 7.0");
  const { replica, id } = await attach(server, REDIS);
  for (let round = 0; round < 3; round++) await expire();
  assert.ok(!replica.isClosed);
  const offset = (await replica.receive()).length;
  await replica.hangUp();
  await expire();
  const again = server.connect();
  await again.send(`REPLCONF ${REDIS}`, "REPLCONF capa eof capa psync2");
  assert.match(await again.send(`PSYNC ${id} ${offset + 1}`), /^\+CONTINUE/);
});

Deno.test("a Redis that says what only 8.0 has need not show that it knows fields", async () => {
  const server = await startMaster();
  const client = server.connect();
  const { replica } = await attach(server, REDIS, "capa rdb-channel-repl");
  await client.send("HSETEX h EX 100 FIELDS 1 f v");
  assert.ok(!replica.isClosed);
});

for (
  const [name, command] of [
    ["arrays", "ARSET a 0 v"],
    ["vector sets", "VADD a VALUES 2 1 2 v"],
    ["Bloom filters", "BF.ADD a v"],
    ["time series", "TS.ADD a 1 1"],
  ]
) {
  Deno.test(`a Redis is sent ${name} in the form of 8.8, and refused if it cannot load that`, async () => {
    const server = await startMaster();
    const client = server.connect();
    const { replica } = await attach(server, REDIS);
    await client.send(command);
    assert.ok(replica.isClosed);
    const { replica: second } = await synchronize(server, REDIS);
    await second.hangUp();
    const again = server.connect();
    await again.send(`REPLCONF ${REDIS}`);
    assert.match(
      await again.send("PSYNC ? -1"),
      new RegExp(`^-ERR .* does not support ${name}`),
    );
    await client.send("DEL a");
    await attach(server, REDIS);
  });
}

Deno.test("a Valkey 9 stays when a field gets an expiry, and a Valkey 8 does not", async () => {
  const server = await startMaster();
  const nine = await attach(server, REDIS, "version 9.1.0");
  const eight = await attach(server, "listening-port 7001", "version 8.1.0");
  await server.connect().send("HSET h f v", "HEXPIRE h 100 FIELDS 1 f");
  assert.match(await nine.replica.receive(), /HPEXPIREAT/);
  assert.deepEqual(
    [nine.replica.isClosed, eight.replica.isClosed],
    [false, true],
  );
});

Deno.test("DUMP answers in the form that the client has asked for", async () => {
  const server = await startMaster();
  await server.connect().send(
    "HSETEX h EX 100 FIELDS 1 f v",
    "XADD s IDMP p i * f v",
  );
  const typesFor = async (form: string) => {
    const client = server.connect();
    await client.send(`REPLCONF capa form:${form}`);
    const typeOf = (reply: string) => reply.charCodeAt(reply.indexOf("\n") + 1);
    return [
      typeOf(await client.send("DUMP h")),
      typeOf(await client.send("DUMP s")),
    ];
  };
  assert.deepEqual(await typesFor("valkey-9.0"), [22, 21]);
  assert.deepEqual(await typesFor("redis-7.4"), [25, 21]);
  assert.deepEqual(await typesFor("redis-8.8"), [25, 27]);
  // Redis 7.0 refuses the hash, which is better than losing its expiry.
  assert.deepEqual(await typesFor("redis-7.0"), [25, 19]);
});

Deno.test("XADD IDMPAUTO tells a Redis the ID that Redis 8.8 makes of the fields", async () => {
  const server = await startMaster();
  const { replica } = await attach(server, REDIS);
  await server.connect().send("XADD s IDMPAUTO p * f v g w");
  const iid = "845d09935adce8c49c7b239550de2bcd"
    .replace(/../g, (pair) => String.fromCharCode(parseInt(pair, 16)));
  const told = `${SINCE_8_8} s XIDMPRECORD s p ${iid} `;
  const scripts = commands(await replica.receive())
    .filter((one) => one.startsWith(SINCE_8_8));
  assert.equal(
    scripts[0],
    `${SINCE_8_8} s XCFGSET s IDMP-DURATION 100 IDMP-MAXSIZE 100`,
  );
  assert.ok(scripts[1].startsWith(told));
});
