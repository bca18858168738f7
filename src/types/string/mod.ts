/** Strings, which also hold bitmaps and HyperLogLogs. */

import {
  ENCODING_EMBSTR,
  ENCODING_INT,
  ENCODING_RAW,
  TYPE_STRING,
} from "../../core/mod.ts";
import type { DataType } from "../data_type.ts";
import { STRING_COMMANDS } from "./command_list.ts";
import { stringSavedBytes } from "../_saved_bytes.ts";
import { STRING_OPTIONS } from "./options.ts";

export const STRING: DataType = {
  tag: TYPE_STRING,
  name: "string",
  nouns: ["string", "strings"],
  encodings: {
    [ENCODING_RAW]: "raw",
    [ENCODING_INT]: "int",
    [ENCODING_EMBSTR]: "embstr",
  },
  eventClass: "string",
  module: undefined,
  oldestServer: undefined,
  isInEveryAikv: true,
  expiringElements: undefined,
  isReplicatedAsText: false,
  commands: STRING_COMMANDS,
  groups: { string: "Strings", bitmap: "Bitmaps", hyperloglog: "HyperLogLog" },
  aclCategories: ["string", "bitmap", "hyperloglog"],
  options: STRING_OPTIONS,
  followOptions: undefined,
  compileField: undefined,
  sortSource: undefined,
  copy: undefined,
  emitNewerState: undefined,
  savedBytes: (call, entry) => {
    const ptr = call.x.stringView(entry);
    return stringSavedBytes(call, ptr, call.x.stringViewLength() >>> 0);
  },
  debugFields: undefined,
  digestBytes: undefined,
};
