/** FT.ALIASLIST. */

import { checkFacts } from "../../commands/reply_facts.ts";

checkFacts("FT.ALIASLIST returns the aliases of one index", [
  ["FT.CREATE i SCHEMA t TEXT", "+OK"],
  ["FT.CREATE j SCHEMA t TEXT", "+OK"],
  ["FT.ALIASLIST i", "*0"],
  ["FT.ALIASADD a i", "+OK"],
  ["FT.ALIASADD b i", "+OK"],
  ["FT.ALIASLIST i", "*2 a b"],
  ["FT.ALIASUPDATE a j", "+OK"],
  ["FT.ALIASLIST i", "*1 b"],
  ["FT.ALIASLIST a", "-Unknown index name"],
  ["FT.ALIASLIST none", "-Unknown index name"],
], []);
