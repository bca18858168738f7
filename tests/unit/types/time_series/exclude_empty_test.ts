/** EXCLUDEEMPTY of TS.MRANGE and TS.MREVRANGE. */

import { checkFacts } from "../../commands/reply_facts.ts";

const ONLY_A = "*1 *3 a *0 *1 *2 :10 +1";

checkFacts(
  "EXCLUDEEMPTY leaves out the series without samples in the range",
  [
    ["TS.ADD a 10 1 LABELS s 1", ":10"],
    ["TS.ADD b 90 2 LABELS s 1", ":90"],
    ["TS.MRANGE - 50 FILTER s=1", "*2 *3 a *0 *1 *2 :10 +1 *3 b *0 *0"],
    ["TS.MRANGE - 50 EXCLUDEEMPTY FILTER s=1", ONLY_A],
    ["TS.MREVRANGE - + FILTER_BY_VALUE 0 1 FILTER s=1 EXCLUDEEMPTY", ONLY_A],
    ["TS.MRANGE - 15 AGGREGATION sum 10 EMPTY EXCLUDEEMPTY FILTER s=1", ONLY_A],
    [
      "TS.MRANGE - + EXCLUDEEMPTY FILTER s=1 GROUPBY s REDUCE max",
      "-ERR TSDB: EXCLUDEEMPTY is not allowed with GROUPBY",
    ],
  ],
  [],
);
