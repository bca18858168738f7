/** JSON text: reading it, writing it, and numbers in it. */

import assert from "node:assert/strict";
import {
  COMPACT,
  JsonObject,
  JsonSyntaxError,
  JsonTooLarge,
  typeOf,
  utf8Length,
} from "../../../../../src/json/mod.ts";
import { calculate, numberOf } from "../../../../../src/json/number.ts";
import { JsonWriter } from "../../../../../src/json/serialize.ts";
import { parseJson, utf8 } from "./_space.ts";

const writer = new JsonWriter();
const decoder = new TextDecoder();

function roundTrip(text: string): string {
  return decoder.decode(writer.write(parseJson(utf8(text))));
}

Deno.test("what is written is what was read, without white space", () => {
  for (
    const [text, expected] of [
      [' { "a" : [ 1 , true , null ] } ', '{"a":[1,true,null]}'],
      ['\t[\r\n"x"\n]', '["x"]'],
      [
        '"\\u00e4\\ud834\\udd1e\\/\\b\\f\\n\\r\\t\\"\\\\"',
        '"ä𝄞/\\b\\f\\n\\r\\t\\"\\\\"',
      ],
      ['"\\u0000\\u001f\\u007f\\u2028"', '"\\u0000\\u001f\u007f\u2028"'],
      ['{"b":1,"a":2,"10":3,"9":4}', '{"b":1,"a":2,"10":3,"9":4}'],
      ['{"a":1,"b":2,"a":3}', '{"a":3,"b":2}'],
      [
        '{"__proto__":{"x":1},"constructor":2}',
        '{"__proto__":{"x":1},"constructor":2}',
      ],
      ['{"":""}', '{"":""}'],
      ["[[],{}]", "[[],{}]"],
    ]
  ) assert.equal(roundTrip(text), expected);
  assert.equal(({} as Record<string, unknown>).x, undefined);
});

Deno.test("keys that come again are few or many, the last value counts", () => {
  const many = Array.from({ length: 50 }, (_, i) => `"k${i % 25}":${i}`);
  const object = parseJson(utf8(`{${many.join(",")}}`)) as JsonObject;
  assert.equal(object.size, 25);
  assert.equal(object.get("k3"), 28);
  assert.deepEqual([...object.keys()].slice(0, 3), ["k0", "k1", "k2"]);
});

Deno.test("numbers keep what they are", () => {
  for (
    const [text, expected, type] of [
      ["0", "0", "integer"],
      ["-0", "-0.0", "number"],
      ["1.0", "1.0", "number"],
      ["1e2", "100.0", "number"],
      ["1E+2", "100.0", "number"],
      ["123.456", "123.456", "number"],
      ["9007199254740993", "9007199254740993", "integer"],
      ["-9223372036854775808", "-9223372036854775808", "integer"],
      ["-9223372036854775809", "-9.223372036854776e18", "number"],
      ["18446744073709551615", "18446744073709551615", "integer"],
      ["18446744073709551616", "1.8446744073709552e19", "number"],
      ["1e15", "1000000000000000.0", "number"],
      ["1e16", "1e16", "number"],
      ["0.00001", "0.00001", "number"],
      ["0.000001", "1e-6", "number"],
      ["-1.5e-300", "-1.5e-300", "number"],
      ["5e-324", "5e-324", "number"],
      ["1.7976931348623157e308", "1.7976931348623157e308", "number"],
      ["1e-400", "0.0", "number"],
    ]
  ) {
    assert.equal(roundTrip(text), expected, text);
    assert.equal(typeOf(parseJson(utf8(text))), type, text);
  }
});

Deno.test("what is wrong with a text is said in serde_json's words, with its place", () => {
  for (
    const [text, message] of [
      ["", "EOF while parsing a value at line 1 column 0"],
      ["{", "EOF while parsing an object at line 1 column 1"],
      ["[", "EOF while parsing a list at line 1 column 1"],
      ["[1", "EOF while parsing a list at line 1 column 2"],
      ["[1,", "EOF while parsing a value at line 1 column 3"],
      ["[1,]", "trailing comma at line 1 column 4"],
      ['{"a":1,}', "trailing comma at line 1 column 8"],
      ["[,1]", "expected value at line 1 column 2"],
      ['{"a"', "EOF while parsing an object at line 1 column 4"],
      ['{"a":', "EOF while parsing a value at line 1 column 5"],
      ['{"a" 1}', "expected `:` at line 1 column 6"],
      ["{a:1}", "key must be a string at line 1 column 2"],
      ["[1 2]", "expected `,` or `]` at line 1 column 4"],
      ['{"a":1 "b"}', "expected `,` or `}` at line 1 column 8"],
      ["}", "expected value at line 1 column 1"],
      ["nul", "EOF while parsing a value at line 1 column 3"],
      ["\n\n [tru]", "expected ident at line 3 column 6"],
      ["01", "invalid number at line 1 column 2"],
      ["1.", "EOF while parsing a value at line 1 column 2"],
      ["1.x", "invalid number at line 1 column 3"],
      ["-", "EOF while parsing a value at line 1 column 1"],
      ["-x", "invalid number at line 1 column 2"],
      ["1e", "EOF while parsing a value at line 1 column 2"],
      ["1e400", "number out of range at line 1 column 5"],
      ['"abc', "EOF while parsing a string at line 1 column 4"],
      ['"\\x"', "invalid escape at line 1 column 3"],
      ['"\\u12', "EOF while parsing a string at line 1 column 5"],
      ['"\\u12g4"', "invalid escape at line 1 column 6"],
      ['"\\ud800"', "unexpected end of hex escape at line 1 column 8"],
      ['"\\udc00"', "lone leading surrogate in hex escape at line 1 column 7"],
      [
        '"\u0001"',
        "control character (\\u0000-\\u001F) found while parsing a string at line 1 column 2",
      ],
      ["{} x", "trailing characters at line 1 column 4"],
      ["[".repeat(128), "recursion limit exceeded at line 1 column 128"],
    ]
  ) {
    assert.throws(
      () => parseJson(utf8(text)),
      (error) => error instanceof JsonSyntaxError && error.message === message,
      `${text}: ${message}`,
    );
  }
});

