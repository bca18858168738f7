import assert from "node:assert/strict";
import {
  REFERENCES_DELETE,
  REFERENCES_KEEP,
  REFERENCES_NONE,
} from "../../src/core/mod.ts";
import { SeededRandom, testSeed } from "../_support/mod.ts";
import { Streams } from "../unit/asm/types/_streams.ts";
import { operations, withSeed } from "./_operations.ts";

const KEYS = ["s", "t"];
const GROUPS = ["g", "h"];
const CONSUMERS = ["a", "b", "c"];
/** Consumer of what was given back. */
const NOBODY = "";
/** The group whose order of deliveries is kept from the start, and so known. */
const ORDERED_GROUP = "g";
/** When everything happens: all but what is given back, which counts as idle since 0. */
const NOW_MS = 5;
const REFERENCES = [REFERENCES_KEEP, REFERENCES_DELETE, REFERENCES_NONE];
const PAGE_BYTES = 65536;

interface Entry {
  readonly id: string;
  readonly pairs: string[];
}

/** What a stream holds, kept in JavaScript. */
interface Model {
  entries: Entry[];
  lastMs: number;
  /** By group: the number in `entriesEver` it has read, and what is pending. */
  groups: Map<string, { lastMs: number; pending: Map<string, string> }>;
}

function msOf(id: string): number {
  return Number(id.split("-")[0]);
}

/** The entry was delivered last of all; pending entries are kept in that order. */
function redeliver(
  pending: Map<string, string>,
  id: string,
  consumer: string,
): void {
  pending.delete(id);
  pending.set(id, consumer);
}

/** Random operations on streams and on a model of them. */
class StreamWorkload {
  readonly models = new Map<string, Model>();

  constructor(readonly streams: Streams, readonly random: SeededRandom) {
    streams.call.setClock(NOW_MS);
  }

  /** A workload that goes on from here with these choices, and leaves this one as it is. */
  fork(random: SeededRandom): StreamWorkload {
    const workload = new StreamWorkload(this.streams, random);
    for (const [key, model] of structuredClone(this.models)) {
      workload.models.set(key, model);
    }
    return workload;
  }

