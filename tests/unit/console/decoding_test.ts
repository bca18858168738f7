import { strict as assert } from "node:assert";
import { gzipSync } from "node:zlib";
import { encode, ExtData } from "@msgpack/msgpack";
import {
  decode,
  decodeGzip,
  previewOf,
} from "../../../console/decoding/decode.ts";
import {
  DEPTH_MAX,
  ELEMENTS_MAX,
  SHOWN_BYTES_MAX,
} from "../../../console/decoding/limits.ts";
import { messagePackToJson } from "../../../console/decoding/message_pack.ts";
import { toBytes } from "../../../console/keys/bytes.ts";

const hex = (digits: string): Uint8Array =>
  Uint8Array.fromHex(digits.replaceAll(" ", ""));

Deno.test("MessagePack keeps 64-bit integers, and marks what JSON lacks", () => {
  const value = [
    2n ** 64n - 1n,
    NaN,
    hex("ff00"),
    new Date(0),
    new ExtData(5, hex("01")),
    "é\u202e",
    null,
  ];
  assert.equal(
    messagePackToJson(encode(value, { useBigInt64: true })),
    '[18446744073709551615,"<NaN>","<binary ff00>","<timestamp 1970-01-01T00:00:00.000Z>",' +
      '"<extension 5: 01>","é\\u202e",null]',
  );
});

Deno.test("the keys of a MessagePack map keep their order, whatever their type", () => {
  assert.equal(
    messagePackToJson(hex("84 02 c3 01 c2 a131 c0 91a161 00")),
    `{"2":true,"1":false,"1":null,"['a']":0}`,
  );
});

Deno.test("text, scalars and incomplete MessagePack are not decoded", () => {
  const texts = ["", "7", "plain", "[oops", "\u0710\u0712"].map(toBytes);
  for (
    const bytes of [
      ...texts,
      ...["a161", "9201", "910101", "ddffffffff"].map(hex),
    ]
  ) {
    assert.equal(decode(bytes), undefined, bytes.toHex());
  }
});

Deno.test("MessagePack beyond the limits gets a message", () => {
  const nested = (depth: number): Uint8Array => hex(`${"91".repeat(depth)}01`);
  assert.equal(
    decode(nested(DEPTH_MAX))!.text!.split("\n").length,
    2 * DEPTH_MAX + 1,
  );
  assert.match(decode(nested(DEPTH_MAX + 1))!.problem!, /more than 32 levels/);
  assert.match(
    decode(hex("8101".repeat(100_000)))!.problem!,
    /more than 32 levels/,
  );
  const wide = encode(new Array(ELEMENTS_MAX + 1).fill(1));
  assert.match(decode(wide)!.problem!, /more than 200,000 elements/);
  // Each of these headers declares an array of 65,535 elements.
  assert.match(decode(hex("dcffff".repeat(100_000)))!.problem!, /elements/);
});

Deno.test("the content of gzip is decoded in turn", async () => {
  const cases: [Uint8Array, string, string][] = [
    [toBytes('{"a":1.50}'), "10 B of JSON", '{\n  "a": 1.50\n}'],
    [encode({ a: 1 }), "4 B of MessagePack", '{\n  "a": 1\n}'],
    [toBytes("Grüße\n"), "8 B of text", "Grüße\n"],
    [hex("00ff"), "2 B of binary data", "\\x00\\xff"],
  ];
  for (const [content, format, text] of cases) {
    assert.deepEqual(await decodeGzip(gzipSync(content)), { format, text });
  }
});

Deno.test("gzip that expands too far or is corrupt gets a message", async () => {
  const letters = (count: number): Uint8Array => gzipSync("a".repeat(count));
  assert.equal(
    (await decodeGzip(letters(SHOWN_BYTES_MAX))).text!.length,
    SHOWN_BYTES_MAX,
  );
  assert.match(
    (await decodeGzip(letters(SHOWN_BYTES_MAX + 1))).problem!,
    /more than 4\.0 MB/,
  );
  assert.match(
    (await decodeGzip(letters(100).subarray(0, 14))).problem!,
    /truncated/,
  );
});

Deno.test("a row names the format of a binary value instead of listing its bytes", () => {
  assert.deepEqual(previewOf(toBytes("Grüße")), { text: "Grüße" });
  assert.deepEqual(previewOf(encode({ a: 1 })), {
    note: "MessagePack, 4 B",
    text: '{"a":1}',
  });
  assert.match(previewOf(gzipSync("a")).note!, /^gzip, \d+ B$/);
  assert.deepEqual(previewOf(new Uint8Array(1536)), {
    note: "binary, 1.5 KB",
    text: `${"\\x00".repeat(16)}…`,
  });
});
