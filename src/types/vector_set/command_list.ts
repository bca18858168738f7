/** The commands on vector sets. */

import type { CommandSpec } from "../../framework/spec.ts";
import { vadd } from "./commands/add.ts";
import { vgetattr, vsetattr } from "./commands/attributes.ts";
import { vismember, vrandmember, vrange, vrem } from "./commands/elements.ts";
import { vcard, vdim, vemb, vinfo, vlinks } from "./commands/info.ts";
import { vsim } from "./commands/search.ts";

export const VECTOR_SET_COMMANDS: readonly CommandSpec[] = [
  vadd,
  vcard,
  vdim,
  vemb,
  vgetattr,
  vinfo,
  vismember,
  vlinks,
  vrandmember,
  vrange,
  vrem,
  vsetattr,
  vsim,
];
