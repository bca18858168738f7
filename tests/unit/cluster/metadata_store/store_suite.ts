/** Tests that every store of the cluster passes, whatever is behind it. */

import { strict as assert } from "node:assert";
import type { Random } from "../../../../src/base/interfaces.ts";
import { randomId } from "../../../../src/base/random_id.ts";
import {
  type Commit,
  type Condition,
  type Reading,
  type Store,
  StoreError,
  type Transaction,
} from "../../../../src/cluster/metadata_store/store.ts";
import { SystemRandom } from "../../../../src/platform/random.ts";
import { SeededRandom, testSeed } from "../../../_support/random.ts";

/** A store for a test, empty at first. */
export interface StoreHarness {
  /** Another process's way to it. */
  open(): Store;
  /** Makes it forget all changes up to now. */
  forget(): Promise<void>;
  close(): Promise<void>;
}

/** Shortest time to live that all stores keep. */
const LEASE_MS = 1000;

/** Resolves when `isDone`; fails after a while. */
export async function until(
  isDone: () => boolean | Promise<boolean>,
  whatFor: string,
  waitMs = 15_000,
): Promise<void> {
  const end = performance.now() + waitMs;
  while (!await isDone()) {
    assert.ok(performance.now() < end, `never came: ${whatFor}`);
    await new Promise((resolve) => setTimeout(resolve, 10));
  }
}

/** Puts values, whatever was there; returns the revision. */
export async function put(
  store: Store,
  values: Readonly<Record<string, string | null>>,
  conditions: readonly Condition[] = [],
): Promise<number> {
  const changes = Object.entries(values).map(([key, value]) => ({
    key,
    value,
  }));
  const outcome = await store.commit({ conditions, changes });
  assert.equal(outcome.kind, "done", JSON.stringify(outcome));
  return outcome.kind === "done" ? outcome.revision : 0;
}

export function valuesOf(reading: Reading): Record<string, string> {
  return Object.fromEntries(
    [...reading.entries.values()].map(({ key, value }) => [key, value]),
  );
}

/** Hears of changes, and keeps them. */
export function recorder() {
  const commits: Commit[] = [];
  const state = { commits, forgottenCount: 0 };
  return {
    ...state,
    onCommit: (commit: Commit) => void commits.push(commit),
    onForgotten() {
      this.forgottenCount++;
    },
  };
}

const TESTS: Readonly<
  Record<string, (harness: StoreHarness) => Promise<void>>
