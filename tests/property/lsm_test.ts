import { strict as assert } from "node:assert";
import type { LsmStore, Scan } from "../../src/persistence/lsm/mod.ts";
import { MemoryFiles } from "../_support/memory_files.ts";
import { scaled } from "../_support/scale.ts";
import { random } from "../unit/asm/_kernels.ts";
import {
  bytes,
  openStore,
  read,
  readAll,
  SMALL,
  sorted,
  text,
  write,
} from "../unit/persistence/lsm/_store.ts";

/** More seeds for longer runs. */
const SEEDS = scaled(8, "AIKV_PROPERTY_RUNS");
const STEPS = 250;

type Below = (limit: number) => number;
type Model = Map<string, string>;

/** A scan that is still open, and what it has yet to see. */
interface OpenScan {
  readonly scan: Scan;
  readonly rest: [string, string][];
}

function key(below: Below): string {
  // Some keys are the beginning of others.
  return "k".repeat(below(3)) + String(below(300));
}

function entriesFrom(model: Model, from: string, end = ""): [string, string][] {
  return sorted(model).filter(([k]) => k >= from && (end === "" || k < end));
}

class Run {
  readonly below: Below;
  readonly options;
  readonly model: Model = new Map();
  readonly scans: OpenScan[] = [];
  files = new MemoryFiles();
  store!: LsmStore;

  constructor(readonly seed: number) {
    this.below = random(seed);
    const pick = <T>(...values: T[]) => values[this.below(values.length)];
    this.options = {
      ...SMALL,
      blockBytes: pick(64, 256, 1024),
      tableBytes: pick(512, 2048, 100_000),
      bitsPerKey: pick(0, 5, 10),
      compress: pick(true, false),
      cacheBytes: pick(0, 2000, 100_000),
      level0Compact: pick(1, 3, 5),
      levelFactor: pick(2, 10),
      secondaryCacheBytes: [0, 24_000, 200_000][seed % 3],
      secondarySegmentBytes: 4096,
    };
  }

  async run(): Promise<void> {
    this.store = await openStore(this.files, this.options);
    for (let step = 0; step < STEPS; step++) await this.step();
    await this.closeScans();
    await this.store.idle();
    assert.deepEqual(await readAll(this.store), sorted(this.model));
    await this.store.close();
  }

  async step(): Promise<void> {
    const { below, store, model } = this;
    const kind = below(100);
    if (kind < 35) await this.writeSome();
    else if (kind < 60) {
      const wanted = key(below);
      assert.equal(
        await read(store, wanted),
        model.get(wanted) ?? null,
        wanted,
      );
    } else if (kind < 68) {
      const [from, end] = [key(below), below(2) ? key(below) : ""];
      assert.deepEqual(
        await readAll(store, from, end),
        entriesFrom(model, from, end),
        `${from} to ${end}`,
      );
    } else if (kind < 75) this.openScan();
    else if (kind < 88) await this.advanceScan();
    else if (kind < 91) await this.drop();
    else if (kind < 94) await this.reopen();
    else if (kind < 96) await this.crash();
    else if (kind < 97) await store.idle();
    else if (kind < 99) assert.equal(await store.reclaim(() => true), "done");
    else await this.scrub();
  }

  async writeSome(): Promise<void> {
    const { below, model } = this;
    const changes: [string, string | null][] = [];
    for (let i = below(60); i >= 0; i--) {
      const value = below(3) === 0
        ? null
        : `${below(1000)}${"v".repeat(below(50))}`;
      changes.push([key(below), value]);
    }
    await write(this.store, changes, `mark ${this.store.epoch + 1}`);
    for (const [k, value] of changes) {
      if (value === null) model.delete(k);
      else model.set(k, value);
    }
  }

  openScan(): void {
    if (this.scans.length === 3) return;
    const from = key(this.below);
    const scan = this.store.scan();
    scan.seek(bytes(from));
    this.scans.push({ scan, rest: entriesFrom(this.model, from) });
  }

  async advanceScan(): Promise<void> {
    const { below } = this;
    const index = below(this.scans.length);
    const open = this.scans[index];
    if (open === undefined) return;
    for (let i = below(40); i >= 0; i--) {
      const entry = below(2) ? await open.scan.next() : open.scan.nextNow();
      const expected = open.rest.shift();
      assert.deepEqual(
        entry === null ? undefined : [text(entry.key), text(entry.value)],
        expected,
      );
      if (entry !== null) continue;
      open.scan.close();
      this.scans.splice(index, 1);
      return;
    }
  }

  async closeScans(): Promise<void> {
    while (this.scans.length > 0) {
      await this.advanceScan();
      if (this.below(3) === 0) this.scans.pop()?.scan.close();
    }
  }

  async drop(): Promise<void> {
    const [from, to] = [key(this.below), key(this.below)];
    await this.store.dropRange(bytes(from), bytes(to));
    for (const k of [...this.model.keys()]) {
      if (k >= from && k < to) this.model.delete(k);
    }
  }

  async reopen(): Promise<void> {
    await this.closeScans();
    const { epoch } = this.store;
    await this.store.close();
    this.store = await openStore(this.files, this.options);
    assert.equal(this.store.report.torn, null);
    assert.equal(this.store.epoch, epoch);
    assert.equal(
      text(this.store.mark),
      epoch === 0 ? "" : `mark ${epoch}`,
    );
  }

  /** Nothing is being written in the foreground, so nothing may be missing. */
  async crash(): Promise<void> {
    for (const { scan } of this.scans.splice(0)) scan.close();
    const after = this.files.afterCrash(this.below);
    await this.store.close();
    this.files = after;
    this.store = await openStore(this.files, this.options);
    assert.deepEqual(await readAll(this.store), sorted(this.model));
  }

  async scrub(): Promise<void> {
    await this.store.scrubNext();
    assert.deepEqual(this.store.corruptions, []);
  }
}

for (let i = 0; i < SEEDS; i++) {
  const seed = 1000 + i;
  Deno.test(`the LSM store is a sorted map, whatever is done to it (seed ${seed})`, async () => {
    await new Run(seed).run();
  });
}
