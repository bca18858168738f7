import assert from "node:assert/strict";
import fc from "../_support/fast_check.ts";
import { scaled } from "../_support/scale.ts";
import { KeySpace, LAYOUTS } from "../unit/asm/_keyspace.ts";
import { drive, type Operation, Workload } from "./_model.ts";
import { operations } from "./_operations.ts";

/** Short sequences, which fast-check makes shorter still when one fails. */
const sequences = fc.array(
  fc.tuple(
    fc.nat(200),
    fc.nat(63),
    fc.nat(1_000_000),
    fc.nat(1_000_000),
  ) as fc.Arbitrary<Operation>,
  { minLength: 1, maxLength: 120, size: "max" },
);

for (const { as, hasSlots } of LAYOUTS) {
  Deno.test(`any short sequence of operations does what the model does, keys ${as}`, async () => {
    await fc.assert(
      fc.property(sequences, (sequence) => {
        const workload = new Workload(new KeySpace({ hasSlots }), {
          keys: 24,
          valueBytesMax: 4000,
        });
        for (const operation of sequence) workload.apply(operation);
        workload.commitAll();
        workload.compare();
      }),
      { numRuns: scaled(40) },
    );
  });

  Deno.test(`a long run over few keys does what the model does, keys ${as}`, () => {
    const workload = new Workload(new KeySpace({ hasSlots }), {
      keys: 150,
      valueBytesMax: 70_000,
    });
    drive(workload, operations(30_000), 2_000);
  });

  Deno.test(`a long run over many keys does what the model does, keys ${as}`, () => {
    const workload = new Workload(new KeySpace({ databases: 2, hasSlots }), {
      keys: 30_000,
      valueBytesMax: 500,
      isPlain: true,
    });
    drive(workload, operations(60_000), 20_000);
  });

  Deno.test(`the release build does what the model does, keys ${as}`, () => {
    const space = new KeySpace({ build: "aikv", hasSlots });
    const workload = new Workload(space, { keys: 500, valueBytesMax: 3_000 });
    drive(workload, operations(20_000), 5_000);
    assert.equal(space.call.memoryCheck(), 0);
  });
}
