import { strict as assert } from "node:assert";
import { toBytes } from "../../../src/base/byte_string.ts";
import {
  latin1FromBytes,
  pooledLatin1,
  writeLatin1,
} from "../../../src/base/latin1.ts";

const GIB = 2 ** 30;

Deno.test("bytes are read wherever they stand in 4 GiB", () => {
  // As the core's memory: only pages that are touched are there.
  const memory = new WebAssembly.Memory({ initial: 65536, maximum: 65536 });
  const bytes = new Uint8Array(memory.buffer);
  const every = Uint8Array.from({ length: 256 }, (_, byte) => byte);
  for (const start of [0, 2 * GIB - 100, 3 * GIB, 4 * GIB - 256]) {
    bytes.set(every, start);
    for (const length of [0, 1, 7, 15, 16, 256]) {
      const text = latin1FromBytes(bytes, start, start + length);
      const codes = Array.from(text, (character) => character.charCodeAt(0));
      assert.deepEqual(codes, [...every.subarray(0, length)]);
    }
  }
  const part = bytes.subarray(3 * GIB, 3 * GIB + 256);
  assert.equal(latin1FromBytes(part, 65, 91), "ABCDEFGHIJKLMNOPQRSTUVWXYZ");
});

const TEXTS = [0, 1, 95, 96, 97, 2047, 2048, 2049, 70_000].flatMap((length) => {
  const ascii = "a\0\x7f".repeat(length).slice(0, length);
  return [ascii, `${ascii}\x80`, `\xff${ascii}`, `${ascii}\xe9${ascii}`];
});

Deno.test("a byte string is written exactly, also beyond 2 GiB", () => {
  const { buffer } = new WebAssembly.Memory({ initial: 2 ** 15 + 4 });
  const memory = new Uint8Array(buffer);
  for (const start of [0, 2 ** 31 + 3]) {
    for (const text of TEXTS) {
      const around = memory.subarray(start, start + text.length + 2).fill(1);
      writeLatin1(text, memory, start + 1);
      assert.deepEqual(around.slice(), toBytes(`\x01${text}\x01`));
    }
  }
});

Deno.test("pooled arrays do not overlap", () => {
  const texts = [...TEXTS, ...TEXTS, ...TEXTS];
  assert.deepEqual(texts.map(pooledLatin1), texts.map(toBytes));
});
