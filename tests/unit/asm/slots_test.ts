import assert from "node:assert/strict";
import { SeededRandom, testSeed } from "../../_support/mod.ts";
import { slotOfKey } from "../../_support/slots.ts";
import { KeySpace } from "./_keyspace.ts";

const SLOTS = 16384;
const SCAN_SLOT = 2;
const FORMAT_RDB = 0;

function cluster(databases = 1): KeySpace {
  return new KeySpace({ databases, hasSlots: true });
}

/** Whole snapshots, of some slots or all; how many keys it has. */
function snapshot(space: KeySpace, slots?: readonly number[]): number {
  const { call } = space;
  let table = 0;
  if (slots !== undefined) {
    table = space.alloc(SLOTS);
    const bytes = space.view(table, SLOTS).fill(0);
    for (const slot of slots) bytes[slot] = 1;
  }
  assert.equal(call.snapshotBegin(FORMAT_RDB, 0, 0, table), 1);
  // It has a copy of its own.
  call.free(table);
  const total = call.snapshotTotal();
  while (call.snapshotStep(5) === 1);
  assert.equal(call.snapshotDone(), total);
  call.snapshotEnd();
  call.rdbOutReset();
  return total;
}

Deno.test("a database without keys takes next to nothing, and a few keys little", () => {
  const space = cluster(16);
  const { call } = space;
  for (let db = 0; db < 16; db++) assert.equal(call.databaseOverhead(db), 32);
  space.set(0, "k", "v");
  assert.ok(call.databaseOverhead(0) < 75_000);
  for (let i = 0; i < 1000; i++) space.set(0, `k${i}`, "v");
  assert.ok(call.databaseOverhead(0) < 700_000);
});

Deno.test("slots that have lost their keys give everything back", () => {
  const space = cluster();
  const { call } = space;
  const used = call.memoryUsed();
  for (let i = 0; i < 40_000; i++) space.set(0, `k${i}`, "v");
  for (let i = 0; i < 40_000; i++) assert.equal(space.delete(0, `k${i}`), 1);
  assert.ok(call.memoryUsed() > used + 1_000_000);
  space.settle();
  assert.equal(call.databaseOverhead(0), 32);
  assert.equal(call.memoryUsed(), used);
  space.check();
});

Deno.test("a deletion that leaves nothing to give back starts no look at all slots", () => {
  const space = cluster();
  for (const name of ["{a}1", "{a}2"]) space.set(0, name, "v");
  space.settle();
  space.delete(0, "{a}1");
  assert.equal(space.call.databaseResizeStep(0, 1000), 0);
  space.delete(0, "{a}2");
  assert.equal(space.call.databaseResizeStep(0, 1000), 1);
});

Deno.test("what an open undo log has kept from being given back goes later", () => {
  const space = cluster();
  const { call } = space;
  const fillAndEmpty = () => {
    for (let i = 0; i < 1000; i++) space.set(0, `k${i}`, "v");
    call.undoBegin();
    for (let i = 0; i < 1000; i++) space.delete(0, `k${i}`);
    // All slots but the last are looked at.
    for (let i = 0; i < 7; i++) call.databaseResizeStep(0, 1000);
    call.undoCommit();
    space.settle();
    assert.equal(call.databaseOverhead(0), 32);
    return call.memoryUsed();
  };
  // The log itself keeps what it has grown to.
  const used = fillAndEmpty();
  assert.equal(fillAndEmpty(), used);
});

Deno.test("an undo log finds again what an entry is given back to", () => {
  // More than what is kept for rolling back.
  const ballastBytes = 8 * 1024 * 1024;
  const space = new KeySpace({ databases: 1, hasSlots: true, ballastBytes });
  const { call } = space;
  space.set(0, "k", "v");
  call.undoBegin();
  space.delete(0, "k");
  for (let i = 0; i < 10; i++) call.databaseResizeStep(0, 1000);
  // Somebody takes all that is free.
  call.memoryLimitPages(1);
  for (const bytes of [65536, 4096, 1024, 64]) while (call.alloc(bytes) !== 0);
  assert.equal(call.undoRollback(0), 1);
  assert.equal(space.getText(0, "k"), "v");
  space.check();
});

