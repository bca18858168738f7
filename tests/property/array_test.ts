/** Arrays beside a plain model, through random operations, undone or not. */
import assert from "node:assert/strict";
import { SeededRandom } from "../_support/mod.ts";
import { FrameSpace } from "../unit/asm/_frames.ts";
import { ArrayModel, INDEX_MAX } from "./_array_model.ts";
import { operations, withSeed } from "./_operations.ts";

const KEYS = ["a1", "a2", "a3"];

/** Indexes side by side, on both sides of slices' ends, and far apart. */
function index(random: SeededRandom): bigint {
  return random.pickWeighted<() => bigint>([
    [12, () => BigInt(random.integer(0, 60))],
    [4, () => BigInt(random.integer(0, 6) * 256 + random.integer(0, 8))],
    [2, () => BigInt(random.integer(0, 5_000_000))],
    [1, () => BigInt(random.integer(1, 2 ** 30)) << 32n],
    [1, () => INDEX_MAX - BigInt(random.integer(0, 3))],
  ])();
}

/** Texts on both sides of what fits a word. */
const EDGES = [
  ...["", "0", "-0", "00", "1.0", "-0.0", "0.1", "3.14", "3.14159265358979"],
  ...["5.", ".5", "1e5", "inf", "1234567", "12345678", "abcdefg", "abcdefgh"],
  ...["2305843009213693951", "2305843009213693952", "-2305843009213693952"],
  ...["-2305843009213693953", "12345678901234567890.0", "x\0y"],
];

function value(random: SeededRandom): string {
  return random.pickWeighted<() => string>([
    [4, () => String(random.integer(-1000, 1000))],
    [3, () => String(random.integer(-9999, 9999) / 64)],
    [3, () => "text".repeat(random.integer(0, 5))],
    [1, () => "long".repeat(random.integer(50, 400))],
    [3, () => random.pick(EDGES)],
  ])();
}

function values(random: SeededRandom): string[] {
  const length = random.chance(0.15)
    ? random.integer(9, 300)
    : random.integer(1, 4);
  return Array.from({ length }, () => value(random));
}

function bulk(text: string | undefined): string {
  return text === undefined ? "$-1\r\n" : `$${text.length}\r\n${text}\r\n`;
}

/** An index in a reply. */
function number(value: bigint): string {
  return value >> 63n === 0n ? `:${value}\r\n` : bulk(String(value));
}

type Model = Map<string, ArrayModel>;

/** The arrays, and what they are to hold. */
class Both {
  readonly space = new FrameSpace({ databases: 1 });
  model: Model = new Map();
  readonly #marks: { mark: number; model: Model }[] = [];
  readonly #kinds: ((key: string, random: SeededRandom) => void)[] = [
    ...[this.#set, this.#set, this.#setPairs, this.#insert, this.#ring],
    ...[this.#seek, this.#delete, this.#delete, this.#deleteRange],
    ...[this.#copy, this.#restore, this.#remove, this.#look, this.#look],
  ];

  change(random: SeededRandom): void {
    const kind = random.pick(this.#kinds);
    kind.call(this, random.pick(KEYS), random);
  }

  /** The array, which is made if there is none, and its arguments behind its name. */
  #entry(key: string, ...texts: string[]): number {
    const { call } = this.space;
    const found = this.space.find(0, key);
    const entry = found === 0
      ? call.arrayCreate(0, this.space.keyAt(key), key.length)
      : found;
    this.space.arguments(["", key, ...texts]);
    return entry;
  }

  #modelOf(key: string): ArrayModel {
    let model = this.model.get(key);
    if (model === undefined) this.model.set(key, model = new ArrayModel());
    return model;
  }

  #set(key: string, random: SeededRandom): void {
    const added = values(random);
    const start = index(random);
    const model = this.#modelOf(key);
    if (start + BigInt(added.length) - 1n > INDEX_MAX) added.length = 1;
    const entry = this.#entry(key, String(start), ...added);
    assert.equal(this.space.call.arraySetFits(), 1);
    let count = 0;
    added.forEach((text, i) => count += model.put(start + BigInt(i), text));
    assert.equal(this.space.call.arraySetArguments(0, entry), count);
  }

