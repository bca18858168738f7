import { strict as assert } from "node:assert";
import { joinPieces } from "../../../../src/base/pieces.ts";
import {
  BackgroundSave,
  type FrameOptions,
  RdbFile,
  RdbStream,
  type SaveParts,
  writeNow,
} from "../../../../src/persistence/mod.ts";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import { TestServer } from "../../commands/server_harness.ts";
import { HeldSink } from "./_sinks.ts";
import { Storage } from "../../../../src/persistence/node/storage.ts";

const FRAME: FrameOptions = {
  form: "aikv",
  hasChecksum: true,
  header: {
    createdSeconds: 1,
    usedMemoryBytes: 2,
    isAofBase: false,
    libraries: [new Uint8Array(3)],
  },
  position: () => ({ id: "a".repeat(40), offset: 2 ** 40, db: 3 }),
};

async function populated(): Promise<{ test: TestServer; files: MemoryFiles }> {
  const files = new MemoryFiles();
  const test = await TestServer.start({ "enable-debug-command": "yes" }, files);
  const client = test.connect();
  await client.send(
    "DEBUG POPULATE 40000",
    "JSON.SET j $ [1,2]",
    "SELECT 3",
    "RPUSH l a b",
    "SET v 1 PX 90000",
  );
  return { test, files };
}

/** A clock that goes on whenever it is looked at, so that slices end. */
function partsOf({ server }: TestServer): SaveParts {
  let ms = 0;
  const clock = { nowMs: () => 0, monotonicMs: () => ms += 0.05 };
  return { ...server.get(Storage).snapshots.writer.saveParts(), clock };
}

function fileBytes(test: TestServer, files: MemoryFiles): Uint8Array {
  const { core } = test.server;
  const file = new RdbFile(core, files, {
    ...FRAME,
    path: "f",
    temporaryPath: "t",
    syncsIncrementally: false,
  });
  writeNow(partsOf(test), file, "none");
  return files.readFile("f");
}

Deno.test("a stream is given the bytes that a file of the same data has", async () => {
  const { test, files } = await populated();
  const expected = fileBytes(test, files);
  const sink = new HeldSink();
  const { core } = test.server;
  const stream = new RdbStream(core, sink, FRAME, setTimeout);
  await new BackgroundSave(partsOf(test), stream, "none").done;
  assert.deepEqual(sink.bytes, expected);
  assert(sink.pieces.length > 5);
});

Deno.test("while the sink is busy the snapshot goes no further, and keeps what changes", async () => {
  const { test, files } = await populated();
  const expected = fileBytes(test, files);
  const sink = new HeldSink();
  const { core } = test.server;
  const stream = new RdbStream(core, sink, FRAME, setTimeout);
  sink.isHeld = true;
  const save = new BackgroundSave(partsOf(test), stream, "none");
  const client = test.connect();
  for (let i = 0; i < 20; i++) await client.send("PING");
  const keysDone = save.keysDone;
  assert(keysDone > 0 && keysDone < save.keysTotal);
  for (let i = 0; i < 20; i++) await client.send("PING");
  assert.equal(save.keysDone, keysDone);
  await client.send("FLUSHALL ASYNC", `SET new ${"x".repeat(300_000)}`);
  sink.release();
  await save.done;
  assert.deepEqual(sink.bytes, expected);
});

Deno.test("a stream that is given up gives the sink nothing more, and leaves no memory behind", async () => {
  const { test } = await populated();
  const { core } = test.server;
  const { snapshots } = test.server.get(Storage);
  const client = test.connect();
  const usedBytes: number[] = [];
  for (const isHeld of [true, false, true]) {
    const sink = new HeldSink();
    sink.isHeld = isHeld;
    const stream = new RdbStream(core, sink, FRAME, setTimeout);
    const save = new BackgroundSave(partsOf(test), stream, "none");
    await client.send("PING", "SET key:1 x", "SET key:1 value:1");
    save.abort();
    await assert.rejects(save.done, /was aborted/);
    const { length } = sink.pieces;
    sink.release();
    await client.send("PING");
    assert(sink.pieces.length <= length + 1);
    assert.equal(snapshots.writer.snapshots.current, undefined);
    usedBytes.push(core.x.memoryUsed());
  }
  // Buffers have their size after the first.
  assert.equal(usedBytes[1], usedBytes[0]);
  assert.equal(usedBytes[2], usedBytes[0]);
});

Deno.test("other events run while a long end goes to a sink that keeps up", async () => {
  const { server } = await TestServer.start({}, new MemoryFiles());
  const state = joinPieces([[new Uint8Array(8 << 20)]]);
  let [sentBytes, burstBytesMax] = [0, 0];
  const sink = {
    write: (bytes) => {
      burstBytesMax = Math.max(burstBytesMax, sentBytes += bytes.length);
      return Promise.resolve();
    },
  };
  const frame = { ...FRAME, observerState: () => state };
  const stream = new RdbStream(server.core, sink, frame, (resume) => {
    sentBytes = 0;
    setTimeout(resume);
  });
  await new BackgroundSave(partsOf({ server }), stream, "none").done;
  assert(burstBytesMax > 0 && burstBytesMax < 2 << 20, `${burstBytesMax}`);
});

Deno.test("a sink that fails ends the stream with its error", async () => {
  const { test } = await populated();
  const { core } = test.server;
  const { snapshots } = test.server.get(Storage);
  const sink = { write: () => Promise.reject(new Error("broken pipe")) };
  const stream = new RdbStream(core, sink, FRAME, setTimeout);
  const save = new BackgroundSave(partsOf(test), stream, "none");
  await assert.rejects(save.done, /broken pipe/);
  assert.equal(snapshots.writer.snapshots.current, undefined);
});
