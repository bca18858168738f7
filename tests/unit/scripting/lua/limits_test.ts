import { strict as assert } from "node:assert";
import {
  load,
  newState,
  newThread,
  resume,
} from "../../../../src/scripting/lua/mod.ts";
import { pushScript, toLatin1 } from "../../../_support/lua_stack.ts";

/** What a script gives: its result, or its error after `error: `. */
function run(source: string): string {
  const state = newState();
  const script = load(state, new TextEncoder().encode(source), "@user_script");
  if ("error" in script) return `error: ${script.error}`;
  const thread = newThread(state);
  pushScript(thread, script);
  const status = resume(thread, state, 0);
  const text = toLatin1(thread, -1) ?? "";
  return status === 0 ? text : `error: ${text}`;
}

const LIMITS:
  readonly (readonly [name: string, source: string, result: RegExp])[] = [
    [
      "unbounded recursion",
      "local function f(n) return 1 + f(n + 1) end return f(1)",
      /^error: user_script:1: stack overflow$/,
    ],
    [
      "recursion through pcall",
      "local function f() local ok, e = pcall(f) error(e, 0) end f()",
      /^error: .*C stack overflow$/,
    ],
    [
      "recursion through a metamethod",
      "local t = setmetatable({}, {}) getmetatable(t).__index = function(t, k) return t[k + 1] end return t[1]",
      /^error: user_script:1: C stack overflow$/,
    ],
    [
      "a string that is too long",
      "return #string.rep('x', 2^31 - 1)",
      /^error: user_script:1: not enough memory$/,
    ],
    [
      "a string that becomes too long by joining",
      "local s = string.rep('x', 2^28) return #(s .. s .. s)",
      /^error: user_script:1: string length overflow$/,
    ],
    [
      "a string that doubles for ever",
      "local s = 'x' while true do s = s .. s end",
      /^error: user_script:1: string length overflow$/,
    ],
    [
      "a replacement that explodes",
      "return #string.gsub(string.rep('x', 2^20), 'x', string.rep('y', 2^20))",
      /^error: not enough memory$/,
    ],
    [
      "an expression that is nested too deeply",
      `return ${"(".repeat(300)}1${")".repeat(300)}`,
      /^error: user_script:1: chunk has too many syntax levels$/,
    ],
    [
      "very many operators",
      `local a = 1 return ${"a+".repeat(100_000)}1`,
      /^(?:100001|error: chunk has too many syntax levels)$/,
    ],
    [
      "very many values",
      "return select('#', unpack({}, 1, 1e6))",
      /^error: user_script:1: too many results to unpack$/,
    ],
    [
      "JSON that is nested too deeply for its own limit",
      "local c = cjson.new() c.decode_max_depth(10000000) return c.decode(string.rep('[', 1000000))",
      /^error: .*stack overflow$/,
    ],
    [
      "MessagePack that is nested deeply",
      "return cmsgpack.unpack(string.rep('\\145', 100000))",
      /^error: .*stack overflow/,
    ],
    [
      "a MessagePack list that claims to be long",
      "return cmsgpack.unpack('\\221\\255\\255\\255\\255')",
      /^error: user_script:1: Missing bytes in input\.$/,
    ],
    [
      "a coroutine in a coroutine in …",
      "local function f() return coroutine.wrap(f)() end return f()",
      /^error: .*stack overflow$/,
    ],
    [
      "binary chunks",
      "return tostring(loadstring('\\27Lua')) .. tostring(select(2, loadstring('\\27Lua')))",
      /^nil.*unexpected symbol near 'char\(27\)'$/,
    ],
  ];

for (const [name, source, result] of LIMITS) {
  Deno.test(`${name}: an error, and the process lives`, () => {
    assert.match(run(source), result);
    assert.equal(run("return 1 + 1"), "2");
  });
}
