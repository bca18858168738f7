/** What stream commands propagate, and the events they cause. */
import assert from "node:assert/strict";
import { TestServer } from "../../commands/server_harness.ts";
import { checkOutcomes as check, NOW_MS as NOW } from "../_type_server.ts";

const ADDED = ["stream xadd s"];
const THREE = ["XADD s 1-1 f a", "XADD s 1-2 f b", "XADD s 2-1 f c"];
const GROUP = [...THREE, "XGROUP CREATE s g 0"];
const READ = [...GROUP, "XREADGROUP GROUP g c COUNT 2 STREAMS s >"];

/** XCLAIM of no entry, which tells when the consumer was given something last. */
const active = (consumer: string, time = NOW) =>
  `XCLAIM s g ${consumer} 0 0-0 TIME ${time} JUSTID`;

/** XCLAIM as Redis writes what has become pending. */
function claimed(
  consumer: string,
  id: string,
  last: string,
  deliveries = 1,
  time = NOW,
): string {
  return `XCLAIM s g ${consumer} 0 ${id} TIME ${time} RETRYCOUNT ${deliveries} FORCE JUSTID LASTID ${last}`;
}

check("XADD propagates the ID it chose", [
  {
    command: "XADD s * f v",
    effects: [`XADD s ${NOW}-0 f v`],
    events: ["new new s", ...ADDED],
  },
  {
    given: [`XADD s ${NOW}-0 f v`],
    command: "xadd s * f v",
    effects: [`xadd s ${NOW}-1 f v`],
    events: ADDED,
  },
  { command: "XADD s 5-* f v", effects: ["XADD s 5-0 f v"] },
  { command: "XADD s 5 f v", effects: ["XADD s 5 f v"] },
  { command: "XADD s NOMKSTREAM 5 f v", effects: [], events: [] },
]);

check("XADD and XTRIM propagate approximate trimming as exact", [
  {
    given: THREE,
    command: "XADD s MAXLEN 2 3-0 f v",
    effects: ["XADD s MAXLEN 2 3-0 f v"],
    events: [...ADDED, "stream xtrim s"],
  },
  {
    given: THREE,
    command: "XADD s MAXLEN ~ 1 * f v",
    effects: [`XADD s MAXLEN = 2 ${NOW}-0 f v`],
    events: [...ADDED, "stream xtrim s"],
  },
  {
    given: THREE,
    command: "XADD s NOMKSTREAM MINID ~ 2-1 LIMIT 1 3-0 f v",
    effects: ["XADD s NOMKSTREAM MINID = 1-1 3-0 f v"],
    events: ADDED,
  },
  {
    given: THREE,
    command: "XTRIM s MAXLEN ~ 2",
    effects: [],
    events: [],
  },
  {
    given: THREE,
    command: "XTRIM s MINID ~ 2 LIMIT 5",
    effects: ["XTRIM s MINID = 2-1"],
    events: ["stream xtrim s"],
  },
  {
    given: THREE,
    command: "XTRIM s MAXLEN = 1",
    effects: ["XTRIM s MAXLEN = 1"],
    events: ["stream xtrim s"],
  },
], { settings: [{ "stream-node-max-entries": "2" }] });

check("XDEL, XSETID and XACK propagate as they came if they change anything", [
  {
    given: THREE,
    command: "XDEL s 1-1 9-9",
    effects: ["XDEL s 1-1 9-9"],
    events: ["stream xdel s"],
  },
  { given: THREE, command: "XDEL s 9-9", effects: [], events: [] },
  {
    given: THREE,
    command: "XSETID s 9-9",
    effects: ["XSETID s 9-9"],
    events: ["stream xsetid s"],
  },
  { given: READ, command: "XACK s g 1-1", effects: ["XACK s g 1-1"] },
  { given: READ, command: "XACK s g 2-1", effects: [], events: [] },
]);