  step(): void {
    const { random } = this;
    const key = random.pick(KEYS);
    const model = this.models.get(key);
    if (model === undefined) return this.#add(key, undefined);
    random.pickWeighted<() => void>([
      [10, () => this.#add(key, model)],
      [4, () => this.#delete(key, model)],
      [2, () => this.#deleteReferenced(key, model)],
      [2, () => this.#acknowledgeAndDelete(key, model)],
      [2, () => this.#trim(key, model)],
      [1, () => this.#toggleGroup(key, model)],
      [6, () => this.#read(key, model)],
      [5, () => this.#acknowledge(key, model)],
      [3, () => this.#claim(key, model)],
      [3, () => this.#giveBack(key, model)],
      [2, () => this.#claimAndRead(key, model)],
      [1, () => this.#autoClaim(key, model)],
      [1, () => this.#removeConsumer(key, model)],
    ])();
  }

  #add(key: string, model: Model | undefined): void {
    const { random } = this;
    const ms = (model?.lastMs ?? 0) + random.pick([1, 1, 1, 200, 70_000]);
    const id = `${ms}-${random.integer(0, 300)}`;
    const names = random.chance(0.7) ? ["f", "g"] : ["f", "12", "h"];
    const pairs = names.flatMap((name) => [
      name,
      random.chance(0.5)
        ? String(random.integer(-70_000, 70_000))
        : "x".repeat(random.integer(0, 200)),
    ]);
    assert.equal(this.streams.add(key, id, ...pairs), 1);
    const known: Model = model ??
      { entries: [], lastMs: 0, groups: new Map() };
    this.models.set(key, known);
    known.entries.push({ id, pairs });
    known.lastMs = ms;
  }

  #someId(model: Model): string {
    const { random } = this;
    if (model.entries.length === 0 || random.chance(0.1)) return "3-3";
    return random.pick(model.entries).id;
  }

  #delete(key: string, model: Model): void {
    const ids = [this.#someId(model), this.#someId(model)];
    const kept = model.entries.filter(({ id }) => !ids.includes(id));
    const deleted = this.streams.deleteIds(key, ...ids);
    assert.equal(deleted, model.entries.length - kept.length);
    model.entries = kept;
  }

  /** Whether a group has yet to read or to acknowledge the entry. */
  #isReferenced({ groups }: Model, id: string): boolean {
    return [...groups.values()].some(({ lastMs, pending }) =>
      lastMs < msOf(id) || pending.has(id)
    );
  }

  /** Deletes an entry as XDELEX does; what that replies. */
  #remove(model: Model, references: number, id: string): number {
    if (references === REFERENCES_NONE && this.#isReferenced(model, id)) {
      return 2;
    }
    if (references === REFERENCES_DELETE) {
      for (const { pending } of model.groups.values()) pending.delete(id);
    }
    const index = model.entries.findIndex((entry) => entry.id === id);
    if (index < 0) return -1;
    model.entries.splice(index, 1);
    return 1;
  }

  #deleteReferenced(key: string, model: Model): void {
    const references = this.random.pick(REFERENCES);
    const ids = [this.#someId(model), this.#someId(model)];
    const expected = ids.map((id) => this.#remove(model, references, id));
    const replied = this.streams.deleteReferenced(key, references, ...ids);
    assert.deepEqual(replied, expected);
  }

  #acknowledgeAndDelete(key: string, model: Model): void {
    const group = this.#groupOf(model);
    if (group === undefined) return;
    const references = this.random.pick(REFERENCES);
    const its = [...group.pending.keys()];
    const ids = [this.random.pick([...its, "3-3"]), this.#someId(model)];
    const expected = ids.map((id) => {
      if (!group.pending.delete(id)) return -1;
      return this.#remove(model, references, id) === 2 ? 2 : 1;
    });
    assert.deepEqual(
      this.streams.acknowledgeAndDelete(key, group.name, references, ...ids),
      expected,
    );
  }

  #trim(key: string, model: Model): void {
    const { random, streams } = this;
    const { length } = model.entries;
    const references = random.pick(REFERENCES);
    const isFree = ({ id }: Entry) =>
      references !== REFERENCES_NONE || !this.#isReferenced(model, id);
    let removed: number;
    let expected: Entry[];
    if (random.chance(0.5)) {
      const most = random.integer(Math.floor(length / 2), length + 2);
      removed = streams.trimToLength(key, most, false, references);
      expected = model.entries.filter(isFree)
        .slice(0, Math.max(0, length - most));
    } else {
      const id = this.#someId(model);
      removed = streams.trimToId(key, id, references);
      expected = model.entries.filter((entry) =>
        msOf(entry.id) < msOf(id) && isFree(entry)
      );
    }
    assert.equal(removed, expected.length);
    for (const { id } of expected) this.#remove(model, references, id);
  }

  #toggleGroup(key: string, model: Model): void {
    const { random, streams } = this;
    const name = random.pick(GROUPS);
    if (!model.groups.has(name)) {
      assert.notEqual(streams.createGroup(key, name), 0);
      if (name === ORDERED_GROUP) streams.giveBack(key, name, "3-3");
      model.groups.set(name, { lastMs: 0, pending: new Map() });
    } else if (random.chance(0.2)) {
      const group = streams.group(key, name);
      const stream = streams.stream(key);
      assert.equal(streams.call.streamGroupRemove(stream, group), 1);
      model.groups.delete(name);
    }
  }

  #groupOf(model: Model) {
    const names = [...model.groups.keys()];
    if (names.length === 0) return undefined;
    const name = this.random.pick(names);
    return { name, ...model.groups.get(name)!, state: model.groups.get(name)! };
  }

  #read(key: string, model: Model): void {
    const group = this.#groupOf(model);
    if (group === undefined) return;
    const consumer = this.random.pick(CONSUMERS);
    const count = this.random.integer(1, 20);
    assert.equal(
      this.streams.readGroup(key, group.name, consumer, count),
      true,
    );
    const unread = model.entries.filter(({ id }) => msOf(id) > group.lastMs)
      .slice(0, count);
    assert.deepEqual(
      this.streams.reply(),
      unread.map(({ id, pairs }) => [id, pairs]),
    );
    for (const { id } of unread) {
      redeliver(group.pending, id, consumer);
      group.state.lastMs = msOf(id);
    }
  }

  #acknowledge(key: string, model: Model): void {
    const group = this.#groupOf(model);
    if (group === undefined) return;
    const ids = [...group.pending.keys()];
    const id = ids.length > 0 && this.random.chance(0.9)
      ? this.random.pick(ids)
      : this.#someId(model);
    assert.equal(
      this.streams.acknowledge(key, group.name, id),
      group.pending.delete(id) ? 1 : 0,
    );
  }

  #claim(key: string, model: Model): void {
    const group = this.#groupOf(model);
    if (group === undefined) return;
    const consumer = this.random.pick(CONSUMERS);
    const ids = [...group.pending.keys()];
    const id = ids.length > 0 && this.random.chance(0.8)
      ? this.random.pick(ids)
      : this.#someId(model);
    assert.equal(this.streams.claim(key, group.name, consumer, id), true);
    const isThere = model.entries.some((it) => it.id === id);
    assert.deepEqual(this.streams.reply(), isThere ? [id] : []);
    if (isThere) redeliver(group.pending, id, consumer);
    else group.pending.delete(id);
  }

  #giveBack(key: string, model: Model): void {
    const group = this.#groupOf(model);
    if (group === undefined) return;
    const ids = [this.random.pick([...group.pending.keys(), "3-3"]), "4-4"];
    const its = ids.filter((id) => group.pending.has(id));
    assert.equal(
      this.streams.giveBack(key, group.name, ...ids),
      its.length,
    );
    for (const id of its) redeliver(group.pending, id, NOBODY);
  }

  /** What has been pending longest comes first, then what is new. */
  #claimAndRead(key: string, model: Model): void {
    const state = model.groups.get(ORDERED_GROUP);
    if (state === undefined) return;
    const { pending } = state;
    const consumer = this.random.pick(CONSUMERS);
    const count = this.random.integer(1, 20);
    assert.equal(
      this.streams.claimAndRead(key, ORDERED_GROUP, consumer, count),
      true,
    );
    const there = new Map(model.entries.map(({ id, pairs }) => [id, pairs]));
    const owned = (id: string) => pending.get(id) !== NOBODY;
    const idle = [...pending.keys()].filter((id) => there.has(id))
      .sort((a, b) => Number(owned(a)) - Number(owned(b)))
      .slice(0, count);
    const unread = model.entries.filter(({ id }) => msOf(id) > state.lastMs)
      .slice(0, count - idle.length).map(({ id }) => id);
    const rows = this.streams.reply() as unknown[][];
    assert.deepEqual(
      rows.map(([id, pairs]) => [id, pairs]),
      [...idle, ...unread].map((id) => [id, there.get(id)]),
    );
    for (const id of [...idle, ...unread]) redeliver(pending, id, consumer);
    if (unread.length > 0) state.lastMs = msOf(unread.at(-1)!);
  }

  #autoClaim(key: string, model: Model): void {
    const group = this.#groupOf(model);
    if (group === undefined) return;
    const consumer = this.random.pick(CONSUMERS);
    const count = this.random.integer(1, 10);
    assert.equal(
      this.streams.autoClaim(key, group.name, consumer, count),
      true,
    );
    const ids = [...group.pending.keys()].sort((a, b) => msOf(a) - msOf(b));
    const seen = ids.slice(0, count);
    const there = new Set(model.entries.map(({ id }) => id));
    for (const id of seen) {
      if (there.has(id)) redeliver(group.pending, id, consumer);
      else group.pending.delete(id);
    }
    assert.deepEqual(this.streams.reply(), [
      ids[count] ?? "0-0",
      seen.filter((id) => there.has(id)),
      seen.filter((id) => !there.has(id)),
    ]);
  }

  #removeConsumer(key: string, model: Model): void {
    const group = this.#groupOf(model);
    if (group === undefined || this.random.chance(0.7)) return;
    const consumer = this.random.pick(CONSUMERS);
    const its = [...group.pending].filter(([_, owner]) => owner === consumer);
    const removed = this.streams.removeConsumer(key, group.name, consumer);
    assert.equal(Math.max(0, removed), its.length);
    for (const [id] of its) group.pending.delete(id);
  }