Deno.test("a walk may keep to one slot", () => {
  const space = cluster();
  const names = Array.from(
    { length: 3000 },
    (_, i) => i % 3 === 0 ? `{a}${i}` : `k${i}`,
  );
  for (const name of names) space.set(0, name, "v");
  const { call } = space;
  const slot = slotOfKey("a");
  const found: string[] = [];
  let cursor = slot;
  do {
    cursor = call.scanRun(0, cursor, 10, SCAN_SLOT);
    for (let i = 0; i < call.emittedTotal(); i++) {
      found.push(space.keyOf(call.emittedAt(i)));
    }
  } while (cursor !== 0);
  const expected = names.filter((name) => slotOfKey(name) === slot);
  assert.deepEqual(found.sort(), expected.sort());
  assert.equal(call.slotKeys(0, slot), expected.length);
});

Deno.test("keys are drawn fairly, however they are spread over slots", () => {
  const space = cluster();
  const { call } = space;
  // One slot has 1000 keys; 1000 have one or two.
  for (let i = 0; i < 1000; i++) {
    space.set(0, `{a}${i}`, "v");
    space.set(0, `k${i}`, "v");
  }
  const drawn = new Map<string, number>();
  const draws = 200_000;
  for (let i = 0; i < draws; i++) {
    const key = space.keyOf(call.databaseRandom(0));
    drawn.set(key, (drawn.get(key) ?? 0) + 1);
  }
  assert.equal(drawn.size, 2000);
  const each = draws / drawn.size;
  const squares = [...drawn.values()].reduce(
    (sum, count) => sum + (count - each) ** 2 / each,
    0,
  );
  // Chi-squared with 1999 degrees of freedom: above 2250 once in 50,000 times.
  assert.ok(squares < 2250, `${squares}`);
});

Deno.test("the bytes of a slot are those of its keys", () => {
  const space = cluster();
  const { call } = space;
  const slot = slotOfKey("a");
  const sizes = [1, 100, 5000].map((length, i) =>
    call.entryUsage(space.set(0, `{a}${i}`, "x".repeat(length)))
  );
  const sum = sizes.reduce((total, bytes) => total + bytes, 0);
  assert.equal(call.slotBytes(0, slot, 16), sum);
  assert.equal(call.slotBytes(0, slot + 1, 16), 0);
  for (let i = 3; i < 5000; i++) space.set(0, `{a}${i}`, "x".repeat(100));
  const estimate = call.slotBytes(0, slot, 16) / 5000;
  assert.ok(estimate > 100 && estimate < 800, `${estimate}`);
});

Deno.test("a pattern keeps to the slot of its hash tag, or of the only key it matches", () => {
  const space = cluster();
  const slot = (pattern: string) =>
    space.call.patternSlot(space.keyAt(pattern), pattern.length);
  for (const tagged of ["{user}*", "a{user}b?", "{user}[ab]", "}{user}*"]) {
    assert.equal(slot(tagged), slotOfKey("user"), tagged);
  }
  for (const key of ["key", "", "a{b", "{}x{y}", "{a}{b}"]) {
    assert.equal(slot(key), slotOfKey(key), key);
  }
  for (
    const open of ["*", "*{a}", "?{a}", "[x]{a}", "\\{a}", "{a*}", "{}*{a}"]
  ) assert.equal(slot(open), -1, open);
});

Deno.test("snapshots of some slots, however many, hide no key from others", () => {
  const random = new SeededRandom(testSeed());
  const space = cluster(2);
  const { call } = space;
  const keys = 2000;
  for (let i = 0; i < keys; i++) space.set(i % 2, `k${i}`, "v");
  for (let round = 0; round < 150; round++) {
    const slots = Array.from(
      { length: random.integer(0, 3000) },
      () => random.integer(0, SLOTS - 1),
    );
    const wanted = new Set(slots);
    let expected = 0;
    for (let i = 0; i < keys; i++) {
      if (wanted.has(slotOfKey(`k${i}`))) expected++;
    }
    assert.equal(snapshot(space, slots), expected);
    for (let i = random.integer(0, 40); i > 0; i--) {
      call.epochsRenew(random.integer(1, 500));
      if (random.chance(0.02)) call.databaseSwap(0, 1);
      space.set(random.integer(0, 1), `other${random.integer(0, 9)}`, "v");
      const db = space.find(0, "other0") === 0 ? 1 : 0;
      space.delete(db, "other0");
    }
    for (let i = 0; i < 10; i++) {
      for (const db of [0, 1]) space.delete(db, `other${i}`);
    }
    if (random.chance(0.1)) assert.equal(snapshot(space), keys);
  }
});
