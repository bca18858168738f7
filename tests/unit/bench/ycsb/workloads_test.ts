import { strict as assert } from "node:assert";
import { FnvHash } from "../../../../bench/ycsb/fnv.ts";
import { Key } from "../../../../bench/ycsb/key.ts";
import { Chooser, WORKLOADS } from "../../../../bench/ycsb/workloads.ts";
import { SeededRandom, testSeed } from "../../../_support/random.ts";

const DRAWS = 50_000;

function fnvByDefinition(number: number): bigint {
  let hash = 0xcbf29ce484222325n;
  for (let byte = 0n; byte < 8n; byte++) {
    hash ^= BigInt(number) >> byte * 8n & 0xffn;
    hash = BigInt.asIntN(64, hash * 0x100000001b3n);
  }
  return hash < 0n ? -hash : hash;
}

function loadedChooser(records: number): Chooser {
  const random = new SeededRandom(testSeed());
  const chooser = new Chooser(records, () => random.nextUint32() / 2 ** 32);
  for (let i = 0; i < records; i++) chooser.finishInsert(chooser.startInsert());
  return chooser;
}

function sharesOf<Value>(draw: () => Value): Map<Value, number> {
  const shares = new Map<Value, number>();
  for (let i = 0; i < DRAWS; i++) {
    const value = draw();
    shares.set(value, (shares.get(value) ?? 0) + 1 / DRAWS);
  }
  return shares;
}

/** Allows six standard deviations, so that any seed passes. */
function assertShare(
  share: number | undefined,
  expected: number,
  name: string,
): void {
  const tolerance = 6 * Math.sqrt(expected * (1 - expected) / DRAWS) + 1e-9;
  assert(
    Math.abs((share ?? 0) - expected) <= tolerance,
    `${name}: ${share}, not ${expected}`,
  );
}

Deno.test("keys and their scores are those that YCSB and its Redis binding use", () => {
  const key = new Key();
  const nameOf = (record: number) =>
    new TextDecoder().decode(
      key.setToRecord(record).bytes.subarray(0, key.length),
    );
  assert.equal(nameOf(0), "user6284781860667377211");
  assert.equal(nameOf(1), "user8517097267634966620");
  const random = new SeededRandom(testSeed());
  for (let i = 0; i < 3000; i++) {
    const record = i % 2 === 0 ? i : random.integer(0, 1e10);
    const hash = fnvByDefinition(record);
    assert.equal(nameOf(record), `user${hash}`);
    const hashCode = [...`user${hash}`]
      .reduce((sum, letter) => sum * 31n + BigInt(letter.charCodeAt(0)), 0n);
    assert.equal(key.score, Number(BigInt.asIntN(32, hashCode)));
    const divisor = random.integer(1, 10 ** (i % 10));
    assert.equal(
      new FnvHash().of(record).divide(divisor),
      Number(hash % BigInt(divisor)),
    );
  }
});

Deno.test("the workloads draw operations in the published proportions", () => {
  const published = {
    A: { read: 0.5, update: 0.5 },
    B: { read: 0.95, update: 0.05 },
    C: { read: 1 },
    D: { read: 0.95, insert: 0.05 },
    E: { scan: 0.95, insert: 0.05 },
    F: { read: 0.5, "read-modify-write": 0.5 },
  };
  const chooser = loadedChooser(1);
  for (const [name, mix] of Object.entries(published)) {
    const shares = sharesOf(() => chooser.operation(WORKLOADS[name]));
    assert.deepEqual([...shares.keys()].sort(), Object.keys(mix).sort());
    for (const [operation, share] of Object.entries(mix)) {
      assertShare(shares.get(operation), share, `${name} ${operation}`);
    }
  }
});

Deno.test("all workloads but D scatter ten billion Zipfian ranks over the records", () => {
  const records = 20_000;
  const chooser = loadedChooser(records);
  for (const name of ["A", "B", "C", "E", "F"]) {
    const shares = sharesOf(() => chooser.record(WORKLOADS[name]));
    for (const rank of [0, 1]) {
      const record = Number(fnvByDefinition(rank) % BigInt(records));
      assertShare(
        shares.get(record),
        (rank + 1) ** -0.99 / 26.469,
        `${name}, rank ${rank}`,
      );
    }
    assert(shares.keys().every((record) => record >= 0 && record < records));
    assert(
      shares.size > records / 2,
      `only ${shares.size} records were chosen`,
    );
  }
});

Deno.test("workload D favors the newest record, and chooses none that may be missing", () => {
  const chooser = loadedChooser(1000);
  const assertNewest = (newest: number): void => {
    const shares = sharesOf(() => chooser.record(WORKLOADS.D));
    assert.equal(Math.max(...shares.keys()), newest);
    assert(Math.min(...shares.keys()) >= 0);
    // The sum of the weights of 1,000 ranks is 7.73.
    assertShare(shares.get(newest), 1 / 7.73, "the newest");
    assertShare(shares.get(newest - 1), 2 ** -0.99 / 7.73, "the next");
  };
  const [first, second] = [chooser.startInsert(), chooser.startInsert()];
  chooser.finishInsert(second);
  assertNewest(999);
  chooser.finishInsert(first);
  assertNewest(1001);
});

Deno.test("scan lengths from 1 to 100 and the ten fields are uniform", () => {
  const chooser = loadedChooser(1);
  const lengths = sharesOf(() => chooser.scanLength());
  const fields = sharesOf(() => chooser.field());
  assert.deepEqual([lengths.size, fields.size], [100, 10]);
  for (let n = 1; n <= 100; n++) {
    assertShare(lengths.get(n), 0.01, `length ${n}`);
  }
  for (let n = 0; n < 10; n++) assertShare(fields.get(n), 0.1, `field ${n}`);
});