  #setPairs(key: string, random: SeededRandom): void {
    const pairs = values(random).map((text) => [index(random), text] as const);
    const model = this.#modelOf(key);
    const entry = this.#entry(
      key,
      ...pairs.flatMap(([at, text]) => [String(at), text]),
    );
    let count = 0;
    for (const [at, text] of pairs) count += model.put(at, text);
    assert.equal(this.space.call.arraySetPairs(0, entry), count);
  }

  #insert(key: string, random: SeededRandom): void {
    const added = values(random);
    const model = this.#modelOf(key);
    const fits = model.next + BigInt(added.length) - 1n <= INDEX_MAX;
    const entry = this.#entry(key, ...added);
    assert.equal(this.space.call.arrayInsertFits(entry), fits ? 1 : 0);
    if (!fits) return this.#dropIfEmpty(key);
    model.insert(added);
    assert.equal(this.space.call.arrayInsert(0, entry), 1);
  }

  #ring(key: string, random: SeededRandom): void {
    const added = values(random).slice(0, 20);
    const size = random.integer(1, 80);
    const entry = this.#entry(key, String(size), ...added);
    this.#modelOf(key).ring(BigInt(size), added);
    assert.equal(this.space.call.arrayRing(0, entry, BigInt(size)), 1);
  }

  #seek(key: string, random: SeededRandom): void {
    const model = this.model.get(key);
    if (model === undefined) return;
    const next = random.chance(0.1) ? INDEX_MAX + 1n : index(random);
    const entry = this.#entry(key, String(next));
    assert.equal(this.space.call.arraySeek(0, entry, 2), 1);
    model.next = next;
  }

  #delete(key: string, random: SeededRandom): void {
    const model = this.model.get(key);
    if (model === undefined) return;
    const indexes = Array.from(
      { length: random.integer(1, 40) },
      () => index(random),
    );
    const entry = this.#entry(key, ...indexes.map(String));
    let count = 0;
    for (const at of indexes) count += model.cut(at, at);
    assert.equal(this.space.call.arrayDeleteIndexes(0, entry), count);
    this.#dropIfEmpty(key);
  }

  #deleteRange(key: string, random: SeededRandom): void {
    const model = this.model.get(key);
    if (model === undefined) return;
    const [from, to] = [index(random), index(random)];
    const entry = this.#entry(key, String(from), String(to));
    const count = model.cut(from, to);
    assert.equal(this.space.call.arrayDeleteRanges(0, entry), count);
    this.#dropIfEmpty(key);
  }

  #dropIfEmpty(key: string): void {
    if (this.model.get(key)?.values.size !== 0) return;
    this.model.delete(key);
    this.space.delete(0, key);
  }

  #copy(key: string, random: SeededRandom): void {
    const { space } = this;
    const to = random.pick(KEYS);
    const model = this.model.get(key);
    if (model === undefined || to === key) return;
    const entry = space.entry(0, key);
    assert.notEqual(
      space.call.copyEntry(entry, 0, space.keyAt(to), to.length),
      0,
    );
    this.model.set(to, new ArrayModel(model));
  }

  /** The same through the payload of DUMP. */
  #restore(key: string, random: SeededRandom): void {
    const { call } = this.space;
    const to = random.pick(KEYS);
    const model = this.model.get(key);
    if (model === undefined) return;
    const length = call.dump(this.space.entry(0, key));
    const payload = this.space.text(call.dumpData(), length);
    call.dumpDone();
    const at = this.space.valueAt(payload);
    assert.equal(call.payloadIsSound(at, length, 1), 1);
    assert.equal(call.restoreDecode(at, length), 1);
    const name = this.space.keyAt(to);
    assert.notEqual(call.restoreStore(0, name, to.length, 0n, -1n, -1), 0);
    this.model.set(to, new ArrayModel(model));
  }

  #remove(key: string): void {
    this.model.delete(key);
    this.space.delete(0, key);
  }

  #look(key: string, random: SeededRandom): void {
    const { call } = this.space;
    const model = this.model.get(key);
    if (model === undefined) return;
    const from = index(random);
    const span = BigInt(random.integer(0, 300));
    const to = random.chance(0.5) || span > from ? from + span : from - span;
    if (to > INDEX_MAX) return;
    const entry = this.#entry(key, String(from), String(to));
    call.arrayGetReply(entry, 2);
    assert.equal(this.space.reply(), bulk(model.values.get(from)));
    call.arrayRangeReply(entry, 2, 3);
    const step = from > to ? -1n : 1n;
    let wanted = `*${(to - from) * step + 1n}\r\n`;
    for (let at = from; at !== to + step; at += step) {
      wanted += bulk(model.values.get(at));
    }
    assert.equal(this.space.reply(), wanted);
    const count = random.integer(1, 40);
    call.arrayLastReply(entry, count, 0);
    const last = model.last(count);
    assert.equal(
      this.space.reply(),
      `*${last.length}\r\n${last.map(bulk).join("")}`,
    );
  }

  begin(): void {
    const { call } = this.space;
    const mark = this.#marks.length === 0 ? 0 : call.undoMark();
    call.undoBegin();
    const model = new Map(
      [...this.model].map(([key, array]) => [key, new ArrayModel(array)]),
    );
    this.#marks.push({ mark, model });
  }

  /** Takes back what was done since the last `begin`. */
  rollback(): void {
    const { mark, model } = this.#marks.pop()!;
    assert.equal(this.space.call.undoRollback(mark), 1);
    this.model = model;
  }

  get depth(): number {
    return this.#marks.length;
  }

  commit(): void {
    this.space.call.undoCommit();
    this.#marks.length = 0;
  }

  compare(): void {
    const { call } = this.space;
    this.space.check();
    for (const key of KEYS) {
      const model = this.model.get(key);
      const found = this.space.find(0, key);
      assert.equal(found !== 0, model !== undefined, key);
      if (model === undefined) continue;
      const { pairs } = model;
      assert.equal(call.arrayCheck(call.valuePtr(found)), 0, "arrayCheck");
      assert.equal(call.arrayValues(found) >>> 0, pairs.length);
      const entry = this.#entry(key, "0", String(INDEX_MAX));
      for (const isReversed of [false, true]) {
        const [from, to] = isReversed ? [3, 2] : [2, 3];
        call.arrayScanReply(entry, from, to, Infinity);
        const wanted = isReversed ? pairs.toReversed() : pairs;
        assert.equal(
          this.space.reply(),
          `*${pairs.length}\r\n` +
            wanted.map(([at, text]) => `*2\r\n${number(at)}${bulk(text)}`).join(
              "",
            ),
        );
      }
      call.arrayLengthReply(entry);
      assert.equal(this.space.reply(), number(model.length));
      call.arrayNextReply(entry, 1);
      const isAtEnd = model.next > INDEX_MAX;
      assert.equal(
        this.space.reply(),
        isAtEnd ? bulk(undefined) : number(model.next),
      );
    }
  }

  clear(): void {
    for (const key of KEYS) this.#remove(key);
    this.space.settle();
  }
}

