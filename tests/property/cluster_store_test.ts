/** The cluster's store in files, when power, disks and processes fail. */

import { strict as assert } from "node:assert";
import type { Files } from "../../src/base/interfaces.ts";
import { FileStore } from "../../src/cluster/metadata_store/files/file_store.ts";
import type {
  Commit,
  Outcome,
  Reading,
  Store,
} from "../../src/cluster/metadata_store/store.ts";
import { SystemRandom } from "../../src/platform/random.ts";
import { MemoryFiles } from "../_support/memory_files.ts";
import { SeededRandom, testSeed } from "../_support/random.ts";
import { mortalFiles } from "./_mortal_files.ts";

const TRANSACTIONS = 40;
const KEYS = ["a", "b", "c", "d"];
const DIRECTORY = "/stores/one";

interface Leftover {
  readonly files: MemoryFiles;
  /** Latest revision that anybody had been told of. */
  readonly told: number;
}

function open(files: Files, logBytesMin: number): FileStore {
  const random = new SystemRandom();
  return new FileStore(DIRECTORY, { files, random, logBytesMin });
}

async function contentsOf(store: Store): Promise<[number, string]> {
  const { revision, entries } = await store.read("");
  const values = [...entries.values()].map(({ key, value }) => key + value);
  return [revision, values.toSorted().join()];
}

/**
 * Two processes change it at random; before many of their operations on files, what a
 * failure of the power would leave just then is put aside. Each of these must hold
 * everything that anybody had been told, and nothing by halves.
 */
Deno.test("a store in files keeps what it has told when the power fails", async () => {
  const random = new SeededRandom(testSeed());
  const files = new MemoryFiles();
  files.makeDirectory("/stores");
  const leftovers: Leftover[] = [];
  let told = 0;
  const stores = [open(files, 600), open(files, 600)];
  files.hook = () => {
    if (!random.chance(0.3)) return;
    const after = files.afterCrash((limit) => random.integer(0, limit - 1));
    leftovers.push({ files: after, told });
  };
  const states = new Map<number, string>([[1, ""]]);
  const values = new Map<string, string>();
  const follow = (store: Store, after: number) => {
    told = Math.max(told, after);
    store.watch("", after, {
      onCommit: ({ revision }) => told = Math.max(told, revision),
      onForgotten: async () => follow(store, (await store.read("")).revision),
    });
  };
  for (const store of stores) follow(store, 1);
  for (let count = 1; count <= TRANSACTIONS; count++) {
    const changes = random.shuffle(KEYS).slice(0, random.integer(1, 3))
      .map((key) => ({ key, value: `${count}`.repeat(random.integer(1, 9)) }));
    for (const { key, value } of changes) values.set(key, value);
    const texts = [...values].map(([key, value]) => key + value);
    states.set(count + 1, texts.toSorted().join());
    const outcome = await random.pick(stores)
      .commit({ conditions: [], changes });
    assert.deepEqual(outcome, { kind: "done", revision: count + 1 });
    told = count + 1;
  }
  files.hook = () => {};
  await Promise.all(stores.map((store) => store.close()));
  assert.ok(leftovers.length > TRANSACTIONS);
  for (const { files, told } of leftovers) {
    const store = open(files, 600);
    const [revision, contents] = await contentsOf(store);
    assert.ok(revision >= told, `revision ${revision}, ${told} had been told`);
    assert.equal(contents, states.get(revision), `at revision ${revision}`);
    // It goes on from there.
    const changes = [{ key: "a", value: "next" }];
    const outcome = await store.commit({ conditions: [], changes });
    assert.deepEqual(outcome, { kind: "done", revision: revision + 1 });
    await store.close();
  }
});

const WORKERS = 4;
const ROUNDS = 60;
const LOG_BYTES = 5000;

/** What a process was told of a transaction, by the value that only this one wrote. */
type Told = Map<string, Outcome>;

/** Adds one to a count and notes who did it, as long as its process lives. */
async function work(
  store: Store,
  name: string,
  random: SeededRandom,
  observer: Store,
  told: Told,
): Promise<void> {
  for (let round = 0; round < ROUNDS; round++) {
    const reading = await store.read("").catch(() => undefined);
    const count = reading?.entries.get("count");
    const value = `${name}.${round}`;
    if (reading === undefined) continue;
    const outcome = await store.commit({
      conditions: [{ key: "count", revision: count?.revision ?? 0 }],
      changes: [
        { key: "count", value: String(Number(count?.value ?? 0) + 1) },
        { key: `by/${random.integer(1, 5)}`, value },
      ],
    });
    told.set(value, outcome);
    // So that it sees all files, however fast one follows the other.
    await observer.read("");
  }
}

Deno.test("a store in files executes what it says, whoever is killed and whatever fails", async () => {
  const random = new SeededRandom(testSeed());
  const shared = new MemoryFiles();
  shared.makeDirectory("/stores");
  // Some writes stop halfway, and the rest finds no room.
  const cut = random.fork();
  shared.hook = (operation) =>
    operation === "write" && cut.chance(0.02) ? cut.integer(1, 60) : undefined;
  const commits: Commit[] = [];
  const observer = open(shared, LOG_BYTES);
  observer.watch("", 1, {
    onCommit: (commit) => void commits.push(commit),
    onForgotten: () => assert.fail("the observer has missed something"),
  });
  const told: Told = new Map();
  const stores: Store[] = [];
  let processCount = 0;
  const live = async (choices: SeededRandom) => {
    for (let lives = 0; lives < 3; lives++) {
      const name = `p${++processCount}`;
      const { files, kill } = mortalFiles(shared, choices.fork(), 0.01);
      const store = open(files, LOG_BYTES);
      stores.push(store);
      const death = new Promise<void>((resolve) =>
        setTimeout(() => {
          kill();
          resolve();
        }, choices.integer(5, 100))
      );
      await Promise.race([
        work(store, name, choices.fork(), observer, told),
        death,
      ]);
    }
  };
  await Promise.all(Array.from({ length: WORKERS }, () => live(random.fork())));
  shared.hook = () => {};
  const last = await observer.read("");
  await Promise.resolve();
  checkTold(told, commits, last);
  await observer.close();
});

function checkTold(
  told: Told,
  commits: readonly Commit[],
  last: Reading,
): void {
  const executed = new Map<string, number>();
  for (const [index, { revision, changes }] of commits.entries()) {
    const values = Object.fromEntries(
      changes.map(({ key, value }) => [key.split("/")[0], value]),
    );
    // Nothing is executed twice, nor on a condition that does not hold.
    assert.equal(values.count, String(index + 1));
    assert.ok(!executed.has(values.by!), values.by!);
    executed.set(values.by!, revision);
  }
  assert.equal(last.entries.get("count")?.value, String(commits.length));
  const kinds = { done: 0, refused: 0, unknown: 0 };
  for (const [value, outcome] of told) {
    kinds[outcome.kind]++;
    if (outcome.kind === "done") {
      assert.equal(executed.get(value), outcome.revision, value);
    }
    if (outcome.kind === "refused") {
      assert.equal(executed.has(value), false, `${value}: ${outcome.reason}`);
    }
  }
  assert.ok(
    kinds.done > WORKERS && kinds.refused > 0,
    JSON.stringify(kinds),
  );
}
