/** What scripts have since Redis 8. */

import { checkFacts } from "./reply_facts.ts";

checkFacts(
  "cjson knows an array that is empty, if told to",
  [
    [`EVAL "return cjson.encode(cjson.decode('[]'))" 0`, "{}"],
    [
      `EVAL "cjson.decode_array_with_array_mt(true) return cjson.encode(cjson.decode('{\\"item\\":[]}'))" 0`,
      `{"item":[]}`,
    ],
    [
      `EVAL "local t = cjson.decode('[1,2]') t[1] = nil t[2] = nil return cjson.encode(t)" 0`,
      "[]",
    ],
    [
      `EVAL "local t = cjson.decode('[1]') t.a = 5 t[1] = nil return cjson.encode(t)" 0`,
      "[]",
    ],
    [
      `EVAL "local t = cjson.decode('[1]') t[30] = 5 return cjson.encode(t)" 0`,
      "[1]",
    ],
    [
      `EVAL "return cjson.decode_array_with_array_mt(false)" 0`,
      "$-1",
    ],
    [`EVAL "return cjson.encode(cjson.decode('[]'))" 0`, "{}"],
  ],
  ["redis"],
);
