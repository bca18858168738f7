/** What XINFO says of how far groups have read, where entries of the stream are gone. */

import { checkFacts, type Fact } from "../../commands/reply_facts.ts";

/** XINFO GROUPS of the one group there is. */
function info(
  consumers: number,
  pending: number,
  lastId: string,
  read: string,
  lag: string,
): Fact {
  const counts = `consumers :${consumers} pending :${pending}`;
  const progress =
    `last-delivered-id ${lastId} entries-read ${read} lag ${lag}`;
  return ["XINFO GROUPS x", `*1 *12 name g ${counts} ${progress}`];
}

const UNKNOWN = "$-1";

checkFacts(
  "lag is unknown while an entry behind the group's last is gone",
  [
    ["XGROUP CREATE x g $ MKSTREAM", "+OK"],
    ["XADD x 1-0 f v", "1-0"],
    ["XREADGROUP GROUP g c STREAMS x >", "*1 *2 x *1 *2 1-0 *2 f v"],
    ["XADD x 2-0 f v", "2-0"],
    ["XADD x 3-0 f v", "3-0"],
    ["XDEL x 2-0", ":1"],
    info(1, 1, "1-0", ":1", UNKNOWN),
    // Nothing but what the group has not read is left.
    ["XDEL x 1-0", ":1"],
    info(1, 1, "1-0", ":1", ":1"),
    ["XREADGROUP GROUP g c STREAMS x >", "*1 *2 x *1 *2 3-0 *2 f v"],
    info(1, 2, "3-0", ":3", ":0"),
  ],
  ["redis"],
);

checkFacts(
  "lag is what is left of a stream that was trimmed behind the group",
  [
    ["XGROUP CREATE x g $ MKSTREAM", "+OK"],
    ["XADD x 1-0 f v", "1-0"],
    ["XADD x 2-0 f v", "2-0"],
    ["XADD x 3-0 f v", "3-0"],
    ["XADD x 4-0 f v", "4-0"],
    ["XREADGROUP GROUP g c COUNT 1 STREAMS x >", "*1 *2 x *1 *2 1-0 *2 f v"],
    ["XTRIM x MAXLEN 2", ":2"],
    info(1, 1, "1-0", ":1", ":2"),
    ["XTRIM x MAXLEN 0", ":2"],
    info(1, 1, "1-0", ":1", ":0"),
    ["XADD x 5-0 f v", "5-0"],
    info(1, 1, "1-0", ":1", ":1"),
  ],
  ["redis"],
);

checkFacts(
  "a group has read no more entries than there were",
  [
    ["XADD x 1-0 f v", "1-0"],
    ["XGROUP CREATE x g $ ENTRIESREAD 9999", "+OK"],
    info(0, 0, "1-0", ":1", ":0"),
    ["XADD x 2-0 f v", "2-0"],
    ["XGROUP SETID x g $ ENTRIESREAD 9999", "+OK"],
    info(0, 0, "2-0", ":2", ":0"),
    ["XGROUP SETID x g 0 ENTRIESREAD -1", "+OK"],
    info(0, 0, "0-0", UNKNOWN, ":2"),
    ["XADD x 3-0 f v", "3-0"],
    ["XDEL x 2-0", ":1"],
    ["XGROUP SETID x g 1-0", "+OK"],
    info(0, 0, "1-0", UNKNOWN, UNKNOWN),
    ["XREADGROUP GROUP g c STREAMS x >", "*1 *2 x *1 *2 3-0 *2 f v"],
    info(1, 1, "3-0", ":3", ":0"),
  ],
  ["redis"],
);
