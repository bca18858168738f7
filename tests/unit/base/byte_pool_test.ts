import { strict as assert } from "node:assert";
import { borrowBytes, returnBytes } from "../../../src/base/byte_pool.ts";

Deno.test("a borrowed array has room, and no other borrower has it", () => {
  const lengths = [0, 1, 127, 128, 129, 4096, 32767, 32768, 32769, 100_000];
  for (let round = 0; round < 3; round++) {
    const arrays = [...lengths, ...lengths].map((length) => {
      const bytes = borrowBytes(length);
      assert.ok(bytes.length >= length && bytes.length <= 128 + 2 * length);
      return bytes;
    });
    assert.equal(new Set(arrays.map((one) => one.buffer)).size, arrays.length);
    arrays.forEach(returnBytes);
  }
});

Deno.test("returned arrays are lent again, up to half a megabyte of them", () => {
  const borrow = () => Array.from({ length: 1000 }, () => borrowBytes(2048));
  const first = new Set(borrow());
  for (const bytes of first) returnBytes(bytes);
  const count = borrow().filter((bytes) => first.has(bytes)).length;
  assert.ok(count > 100 && count <= 256, `${count} were lent again`);
});

Deno.test("a long array is lent again, but only once and for a similar length", () => {
  const bytes = borrowBytes(2 ** 20);
  returnBytes(bytes);
  assert.ok(borrowBytes(2 ** 20 + 1) !== bytes);
  assert.ok(borrowBytes(2 ** 19) !== bytes);
  assert.ok(borrowBytes(2 ** 20 - 1) === bytes);
  assert.ok(borrowBytes(2 ** 20) !== bytes);
});
