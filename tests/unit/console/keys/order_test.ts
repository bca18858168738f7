import { strict as assert } from "node:assert";
import fc from "../../../_support/fast_check.ts";
import { orderBy } from "../../../../console/keys/order.ts";

Deno.test("values are ordered, equal ones stay as they were, unknown ones are last", async () => {
  const value = fc.oneof(
    fc.nat(5),
    fc.nat(),
    fc.constantFrom(NaN, Infinity, 2 ** 31, 2048, 2 ** 22),
  );
  await fc.assert(
    fc.property(fc.array(value), fc.boolean(), (values, isDescending) => {
      const places = values.map((_, place) => place);
      const known = places.filter((place) => !Number.isNaN(values[place]));
      const unknown = places.filter((place) => Number.isNaN(values[place]));
      // Infinity less itself is no order.
      const compare = (a: number, b: number) => a === b ? 0 : a < b ? -1 : 1;
      known.sort((a, b) =>
        isDescending
          ? compare(values[b], values[a])
          : compare(values[a], values[b])
      );
      assert.deepEqual(
        [...orderBy(new Float64Array(values), isDescending)],
        [...known, ...unknown],
      );
    }),
  );
});