check("XDELEX and XACKDEL propagate as they came if they change anything", [
  {
    given: READ,
    command: "XDELEX s DELREF IDS 2 1-1 9-9",
    effects: ["XDELEX s DELREF IDS 2 1-1 9-9"],
    events: ["stream xdel s"],
  },
  {
    given: [...READ, "XDEL s 1-1"],
    command: "XDELEX s DELREF IDS 1 1-1",
    effects: ["XDELEX s DELREF IDS 1 1-1"],
    events: [],
  },
  {
    given: READ,
    command: "XDELEX s ACKED IDS 1 1-1",
    effects: [],
    events: [],
  },
  {
    given: READ,
    command: "XACKDEL s g IDS 1 1-1",
    effects: ["XACKDEL s g IDS 1 1-1"],
    events: ["stream xdel s"],
  },
  {
    given: [...READ, "XDEL s 1-1"],
    command: "XACKDEL s g IDS 1 1-1",
    effects: ["XACKDEL s g IDS 1 1-1"],
    events: [],
  },
  { given: READ, command: "XACKDEL s g IDS 1 2-1", effects: [], events: [] },
]);

check("XTRIM that keeps what is referred to propagates how many are left", [
  {
    given: [...READ, "XACK s g 1-2"],
    command: "XTRIM s MAXLEN ~ 1 ACKED",
    effects: ["XTRIM s MAXLEN = 2 ACKED"],
    events: ["stream xtrim s"],
  },
  {
    // The trimmed entries stay in their node, marked as deleted.
    given: READ,
    command: "XTRIM s MINID ~ 2 DELREF",
    effects: ["XTRIM s MAXLEN = 1 DELREF"],
    events: ["stream xtrim s"],
  },
  {
    // The first entry that is left is not where it was trimmed.
    given: [...READ, "XACK s g 1-2"],
    command: "XTRIM s MINID ~ 2 ACKED LIMIT 100",
    effects: ["XTRIM s MAXLEN = 2 ACKED"],
    events: ["stream xtrim s"],
  },
  {
    given: [...READ, "XACK s g 1-2"],
    command: "XADD s ACKED MINID ~ 2 3-1 f v",
    effects: ["XADD s ACKED MAXLEN = 3 3-1 f v"],
    events: [...ADDED, "stream xtrim s"],
  },
  {
    given: READ,
    command: "XTRIM s MAXLEN ~ 0 DELREF",
    effects: ["XTRIM s MAXLEN = 0 DELREF"],
    events: ["stream xtrim s"],
  },
]);

check("XREADGROUP CLAIM propagates what it claims like what is new", [
  {
    given: READ,
    command: "XREADGROUP GROUP g d CLAIM 0 STREAMS s >",
    effects: [
      claimed("d", "1-1", "1-2", 2),
      claimed("d", "1-2", "1-2", 2),
      claimed("d", "2-1", "2-1"),
      "XGROUP SETID s g 2-1 ENTRIESREAD 3",
    ],
    events: ["stream xgroup-createconsumer s"],
  },
  {
    given: READ,
    command: "XREADGROUP GROUP g d COUNT 1 CLAIM 0 NOACK STREAMS s >",
    effects: ["XGROUP CREATECONSUMER s g d", claimed("d", "1-1", "1-2", 2)],
  },
]);

check(
  "XNACK propagates as it came, and an entry of nobody's that is gone as XACK",
  [
    {
      given: READ,
      command: "XNACK s g FAIL IDS 2 1-1 9-9",
      effects: ["XNACK s g FAIL IDS 2 1-1 9-9"],
      events: [],
    },
    { given: READ, command: "XNACK s g FAIL IDS 1 9-9", effects: [] },
    {
      given: [...READ, "XNACK s g FAIL IDS 1 1-1", "XDEL s 1-1"],
      command: "XCLAIM s g c 0 1-1 LASTID 8-8",
      effects: ["XACK s g 1-1", "XGROUP SETID s g 8-8 ENTRIESREAD 2"],
    },
    {
      given: [...READ, "XNACK s g FAIL IDS 1 1-1", "XDEL s 1-1"],
      command: "XAUTOCLAIM s g c 0 0 COUNT 1",
      effects: ["XACK s g 1-1"],
    },
  ],
);

