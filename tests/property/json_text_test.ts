/** The core's scanners of JSON text beside the parser, and commands on texts beside those on pages. */

import assert from "node:assert/strict";
import { decodeText, fromText, toText } from "../../src/base/byte_string.ts";
import { numberOf } from "../../src/json/number.ts";
import { parseStored } from "../../src/json/parse.ts";
import { JsonSyntaxError } from "../../src/json/problems.ts";
import { JsonWriter } from "../../src/json/serialize.ts";
import { SeededRandom, testSeed } from "../_support/mod.ts";
import { scaled } from "../_support/scale.ts";
import { simulate } from "../_support/simulation/mod.ts";
import {
  canonicalOf,
  JsonSpace,
  utf8,
} from "../unit/types/json/documents/_space.ts";
import { times } from "../unit/types/suite/_fixture.ts";
import { LocalNode } from "../unit/types/suite/_node.ts";
import { nodeOf } from "../unit/types/suite/_simulated.ts";

const decoder = new TextDecoder("utf-8", { ignoreBOM: true });
const writer = new JsonWriter();

const PIECES = [
  ...["a", " ", ",", ":", "[", "]", "{", "}", "é", "€", "😀", "\x7f", "\ufeff"],
  ...['\\"', "\\\\", "\\/", "\\b", "\\f", "\\n", "\\r", "\\t", '\\"a\\":'],
  ...["\\u0022", "\\u005C", "\\u00e9", "\\u07ff", "\\u0800", "\\uFFFF"],
  ...["\\ud83d\\ude00", "\\udbff\\udfff", "\u{10ffff}", "\ud7ff", "\u0800"],
];
const NAMES = [
  ...["a", "ab", "b", "0", "A-_1"],
  ...["", "é", 'q"', "q'", "\\", "a,b", "k".repeat(300)],
];
const EDGES = [
  ...["-0", "-0.0", "0.00", "1e2", "1e-7", "1E+300", "1e999", "0.00001"],
  ...["0.000001", "9223372036854775807", "18446744073709551615", "0.1e1"],
  ...["18446744073709551616", "0.30000000000000004", "9007199254740993.0"],
];

function stringText(random) {
  const piece = () =>
    random.chance(0.7) ? random.pick(PIECES) : random.pick([
      `\\u00${random.integer(0, 0x90).toString(16).padStart(2, "0")}`,
      random.pick(["x", "\\\\"]).repeat(random.integer(1, 70)),
    ]);
  return `"${times(random.integer(0, 5), piece).join("")}"`;
}

function numberText(random, isPlain) {
  if (!isPlain && random.chance(0.2)) return random.pick(EDGES);
  const digits = () =>
    times(
      random.integer(0, isPlain ? 3 : 20),
      () => random.pick([0, random.integer(0, 9)]),
    ).join("");
  const whole = random.integer(1, 9) + digits();
  return random.pick(["", "-"]) + random.pick([
    whole,
    `${random.pick([0, whole])}.${digits()}${random.integer(0, 9)}`,
  ]);
}

/** A plain text repeats no name, and has only short numbers. */
function valueText(random, depth, isPlain = false) {
  const space = () => random.chance(0.9) ? "" : random.pick([..." \t\r\n"]);
  const value = () => space() + valueText(random, depth - 1, isPlain) + space();
  const length = random.integer(0, 5);
  if (depth === 0 || random.chance(0.1)) {
    return random.pick([
      stringText,
      numberText,
      () => random.pick(["true", "false", "null"]),
    ])(random, isPlain);
  }
  if (random.chance(0.5)) return `[${times(length, value)}${space()}]`;
  const names = times(length, () => random.pick(NAMES));
  const members = (isPlain ? [...new Set(names)] : names)
    .map((name) => `${space()}${JSON.stringify(name)}${space()}:${value()}`);
  return `{${members}${space()}}`;
}

function damage(random, bytes) {
  const all = [...bytes];
  const at = random.integer(0, all.length - 1);
  const byte = random.pick([
    random.integer(0, 255),
    all[at] ^ 1 << random.integer(0, 7),
    random.pick(all),
  ]);
  all.splice(
    at,
    random.pick([0, 1, 1, Infinity]),
    ...random.pick([[], [byte]]),
  );
  return new Uint8Array(all);
}

/** The limits of serde_json that `JSON.parse` does not have. */
const STRICTER =
  /^(number out of range|lone leading|unexpected end of hex|recursion limit)/;

