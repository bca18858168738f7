/**
 * What Redis 8.8 replies to what streams have gained since 7.4: by name,
 * commands, each with its reply as JSON.
 */

import assert from "node:assert/strict";
import { type PlainValue, toPlain } from "../../../_support/mod.ts";
import { said, TypeServer } from "../_type_server.ts";
import { checkServer, type Fact } from "../../commands/reply_facts.ts";

/** Integers beyond 2^53 as JSON reads them. */
function asNumber(_: string, value: unknown): unknown {
  return typeof value === "bigint" ? Number(value) : value;
}

const FACTS: Readonly<Record<string, readonly string[]>> = {
  "XDELEX deletes entries, whoever refers to them": [
    "XDELEX no IDS 2 1-1 x => [-1,-1]",
    'XADD s 1-1 f v => "1-1"',
    'XADD s 2-1 f v => "2-1"',
    'XADD s 3-1 f v => "3-1"',
    'XGROUP CREATE s g 0 => "OK"',
    'XREADGROUP GROUP g c COUNT 2 STREAMS s > => [["s",[["1-1",["f","v"]],["2-1",["f","v"]]]]]',
    "XDELEX s IDS 2 1-1 9-9 => [1,-1]",
    "XDELEX s KEEPREF IDS 1 1-1 => [-1]",
    "XPENDING s g - + 9 nobody => []",
    "XDELEX s DELREF IDS 2 1-1 2-1 => [-1,1]",
    "XPENDING s g => [0,null,null,null]",
    "XDELEX s ids 1 3-1 keepref => [1]",
    "XLEN s => 0",
  ],
  "ACKED deletes what all groups have read and acknowledged": [
    'XADD s 1-1 f v => "1-1"',
    'XADD s 2-1 f v => "2-1"',
    'XADD s 3-1 f v => "3-1"',
    "XDELEX s ACKED IDS 1 1-1 => [1]",
    'XGROUP CREATE s g 0 => "OK"',
    'XGROUP CREATE s h 0 => "OK"',
    'XREADGROUP GROUP g c COUNT 1 STREAMS s > => [["s",[["2-1",["f","v"]]]]]',
    'XREADGROUP GROUP h c STREAMS s > => [["s",[["2-1",["f","v"]],["3-1",["f","v"]]]]]',
    "XDELEX s ACKED IDS 3 2-1 3-1 9-9 => [2,2,2]",
    "XACK s h 2-1 3-1 => 2",
    "XDELEX s ACKED IDS 2 2-1 3-1 => [2,2]",
    "XACK s g 2-1 => 1",
    "XDELEX s ACKED IDS 2 2-1 3-1 => [1,2]",
    "XDEL s 3-1 => 1",
    'XGROUP SETID s g 3-1 => "OK"',
    "XDELEX s ACKED IDS 1 3-1 => [-1]",
  ],
  "XACKDEL deletes what was pending for the group": [
    'XADD s 1-1 f v => "1-1"',
    'XADD s 2-1 f v => "2-1"',
    'XADD s 3-1 f v => "3-1"',
    'XADD s 4-1 f v => "4-1"',
    'XGROUP CREATE s g 0 => "OK"',
    'XGROUP CREATE s h 0 => "OK"',
    'XREADGROUP GROUP g c STREAMS s > => [["s",[["1-1",["f","v"]],["2-1",["f","v"]],["3-1",["f","v"]],["4-1",["f","v"]]]]]',
    'XREADGROUP GROUP h c COUNT 3 STREAMS s > => [["s",[["1-1",["f","v"]],["2-1",["f","v"]],["3-1",["f","v"]]]]]',
    "XACKDEL s g IDS 2 1-1 9-9 => [1,-1]",
    "XPENDING s h - + 9 nobody => []",
    "XACKDEL s g ACKED IDS 1 2-1 => [2]",
    "XACKDEL s g ACKED IDS 1 2-1 => [-1]",
    "XACKDEL s h ACKED IDS 1 2-1 => [1]",
    "XACKDEL s g DELREF IDS 2 3-1 4-1 => [1,1]",
    "XPENDING s g => [0,null,null,null]",
    "XACKDEL s h IDS 2 3-1 1-1 => [-1,1]",
    "XPENDING s h => [0,null,null,null]",
    "XLEN s => 0",
    "XACKDEL s nobody IDS 2 1-1 x => [-1,-1]",
    "XACKDEL no g IDS 1 1-1 => [-1]",
  ],
  "the options of XDELEX and XACKDEL": [
    'XADD s 1-1 f v => "1-1"',
    'XGROUP CREATE s g 0 => "OK"',
    'SET t x => "OK"',
    'XDELEX s IDS 2 1-1 => "(error) ERR The `numids` parameter must match the number of arguments"',
    'XDELEX s IDS 1 1-1 2-1 => "(error) ERR syntax error"',
    'XDELEX s IDS 0 1-1 => "(error) ERR Number of IDs must be a positive integer"',
    'XDELEX s IDS -1 1-1 => "(error) ERR Number of IDs must be a positive integer"',
    'XDELEX s IDS x 1-1 => "(error) ERR Number of IDs must be a positive integer"',
    'XDELEX s ACKED ACKED IDS 1 1-1 => "(error) ERR syntax error"',
    'XDELEX s ACKED KEEPREF IDS => "(error) ERR syntax error"',
    'XDELEX s ACKED IDS 1 => "(error) ERR The `numids` parameter must match the number of arguments"',
    'XDELEX s IDS 1 x => "(error) ERR Invalid stream ID specified as stream command argument"',
    'XDELEX t IDS 1 x => "(error) WRONGTYPE Operation against a key holding the wrong kind of value"',
    'XDELEX t nothing IDS 2 1-1 => "(error) WRONGTYPE Operation against a key holding the wrong kind of value"',
    'XACKDEL t g IDS 2 1-1 => "(error) WRONGTYPE Operation against a key holding the wrong kind of value"',
    `XDELEX t IDS 1 => "(error) ERR wrong number of arguments for 'xdelex' command"`,
    'XACKDEL s g IDS 2 1-1 => "(error) ERR The `numids` parameter must match the number of arguments"',
    'XACKDEL s g IDS 1 x => "(error) ERR Invalid stream ID specified as stream command argument"',
    'XACKDEL t g IDS 1 x => "(error) WRONGTYPE Operation against a key holding the wrong kind of value"',
    'XACKDEL s g nothing IDS 1 1-1 => "(error) ERR syntax error"',
    `XACKDEL s g IDS 1 => "(error) ERR wrong number of arguments for 'xackdel' command"`,
    "XLEN s => 1",
  ],
  "XTRIM and XADD remove references, or keep what is referred to": [
    'XADD s 1-1 f v => "1-1"',
    'XADD s 2-1 f v => "2-1"',
    'XADD s 3-1 f v => "3-1"',
    'XADD s 4-1 f v => "4-1"',
    'XADD s 5-1 f v => "5-1"',
    'XGROUP CREATE s g 0 => "OK"',
    'XREADGROUP GROUP g c COUNT 4 STREAMS s > => [["s",[["1-1",["f","v"]],["2-1",["f","v"]],["3-1",["f","v"]],["4-1",["f","v"]]]]]',
    "XACK s g 1-1 3-1 => 2",
    "XTRIM s MAXLEN 4 ACKED => 1",
    "XTRIM s MAXLEN 0 ACKED => 1",
    'XRANGE s - + => [["2-1",["f","v"]],["4-1",["f","v"]],["5-1",["f","v"]]]',
    "XTRIM s ACKED MAXLEN ~ 0 => 0",
    "XTRIM s MAXLEN 2 KEEPREF => 1",
    'XPENDING s g => [2,"2-1","4-1",[["c","2"]]]',
    "XTRIM s MINID 5 DELREF => 1",
    'XPENDING s g => [1,"2-1","2-1",[["c","1"]]]',
    'XADD s DELREF MAXLEN 1 6-1 f v => "6-1"',
    'XADD s ACKED MAXLEN 0 7-1 f v => "7-1"',
    'XADD s ACKED 8-1 f v => "8-1"',
    'XADD s MAXLEN 1 ACKED DELREF 9-1 f v => "(error) ERR Invalid stream ID specified as stream command argument"',
    'XTRIM s MAXLEN 1 ACKED DELREF => "(error) ERR syntax error"',
    `XTRIM s DELREF => "(error) ERR wrong number of arguments for 'xtrim' command"`,
    'XTRIM s DELREF KEEPREF => "(error) ERR syntax error"',
    'XTRIM s MAXLEN 1 ACKED LIMIT 5 => "(error) ERR syntax error, LIMIT cannot be used without the special ~ option"',
    'XRANGE s - + => [["6-1",["f","v"]],["7-1",["f","v"]],["8-1",["f","v"]]]',
    // Exact, as each entry is looked at.
    "XTRIM s MAXLEN ~ 2 DELREF => 1",
    'XADD s MINID ~ 8-1 DELREF 9-1 f v => "9-1"',
    "XLEN s => 2",
    "XTRIM s MAXLEN ~ 1 => 0",
  ],
  "XREADGROUP CLAIM reads what has been pending, and then what is new": [
    'XADD s 1-1 f v => "1-1"',
    'XADD s 2-1 f v => "2-1"',
    'XADD s 3-1 f v => "3-1"',
    'XADD s 4-1 f v => "4-1"',
    'XGROUP CREATE s g 0 => "OK"',
    'XREADGROUP GROUP g c COUNT 2 CLAIM 0 STREAMS s > => [["s",[["1-1",["f","v"],0,0],["2-1",["f","v"],0,0]]]]',
    "XNACK s g FAIL IDS 2 2-1 1-1 => 2",
    'XPENDING s g => [2,"1-1","2-1",[]]',
    'XPENDING s g - + 9 => [["1-1","",-1,1],["2-1","",-1,1]]',
    'XPENDING s g IDLE 1 - + 9 => [["1-1","",-1,1],["2-1","",-1,1]]',
    "XACK s g 1-1 => 1",
    'XCLAIM s g c 0 2-1 TIME 0 JUSTID => ["2-1"]',
    'XREADGROUP GROUP g d CLAIM 99999999999999 STREAMS s > => [["s",[["3-1",["f","v"],0,0],["4-1",["f","v"],0,0]]]]',
    "XREADGROUP GROUP g d CLAIM 99999999999999 STREAMS s > => null",
    'XPENDING s g => [3,"2-1","4-1",[["c","1"],["d","2"]]]',
    'XREADGROUP GROUP g d CLAIM 0 STREAMS s 9 => [["s",[]]]',
    'XREADGROUP GROUP g d CLAIM -1 STREAMS s > => "(error) ERR min-idle-time must be a positive integer"',
    'XREADGROUP GROUP g d CLAIM x STREAMS s > => "(error) ERR min-idle-time is not an integer or out of range"',
    'XREADGROUP GROUP g d CLAIM 9223372036854775808 STREAMS s > => "(error) ERR min-idle-time is not an integer or out of range"',
    'XREAD CLAIM 0 STREAMS s 0 => "(error) ERR The CLAIM option is only supported by XREADGROUP. You called XREAD instead."',
  ],
  "who need not acknowledge was given nothing, unless it was claimed": [
    'XADD s 1-1 f v => "1-1"',
    'XADD s 2-1 f v => "2-1"',
    'XGROUP CREATE s g 0 => "OK"',
    'XREADGROUP GROUP g c COUNT 1 NOACK STREAMS s > => [["s",[["1-1",["f","v"]]]]]',
    "EVAL return(redis.call([[XINFO]],[[CONSUMERS]],[[s]],[[g]])[1][8]) 0 => -1",
    'XREADGROUP GROUP g d STREAMS s > => [["s",[["2-1",["f","v"]]]]]',
    "EVAL return(#redis.call([[XREADGROUP]],[[GROUP]],[[g]],[[c]],[[CLAIM]],0,[[NOACK]],[[STREAMS]],[[s]],[[>]])) 0 => 1",
    "EVAL return(redis.call([[XINFO]],[[CONSUMERS]],[[s]],[[g]])[1][8]==-1) 0 => null",
  ],
  "XNACK gives entries back to the group": [
    'XADD s 1-1 f v => "1-1"',
    'XADD s 2-1 f v => "2-1"',
    'XADD s 3-1 f v => "3-1"',
    'XGROUP CREATE s g 0 => "OK"',
    'XREADGROUP GROUP g c COUNT 2 STREAMS s > => [["s",[["1-1",["f","v"]],["2-1",["f","v"]]]]]',
    "XNACK s g SILENT IDS 3 1-1 3-1 9-9 => 1",
    "XNACK s g FATAL IDS 1 2-1 => 1",
    'XPENDING s g - + 9 => [["1-1","",-1,0],["2-1","",-1,9223372036854775807]]',
    "XPENDING s g - + 9 c => []",
    'XPENDING s g IDLE 99999999999999 - + 1 => [["1-1","",-1,0]]',
    'XPENDING s g => [2,"1-1","2-1",[]]',
    "XNACK s g SILENT IDS 1 1-1 => 1",
    "XNACK s g FAIL IDS 1 2-1 RETRYCOUNT 7 => 1",
    "XNACK s g FAIL IDS 2 3-1 9-9 FORCE => 1",
    'XPENDING s g - + 9 => [["1-1","",-1,0],["2-1","",-1,7],["3-1","",-1,0]]',
    "XACK s g 3-1 => 1",
    "XNACK s g FATAL FORCE IDS 1 3-1 => 1",
    'XPENDING s g - + 9 => [["1-1","",-1,0],["2-1","",-1,7],["3-1","",-1,9223372036854775807]]',
    'XAUTOCLAIM s g d 99999999999999 0 COUNT 1 JUSTID => ["2-1",["1-1"],[]]',
    'XCLAIM s g d 99999999999999 2-1 => [["2-1",["f","v"]]]',
    "XDEL s 2-1 => 1",
    'XCLAIM s g d 0 2-1 3-1 => [["3-1",["f","v"]]]',
    "XPENDING s g 3 3 9 c => []",
    "XACK s g 1-1 2-1 3-1 => 2",
  ],
  "the options of XNACK": [
    'XADD s 1-1 f v => "1-1"',
    'XGROUP CREATE s g 0 => "OK"',
    'SET t x => "OK"',
    `XNACK s g FAIL IDS 1 => "(error) ERR wrong number of arguments for 'xnack' command"`,
    'XNACK s g FAIL FORCE RETRYCOUNT 3 => "(error) ERR syntax error, expected IDS keyword"',
    'XNACK s g FAIL IDS 2 1-1 FORCE FORCE FORCE => "(error) ERR Invalid stream ID specified as stream command argument"',
    `XNACK s g FAIL IDS 4 1-1 FORCE FORCE => "(error) ERR number of IDs doesn't match numids"`,
    `XNACK no g FAIL IDS 1 x => "(error) NOGROUP No such key 'no' or consumer group 'g'"`,
    `XNACK s no foo IDS 2 1-1 => "(error) NOGROUP No such key 's' or consumer group 'no'"`,
    'XNACK s g foo IDS 1 1-1 => "(error) ERR mode must be SILENT, FAIL, or FATAL"',
    `XNACK s g FAIL IDS 1 1-1 foo => "(error) ERR Unrecognized XNACK option 'foo'"`,
    "XNACK s g FAIL IDS 1 1-1 IDS 1 1-1 => 0",
    'XNACK s g FAIL IDS x 1-1 => "(error) ERR numids must be a positive integer"',
    'XNACK s g FAIL IDS 2147483648 1-1 => "(error) ERR numids must be a positive integer"',
    'XNACK s g FAIL IDS 0 1-1 => "(error) ERR numids must be a positive integer"',
    'XNACK s g FAIL IDS 1 x => "(error) ERR Invalid stream ID specified as stream command argument"',
    `XNACK s g FAIL IDS 1 1-1 RETRYCOUNT => "(error) ERR Unrecognized XNACK option 'RETRYCOUNT'"`,
    'XNACK s g FAIL IDS 1 1-1 RETRYCOUNT -1 => "(error) ERR Invalid RETRYCOUNT value, must be >= 0"',
    'XNACK s g FAIL IDS 1 1-1 RETRYCOUNT x => "(error) ERR value is not an integer or out of range"',
    'XNACK t g FAIL IDS 1 1-1 => "(error) WRONGTYPE Operation against a key holding the wrong kind of value"',
  ],
};

function written(value: PlainValue): string {
  return JSON.stringify(value, asNumber);
}

for (const [name, lines] of Object.entries(FACTS)) {
  const title = `streams since Redis 8: ${name}`;
  const facts = lines.map((line): Fact => {
    const [command, reply] = line.split(" => ");
    return [command, written(JSON.parse(reply))];
  });
  Deno.test(title, async () => {
    const server = await TypeServer.start();
    for (const [command, reply] of facts) {
      assert.equal(written(await server.ask(command)), reply, command);
    }
  });
  checkServer(
    "redis",
    title,
    facts,
    ({ value }) => written(said(toPlain(value))),
  );
}
