/** Which locks conflict, and who waits for whom (T1, T2). */

import { strict as assert } from "node:assert";
import { LockTable } from "../../../../src/cluster/transactions/lock_table.ts";
import { sleep } from "../../../_support/mod.ts";

const newTable = () => new LockTable({ onChange() {}, onReleased() {} });

const ownerOf = (stamp, pins = true) => ({
  header: { stamp, id: "" },
  locks: [],
  pins,
  isWounded: false,
  wound() {
    this.isWounded = true;
  },
});

/** Locks in slot 7: of the whole slot, or of the key with a fingerprint. */
const read = (key?) => ({
  shared: [7],
  exclusive: [],
  keys: key && [key],
});
const write = (key?) => ({
  shared: [],
  exclusive: [7],
  keys: key && [key + 1],
});

Deno.test("locks of a slot's keys conflict only if one of them writes the same key", () => {
  const cases = [
    [write(2), write(4), false],
    [write(2), read(4), false],
    [read(2), read(2), false],
    [write(2), write(2), true],
    [write(2), read(2), true],
    [write(2), read(), true],
    [read(2), write(), true],
    [read(2), read(), false],
  ];
  for (const [one, other, conflicts] of cases) {
    for (const [held, wanted] of [[one, other], [other, one]]) {
      const table = newTable();
      table.grant(ownerOf(1), held);
      assert.equal(table.blocks(wanted, ownerOf(2)), conflicts);
    }
  }
});

Deno.test("a pipeline and a transaction exclude each other from the whole slot", () => {
  const table = newTable();
  table.grant(ownerOf(1), write(2));
  assert.ok(table.blocks(write(4), ownerOf(2, false)));
});

Deno.test("a waiter wounds only the younger holders in its way, and the oldest waiter is next", async () => {
  const table = newTable();
  const holders = [ownerOf(1), ownerOf(5), ownerOf(6)];
  [read(2), read(2), write(4)].forEach((locks, at) =>
    table.grant(holders[at], locks)
  );
  const served = [];
  for (const owner of [ownerOf(4), ownerOf(3)]) {
    const proceed = () => served.push(owner);
    table.enqueue({ age: owner.header, locks: write(2), owner, proceed });
  }
  assert.deepEqual(holders.map((one) => one.isWounded), [false, true, false]);
  assert.ok(!table.isFree(read(2), ownerOf(9)), "a reader overtakes");
  assert.ok(table.isFree(write(6), ownerOf(9)));
  for (const released of [() => holders.slice(0, 2), () => served]) {
    for (const owner of released()) table.release(owner);
    await sleep(0);
  }
  assert.deepEqual(served.map(({ header }) => header.stamp), [3, 4]);
});
