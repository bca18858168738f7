/** Vector sets beside a plain model, through random operations, undone or not. */
import assert from "node:assert/strict";
import { SeededRandom } from "../_support/mod.ts";
import { bulks, FrameSpace } from "../unit/asm/_frames.ts";
import { operations, withSeed } from "./_operations.ts";

const KEYS = ["v1", "v2", "v3"];
const F32 = 0;
const Q8 = 1;
const BIN = 2;

interface Element {
  readonly vector: readonly number[];
  readonly attributes: string;
}

/** A set as its documentation describes it: vectors by name. */
interface Model {
  readonly dimension: number;
  /** Components before they are projected; 0 if they are not. */
  readonly input: number;
  readonly quantisation: number;
  readonly m: number;
  readonly elements: Map<string, Element>;
}

function copyOf(model: Model): Model {
  return { ...model, elements: new Map(model.elements) };
}

function vectorOf(random: SeededRandom, length: number): number[] {
  // Directions that are rare, or met again and again.
  if (random.chance(0.05)) return Array.from({ length }, () => 0);
  const steps = random.chance(0.3) ? 1 : 1000;
  return Array.from(
    { length },
    () => Math.fround(random.integer(-steps, steps) / 64),
  );
}

function cosine(a: readonly number[], b: readonly number[]): number {
  const dot = (x: readonly number[], y: readonly number[]) =>
    x.reduce((sum, value, i) => sum + value * y[i], 0);
  const lengths = Math.sqrt(dot(a, a) * dot(b, b));
  return lengths === 0 ? 0 : dot(a, b) / lengths;
}

/** How far scores may be from those of the vectors given. */
const TOLERANCES = [1e-5, 0.02, 2];

