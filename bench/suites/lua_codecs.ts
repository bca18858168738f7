/**
 * Scripts that pack values and take them apart again. What they read differs from
 * turn to turn, as it does between calls of a script.
 */

/** What BullMQ sends with each job: a list with nils in it, and options of two bytes' length. */
const JOBS = `local p, nils, jobs = cmsgpack.pack, string.rep('\\192', 5), {}
for i = 1, 100 do
  jobs[i] = {
    '\\153' .. p('bull:mail:') .. p('') .. p('send') ..
      p(1766500000000.5 + i) .. nils,
    '\\222\\0\\3' .. p('attempts') .. p(3) .. p('delay') .. p(i * 100) ..
      p('backoff') .. '\\222\\0\\2' .. p('type') .. p('fixed') ..
      p('delay') .. p(1000)
  }
end `;

/** Objects as applications keep them. */
const USERS = `local users = {}
for i = 1, 100 do
  users[i] = {id = i, name = 'user ' .. i, email = 'u' .. i .. '@example.com',
    isActive = i % 2 == 0, score = i / 8}
end
`;

const ORDERS = `local orders = {}
for i = 1, 475 do
  orders[i] = {id = 'order:' .. i, total = i * 1.25, paid = i % 3 == 0,
    lines = {{sku = 'A' .. i, count = i % 5}, {sku = 'B' .. i, count = 1}},
    address = {street = 'Long Street ' .. i, city = 'Springfield',
      zip = tostring(10000 + i)}, note = 'Please "ring" twice\\n'}
end
`;

const NUMBERS =
  "local numbers = {} for i = 1, 1000 do numbers[i] = i * 37 end ";

/** Loops by what they do. All read what they have made, or else V8 would not join it. */
export const CODECS: Readonly<Record<string, string>> = {
  "a job's options unpacked":
    `${JOBS}local s = 0 for i = 1, 100000 do local job = jobs[i % 100 + 1] local a, o = cmsgpack.unpack(job[1]), cmsgpack.unpack(job[2]) s = s + #a[3] + o.delay end return s`,
  "a record packed":
    `${USERS}local s = 0 for i = 1, 200000 do s = s + string.byte(cmsgpack.pack(users[i % 100 + 1]), 2) end return s`,
  "a small object decoded":
    `${USERS}local texts = {} for i = 1, 100 do texts[i] = cjson.encode(users[i]) end local s = 0 for i = 1, 200000 do s = s + cjson.decode(texts[i % 100 + 1]).id end return s`,
  "a small object encoded":
    `${USERS}local s = 0 for i = 1, 200000 do s = s + string.byte(cjson.encode(users[i % 100 + 1]), 2) end return s`,
  "a new object encoded":
    "local s = 0 for i = 1, 200000 do s = s + string.byte(cjson.encode({id = i, count = i % 10, state = 'open'}), 2) end return s",
  "1,000 numbers decoded":
    `${NUMBERS}local text, s = cjson.encode(numbers), 0 for i = 1, 2000 do s = s + #cjson.decode(text) end return s`,
  "1,000 numbers encoded":
    `${NUMBERS}local s = 0 for i = 1, 2000 do s = s + string.byte(cjson.encode(numbers), 2) end return s`,
  "a document of 100 KB decoded":
    `${ORDERS}local text, s = cjson.encode(orders), 0 for i = 1, 50 do s = s + #cjson.decode(text) end return s`,
  "a document of 100 KB encoded":
    `${ORDERS}local s = 0 for i = 1, 50 do s = s + string.byte(cjson.encode(orders), 2) end return s`,
  "structures packed and unpacked":
    "local s = 0 for i = 1, 200000 do local a, b, c = struct.unpack('>HIc4', struct.pack('>HIc4', i % 1000, i, 'abcd')) s = s + a + b + #c end return s",
};
