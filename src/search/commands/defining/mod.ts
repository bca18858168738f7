/** The commands that define and inspect indexes. */

import type { CommandSpec } from "../../../framework/spec.ts";
import {
  ftAliasadd,
  ftAliasdel,
  ftAliaslist,
  ftAliasupdate,
} from "./aliases.ts";
import { ftConfig } from "./config.ts";
import { ftAlter, ftCreate, ftDrop, ftDropindex } from "./indexes.ts";
import { ftDump, ftInfo, ftInspect, ftList, ftTagvals } from "./inspect.ts";
import { REPLICATED_COMMANDS } from "./replicated.ts";
import {
  ftDictadd,
  ftDictdel,
  ftDictdump,
  ftSyndump,
  ftSynupdate,
} from "./words.ts";

export const DEFINING_COMMANDS: readonly CommandSpec[] = [
  ...[ftCreate, ftAlter, ftDropindex, ftDrop],
  ...[ftAliasadd, ftAliasupdate, ftAliasdel, ftAliaslist],
  ...[ftSynupdate, ftSyndump, ftDictadd, ftDictdel, ftDictdump],
  ...[ftList, ftDump, ftInfo, ftTagvals, ftInspect, ftConfig],
  ...REPLICATED_COMMANDS,
];