const LIMITS = "XCFGSET s IDMP-DURATION 100 IDMP-MAXSIZE 100";
const PRODUCED = ["XADD s IDMP p i * f v"];

check(
  "XADD of a producer propagates the ID it chose, and * where it was repeated",
  [
    {
      command: "XADD s IDMP p i * f v",
      effects: [`XADD s ${NOW}-0 f v`, LIMITS, `XIDMPRECORD s p i ${NOW}-0`],
      events: ["new new s", ...ADDED],
    },
    {
      given: PRODUCED,
      command: "XADD s IDMP p j * f v",
      effects: [`XADD s IDMP p j ${NOW}-1 f v`],
    },
    {
      given: PRODUCED,
      command: "XADD s IDMP p i * f w",
      effects: ["XADD s IDMP p i * f w"],
      events: [],
    },
    {
      // A producer may be named like an option.
      given: [...THREE, LIMITS],
      command: "XADD s IDMPAUTO limit MAXLEN ~ 9 LIMIT 5 * f v",
      effects: [`XADD s IDMPAUTO limit MAXLEN = 4 ${NOW}-0 f v`],
    },
  ],
);

check("XCFGSET propagates as it came if it changes anything", [
  {
    given: PRODUCED,
    command: "XCFGSET s IDMP-DURATION 5",
    effects: ["XCFGSET s IDMP-DURATION 5"],
    events: [],
  },
  { given: PRODUCED, command: "XCFGSET s IDMP-DURATION 100", effects: [] },
]);

check("a stream's first limits are propagated in full", [
  { given: THREE, command: "XCFGSET s IDMP-DURATION 100", effects: [LIMITS] },
]);

check("XGROUP propagates as it came", [
  {
    command: "XGROUP CREATE s g $ MKSTREAM",
    effects: ["XGROUP CREATE s g $ MKSTREAM"],
    events: ["new new s", "stream xgroup-create s"],
  },
  {
    given: GROUP,
    command: "XGROUP SETID s g 1-1",
    effects: ["XGROUP SETID s g 1-1"],
    events: ["stream xgroup-setid s"],
  },
  {
    given: GROUP,
    command: "XGROUP CREATECONSUMER s g c",
    effects: ["XGROUP CREATECONSUMER s g c"],
    events: ["stream xgroup-createconsumer s"],
  },
  {
    given: [...GROUP, "XGROUP CREATECONSUMER s g c"],
    command: "XGROUP CREATECONSUMER s g c",
    effects: [],
    events: [],
  },
  {
    given: READ,
    command: "XGROUP DELCONSUMER s g c",
    effects: ["XGROUP DELCONSUMER s g c"],
    events: ["stream xgroup-delconsumer s"],
  },
  {
    given: READ,
    command: "XGROUP DESTROY s g",
    effects: ["XGROUP DESTROY s g"],
    events: ["stream xgroup-destroy s"],
  },
]);

check("XREADGROUP propagates what has become pending", [
  {
    given: GROUP,
    command: "XREADGROUP GROUP g c COUNT 2 STREAMS s >",
    effects: [
      claimed("c", "1-1", "1-1"),
      claimed("c", "1-2", "1-2"),
      "XGROUP SETID s g 1-2 ENTRIESREAD 2",
    ],
    events: ["stream xgroup-createconsumer s"],
  },
  {
    given: READ,
    command: "XREADGROUP GROUP g d STREAMS s >",
    effects: [
      claimed("d", "2-1", "2-1"),
      "XGROUP SETID s g 2-1 ENTRIESREAD 3",
    ],
  },
  {
    given: GROUP,
    command: "XREADGROUP GROUP g c NOACK STREAMS s >",
    effects: [
      "XGROUP CREATECONSUMER s g c",
      "XGROUP SETID s g 2-1 ENTRIESREAD 3",
    ],
  },
  {
    given: READ,
    command: "XREADGROUP GROUP g c STREAMS s 0",
    dirty: 0,
    effects: [claimed("c", "1-1", "1-2", 2), claimed("c", "1-2", "1-2", 2)],
    events: [],
  },
  {
    given: READ,
    command: "XREADGROUP GROUP g d STREAMS s 0",
    effects: ["XGROUP CREATECONSUMER s g d"],
    events: ["stream xgroup-createconsumer s"],
  },
  {
    given: [...READ, "XREADGROUP GROUP g c STREAMS s >"],
    command: "XREADGROUP GROUP g d STREAMS s >",
    // Redis 7.4 propagates nothing: after a restart the consumer is gone.
    effects: ["XGROUP CREATECONSUMER s g d"],
    events: ["stream xgroup-createconsumer s"],
  },
]);

