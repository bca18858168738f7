/** The archive's format, the choice of sources, and retention, on storage in memory. */

import { strict as assert } from "node:assert";
import {
  concatenated,
  fromBytes,
  toBytes,
} from "../../../../src/base/byte_string.ts";
import { sha256Hex } from "../../../../src/base/sha256.ts";
import { Archive } from "../../../../src/tools/backup/archive/archive.ts";
import { seal, unseal } from "../../../../src/tools/backup/archive/envelope.ts";
import {
  OWNED,
  planAt,
  SECONDARY,
  windowsOf,
} from "../../../../src/tools/backup/archive/plan.ts";
import { prune } from "../../../../src/tools/backup/archive/retention.ts";
import { readTimeline } from "../../../../src/tools/backup/archive/timeline.ts";
import { Damage } from "../../../../src/tools/backup/errors.ts";
import { choosePoint } from "../../../../src/tools/backup/restore/point.ts";
import { replay } from "../../../../src/tools/backup/restore/replay.ts";
import { scaled, SeededRandom, testSeed } from "../../../_support/mod.ts";
import { LOCK, MemoryStorage } from "./_memory_storage.ts";

/** One write; the log has one every 10 ms. */
const WRITE = "*1\r\n$4\r\nPING\r\n";

function pointAt(timeMs: number) {
  return { timeMs, offset: Math.floor(timeMs / 10) * WRITE.length };
}

/** Writes a chain in segments of 100 ms. `owned` has the shard's slots by time. */
async function writeChain(
  archive: Archive,
  shard: string,
  [firstMs, lastMs]: number[],
  snapshotTimes: number[],
  owned: Record<number, string> = { [firstMs]: "0-16383" },
  importing = "",
): Promise<void> {
  const chain = `${shard}/${firstMs}-0`;
  const changes = Object.entries(owned).map(([time, ranges]) => (
    { ...pointAt(Number(time)), owned: ranges, importing, unassigned: "" }
  ));
  for (let timeMs = firstMs; timeMs < lastMs; timeMs += 100) {
    const within = changes.filter((one) =>
      one.timeMs > timeMs && one.timeMs <= timeMs + 100
    );
    await archive.writeSegment({
      chain,
      id: "",
      start: pointAt(timeMs),
      end: pointAt(timeMs + 100),
      hasChanges: timeMs === firstMs || within.length > 0,
      slots: [changes.findLast((one) => one.timeMs <= timeMs)!, ...within],
      marks: Array.from(
        { length: 10 },
        (_, i) => pointAt(timeMs + 10 * i + 10),
      ),
      stream: toBytes(WRITE.repeat(10)),
    });
  }
  for (const timeMs of snapshotTimes) {
    const bytes = toBytes(`${chain} ${timeMs}`);
    const chunks = [sha256Hex(bytes)];
    await archive.writeChunk(chunks[0], bytes);
    await archive.writeSnapshot(
      { chain, ...pointAt(timeMs) },
      {
        engine: "memory",
        databases: 1,
        source: "",
        files: [{ name: "dump.rdb", sizeBytes: 0, identity: "", chunks }],
      },
    );
  }
}

/** Reads all that the restore of a time needs, and checks that it leads exactly there. */
async function assertRestorable(
  archive: Archive,
  timeMs: number,
): Promise<void> {
  const sources = planAt((await readTimeline(archive)).runs, timeMs);
  assert(typeof sources !== "string", `${timeMs}: ${sources}`);
  for (const source of sources) {
    const { files } = await archive.readSnapshot(source.snapshot);
    await archive.readChunk(files[0].chunks[0]);
    const log = fromBytes(
      concatenated(await Array.fromAsync(replay(archive, source))),
    );
    const length = pointAt(timeMs).offset - source.snapshot.offset;
    assert.equal(log, WRITE.repeat(length / WRITE.length));
  }
}

Deno.test("every change to an object is detected", async () => {
  const random = new SeededRandom(testSeed());
  const contents = { header: { a: 1 }, body: toBytes("body".repeat(20)) };
  for (const isCompressed of [false, true]) {
    const bytes = await seal("name", contents, isCompressed);
    assert.equal(fromBytes(unseal("name", bytes).body), "body".repeat(20));
    assert.throws(() => unseal("other", bytes), /another name/);
    for (let at = 0; at < bytes.length; at++) {
      const changed = bytes.with(at, bytes[at] ^ random.integer(1, 255));
      assert.throws(() => unseal("name", changed), Damage);
      assert.throws(() => unseal("name", bytes.subarray(0, at)), Damage);
    }
  }
});

