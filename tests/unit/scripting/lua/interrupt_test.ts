import { strict as assert } from "node:assert";
import {
  type InterruptAction,
  lapi,
  load,
  LUA_OK,
  LUA_YIELD,
  type LuaState,
  newState,
  newThread,
  resume,
  setInterrupt,
} from "../../../../src/scripting/lua/mod.ts";
import { pushScript, toLatin1 } from "../../../_support/lua_stack.ts";

const LUA_ERRRUN = 2;

/** Starts a script; gives its thread and the first status. */
function start(state: LuaState, source: string): [LuaState, number] {
  const script = load(state, new TextEncoder().encode(source), "@user_script");
  if ("error" in script) throw new Error(script.error);
  const thread = newThread(state);
  pushScript(thread, script);
  return [thread, resume(thread, state, 0)];
}

/** Runs a script that yields whenever it is asked, to its end; gives its result and how often it yielded. */
function runInSteps(source: string): [result: string | undefined, number] {
  const state = newState();
  setInterrupt(state, 10, () => "yield");
  let [thread, status] = start(state, source);
  let yields = 0;
  for (; status === LUA_YIELD; yields++) status = resume(thread, state, 0);
  assert.equal(status, LUA_OK, toLatin1(thread, -1));
  return [toLatin1(thread, -1), yields];
}

function runUninterrupted(source: string): string | undefined {
  const state = newState();
  const [thread, status] = start(state, source);
  assert.equal(status, LUA_OK, toLatin1(thread, -1));
  return toLatin1(thread, -1);
}

const SCRIPTS: Readonly<Record<string, string>> = {
  "a loop": "local s = 0 for i = 1, 1000 do s = s + i end return s",
  "a while loop": "local i = 0 while i < 500 do i = i + 1 end return i",
  "recursion":
    "local function fib(n) if n < 2 then return n end return fib(n - 1) + fib(n - 2) end return fib(12)",
  "a tail-recursive function":
    "local function f(n) if n == 0 then return 'end' end return f(n - 1) end return f(300)",
  "pcall":
    "local ok, s = pcall(function() local s = 0 for i = 1, 500 do s = s + i end return s end) return tostring(ok) .. s",
  "nested pcall with an error":
    "local n = 0 for i = 1, 50 do local ok, e = pcall(function() for j = 1, 20 do n = n + 1 end error('x' .. n, 0) end) n = n + #e end return n",
  "xpcall":
    "return select(2, xpcall(function() for i = 1, 100 do end error('e', 0) end, function(m) return m .. '!' end))",
  "a metamethod":
    "local t = setmetatable({}, {__index = function(t, k) for i = 1, 50 do k = k + 1 end return k end}) local s = 0 for i = 1, 10 do s = s + t[i] end return s",
  "arithmetic metamethods":
    "local mt = {} mt.__add = function(a, b) for i = 1, 30 do end return 7 end mt.__concat = function(a, b) for i = 1, 30 do end return 'c' end mt.__lt = function(a, b) for i = 1, 30 do end return true end mt.__eq = mt.__lt local a, b = setmetatable({}, mt), setmetatable({}, mt) return (a + b) .. ('x' .. a .. 'y') .. tostring(a < b) .. tostring(a <= b) .. tostring(a == b)",
  "a coroutine":
    "local co = coroutine.wrap(function() for i = 1, 50 do for j = 1, 20 do end coroutine.yield(i) end end) local s = 0 for i = 1, 50 do s = s + co() end return s",
  "coroutine.resume":
    "local co = coroutine.create(function(a) local b = coroutine.yield(a + 1) for i = 1, 100 do b = b + 1 end error({b}) end) local _, x = coroutine.resume(co, 1) local ok, e = coroutine.resume(co, 5) return x .. tostring(ok) .. e[1]",
  "an iterator in Lua":
    "local function range(n) local i = 0 return function() i = i + 1 if i <= n then return i end end end local s = 0 for i in range(200) do s = s + i end return s",
  "varargs":
    "local function sum(...) local s = 0 for i = 1, select('#', ...) do s = s + (select(i, ...)) end return s end local s = 0 for i = 1, 50 do s = s + sum(i, i, i) end return s",
  "captured variables":
    "local fs = {} for i = 1, 100 do fs[i] = function() i = i + 1 return i end end local s = 0 for i = 1, 100 do s = s + fs[i]() + fs[i]() end return s",
  "open calls":
    "local function three() for i = 1, 15 do end return 1, 2, 3 end local t = {} for i = 1, 20 do t = {three(), three()} end return table.concat(t, ',') .. #{three()}",
  "a replacement by a function":
    "return (string.gsub(string.rep('ab', 50), '%w', function(c) for i = 1, 5 do end return c .. #c end))",
  "a sort by a metamethod":
    "local mt = {__lt = function(a, b) for i = 1, 5 do end return a[1] < b[1] end} local t = {} for i = 1, 40 do t[i] = setmetatable({(i * 17) % 41}, mt) end table.sort(t) local s = '' for i = 1, 40 do s = s .. t[i][1] .. ',' end return s",
  "patterns on a long text":
    "local s = string.rep('a', 300) .. 'b' local n = 0 for w in string.gmatch(s, '%w-b') do n = n + #w end return n .. s:find('[^a]') .. s:match('.-(b)') .. select(2, s:gsub('a', 'c'))",
  "tostring with a metamethod":
    "return tostring(setmetatable({}, {__tostring = function() for i = 1, 50 do end return 'x' end})) .. 'y'",
  "table.foreach":
    "local s = '' table.foreach({1, 2, 3}, function(k, v) for i = 1, 20 do end s = s .. k end) return s .. table.foreachi({1, 2, 3}, function(k, v) for i = 1, 20 do end if v == 2 then return 'two' end end)",
  "a sort with a comparison":
    "local t = {} for i = 1, 60 do t[i] = (i * 37) % 61 end table.sort(t, function(a, b) for i = 1, 5 do end return a < b end) return table.concat(t, ',')",
};

