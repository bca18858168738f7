/** Members of sets that expire: the examples of Redis 8.12's documentation, and who meets those past their time. */

import assert from "node:assert/strict";
import { DirectClient } from "../../../property/_direct_client.ts";
import { checkFacts } from "../../commands/reply_facts.ts";
import { TestServer } from "../../commands/server_harness.ts";

/** Commands, each with its reply, its parts separated by blanks. */
type Talk = readonly (readonly [command: string, reply: string])[];

function converse(client: DirectClient, talk: Talk): void {
  for (const [command, expected] of talk) {
    const reply = client.run(...command.split(" "));
    const text = reply.replace(/\$\d+\r\n/g, "").trim();
    assert.equal(text.replaceAll("\r\n", " "), expected, command);
  }
}

async function start(): Promise<DirectClient> {
  return new DirectClient(await TestServer.start());
}

Deno.test("members get a time, keep or lose it, and tell of it", async () => {
  const client = await start();
  const nowMs = client.test.nowMs;
  converse(client, [
    ["STTL no-key MEMBERS 2 member1 member2", "*2 :-2 :-2"],
    ["SADD myset member1 member2", ":2"],
    ["STTL myset MEMBERS 3 member1 member2 member3", "*3 :-1 :-1 :-2"],
    ["SPERSIST myset MEMBERS 2 member1 member3", "*2 :-1 :-2"],
    ["SEXPIRE myset 300 MEMBERS 1 member3", "*1 :-2"],
    ["SEXPIRE myset 300 MEMBERS 2 member1 member3", "*2 :1 :-2"],
    ["STTL myset MEMBERS 3 member1 member2 member3", "*3 :300 :-1 :-2"],
    ["SPTTL myset MEMBERS 1 member1", "*1 :300000"],
    ["SEXPIRETIME myset MEMBERS 1 member1", `*1 :${nowMs / 1000 + 300}`],
    ["SPEXPIRETIME myset MEMBERS 1 member1", `*1 :${nowMs + 300_000}`],
    ["SEXPIRE myset 500 LT MEMBERS 2 member1 member2", "*2 :0 :1"],
    ["SEXPIRE myset 500 NX MEMBERS 1 member1", "*1 :0"],
    ["SPERSIST myset MEMBERS 1 member2", "*1 :1"],
    // Who is there already keeps its time.
    ["SADD myset member1", ":0"],
    ["STTL myset MEMBERS 2 member1 member2", "*2 :300 :-1"],
    ["SEXPIREAT myset 1 MEMBERS 1 member1", "*1 :2"],
    ["SMEMBERS myset", "*1 member2"],
    ["OBJECT ENCODING myset", "hashtable"],
  ]);
});

Deno.test("SADDEX adds all members, or none that does not meet the condition", async () => {
  converse(await start(), [
    ["SADDEX s EX 300 MEMBERS 2 a b", ":1"],
    ["SADDEX s MNX MEMBERS 2 a c", ":0"],
    ["SADDEX s MXX MEMBERS 2 a c", ":0"],
    ["SADDEX s KEEPTTL MEMBERS 2 a c", ":1"],
    ["STTL s MEMBERS 3 a b c", "*3 :300 :300 :-1"],
    ["SADDEX s MEMBERS 1 a", ":1"],
    ["STTL s MEMBERS 1 a", "*1 :-1"],
    ["SADDEX s PXAT 1 MEMBERS 3 a b c", ":1"],
    ["EXISTS s", ":0"],
    [
      "SADDEX s MNX MXX MEMBERS 1 a",
      "-ERR Only one of MXX or MNX arguments can be specified",
    ],
    ["SADDEX s FIELDS 1 a b", "-ERR unknown argument: FIELDS"],
    ["SADDEX s MEMBERS 0 a", "-ERR invalid number of members"],
    [
      "SEXPIRE s 1 MEMBERS 2 a",
      "-ERR wrong number of arguments",
    ],
  ]);
});

Deno.test("nobody meets a member past its time", async () => {
  const client = await start();
  const { test } = client;
  const setUp = () => {
    client.run("DEL", "s", "t");
    client.run("SADD", "s", "a", "b", "17");
    client.run("SPEXPIRE", "s", "10", "MEMBERS", "2", "a", "17");
    test.nowMs += 11;
    test.server.turns.tick();
  };
  const talk: Talk = [
    ["SMEMBERS s", "*1 b"],
    ["SISMEMBER s a", ":0"],
    ["SMISMEMBER s a b 17", "*3 :0 :1 :0"],
    ["SRANDMEMBER s", "b"],
    ["SRANDMEMBER s 5", "*1 b"],
    ["SPOP s", "b"],
    ["SPOP s 2", "*1 b"],
    ["SSCAN s 0", "*2 0 *1 b"],
    ["SINTER s s", "*1 b"],
    ["SUNION s none", "*1 b"],
    ["SDIFF s none", "*1 b"],
    ["SUNIONCARD 1 s", ":1"],
    ["SORT s ALPHA", "*1 b"],
    ["ZUNION 1 s", "*1 b"],
    ["SUNIONSTORE t s", ":1"],
    ["SREM s a b", ":1"],
    ["SMOVE s t a", ":0"],
    ["SADD s a b", ":1"],
    ["SADDEX s MNX MEMBERS 1 a", ":1"],
    ["SPTTL s MEMBERS 2 a b", "*2 :-2 :-1"],
  ];
  for (const one of talk) {
    setUp();
    converse(client, [one]);
  }
});