  /** Compares everything with the model. */
  compare(): void {
    for (const [key, model] of this.models) {
      this.streams.checkStream(key);
      const expected = model.entries.map(({ id, pairs }) => [id, pairs]);
      assert.deepEqual(this.streams.range(key), expected);
      assert.deepEqual(this.streams.range(key, true), expected.toReversed());
      for (const [name, { pending }] of model.groups) {
        this.streams.setId(1, "-");
        this.streams.setId(2, "+");
        const group = this.streams.group(key, name);
        this.streams.call.streamPendingRange(group, 0, 1e9, 0n);
        const rows = this.streams.reply() as string[][];
        assert.deepEqual(
          rows.map(([id, owner]) => [id, owner]),
          [...pending].sort(([a], [b]) => msOf(a) - msOf(b)),
        );
      }
    }
  }

  dump(): string[] {
    return KEYS.map((key) => this.streams.dump(key));
  }

  clear(): void {
    for (const key of KEYS) this.streams.delete(0, key);
    this.streams.settle();
    this.models.clear();
  }
}

const LIMITS: readonly (readonly [bytes: number, entries: number])[] = [
  [4096, 100],
  [4096, 3],
  [100, 0],
  [0, 1000],
];

Deno.test("streams hold what a model of them holds, and leak nothing", () => {
  withSeed((random) => {
    for (const [bytes, entries] of LIMITS) {
      const streams = new Streams();
      streams.call.streamLimits(bytes, entries);
      const workload = new StreamWorkload(streams, random.fork());
      streams.add("s", "1-0", "f", "v");
      workload.clear();
      streams.settle();
      const baseline = streams.payloadBytes();
      for (let i = 0; i < operations(3_000); i++) {
        workload.step();
        if (i % 300 === 0) workload.compare();
      }
      workload.compare();
      workload.clear();
      streams.check();
      // Buffers for replies and for deleted IDs may have grown once.
      const left = streams.payloadBytes() - baseline;
      assert.ok(left <= 20_000, `${left} bytes left`);
    }
  });
});

