/** The `FT.*` commands. */

import type { CommandOwner } from "../../framework/entries.ts";
import type { CommandSpec } from "../../framework/spec.ts";
import { SEARCH_MODULE } from "../../types/suggestions/search_module.ts";
import { DEFINING_COMMANDS } from "./defining/mod.ts";
import { QUERYING_COMMANDS } from "./querying/mod.ts";
import { ftExplain, ftExplaincli } from "./text/explain.ts";
import { ftShardSpellcheck, ftSpellcheck } from "./text/spell_check.ts";

const COMMANDS: readonly CommandSpec[] = [
  ...DEFINING_COMMANDS,
  ...QUERYING_COMMANDS,
  ...[ftExplain, ftExplaincli, ftSpellcheck, ftShardSpellcheck],
];

/** The commands have the group `search`, and get the ACL category of that name. */
export const SEARCH_COMMANDS: CommandOwner<CommandSpec> = {
  commands: COMMANDS,
  groups: { search: "Search" },
  aclCategories: ["search"],
  module: SEARCH_MODULE,
  oldestServer: undefined,
  expiringElements: undefined,
  isReplicatedAsText: false,
};