/** The sets, and what they are to hold. */
class Both {
  readonly space = new FrameSpace({ databases: 1 });
  model = new Map<string, Model>();
  readonly #marks: {
    mark: number;
    model: Map<string, Model>;
    payloads: string[];
  }[] = [];
  readonly #kinds: ((key: string, random: SeededRandom) => void)[] = [
    ...[this.#add, this.#add, this.#add, this.#add, this.#add],
    ...[this.#remove, this.#remove, this.#describe, this.#search],
    ...[this.#search, this.#copy, this.#restore],
  ];

  change(random: SeededRandom): void {
    random.pick(this.#kinds).call(this, random.pick(KEYS), random);
  }

  #name(random: SeededRandom): string {
    return `e${"x".repeat(random.integer(0, 2))}${random.integer(0, 120)}`;
  }

  #create(key: string, random: SeededRandom): number {
    const dimension = random.pick([1, 2, 3, 8, 17, 40, 70]);
    const model: Model = {
      dimension,
      input: random.chance(0.2) ? dimension + random.integer(0, 9) : 0,
      quantisation: random.pick([F32, Q8, BIN]),
      m: random.pick([4, 5, 16]),
      elements: new Map(),
    };
    this.model.set(key, model);
    return this.space.call.vectorSetCreate(
      0,
      this.space.keyAt(key),
      key.length,
      dimension,
      model.quantisation,
      model.m,
      model.input,
    );
  }

  /** Has the core take a vector as the one given. */
  #give(vector: readonly number[], ...others: string[]): void {
    this.space.arguments([
      ...["VALUES", String(vector.length), ...vector.map(String)],
      ...others,
    ]);
    assert.equal(this.space.call.vectorParse(0), vector.length + 2);
    assert.equal(this.space.call.vectorDimension(), vector.length);
  }

  #add(key: string, random: SeededRandom): void {
    const { call } = this.space;
    const found = this.space.find(0, key);
    const entry = found === 0 ? this.#create(key, random) : found;
    const { dimension, input, elements } = this.model.get(key)!;
    const count = random.chance(0.1) ? 60 : random.integer(1, 5);
    for (let i = 0; i < count; i++) {
      const name = this.#name(random);
      const vector = vectorOf(random, input === 0 ? dimension : input);
      const before = elements.get(name);
      const attributes = random.pick([undefined, "", `{"a":${i}}`]);
      this.#give(vector, name, attributes ?? "");
      if (input !== 0) call.vectorProject(entry);
      const argument = vector.length + 2;
      assert.equal(
        call.vectorSetAdd(
          0,
          entry,
          argument,
          random.integer(1, 30),
          attributes === undefined ? 0 : argument + 1,
        ),
        before === undefined ? 1 : 0,
      );
      elements.set(name, {
        vector,
        attributes: attributes ?? before?.attributes ?? "",
      });
    }
  }

  #remove(key: string, random: SeededRandom): void {
    const model = this.model.get(key);
    if (model === undefined) return;
    const entry = this.space.entry(0, key);
    const names = random.chance(0.1)
      ? [...model.elements.keys()]
      : Array.from({ length: random.integer(1, 9) }, () => this.#name(random));
    for (const name of names) {
      this.space.arguments([name]);
      const wanted: number = model.elements.delete(name) ? 1 : 0;
      assert.equal(this.space.call.vectorSetRemove(0, entry, 0), wanted);
    }
    if (model.elements.size !== 0) return;
    this.model.delete(key);
    this.space.delete(0, key);
  }

  #describe(key: string, random: SeededRandom): void {
    const model = this.model.get(key);
    if (model === undefined) return;
    const name = this.#name(random);
    const attributes = random.pick(["", "{}", `{"b":${"1".repeat(50)}}`]);
    this.space.arguments([name, attributes]);
    const element = model.elements.get(name);
    assert.equal(
      this.space.call.vectorSetPutAttributes(0, this.space.entry(0, key), 0, 1),
      element === undefined ? 0 : 1,
    );
    if (element) model.elements.set(name, { ...element, attributes });
  }

  /** An exact search finds what the model says, another one nothing better. */
  #search(key: string, random: SeededRandom): void {
    const { call } = this.space;
    const model = this.model.get(key);
    if (model === undefined || model.input !== 0) return;
    const entry = this.space.entry(0, key);
    const vector = vectorOf(random, model.dimension);
    const count = random.integer(1, 20);
    const filters = random.chance(0.4);
    this.#give(vector);
    const wanted = [...model.elements]
      .filter(([, { attributes }]) => !filters || attributes.includes("a"))
      .map(([, element]) => (1 + cosine(vector, element.vector)) / 2)
      .sort((a, b) => b - a)
      .slice(0, count);
    for (const exact of [1, 0]) {
      const scores = this.#scores(entry, count, filters, exact);
      const tolerance = TOLERANCES[model.quantisation];
      assert.ok(scores.length <= wanted.length);
      if (exact === 1) assert.equal(scores.length, wanted.length);
      scores.forEach((score, i) => {
        assert.ok(score < wanted[i] + tolerance, `${score} ${wanted[i]}`);
        if (exact === 1) assert.ok(score > wanted[i] - tolerance);
      });
    }
    assert.equal(call.vectorDimension(), model.dimension);
  }

  #scores(
    entry: number,
    count: number,
    filters: boolean,
    exact: number,
  ): number[] {
    const { call } = this.space;
    const effort = filters ? 1000 : 0;
    const search = call.vectorSearchBegin(entry, count, 0, effort, exact);
    assert.notEqual(search, 0);
    while (call.vectorSearchRun(search) !== 0) {
      const text = this.space.text(
        call.vectorSearchTextPtr(search),
        call.vectorSearchTextLength(search),
      );
      if (text.includes("a")) call.vectorSearchAccept(search);
    }
    call.vectorSearchReply(search, count, 2, 1, 0);
    call.vectorSearchEnd(search);
    return bulks(this.space.reply()).filter((_, i) => i % 2 === 1).map(Number);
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
    this.model.set(to, copyOf(model));
    assert.equal(this.#payload(to), this.#payload(key));
  }

  /** The payload of DUMP, which has all links. */
  #payload(key: string): string {
    const { call } = this.space;
    const entry = this.space.find(0, key);
    if (entry === 0) return "";
    const length = call.dump(entry);
    const payload = this.space.text(call.dumpData(), length);
    call.dumpDone();
    return payload;
  }

  #restore(key: string, random: SeededRandom): void {
    const { call } = this.space;
    const to = random.pick(KEYS);
    const model = this.model.get(key);
    if (model === undefined) return;
    const payload = this.#payload(key);
    const at = this.space.valueAt(payload);
    assert.equal(call.payloadIsSound(at, payload.length, 1), 1);
    assert.equal(call.restoreDecode(at, payload.length), 1);
    const name = this.space.keyAt(to);
    assert.notEqual(call.restoreStore(0, name, to.length, 0n, -1n, -1), 0);
    this.model.set(to, copyOf(model));
  }

  begin(): void {
    const { call } = this.space;
    const payloads = KEYS.map((key) => this.#payload(key));
    const mark = this.#marks.length === 0 ? 0 : call.undoMark();
    call.undoBegin();
    const model = new Map(
      [...this.model].map(([key, set]) => [key, copyOf(set)]),
    );
    this.#marks.push({ mark, model, payloads });
  }

  /** Takes back what was done since the last `begin`: every link is as it was. */
  rollback(): void {
    const { mark, model, payloads } = this.#marks.pop()!;
    assert.equal(this.space.call.undoRollback(mark), 1);
    this.model = model;
    KEYS.forEach((key, i) => assert.equal(this.#payload(key), payloads[i]));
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
      assert.equal(call.vectorSetCheck(call.valuePtr(found)), 0, "check");
      assert.equal(call.vectorSetCount(found), model.elements.size);
      const names = [...model.elements.keys()].sort();
      this.space.arguments(["-", "+", ...names]);
      call.vectorSetRangeReply(found, 0, 1, -1);
      assert.deepEqual(bulks(this.space.reply()), names);
      names.forEach((name, i) => {
        call.vectorSetAttributesReply(found, i + 2);
        const { attributes } = model.elements.get(name)!;
        assert.equal(
          this.space.reply(),
          attributes === ""
            ? "$-1\r\n"
            : `$${attributes.length}\r\n${attributes}\r\n`,
        );
      });
    }
  }

  clear(): void {
    for (const key of KEYS) this.space.delete(0, key);
    this.model.clear();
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

Deno.test("vector sets are what the model is, whatever is done and undone", () => {
  withSeed((random) => {
    for (let round = 0; round < 3; round++) {
      run(new Both(), random, operations(400));
    }
  });
});

Deno.test("after all vector sets are deleted, memory in use is what it was", () => {
  withSeed((random) => {
    const both = new Both();
    const seed = random.nextUint32();
    let baseline = 0;
    for (let round = 0; round < 4; round++) {
      run(both, new SeededRandom(seed), 200);
      both.clear();
      both.space.check();
      const used = both.space.call.memoryUsed();
      // What buffers have grown to differs only before the second round.
      if (round === 1) baseline = used;
      else if (round > 1) assert.equal(used, baseline, `round ${round}`);
    }
  });
});

/** Pages of 64 KiB that are left for a set in the next test. */
const PAGES = 24;

Deno.test("when memory runs out, a vector set is what it was", () => {
  withSeed((random) => {
    const space = new FrameSpace({ databases: 1 });
    const { call } = space;
    // The frame has room for all arguments from now on.
    space.arguments(Array.from({ length: 400 }, () => ""));
    call.memoryLimitPages(call.memoryReserved() / 65_536 + PAGES);
    let names = new Set<string>();
    let refused = 0;
    for (let step = 0; step < 4_000; step++) {
      const found = space.find(0, "v");
      const name = `e${random.integer(0, 3000)}`;
      const vector = vectorOf(random, 200);
      space.arguments(["VALUES", "200", ...vector.map(String), name, "{}"]);
      if (found !== 0 && random.chance(0.1)) {
        // Without a log, removing needs no memory.
        const removed = names.delete(name) ? 1 : 0;
        assert.equal(call.vectorSetRemove(0, found, 202), removed);
        if (names.size === 0) space.delete(0, "v");
        continue;
      }
      const changed = new Set(names).add(name);
      call.undoBegin();
      let isDone = call.vectorParse(0) === 202;
      const entry = found !== 0 || !isDone
        ? found
        : call.vectorSetCreate(0, space.keyAt("v"), 1, 200, F32, 16, 0);
      isDone &&= entry !== 0 && call.vectorSetAdd(0, entry, 202, 50, 203) >= 0;
      if (isDone) {
        call.undoCommit();
        names = changed;
      } else {
        assert.equal(call.undoRollback(0), 1);
        refused++;
      }
      if (step % 100 !== 0 || names.size === 0) continue;
      const set = space.entry(0, "v");
      assert.equal(call.vectorSetCheck(call.valuePtr(set)), 0);
      assert.equal(call.vectorSetCount(set), names.size);
      // A copy that fails leaves nothing behind.
      const used = call.memoryUsed();
      if (call.copyEntry(set, 0, space.keyAt("b"), 1) !== 0) {
        space.delete(0, "b");
        space.settle();
      } else assert.equal(call.memoryUsed(), used);
      space.check();
    }
    assert.ok(refused > 10, `refused ${refused} times`);
  });
});
