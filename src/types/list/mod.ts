/** Lists. */

import {
  ENCODING_LISTPACK,
  ENCODING_PAGED,
  ENCODING_QUICKLIST,
  TYPE_LIST,
} from "../../core/mod.ts";
import type { DataType } from "../data_type.ts";
import { LIST_COMMANDS } from "./command_list.ts";
import { listFigures } from "./debug_object.ts";
import { followListOptions, LIST_OPTIONS } from "./options.ts";

export const LIST: DataType = {
  tag: TYPE_LIST,
  name: "list",
  nouns: ["list", "lists"],
  encodings: {
    [ENCODING_LISTPACK]: "listpack",
    [ENCODING_QUICKLIST]: "quicklist",
    [ENCODING_PAGED]: "quicklist",
  },
  eventClass: "list",
  isReplicatedAsText: false,
  commands: LIST_COMMANDS,
  groups: { list: "Lists" },
  aclCategories: ["list"],
  options: LIST_OPTIONS,
  followOptions: followListOptions,
  sortSource: "ordered",
  savedBytes: ({ x }, entry) => x.listSavedBytes(entry),
  debugFields: listFigures,
};
