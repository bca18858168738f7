/** Graphs of different shapes share no state, however their operations interleave. */
import assert from "node:assert/strict";
import { SeededRandom } from "../../../../_support/mod.ts";
import { FrameSpace } from "../../_frames.ts";

interface Shape {
  readonly dimension: number;
  readonly quantisation: number;
  readonly m: number;
}

const [F32, Q8, BIN] = [0, 1, 2];
/** Nodes of the last shape are so large that they fill several chunks. */
const SHAPES: readonly Shape[] = [
  { dimension: 3, quantisation: F32, m: 4 },
  { dimension: 40, quantisation: Q8, m: 16 },
  { dimension: 130, quantisation: BIN, m: 7 },
  { dimension: 17, quantisation: F32, m: 2000 },
];

const OPERATIONS = 300;
const NAMES = 150;
const COUNT = 5;
const EF = 12;
const FILTER_EF = 40;
const [SEARCH_DONE, SEARCH_ASK] = [0, 1];
const FORM_AIKV = 0;

/** A seeded workload on one vector set, which pauses wherever its host could. */
class Workload {
  /** Every reply, candidate and payload that the workload has seen. */
  readonly transcript: string[] = [];
  readonly #random: SeededRandom;
  readonly #entry: number;

  constructor(readonly space: FrameSpace, readonly shape: Shape) {
    const { dimension, quantisation, m } = shape;
    const key = `set${dimension}`;
    this.#random = new SeededRandom(dimension);
    this.#entry = space.call.vectorSetCreate(
      ...[0, space.keyAt(key), key.length, dimension, quantisation, m, 0],
    );
  }

  *steps(): Generator<void> {
    const { call } = this.space;
    // This element is never removed, so the set is never empty.
    this.#add("first");
    for (let i = 0; i < OPERATIONS; i++) {
      const name = `e${this.#random.integer(0, NAMES)}`;
      const kind = this.#random.integer(0, 19);
      if (kind < 13) this.#add(name);
      else if (kind < 16) this.#remove(name);
      else if (kind < 19) yield* this.#search();
      else this.#dump();
      yield;
    }
    this.#dump();
    assert.equal(call.vectorSetCheck(call.valuePtr(this.#entry)), 0);
  }

  /** Gives a random vector; returns the index of the argument after it. */
  #give(...others: string[]): number {
    const values = Array.from(
      { length: this.shape.dimension },
      () => String(this.#random.integer(-99, 99)),
    );
    this.space.arguments(["VALUES", `${values.length}`, ...values, ...others]);
    return this.space.call.vectorParse(0);
  }

  #add(name: string): void {
    const at = this.#give(name, this.#random.pick(["", "kept", "refused"]));
    const added = this.space.call.vectorSetAdd(0, this.#entry, at, EF, at + 1);
    assert.notEqual(added, -1);
  }

  #remove(name: string): void {
    this.space.arguments([name]);
    assert.notEqual(this.space.call.vectorSetRemove(0, this.#entry, 0), -1);
  }

  #dump(): void {
    const { call } = this.space;
    const bytes = call.dump(this.#entry, FORM_AIKV);
    this.transcript.push(this.space.text(call.dumpData(), bytes));
    call.dumpDone();
  }

  *#search(): Generator<void> {
    const { call } = this.space;
    const filterEf = this.#random.pick([0, FILTER_EF]);
    const exact = this.#random.chance(0.3);
    this.#give();
    const search = call.vectorSearchBegin(
      this.#entry,
      COUNT,
      EF,
      filterEf,
      exact,
    );
    assert.notEqual(search, 0);
    yield;
    let state: number;
    while ((state = call.vectorSearchRun(search)) === SEARCH_ASK) {
      yield;
      const attributes = this.space.text(
        call.vectorSearchTextPtr(search),
        call.vectorSearchTextLength(search),
      );
      this.transcript.push(attributes);
      if (attributes === "kept") call.vectorSearchAccept(search);
    }
    assert.equal(state, SEARCH_DONE);
    yield;
    call.vectorSearchReply(search, COUNT, 2, 1, 1);
    call.vectorSearchEnd(search);
    this.transcript.push(this.space.reply());
  }
}

/** Runs the workloads of some shapes in one core, a step of a random one at a time. */
function transcripts(shapes: readonly Shape[]): string[][] {
  const space = new FrameSpace({ databases: 1 });
  const workloads = shapes.map((shape) => new Workload(space, shape));
  const random = new SeededRandom(27);
  let running = workloads.map((workload) => workload.steps());
  while (running.length > 0) {
    const steps = random.pick(running);
    if (steps.next().done) running = running.filter((other) => other !== steps);
  }
  return workloads.map(({ transcript }) => transcript);
}

Deno.test("a graph gives the same answers and bytes while others are used in the middle of its searches", () => {
  const together = transcripts(SHAPES);
  SHAPES.forEach((shape, index) => {
    const [alone] = transcripts([shape]);
    assert.ok(alone.includes("kept") && alone.includes("refused"));
    assert.deepEqual(together[index], alone);
  });
});

Deno.test("a search traps if another one has traversed the same graph meanwhile", () => {
  const space = new FrameSpace({ databases: 1 });
  const { call } = space;
  const entry = call.vectorSetCreate(0, space.keyAt("v"), 1, 1, F32, 4, 0);
  space.arguments(["VALUES", "1", "1", "name"]);
  assert.equal(call.vectorSetAdd(0, entry, call.vectorParse(0), EF, 0), 1);
  const first = call.vectorSearchBegin(entry, COUNT, EF, 0, 0);
  const second = call.vectorSearchBegin(entry, COUNT, EF, 0, 0);
  assert.equal(call.vectorSearchRun(second), SEARCH_DONE);
  assert.throws(() => call.vectorSearchRun(first), WebAssembly.RuntimeError);
});
