/** `{pcall(f)}` left the registers above its results deleted, and their next use threw a TypeError. */

import assert from "node:assert/strict";
import { CompiledPrograms } from "../differential/_compiled_programs.ts";

Deno.test("a function can use all its registers after a table of a call's results", () => {
  for (
    const call of [
      "pcall(math.max, 1, 2, 3)",
      "pcall(string.find, 'a', '%', 1)",
      "xpcall(error, type)",
      "coroutine.resume(coroutine.create(function() return 1 end), 1, 2, 3)",
    ]
  ) {
    const program = `local t = {${call}} return math.min(#t, 3, 4, 5, 6, 7, 8)`;
    assert.equal(new CompiledPrograms().runBoth(program), "true 2", call);
  }
});
