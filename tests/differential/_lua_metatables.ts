/**
 * Random Lua programs that set metatables and use the tables. All end, and few fail.
 * Every metamethod writes to a log, so the order and number of calls are compared too.
 */

import type { SeededRandom } from "../_support/mod.ts";

const OBJECTS = ["a", "b", "c"];
const METATABLES = ["m", "n"];
const NAMES = ["x", "y", "z"];

const START = `local log, store, count = {}, {}, 0
local function name(v)
  return (type(v) == 'table' or type(v) == 'function') and type(v) or tostring(v)
end
local function note(...)
  count = count + 1
  for i = 1, select('#', ...) do log[#log + 1] = name((select(i, ...))) end
  return count
end
local a, b, c = {}, {x = 1, 'one'}, {y = false, 'p', 'q', 'r'}
local m, n = {z = 'm'}, {[2] = 'n'}
local function same(l, r) return note('eq', l, r) % 2 == 0 and 'yes' end
local function method(self, ...) return note('method', self, ...), 'more' end
local function call(self, ...) note('call', self, ...) return ... end
m.f, n.f, m.__call, n.__call = method, method, call, call
m.__index, n.__index = m, n
setmetatable(a, m) setmetatable(b, n) setmetatable(c, m)
`;

/**
 * Tables are shown key by key. Redis reserves a place for a key before it calls
 * `__newindex`, which can change the order of traversal and the length of a list with gaps.
 */
const END = `for _, t in ipairs({a, b, c, store}) do
  for _, k in ipairs({'x', 'y', 'z', 1, 2, 3, 4, true}) do note(rawget(t, k)) end
end
return table.concat(log, ' ')`;

const METAMETHODS: Readonly<Record<string, readonly string[]>> = {
  __index: [
    ...["m", "n", "b", "store", "rawget"],
    "function(t, k) return note('index', t, k), 'more' end",
    "function(t, k) note('index', k) end",
    "function(t, k) return rawset(t, k, note(k))[k] end",
    "function(t, k) return n[k] end",
    "setmetatable({}, {__index = function(t, k) return note(t == a, k) end})",
  ],
  __newindex: [
    ...["store", "b", "rawset", "nil"],
    "function(t, k, v) note('newindex', t, k, v) end",
    "function(t, k, v) rawset(t, k, note(v)) end",
    "setmetatable({x = 0}, {__newindex = function(t, k, v) store[k] = v end})",
  ],
  __call: ["method", "function(...) return arg.n, arg[2] end", "type"],
  __eq: ["same", "same", "same", "rawequal", "nil"],
  __tostring: ["function(t) return 'text' .. note(t) end", "type", "nil"],
};

/** Compiled code leaves these to the interpreter. */
const RARE = [
  ...["m.__metatable = 'locked'", "n.__metatable = false", "m.__index = 'ab'"],
  ...["n.__newindex = 5", "m.__call = b", "m.__call = nil", "a[nil] = 1"],
  ...["setmetatable(a, nil)", "setmetatable(b)", "setmetatable(c, 5)"],
  ...["note(getmetatable('').__index.len('ab'))", "a[0 / 0] = 1"],
  "m.__lt = same table.sort({a, c})",
  "m.__add = method note(a + 1)",
  "n.__concat = method note('s' .. b)",
  "note(('xyz'):gsub('.', a))",
  "note(pcall(a, 1))",
];

/** Generates the programs. */
export class LuaMetatables {
  readonly #random: SeededRandom;

  constructor(random: SeededRandom) {
    this.#random = random;
  }

  program(): string {
    const statements = Array.from(
      { length: this.#random.integer(4, 16) },
      () => `${this.#statement()};\n`,
    );
    return `${START}${statements.join("")}${END}`;
  }

  #statement(): string {
    const random = this.#random;
    const object = random.pick(OBJECTS);
    const value = () => this.#value(2);
    return random.pickWeighted([
      [20, () => {
        const event = random.pick(Object.keys(METAMETHODS));
        const targets = random.pick([...METATABLES, "m n"]).split(" ");
        const method = random.pick(METAMETHODS[event]);
        return targets.map((each) => `${each}.${event} = ${method}`).join(" ");
      }],
      [4, () => `setmetatable(${object}, ${random.pick(METATABLES)})`],
      [16, () => `note(${value()}, ${value()})`],
      [12, () => `${this.#place()} = ${value()}`],
      [4, () => `${this.#place()}, ${this.#place()} = ${value()}, ${value()}`],
      [4, () => `for i = 1, 3 do ${this.#place()} = ${value()} end`],
      [2, () => `rawset(${object}, ${this.#key()}, ${value()})`],
      [2, () => `for i, v in ipairs(${object}) do note(i, v) end`],
      [2, () => `note(unpack(${object}, 1, 4))`],
      [2, () => {
        const list = `setmetatable({'s'}, ${random.pick(METATABLES)})`;
        return `do local t = ${list} table.insert(t, 'u') ` +
          "note(table.concat(t), table.remove(t), #t, next(t)) end";
      }],
      [1, () => `for v in ${object}, 1 do note(v) break end`],
      [1, () => random.pick(RARE)],
    ])();
  }

  #key(): string {
    return this.#random.pick(["1", "2", "3", "4", "true", "'x'", "'' .. 'y'"]);
  }

  #place(): string {
    const random = this.#random;
    const key = random.chance(0.5)
      ? `.${random.pick(NAMES)}`
      : `[${this.#key()}]`;
    return `${random.pick(OBJECTS)}${key}`;
  }

  #value(depth: number): string {
    const random = this.#random;
    const object = () => random.pick(OBJECTS);
    const inner = () => this.#value(depth - 1);
    const isDeep = depth === 0 ? 0 : 1;
    return random.pickWeighted([
      [8, () => this.#place()],
      [4, () => random.pick(["nil", "false", "7", "'s'", "count"])],
      [2, () => `(${object()} ${random.pick(["==", "~="])} ${object()})`],
      [1, () => `(${object()} == setmetatable({}, m))`],
      [1, () => `(getmetatable(${random.pick([object(), "1"])}) == m)`],
      [1, () => `rawget(${object()}, ${this.#key()})`],
      [1, () => `(tostring(${object()}):gsub('0x.*', ''))`],
      [2 * isDeep, () => `${object()}(${inner()}, ${inner()})`],
      [isDeep, () => `setmetatable({}, {__index = m}):f(${inner()})`],
      [isDeep, () => `(${inner()} ${random.pick(["and", "or"])} ${inner()})`],
      [isDeep, () => `name(${inner()}) .. name(${inner()})`],
      [isDeep, () => `({${inner()}, k = ${inner()}, ${inner()}}).k`],
    ])();
  }
}
