import { strict as assert } from "node:assert";
import {
  foundingState,
  parseRecord,
  recordText,
} from "../../../../src/cluster/election/record.ts";
import {
  afterRecovery,
  chooseCopy,
  isProtected,
} from "../../../../src/cluster/election/recovery.ts";

const at = (epoch, offset) => ({ epoch, offset });

const recordAfter = (...gaps) =>
  gaps.reduce(
    (record, gap) => ({ ...record, recovery: afterRecovery(record, gap) }),
    foundingState({ node: "a", copy: "1" }, 500),
  );

Deno.test("only logs that end in a gap are protected, and none after a takeover", () => {
  const gap = { from: at(2, 100), epoch: 4 };
  const ends = [
    at(0, 500),
    at(1, 500),
    at(2, 100),
    at(2, 101),
    at(3, 50),
    at(4, 500),
  ];
  const protectedBy = (record) =>
    ends.filter((end) => isProtected(record, end));
  assert.deepEqual(protectedBy(recordAfter(gap)), [at(2, 101), at(3, 50)]);
  assert.deepEqual(
    protectedBy(recordAfter(gap, { ...gap, epoch: 4, isDiscarded: true })),
    [],
  );
});

Deno.test("a winner from a gap leaves the earlier epochs of that gap protected", () => {
  const record = recordAfter(
    { from: at(0, 0), epoch: 3 },
    { from: at(2, 10), epoch: 4 },
  );
  assert(isProtected(record, at(1, 10)));
  assert(!isProtected(record, at(2, 10)));
});

Deno.test("a hundred recoveries keep the record small, and forget no gap", () => {
  const gaps = Array.from(
    { length: 100 },
    (_, index) => ({ from: at(index + 1, 10 * index), epoch: index + 2 }),
  );
  const record = recordAfter(...gaps);
  assert(recordText(record).length < 600);
  assert.equal(recordText(parseRecord(recordText(record))), recordText(record));
  for (const { from } of gaps) {
    assert(isProtected(record, at(from.epoch, from.offset + 1)));
  }
});

Deno.test("a record with a malformed gap is invalid", () => {
  for (
    const gaps of [
      null,
      [null],
      [{ epoch: 1 }],
      [{
        from: at(1, -1),
        epoch: 2,
      }],
    ]
  ) {
    const recovery = { floor: at(1, 1), gaps };
    assert.equal(
      parseRecord(recordText({ ...recordAfter(), recovery })),
      undefined,
    );
  }
});

Deno.test("a damaged or abandoned copy is chosen only if it is the only one with data", () => {
  const record = recordAfter({ from: at(1, 100), epoch: 3 });
  const choose = (a, b) => chooseCopy(record, new Map([["a", a], ["b", b]]));
  const intact = (...end) => ({ position: at(...end), priority: 100 });
  const damaged = (...end) => ({ ...intact(...end), isDamaged: true });
  assert.deepEqual(choose(damaged(1, 90), intact(1, 90)), {
    node: "b",
    rivals: [],
  });
  assert.deepEqual(choose(damaged(1, 91), intact(1, 90)), {
    node: "b",
    rivals: ["a"],
  });
  assert.deepEqual(choose(damaged(1, 90), intact(0, 0)), {
    node: "a",
    rivals: [],
  });
  assert.deepEqual(choose(damaged(1, 90), damaged(1, 9)), {
    node: "a",
    rivals: ["b"],
  });
  assert.deepEqual(choose(intact(0, 1), intact(1, 90)), {
    node: "b",
    rivals: ["a"],
  });
  assert.deepEqual(choose(intact(1, 90), intact(0, 1)), {
    node: "a",
    rivals: [],
  });
  assert.deepEqual(choose(intact(2, 50), intact(1, 100)), {
    node: "b",
    rivals: ["a"],
  });
  assert.deepEqual(choose(intact(1, 150), intact(1, 100)), {
    node: "a",
    rivals: [],
  });
});
