/** Only the metatable of decoded arrays marked a table as an array, and no metatable of a script's own. */

import { checkFacts } from "../unit/commands/reply_facts.ts";

checkFacts(
  "cjson encodes a table as an array if its metatable says so",
  [
    ["{__is_cjson_array=true}", "[]"],
    ["{__is_cjson_array=false}", "{}"],
    ["setmetatable({}, {__index={__is_cjson_array=1}})", "[]"],
    ["setmetatable({}, {__index=function() return true end})", "[]"],
  ].map((
    [metatable, json],
  ) => [`EVAL "return cjson.encode(setmetatable({}, ${metatable}))" 0`, json]),
  ["redis"],
);
