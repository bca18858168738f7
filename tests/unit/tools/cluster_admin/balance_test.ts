import { strict as assert } from "node:assert";
import {
  type Holding,
  planTransfers,
} from "../../../../src/tools/cluster_admin/balance.ts";
import { SeededRandom } from "../../../_support/random.ts";

const SLOTS = 16384;
const ROLES = ["share", "share", "drain", "keep"] as const;

Deno.test("a new cluster gets one range per shard", () => {
  const empty: Holding = { slots: [], role: "share" };
  assert.deepEqual(planTransfers([empty, empty, empty]), [
    { from: undefined, to: 0, slots: [{ first: 0, last: 5461 }] },
    { from: undefined, to: 1, slots: [{ first: 5462, last: 10922 }] },
    { from: undefined, to: 2, slots: [{ first: 10923, last: 16383 }] },
  ]);
});

Deno.test("any layout is covered and balanced, and no shard both gives and takes", () => {
  const random = new SeededRandom(1);
  for (let round = 0; round < 100; round++) {
    const holdings = Array.from(
      { length: random.integer(1, round < 90 ? 8 : 500) },
      (_, index) => ({
        slots: [] as { first: number; last: number }[],
        role: index === 0 ? "share" : random.pick(ROLES),
      }),
    );
    const owners = new Array<number | undefined>(SLOTS).fill(undefined);
    for (let first = 0, last; first < SLOTS; first = last + 1) {
      last = Math.min(first + random.integer(0, 2000), SLOTS - 1);
      const owner = random.integer(0, holdings.length);
      if (owner === holdings.length) continue;
      holdings[owner].slots.push({ first, last });
      owners.fill(owner, first, last + 1);
    }
    const transfers = planTransfers(holdings);
    for (const { from, to, slots } of transfers) {
      assert.equal(holdings[to].role, "share");
      assert(from === undefined || holdings[from].role !== "keep");
      assert(!transfers.some((other) => other.from === to));
      for (const { first, last } of slots) {
        assert(owners.slice(first, last + 1).every((one) => one === from));
        owners.fill(to, first, last + 1);
      }
    }
    assert(!owners.includes(undefined));
    const counts = holdings.map(() => 0);
    for (const owner of owners) counts[owner!]++;
    const of = (role: string) =>
      counts.filter((_, index) => holdings[index].role === role);
    assert(of("drain").every((count) => count === 0));
    assert(Math.max(...of("share")) - Math.min(...of("share")) <= 1);
  }
});
