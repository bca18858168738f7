/** The interpreter passed the pivot's own cell to the comparison, whose tail call overwrote it. */

import { checkFacts } from "../unit/commands/reply_facts.ts";

checkFacts(
  "table.sort sorts by a comparison that ends in a tail call",
  [[
    `EVAL "local t={3,8,1,7,4,5,2,6} local function lt(a,b) return a<b end table.sort(t,function(a,b) return lt(b,a) end) return t" 0`,
    "*8 :8 :7 :6 :5 :4 :3 :2 :1",
  ]],
  ["redis"],
);
