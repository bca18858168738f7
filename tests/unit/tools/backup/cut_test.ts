/** Restores of made-up histories split no cross-shard transaction. */

import { strict as assert } from "node:assert";
import {
  concatenated,
  fromBytes,
  toBytes,
} from "../../../../src/base/byte_string.ts";
import { scanHeader } from "../../../../src/persistence/mod.ts";
import { commandsOf } from "../../../../src/base/resp/commands.ts";
import { headerBytes } from "../../../../src/persistence/rdb/bytes.ts";
import { Archive } from "../../../../src/tools/backup/archive/archive.ts";
import { OWNED, windowsOf } from "../../../../src/tools/backup/archive/plan.ts";
import { readTimeline } from "../../../../src/tools/backup/archive/timeline.ts";
import { Refusal } from "../../../../src/tools/backup/errors.ts";
import { consistentPoint } from "../../../../src/tools/backup/restore/cut/mod.ts";
import {
  choosePoint,
  type ChosenPoint,
  type WantedPoint,
} from "../../../../src/tools/backup/restore/point.ts";
import { replay } from "../../../../src/tools/backup/restore/replay.ts";
import {
  sampled,
  scaled,
  SeededRandom,
  testSeed,
} from "../../../_support/mod.ts";
import { History, KEYS, type Plot, slotOf, START_MS } from "./_history.ts";
import { MemoryStorage } from "./_memory_storage.ts";

const LATEST = { timeMs: undefined, offset: undefined, shard: undefined };
const CALM: Plot = {
  durationMs: 20_000,
  skewMs: 3000,
  engine: "memory",
  isEventful: false,
};

async function archived(random: SeededRandom, plot: Plot) {
  const archive = new Archive(new MemoryStorage());
  await archive.create("id");
  const history = new History(random, plot);
  await history.run(archive);
  return { archive, history };
}

async function cut(archive: Archive, wanted: Partial<WantedPoint>) {
  const point = await choosePoint(archive, { ...LATEST, ...wanted });
  return await consistentPoint(archive, point, () => {});
}

/** The keys as staging would restore them. */
async function dataAt(
  archive: Archive,
  history: History,
  { sources }: ChosenPoint,
): Promise<Map<string, string>> {
  const restored = new Map<string, string>();
  for (const source of sources) {
    const shard = history.shards.find(({ name }) =>
      name === source.track.shard
    );
    const pieces = [
      toBytes(shard!.stream.slice(0, source.snapshot.offset)),
      ...await Array.fromAsync(replay(archive, source)),
      ...source.redo ?? [],
    ];
    const data = new Map<string, string>();
    for (const words of commandsOf(concatenated(pieces))!) {
      const [name, key, text] = words.slice(0, 3).map(fromBytes);
      if (name === "DEL") data.delete(key);
      if (name === "APPEND") data.set(key, (data.get(key) ?? "") + text);
    }
    for (const key of KEYS) {
      if (source.roles[slotOf(key)] !== OWNED) continue;
      assert(!restored.has(key), `${key} is restored twice`);
      restored.set(key, data.get(key) ?? "");
    }
  }
  assert.equal(restored.size, KEYS.length);
  return restored;
}

/** The edges of what can be restored, and some times in between. */
async function timesOf(archive: Archive, random: SeededRandom) {
  const windows = windowsOf((await readTimeline(archive)).runs);
  return windows.flatMap(({ startMs, endMs }) => [
    startMs,
    endMs,
    ...Array.from({ length: 4 }, () => random.integer(startMs, endMs)),
  ]);
}

for (const skewMs of sampled([0, 3000], [3000])) {
  Deno.test(`with clocks up to ${skewMs} ms off, no transaction is split across failovers, gaps and migrations`, async () => {
    const random = new SeededRandom(testSeed());
    let [restores, refusals] = [0, 0];
    for (let round = 0; round < scaled(8); round++) {
      const engine = round % 2 === 0 ? "memory" : "lsm";
      const plot = { durationMs: 30_000, skewMs, engine, isEventful: true };
      const { archive, history } = await archived(random, plot as Plot);
      for (const timeMs of await timesOf(archive, random)) {
        const point = await cut(archive, { timeMs }).catch((error) => {
          assert(error instanceof Refusal, error);
          assert.match(error.message, /without splitting/);
          refusals++;
        });
        if (point === undefined) continue;
        restores++;
        const data = await dataAt(archive, history, point);
        const present = history.assertConsistent(data);
        // A log may end within a cutover, which is then rolled back.
        const cutoverMs = point.notes.length > 0 ? 100 : 0;
        const due = skewMs > 0
          ? []
          : history.acknowledgedBy(timeMs - cutoverMs);
        assert.deepEqual(due.filter((id) => !present.has(id)), []);
      }
    }
    assert(restores > 10 * refusals, `${refusals} of ${restores} refused`);
  });
}

