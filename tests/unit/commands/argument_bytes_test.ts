/** Option words and integers, read from the bytes of arguments. */

import assert from "node:assert/strict";
import { toBytes } from "../../../src/base/byte_string.ts";
import {
  shortIntegerAt,
  wordAt,
} from "../../../src/framework/argument_bytes.ts";

/** Reads a text that stands between other bytes. */
function read<Value>(
  reader: (bytes: Uint8Array, start: number, length: number) => Value,
  text: string,
): Value {
  return reader(toBytes(`7${text}7`), 1, text.length);
}

Deno.test("a word is read in lower case and up to a zero byte, whatever was read before", () => {
  const cases = [
    ["NX", "nx"],
    ["nX", "nx"],
    ["", ""],
    ["\0a", ""],
    ["GT\0x", "gt"],
    ["\xc9X", "\xc9x"],
    ["\xe9X", "\xe9x"],
    ["@[", "@["],
    ["`{", "`{"],
    ["A".repeat(25), "a".repeat(25)],
  ];
  for (let i = 0; i < 5000; i++) cases.push([`W${i}`, `w${i}`]);
  for (const [text, word] of [...cases, ...cases]) {
    assert.equal(read(wordAt, text), word);
  }
});

Deno.test("a short integer is read by Redis's strict rules", () => {
  for (const value of [0, 7, -1, 10, 999999999999999, -999999999999999]) {
    assert.equal(read(shortIntegerAt, String(value)), value);
  }
  const others = [
    "",
    "-",
    "-0",
    "00",
    "01",
    "-01",
    "+1",
    " 1",
    "1 ",
    "1.0",
    "--1",
    "1:",
    "/",
    "1\0",
    "1000000000000000",
  ];
  for (const text of others) {
    assert.equal(read(shortIntegerAt, text), undefined, text);
  }
});