for (const [what, source] of Object.entries(SCRIPTS)) {
  Deno.test(`a script that yields wherever it can gives the same result: ${what}`, () => {
    const [result, yields] = runInSteps(source);
    assert.equal(result, runUninterrupted(source));
    assert.ok(yields > 0, "it never yielded");
  });
}

/** Runs a script until it is killed after `limit` questions. */
function kill(
  source: string,
  limit = 3,
): [error: string | undefined, asked: number] {
  const state = newState();
  let asked = 0;
  setInterrupt(
    state,
    100,
    (): InterruptAction => ++asked < limit ? "continue" : { error: "killed" },
  );
  const [thread, status] = start(state, source);
  assert.equal(status, LUA_ERRRUN);
  return [toLatin1(thread, -1), asked];
}

const ENDLESS: Readonly<Record<string, string>> = {
  "a loop": "while true do end",
  "a loop of calls": "local function f() end while true do f() end",
  "recursion": "local function f() return f() end f()",
  "a loop in pcall": "pcall(function() while true do end end) return 'caught'",
  "pcalls in a loop":
    "while true do pcall(function() while true do end end) end",
  "a loop in xpcall":
    "xpcall(function() while true do end end, function() return 'caught' end) return 'caught'",
  "a loop in a coroutine":
    "coroutine.resume(coroutine.create(function() while true do end end)) return 'caught'",
  "a loop in a wrapped coroutine":
    "pcall(coroutine.wrap(function() while true do end end)) return 'caught'",
  "a comparison of table.sort":
    "pcall(table.sort, {3, 2, 1}, function() while true do end end) return 'caught'",
  "a replacement of string.gsub":
    "pcall(string.gsub, 'abc', '.', function() while true do end end) return 'caught'",
  "a reader of load": "load(function() return ' ' end) return 'caught'",
  "a pattern that takes exponential time":
    "pcall(string.find, string.rep('a', 40), string.rep('a?', 40) .. string.rep('a', 40) .. 'b') return 'caught'",
  "a metamethod":
    "local t = setmetatable({}, {__index = function() while true do end end}) pcall(function() return t.x end) return 'caught'",
};

for (const [what, source] of Object.entries(ENDLESS)) {
  Deno.test(`a script that does not end can be killed, and cannot catch it: ${what}`, () => {
    const [error] = kill(source);
    assert.match(error ?? "", /killed$/);
  });
}

Deno.test("the error of a kill names the place where the script was", () => {
  assert.equal(
    kill("local a = 1\nwhile true do\nend")[0],
    "user_script:2: killed",
  );
});

Deno.test("in a callback that cannot be left, the question says so and yielding is put off", () => {
  const state = newState();
  const answers: boolean[] = [];
  setInterrupt(state, 5, (isYieldable) => {
    answers.push(isYieldable);
    return "yield";
  });
  let [thread, status] = start(
    state,
    "xpcall(error, function() for i = 1, 50 do end end) for i = 1, 50 do end return 'handled'",
  );
  while (status === LUA_YIELD) status = resume(thread, state, 0);
  assert.equal(toLatin1(thread, -1), "handled");
  assert.ok(answers.includes(false) && answers.includes(true));
});

Deno.test("between library functions that cannot be left a script gives way, also without jumps", () => {
  const call = "n = n + #cjson.encode(t) ";
  assert.deepEqual(
    runInSteps(
      `local t = {} for i = 1, 200 do t[i] = i end local n = 0 ${call}`,
    )[1] + 5,
    runInSteps(
      `local t = {} for i = 1, 200 do t[i] = i end local n = 0 ${
        call.repeat(6)
      }`,
    )[1],
  );
});

Deno.test("a state is usable after a kill, and another script can catch its errors again", () => {
  const state = newState();
  setInterrupt(state, 10, () => ({ error: "killed" }));
  assert.equal(start(state, "while true do end")[1], LUA_ERRRUN);
  setInterrupt(state, 10, undefined);
  const [thread, status] = start(
    state,
    "for i = 1, 1000 do end return tostring(pcall(error, 'x'))",
  );
  assert.equal(status, LUA_OK);
  assert.equal(toLatin1(thread, -1), "false");
  assert.equal(lapi.lua_gettop(thread), 1);
});

Deno.test("without an interrupt nothing is asked", () => {
  assert.equal(
    runUninterrupted("local s = 0 for i = 1, 100000 do s = s + 1 end return s"),
    "100000",
  );
});
