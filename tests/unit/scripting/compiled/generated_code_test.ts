/** The text of compiled scripts: an attacker writes scripts, and V8 runs what becomes of them. */

import { strict as assert } from "node:assert";
import { Bail } from "../../../../src/scripting/compiled/bail.ts";
import { Unsupported } from "../../../../src/scripting/compiled/code.ts";
import { InterpreterCalls } from "../../../../src/scripting/compiled/interpreter_calls.ts";
import { Library } from "../../../../src/scripting/compiled/library.ts";
import {
  compileProgram,
  translate,
} from "../../../../src/scripting/compiled/program.ts";
import { begin } from "../../../../src/scripting/compiled/stack.ts";
import {
  globalsOf,
  HeapFull,
  meter,
  setHeapGauge,
  SyntaxProblem,
  Table,
} from "../../../../src/scripting/lua/mod.ts";
import { SeededRandom, testSeed } from "../../../_support/mod.ts";
import { CompiledPrograms } from "../../../differential/_compiled_programs.ts";
import { Interpreter } from "../../../differential/_lua_driver.ts";
import { LuaGenerator } from "../../../differential/_lua_generator.ts";
import { LuaStatements } from "../../../differential/_lua_statements.ts";

function newLibrary(): Library {
  const { state } = new Interpreter();
  return new Library(globalsOf(state), new InterpreterCalls(state), {});
}

/** Words of JavaScript, and members of its objects, that generated code has. */
const WORDS: ReadonlySet<string> = new Set(
  ("break const else false for if let new null return true typeof undefined " +
    "names pause places KEYS ARGV key value next steps").split(" "),
);

/** Strings, numbers, words, signs. */
const PIECE =
  /"(?:[^"\\\n]|\\.)*"|\d+(?:\.\d+)?(?:e[+-]\d+)?(?!\w)|[A-Za-z_$][\w$]*|\s+|[-+*/<>=!?:;,.(){}[\]]|&&|\|\|/y;

/** Undefined if the script is left to the interpreter. */
function textOf(source: string, library: Library): string | undefined {
  try {
    const { text, names } = translate(source, library);
    PIECE.lastIndex = 0;
    let at = 0;
    for (; at < text.length; at = PIECE.lastIndex) {
      const piece = PIECE.exec(text)?.[0];
      assert.ok(piece, `${source}\n${text.slice(at, at + 80)}`);
      const isKnown = !/^[A-Za-z_$]/.test(piece) || WORDS.has(piece) ||
        Object.hasOwn(names, piece) || /^[a-z]\d+$/.test(piece);
      assert.ok(isKnown, `${piece} in ${text}`);
      assert.ok(
        !piece.startsWith('"') || typeof JSON.parse(piece) === "string",
      );
    }
    return text;
  } catch (error) {
    if (error instanceof Unsupported || error instanceof SyntaxProblem) {
      return undefined;
    }
    throw error;
  }
}