/** Undo records and their blocks stay few. */
const STEPS_OPEN_MAX = 40;

function run(both: Both, random: SeededRandom, steps: number): void {
  let open = 0;
  for (let step = 0; step < steps; step++) {
    if (both.depth > 0 && ++open > STEPS_OPEN_MAX) {
      both.commit();
      open = 0;
    }
    const draw = random.integer(0, 29);
    if (draw === 0 && both.depth < 3) both.begin();
    else if (draw === 1 && both.depth > 0) both.rollback();
    else if (draw === 2 && both.depth > 0) both.commit();
    else both.change(random);
    if (step % 8 === 0) both.compare();
  }
  if (both.depth > 0) both.commit();
  both.compare();
}

Deno.test("arrays are what the model is, whatever is done and undone", () => {
  withSeed((random) => {
    for (const limits of [[4096, 10, 5], [256, 4, 2], [256, 0, 0]]) {
      const both = new Both();
      both.space.call.arrayLimits(...limits);
      run(both, random, operations(1_000));
    }
  });
});

Deno.test("after all arrays are deleted, memory in use is what it was", () => {
  withSeed((random) => {
    const both = new Both();
    both.space.call.arrayLimits(256, 10, 5);
    const seed = random.nextUint32();
    let baseline = 0;
    for (let round = 0; round < 4; round++) {
      run(both, new SeededRandom(seed), 500);
      both.clear();
      both.space.check();
      const used = both.space.call.memoryUsed();
      // What buffers have grown to differs only before the second round.
      if (round === 1) baseline = used;
      else if (round > 1) assert.equal(used, baseline, `round ${round}`);
    }
  });
});

