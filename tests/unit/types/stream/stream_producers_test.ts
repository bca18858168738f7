/** Producers that repeat what they add, as Redis 8.8 has them. */

import { checkFacts, type Fact } from "../../commands/reply_facts.ts";

/**
 * Time of the first entry of each stream. It is far away, so that the next ones have
 * the same, whatever the clock says, and are not forgotten.
 */
const T = "9999999999999";

const begun = (key: string): Fact => [`XADD ${key} ${T}-0 f v`, `${T}-0`];

function check(name: string, facts: readonly Fact[]): void {
  checkFacts(name, facts, ["redis"]);
}

check("XADD IDMP adds once what a producer repeats", [
  begun("s"),
  ["XADD s IDMP p i * f v", `${T}-1`],
  ["XADD s IDMP p i * f w", `${T}-1`],
  ["XADD s IDMP p j * f v", `${T}-2`],
  ["XADD s IDMP q i * f v", `${T}-3`],
  ["XADD s IDMP p i NOMKSTREAM MAXLEN 0 * f v", `${T}-1`],
  ["XADD s NOMKSTREAM ACKED MAXLEN 9 IDMP p k * f v", `${T}-4`],
  ["XLEN s", ":5"],
  ["XTRIM s MAXLEN 0", ":5"],
  ["XADD s IDMP p i * f v", `${T}-1`],
  ["XADD t NOMKSTREAM IDMP p i * f v", "$-1"],
  begun("t"),
  ["XADD t IDMP p i * f v", `${T}-1`],
  ["COPY s u", ":1"],
  ["XADD u IDMP q i * f v", `${T}-3`],
  ["XADD u IDMP r i * f v", `${T}-5`],
]);

check("XADD IDMPAUTO knows an entry by its fields and values, in any order", [
  begun("s"),
  ["XADD s IDMPAUTO p * f v", `${T}-1`],
  ["XADD s IDMPAUTO p * f v", `${T}-1`],
  ["XADD s IDMPAUTO q * f v", `${T}-2`],
  ["XADD s IDMPAUTO p * v f", `${T}-3`],
  ["XADD s IDMPAUTO p * f v g w", `${T}-4`],
  ["XADD s IDMPAUTO p * g w f v", `${T}-4`],
  ["XADD s IDMPAUTO p * f v f v", `${T}-5`],
  ["XADD s IDMPAUTO p * fv x", `${T}-6`],
  ["XADD s IDMPAUTO p * f vx", `${T}-7`],
  ["XLEN s", ":8"],
]);

const GIVEN_ID =
  "-ERR syntax error, IDMP/IDMPAUTO can be used only with auto-generated IDs";
const TWICE = "-ERR syntax error, IDMP/IDMPAUTO specified multiple times";

check("XADD refuses what it cannot tell apart", [
  ["XADD s IDMP p i 2-1 f v", GIVEN_ID],
  ["XADD s IDMP p i 2-* f v", GIVEN_ID],
  ["XADD s IDMPAUTO p 2-1 f v", GIVEN_ID],
  ["XADD s IDMP p i IDMPAUTO q * f v", TWICE],
  ["XADD s IDMPAUTO p IDMP q i * f v", TWICE],
  [
    "XADD s IDMP p i * f",
    "-ERR wrong number of arguments for 'xadd' command",
  ],
  [
    "XADD s IDMP p * f v",
    "-ERR Invalid stream ID specified as stream command argument",
  ],
  [
    'XADD s IDMP "" i * f v',
    "-ERR syntax error, IDMP requires a non-empty producer ID",
  ],
  [
    'XADD s IDMP p "" * f v',
    "-ERR syntax error, IDMP requires a non-empty idempotent ID",
  ],
  [
    'XADD s IDMPAUTO "" * f v',
    "-ERR syntax error, IDMPAUTO requires a non-empty producer ID",
  ],
  ["EXISTS s", ":0"],
]);

