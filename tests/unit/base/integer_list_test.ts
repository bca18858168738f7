import { strict as assert } from "node:assert";
import { joinIntegers } from "../../../src/base/integer_list.ts";

Deno.test("integers are joined as by join, however many", () => {
  const values = [0, 9, 10, 16383, 2 ** 31 - 1];
  for (const length of [0, 1, 7, 8, 1489, 1490, 20_000]) {
    const list = Array.from({ length }, (_, at) => values[at % values.length]);
    assert.equal(joinIntegers(list, ";"), list.join(";"));
  }
});
