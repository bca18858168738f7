/** The commands on sets. */

import type { CommandSpec } from "../../framework/spec.ts";
import { saddex } from "./commands/addex.ts";
import {
  sdiff,
  sdiffstore,
  sinter,
  sinterstore,
  sunion,
  sunionstore,
} from "./commands/algebra.ts";
import { sdiffcard, sintercard, sunioncard } from "./commands/card.ts";
import {
  sexpire,
  sexpireat,
  sexpiretime,
  spersist,
  spexpire,
  spexpireat,
  spexpiretime,
  spttl,
  sttl,
} from "./commands/expire.ts";
import {
  sadd,
  scard,
  sismember,
  smembers,
  smismember,
  smove,
  srem,
} from "./commands/members.ts";
import { spop, srandmember } from "./commands/random.ts";
import { sscan } from "./commands/scan.ts";

export const SET_COMMANDS: readonly CommandSpec[] = [
  sadd,
  saddex,
  scard,
  sdiff,
  sdiffcard,
  sdiffstore,
  sexpire,
  sexpireat,
  sexpiretime,
  sinter,
  sintercard,
  sinterstore,
  sismember,
  smembers,
  smismember,
  smove,
  spersist,
  spexpire,
  spexpireat,
  spexpiretime,
  spop,
  spttl,
  srandmember,
  srem,
  sscan,
  sttl,
  sunion,
  sunioncard,
  sunionstore,
];