> = {
  async "tells under a prefix what was put there, with its revision"(harness) {
    const [one, other] = [harness.open(), harness.open()];
    const empty = await one.read("");
    assert.deepEqual(valuesOf(empty), {});
    assert.ok(empty.revision >= 1);
    const first = await put(one, { "shard/1": "a", "slot/1": 'ß\n"\\ 🦊' });
    const second = await put(one, { "shard/2": "", "schlüssel": "x" });
    assert.ok(empty.revision < first && first < second);
    const shards = await other.read("shard/");
    assert.deepEqual(
      [...shards.entries.values()],
      [
        { key: "shard/1", value: "a", revision: first },
        { key: "shard/2", value: "", revision: second },
      ],
    );
    assert.equal(shards.revision, second);
    assert.deepEqual(valuesOf(await other.read("s")), {
      "schlüssel": "x",
      "shard/1": "a",
      "shard/2": "",
      "slot/1": 'ß\n"\\ 🦊',
    });
  },

  async "changes nothing unless all conditions hold"(harness) {
    const store = harness.open();
    const revision = await put(store, { a: "1", b: "1" });
    await put(store, { b: "2" });
    const broken: Condition[] = [
      { key: "a", revision: 0 },
      { key: "b", revision },
      { key: "a", value: "2" },
      { key: "c", value: "" },
      { key: "c", revision },
    ];
    for (const condition of broken) {
      const outcome = await store.commit({
        conditions: [{ key: "a", revision }, condition],
        changes: [{ key: "a", value: "3" }, { key: "b", value: null }],
      });
      assert.equal(outcome.kind, "refused", JSON.stringify(condition));
    }
    assert.deepEqual(valuesOf(await store.read("")), { a: "1", b: "2" });
    await put(store, { a: "3", b: null }, [
      { key: "a", revision },
      { key: "b", value: "2" },
      { key: "c", revision: 0 },
    ]);
    assert.deepEqual(valuesOf(await store.read("")), { a: "3" });
  },

  async "refuses a transaction that is repeated after it was executed"(
    harness,
  ) {
    const store = harness.open();
    const revision = await put(store, { epoch: "1" });
    const transaction: Transaction = {
      conditions: [{ key: "epoch", revision }],
      changes: [{ key: "epoch", value: "2" }],
    };
    assert.equal((await store.commit(transaction)).kind, "done");
    assert.equal((await store.commit(transaction)).kind, "refused");
  },

  async "has no revision for removing what is not there"(harness) {
    const store = harness.open();
    const revision = await put(store, { a: "1" });
    assert.equal(await put(store, { b: null }), revision);
    assert.equal((await store.read("")).revision, revision);
  },

  async "throws for a transaction that is none"(harness) {
    const store = harness.open();
    const change = { key: "a", value: "1" };
    for (const changes of [[], [change, change]]) {
      await assert.rejects(store.commit({ conditions: [], changes }));
    }
  },

  async "tells those who watch of each transaction, in order"(harness) {
    const [one, other] = [harness.open(), harness.open()];
    const before = await put(one, { "slot/1": "old", "shard/1": "old" });
    const first = await put(one, { "slot/1": "a", "slot/2": "a", "x": "a" });
    const late = recorder();
    const watch = other.watch("slot/", before, late);
    await put(one, { "shard/1": "b" });
    const second = await put(one, { "slot/1": null, "slot/3": "b" });
    await until(() => late.commits.length === 2, "both transactions");
    const sorted = late.commits.map(({ revision, changes }) => ({
      revision,
      changes: changes.toSorted((a, b) => a.key < b.key ? -1 : 1),
    }));
    assert.deepEqual(sorted, [
      {
        revision: first,
        changes: [{ key: "slot/1", value: "a" }, { key: "slot/2", value: "a" }],
      },
      {
        revision: second,
        changes: [
          { key: "slot/1", value: null },
          { key: "slot/3", value: "b" },
        ],
      },
    ]);
    watch.close();
    const next = recorder();
    other.watch("slot/", second, next);
    await put(one, { "slot/1": "c" });
    await until(() => next.commits.length === 1, "a later transaction");
    assert.equal(late.commits.length, 2);
  },

  async "says that changes have been forgotten, and goes on where they are known"(
    harness,
  ) {
    const one = harness.open();
    const before = await put(one, { a: "1" });
    const open = recorder();
    one.watch("", before, open);
    const last = await put(one, { a: "2" });
    await until(() => open.commits.length === 1, "the change");
    // What is forgotten is a removal: its key leaves no other trace.
    await put(one, { a: null });
    await harness.forget();
    const other = harness.open();
    const late = recorder();
    other.watch("", last, late);
    await until(() => late.forgottenCount === 1, "the news of what is gone");
    assert.deepEqual(late.commits, []);
    const next = recorder();
    other.watch("a", (await other.read("")).revision, next);
    const revision = await put(one, { a: "3" });
    await until(() => next.commits.length === 1, "the next change");
    await until(() => open.commits.at(-1)?.revision === revision, "all");
    assert.equal(next.commits[0].revision, revision);
    assert.equal(open.forgottenCount, 0);
    assert.equal(open.commits[1].changes[0].value, null);
  },

  async "keeps the keys of a lease while its owner runs, and no longer"(
    harness,
  ) {
    const [owner, other] = [harness.open(), harness.open()];
    let endedCount = 0;
    const lease = await owner.openLease(LEASE_MS, () => endedCount++);
    const outcome = await owner.commit({
      conditions: [],
      changes: [
        { key: "node/1", value: "a", lease },
        { key: "node/2", value: "a", lease },
        { key: "free", value: "a" },
      ],
    });
    assert.equal(outcome.kind, "done");
    await put(other, { "node/2": "taken over" });
    await new Promise((resolve) => setTimeout(resolve, 2.5 * LEASE_MS));
    const reading = await other.read("");
    assert.equal(reading.entries.size, 3);
    const watcher = recorder();
    other.watch("node/", reading.revision, watcher);
    await owner.close();
    await until(() => watcher.commits.length === 1, "the end of the lease");
    assert.deepEqual(watcher.commits[0].changes, [
      { key: "node/1", value: null },
    ]);
    assert.deepEqual(valuesOf(await other.read("")), {
      free: "a",
      "node/2": "taken over",
    });
    assert.equal(endedCount, 0);
  },

  async "ends a lease that is released, and takes no more keys for it"(
    harness,
  ) {
    const store = harness.open();
    const lease = await store.openLease(60_000, () => assert.fail());
    const transaction = {
      conditions: [],
      changes: [{ key: "node", value: "a", lease }],
    };
    assert.equal((await store.commit(transaction)).kind, "done");
    await lease.release();
    assert.deepEqual(valuesOf(await store.read("")), {});
    assert.equal((await store.commit(transaction)).kind, "refused");
  },

  async "has one identity for all who ask"(harness) {
    const random = new SystemRandom();
    const identities = await Promise.all(
      [harness.open(), harness.open(), harness.open()]
        .map((store) => storeIdentity(store, random)),
    );
    assert.match(identities[0], /^[0-9a-f]{40}$/);
    assert.equal(new Set(identities).size, 1);
  },

  "executes concurrent transactions one after another": testConcurrency,
};

