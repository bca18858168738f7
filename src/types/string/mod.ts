/** Strings, which also hold bitmaps and HyperLogLogs. */

import {
  ENCODING_EMBSTR,
  ENCODING_INT,
  ENCODING_PAGED,
  ENCODING_RAW,
  TYPE_STRING,
} from "../../core/mod.ts";
import type { DataType } from "../data_type.ts";
import { STRING_COMMANDS } from "./command_list.ts";
import { INTEGER_BYTES_MAX } from "./commands/_values.ts";
import { lengthSavedBytes, stringSavedBytes } from "../_saved_bytes.ts";
import { followStringOptions, STRING_OPTIONS } from "./options.ts";

export const STRING: DataType = {
  tag: TYPE_STRING,
  name: "string",
  nouns: ["string", "strings"],
  encodings: {
    [ENCODING_RAW]: "raw",
    [ENCODING_INT]: "int",
    [ENCODING_EMBSTR]: "embstr",
    [ENCODING_PAGED]: "raw",
  },
  eventClass: "string",
  isReplicatedAsText: false,
  commands: STRING_COMMANDS,
  groups: { string: "Strings", bitmap: "Bitmaps", hyperloglog: "HyperLogLog" },
  aclCategories: ["string", "bitmap", "hyperloglog"],
  options: STRING_OPTIONS,
  followOptions: followStringOptions,
  savedBytes: (call, entry) => {
    const length = call.x.stringLength(entry) >>> 0;
    if (length > INTEGER_BYTES_MAX) return lengthSavedBytes(length) + length;
    return stringSavedBytes(call, call.x.stringView(entry), length);
  },
};