Deno.test("the core accepts the texts that JSON.parse does, and keeps their values", async () => {
  const { core } = await JsonSpace.create();
  const random = new SeededRandom(testSeed());
  core.scratch(1024);
  const usedBytes = core.x.memoryUsed();
  const native = (bytes) => {
    try {
      return JSON.stringify(JSON.parse(decodeText(bytes)));
    } catch {
      return undefined;
    }
  };
  for (let i = 0; i < scaled(20_000); i++) {
    const [isPlain, isDamaged] = [i % 2 === 0, i % 4 > 1];
    const valid = utf8(valueText(random, random.integer(0, 2), isPlain));
    const bytes = isDamaged ? damage(random, valid) : valid;
    const told = `seed ${random.seed}: ${decoder.decode(bytes)}`;
    let text;
    try {
      text = canonicalOf(bytes, isDamaged ? random.integer(1, 2) : 2, core);
    } catch (error) {
      if (!(error instanceof JsonSyntaxError)) throw error;
      assert(STRICTER.test(error.message) || !native(bytes), told);
      assert(isDamaged || !isPlain, told);
      continue;
    }
    assert(native(bytes), told);
    assert.equal(native(text), native(bytes), told);
    assert.deepEqual(writer.write(parseStored(text)), text, told);
  }
  core.scratch(1024);
  assert.equal(core.x.memoryUsed(), usedBytes);
});

Deno.test("the core writes every double as the host does, however it was written", () => {
  const random = new SeededRandom(testSeed());
  const view = new DataView(new ArrayBuffer(8));
  const word = () =>
    random.pick([
      0,
      2 ** 32 - 1,
      ...times(6, () => random.integer(0, 2 ** 32 - 1)),
    ]);
  const double = () => {
    view.setUint32(0, word());
    view.setUint32(4, word());
    if (random.chance(0.7)) view.setUint16(0, random.integer(0x3ed0, 0x4350));
    const value = view.getFloat64(0);
    return !Number.isFinite(value)
      ? 0.5
      : random.chance(0.2)
      ? Math.fround(value % 1e30)
      : value;
  };
  const forms = [
    String,
    (value) => value.toPrecision(random.integer(15, 18)),
    (value) => value.toExponential(random.integer(0, 20)),
    (value) => String(value).replace(/(?<=\.\d*)\d$/, random.integer(0, 9)),
  ];
  for (let round = 0; round < scaled(200, "AIKV_JSON_ROUNDS"); round++) {
    const texts = times(1000, () => random.pick(forms)(double()))
      .concat(times(10, () => `${2 ** random.integer(-1074, 1023)}`))
      .filter((text) => Number.isFinite(Number(text)));
    const bytes = utf8(`[${texts}]`);
    const expected = decoder.decode(writer.write(texts.map(numberOf))).split(
      ",",
    );
    decoder.decode(canonicalOf(bytes)).split(",").forEach((text, i) =>
      assert.equal(text, expected[i], texts[i])
    );
  }
});

Deno.test("the core takes wide objects, repeated names and numbers that grow", async () => {
  const space = await JsonSpace.create();
  const names = (count, period = count) =>
    times(count, (i) => `"k${i % period}":${i}`);
  const counts = [8, 12, 13, 1023, 1024, 1025, 30_000];
  for (
    const text of [
      '{"a":1,"\\u0061":2}',
      ...counts.map((count) => `{${names(count)},"k7":{${names(count, 3)}}}`),
      ...counts.map((count) => `{${names(count)},"k":{"k7":0}}`),
      ...[1, 70_000].map((period) =>
        `{${names(200_000, period).map((one) => one.replace(/\d{3}$/, ""))}}`
          .replaceAll(/:([,}])/g, ":0$1")
      ),
    ]
  ) {
    space.store("k", text);
    assert(
      space.text("k") === JSON.stringify(JSON.parse(text)),
      text.slice(0, 99),
    );
  }
  for (const count of counts) {
    space.store("k", `[${"1e15,".repeat(count)}1e2]`);
    assert(space.text("k") === `[${"1000000000000000.0,".repeat(count)}100.0]`);
  }
});

/** A path that mostly leads somewhere in a value. */
function pathIn(random, value) {
  let path = "$";
  while (typeof value === "object" && value !== null && random.chance(0.85)) {
    const isArray = Array.isArray(value);
    const key = isArray
      ? random.integer(-2, value.length)
      : random.pick([...Object.keys(value), random.pick(NAMES)]);
    value = isArray ? value.at(key) : value[key];
    const plain = isArray
      ? `[${key}]`
      : random.pick([`[${JSON.stringify(key)}]`, `['${key}']`, `.${key}`]);
    path += random.chance(0.8) ? plain : random.pick([
      ...[".*", "..*", "..a", "[::-1]", "[2,0,2]", '["b","a"]'],
      ...["[?(@.a)]", "[?(@>0)]", "[?(@==$.a)]"],
    ]);
  }
  if (random.chance(0.05)) return decoder.decode(damage(random, utf8(path)));
  return random.chance(0.8) ? path : path.slice(1) || ".";
}

