import { strict as assert } from "node:assert";
import fc from "../../../_support/fast_check.ts";
import { compareBytes } from "../../../../console/keys/bytes.ts";
import { KeyTable } from "../../../../console/keys/key_table.ts";

const letter = fc.constantFrom(0, 1, 0x61, 0x62, 0xff);
const name = fc.oneof(
  fc.array(letter, { maxLength: 9 }),
  // Long ones that differ at their ends only.
  fc.array(letter, { maxLength: 5 })
    .map((end) => [...new TextEncoder().encode("prefix:"), ...end]),
).map((bytes) => new Uint8Array(bytes));

Deno.test("names are in the order of their bytes, however many come at a time, each once", async () => {
  await fc.assert(fc.property(
    fc.array(fc.array(name, { maxLength: 120, size: "max" }), { maxLength: 4 }),
    fc.boolean(),
    (slices, looksBetween) => {
      const table = new KeyTable();
      for (const slice of slices) {
        table.add(slice);
        if (looksBetween) table.sorted;
      }
      const unique = new Map(slices.flat().map((each) => [String(each), each]));
      const expected = [...unique.values()].toSorted(compareBytes);
      assert.equal(table.count, expected.length);
      assert.deepEqual(
        [...table.sorted].map((number) => [...table.name(number)]),
        expected.map((each) => [...each]),
      );
    },
  ));
});

Deno.test("a key that is gone and comes back is there once, under a new number", () => {
  const table = new KeyTable();
  const key = new Uint8Array([1]);
  const [first] = table.add([key, new Uint8Array([2])]);
  table.remove(first);
  assert.equal(table.find(key), undefined);
  assert.equal(table.sorted.length, 1);
  const [second] = table.add([key]);
  assert.equal(table.find(key), second);
  assert.deepEqual([...table.sorted], [second, 1]);
  assert.equal(table.count, 2);
});
