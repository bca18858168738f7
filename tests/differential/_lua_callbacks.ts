/** Everything that calls a script's function, combined with every way to reuse the cells of its arguments. */

/** Each caller uses `f`, which returns the expression of its arguments `a`, `b` and `c`. */
const CALLERS = [
  ["a > b", "table.sort(t, f)"],
  [
    "a[1] < b[1]",
    "m.__lt = f for i = 1, #t do t[i] = setmetatable({t[i]}, m) end table.sort(t)",
  ],
  ["nil", "table.foreach(t, f) table.foreachi(t, f)"],
  ["b .. a", "r = string.gsub('abcdef', '(.)(.)', f)"],
  ["b .. b", "m.__index = f r = string.gsub('abc', '.', x)"],
  ["'text'", "m.__tostring = f r = tostring(x) .. tostring(x)"],
  ["b", "r = {pcall(f, x, y)}"],
  ["a", "r = {xpcall(function() error(x) end, f)}"],
  [
    "b",
    "r = {coroutine.wrap(f)(x, y), coroutine.resume(coroutine.create(f), x, y)}",
  ],
  ["table.remove(t) and ' '", "r = type(load(f))"],
  ["b < 3 and b + 1 or nil", "for i in f, x, 0 do t[i] = i end"],
  [
    "b",
    "setmetatable(m, {__index = f}) r = cjson.encode({x, setmetatable({}, m), y})",
  ],
  ["b", "m.__index = f r = {x[y], x.k, x.k}"],
  ["rawset(a, b, c)", "m.__newindex = f x.k = y y.k = 5"],
  ["c", "m.__call = f r = {x(y, 5), pcall(x, y, 5)}"],
  ["a", "m.__unm = f r = {-x, -x}"],
  ["b", "m.__concat = f r = {x .. 'a' .. y, 5 .. x .. 5}"],
  ["a[1] < b[1]", "m.__lt = f r = {x <= y, y <= x}"],
  ...Object.entries({
    add: "+",
    sub: "-",
    mul: "*",
    div: "/",
    mod: "%",
    pow: "^",
  })
    .map((
      [name, sign],
    ) => ["b", `m.__${name} = f r = {x ${sign} y, x ${sign} 5, 5 ${sign} x}`]),
  ...Object.entries({ eq: "==", lt: "<", le: "<=" })
    .map((
      [name, sign],
    ) => ["a[1] < b[1]", `m.__${name} = f r = {x ${sign} y, y ${sign} x}`]),
];

const KEEP = "kept[#kept + 1] = function() return a, b, c end";

/** The parameters and the body of `f`. */
const CALLEES = [
  "(a, b, c) local v = g(a, b, c) a, b, c = 0, 0, 0 return v",
  "(a, b, c) return (function(c, b, a) return g(a, b, c) end)(c, b, a)",
  "(a, b, ...) return (g(a, b, ...))",
  "(a, b, c) table.sort({2, 4, 1, 3}, function(p, q) return p < q end) string.gsub('xy', '(.)(.)', '%2') return g(a, b, c)",
  `(a, b, c) ${KEEP} return g(a, b, c), 0, 0`,
  `(a, b, c) ${KEEP} error('on purpose')`,
];

export const CALLBACK_PROGRAMS = CALLERS.flatMap(([result, caller]) =>
  CALLEES.map((callee) => `
    local t, m, kept, r = {3, 8, 1, 7, 4, 5, 2, 6}, {}, {}
    local function g(a, b, c) return ${result} end
    local function f${callee} end
    local function run()
      local x, y = setmetatable({1}, m), setmetatable({2}, m)
      ${caller}
      return x, y
    end
    local x, y = ${callee.includes("error") ? "pcall(run)" : "run()"}
    local seen = {}
    for i = 1, math.min(#kept, 20) do seen[i] = {kept[i]()} end
    return t, r, x, y, seen`)
);
