/** Suggestion dictionaries: scored strings that complete a prefix. */

import { TYPE_SUGGESTIONS } from "../../core/mod.ts";
import { copyAndSendValue } from "../_copy.ts";
import { SEARCH_MODULE } from "./search_module.ts";
import type { DataType } from "../data_type.ts";
import {
  ftSugadd,
  ftSugdel,
  ftSugget,
  ftSuglen,
} from "./commands/suggestions.ts";

export const SUGGESTIONS: DataType = {
  tag: TYPE_SUGGESTIONS,
  name: "trietype0",
  nouns: ["suggestion dictionary", "suggestion dictionaries"],
  encodings: "raw",
  eventClass: "module",
  module: SEARCH_MODULE,
  oldestServer: {
    form: "redis-8.8",
    release: "Redis 8.0",
    infoField: "suggestion_dictionaries",
    count: (x) => x.suggestionsTotal(),
  },
  isReplicatedAsText: false,
  commands: [ftSugadd, ftSugdel, ftSugget, ftSuglen],
  groups: { suggestion: "Suggestions" },
  aclCategories: ["search"],
  options: [],
  copy: copyAndSendValue,
};
