/** The commands on streams. */

import type { CommandSpec } from "../../framework/spec.ts";
import { xadd, xtrim } from "./commands/add.ts";
import { xautoclaim, xclaim } from "./commands/claim.ts";
import { xackdel, xdelex } from "./commands/delete.ts";
import { xdel, xsetid } from "./commands/edit.ts";
import { xgroup } from "./commands/group.ts";
import { xinfo } from "./commands/info.ts";
import { xnack } from "./commands/nack.ts";
import { xack, xpending } from "./commands/pending.ts";
import { xcfgset, xidmprecord } from "./commands/producers.ts";
import { xlen, xrange, xrevrange } from "./commands/range.ts";
import { xread, xreadgroup } from "./commands/read.ts";

export const STREAM_COMMANDS: readonly CommandSpec[] = [
  xack,
  xackdel,
  xadd,
  xautoclaim,
  xcfgset,
  xclaim,
  xdel,
  xdelex,
  xgroup,
  xidmprecord,
  xinfo,
  xlen,
  xnack,
  xpending,
  xrange,
  xread,
  xreadgroup,
  xrevrange,
  xsetid,
  xtrim,
];
