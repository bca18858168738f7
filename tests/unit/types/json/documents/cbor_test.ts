import { strict as assert } from "node:assert";
import { Buffer } from "node:buffer";
import { writeCbor } from "../../../../../src/json/cbor.ts";
import { FLOAT_FORMATS } from "../../../../../src/json/float_formats.ts";
import {
  JsonSyntaxError,
  JsonTooLarge,
} from "../../../../../src/json/problems.ts";
import { COMPACT, JsonWriter } from "../../../../../src/json/serialize.ts";

function textOf(hex: string, bytesMax = Infinity): string {
  const bytes = Buffer.from(hex.replaceAll(" ", ""), "hex");
  const writer = new JsonWriter(bytesMax);
  writer.begin(COMPACT);
  writeCbor(writer, bytes);
  return new TextDecoder().decode(writer.end());
}

Deno.test("CBOR items become the values that RedisJSON holds", () => {
  const cases = {
    "17": "23",
    "18 18": "24",
    "39 0100": "-257",
    "1a ffffffff": "4294967295",
    "1b ffffffffffffffff": "18446744073709551615",
    "3b 7fffffffffffffff": "-9223372036854775808",
    "f9 8000": "-0.0",
    "f9 0001": "5.960464477539063e-8",
    "f9 7c00": "null",
    "fa 47c35000": "100000.0",
    "fb 3fb999999999999a": "0.1",
    "83 f4 f5 f6": "[false,true,null]",
    "63 e282ac": '"€"',
    "a2 6162 80 6161 a0": '{"b":[],"a":{}}',
    "d840 42 01ff": "[1,255]",
    "d848 42 01ff": "[1,-1]",
    "d845 42 feff": "[65534]",
    "d84d 42 feff": "[-2]",
    "d846 44 feffffff": "[4294967294]",
    "d84e 44 feffffff": "[-2]",
    "d847 48 feffffffffffffff": "[18446744073709551614]",
    "d84f 48 feffffffffffffff": "[-2]",
    "d854 44 003e 00c0": "[1.5,-2.0]",
    "d855 44 0000c03f": "[1.5]",
    "d856 48 9a9999999999b93f": "[0.1]",
    "da00010000 42 c03f": "[1.5]",
    "d840 40": "[]",
  };
  for (const [hex, text] of Object.entries(cases)) {
    assert.equal(textOf(hex), text, hex);
  }
});

Deno.test("CBOR that is malformed, or no JSON, is refused", () => {
  for (
    const hex of [
      ...["", "01 01", "19 01", "62 61", "61 ff", "41 00", "a1 01 01", "f7"],
      ...["9f ff", "9b ffffffffffffffff", "3b 8000000000000000"],
      ...["c1 01", "d845 43 000000", "d840 01", `${"81".repeat(100_000)}01`],
    ]
  ) assert.throws(() => textOf(hex), JsonSyntaxError, hex.slice(0, 40));
});

Deno.test("a typed array that would not fit is refused", () => {
  const hex = `d840 59 1000 ${"00".repeat(4096)}`;
  assert.throws(() => textOf(hex, 5000), JsonTooLarge);
});

Deno.test("rounding to half precision gives the nearest value, ties to even", () => {
  const round = FLOAT_FORMATS.get("fp16")!;
  for (let bits = 0; bits < 0x7bff; bits++) {
    const [low, high] = new Float16Array(Uint16Array.of(bits, bits + 1).buffer);
    assert.equal(round(low + (high - low) / 4), low);
    assert.equal(round(-(low + high) / 2), bits % 2 === 0 ? -low : -high);
  }
  assert.deepEqual([65_519, 65_520, 1e300].map(round), [
    ...[65_504, Infinity, Infinity],
  ]);
  assert.equal(FLOAT_FORMATS.get("bf16")!(0.1), 0.10009765625);
});
