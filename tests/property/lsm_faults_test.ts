import { strict as assert } from "node:assert";
import { FileError } from "../../src/base/file_error.ts";
import type { LsmStore } from "../../src/persistence/lsm/mod.ts";
import { type Hook, MemoryFiles } from "../_support/memory_files.ts";
import { scaled } from "../_support/scale.ts";
import { random } from "../unit/asm/_kernels.ts";
import {
  bytes,
  openStore,
  readAll,
  sorted,
  text,
  write,
} from "../unit/persistence/lsm/_store.ts";

const SEEDS = scaled(6, "AIKV_PROPERTY_RUNS");
const STEPS = 120;

type Model = ReadonlyMap<string, string>;

/** Lets one operation in `oneIn` fail, in whatever way it can. */
function failing(below: (limit: number) => number, oneIn: number): Hook {
  return (operation, path) => {
    if (below(oneIn) !== 0) return;
    if (operation === "write" && below(2) === 0) return below(60);
    throw new FileError(below(2) ? "EIO" : "ENOSPC", path);
  };
}

class Run {
  readonly below: (limit: number) => number;
  files = new MemoryFiles();
  store!: LsmStore;
  /** What the store holds. */
  model: Model = new Map();
  /** What it may hold after a crash: changes that failed since one succeeded. */
  doubtful: Model[] = [];
  failures = 0;

  constructor(readonly seed: number) {
    this.below = random(seed);
  }

  async run(): Promise<void> {
    this.store = await openStore(this.files);
    for (let step = 0; step < STEPS; step++) {
      this.files.hook = failing(this.below, 12);
      const kind = this.below(10);
      if (kind < 5) await this.writeSome();
      else if (kind < 6) await this.drop();
      else if (kind < 8) await this.read();
      else if (kind < 9) await this.compact();
      else await this.crash();
    }
    this.files.hook = () => {};
    await this.check();
    // Once nothing fails any more, all that was put off is done.
    await write(this.store, [["last", "1"]]);
    this.model = new Map([...this.model, ["last", "1"]]);
    await this.store.idle();
    await this.check();
    assert.deepEqual(this.store.corruptions, []);
    await this.store.close();
    this.store = await openStore(this.files);
    await this.check();
    await this.store.close();
    assert.ok(this.failures > 3, `only ${this.failures} failures`);
  }

  /** Makes a change, which may fail; then nothing of it may be seen. */
  async change(next: Model, make: () => Promise<void>): Promise<void> {
    try {
      await make();
      this.model = next;
      this.doubtful = [];
    } catch (error) {
      assert.ok(error instanceof FileError, String(error));
      this.failures++;
      this.doubtful.push(next);
    }
  }

  async writeSome(): Promise<void> {
    const { below } = this;
    const next = new Map(this.model);
    const changes = Array.from({ length: 1 + below(50) }, () => {
      const value = below(4) === 0 ? null : String(below(100_000));
      return [`key:${below(200)}`, value] as const;
    });
    for (const [key, value] of changes) {
      if (value === null) next.delete(key);
      else next.set(key, value);
    }
    await this.change(next, () => write(this.store, changes));
  }

  async drop(): Promise<void> {
    const [from, to] = [this.below(200), this.below(200)].map((n) =>
      `key:${n}`
    );
    const next = new Map(
      [...this.model].filter(([key]) => key < from || key >= to),
    );
    const { doubtful } = this;
    await this.change(next, () => this.store.dropRange(bytes(from), bytes(to)));
    // An empty range writes nothing, so changes that failed before it stay in doubt.
    if (from >= to) this.doubtful = doubtful;
  }

  async read(): Promise<void> {
    const key = `key:${this.below(200)}`;
    try {
      const value = await this.store.get(bytes(key));
      assert.equal(
        value === null ? undefined : text(value),
        this.model.get(key),
      );
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      this.failures++;
    }
  }

  async compact(): Promise<void> {
    this.store.compact();
    await this.store.reclaim(() => true);
    await this.store.idle();
  }

  async check(): Promise<void> {
    assert.deepEqual(await readAll(this.store), sorted(this.model));
  }

  async crash(): Promise<void> {
    this.files.hook = () => {};
    await this.check();
    const after = this.files.afterCrash(this.below);
    await this.store.close();
    this.files = after;
    this.store = await openStore(this.files);
    const found = await readAll(this.store);
    const isOneOf = [this.model, ...this.doubtful].some((model) =>
      JSON.stringify(sorted(model)) === JSON.stringify(found)
    );
    assert.ok(isOneOf, "what is there was never attempted");
    this.model = new Map(found);
    this.doubtful = [];
  }
}

for (let i = 0; i < SEEDS; i++) {
  const seed = 500 + i;
  Deno.test(`whatever fails now and then, the LSM store holds what it said it holds (seed ${seed})`, async () => {
    await new Run(seed).run();
  });
}