Deno.test("corrupt contents with a valid checksum are decoded or refused, and so is a newer format", async () => {
  const random = new SeededRandom(testSeed());
  const sealed = await seal(
    "name",
    { header: {}, body: new Uint8Array(99) },
    true,
  );
  const resealed = (at: number, byte: number) => {
    const bytes = sealed.subarray(0, -32).with(at, byte);
    return concatenated([bytes, Uint8Array.fromHex(sha256Hex(bytes))]);
  };
  assert.throws(() => unseal("name", resealed(7, 4)), /format version 4/);
  for (let round = scaled(500); round > 0; round--) {
    const bytes = resealed(
      random.integer(8, sealed.length - 33),
      random.integer(0, 255),
    );
    try {
      unseal("name", bytes);
    } catch (error) {
      assert(error instanceof Damage, String(error));
    }
  }
});

Deno.test("an object of format version 1 is still read", () => {
  const bytes = Uint8Array.fromHex(
    "41694b7642616b01011b0000007b226964223a2231222c226e616d65223a2261726368697665227d4bca4fa90400148ad127ce3ebb1c65220112e22af432e178397c955997170dd8482c95434e8c",
  );
  const { header, body } = unseal("archive", bytes);
  assert.deepEqual(header, { id: "1", name: "archive" });
  assert.equal(fromBytes(body), "body");
});

Deno.test("a snapshot cannot name a file outside the working directory", async () => {
  const archive = new Archive(new MemoryStorage());
  const name = { chain: "server/0-0", offset: 0, timeMs: 0 };
  const files = [{ name: "../x", sizeBytes: 0, identity: "", chunks: [] }];
  await archive.writeSnapshot(name, {
    engine: "lsm",
    databases: 1,
    source: "",
    files,
  });
  await assert.rejects(archive.readSnapshot(name), Damage);
});

Deno.test("a slot in a cutover comes from exactly one shard, whichever learns of it first", async () => {
  for (const [lostMs, gainedMs] of [[420, 480], [480, 420]]) {
    const archive = new Archive(new MemoryStorage());
    const source = { 0: "0-16383", [lostMs]: "1-16383" };
    await writeChain(archive, "a", [0, 1000], [100], source);
    await writeChain(archive, "b", [0, 1000], [200], {
      0: "",
      [gainedMs]: "0",
    });
    const { runs } = await readTimeline(archive);
    assert.deepEqual(windowsOf(runs), [{ startMs: 100, endMs: 1000 }]);
    const ownersAt = (timeMs: number) =>
      planAt(runs, timeMs).filter(({ roles }) => roles[0] === OWNED)
        .map(({ track, until }) => [track.shard, until]);
    assert.deepEqual(ownersAt(419), [["a", { timeMs: 419 }]]);
    const until = lostMs < gainedMs
      ? { offset: pointAt(gainedMs).offset }
      : { timeMs: 450 };
    assert.deepEqual(ownersAt(450), [["b", until]]);
    assert.deepEqual(ownersAt(480), [["b", { timeMs: 480 }]]);
  }
});

Deno.test("keys that migrate one by one come from both shards", async () => {
  const archive = new Archive(new MemoryStorage());
  await writeChain(archive, "a", [0, 200], [0]);
  await writeChain(archive, "b", [0, 200], [0], { 0: "" }, "7");
  const sources = planAt((await readTimeline(archive)).runs, 100);
  assert.deepEqual(sources.map(({ roles }) => roles[7]), [OWNED, SECONDARY]);
});

Deno.test("slots that moved to a shard before its first snapshot are a gap", async () => {
  const archive = new Archive(new MemoryStorage());
  await writeChain(archive, "a", [0, 1000], [0], {
    0: "0-16383",
    310: "10-16383",
  });
  await writeChain(archive, "b", [400, 1000], [500], { 400: "0-9" });
  const { runs } = await readTimeline(archive);
  assert.deepEqual(windowsOf(runs), [
    { startMs: 0, endMs: 309 },
    { startMs: 500, endMs: 1000 },
  ]);
  assert.equal(planAt(runs, 400), "the archive lacks 10 slots at that time");
});

Deno.test("a node that has left the cluster does not make a time restorable", () => {
  const point = pointAt(0);
  const track = {
    shard: "gone",
    end: pointAt(100),
    snapshots: [point],
    slots: [{ ...point, owned: "", importing: "", unassigned: "0-16383" }],
  };
  assert.deepEqual(windowsOf([track]), []);
});