Deno.test("nobody is sent a command that makes something of members past their time", async () => {
  const client = await start();
  const { test } = client;
  const commands = [
    ...["SUNIONSTORE t s", "SINTERSTORE t s s", "SDIFFSTORE t s none"],
    ...["ZUNIONSTORE t 1 s", "ZINTERSTORE t 1 s", "ZDIFFSTORE t 1 s"],
    ...["SORT s ALPHA STORE t", "COPY s t"],
  ];
  for (const command of commands) {
    client.run("DEL", "s", "t");
    client.run("SADDEX", "s", "PX", "10", "MEMBERS", "1", "a");
    client.run("SADD", "s", "b");
    test.nowMs += 11;
    test.server.turns.tick();
    test.takeBatches();
    client.run(...command.split(" "));
    const effects = test.takeBatches().flatMap((batch) => batch.effects);
    assert.deepEqual(effects, ["0 SREM s a", `0 ${command}`]);
  }
});

Deno.test("SADDEX without a time is propagated as SADD while no member has one", async () => {
  const client = await start();
  const effectsOf = (command: string) => {
    client.test.takeBatches();
    client.run(...command.split(" "));
    return client.test.takeBatches().flatMap((batch) => batch.effects);
  };
  const command = "SADDEX s MNX MEMBERS 2 a b";
  assert.deepEqual(effectsOf(command), ["0 SADD s a b"]);
  client.run("SEXPIRE", "s", "100", "MEMBERS", "1", "a");
  const persisting = "SADDEX s MXX MEMBERS 1 a";
  assert.deepEqual(effectsOf(persisting), [`0 ${persisting}`]);
});

Deno.test("what expires leaves as SREM, and the last member takes the set along", async () => {
  const client = await start();
  const { test } = client;
  client.run("SADDEX", "s", "PX", "10", "MEMBERS", "2", "a", "b");
  test.nowMs += 11;
  test.server.turns.tick();
  test.takeBatches();
  while (test.server.keyspace.expireDueFields(0, () => true));
  test.server.effects.close();
  const effects = test.takeBatches().flatMap((batch) => batch.effects);
  assert.deepEqual([...effects].sort(), ["0 SREM s a", "0 SREM s b"]);
  assert.equal(client.run("EXISTS", "s"), ":0\r\n");
});

Deno.test("copies and payloads keep members' times", async () => {
  const client = await start();
  client.run("SADDEX", "s", "EX", "100", "MEMBERS", "2", "a", "b");
  client.run("SADD", "s", "c");
  client.run("COPY", "s", "copy");
  const payload = /^\$\d+\r\n([^]*)\r\n$/.exec(client.run("DUMP", "s"))![1];
  assert.equal(client.run("RESTORE", "restored", "0", payload), "+OK\r\n");
  converse(client, [
    ["STTL copy MEMBERS 3 a b c", "*3 :100 :100 :-1"],
    ["STTL restored MEMBERS 3 a b c", "*3 :100 :100 :-1"],
  ]);
});

checkFacts("fields get a time while memory is short, as keys do", [
  ["HSET h f v", ":1"],
  ["CONFIG SET maxmemory 1", "+OK"],
  ["HEXPIRE h 100 FIELDS 1 f", "*1 :1"],
  ["HPEXPIRE h 100000 FIELDS 1 f", "*1 :1"],
  ["HEXPIREAT h 9999999999 FIELDS 1 f", "*1 :1"],
  ["HPEXPIREAT h 1 FIELDS 1 f", "*1 :2"],
]);

checkFacts(
  "members get a time while memory is short, but none is added",
  [
    ["SADD s a", ":1"],
    ["CONFIG SET maxmemory 1", "+OK"],
    [
      "SADDEX s EX 100 MEMBERS 1 b",
      "-OOM command not allowed when used memory > 'maxmemory'.",
    ],
    ["SEXPIRE s 100 MEMBERS 1 a", "*1 :1"],
    ["SPEXPIRE s 100000 MEMBERS 1 a", "*1 :1"],
    ["SEXPIREAT s 9999999999 MEMBERS 1 a", "*1 :1"],
    ["SPEXPIREAT s 1 MEMBERS 1 a", "*1 :2"],
  ],
  [],
);

Deno.test("COMMAND INFO says that the time left of fields and members depends on the clock", async () => {
  const client = (await TestServer.start()).connect();
  for (const name of ["HTTL", "HPTTL", "STTL", "SPTTL"]) {
    const info = await client.send(`COMMAND INFO ${name}`);
    assert.match(info, /nondeterministic_output/, name);
  }
});
