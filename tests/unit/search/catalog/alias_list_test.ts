/** FT.ALIASLIST. */

import { checkFacts } from "../../commands/reply_facts.ts";

checkFacts(
  "FT.ALIASLIST returns the aliases of one index",
  [
    ["FT.CREATE i SCHEMA t TEXT", "+OK"],
    ["FT.CREATE j SCHEMA t TEXT", "+OK"],
    ["FT.ALIASLIST i", "*0"],
    ["FT.ALIASADD a i", "+OK"],
    ["FT.ALIASADD b i", "+OK"],
    ["FT.ALIASLIST i", "*2 a b"],
    ["FT.ALIASUPDATE a j", "+OK"],
    ["FT.ALIASLIST i", "*1 b"],
    [
      "FT.ALIASLIST a",
      "-SEARCH_INDEX_NOT_FOUND Index not found: a: no such index",
    ],
    [
      "FT.ALIASLIST none",
      "-SEARCH_INDEX_NOT_FOUND Index not found: none: no such index",
    ],
  ],
  [],
);