/** A transaction that was executed, and when it was under way. */
interface Done {
  readonly transaction: Transaction;
  readonly revision: number;
  readonly beganMs: number;
  readonly endedMs: number;
}

const CLIENTS = 4;
const TRANSACTIONS_A_CLIENT = 40;
const KEYS = ["a", "b", "c", "d", "e", "f"];

/**
 * Clients change random keys on conditions that they have just read, or guess. The
 * revisions order what was executed; a plain map that takes it in that order must
 * meet every condition, and end up as the store.
 */
async function testConcurrency(harness: StoreHarness): Promise<void> {
  const random = new SeededRandom(testSeed());
  const watcher = recorder();
  const first = harness.open();
  const { revision: start } = await first.read("");
  first.watch("", start, watcher);
  const done: Done[] = [];
  let refusedCount = 0;
  const work = async (store: Store, choices: SeededRandom) => {
    for (let count = 0; count < TRANSACTIONS_A_CLIENT; count++) {
      const transaction = randomTransaction(choices, await store.read(""));
      const beganMs = performance.now();
      const outcome = await store.commit(transaction);
      const endedMs = performance.now();
      assert.notEqual(outcome.kind, "unknown", JSON.stringify(outcome));
      if (outcome.kind === "done") {
        done.push({
          transaction,
          revision: outcome.revision,
          beganMs,
          endedMs,
        });
      } else refusedCount++;
    }
  };
  await Promise.all(
    Array.from({ length: CLIENTS }, () => work(harness.open(), random.fork())),
  );
  assert.ok(done.length > CLIENTS && refusedCount > CLIENTS);
  const last = await first.read("");
  await until(
    () => watcher.commits.at(-1)?.revision === last.revision,
    "the last change",
  );
  checkHistory(done, watcher.commits, last);
}

