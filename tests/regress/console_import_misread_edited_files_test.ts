/** The import merged the keys of a Windows-1252 file, ignored `ExpiresAt`, and refused lines without a cause. */

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { parseExport } from "../../console/keys/parse_export.ts";

const TIME = 1_800_000_000_000;
const line = (fields: string) => `{${fields},"dump":"AAAA"}\r\n`;
const CAFES = line('"key":"café"') + line('"key":"cafè"');

function parse(text: string, encoding = "utf8") {
  return parseExport(Buffer.from(text, encoding)).map((
    key,
  ) => [Buffer.from(key.name).toString(), key.expiresAt]);
}

Deno.test("the import reads UTF-8, and refuses other encodings", () => {
  assert.deepEqual(parse(`\ufeff${CAFES}`), [["café", 0], ["cafè", 0]]);
  assert.throws(() => parse(`\ufeff${CAFES}`, "utf16le"), /UTF-16.*as UTF-8/);
  assert.throws(() => parse(CAFES, "latin1"), /Line 1 .* as UTF-8/);
  assert.deepEqual(parse(line(String.raw`"key":"😀\":\\xef\\xbf\\xbd\\\\"`)), [[
    '😀":\ufffd\\',
    0,
  ]]);
});

Deno.test("the import reads an expiry time as other programs write it", () => {
  for (
    const [field, time] of [
      [`"ExpiresAt":${TIME}`, TIME],
      [`"expires_at" : "${TIME}"`, TIME],
      ['"expiresAt":null', 0],
      ['"expiresAt":0', 0],
    ]
  ) {
    assert.deepEqual(parse(line(`"Key":"a",${field}`)), [["a", time]]);
  }
});

Deno.test("the import names the line and the cause instead of dropping anything", () => {
  for (
    const [text, cause] of [
      [line('"key":"a","ttl":5'), 'field "ttl"'],
      [line('"key":"a","key":"b"'), 'repeats the field "key"'],
      [line('"key":"a","KEY":"b"'), 'repeats the field "KEY"'],
      [line(String.raw`"key":"caf\\xc3\\xa9"`), 'key "café" of line 1'],
      [line(String.raw`"key":"\ud800"`), "unreadable character"],
      [line('"key":"a","expiresAt":1800000000'), "1800000000, .* milliseconds"],
      [line('"key":"a","expiresAt":"01/02/2030"'), "2030.* milliseconds"],
      [line('"key":7'), '"key" .* not a string'],
      ['{"key":"a"}', '"dump" is missing'],
      ['{"key":"a","dump":"?"}', "Base64"],
      ['{"key":"a","du', "one JSON object"],
      ["null", "one JSON object"],
    ]
  ) assert.throws(() => parse(CAFES + text), new RegExp(`Line 3 .*${cause}`));
});