function commandOn(random, document) {
  const path = pathIn(random, document);
  const value = () => valueText(random, random.integer(0, 2));
  const index = () => `${random.integer(-3, 4)}`;
  const [name, ...rest] = random.pick([
    ...["GET", "MGET", "TYPE", "RESP", "ARRLEN", "OBJLEN", "OBJKEYS", "STRLEN"]
      .concat("DEL", "DEL", "CLEAR", "TOGGLE", "ARRPOP").map(
        (name) => () => [name],
      ),
    ...["SET", "SET", "MERGE", "MERGE", "ARRINDEX", "ARRAPPEND"]
      .map((name) => () => [name, value()]),
    () => ["GET", pathIn(random, document), "INDENT", " "],
    () => ["MSET", value(), "k", pathIn(random, document), value()],
    () => ["NUMINCRBY", numberText(random, false)],
    () => ["STRAPPEND", stringText(random)],
    () => ["ARRINSERT", index(), value(), value()],
    () => ["SET", value(), random.pick(["NX", "xx"])],
    () => ["ARRAPPEND", value(), value()],
    () => ["ARRPOP", index()],
    () => ["ARRTRIM", index(), index()],
  ])();
  return [`JSON.${name}`, "k", path, ...rest].map(fromText);
}

/** A local client reaches the kernels only through a transaction. */
function transact(node, command) {
  return [["MULTI"], command, ["EXEC"]].map((each) => node.send(each))[2][0];
}

/** A text of many pieces, with a wide object, a long array and a long string. */
function longText(random) {
  const values = () =>
    times(random.integer(0, 300), () => valueText(random, 1, true));
  const members = values().map((value, i) => `"k${i}":${value}`);
  const parts = times(
    random.integer(0, 300),
    () => stringText(random).slice(1, -1),
  );
  return `{"a":[${values()}],"b":{${members}},"0":"${parts.join("")}","ab":${
    valueText(random, 3, true)
  }}`;
}

Deno.test("handlers and kernels do the same on a text as on pages", async () => {
  const random = new SeededRandom(testSeed());
  const onText = await LocalNode.start({ "fast-lane": "no" });
  const inLane = await LocalNode.start();
  await simulate(async (world) => {
    const paged = async (name, settings) =>
      nodeOf(await world.start(name, `storage-engine lsm\n${settings}`));
    const onPages = await paged("a", "lsm-paging-threshold 1\nfast-lane no");
    const others = [onText, inLane, await paged("b", "lsm-paging-threshold 1")];
    const outcome = (node, command) => {
      const reply = transact(node, command);
      return [
        reply instanceof Error ? reply.message : reply,
        node.run("JSON.GET", "k"),
        node.server.core.x.dirtyCount(),
      ];
    };
    const rounds = scaled(600);
    for (let round = 0; round < rounds; round++) {
      const text = round % 3 === 0
        ? longText(random)
        : valueText(random, 3, true);
      for (const node of [onPages, ...others]) {
        node.run("JSON.SET", "k", "$", fromText(text));
      }
      for (let step = 0; step < 10; step++) {
        const before = onPages.run("JSON.GET", "k");
        if (before === null) break;
        const command = commandOn(random, JSON.parse(toText(before)));
        const expected = outcome(onPages, command);
        const told = `seed ${random.seed}, round ${round}: ${
          command.join(" ")
        }`;
        for (const node of others) {
          assert.deepEqual(outcome(node, command), expected, told);
        }
      }
      for (const node of others) node.check(`round ${round}`);
    }
    const { laneCommands } = inLane.server.stats;
    assert(laneCommands > rounds / 2, `${laneCommands}`);
  });
});

Deno.test("the kernel adds numbers as the handler does", async () => {
  const random = new SeededRandom(testSeed());
  const open = await LocalNode.start();
  const closed = await LocalNode.start({ "fast-lane": "no" });
  const { stats } = open.server;
  const number = () => numberText(random, random.chance(0.7));
  const rounds = scaled(3000);
  let ranCount = 0;
  for (let round = 0; round < rounds; round++) {
    const [value, operand] = [number(), number()];
    for (const node of [open, closed]) {
      node.send(["JSON.SET", "k", "$", `[${value}]`]);
    }
    const command = ["JSON.NUMINCRBY", "k", "$[0]", operand];
    const before = stats.laneCommands;
    assert.equal(
      String(transact(open, command)),
      String(closed.send(command)),
      `${value} + ${operand}`,
    );
    ranCount += stats.laneCommands - before;
  }
  assert(ranCount > rounds / 3, `${ranCount}`);
});

Deno.test("matches within each other all get the value as it was given", async () => {
  const node = await LocalNode.start();
  node.run("JSON.SET", "k", "$", "[[0],[0]]");
  node.run("JSON.SET", "k", "$..*", "[1]");
  assert.equal(node.run("JSON.GET", "k"), "[[[1]],[[1]]]");
});
