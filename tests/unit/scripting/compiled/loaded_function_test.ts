/** Functions of libraries: which of them are compiled, and that no library notices it. */

import { strict as assert } from "node:assert";
import {
  bytesFromLatin1,
  type LuaClosure,
  Table,
} from "../../../../src/scripting/lua/mod.ts";
import { CompiledPrograms } from "../../../differential/_compiled_programs.ts";

/** Ends a compiled run, of which nothing may be left then. */
const BAIL = "local nan = tostring(0 / 0)";

/**
 * Runs each function that the code of a library returns some times, and compares what it
 * gives with what it gives interpreted. Returns how each has run in the end.
 */
function run(text: string): string {
  const both = new CompiledPrograms();
  const { interpreter } = both;
  const code = bytesFromLatin1(text);
  const plain = interpreter.load(code);
  const functions = interpreter.load(code);
  const ways = functions.map(() => "");
  for (let turn = 0; turn < 3; turn++) {
    for (const [index, closure] of functions.entries()) {
      const given = [new Table(), new Table()] as const;
      const compiled = both.run({ closure, code }, ...given);
      const call = (each: LuaClosure) => interpreter.call(each, ...given);
      const result = compiled ?? call(closure);
      assert.equal(result, call(plain[index]), `${index} of ${text}`);
      ways[index] = compiled === undefined ? "interpreted" : "compiled";
    }
  }
  return ways.join(" ");
}