check("XCFGSET says how many additions are known of a producer", [
  begun("s"),
  ["XADD s IDMP p 1 * f v", `${T}-1`],
  ["XCFGSET s IDMP-MAXSIZE 100", "+OK"],
  ["XADD s IDMP p 1 * f v", `${T}-1`],
  ["XCFGSET s IDMP-MAXSIZE 2 IDMP-DURATION 7", "+OK"],
  ["XADD s IDMP p 1 * f v", `${T}-2`],
  ["XADD s IDMP p 2 * f v", `${T}-3`],
  ["XADD s IDMP p 3 * f v", `${T}-4`],
  ["XADD s IDMP p 3 * f v", `${T}-4`],
  ["XADD s IDMP p 2 * f v", `${T}-3`],
  ["XADD s IDMP p 1 * f v", `${T}-5`],
  ["XTRIM s MAXLEN 0", ":6"],
  [
    "XINFO STREAM s",
    `*32 length :0 radix-tree-keys :0 radix-tree-nodes :1 last-generated-id ${T}-5 max-deleted-entry-id 0-0 entries-added :6 recorded-first-entry-id 0-0 idmp-duration :7 idmp-maxsize :2 pids-tracked :1 iids-tracked :2 iids-added :5 iids-duplicates :3 groups :0 first-entry $-1 last-entry $-1`,
  ],
]);

check("XCFGSET refuses other settings", [
  ["XADD s 1-1 f v", "1-1"],
  ["SET t x", "+OK"],
  ["XCFGSET s", "-ERR At least one parameter must be specified"],
  ["XCFGSET no", "-ERR no such key"],
  [
    "XCFGSET t IDMP-DURATION 0",
    "-WRONGTYPE Operation against a key holding the wrong kind of value",
  ],
  ["XCFGSET s IDMP-DURATION", "-ERR syntax error"],
  [
    "XCFGSET s IDMP-DURATION 0",
    "-ERR IDMP-DURATION must be between 1 and 86400 seconds",
  ],
  [
    "XCFGSET s IDMP-DURATION 86401",
    "-ERR IDMP-DURATION must be between 1 and 86400 seconds",
  ],
  [
    "XCFGSET s IDMP-DURATION x",
    "-ERR value is not an integer or out of range",
  ],
  [
    "XCFGSET s IDMP-MAXSIZE 0",
    "-ERR IDMP-MAXSIZE must be between 1 and 10000 entries",
  ],
  [
    "XCFGSET s IDMP-MAXSIZE 10001",
    "-ERR IDMP-MAXSIZE must be between 1 and 10000 entries",
  ],
  [
    "XCFGSET s IDMP-DURATION 5 IDMP-DURATION 6",
    "-ERR IDMP-DURATION specified multiple times",
  ],
  ["XCFGSET s IDMP-ADDED 5 IDMP-DUPLICATES 6", "-ERR syntax error"],
]);

check("XIDMPRECORD says who has added an entry", [
  begun("s"),
  [`XADD s ${T}-6 f v`, `${T}-6`],
  [`XIDMPRECORD s p i ${T}-0`, "+OK"],
  [`XIDMPRECORD s p i ${T}-0`, "+OK"],
  [
    `XIDMPRECORD s p i ${T}-6`,
    "-ERR IID already exists for this producer with a different stream ID",
  ],
  [`XIDMPRECORD s p j ${T}-7`, "-ERR No such message in stream"],
  [
    "XIDMPRECORD s p j x",
    "-ERR Invalid stream ID specified as stream command argument",
  ],
  [`XIDMPRECORD s "" j ${T}-0`, "-ERR producer ID must be non-empty"],
  [`XIDMPRECORD s p "" ${T}-0`, "-ERR idempotent ID must be non-empty"],
  [`XIDMPRECORD no p j ${T}-0`, "-ERR no such key"],
  ["XADD s IDMP p i * f v", `${T}-0`],
  ["XLEN s", ":2"],
]);