Deno.test("whatever is done to streams in an undo log, rolling back restores it all", () => {
  withSeed((random) => {
    for (let round = 0; round < 60; round++) {
      const streams = new Streams();
      const { call } = streams;
      // The log keeps its memory up to 64 KiB.
      call.undoBegin();
      assert.equal(call.undoReserve(2_500), 1);
      call.undoRollback(0);
      const [bytes, entries] = random.pick(LIMITS);
      streams.call.streamLimits(bytes, entries);
      const workload = new StreamWorkload(streams, random.fork());
      for (let i = random.integer(0, 300); i > 0; i--) workload.step();
      const before = workload.dump();
      const entryCount = streams.call.databaseKeys(0);
      const steps = random.integer(1, 200);
      const seed = random.nextUint32();
      let used = 0;
      // The second time, buffers have grown as far as they will.
      for (const isAgain of [false, true]) {
        const undone = workload.fork(new SeededRandom(seed));
        streams.call.undoBegin();
        for (let i = 0; i < steps; i++) undone.step();
        const within = streams.call.undoMark();
        assert.ok(within > 0);
        assert.equal(streams.call.undoRollback(0), 1);
        assert.deepEqual(workload.dump(), before);
        for (const key of KEYS) streams.checkStream(key);
        assert.equal(streams.call.databaseKeys(0), entryCount);
        streams.check();
        streams.call.outputClear(streams.call.outputSelected());
        if (isAgain) assert.equal(streams.call.memoryUsed(), used);
        used = streams.call.memoryUsed();
      }
    }
  });
});

Deno.test("what is done to streams in an undo log and committed stays", () => {
  withSeed((random) => {
    for (let round = 0; round < 20; round++) {
      const streams = new Streams();
      const workload = new StreamWorkload(streams, random.fork());
      for (let i = 0; i < 100; i++) workload.step();
      streams.call.undoBegin();
      for (let i = 0; i < 200; i++) workload.step();
      streams.call.undoCommit();
      workload.compare();
      for (let i = 0; i < 100; i++) workload.step();
      workload.compare();
      streams.check();
    }
  });
});

Deno.test("when memory runs out, an entry is added whole or not at all", () => {
  const random = new SeededRandom(testSeed());
  const streams = new Streams({ databases: 1 });
  const { call } = streams;
  call.memoryLimitPages(call.memoryReserved() / PAGE_BYTES + 24);
  const value = "v".repeat(500);
  // The buffer for replies is there before memory runs out.
  streams.add("k0", "1-0", "f", value);
  streams.info("k0");
  let added = 0;
  let refused = 0;
  for (let i = 2; refused < 50; i++) {
    const key = `k${random.integer(0, 40)}`;
    const before = streams.info(key);
    const result = streams.add(key, `${i}-0`, "f", value);
    if (result === 1) added++;
    else {
      assert.equal(result, 0);
      assert.equal(streams.info(key), before);
      refused++;
    }
  }
  assert.ok(added > 500, `${added} added`);
  streams.check();
  // Deleting needs no memory.
  for (let key = 0; key <= 40; key++) {
    if (streams.stream(`k${key}`) === 0) continue;
    streams.trimToLength(`k${key}`, 1, false);
  }
  assert.equal(streams.add("k0", "999999-0", "f", value), 1);
  streams.check();
});