Deno.test("127 levels are read, and siblings do not add up", () => {
  const deep = "[".repeat(127) + "]".repeat(127);
  assert.equal(roundTrip(deep), deep);
  const wide = `[${Array(300).fill("[[]]").join(",")}]`;
  assert.equal(roundTrip(wide), wide);
});

Deno.test("bytes that are not UTF-8 are refused, wherever they stand", () => {
  for (
    const bytes of [
      [0x22, 0x80, 0x22],
      [0x22, 0xc3, 0x22],
      [0x22, 0xed, 0xa0, 0x80, 0x22],
      [0x22, 0x5c, 0x6e, 0xff, 0x22],
      [0x7b, 0x22, 0xff, 0x22, 0x3a, 0x31, 0x7d],
      [0x5b, 0xff, 0x5d],
    ]
  ) {
    assert.throws(
      () => parseJson(Uint8Array.from(bytes)),
      (error) =>
        error instanceof JsonSyntaxError &&
        error.message === "Couldn't parse as UTF-8 string",
      bytes.join(" "),
    );
  }
});

Deno.test("long strings, many elements and wide characters survive", () => {
  const text = JSON.stringify({
    "ascii": "x".repeat(50_000),
    "wide": "𝄞".repeat(20_001),
    "controls": "\u0001".repeat(20_000),
    "many": Array.from({ length: 20_000 }, (_, i) => i),
    ["k".repeat(40_000)]: 1,
  });
  assert.equal(roundTrip(text), text);
});

Deno.test("formats are written between the right things", () => {
  const value = parseJson(utf8('{"a":[1,{"b":[]}],"c":{}}'));
  const format = { indent: "--", newline: "|", space: "_" };
  assert.equal(
    decoder.decode(writer.write(value, format)),
    '{|--"a":_[|----1,|----{|------"b":_[]|----}|--],|--"c":_{}|}',
  );
  assert.equal(
    decoder.decode(writer.write(value, COMPACT)),
    '{"a":[1,{"b":[]}],"c":{}}',
  );
});

Deno.test("a text that would become too long is not written", () => {
  const small = new JsonWriter(50_000);
  const value = parseJson(utf8(`[${"0,".repeat(30_000)}0]`));
  assert.throws(() => small.write(value), JsonTooLarge);
  const nested = parseJson(utf8("[[[[1]]]]"));
  const format = { indent: " ".repeat(20_000), newline: "", space: "" };
  assert.throws(() => small.write(nested, format), JsonTooLarge);
  assert.equal(decoder.decode(small.write(nested)), "[[[[1]]]]");
});

Deno.test("integers of 64 bits wrap round, others become doubles", () => {
  const text = (value: ReturnType<typeof calculate>) =>
    value === undefined ? undefined : decoder.decode(writer.write(value));
  const of = (number: string) => numberOf(number)!;
  const max = "9223372036854775807";
  assert.equal(
    text(calculate("add", of(max), of("1"))),
    "-9223372036854775808",
  );
  assert.equal(text(calculate("multiply", of(max), of("2"))), "-2");
  assert.equal(text(calculate("add", of("1"), of("1.0"))), "2.0");
  assert.equal(
    text(calculate("add", of("9223372036854775808"), of("1"))),
    "9.223372036854776e18",
  );
  assert.equal(calculate("multiply", of("1e308"), of("10")), undefined);
  assert.equal(text(calculate("power", of("2"), of("10"))), "1024");
  assert.equal(text(calculate("power", of("2"), of("64"))), "0");
  // 3 to the power of 2^62 is 1 modulo 2^64, so this is the inverse of 3.
  assert.equal(
    text(calculate("power", of("3"), of(max))),
    "-6148914691236517205",
  );
  assert.equal(text(calculate("power", of("2"), of("-1"))), "0.5");
  assert.equal(text(calculate("power", of("2.0"), of("3"))), "8.0");
});

Deno.test("lengths of strings are those of their UTF-8", () => {
  for (const text of ["", "abc", "äß", "€", "𝄞x", "\u0000"]) {
    assert.equal(utf8Length(text), utf8(text).length, text);
  }
});
