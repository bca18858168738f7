/** Scripts that compiled code once ran in another way than the interpreter, or not at all. */

import { strict as assert } from "node:assert";
import { CompiledPrograms } from "../../../differential/_compiled_programs.ts";

/** Compiled, a program gives the same as in the interpreter, or is left to it. */
function check(...programs: readonly string[]): void {
  const both = new CompiledPrograms();
  for (const program of programs) {
    const compiled = both.run(program);
    if (compiled === undefined) continue;
    assert.equal(compiled, both.interpreter.run(program), program);
  }
}

Deno.test("functions that the interpreter's library puts into tables can be called", () => {
  check(
    "local t = {} table.insert(t, 1, function() return 5 end) return t[1]()",
    "local t = {} table.insert(t, 1, string.upper) return t[1]('a')",
    "local t = {} rawset(t, 'f', function() return 5 end) return t.f()",
    "local f = function() end return rawequal(f, f)",
    "return table.foreach({1}, function() return function() return 7 end end)()",
  );
});

Deno.test("parts of the library that are left to the interpreter have no other names", () => {
  check(
    "for key, value in _G.pairs({ 1 }) do return key end",
    "local f = _G.loadstring('return 5') return f()",
    "return _G.cjson.new().encode({ 1 })",
    "local f = coroutine.wrap(function() coroutine.yield(1) end) return f()",
    "return coroutine.running()",
  );
});

Deno.test("the step of a loop is not taken for a field", () => {
  const names = Array.from({ length: 12 }, (_, index) => `n${index}`);
  check(
    `local t = {} ${names.map((name) => `t.${name} = 1`).join(" ")}
    local seen = ''
    for i = 1, 5, 2 do
      ${names.map((name) => `seen = seen .. (t.${name} or '-')`).join(" ")}
    end
    return seen`,
  );
});

Deno.test("operands that change before Lua reads them are left to the interpreter", () => {
  const change = "local x = 1 local function f() x = 2 return 3 end ";
  check(
    `${change} return (x) + f()`,
    `${change} return ((x)) == f() - 2`,
    `${change} local t = {} t[(x)] = f() return t`,
    `${change} local t = {} t[x], t[9] = f(), 1 return t`,
    "local t = {} local u = t local function f() t = {} end t[1], t[2] = 1, f() return u",
  );
});

Deno.test("cjson.null is no argument that is left out", () => {
  check(
    "return unpack({ 1, 2 }, cjson.null)",
    "return unpack({ 1, 2 }, 1, cjson.null)",
  );
});

Deno.test("a script that is too deep for V8's parser is left to the interpreter", () => {
  const clauses = Array.from(
    { length: 20_000 },
    (_, index) => `elseif x == ${index} then return ${index}`,
  );
  check(`local x = -5 if x == 1 then return 1 ${clauses.join(" ")} end`);
});

Deno.test("a script that begins again changes the settings of cjson once", () => {
  const both = new CompiledPrograms();
  const { interpreter } = both;
  const script = `local depth = cjson.encode_max_depth()
    cjson.encode_max_depth(depth + 1) return tostring(0 / 0)`;
  both.run(script) ?? interpreter.run(script);
  assert.equal(
    interpreter.run("return cjson.encode_max_depth()"),
    "true 1001",
  );
});

Deno.test("a script that takes long in functions of the library is asked whether it may go on", () => {
  const both = new CompiledPrograms();
  const list = "local t = {} for i = 1, 1000 do t[i] = i end ";
  for (
    const program of [
      "local function f(n) if n > 0 then pcall(f, n - 1) pcall(f, n - 1) end end return f(20)",
      `${list} local function f() end for i = 1, 1000 do table.foreach(t, f) end`,
      `${list} for i = 1, 1000 do table.sort(t) end`,
      `${list} for i = 1, 1000 do t[i] = 'a' .. i end for i = 1, 100 do table.sort(t) end`,
      `${list} for i = 1, 10000 do unpack(t) end`,
      `${list} local function f(...) for i = 1, 40000 do select(2, ...) end end f(unpack(t, 1, 99))`,
      `${list} for i = 1, 999 do t[i] = nil end for i = 1, 2000 do for k in pairs(t) do break end end`,
      `${list} t = {} for i = 1, 1000 do t['k' .. i] = i end for i = 1, 200000 do t['x' .. i] = 1 for k in pairs(t) do break end end`,
      `${list} for i = 2, 1000 do t[i] = nil end t[1000] = 1 t[1000] = nil for i = 1, 20000 do cjson.encode(t) end`,
    ]
  ) assert.equal(both.run(program), undefined, program);
});