function randomTransaction(
  choices: SeededRandom,
  reading: Reading,
): Transaction {
  const keys = choices.shuffle(KEYS);
  const conditions = keys.slice(0, choices.integer(1, 3)).map((key) => {
    const entry = reading.entries.get(key);
    return entry !== undefined && choices.chance(0.3)
      ? { key, value: entry.value }
      : { key, revision: entry?.revision ?? 0 };
  });
  const changes = choices.shuffle(KEYS).slice(0, choices.integer(1, 3));
  return {
    conditions,
    // One that is always changed, so that each has a revision of its own.
    changes: [
      { key: "last", value: String(choices.nextUint32()) },
      ...changes.map((key) => ({
        key,
        value: choices.chance(0.2) ? null : String(choices.integer(1, 9)),
      })),
    ],
  };
}

function checkHistory(
  done: readonly Done[],
  commits: readonly Commit[],
  last: Reading,
): void {
  const ordered = done.toSorted((a, b) => a.revision - b.revision);
  assert.deepEqual(
    commits.map(({ revision }) => revision),
    ordered.map(({ revision }) => revision),
  );
  const model = new Map<string, { value: string; revision: number }>();
  let latestBeganMs = 0;
  for (const { transaction, revision, beganMs, endedMs } of ordered) {
    // Whoever had ended before another began is before it.
    assert.ok(endedMs >= latestBeganMs, `order in time at ${revision}`);
    latestBeganMs = Math.max(latestBeganMs, beganMs);
    for (const condition of transaction.conditions) {
      const entry = model.get(condition.key);
      const holds = "value" in condition
        ? entry?.value === condition.value
        : (entry?.revision ?? 0) === condition.revision;
      assert.ok(holds, `${JSON.stringify(condition)} at ${revision}`);
    }
    for (const { key, value } of transaction.changes) {
      if (value === null) model.delete(key);
      else model.set(key, { value, revision });
    }
  }
  const entries = [...last.entries.values()];
  assert.deepEqual(
    new Map(entries.map(({ key, value, revision }) => [key, {
      value,
      revision,
    }])),
    new Map([...model].toSorted(([a], [b]) => a < b ? -1 : 1)),
  );
  const watched = new Map<string, string>();
  for (const { key, value } of commits.flatMap(({ changes }) => changes)) {
    if (value === null) watched.delete(key);
    else watched.set(key, value);
  }
  assert.deepEqual(
    Object.fromEntries(watched),
    Object.fromEntries(entries.map(({ key, value }) => [key, value])),
  );
}

/** Runs all of it against one kind of store. */
export function testStore(
  kind: string,
  create: () => Promise<StoreHarness>,
): void {
  for (const name of Object.keys(TESTS)) {
    Deno.test(`a store ${kind} ${name}`, () => runTest(name, create));
  }
}

/** The same as steps of one test, which has set up something for all of them. */
export async function testStoreInSteps(
  context: Deno.TestContext,
  create: () => Promise<StoreHarness>,
): Promise<void> {
  for (const name of Object.keys(TESTS)) {
    await context.step(`it ${name}`, () => runTest(name, create));
  }
}

async function runTest(
  name: string,
  create: () => Promise<StoreHarness>,
): Promise<void> {
  const harness = await create();
  try {
    await TESTS[name](harness);
  } finally {
    await harness.close();
  }
}

const IDENTITY_KEY = "store-id";

/** A random name of the store, which whoever asks first gives it by compare-and-swap. */
async function storeIdentity(
  store: Store,
  random: Random,
): Promise<string> {
  const find = async () =>
    (await store.read(IDENTITY_KEY)).entries.get(IDENTITY_KEY)?.value;
  const known = await find();
  if (known !== undefined) return known;
  const outcome = await store.commit({
    conditions: [{ key: IDENTITY_KEY, revision: 0 }],
    changes: [{ key: IDENTITY_KEY, value: randomId(random) }],
  });
  const identity = await find();
  if (identity !== undefined) return identity;
  throw new StoreError(
    outcome.kind === "done"
      ? "the store's identity key was deleted"
      : outcome.reason,
  );
}
