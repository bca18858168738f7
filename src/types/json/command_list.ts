/** The commands on JSON documents. */

import type { CommandSpec } from "../../framework/spec.ts";
import {
  jsonArrappend,
  jsonArrinsert,
  jsonArrpop,
  jsonArrtrim,
} from "./commands/array.ts";
import { jsonDebug, jsonResp } from "./commands/debug.ts";
import { jsonClear, jsonDel, jsonForget } from "./commands/del.ts";
import { jsonGet, jsonMget } from "./commands/get.ts";
import {
  jsonArrindex,
  jsonArrlen,
  jsonObjkeys,
  jsonObjlen,
} from "./commands/inspect.ts";
import {
  jsonNumincrby,
  jsonNummultby,
  jsonNumpowby,
} from "./commands/number.ts";
import {
  jsonStrappend,
  jsonStrlen,
  jsonToggle,
  jsonType,
} from "./commands/scalar.ts";
import { jsonMerge, jsonMset, jsonSet } from "./commands/set.ts";

export const JSON_COMMANDS: readonly CommandSpec[] = [
  jsonArrappend,
  jsonArrindex,
  jsonArrinsert,
  jsonArrlen,
  jsonArrpop,
  jsonArrtrim,
  jsonClear,
  jsonDebug,
  jsonDel,
  jsonForget,
  jsonGet,
  jsonMerge,
  jsonMget,
  jsonMset,
  jsonNumincrby,
  jsonNummultby,
  jsonNumpowby,
  jsonObjkeys,
  jsonObjlen,
  jsonResp,
  jsonSet,
  jsonStrappend,
  jsonStrlen,
  jsonToggle,
  jsonType,
];
