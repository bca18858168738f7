import { strict as assert } from "node:assert";
import { Kernels, random } from "../_kernels.ts";

const END = 0, FOUND = 1, CORRUPT = -3;

type Entry = [key: string, value: string | null];

function write(k: Kernels, entries: readonly Entry[], interval = 16) {
  const writer = k.call.blockWriterNew(interval);
  for (const [key, value] of entries) {
    const keyPtr = k.put(key);
    const valuePtr = k.put(value ?? "");
    assert.equal(
      k.call.blockWriterAdd(
        writer,
        keyPtr,
        key.length,
        valuePtr,
        value?.length ?? 0,
        value === null,
      ),
      1,
    );
    k.call.free(keyPtr);
    k.call.free(valuePtr);
  }
  const expected = k.call.blockWriterBytes(writer);
  k.call.blockWriterFinish(writer);
  const data = new DataView(k.memory.buffer).getUint32(writer, true);
  const block = k.get(k.call.bufferData(data), k.call.bufferLength(data));
  assert.equal(block.length, expected);
  k.call.blockWriterFree(writer);
  return block;
}

class Cursor {
  readonly #cursor: number;
  constructor(readonly k: Kernels, readonly block: Uint8Array) {
    this.#cursor = k.call.blockCursorNew();
    this.ptr = k.put(block);
    this.isSound =
      k.call.blockCursorSet(this.#cursor, this.ptr, block.length) === 1;
  }
  readonly ptr: number;
  readonly isSound: boolean;
  next(): number {
    return this.k.call.blockCursorNext(this.#cursor);
  }
  seek(key: string): number {
    const ptr = this.k.put(key);
    const code = this.k.call.blockCursorSeek(this.#cursor, ptr, key.length);
    this.k.call.free(ptr);
    return code;
  }
  /** The value of the first entry at or above a key, and whether it is that key's; or the code. */
  find(key: string): [value: string | null, isExact: boolean] | number {
    const ptr = this.k.put(key);
    const code = this.k.call.blockCursorFind(this.#cursor, ptr, key.length);
    this.k.call.free(ptr);
    if (code !== FOUND) return code;
    return [this.entry[1], this.k.get(this.#cursor + 36, 1)[0] === 1];
  }
  get entry(): Entry {
    const { k } = this;
    const key = k.text(
      k.call.blockCursorKey(this.#cursor),
      k.call.blockCursorKeyLength(this.#cursor),
    );
    const fields = new DataView(k.memory.buffer, this.#cursor, 36);
    const [value, length, deleted] = [24, 28, 32].map((at) =>
      fields.getUint32(at, true)
    );
    assert.ok(
      value >= this.ptr && value + length <= this.ptr + this.block.length,
      "value outside the block",
    );
    return [key, deleted ? null : k.text(value, length)];
  }
  free(): void {
    this.k.call.blockCursorFree(this.#cursor);
    this.k.call.free(this.ptr);
  }
}

function sortedEntries(seed: number, count: number): Entry[] {
  const below = random(seed);
  const keys = new Set<string>();
  while (keys.size < count) {
    keys.add(`key:${"x".repeat(below(20))}${below(1000)}`);
  }
  return [...keys].sort().map((key) => [
    key,
    below(5) === 0 ? null : "v".repeat(below(40)),
  ]);
}

Deno.test("a block gives its entries back in order, whatever the interval", () => {
  const k = new Kernels("aikv_lsm_invariants");
  for (const interval of [1, 2, 4, 16]) {
    const entries = sortedEntries(interval, 200);
    const cursor = new Cursor(k, write(k, entries, interval));
    const read: Entry[] = [];
    while (cursor.next() === FOUND) read.push(cursor.entry);
    assert.deepEqual(read, entries);
    assert.equal(cursor.next(), END);
    cursor.free();
  }
});

Deno.test("seeking finds the first entry at or above a key", () => {
  const k = new Kernels("aikv_lsm_invariants");
  const entries = sortedEntries(9, 150);
  const cursor = new Cursor(k, write(k, entries, 4));
  const targets = entries.flatMap((
    [key],
  ) => [key, key + "\0", key.slice(0, -1)]);
  for (const target of ["", "zzz", ...targets]) {
    const expected = entries.find(([key]) => key >= target);
    const code = cursor.seek(target);
    assert.equal(code, expected === undefined ? END : FOUND, target);
    if (expected !== undefined) assert.deepEqual(cursor.entry, expected);
  }
  cursor.free();
});

Deno.test("finding agrees with seeking, for keys that are prefixes of each other and for long ones", () => {
  const k = new Kernels("aikv_lsm_invariants");
  const below = random(5);
  const randomKey = () =>
    Array.from({ length: below(6) }, () => ["a", "b", "c".repeat(70)][below(3)])
      .join("");
  for (const interval of [1, 4, 16]) {
    const entries = [...new Set(Array.from({ length: 150 }, randomKey))].sort()
      .map((
        key,
        i,
      ): Entry => [
        key,
        i % 9 === 0 ? null : `${i}`.padEnd([0, 63, 64, 8191, 8192][below(5)]),
      ]);
    const cursor = new Cursor(k, write(k, entries, interval));
    for (let i = 0; i < 1000; i++) {
      const target = randomKey().slice(0, below(2) ? Infinity : below(200));
      const entry = entries.find(([key]) => key >= target);
      const expected = entry === undefined
        ? END
        : [entry[1], entry[0] === target];
      assert.deepEqual(cursor.find(target), expected, target);
    }
    cursor.free();
  }
});

Deno.test("shared beginnings of keys are stored once", () => {
  const k = new Kernels("aikv_lsm_invariants");
  const entries: Entry[] = [...Array(64).keys()].map((i) => [
    "p".repeat(100) + String(i).padStart(3, "0"),
    "v",
  ]);
  assert.ok(write(k, entries, 16).length < 64 * 10 + 4 * 120);
});

Deno.test("an empty key and an empty value are entries like any other", () => {
  const k = new Kernels("aikv_lsm_invariants");
  const cursor = new Cursor(k, write(k, [["", ""], ["\0", "x"]]));
  assert.equal(cursor.seek(""), FOUND);
  assert.deepEqual(cursor.entry, ["", ""]);
  assert.equal(cursor.next(), FOUND);
  assert.deepEqual(cursor.entry, ["\0", "x"]);
  cursor.free();
});

Deno.test("a block that was changed gives corrupt or entries inside it, never more", () => {
  const k = new Kernels("aikv_lsm_invariants");
  const below = random(21);
  const codes = new Map<number, number>();
  for (let round = 0; round < 3000; round++) {
    const block = write(k, sortedEntries(round % 7, 1 + below(40)), 4);
    for (let i = 0; i <= below(5); i++) {
      block[below(block.length)] = below(2) ? 255 : below(256);
    }
    const cursor = new Cursor(
      k,
      below(4) === 0 ? block.slice(0, below(block.length)) : block,
    );
    if (cursor.isSound) {
      const other = new Cursor(k, cursor.block);
      other.find("key:xxxxx5");
      other.free();
      let code = below(2) ? cursor.seek("key:xx5") : cursor.next();
      for (let i = 0; code === FOUND; i++) {
        cursor.entry;
        assert.ok(i < 10_000, "without end");
        code = cursor.next();
      }
      codes.set(code, (codes.get(code) ?? 0) + 1);
    } else codes.set(-99, (codes.get(-99) ?? 0) + 1);
    cursor.free();
  }
  assert.ok(codes.get(CORRUPT)! > 100, String([...codes]));
});

Deno.test("writers and cursors leave no memory behind", () => {
  const k = new Kernels("aikv_lsm_invariants");
  const before = k.call.memoryUsed();
  const cursor = new Cursor(k, write(k, sortedEntries(1, 300)));
  while (cursor.next() === FOUND);
  cursor.free();
  assert.equal(k.call.memoryUsed(), before);
});
