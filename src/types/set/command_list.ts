/** The commands on sets. */

import type { CommandSpec } from "../../framework/spec.ts";
import { expireCommands } from "../hash/commands/expire.ts";
import { ttlCommands } from "../hash/commands/ttl.ts";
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
import { MEMBERS } from "./members_kind.ts";

export const SET_COMMANDS: readonly CommandSpec[] = [
  sadd,
  saddex,
  scard,
  sdiff,
  sdiffcard,
  sdiffstore,
  sinter,
  sintercard,
  sinterstore,
  sismember,
  smembers,
  smismember,
  smove,
  spop,
  srandmember,
  srem,
  sscan,
  sunion,
  sunioncard,
  sunionstore,
  ...expireCommands(MEMBERS),
  ...ttlCommands(MEMBERS),
];