/** Pages of 64 KiB that are left for an array in the next test. */
const PAGES = 16;

Deno.test("when memory runs out, an array is what it was", () => {
  withSeed((random) => {
    const space = new FrameSpace({ databases: 1 });
    const { call } = space;
    call.arrayLimits(256, 10, 5);
    // The frame has room for all arguments from now on.
    space.arguments(Array.from({ length: 400 }, () => ""));
    call.memoryLimitPages(call.memoryReserved() / 65_536 + PAGES);
    let model = new ArrayModel();
    let refused = 0;
    for (let step = 0; step < 3_000; step++) {
      const changed = new ArrayModel(model);
      const found = space.find(0, "a");
      if (found !== 0 && random.chance(0.05)) {
        // Without a log, deleting needs no memory.
        const [from, to] = [index(random), index(random)];
        space.arguments(["", "a", String(from), String(to)]);
        assert.equal(call.arrayDeleteRanges(0, found), changed.cut(from, to));
        const isEmpty = changed.values.size === 0;
        if (isEmpty) space.delete(0, "a");
        model = isEmpty ? new ArrayModel() : changed;
        continue;
      }
      const added = values(random);
      const size = random.integer(50, 4_000);
      call.undoBegin();
      const entry = found === 0
        ? call.arrayCreate(0, space.keyAt("a"), 1)
        : found;
      space.arguments(["", "a", String(size), ...added]);
      let isDone = entry !== 0;
      if (isDone && random.chance(0.1)) {
        isDone = call.arrayRing(0, entry, BigInt(size)) !== 0;
        changed.ring(BigInt(size), added);
      } else if (isDone) {
        isDone = call.arraySetArguments(0, entry) >= 0;
        added.forEach((text, i) => changed.put(BigInt(size + i), text));
      }
      if (isDone) {
        call.undoCommit();
        model = changed;
      } else {
        assert.equal(call.undoRollback(0), 1);
        refused++;
      }
      if (step % 50 !== 0 || model.values.size === 0) continue;
      const array = space.entry(0, "a");
      assert.equal(call.arrayCheck(call.valuePtr(array)), 0);
      assert.equal(call.arrayValues(array) >>> 0, model.values.size);
      // A copy that fails leaves nothing behind.
      const used = call.memoryUsed();
      if (call.copyEntry(array, 0, space.keyAt("b"), 1) !== 0) {
        space.delete(0, "b");
        space.settle();
      } else assert.equal(call.memoryUsed(), used);
      space.check();
    }
    assert.ok(refused > 10, `refused ${refused} times`);
  });
});
