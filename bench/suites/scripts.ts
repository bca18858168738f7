/** Lua: short scripts and functions, long loops, and the libraries that pack values. */

import { script } from "../load/scripts.ts";
import type { Suite } from "../runner/suite.ts";
import { type Workload, workloadSuite } from "../runner/workload.ts";
import { CODECS } from "./lua_codecs.ts";

const FUNCTIONS: Readonly<Record<string, string>> = {
  incr: "return redis.call('INCR', keys[1])",
  set: "return redis.call('SET', keys[2], args[1])",
  loop: "local s = 0 for i = 1, 200 do s = add(s, i % STEP) end return s",
};

const LIBRARY = `#!lua name=bench
local STEP = 7
local function add(a, b) return a + b end
` +
  Object.entries(FUNCTIONS).map(([name, body]) =>
    `redis.register_function('${name}', function(keys, args) ${body} end)`
  ).join("\n");

const LOOPS: Readonly<Record<string, string>> = {
  "numbers": "local s = 0 for i = 1, 5000000 do s = s + i % 7 end return s",
  "calls of functions":
    "local function fib(n) if n < 2 then return n end return fib(n - 1) + fib(n - 2) end return fib(29)",
  "strings":
    "local s = 0 for i = 1, 500000 do s = s + #('key:' .. i) end return s",
  "parts of strings":
    "local n, s = 0, string.rep('abc', 1000) for i = 1, 1000000 do if string.sub(s, i % 3000 + 1, i % 3000 + 1) == 'a' then n = n + 1 end end return n",
  "lists":
    "local t, s = {}, 0 for i = 1, 1000000 do t[i] = i end for i = 1, #t do s = s + t[i] end return s",
  "fields":
    "local p = {x = 0, y = 0} for i = 1, 2000000 do p.x = p.x + 1 p.y = p.y + p.x end return p.y",
  "many fields":
    "local t, s = {}, 0 for i = 1, 100000 do t['k' .. i] = i end for r = 1, 5 do for k, v in pairs(t) do s = s + v end end return s",
  "joined lists":
    "local t = {} for i = 1, 300000 do t[#t + 1] = tostring(i) end return #table.concat(t, ',')",
  "sorting":
    "local t = {} for i = 1, 100000 do t[i] = i * 7919 % 100003 end table.sort(t) return t[500]",
};

function workloadsOf(): Workload[] {
  const empty = script("return 1");
  const long = Object.entries({ ...LOOPS, ...CODECS })
    .map(([label, source]) => ({ label, ...script(source) }));
  const data = [
    ["FUNCTION", "LOAD", "REPLACE", LIBRARY],
    ...[empty, ...long].map(({ load }) => load),
  ];
  const workload = (label: string, send: string): Workload => ({
    name: label.replaceAll(/[,']/g, "").replaceAll(" ", "-"),
    label,
    pipelines: [16],
    data,
    operations: [{ send }],
  });
  return [
    workload("empty script", `${empty.call} 0`),
    ...Object.keys(FUNCTIONS).map((name) =>
      workload(`function ${name}`, `FCALL ${name} 2 counter value xyz`)
    ),
    ...long.map(({ label, call }) => (
      { ...workload(label, `${call} 0`), pipelines: [1], connections: 1 }
    )),
  ];
}

export const SCRIPTS: Suite = workloadSuite(
  "scripts",
  "FCALL, long Lua loops, cjson, cmsgpack and struct",
  ["port", "flush"],
  workloadsOf,
);