check(
  "XCLAIM and XAUTOCLAIM propagate each entry claimed, or found to be gone",
  [
    {
      given: READ,
      command: "XCLAIM s g d 0 1 1-1 1-2 TIME 1000 RETRYCOUNT 7",
      effects: [
        claimed("d", "1-1", "1-2", 7, 1000),
        claimed("d", "1-2", "1-2", 7, 1000),
        active("d"),
      ],
      events: ["stream xgroup-createconsumer s"],
    },
    {
      given: [...READ, "XDEL s 1-1"],
      command: "XCLAIM s g d 0 1-1 JUSTID",
      effects: [claimed("c", "1-1", "1-2"), "XGROUP CREATECONSUMER s g d"],
      events: ["stream xgroup-createconsumer s"],
    },
    {
      given: READ,
      command: "XCLAIM s g d 0 9-9 LASTID 8-8",
      effects: [
        "XGROUP SETID s g 8-8 ENTRIESREAD 2",
        "XGROUP CREATECONSUMER s g d",
      ],
      events: ["stream xgroup-createconsumer s"],
    },
    {
      given: READ,
      command: "XCLAIM s g c 0 2-1 FORCE JUSTID LASTID 8-8",
      effects: [claimed("c", "2-1", "8-8")],
    },
    {
      given: READ,
      command: "XCLAIM s g d 1000 1-1",
      effects: ["XGROUP CREATECONSUMER s g d"],
      events: ["stream xgroup-createconsumer s"],
    },
    {
      given: [...READ, "XDEL s 1-1"],
      command: "XAUTOCLAIM s g d 0 0",
      effects: [claimed("c", "1-1", "1-2"), claimed("d", "1-2", "1-2", 2)],
      events: ["stream xgroup-createconsumer s"],
    },
  ],
);

Deno.test("what is propagated makes the same stream of another one", async () => {
  const first = await TestServer.start({ "stream-node-max-entries": "3" });
  const client = first.connect();
  for (
    const command of [
      ...READ,
      "XADD s * f d",
      "XADD s MAXLEN ~ 3 * f e",
      "XREADGROUP GROUP g d STREAMS s >",
      "XREADGROUP GROUP g e NOACK STREAMS s >",
      "XCLAIM s g f 0 2-1",
      "XDEL s 2-1",
      "XAUTOCLAIM s g h 0 - COUNT 2",
      "XACK s g 1-1",
      "XTRIM s MINID ~ 2-1",
      "XGROUP CREATE s other $ ENTRIESREAD 2",
    ]
  ) assert.ok(!(await client.send(command)).startsWith("-"), command);
  const second = await TestServer.start({ "stream-node-max-entries": "3" });
  const replica = second.connect();
  for (const { effects } of first.takeBatches()) {
    for (const effect of effects) {
      const reply = await replica.send(effect.slice(2));
      assert.ok(!reply.startsWith("-"), `${effect}: ${reply}`);
    }
  }
  for (const command of ["XINFO STREAM s FULL", "XPENDING s g - + 100"]) {
    assert.equal(await replica.send(command), await client.send(command));
  }
});