Deno.test("with equal clocks, exactly the transactions that were decided by then are restored", async () => {
  const random = new SeededRandom(testSeed());
  const { archive, history } = await archived(random, { ...CALM, skewMs: 0 });
  let redone = 0;
  for (
    let timeMs = START_MS + 2000;
    timeMs < START_MS + 20_000;
    timeMs += 777
  ) {
    const point = await cut(archive, { timeMs });
    redone += point.sources.flatMap(({ redo }) => redo!).length;
    const present = history.assertConsistent(
      await dataAt(archive, history, point),
    );
    assert.deepEqual(present, new Set(history.acknowledgedBy(timeMs)));
    assert.deepEqual(point.notes, []);
  }
  assert(redone > 0);
});

Deno.test("the latest point and an offset are consistent, unlike the shards' own times", async () => {
  const random = new SeededRandom(testSeed());
  const { archive, history } = await archived(random, CALM);
  const { timeMs } = await choosePoint(archive, LATEST);
  const plain = await dataAt(
    archive,
    history,
    await choosePoint(archive, { timeMs }),
  );
  assert.throws(() => history.assertConsistent(plain), /lacks a part/);
  const timed = await cut(archive, { timeMs });
  assert.match(timed.notes.join(), /To split no transaction, shard/);
  history.assertConsistent(await dataAt(archive, history, timed));
  const present = history.assertConsistent(
    await dataAt(archive, history, await cut(archive, {})),
  );
  // All logs were read once more after this time.
  const due = history.acknowledgedBy(START_MS + CALM.durationMs - 100);
  assert.deepEqual(due.filter((id) => !present.has(id)), []);
  for (const { name, stream } of history.shards) {
    const offset = stream.indexOf("*1\r\n$5\r\nMULTI", stream.length / 2);
    const point = await cut(archive, { offset, shard: name });
    const own = point.sources.find(({ track }) => track.shard === name);
    assert.deepEqual(own!.until, { offset });
    history.assertConsistent(await dataAt(archive, history, point));
  }
});

Deno.test("logs that do not overlap in real time are refused, though their clocks do", async () => {
  const archive = new Archive(new MemoryStorage());
  await archive.create("id");
  const history = new History(new SeededRandom(testSeed()), CALM);
  const [early, late, other] = history.shards;
  [early.aheadMs, late.aheadMs, other.aheadMs] = [5000, -5000, 0];
  late.awayUntilMs = START_MS + 10_000;
  await history.run(archive);
  for (const name of await archive.storage.list("chains/a/")) {
    const [, firstMs] = /\/(\d+)-[^/]*$/.exec(name)!;
    if (Number(firstMs) > START_MS + 11_000) await archive.storage.remove(name);
  }
  await assert.rejects(
    cut(archive, {}),
    /splitting.*the log of one shard ends before the snapshot of another/,
  );
});

Deno.test("the ledger is found in an RDB header once that is complete, and mutations throw nothing", () => {
  const random = new SeededRandom(testSeed());
  const ledger = new Uint8Array(random.bytes(33_000));
  const header = headerBytes({
    ...{ createdSeconds: 0, usedMemoryBytes: 0, isAofBase: false },
    ...{ libraries: [], databaseKeys: [], volatileKeys: [], ledger },
  });
  const bytes = concatenated([header, Uint8Array.of(0xff)]);
  assert.deepEqual(scanHeader(bytes)?.ledger, ledger);
  for (let length = 0; length < bytes.length; length += length < 200 ? 1 : 97) {
    assert.equal(scanHeader(bytes.subarray(0, length)), undefined);
  }
  for (let round = 0; round < 2000; round++) {
    const mutated = bytes.with(random.integer(0, 120), random.integer(0, 255));
    assert((scanHeader(mutated)?.ledger?.length ?? 0) < bytes.length);
  }
});