/** A string of Lua's, each of whose bytes is written as it is or by its number. */
function luaString(text: string): string {
  const bytes = Array.from(
    text,
    (each) =>
      /[\\"\n\r\0]/.test(each)
        ? `\\${String(each.charCodeAt(0)).padStart(3, "0")}`
        : each,
  );
  return `"${bytes.join("")}"`;
}

const NASTY = [
  ...'" \' ` \\ \\" \n \r \0 \x7f \x85 \xa0 \xff ${1} */ /* // <!-- -->'.split(
    " ",
  ),
  ...["\\u2028", "\xe2\x80\xa8", "\xe2\x80\xa9", '");process.exit();("'],
  ...["__proto__", "constructor", "prototype", "toString", "valueOf", "then"],
  ...["hasOwnProperty", "__defineGetter__", "caller", "arguments", "this"],
  ...["length", "name", "call", "names", "v1", "s0", "f0", "t1", "", " "],
  "x".repeat(100_000),
];

const NUMERALS = [
  ...["0x7fffffff", "0xffffffffffffffffffff", "1e308", "1e999", "5e-324"],
  ...["1e21", "1e-7", ".5", "3.", "0X1f", "010", "123456789012345678901234"],
];

/** Scripts with a text wherever a script can have one. */
function scriptsWith(text: string): readonly string[] {
  const quoted = luaString(text);
  const name = /^[a-z_]\w*$/i.test(text) && text !== "then" ? text : "plain";
  return [
    `return ${quoted}`,
    `return ${quoted} .. ${quoted} == ${quoted}`,
    `local t = { [${quoted}] = 1, ${name} = 2 } return { t[${quoted}], t.${name} }`,
    `local t = {} local before = t[${quoted}] t[${quoted}] = { x = 1 } return { before, t.x, t }`,
    `local ${name} = 1 local function f(${name}) return ${name} end return f(${name})`,
    `local t = { ${name} = function(self) return self ~= nil end } return t:${name}()`,
    `return (${quoted}):${name}()`,
    `return string[${quoted}]`,
    `return string.${name}`,
    `return (string.gsub(${quoted}, ".", { a = ${quoted} }))`,
    `--[==[ ${text.replaceAll("]", "")} ]==] return 1`,
  ];
}

function* generated(seed: number): Iterable<string> {
  const random = new SeededRandom(seed);
  const expressions = new LuaGenerator(random);
  const statements = new LuaStatements(random);
  for (let i = 0; i < 1000; i++) {
    yield expressions.program();
    yield statements.program();
    const parts = Array.from(
      { length: 3 },
      () => random.pick(NASTY).slice(0, 50),
    );
    yield random.pick(scriptsWith(parts.join("")));
  }
}

const seed = testSeed();
Deno.test(`generated code is made of known words, numbers and quoted strings (AIKV_TEST_SEED=${seed})`, () => {
  const library = newLibrary();
  let count = 0;
  for (
    const script of [
      ...NASTY.flatMap(scriptsWith),
      ...NUMERALS.map((numeral) => `return { ${numeral}, -${numeral} }`),
      ...generated(seed),
    ]
  ) {
    if (textOf(script, library) !== undefined) count++;
  }
  assert.ok(count > 1000, `${count} are compiled`);
});

/** All that scripts could reach if names of theirs were looked up in JavaScript's objects. */
function javascriptObjects() {
  return [Object, Function, Array, String, Number, Map, Table].flatMap((each) =>
    [each, each.prototype].map((object) =>
      Object.getOwnPropertyDescriptors(object)
    )
  );
}

Deno.test("scripts neither see nor change objects of JavaScript's", () => {
  const before = javascriptObjects();
  const both = new CompiledPrograms();
  let ended = 0;
  for (const script of NASTY.flatMap(scriptsWith)) {
    const compiled = both.run(script);
    if (compiled === undefined) continue;
    ended++;
    assert.equal(compiled, both.interpreter.run(script), script);
  }
  assert.ok(ended > 100, `${ended} have ended`);
  assert.deepEqual(javascriptObjects(), before);
});

Deno.test("compiled functions leave the server its part of the stack", () => {
  const sums = "n = (n * 2 + n) - (n * 2 + n) ";
  const library = newLibrary();
  for (
    const script of [
      `local function f(n) ${sums.repeat(200)} return f(n) + 1 end return f(1)`,
      "local function f(...) return f(...) end return f(unpack({}, 1, 5000))",
      "local function f() return pcall(f) end return f()",
      "local function f() table.sort({ 2, 1, 'a' }, f) return true end return f()",
    ]
  ) {
    const program = compileProgram(script, library, () => {});
    assert.ok(program, script);
    begin();
    assert.throws(() => program.run(new Table(), new Table()), Bail, script);
  }
});

Deno.test("texts that V8 has to copy are announced before", () => {
  const library = newLibrary();
  const uses = ["u:byte(1)", "u:sub(2)", "tonumber(u)", "u < 'y'", "u + 0"];
  const programs = uses.map((use) => {
    const script = `local s = ("x"):rep(100) local u = s
      for i = 1, 9 do u = u .. s end
      return ${use}`;
    return [use, compileProgram(script, library, () => {})!] as const;
  });
  setHeapGauge(() => 0);
  try {
    for (const [use, program] of programs) {
      begin();
      meter.bytes = 0;
      assert.throws(() => program.run(new Table(), new Table()), HeapFull, use);
    }
  } finally {
    setHeapGauge(() => Infinity);
  }
});
