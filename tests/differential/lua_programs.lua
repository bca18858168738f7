-- Programs that lua_test.ts runs in Redis and here, each ended by a line of dashes.
---
return 1, -1, 0.5, 1e15, 2^53, 1/0, -1/0, 1e100
---
return tostring(1e15), tostring(2^53), tostring(10/2), tostring(0.1), tostring(1/3), tostring(123456789012345), 1e14 .. "", 1e300*1e10 .. ""
---
return 0x100000000, 0xff, 0xFFFFFFFFFF, 1e3, .5, 5., 3e-2
---
return "10"+1, "0x10"*2, " 5 "-1, "1e1"/1, 10 .. 20
---
return 5 % 3, -5 % 3, 5 % -3, -5 % -3, 5.5 % 2, -0.5 % 1, 1e308 % 3, 5 % 0 ~= 5 % 0
---
return 2^0.5, 2^-1, (-8)^(1/3) ~= (-8)^(1/3), 0^0, 1^(0/0)
---
local zero = tonumber("-0") return math.max(0, zero), math.max(zero, 0), math.min(0, zero), math.min(zero, 0), math.abs(zero), math.ceil(-0.5)
---
return math.max(1, 2), math.min(1, 2), math.max("3", 2), math.min(3, 2, 1), math.max(1, 0/0), math.abs("-2"), math.ceil("1.5", 7)
---
return tonumber(nil), tonumber(false), tonumber({}), tonumber(type), tonumber(cjson.null)
---
return 7 // 2
---
return 7 & 2
---
return ~7
---
goto x
---
local goto = 5 return goto
---
::label:: return 1
---
return 1 << 2
---
local x <const> = 5
---
return #"abc", #{1,2,3}, #{1,2,nil,4}, #{nil,nil,3}, #{n=1}, #{1,nil}, #{nil}
---
local t = {1,2,3,nil,5,nil} return #t
---
local t = {} t[1]=1 t[2]=2 t[4]=4 return #t
---
local t = {} for i=1,10 do t[i]=i end t[5]=nil t[10]=nil return #t
---
return not nil, not 0, not "", nil == false, 1 == "1", "a" < "b", "a" < "B", "" < "a", "a\0b" < "a\0c"
---
return 1 < "2"
---
return {} < {}
---
return nil < 1
---
return "a" <= 1
---
return {} + 1
---
return nil .. "x"
---
return "x" .. {}
---
local t = {} return t.x.y
---
local t = {} t.x.y = 1
---
local t return t.x
---
return -((not "1e2") or (true and string.x))
---
return -((not nil) and string.x)
---
return ((not 1) or ("a") and string.x).y
---
return -((not string) or string.x)
---
local t = {} return t:foo()
---
foo()
---
foo.bar()
---
foo.bar = 1
---
local a = {} a.b.c.d = 1
---
local a = {b={}} a.b.c()
---
local function f() local x = nil + 1 end f()
---
local a = "x" return a + 1
---
local a = "x" return -a
---
return #5
---
return #nil
---
local a return #a
---
local up = nil local function f() return up.x end return f()
---
local up = nil local function f() return up() end return f()
---
local up = nil local function f() return up + 1 end return f()
---
return ("x")()
---
return (1)()
---
local t = {} t[nil] = 1
---
local t = {} t[0/0] = 1
---
return ({})[nil]
---
return rawget({}, nil), next({}), type(next)
---
return rawset({}, nil, 1)
---
return next({}, "x")
---
return next({1,2,3}, 4)
---
for i = 1, 3, 0 do return "loop" end return "no loop"
---
for i = 3, 1 do return i end return "none"
---
for i = 1, "x" do end
---
for i = "a", 2 do end
---
for i = 1, 2, {} do end
---
local r = {} for i = "1", "3" do r[#r+1] = i end return r
---
local r = {} for i = 1, 2, 0.5 do r[#r+1] = i end return r
---
local r = {} for i = 3, 1, -1 do r[#r+1] = i end return r
---
for k in nil do end
---
for k in 5 do end
---
for k, v in pairs(nil) do end
---
for k, v in ipairs() do end
---
for i in string.rep do end
---
local r = {} for k, v in pairs({10,20,30,x=1,y=2,z=3}) do r[#r+1] = tostring(k) .. "=" .. tostring(v) end return r
---
return {a=1,b=2,c=3,d=4,e=5,f=6,g=7,h=8,i=9}
---
return {1,2,3,x=1,[10]=5,[2.5]=6,[true]=7,[-1]=8}
---
local t = {} for i = 1, 20 do t["key" .. i] = i end return t
---
local t = {} for i = 20, 1, -1 do t[i] = i end return t
---
local t = {} for i = 1, 100, 7 do t[i] = i end return t
---
local t = {} for _, w in ipairs({"alpha","beta","gamma","delta","epsilon","zeta","eta","theta"}) do t[w] = #w end t.beta = nil t.zeta = nil return t
---
return cjson.decode('{"id":1,"name":"x","tags":["a","b"],"nested":{"a":1,"b":2,"c":3,"d":4,"e":5}}')
---
return cjson.encode({id=1,name="x",tags={"a","b"},nested={a=1,b=2,c=3,d=4,e=5}})
---
return cmsgpack.pack({id=1,name="x",tags={"a","b"},nested={a=1,b=2,c=3,d=4,e=5}})
---
return select(2, "a", "b", "c"), select("#"), select(-1, "a", "b")
---
return select(0, 1)
---
return select(-5, 1)
---
return select()
---
return select("x")
---
return unpack({1,2,3}), unpack({1,2,3}, 2), unpack({1,2,3}, 2, 3)
---
return unpack({}, 1, 3)
---
return unpack()
---
return select("#", unpack({}, 1, 7990))
---
return select("#", unpack({}, 1, 7999))
---
return unpack({}, 1, 1e8)
---
return assert(1, 2, 3)
---
return assert(nil)
---
return assert(false, "message")
---
return assert(false, {})
---
return assert()
---
return error("x")
---
return error("x", 0)
---
return error("x", 2)
---
return error({err="boom"})
---
return error({other="boom"})
---
return error()
---
return error(nil)
---
return error(5)
---
local function f() error("deep") end local function g() f() end g()
---
local function f() error("deep", 2) end
local function g()
  f()
end
g()
---
local function f() error("deep", 3) end
local function g()
  f()
end

g()
---
local function f() return error("tail", 2) end
local function g()
  return f()
end
g()
---
return pcall(error, "x")
---
return pcall(error)
---
return pcall()
---
return pcall(5)
---
return pcall(pcall, error, "x")
---
return pcall(function() local x = nil; x() end)
---
return pcall(function(...) return select("#", ...), ... end, 1, nil, 3)
---
return xpcall(function() error("x") end, function(m) return m .. "!" end)
---
return xpcall(function() return 1, 2 end, print)
---
return xpcall(function() error("x") end, function(m) error("y") end)
---
return xpcall(function() error("x") end, nil)
---
return xpcall(1)
---
return xpcall()
---
return tostring(), 1
---
return tostring(nil), tostring(true), tostring("x"), tostring(1.5)
---
return tostring(setmetatable({}, {__tostring = function() return "custom" end}))
---
return tostring(setmetatable({}, {__tostring = function() return 5 end}))
---
return tonumber("10"), tonumber("  10  "), tonumber("10x"), tonumber(""), tonumber(" "), tonumber("0x"), tonumber("1e"), tonumber("1e5"), tonumber(".5"), tonumber("5."), tonumber("."), tonumber("inf"), tonumber("-inf"), tonumber("infinity"), tonumber("0x1p4"), tonumber("0x.8"), tonumber("1_000"), tonumber("+5"), tonumber("- 5"), tonumber("1e400"), tonumber("\t5\n")
---
return tonumber("10", 2), tonumber("ff", 16), tonumber("zz", 36), tonumber("8", 8), tonumber("0x1F", 16), tonumber("-ff", 16), tonumber(" 11 ", 2), tonumber("1.5", 10), tonumber("7", 3), tonumber("", 2), tonumber("99999999999999999999", 10), tonumber("ffffffffffffffffff", 16)
---
return tonumber(nil)
---
return tonumber()
---
return tonumber({})
---
return tonumber("1", 1)
---
return tonumber("1", 37)
---
return tonumber({}, 2)
---
return tonumber(10, 16), tonumber(1.5, 10)
---
return type(nil), type(1), type("x"), type({}), type(print), type(type), type(cjson.null), type(coroutine.create(function() end))
---
return type()
---
return rawequal(1, 1), rawequal("a", "a"), rawequal({}, {}), rawequal(1, "1")
---
return rawequal(1)
---
return setmetatable({}, nil) ~= nil, getmetatable({}), getmetatable("").__index == string
---
return setmetatable({})
---
return setmetatable({}, 5)
---
return setmetatable(5, {})
---
return setmetatable(setmetatable({}, {__metatable = "locked"}), {})
---
return getmetatable(setmetatable({}, {__metatable = "locked"}))
---
local t = setmetatable({}, {__index = function(t, k) return k .. "!" end}) return t.foo, t[1], rawget(t, "foo")
---
local t = setmetatable({}, {__index = {x = 5}}) return t.x, t.y
---
local log = {} local t = setmetatable({}, {__newindex = function(t, k, v) log[#log+1] = k rawset(t, k, v) end}) t.a = 1 t.a = 2 t.b = 3 return log, t
---
local t = setmetatable({}, {__call = function(self, a, b) return a, b, self ~= nil end}) return t(1, 2)
---
local mt = {__add = function(a, b) return "add" end, __sub = function() return "sub" end, __mul = function() return "mul" end, __div = function() return "div" end, __mod = function() return "mod" end, __pow = function() return "pow" end, __unm = function() return "unm" end, __concat = function() return "concat" end, __len = function() return 99 end}
local t = setmetatable({}, mt) return t + 1, 1 + t, t - 1, t * 2, t / 2, t % 2, t ^ 2, -t, t .. "x", "x" .. t, 1 .. t, #t
---
local mt = {__eq = function() return true end, __lt = function() return true end, __le = function() return false end}
local a, b = setmetatable({}, mt), setmetatable({}, mt) return a == b, a < b, a <= b, a > b, a >= b, a ~= b
---
local mt = {__lt = function() return true end}
local a, b = setmetatable({}, mt), setmetatable({}, mt) return a <= b, a >= b
---
local a, b = setmetatable({}, {__lt = function() return true end}), setmetatable({}, {__lt = function() return true end}) return a < b
---
local a = setmetatable({}, {__eq = function() return true end}) return a == {}, a == 1
---
local t = setmetatable({}, {__index = function() error("in index") end}) return t.x
---
local t = {} setmetatable(t, {__index = t}) return t.x
---
return ("x"):upper(), ("abc"):sub(2), ("abc"):len()
---
return ("x"):nope()
---
return ("x").y, ("x")[1]
---
return string.sub("hello", 2, -2), string.sub("hello", -3), string.sub("hello", 0), string.sub("hello", 10), string.sub("hello", 2, 1), string.sub("hello", -100, 100), string.sub("hello", 1.9, 2.9), string.sub("hello", "2", "3")
---
return string.sub()
---
return string.sub("x")
---
return string.sub("x", {})
---
return ("x"):sub({})
---
return ("x").sub({}, 1)
---
return string.byte("A"), string.byte("abc", 1, -1), string.byte("abc", 10), string.byte("", 1), string.byte("abc", -1), string.byte("abc", 0)
---
return string.char(), string.char(72, 105), string.char(0, 255)
---
return string.char(256)
---
return string.char(-1)
---
return string.char("x")
---
return string.rep("ab", 3), string.rep("x", 0), string.rep("x", -1), string.rep("", 100)
---
return string.rep("x")
---
return string.reverse("abc"), string.reverse(""), string.lower("ABCé"), string.upper("abcé"), string.len("a\0b")
---
return string.find("hello", "l"), string.find("hello", "xyz"), string.find("hello", ""), string.find("hello", "", 10), string.find("hello", "l", -2), string.find("a.b", ".", 1, true), string.find("hello", "l+"), string.find("", ""), string.find("hello", "(h)(e)")
---
return string.find("hello", "[a-")
---
return string.find("hello", "%")
---
return string.find("hello", "(")
---
return string.find("hello", ")")
---
return string.find("hello", "%1")
---
return string.find("hello", "(h)%2")
---
return string.find("x", "%f")
---
return string.find("THE (quick) fox", "%f[%a]%a+%f[%A]"), string.gsub("THE (quick) fox", "%f[%a]%a+", "X")
---
return string.find("x", "%b")
---
return string.find("f(a(b)c)d", "%b()"), string.match("key = value", "(%w+)%s*=%s*(%w+)"), string.match("2024-01-02", "(%d+)-(%d+)-(%d+)")
---
return string.match("hello", "()ll()"), string.match("hello", "^(h)(.-)o$"), string.match("aaa", "a-"), string.match("aaa", "a-$"), string.match("x^y", "x^y"), string.match("a$b", "a$b"), string.match("\0a", "%z%a"), string.match("a]b", "[]]"), string.match("a-b", "[a%-]+"), string.match("a^b", "[%^]"), string.match("A1_", "[%w_]+")
---
return string.match("abc", "((a)(b))"), string.match("abab", "(ab)%1"), string.match("hello", "[^aeiou]+"), string.match("0x1F", "%x+"), string.match("\t\n x", "%s+"), string.match("a.b", "%p"), string.match("\1\2", "%c+"), string.match("Ab", "%u%l")
---
local r = {} for w in string.gmatch("one two three", "%a+") do r[#r+1] = w end return r
---
local r = {} for k, v in string.gmatch("a=1, b=2", "(%w+)=(%w+)") do r[#r+1] = k .. v end return r
---
local r = {} for p in string.gmatch("abc", "()") do r[#r+1] = p end return r
---
local r = {} for p in string.gmatch("abc", "^a") do r[#r+1] = p end return r
---
return string.gmatch()
---
return string.gmatch("x")
---
return string.gsub("hello world", "o", "0"), string.gsub("hello", "", "-"), string.gsub("hello", "l", "L", 1), string.gsub("abc", "%w", "%0%0"), string.gsub("abc", "(a)(b)", "%2%1"), string.gsub("hello", "l", "%%"), string.gsub("abc", "b", "%1"), string.gsub("abc", ".", {a = 1, b = true, c = false}), string.gsub("abc", ".", function(c) if c == "b" then return "X" end end), string.gsub("abc", "^a", "x"), string.gsub("abc", "x*", "-")
---
return string.gsub("abc", "b", "%2")
---
return string.gsub("abc", "(b)", "%2")
---
return string.gsub("abc", "b", {b = {}})
---
return string.gsub("abc", "b", function() return {} end)
---
return string.gsub("abc", "b")
---
return string.gsub("abc", "b", true)
---
return string.gsub("abc", "b", "x%")
---
return string.gsub("abc", "b", "x%y")
---
return string.gsub("abc def", "%w+", "<%0>", 1), string.gsub("abc", "()", "%1")
---
return (string.gsub("abc", "b", 5)), (string.gsub("abc", "b", 1.5))
---
return string.gfind("x", "x")
---
return string.dump(5)
---
return string.format("%d %i %u", 42, -42, 42), string.format("%d", 3.99), string.format("%d", -3.99), string.format("%d", "10"), string.format("%d", 2^53), string.format("%d", 2^63), string.format("%d", -2^63), string.format("%d", 1e300), string.format("%u", -1), string.format("%u", 2^63), string.format("%u", 2^64)
---
return string.format("%5d|%-5d|%05d|%+d|% d|%.3d|%5.3d", 42, 42, 42, 42, 42, 42, 42)
---
return string.format("%x %X %#x %o %#o %x", 255, 255, 255, 8, 8, -1), string.format("%x", 2^40), string.format("%x", 0), string.format("%#x", 0), string.format("%.0d|%.0x", 0, 0)
---
return string.format("%f %.2f %.0f %5.1f %-8.2f| %08.3f %+.1f", 1.5, 1.005, 2.5, 3.14159, 2.5, 3.14159, 2)
---
return string.format("%e %.2e %E %.0e %#.0e", 12345.678, 0.00012345, 1e100, 12345, 12345)
---
return string.format("%g %g %g %g %g %g %G", 1e20, 1e-5, 0.0001, 123456, 1234567, 100000, 1e-10), string.format("%.3g|%10.4g|%-10g|%#g", 3.14159, 3.14159, 1.5, 1)
---
return string.format("%.14g %.17g %.16g %.15g", 0.1, 0.1, 0.1, 0.1), string.format("%.20f", 0.1), string.format("%.99f", 1/3)
---
return string.format("%f", 1e300), string.format("%f %e %g", 1/0, -1/0, 1/0), string.format("%5.1f|%05f|%-6f|", 1/0, 1/0, 1/0), string.format("%d", 1/0), string.format("%x", 1/0)
---
return string.format("%.3f %.1f %.0f %.0f %.0f %.0f", 0.0005, 0.25, 0.5, 1.5, 2.5, 3.5), string.format("%.2f", 2.675), string.format("%.1f", 0.05), string.format("%.15f", 0.1)
---
return string.format("%s %s %s", "a", 1, 1.5), string.format("%10s|%-10s|%.2s|%5.1s|", "abc", "abc", "abc", "abc"), string.format("%s", "a\0b"), string.format("%s", ("x"):rep(200)), string.format("%.3s", ("x"):rep(200)), string.format("%5s", ("x"):rep(3))
---
return string.format("%s", nil)
---
return string.format("%s", {})
---
return string.format("%s")
---
return string.format("%d", "x")
---
return string.format("%d")
---
return string.format("%q", 'a"b\\c\nd\re\0f')
---
return string.format("%q", 5), string.format("%c%c", 72, 105), string.format("%c", 0), string.format("%5c|", 65), string.format("%%"), string.format("%5%")
---
return string.format("%y", 1)
---
return string.format("%", 1)
---
return string.format("%l", 1)
---
return string.format("%------d", 1)
---
return string.format("%100d", 1)
---
return string.format("%.100d", 1)
---
return string.format("%-5d%5s", 1, "a"), string.format("%+5.2f", -1.5), string.format("% 5d", -3), string.format("%+x", 5), string.format("%#X", 255)
---
return string.format()
---
return string.format({}) 
---
return table.concat({1,2,3}), table.concat({1,2,3}, ","), table.concat({1,2,3}, ",", 2), table.concat({1,2,3}, ",", 2, 3), table.concat({}, "x"), table.concat({1,2,3}, ",", 3, 2), table.concat({"a", 1.5, 2^53}, "-")
---
return table.concat({1, {}, 3})
---
return table.concat({1, nil, 3})
---
return table.concat({1,2,3}, ",", 1, 5)
---
return table.concat()
---
return table.concat({}, {})
---
local t = {1,2,3} table.insert(t, 4) table.insert(t, 1, 0) table.insert(t, 10, "x") return t
---
table.insert({1,2,3}, 1, 2, 3)
---
table.insert({1,2,3})
---
table.insert(nil, 1)
---
table.insert({}, "x", 1)
---
local t = {1,2,3,4} return table.remove(t), table.remove(t, 1), table.remove(t, 10), t, table.remove({}), table.remove({}, 1)
---
return table.getn({1,2,3}), table.maxn({1,2,[10]=3,[2.5]=1}), table.maxn({}), table.maxn({a=1})
---
return table.setn({}, 1)
---
local r = {} table.foreach({10,20,x=30}, function(k, v) r[#r+1] = tostring(k) .. v end) return r
---
return table.foreach({1,2,3}, function(k, v) if v == 2 then return "found" end end), table.foreachi({1,2,3}, function(k, v) if v == 2 then return k end end)
---
return table.foreach({})
---
local t = {5,2,8,1,9,3,7} table.sort(t) return t
---
local t = {5,2,8,1,9,3,7} table.sort(t, function(a, b) return a > b end) return t
---
local t = {"b","a","c"} table.sort(t) return t
---
local t = {3,1,"x"} table.sort(t) return t
---
table.sort({1,2,3,4,5}, function(a,b) return true end)
---
local t = {1,2,3,4,5,6,7,8,9,10} return pcall(table.sort, t, function(a,b) return true end)
---
table.sort({3,2,1}, 5)
---
local t = {} for i = 1, 50 do t[i] = (i * 37) % 11 end local n = 0 table.sort(t, function(a, b) n = n + 1 return a < b end) return t, n
---
local t = {} for i = 1, 30 do t[i] = {k = i % 3, i = i} end table.sort(t, function(a, b) return a.k < b.k end) local r = {} for i, v in ipairs(t) do r[i] = v.i end return r
---
return math.abs(-5), math.ceil(1.5), math.ceil(-1.5), math.floor(1.5), math.floor(-1.5), math.max(1, 5, 3), math.min(1, 5, 3), math.sqrt(16), math.pi, math.huge, math.fmod(5, 3), math.fmod(-5, 3), math.mod(5, 3), math.modf(3.7), math.modf(-3.7), math.modf(1/0), math.pow(2, 10)
---
return math.exp(1), math.log(10), math.log10(1000), math.sin(1), math.cos(1), math.tan(1), math.asin(0.5), math.acos(0.5), math.atan(1), math.atan2(1, 2), math.sinh(1), math.cosh(1), math.tanh(1), math.deg(math.pi), math.rad(180), math.frexp(8), math.frexp(0.1), math.frexp(0), math.ldexp(0.5, 4), math.ldexp(1, -1074), math.ldexp(1, 2000), math.ldexp(1, -2000)
---
return math.max()
---
return math.max("x")
---
return math.floor()
---
return math.floor("x")
---
return math.floor("3.7"), math.max("10", 9)
---
return math.random(0)
---
return math.random(5, 1)
---
return math.random(1, 2, 3)
---
math.randomseed(42) return math.random(), math.random(10), math.random(5, 10), math.random(100), math.random(-10, 10)
---
math.randomseed(0) local r = {} for i = 1, 10 do r[i] = math.random(1000000) end return r
---
math.randomseed(-7) return math.random(), math.random(2147483647), math.random(-2147483648, 2147483647)
---
return coroutine.status(coroutine.create(function() end))
---
local co = coroutine.create(function(a, b) local c = coroutine.yield(a + b) local d, e = coroutine.yield(c * 2) return d, e end) return coroutine.resume(co, 1, 2), coroutine.resume(co, 10), coroutine.resume(co, "x", "y"), coroutine.resume(co), coroutine.status(co)
---
local co = coroutine.create(function() error("oops") end) return coroutine.resume(co)
---
local co = coroutine.create(function() error({1}) end) return coroutine.resume(co)
---
local co = coroutine.create(function() local x = nil; x() end) return coroutine.resume(co)
---
local f = coroutine.wrap(function() for i = 1, 3 do coroutine.yield(i) end end) return f(), f(), f(), f()
---
local f = coroutine.wrap(function() error("oops") end) f()
---
local f = coroutine.wrap(function() return 1 end) f() f()
---
local f = coroutine.wrap(function() error({}) end) f()
---
return coroutine.create(5)
---
return coroutine.create(print)
---
return coroutine.create(string.rep)
---
return coroutine.resume(5)
---
return coroutine.resume()
---
return coroutine.yield(1)
---
return coroutine.running()
---
local co co = coroutine.create(function() return coroutine.resume(co) end) return coroutine.resume(co)
---
local co1, co2 co1 = coroutine.create(function() return coroutine.resume(co2) end) co2 = coroutine.create(function() return coroutine.resume(co1), coroutine.status(co1) end) return coroutine.resume(co1)
---
local co = coroutine.create(function() return pcall(function() coroutine.yield(1) return 2 end) end) return coroutine.resume(co), coroutine.resume(co)
---
local co = coroutine.create(function() table.sort({3,2,1}, function(a, b) coroutine.yield() end) end) return coroutine.resume(co)
---
local co = coroutine.create(function() return setmetatable({}, {__index = function(t, k) return coroutine.yield(k) end}).foo end) return coroutine.resume(co)
---
local co = coroutine.create(function() for x in coroutine.wrap(function() coroutine.yield(1) coroutine.yield(2) end) do coroutine.yield(x) end return "end" end) return coroutine.resume(co), coroutine.resume(co), coroutine.resume(co)
---
return coroutine.status(5)
---
local co = coroutine.create(function() return type(coroutine.running()) end) return coroutine.resume(co)
---
return loadstring("return 1 + 1")(), loadstring("x x"), loadstring("return ..."), loadstring("", "=name"), loadstring("error('x')", "@file")
---
return pcall(loadstring("error('x')", "@file"))
---
return pcall(loadstring("error('x')", "=name"))
---
return pcall(loadstring("error('x')"))
---
return pcall(loadstring("local a = 1\nerror('x')\nlocal b = 2"))
---
return pcall(loadstring("error('" .. ("x"):rep(100) .. "')"))
---
return loadstring(("x"):rep(100) .. " y")
---
return loadstring("a b\nc")
---
return loadstring()
---
return loadstring({})
---
local n = 0 return load(function() n = n + 1 return ({"return ", "1 ", "+ 2"})[n] end)()
---
return load(function() return {} end)
---
return load(function() error("x") end)
---
return load("return 1")
---
return load()
---
return load(function() return nil end)
---
return collectgarbage("nope")
---
return collectgarbage(5)
---
return _VERSION, _G._VERSION, type(_G), _G._G == _G
---
return arg
---
local function f(...) return arg, select("#", ...) end return f(1, nil, 3)
---
local function f(...) return arg end local r = f(1, 2) return r
---
local function f(a, ...) local x = arg.n return x, arg[1], a end return f(1, 2, 3)
---
local function f(...) local a, b = ... return a, b, (...) end return f(1, 2, 3)
---
return (function(...) return ... end)(1, 2, 3), (function(...) return (...) end)(1, 2, 3)
---
local t = {(function() return 1, 2, 3 end)(), (function() return 1, 2, 3 end)()} return t
---
local a, b, c, d = 1, (function() return 2, 3 end)() return a, b, c, d
---
local a, b = (function() return 1, 2, 3 end)(), 10 return a, b
---
local a <b> = 1
---
x =
---
x = 1 +
---
return return
---
if x then
---
if x
---
if x then else elseif end
---
while true
---
for i = 1 do end
---
for i = 1, 2, 3, 4 do end
---
for i in
---
for 1 = 1, 2 do end
---
for a.b in x do end
---
function f( end
---
function f(a, b
---
function f(a,) end
---
function f(..., a) end
---
function f.1() end
---
local function f.x() end
---
local 1
---
local x = 
---
x y
---
x, y
---
x.y
---
x:y
---
x:y = 1
---
f() = 1
---
(x) = 1
---
("x"):y
---
1 = x
---
break
---
while true do break return 1 end
---
while true do break x = 1 end
---
return 1 x = 2
---
;
---
x = 1;; y = 2
---
do ; end
---
return;
---
return 1;
---
local t = {1, 2
---
local t = {1, 2; 3, x = 4; [5] = 6,} return t
---
local t = {,}
---
local t = {x = }
---
local t = {[1] 2}
---
local t = {[1 = 2}
---
return {f = 1, 2, 3}
---
return "abc
---
return 'abc
---
return "abc\
def"
---
return "\a\b\f\n\r\t\v\\\"\'\z\65\065\0651\x41"
---
return "\256"
---
return "\300x"
---
return [[abc]], [==[a]]b]==], [[
line]], [[a
b]]
---
return [[abc
---
return [==[abc]]
---
return [=abc
---
--[[ comment
---
--[==[ long ]] comment ]==] return 1
---
-- comment
return 2
---
--[ not long
return 3
---
return 3x
---
return 0x
---
return 0xg
---
return 1e
---
return 1e+
---
return 1..2
---
return 1 ..2
---
return 08, 1.5e3, 0xAp1
---
return 1.2.3
---
return @
---
return $x
---
return x ~ y
---
return !x
---
return x != y
---
return a.1
---
return a.
---
return a:b
---
return a["x"
---
return (1
---
return f(
---
return f(1,
---
return f(1,)
---
f
(1)
---
local f = print
(f)(1)
---
return function() end
---
return function(a, b) return a end == nil
---
return 2^3^2, -2^2, not 1 == 2, 1 .. 2 == "12", 2 * 3 + 4, 2 + 3 * 4, 10 - 5 - 2, "a" .. "b" .. "c" == "abc", 1 < 2 == true, not not nil, - - 2, 7 - -3
---
return 1 and 2, nil and 1, false or 2, nil or false, 1 or error("x"), nil and error("x"), false == nil, 1 and nil or 3
---
local x = 5 x = x and x + 1 or 0 local y y = y or 7 return x, y
---
local a, b = 1, 2 a, b = b, a return a, b
---
local t = {1, 2} local i = 1 i, t[i] = i + 1, 20 return i, t
---
local a = {} a.x, a.y, a.z = 1, 2 return a
---
local a = {1,2,3} a[1], a[2], a[3] = a[3], a[1], a[2] return a
---
local x = 1 do local x = 2 end return x
---
local x = x return x
---
local fs = {} for i = 1, 3 do fs[i] = function() i = i + 10 return i end end return fs[1](), fs[1](), fs[2]()
---
local fs = {} local j = 0 while j < 3 do j = j + 1 local k = j fs[j] = function() k = k + 1 return k end end return fs[1](), fs[1](), fs[2](), fs[3]()
---
local fs = {} local j = 0 repeat local k = j fs[#fs+1] = function() return k end j = j + 1 until k >= 2 return fs[1](), fs[2](), fs[3]()
---
local function counter() local n = 0 return function() n = n + 1 return n end, function() return n end end local inc, get = counter() inc() inc() return get(), inc(), get()
---
local function f(n) if n == 0 then return 0 end return f(n - 1) end return f(10000)
---
local function f(n) if n == 0 then return 0 end return 1 + f(n - 1) end return f(10000)
---
local function f(n) return 1 + f(n + 1) end return f(1)
---
local function f() return pcall(f) end return f()
---
local t = setmetatable({}, {}) getmetatable(t).__index = function(t, k) return t[k + 1] end return t[1]
---
local s = "" for i = 1, 300 do s = s .. "(" end return loadstring("return " .. s)
---
local s = "return " for i = 1, 190 do s = s .. "(" end s = s .. "1" for i = 1, 190 do s = s .. ")" end return loadstring(s)()
---
local s = "local a" for i = 1, 200 do s = s .. ",a" .. i end return loadstring(s)
---
local s = "local a0 = 0 " for i = 1, 198 do s = s .. "local a" .. i .. " = " .. i .. " " end return loadstring(s .. " return a198")()
---
local s = "" for i = 1, 70 do s = s .. "local a" .. i .. " = " .. i .. "\n" end s = s .. "return function() return " for i = 1, 70 do s = s .. "a" .. i .. "+" end return loadstring(s .. "0 end")
---
local s = "return {" for i = 1, 300 do s = s .. i .. "," end return #loadstring(s .. "}")()
---
local s = "local t = {} " for i = 1, 600 do s = s .. "t['k" .. i .. "'] = " .. i .. " " end return loadstring(s .. " return t.k600, t.k1")()
---
local s = "return " for i = 1, 260 do s = s .. "'" .. i .. "' .. " end return #loadstring(s .. "''")()
---
return bit.tobit(1), bit.tobit(-1), bit.tobit(2^32), bit.tobit(2^31), bit.tobit(0xffffffff), bit.tobit(1.5), bit.tobit(2.5), bit.tobit(-0.5), bit.tobit(2^40 + 5), bit.tobit("10")
---
return bit.tohex(255), bit.tohex(-1), bit.tohex(255, 4), bit.tohex(255, -4), bit.tohex(0xabcdef, 3), bit.tohex(1, 0), bit.tohex(1, 100), bit.tohex(1, -100)
---
return bit.bnot(0), bit.band(0xff, 0x0f), bit.bor(1, 2, 4), bit.bxor(5, 3), bit.lshift(1, 31), bit.lshift(1, 32), bit.rshift(-1, 1), bit.arshift(-8, 1), bit.rol(0x12345678, 4), bit.ror(0x12345678, 4), bit.bswap(0x12345678), bit.rol(1, 0), bit.ror(1, 32), bit.band(5)
---
return bit.band()
---
return bit.band("x")
---
return bit.band(1, {})
---
return bit.lshift(1)
---
return bit.tobit(nil)
---
return struct.pack("bBhHiIlLT", -1, 255, -2, 65535, -3, 4294967295, -4, 5, 6)
---
return struct.pack(">hI", 258, 16909060), struct.pack("<hI", 258, 16909060), struct.pack("i3", -2), struct.pack("I16", 1), struct.pack("c5", "hello!"), struct.pack("s", "abc"), struct.pack("c0", "xyz"), struct.pack("fd", 1.5, 2.5), struct.pack("x"), struct.pack("!4bi", 1, 2), struct.pack("!bd", 1, 2), struct.pack(" b b ", 1, 2)
---
return struct.unpack("bBhH", "\255\255\254\255\255\255"), struct.unpack(">I3", "\1\2\3"), struct.unpack("s", "abc\0def"), struct.unpack("bc0", "\3abcdef"), struct.unpack("<d", struct.pack("<d", 0.1)), struct.unpack("f", struct.pack("f", 0.1)), struct.unpack("b", "abc", 2), struct.unpack("i3", "\254\255\255"), struct.unpack("<l", struct.pack("<l", -2^53)), struct.unpack("I32", ("\1"):rep(32)), struct.unpack("i32", ("\255"):rep(32))
---
return struct.size("bhil"), struct.size("!8bd"), struct.size("c10"), struct.size("i7"), struct.size(""), struct.size("!bhd")
---
return struct.size("s")
---
return struct.size("c0")
---
return struct.pack("z", 1)
---
return struct.pack("i33", 1)
---
return struct.pack("!3b", 1)
---
return struct.pack("b")
---
return struct.pack("b", "x")
---
return struct.pack("c5", "abc")
---
return struct.unpack("i", "abc")
---
return struct.unpack("s", "abc")
---
return struct.unpack("c0", "abc")
---
return struct.unpack("b", "abc", 0)
---
return struct.unpack("b", "abc", -1)
---
return struct.unpack("b", "abc", 4)
---
return struct.unpack("i99999999999", "abc")
---
return struct.pack("b", 300), struct.pack("B", -1), struct.pack("I", 2^40 + 1), struct.pack("L", 2^63), struct.pack("L", 2^64), struct.pack("l", -2^70), struct.pack("i", 1.9), struct.pack("i", -1.9), struct.pack("b", "12")
---
return cmsgpack.pack(0), cmsgpack.pack(127), cmsgpack.pack(128), cmsgpack.pack(255), cmsgpack.pack(256), cmsgpack.pack(65535), cmsgpack.pack(65536), cmsgpack.pack(2^32 - 1), cmsgpack.pack(2^32), cmsgpack.pack(2^53), cmsgpack.pack(2^62), cmsgpack.pack(2^63), cmsgpack.pack(-1), cmsgpack.pack(-32), cmsgpack.pack(-33), cmsgpack.pack(-128), cmsgpack.pack(-129), cmsgpack.pack(-32768), cmsgpack.pack(-32769), cmsgpack.pack(-2^31), cmsgpack.pack(-2^31 - 1), cmsgpack.pack(-2^63), cmsgpack.pack(1.5), cmsgpack.pack(0.1), cmsgpack.pack(1/0), cmsgpack.pack(-0.0), cmsgpack.pack(1e300)
---
return cmsgpack.pack("abc"), cmsgpack.pack(("x"):rep(31)), cmsgpack.pack(("x"):rep(32)), #cmsgpack.pack(("x"):rep(256)), #cmsgpack.pack(("x"):rep(65536)), cmsgpack.pack(true, false, nil), cmsgpack.pack({}), cmsgpack.pack({1,2,3}), cmsgpack.pack({a=1}), cmsgpack.pack({1,nil,3}), cmsgpack.pack({[2]=1}), cmsgpack.pack({[1.5]=1}), cmsgpack.pack({[0]=1}), cmsgpack.pack(print or 1), cmsgpack.pack(type)
---
return cmsgpack.pack()
---
return cmsgpack.pack(0/0), cmsgpack.pack(-(0/0))
---
return struct.pack('>c3Ic3', 'abcd', 7, 'xyz'), struct.pack('c12 < i2', ('x'):rep(12), -2), struct.unpack('>HIc4bi3', struct.pack('>HIc4bi3', 1, 2, 'abcd', -1, -2))
---
local t = {} t.t = t return cmsgpack.pack(t)
---
local t = {} for i = 1, 20 do t = {t} end return cmsgpack.pack(t)
---
return cmsgpack.unpack("\192\195\194\127\255\204\200\205\1\0\206\0\1\0\0\207\0\0\0\1\0\0\0\0\208\128\209\128\0\210\128\0\0\0\211\255\255\255\255\255\255\255\255"), cmsgpack.unpack("\202\63\192\0\0\203\63\240\0\0\0\0\0\0"), cmsgpack.unpack("\147\1\2\3"), cmsgpack.unpack("\129\161a\1"), cmsgpack.unpack("\217\3abc\218\0\3abc\219\0\0\0\3abc"), cmsgpack.unpack("\220\0\2\1\2\221\0\0\0\1\5\222\0\1\1\2\223\0\0\0\1\3\4"), cmsgpack.unpack("")
---
return cmsgpack.unpack("\193")
---
return cmsgpack.unpack("\217")
---
return cmsgpack.unpack("\163ab")
---
return cmsgpack.unpack("\147\1")
---
return cmsgpack.unpack("\129\192\1")
---
return cmsgpack.unpack(5)
---
return cmsgpack.unpack()
---
return cmsgpack.unpack_one("\1\2\3"), cmsgpack.unpack_one("\1\2\3", 1), cmsgpack.unpack_one("\1\2\3", 3), cmsgpack.unpack_one("\1\2\3", 2)
---
return cmsgpack.unpack_one("\1\2\3", 4)
---
return cmsgpack.unpack_one("\1\2\3", -1)
---
return cmsgpack.unpack_limit("\1\2\3", 2), cmsgpack.unpack_limit("\1\2\3", 2, 1), cmsgpack.unpack_limit("\1\2\3", 10), cmsgpack.unpack_limit("\1\2\3", 0), cmsgpack.unpack_limit("\1\2\3", 0, 1)
---
return cmsgpack.unpack_limit("\1\2\3", -1)
---
return cmsgpack.unpack_limit("\1")
---
return cmsgpack.unpack_limit("\1", "x")
---
return cmsgpack._NAME, cmsgpack._VERSION, cmsgpack._COPYRIGHT, cmsgpack._DESCRIPTION, cjson._NAME, cjson._VERSION
---
return cjson.encode(nil)
---
return cjson.encode(cjson.null), cjson.encode(true), cjson.encode("x"), cjson.encode(1), cjson.encode(1.5), cjson.encode(2^53), cjson.encode(1e15), cjson.encode(0.1), cjson.encode(-0.0), cjson.encode({}), cjson.encode({1,2,3}), cjson.encode({a=1}), cjson.encode({1,nil,3}), cjson.encode({[1]=1,[2]=2,[4]=4}), cjson.encode({[1.5]=1}), cjson.encode({{},{}}), cjson.encode({[-1]=1})
---
return cjson.encode("a\"b\\c/d\be\ff\ng\rh\ti\1j\31k\127l\200m")
---
return cjson.encode()
---
return cjson.encode(1, 2)
---
return cjson.encode(print or type)
---
return cjson.encode({type})
---
return cjson.encode({[true]=1})
---
return cjson.encode({[{}]=1})
---
return cjson.encode(1/0)
---
return cjson.encode(0/0)
---
return cjson.encode({1/0})
---
return cjson.encode({[100]=1})
---
return cjson.encode({[10]=1}), cjson.encode({1,2,3,[11]=1,[9]=5})
---
return cjson.encode({[11]=1})
---
local t = {} t.t = t return cjson.encode(t)
---
local t = {} for i = 1, 1001 do t = {t} end return cjson.encode(t)
---
local t = {} for i = 1, 999 do t = {t} end return #cjson.encode(t)
---
return cjson.decode("null") == cjson.null, cjson.decode("true"), cjson.decode("false"), cjson.decode("1"), cjson.decode("-1.5e3"), cjson.decode('"x"'), cjson.decode("[]"), cjson.decode("{}"), cjson.decode("[1,2,[3]]"), cjson.decode(' { "a" : 1 , "b" : [ true , null ] } ')
---
return cjson.decode('"\\u0041\\u00e9\\u20ac\\ud83d\\ude00\\n\\t\\/\\"\\\\"')
---
return cjson.decode('"\\ud83d"')
---
return cjson.decode('"\\ude00"')
---
return cjson.decode('"\\u12"')
---
return cjson.decode('"\\x"')
---
return cjson.decode('"abc')
---
return cjson.decode('')
---
return cjson.decode('[1,2')
---
return cjson.decode('[1,]')
---
return cjson.decode('{1:2}')
---
return cjson.decode('{"a" 1}')
---
return cjson.decode('{"a":1,}')
---
return cjson.decode('{"a":1')
---
return cjson.decode('[1 2]')
---
return cjson.decode('1 2')
---
return cjson.decode('nul')
---
return cjson.decode('tru')
---
return cjson.decode('x')
---
return cjson.decode('-')
---
return cjson.decode('+1')
---
return cjson.decode('01'), cjson.decode('0x10'), cjson.decode('1.'), cjson.decode('.5')
---
return cjson.decode('0x10'), cjson.decode('1.'), cjson.decode('1e5'), cjson.decode('inf'), cjson.decode('-inf'), cjson.decode('Infinity')
---
return cjson.decode('nan') ~= nil, cjson.decode('[NaN]') ~= nil
---
return cjson.decode('1e999'), cjson.decode('12345678901234567890'), cjson.decode('0.1'), cjson.decode('1E2'), cjson.decode('-0')
---
return cjson.decode('"a\0b"')
---
return cjson.decode('[1]\0junk')
---
return cjson.decode('\0\0')
---
return cjson.decode('a\0')
---
return cjson.decode(5), cjson.decode("5")
---
return cjson.decode({})
---
return cjson.decode()
---
return cjson.decode("1", "2")
---
return cjson.decode(("["):rep(1001) .. ("]"):rep(1001))
---
return type(cjson.decode(("["):rep(1000) .. ("]"):rep(1000)))
---
return cjson.decode(("["):rep(10))
---
local c = cjson.new() return c.encode_max_depth(), c.encode_max_depth(5), c.decode_max_depth(3), c.encode_number_precision(), c.encode_number_precision(3), c.encode(1/3), c.encode_keep_buffer(), c.encode_keep_buffer(false), c.encode_invalid_numbers(), c.encode_invalid_numbers(true), c.encode(1/0), c.encode(-1/0), c.encode(0/0), c.encode_invalid_numbers("null"), c.encode(1/0), c.decode_invalid_numbers(), c.decode_invalid_numbers("off"), c.encode_sparse_array(), c.encode_sparse_array(true), c.encode({[100]=1}), c.encode_sparse_array(false, 0), c.encode({[20]=1})
---
local c = cjson.new() c.decode_invalid_numbers(false) return c.decode("0x10")
---
local c = cjson.new() c.decode_invalid_numbers(false) return c.decode("01")
---
local c = cjson.new() c.decode_invalid_numbers(false) return c.decode("inf")
---
local c = cjson.new() c.decode_invalid_numbers(false) return c.decode("-5"), c.decode("0.5"), c.decode("0")
---
local c = cjson.new() c.encode_max_depth(2) return c.encode({{{}}})
---
local c = cjson.new() c.decode_max_depth(2) return c.decode("[[[]]]")
---
return cjson.new().encode_max_depth(0)
---
return cjson.new().encode_max_depth("x")
---
return cjson.new().encode_max_depth(1, 2)
---
return cjson.new().encode_number_precision(15)
---
return cjson.new().encode_number_precision(0)
---
return cjson.new().encode_invalid_numbers("maybe")
---
return cjson.new().encode_keep_buffer(5)
---
return cjson.new().encode_keep_buffer({})
---
return cjson.new().encode_sparse_array(1, 2, 3, 4)
---
return cjson.new().encode_sparse_array(true, -1)
---
return cjson.new().encode_sparse_array("on", 3, 4)
---
local t = cjson.decode('{"b":1,"a":2,"c":3}') t.d = 4 return cjson.encode(t)
---
return cjson.encode(cjson.decode('{"menu":{"id":"file","value":"File","popup":{"menuitem":[{"value":"New","onclick":"CreateNewDoc()"},{"value":"Open","onclick":"OpenDoc()"}]}}}'))
---
local r = {} for i = 1, 5 do r[i] = i * i end return cjson.encode({list = r, count = #r, avg = 11/3, name = "squares", ok = true, none = cjson.null})
---
return 0/0, -(0/0), math.huge - math.huge, 0 * (1/0), math.sqrt(-1), math.log(-1) ~= math.log(-1), tonumber("nan"), tonumber("-nan"), math.acos(2), math.fmod(1, 0), (0/0) + 1, -(-(0/0))
---
local z = 0 return z/z, -(z/z), -z, 0, -0, z * -1
---
local z = 0 return tostring(-z), tostring(z * -1), 1/(-z), string.format("%d %g %f", -z, -z, -z)
---
return ("x"):rep(3, ","), #("x"):rep(1000000)
---
return math.floor(-0.5), math.ceil(-0.5), math.modf(-0.0), math.floor(2^60 + 0.5), math.abs(-0.0)
---
local a = 1 local function f() return a end a = 2 return f()
---
local function f(a, b, c) return a, b, c end return f(1), f(1, 2, 3, 4)
---
local t = {f = function(self, x) return self.v + x end, v = 10} return t:f(5), t.f(t, 6)
---
local mt = {} mt.__index = mt function mt.new(x) return setmetatable({x = x}, mt) end function mt:get() return self.x end function mt.__tostring(s) return "obj" .. s.x end local o = mt.new(5) return o:get(), tostring(o)
---
local t = {} function t.a() return 1 end function t:b() return self == t end return t.a(), t:b()
---
local a = {b = {c = {}}} function a.b.c.d(x) return x end function a.b.c:e(x) return self == a.b.c, x end return a.b.c.d(1), a.b.c:e(2)
---
function x() end
---
x = 1
---
_G.x = 1
---
return x
---
return rawset(_G, "x", 1)
---
string.foo = 1
---
return rawget(_G, "nope")
---
setmetatable(_G, nil)
---
table.insert(string, 1)
---
return next(ARGV), #ARGV, KEYS
---
while true do local x = 1 if x then break end end return "done"
---
local i = 0 while i < 10 do i = i + 1 if i == 5 then break end end return i
---
for i = 1, 3 do for j = 1, 3 do if j == 2 then break end end if i == 2 then return i end end
---
repeat local x = 1 until x == 1 return "ok"
---
local n = 0 repeat n = n + 1 if n > 3 then break end until false return n
---
if nil then return 1 elseif false then return 2 elseif 0 then return 3 else return 4 end
---
local s = 0 for i = 10, 1, -3 do s = s * 10 + i end return s
---
local s = {} for i = 0, 1, 0.1 do s[#s+1] = i end return s, #s
---
for i = 1, 3 do i = i * 10 if i == 20 then return i end end
---
return #"\226\130\172", ("\226\130\172"):byte(1, -1)
---
return "a" .. 1 .. 2.5 .. "b", 1 .. "", -1 .. "", 1e100 .. ""
---
return 1 == 1.0, "1" == 1, 0 == -0, 1e308 * 10 == 1/0
---
return 9007199254740993, 1e23, 123456.789e3, 4.9e-324, 2^1023 * 2, 1.7976931348623157e308
---
return 3 == 3.0000000000000001, 0.1 + 0.2 == 0.3, 0.1 + 0.2
---
local t = {} t[1.0] = "a" t[1] = "b" t["1"] = "c" t[2^53] = "d" return t[1], t["1"], t[2^53], t[2^53 + 1]
---
local t = {10, 20, 30} t[#t + 1] = 40 t[#t] = nil return t, #t
---
local t = {n = 0} for i = 1, 5 do t[i] = i end for i = 1, 5 do t[i] = nil end return t, #t, next(t)
---
local t = {a = 1, b = 2, c = 3} for k in pairs(t) do t[k] = nil end return next(t)
---
local t = {1,2,3,a=4} local n = 0 for k, v in pairs(t) do n = n + 1 t[k] = v * 2 end return n, t
---
local t = {} for i = 1, 10 do t[i] = i end for i, v in ipairs(t) do if i == 5 then t[i + 1] = nil end end return #t
---
return table.concat({1, 2, 3}, 0), table.concat({"a"}, "x", 1, 1)
---
local t = {1,2,3,4,5} table.remove(t, 2) return t, #t
---
return string.format("%s %s", 1, 2, 3), string.format("no args"), string.format("%5s%%", "x")
---
return ("%d items"):format(3), ("abc"):rep(2):upper():sub(2, 4)
---
local ok, err = pcall(function() local t = nil; t.x = 1 end) return ok, err
---
local ok, err = pcall(string.rep) return ok, err
---
local ok, err = pcall(string.rep, "x", {}) return ok, err
---
local f = string.rep return f("x")
---
local t = {f = string.rep} return t.f("x")
---
local t = {f = string.rep} return t:f(1)
---
return ("x"):bad()
---
local s = "x" return s:bad()
---
local t = {} t.x:y()
---
return math.foo()
---
return math.foo.bar
---
local t = setmetatable({}, {__index = function(t, k) return nil end}) return t.a.b
---
local a = {} return a.b + 1
---
local a = {} return 1 + a.b
---
local a, b = 1, "x" return a + b
---
local a = {} return a .. "x"
---
local a = {} return "x" .. a.b
---
local a = {} return "x" .. "y" .. a.b .. "z"
---
return nonexistent + 1
---
return math.floor + 1
---
return -math
---
return #math.floor
---
local f = function() end return f < f
---
return 1 < {}
---
return {} <= 1
---
return "x" > 5
---
return true < false
---
local a
a
 .b = 1
---
local a = 1

local b = a +
  nil
---
local t = {
  1,
  nil + 1,
}
---
local x = foo(
  1,
  2
)
---
local function f()
  error("x")
end

f(
)
---
return 1,
  2,
  nil .. "x"
---
local t = {5, 6, x = 1}
local n = 0
local function f() t = t[2] end
t.x, n = f()
return tostring(t)
---
local t = {5, 6, x = 1}
local k = 1
local function f() k = 2 return 7, 8 end
t[k], t.y = f()
return t[1], t[2], t.y
---
local t = {}
t[0 * -1] = 1
t[0] = 2
for key, value in pairs(t) do return tostring(key), value, t[0], cjson.encode(t), cmsgpack.pack(t) end
---
local n = 0 / 0
return n ^ 3, n ^ 2, n ^ -3, n ^ 0.5, n ^ (1 / 0), n ^ n, (-n) ^ 3, (-n) ^ -2, 2 ^ n, (-1) ^ 0.5, (1 % 0) ^ 7, n ^ 2 ^ 53
---
local r = {} for i, mark in ipairs({true, false, 0, "", {}, cjson.null}) do r[i] = cjson.encode(setmetatable({}, {__is_cjson_array = mark})) end return r
---
local r = {} for i, t in ipairs({{a = 1}, {1, 2, a = 1}, {[2] = 1}, {1, nil, 3}, {1, [100] = 2}, {[true] = 1}, {{}}}) do r[i] = cjson.encode({x = setmetatable(t, {__is_cjson_array = true})}) end return r
---
return cjson.encode({__is_cjson_array = true}), cjson.encode(setmetatable({}, {__index = {__is_cjson_array = true}}))
---
return cjson.encode(setmetatable({1, nil, 3}, {__is_cjson_array = true, __metatable = 1, __index = {7, 8}, __len = function() return 5 end}))
---
return cjson.encode(setmetatable({}, setmetatable({}, {__index = {__is_cjson_array = true}})))
---
local other = cjson.new() return cjson.encode({1, setmetatable({}, setmetatable({}, {__index = function() return other.encode({2}) end})), 3})
---
local m = {} m.__index = m return cjson.encode(setmetatable({}, setmetatable(m, m)))
---
return cjson.encode(setmetatable({}, setmetatable({}, {__index = 5})))
---
return cjson.encode(setmetatable({1}, _G))
---
return cmsgpack.pack(setmetatable({a = 1}, {__is_cjson_array = true}))
---
local c = cjson.new() c.decode_array_with_array_mt(true) local m = getmetatable(c.decode("[]")) return m, getmetatable(c.decode("{}")), cjson.encode(setmetatable({}, m)), pcall(function() m.x = 1 end)
---
local c = cjson.new() c.decode_array_with_array_mt(true) local t = c.decode("[[]]") return getmetatable(t) == getmetatable(t[1])
