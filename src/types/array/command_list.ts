/** The commands on arrays. */

import type { CommandSpec } from "../../framework/spec.ts";
import { ardel, ardelrange } from "./commands/delete.ts";
import {
  arget,
  argetrange,
  arlastitems,
  armget,
  arscan,
} from "./commands/get.ts";
import { argrep } from "./commands/grep.ts";
import { arcount, arinfo, arlen } from "./commands/info.ts";
import { arinsert, arnext, arring, arseek } from "./commands/insert.ts";
import { arop } from "./commands/op.ts";
import { armset, arset } from "./commands/set.ts";

export const ARRAY_COMMANDS: readonly CommandSpec[] = [
  arcount,
  ardel,
  ardelrange,
  arget,
  argetrange,
  argrep,
  arinfo,
  arinsert,
  arlastitems,
  arlen,
  armget,
  armset,
  arnext,
  arop,
  arring,
  arscan,
  arseek,
  arset,
];