const LIBRARIES: Readonly<Record<string, readonly [string, string]>> = {
  "constants": [
    "local a, b, c, d = 1, 'x', true return function() return a, b, c, d end",
    "compiled",
  ],
  "what the library's own code has assigned": [
    `local a, f = 1 a = 2 if a == 2 then a = 3 end function f() return a end
    return function() return f() end`,
    "compiled",
  ],
  "functions that call each other, and themselves": [
    `local odd
    local function even(n) return n == 0 or odd(n - 1) end
    odd = function(n) return n ~= 0 and even(n - 1) end
    local function fact(n) return n < 2 and 1 or n * fact(n - 1) end
    return function() return even(7), fact(5) end, odd, fact`,
    "compiled interpreted interpreted",
  ],
  "a function under two names": [
    "local function f() return 1 end local g = f return function() return f == g, f() + g() end",
    "compiled",
  ],
  "a counter that two functions share": [
    `local n = 0
    return function() n = n + 1 ${BAIL} return n end, function() return n end`,
    "interpreted interpreted",
  ],
  "a counter in a function that another calls": [
    `local n = 0 local function count() n = n + 1 return n end
    return function() local c = count() ${BAIL} return c end, function() return 1 end`,
    "interpreted compiled",
  ],
  "a counter that a function inside changes": [
    `local n = 0
    return function() local function count() n = n + 1 end count() ${BAIL} return n end`,
    "interpreted",
  ],
  "names that hide others": [
    `local n, f = 0, function(n) n = n + 1 return n end
    return function() local n = 5 n = n + 1 return n, f(n) end, function() return n end`,
    "compiled compiled",
  ],
  "closures made in a loop": [
    `local made = {}
    for i = 1, 3 do made[i] = function() return i end end
    return made[1], made[2], made[3]`,
    "compiled compiled compiled",
  ],
  "closures made in a loop, of which one calls another": [
    `local made = {}
    for i = 1, 2 do
      local before = made[i - 1]
      made[i] = function() return i, before and before() end
    end
    return made[1], made[2]`,
    "compiled interpreted",
  ],
  "closures of a function, each with its counter": [
    `local function new(n) return function() n = n + 1 ${BAIL} return n end end
    return new(1), new(10)`,
    "interpreted interpreted",
  ],
  "closures of a function, each with its constant": [
    `local function new(n) return function() return n end end
    local a, b = new(1), new('x')
    return a, b, function() return a(), b() end`,
    "compiled compiled interpreted",
  ],
  "a table of constants": [
    `local t = { 5, 6, x = 1, y = { z = 'z' } }
    return function()
      local s = 0 for i, v in ipairs(t) do s = s + i * v end
      for k, v in pairs(t.y) do s = s .. k .. v end
      return s, #t, t.x, t.y.z, t.none, t['x'], t[#t]
    end`,
    "compiled",
  ],
  "a table that another function writes": [
    `local t = { n = 0 }
    return function() return t.n end, function() t.n = t.n + 1 ${BAIL} return t.n end`,
    "compiled interpreted",
  ],
  "a table under another name": [
    `local t = { n = 0 }
    return function() local u = t u.n = u.n + 1 ${BAIL} return u.n end`,
    "interpreted",
  ],
  "a table within another": [
    `local t = { list = {} }
    return function() local l = t.list l[#l + 1] = 1 ${BAIL} return #l end,
      function() table.insert(t.list, 1) ${BAIL} return #t.list end,
      function() t.list[1] = (t.list[1] or 0) + 1 ${BAIL} return t.list[1] end,
      function() for k, v in pairs(t) do v[#v + 1] = 1 end ${BAIL} return #t.list end`,
    "interpreted interpreted interpreted interpreted",
  ],
  "tables within a list": [
    `local t = { {} }
    return function() for _, l in ipairs(t) do l[#l + 1] = 1 end ${BAIL} return #t[1] end`,
    "interpreted",
  ],
  "a table that is a key": [
    `local t = { [{}] = 1 }
    return function() for l in pairs(t) do l[#l + 1] = 1 ${BAIL} return #l end end`,
    "interpreted",
  ],
  "tables that are given away": [
    `local t = {}
    return function() return t end, function() return { t } end,
      function() table.insert(t, 1) ${BAIL} return #t end,
      function() rawset(t, 1, (t[1] or 0) + 1) ${BAIL} return t[1] end`,
    "interpreted interpreted interpreted interpreted",
  ],
  "a table with methods": [
    `local t = { n = 0 } function t:add() self.n = self.n + 1 return self.n end
    return function() local n = t:add() ${BAIL} return n end`,
    "interpreted",
  ],
  "functions in a table": [
    `local t = { sub = {} }
    function t.add(a, b) return a + b, 1 end
    function t.sub.fact(n) return n < 2 and 1 or n * t.sub.fact(n - 1) end
    function t.all() return t.add(t.sub.fact(5), (t.add(2, 3))) end
    return t.all, function() return t['add'](1, 2) end, function() return t.none(1) end,
      function() local f = t.add return f(1, 2) end`,
    "compiled compiled interpreted interpreted",
  ],
  "functions in a table that others replace": [
    `local t, n = {}, 0
    function t.get() return 1 end
    function t.count() n = n + 1 return n end
    return function() return t.get() end, function() t.get = function() return 2 end end,
      function() t.get = t.count end, function() local c = t.count() ${BAIL} return c end`,
    "interpreted interpreted interpreted interpreted",
  ],
  "functions that a call has made": [
    `local t = {}
    return function() local n = 0 t.f = function() n = n + 1 return n end t.g = function() return 5 end end,
      function() local n = t.f() ${BAIL} return n end, function() return t.g() end`,
    "interpreted interpreted compiled",
  ],
  "a table with a metatable": [
    `local n = 0
    local t = setmetatable({}, { __index = function() n = n + 1 return n end })
    return function() local n = t.x ${BAIL} return n end`,
    "interpreted",
  ],
  "a table whose metamethod is a function of the interpreter's library": [
    `local t = setmetatable({ x = 1, 2 }, { __index = rawequal })
    return function() return t.x, t[1] end, function() return t.y end, function() return t[2] end`,
    "compiled interpreted interpreted",
  ],
  "metatables of the call, and of the library": [
    `local meta = { __index = { x = 1 } }
    local function new(x) return setmetatable({}, { __index = function() return x end }) end
    return function() return new(5).x end, function() return setmetatable({}, meta).x end`,
    "compiled interpreted",
  ],
  "extra arguments": [
    "return function(...) return select('#', ...) end, function(...) return arg.n end",
    "compiled compiled",
  ],
  "global variables": [
    `return function() return _G.type(1) end, function() return KEYS end,
      function() local keys = KEYS return #keys end, function() return #ARGV end,
      function() return ARGV[1] end, function() return type(1) end`,
    "interpreted interpreted interpreted interpreted interpreted compiled",
  ],
  "a variable of the library's function": [
    "local t = type return function() return t(1) end",
    "interpreted",
  ],
  "a function of another chunk": [
    `local f = loadstring('local n = 0 return function() return n end', '@user_function')()
    return f, function() return f() end`,
    "interpreted interpreted",
  ],
  "numbers that are odd": [
    `local zero, nan, huge = -1 * 0, 0 / 0, 1 / 0
    return function() return 1 / zero end, function() return nan end, function() return huge end`,
    "compiled interpreted compiled",
  ],
};

for (const [name, [text, ways]] of Object.entries(LIBRARIES)) {
  Deno.test(`functions of a library: ${name}`, () => {
    assert.equal(run(text), ways);
  });
}
