/** What the time series commands propagate and notify, and how links follow their keys. */

import assert from "node:assert/strict";
import { checkOutcomes, NOW_MS, TypeServer } from "../_type_server.ts";
import { script } from "../suite/_script.ts";

const DEFAULTS =
  "RETENTION 0 ENCODING COMPRESSED CHUNK_SIZE 4096 DUPLICATE_POLICY BLOCK IGNORE 0 0";
const LINKED = [
  "TS.CREATE s",
  "TS.CREATE d",
  "TS.CREATERULE s d AGGREGATION sum 10",
  "TS.ADD s 1 5",
];

checkOutcomes("effects name the time and every setting", [{
  command: "TS.ADD s * 1 LABELS a b",
  effects: [`TS.CREATE s ${DEFAULTS} LABELS a b`, `TS.ADD s ${NOW_MS} 1`],
  events: ["new new s", "module ts.add s"],
}, {
  given: ["TS.CREATE s"],
  command: "TS.DECRBY s 2",
  effects: [`TS.DECRBY s 2 TIMESTAMP ${NOW_MS}`],
  events: ["module ts.decrby s"],
}, {
  given: ["TS.ADD s 1 1"],
  command: "TS.MADD s 1 2 none 1 1 s * 3",
  effects: [`TS.ADD s ${NOW_MS} 3`],
}, {
  given: ["TS.ADD s 1 1 DUPLICATE_POLICY LAST IGNORE 5 1"],
  command: "TS.ADD s 3 1.5",
  reply: ":1\r\n",
  effects: [],
}, {
  given: LINKED,
  command: "TS.MADD s 2 1 s 12 1",
  events: ["module ts.add:dest d", "module ts.add s", "module ts.add s"],
}, {
  given: LINKED,
  command: "TS.DELETERULE s d",
  events: ["module ts.deleterule:src s", "module ts.deleterule:dest d"],
}]);

checkOutcomes("the options define a new series and its compactions", [{
  given: ["SET s_MAX_5 taken"],
  command: "TS.ADD s 1 1 LABELS a b",
  effects: [
    "TS.CREATE s RETENTION 9 ENCODING COMPRESSED CHUNK_SIZE 64 DUPLICATE_POLICY MIN IGNORE 2 0.5 LABELS a b",
    "TS.CREATE s_AVG_60000_3000 RETENTION 3600000 ENCODING UNCOMPRESSED CHUNK_SIZE 64 DUPLICATE_POLICY MIN IGNORE 0 0 LABELS a b aggregation AVG time_bucket 60000",
    "TS.CREATERULE s s_AVG_60000_3000 AGGREGATION avg 60000 3000",
    "TS.ADD s 1 1",
  ],
}], {
  settings: [{
    "ts-compaction-policy": "max:5m:0m;avg:1M:1h:3s",
    "ts-retention-policy": "9",
    "ts-chunk-size-bytes": "64",
    "ts-duplicate-policy": "MIN",
    "ts-encoding": "uncompressed",
    "ts-ignore-max-time-diff": "2",
    "ts-ignore-max-val-diff": "0.5",
  }],
});

async function linked(): Promise<TypeServer> {
  const server = await TypeServer.start();
  for (const command of LINKED) server.run(command);
  return server;
}

/** Whether a sample that closes the source's bucket reaches the destination. */
function compacts(
  server: TypeServer,
  source: string,
  destination: string,
): boolean {
  assert.equal(server.reply(`TS.ADD ${source} 11 1`), ":11");
  return server.reply(`TS.GET ${destination}`) === "*2 :0 +5";
}

Deno.test("a rule follows RENAME of either key, and ends with either key", async () => {
  const cases: [
    commands: string[],
    source: string,
    destination: string,
    isLinked: boolean,
  ][] = [
    [["RENAME s s2", "RENAME d d2"], "s2", "d2", true],
    [["DEL d", "TS.CREATE d"], "s", "d", false],
    [["PEXPIRE s 0", "TS.ADD s 1 5"], "s", "d", false],
    [["COPY s s2", "DEL s", "RENAME s2 s"], "s", "d", false],
    [["COPY d d2", "RENAME d2 d"], "s", "d", false],
    [["RENAME s d"], "d", "d", false],
  ];
  for (const [commands, source, destination, isLinked] of cases) {
    const server = await linked();
    for (const command of commands) {
      assert.doesNotMatch(server.reply(command), /^-/);
    }
    assert.equal(
      /SUM/.test(server.reply(`TS.INFO ${source}`)),
      isLinked,
      `${commands}`,
    );
    assert.equal(
      compacts(server, source, destination),
      isLinked,
      `${commands}`,
    );
  }
});

Deno.test("a script that fails leaves a rule and its open bucket as they were", async () => {
  const server = await linked();
  const digest = server.reply("DEBUG DIGEST");
  const writes = [
    "TS.ADD s 2 7",
    "TS.ADD s 25 1",
    "RENAME d e",
    "TS.DELETERULE s e",
    "DEL s",
  ];
  const { reply } = server.run(
    ...script(writes.map((line) => line.split(" ")), "fail"),
  );
  assert.match(reply, /^-/);
  assert.equal(server.reply("DEBUG DIGEST"), digest);
  assert(compacts(server, "s", "d"));
});

Deno.test("invalid options are refused", async () => {
  const server = await TypeServer.start();
  for (
    const policy of [
      "max:1:1",
      "max:0m:1m",
      "max:1m",
      "x:1m:1m",
      "max:1m:1S",
      "max:1m:1m:1m:1m",
    ]
  ) {
    assert.match(
      server.reply(`CONFIG SET ts-compaction-policy ${policy}`),
      /Invalid compaction policy/,
    );
  }
  server.reply("CONFIG SET ts-compaction-policy AVG:60s:0:0;max:1m:24h:5s;");
  assert.match(
    server.reply("CONFIG GET ts-compaction-policy"),
    /\savg:1M:0d;max:1m:1d:5s\s*$/,
  );
  assert.match(
    server.reply("CONFIG SET ts-chunk-size-bytes 50"),
    /multiple of 8/,
  );
  assert.match(
    server.reply("CONFIG SET ts-ignore-max-val-diff -1"),
    /Invalid value/,
  );
});

Deno.test("options among the labels count, and reach a replica that has other defaults", async () => {
  const [master, replica] = [
    await TypeServer.start(),
    await TypeServer.start({ "ts-retention-policy": "7" }),
  ];
  const { effects } = master.run("TS.ADD ignore 1 1 LABELS a b IGNORE 5 2");
  for (const effect of effects) replica.run(effect);
  assert.match(master.reply("TS.INFO ignore"), /ignoreMaxTimeDiff :5/);
  assert.equal(replica.reply("DEBUG DIGEST"), master.reply("DEBUG DIGEST"));
});
