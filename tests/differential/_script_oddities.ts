/** Scripts that no one should write: how values, errors and limits meet replies. */

import type { Argument } from "../_support/mod.ts";

/** Bodies of scripts. */
const SCRIPTS = [
  // What the host shows of itself.
  "local r = {} for k, v in pairs(redis) do if k ~= 'SERVER_NAME' then r[#r + 1] = k .. ':' .. type(v) end end table.sort(r) return r",
  // `server` and its name are Valkey's.
  "local r = {} for k, v in pairs(_G) do if k ~= 'server' then r[#r + 1] = k .. ':' .. type(v) end end table.sort(r) return r",
  "return tostring(getfenv() == _G)",
  "setfenv(1, {}) return redis",
  "setfenv(0, {})",
  "return io",
  "return debug.getinfo(1)",
  // redis.*
  "return tostring(redis.breakpoint())",
  "return redis.set_repl()",
  "return redis.set_repl(1.5)",
  "return redis.acl_check_cmd('config', 'nosuch')",
  "return redis.acl_check_cmd('config|get', 'x')",
  "return redis.acl_check_cmd('set', 'k', 'v')",
  "return redis.acl_check_cmd({})",
  "redis.log(redis.LOG_WARNING, 'a', 'b')",
  "redis.log(4, 'b')",
  "return redis.setresp('3')",
  "return redis.setresp(2.5)",
  "return redis.sha1hex(1.5)",
  "return redis.error_reply('-')",
  "return redis.error_reply('ERR a\\r\\nb')",
  "return redis.error_reply('--x y')",
  "return redis.status_reply('a\\r\\nb')",
  "redis.register_function('x', function() end)",
  // Not `ping\0`, which Redis takes for PING if its random hash seed puts both in one bucket.
  "return redis.call('nosuch\\0')",
  "return redis.call('ping', true)",
  // Numbers as arguments and as replies.
  ...["1e15", "1e16", "1/0", "0/0"].map((number) =>
    `return redis.call('echo', ${number})`
  ),
  ...["1/3", "1e15", "1e16", "99999999999999999", "-0", "1/0", "0/0"].flatMap(
    (number) => [`return ${number}`, `return tostring(${number})`],
  ),
  "return {2^31, 2^53, 2^63, -2^63, 2^64, -1e19, 3.99, -3.99}",
  // Tables as replies.
  "return {ok = 'a', err = 'b'}",
  "return {err = 1}",
  "return {err = ''}",
  "return {[1] = 1, [2] = 2, [4] = 4}",
  "return {nil, 1}",
  "return {1, 2, 3.7, 'x', true, false, {}, nil, 'y'}",
  "return function() end",
  "return setmetatable({}, {__index = function(t, k) if k < 3 then return k end end})",
  // As deep as Redis's stack of Lua allows, which maps use up faster.
  "local t = {} t[1] = t return t",
  "local t = {} t[1] = 'x' t[2] = t return t",
  "local m = {} m.map = {a = m} return m",
  "local m = {} m[1] = {set = {[m] = 1}} return m",
  // Errors of all shapes.
  ...["nil", "1", "true", "{}", "{x = 1}", "'x', 0", "'x', 2"].map((args) =>
    `error(${args})`
  ),
  "error({err = 'FOO bar', x = 1})",
  "error({err = 'FOO bar', source = 's', line = 7})",
  "error({err = 'FOO bar', source = 's', line = '7', ignore_error_stats_update = true})",
  "assert(false)",
  "assert(nil, {err = 'ERR t'})",
  "local a = nil a.b = 1",
  "local s = 'x' s:foo()",
  "return 1 + {}",
  "return 'a' .. {}",
  "return 1 < '2'",
  "return #5",
  // Coroutines.
  "return coroutine.yield(1)",
  "return coroutine.wrap(function() return redis.call('ping') end)()",
  "return coroutine.wrap(function() return redis.call('nosuch') end)()",
  // What is not Lua 5.1.
  "return 7 // 2",
  "return 1 & 2",
  "return '\\x41'",
  "local goto = 1 return goto",
  "break",
  "return unpack({}, 1, 1e8)",
  "return ('x'):rep(2^31)",
];

/** Bodies of libraries; the function `f` is called if there is one. */
const LIBRARIES = [
  "local r = {} for k in pairs(redis) do r[#r + 1] = k end table.sort(r) redis.register_function('f', function() return r end)",
  "local r = {} for k in pairs(_G) do r[#r + 1] = k end table.sort(r) redis.register_function('f', function() return r end)",
  "redis.register_function('f', function() local r = {} for k in pairs(redis) do if k ~= 'SERVER_NAME' then r[#r + 1] = k end end table.sort(r) return r end)",
  "redis.register_function('f', function() redis.register_function('g', function() end) end)",
  "redis.register_function('f', function() x = 1 end)",
  "redis.register_function('f', function() return x end)",
  "redis.register_function('f', function() return KEYS end)",
  "local n = 0 redis.register_function('f', function() n = n + 1 return n end)",
  "redis.register_function('f', function() error({err = 'X y'}) end)",
  "redis.register_function('f', function() return redis.call('incr') end)",
  "local x = math.random() redis.register_function('f', function() return tostring(x) end)",
  "redis.setresp(3)",
  "redis.sha1hex('x')",
  "math.x = 1",
  "string.rep = nil",
  "setmetatable(_G, nil)",
  "while true do end",
];

/** Commands in their order. */
export const SCRIPT_ODDITIES: readonly (readonly Argument[])[] = [
  ...SCRIPTS.map((script) => ["EVAL", script, "0"]),
  ...LIBRARIES.flatMap((body) => [
    ["FUNCTION", "LOAD", "REPLACE", `#!lua name=odd\n${body}`],
    ["FCALL", "f", "0"],
    ["FCALL", "f", "0"],
  ]),
];

/** What is asked of a server while a script without end runs. */
export const ASKED_WHILE_BUSY: readonly (readonly Argument[])[] = [
  ["PING"],
  ["GET", "x"],
  ["FUNCTION", "LIST"],
  ["AUTH", "x"],
  ["WATCH", "x"],
  ["UNWATCH"],
  ["MULTI"],
  ["SET", "a", "b"],
  ["EXEC"],
  ["DISCARD"],
  ["SHUTDOWN"],
  ["SHUTDOWN", "SAVE"],
  ["SHUTDOWN", "ABORT"],
  ["CONFIG", "GET", "maxmemory"],
  ["EVAL", "return 1", "0"],
  ["nosuch"],
  ["SELECT", "0"],
  ["RESET"],
];
