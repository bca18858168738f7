/** How much of what is nearest a search of vectors finds without looking at all of them. */
import assert from "node:assert/strict";
import { SeededRandom } from "../../../../_support/mod.ts";
import { bulks, FrameSpace } from "../../_frames.ts";

const DIMENSION = 64;
/** Directions that the vectors are made of, as those of texts and pictures are. */
const FACTORS = 12;
const ELEMENTS = 3_000;
const QUESTIONS = 50;
const COUNT = 10;
const RECALL_MIN = 0.98;

const Q8 = 1;
const M = 16;
const EF = 200;

/** Vectors of one kind, and a set with some of them. */
class Vectors {
  readonly space = new FrameSpace({ databases: 1, build: "aikv" });
  readonly #random = new SeededRandom(7);
  readonly #factors = Array.from({ length: FACTORS }, () => this.#noise());
  readonly entry = this.space.call.vectorSetCreate(
    ...[0, this.space.keyAt("v"), 1, DIMENSION, Q8, M, 0],
  );

  #noise(): number[] {
    return Array.from(
      { length: DIMENSION },
      () => this.#random.integer(-500, 500) / 500,
    );
  }

  next(): string[] {
    const vector = this.#noise().map((value) => value / 4);
    for (const factor of this.#factors) {
      const weight = this.#random.integer(-500, 500) / 500;
      factor.forEach((value, i) => vector[i] += weight * value);
    }
    return vector.map((value) => value.toFixed(6));
  }

  add(name: string): void {
    const { call } = this.space;
    this.space.arguments(["VALUES", String(DIMENSION), ...this.next(), name]);
    call.vectorParse(0);
    assert.equal(call.vectorSetAdd(0, this.entry, DIMENSION + 2, EF, 0), 1);
  }

  remove(name: string): void {
    this.space.arguments([name]);
    assert.equal(this.space.call.vectorSetRemove(0, this.entry, 0), 1);
  }

  #find(vector: readonly string[], exact: number): string[] {
    const { call } = this.space;
    this.space.arguments(["VALUES", String(DIMENSION), ...vector]);
    call.vectorParse(0);
    const search = call.vectorSearchBegin(this.entry, COUNT, 0, 0, exact);
    assert.notEqual(search, 0);
    assert.equal(call.vectorSearchRun(search), 0);
    call.vectorSearchReply(search, COUNT, 2, 0, 0);
    call.vectorSearchEnd(search);
    return bulks(this.space.reply());
  }

  /** The part of the nearest that searches find. */
  recall(): number {
    let found = 0;
    for (let i = 0; i < QUESTIONS; i++) {
      const vector = this.next();
      const nearest = new Set(this.#find(vector, 1));
      found += this.#find(vector, 0).filter((name) => nearest.has(name)).length;
    }
    return found / (QUESTIONS * COUNT);
  }
}

Deno.test("searches of vectors find what is nearest, also when most are removed", () => {
  const vectors = new Vectors();
  for (let i = 0; i < ELEMENTS; i++) vectors.add(`e${i}`);
  assert.ok(vectors.recall() >= RECALL_MIN);
  for (let i = 0; i < ELEMENTS; i++) if (i % 20 !== 0) vectors.remove(`e${i}`);
  assert.ok(vectors.recall() >= RECALL_MIN);
  const set = vectors.space.call.valuePtr(vectors.entry);
  assert.equal(vectors.space.call.vectorSetCheck(set), 0);
});
