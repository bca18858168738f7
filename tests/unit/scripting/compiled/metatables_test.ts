/** Metatables in compiled scripts: what runs compiled, and what is left to the interpreter. */

import { strict as assert } from "node:assert";
import { CompiledPrograms } from "../../../differential/_compiled_programs.ts";

/** Each program ends compiled, and gives the same as in the interpreter. */
function check(...programs: readonly string[]): void {
  const both = new CompiledPrograms();
  for (const program of programs) {
    assert.equal(both.run(program), both.interpreter.run(program), program);
  }
}

function checkInterpreted(...programs: readonly string[]): void {
  const both = new CompiledPrograms();
  for (const program of programs) {
    assert.equal(both.run(program), undefined, program);
  }
}

Deno.test("classes with inheritance run compiled", () => {
  check(
    `local Shape = {} Shape.__index = Shape
    function Shape:describe() return self.kind .. ' ' .. self:area() end
    local Square = setmetatable({ kind = 'square' }, {
      __index = Shape,
      __call = function(class, side)
        local made = setmetatable({}, class)
        made.side = side
        return made
      end,
    })
    Square.__index = Square
    function Square:area() return self.side * self.side end
    local texts = {}
    for side = 1, 3 do texts[side] = Square(side):describe() end
    return texts, Square(4), getmetatable(Square(5)) == Square`,
  );
});

Deno.test("a field that is set in a loop takes __newindex only while it is missing", () => {
  check(
    `local calls = 0
    local counting = { __newindex = function(t, k, v) calls = calls + 1 rawset(t, k, v) end }
    local made = { {}, setmetatable({}, {}), setmetatable({}, counting), {} }
    for round = 1, 3 do
      for _, t in ipairs(made) do t.x = round ~= 2 and round or nil t[1] = round end
    end
    return calls, made`,
  );
});

Deno.test("__call is looked up after the arguments are evaluated", () => {
  check(
    `local meta = {} local t = setmetatable({}, meta)
    local function arm() meta.__call = function(_, v) return v, 2 end return 1 end
    return t(arm())`,
  );
});

Deno.test("ipairs, unpack and the table library take no metamethods", () => {
  const list = `local t = setmetatable({ 1, 2 },
    { __index = function() return 9 end, __newindex = function() end }) `;
  check(
    `${list} local n = 0 for _, v in ipairs(t) do n = n + v end return n`,
    `${list} return unpack(t, 1, 3)`,
    `${list} table.insert(t, 3) table.insert(t, 1, 0) return t, #t`,
    `${list} return cjson.encode(t), cmsgpack.pack(t)`,
  );
  checkInterpreted(`${list} return table.concat(t, ',', 1, 3)`);
});

Deno.test("a protected metatable is hidden, and cannot be replaced", () => {
  const locked = "local t = setmetatable({}, { __metatable = false }) ";
  check(`${locked} return getmetatable(t), getmetatable({}), getmetatable(1)`);
  checkInterpreted(`${locked} setmetatable(t, nil)`);
});

Deno.test("compiled code reaches neither the libraries nor the metatable of strings", () => {
  checkInterpreted(
    "return getmetatable('')",
    "setmetatable(string, {})",
    "setmetatable(_G, nil)",
    "return getmetatable(_G)",
    "return setmetatable({}, { __index = string }).len",
    "return setmetatable({}, { __index = 'text' }).len",
    "setmetatable({}, { __newindex = math }).pi = 3",
  );
});

Deno.test("the interpreter's library is not given compiled metamethods to call", () => {
  checkInterpreted(
    "return ('a'):gsub('.', setmetatable({}, { __index = function() return 0 end }))",
    ...["", ", nil, 1"].map((
      more,
    ) => `local meta = { __lt = function() return 0 end }
      table.sort({ setmetatable({}, meta), setmetatable({}, meta) }${more})`),
  );
});

Deno.test("metamethods that loop, recurse or take long are left to the interpreter", () => {
  checkInterpreted(
    "local t = {} t.__index = t return setmetatable(t, t).x",
    "local t = {} t.__newindex = t setmetatable(t, t).x = 1",
    "return setmetatable({}, { __index = function(t, k) return t[k] end }).x",
    "return tostring(setmetatable({}, { __tostring = tostring }))",
    `return setmetatable({}, { __index = function(t, k)
      return k == 0 and 1 or t[k - 1] + t[k - 1]
    end })[20]`,
  );
});
