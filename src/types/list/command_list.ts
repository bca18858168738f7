/** The commands on lists. */

import type { CommandSpec } from "../../framework/spec.ts";
import { blmpop, blpop, brpop } from "./commands/block.ts";
import { linsert, lrem, lset } from "./commands/edit.ts";
import { blmove, brpoplpush, lmove, rpoplpush } from "./commands/move.ts";
import { blmovem, lmovem } from "./commands/move_many.ts";
import { lmpop, lpop, rpop } from "./commands/pop.ts";
import { lpos } from "./commands/position.ts";
import { lpush, lpushx, rpush, rpushx } from "./commands/push.ts";
import { lindex, llen, lrange, ltrim } from "./commands/range.ts";

export const LIST_COMMANDS: readonly CommandSpec[] = [
  blmove,
  blmovem,
  blmpop,
  blpop,
  brpop,
  brpoplpush,
  lindex,
  linsert,
  llen,
  lmove,
  lmovem,
  lmpop,
  lpop,
  lpos,
  lpush,
  lpushx,
  lrange,
  lrem,
  lset,
  ltrim,
  rpop,
  rpoplpush,
  rpush,
  rpushx,
];
