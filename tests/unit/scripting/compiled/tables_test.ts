/** Tables in compiled scripts: what makes them fast must not be seen. */

import { strict as assert } from "node:assert";
import { CompiledPrograms } from "../../../differential/_compiled_programs.ts";

/** Each program ends compiled, and gives the same as in the interpreter. */
function check(...programs: readonly string[]): void {
  const both = new CompiledPrograms();
  for (const program of programs) {
    const compiled = both.run(program);
    assert.ok(compiled !== undefined, program);
    assert.equal(compiled, both.interpreter.run(program), program);
  }
}

Deno.test("records made in the same way go ways of their own", () => {
  check(
    `local made = {}
    for i = 1, 4 do made[i] = { id = i, name = 'n' .. i } end
    made[1].id = nil made[1].other = 5 made[1].id = 6
    made[2].age = 7
    made[3][1] = 8 made[3].age = 9
    return made`,
    `local made = {}
    for i = 1, 3 do
      local r = {} r.a = i if i > 1 then r.b = i end r.c = i
      made[i] = r
    end
    made[2].b = nil made[2].d = 1 made[2].e = 2
    return made`,
    "local t = {} for i = 1, 2 do t[i] = { a = i, b = ({ 5 })[i], c = i } end return t",
    "local t = { a = 1 } t.a = nil t.b = 2 return t, { a = 3 }",
  );
});

Deno.test("there may be more kinds of records than are kept", () => {
  const records = Array.from(
    { length: 5000 },
    (_, index) => `t = { k${index} = ${index}, a = t.a + 1 } t.b = t.a`,
  );
  check(`local t = { a = 0 } ${records.join(" ")} return t`);
});

Deno.test("lists with gaps have the length that they have in Lua", () => {
  check(
    "local t = { 1, 2, 3, 4, 5 } t[3] = nil t[5] = nil return #t, t",
    "local t = {} for i = 9, 1, -1 do t[i] = i end t[10] = 1 return #t, t",
    "local t = { 1, 2, 3, 4 } for i = 4, 1, -1 do t[i] = nil end t[2] = 1 return #t, t",
    "local t = { 1, nil, 3 } t[4] = 4 t[5] = 5 return #t, t",
    "local t = { 1, 2, 3 } t[1.5] = 6 t[0] = 7 return t[1.5], t[0], t",
    "local t = {} for i = 1, 20 do t[i] = i end for k in pairs(t) do t[k] = nil end return #t, t",
  );
});

Deno.test("items are put into lists and taken out", () => {
  check(
    `local t = {}
    for i = 1, 20 do table.insert(t, math.floor(#t / 2) + 1, i) end
    local out = { table.remove(t, 1), table.remove(t, 7), table.remove(t) }
    return t, out, #t`,
    "local t = { 1 } return table.remove(t), #t, table.remove(t), #t, t",
    "local t = { 1, 2, 3, x = 1 } table.insert(t, 2, 9) return table.remove(t, 1), t",
    "return table.concat({ 1, 'b', 2.5 }, '-', 2), table.concat({}), table.concat({ 1, 2 }, ',', 2, 1)",
  );
});

Deno.test("lists are sorted by functions, which may look at them", () => {
  check(
    `local t = {} for i = 1, 100 do t[i] = { i * 37 % 11, i } end
    table.sort(t, function(a, b) return a[1] < b[1] end) return t`,
    `local t, seen = { 5, 3, 8, 1, 9, 2 }, 0
    table.sort(t, function(a, b) seen = seen * 3 % 1000 + t[2] return a > b end)
    return t, seen`,
    "local t = { 3, -1, 0, 2.5, 1e300 } table.sort(t) return t",
    "local t = { 3, -1, 0, 2147483647, -2147483648, 10 } table.sort(t) return t",
    "local t = { 3, -1, 0, 2147483648, 10 } table.sort(t) return t",
  );
});

Deno.test("an order that is none is left to the interpreter", () => {
  const both = new CompiledPrograms();
  for (
    const program of [
      "local t = { 1, 2, 3, 4, 5 } t[0] = 9 table.sort(t, function() return true end) return t",
      "local t = { 3, 2, 1, 5 } table.sort(t, function(a, b) t[#t + 1] = 1 return a < b end) return t",
      "local t = { 3, 'a' } table.sort(t) return t",
    ]
  ) assert.equal(both.run(program), undefined, program);
});

Deno.test("variables that are numbers at first may become something else", () => {
  check(
    "local n = 1 local function f() n = 'a' end f() return n, n == 'a'",
    "local n, m = 1, 2 n, m = m, tostring(n) return n, m",
    "local n = 1 for i = 1, 3 do n = n > 2 and 'x' or n + 1 end return n",
    "local n = 0 for i = 1, 3 do n = n + '2' end return n",
  );
});

Deno.test("a function finds its extra arguments in arg, unless it uses ...", () => {
  check(
    "local function f(a, ...) return arg, #arg end return f(1), f(1, 2, nil, 4), f(1, 2, nil)",
    "local function f(...) return function() return unpack(arg) end end return f(1, 2)()",
    "local function f(...) table.remove(arg, 1) arg = { arg } return arg end return f(1, 2)",
    "local function f(...) return arg, ... end return f(1, 2)",
  );
});

Deno.test("tables are traversed with next", () => {
  check(
    "return next({}), next({ a = 1 }), select('#', next({})), next({ 5, 6 }, 1)",
    `local t, seen = { 1, 2, a = 3, b = 4, c = 5 }, {}
    for k, v in next, t do seen[#seen + 1] = k .. v t[k] = nil end
    return seen, next(t) == nil`,
  );
});