Deno.test("a late upload of a killed process does not disturb the log of its successor", async () => {
  const archive = new Archive(new MemoryStorage());
  await writeChain(archive, "server", [0, 500], [0]);
  const [{ segments }] = (await readTimeline(archive)).runs;
  const segment = await archive.readSegment(segments[2]);
  const stream = segment.stream.subarray(0, 5 * WRITE.length);
  await archive.writeSegment({
    ...segment,
    end: pointAt(250),
    stream,
    marks: [],
  });
  assert.equal((await readTimeline(archive)).runs.length, 1);
  for (const timeMs of [0, 9, 10, 249, 255, 500]) {
    await assertRestorable(archive, timeMs);
  }
});

Deno.test("retention that is killed at any step keeps the period, and the next pass completes it", async () => {
  const original = new MemoryStorage();
  await writeChain(new Archive(original), "server", [0, 300], [50]);
  await writeChain(
    new Archive(original),
    "server",
    [400, 1500],
    [450, 750, 1250],
  );
  await new Archive(original).writeChunk("0".repeat(64), toBytes("abandoned"));
  const complete = new MemoryStorage(original.objects);
  const deleted = await prune(new Archive(complete), LOCK, 500, 1500, () => {});
  // Two snapshots, six segments and three chunks.
  assert.equal(deleted, 11);
  for (let removals = 0; removals < deleted; removals++) {
    const storage = new MemoryStorage(original.objects);
    const archive = new Archive(storage);
    storage.removalsLeft = removals;
    await assert.rejects(prune(archive, LOCK, 500, 1500, () => {}), /killed/);
    const windows = windowsOf((await readTimeline(archive)).runs);
    assert(windows.at(-1)!.startMs <= 1000);
    for (const { startMs, endMs } of windows) {
      await assertRestorable(archive, startMs);
      await assertRestorable(archive, endMs);
    }
    storage.removalsLeft = Infinity;
    await prune(archive, LOCK, 500, 1500, () => {});
    assert.deepEqual([...storage.objects.keys()], [...complete.objects.keys()]);
  }
});

Deno.test("the latest backup is not replaced by an older one in silence when a part of it is missing", async () => {
  const chooseWithout = async (folder: string, timeMs?: number) => {
    const storage = new MemoryStorage();
    const archive = new Archive(storage);
    await archive.create("id");
    await writeChain(archive, "server", [0, 200], [50]);
    await writeChain(archive, "server", [400, 600], [450]);
    for (
      const name of await storage.list(`chains/server/400-0/${folder}`)
    ) {
      await storage.remove(name);
    }
    return choosePoint(archive, {
      timeMs,
      offset: undefined,
      shard: undefined,
    });
  };
  await assert.rejects(
    chooseWithout("log"),
    /--time[^]*snapshots\/450-\d+ lacks the log/,
  );
  assert.equal((await chooseWithout("log", 200)).timeMs, 200);
  const { timeMs, notes } = await chooseWithout("snapshots");
  assert.equal(timeMs, 200);
  assert.match(notes.join(), /snapshot .* unfinished or missing/);
});

Deno.test("retention deletes nothing while the snapshot that replaces the old ones lacks a chunk", async () => {
  const storage = new MemoryStorage();
  const archive = new Archive(storage);
  await writeChain(archive, "server", [0, 1500], [50, 750]);
  await storage.remove(`chunks/${sha256Hex(toBytes("server/0-0 750"))}`);
  await assert.rejects(prune(archive, LOCK, 500, 1500, () => {}), Damage);
  await assertRestorable(archive, 50);
});

Deno.test("an archive gets format version 2 with its second epoch", async () => {
  const archive = new Archive(new MemoryStorage());
  await archive.create("id");
  for (const epoch of [0, 1]) {
    await archive.writeUsers({ epoch, timeMs: 1 }, []);
    assert.equal((await archive.storage.get("archive"))[7], 1 + epoch);
    assert.equal(await archive.readId(), "id");
  }
});

Deno.test("an idle segment can be read after a running backup has replaced it", async () => {
  const storage = new MemoryStorage();
  const archive = new Archive(storage);
  const name = {
    chain: "a/0-0",
    start: pointAt(0),
    end: pointAt(5),
    hasChanges: false,
  };
  await assert.rejects(archive.readSegment(name), /is missing/);
  await writeChain(archive, "a", [0, 200], []);
  const { end, stream, marks, slots } = await archive.readSegment(name);
  assert.deepEqual(
    [end, stream.length, marks, slots[0].owned],
    [name.end, 0, [], "0-16383"],
  );
});
