/**
 * Nobody sleeps while there is work, and nobody works without giving way. Both sides of
 * the rings are in this thread, so that the test decides what happens in which order.
 */

import { strict as assert } from "node:assert";
import type { Stream } from "../../../src/base/interfaces.ts";
import {
  DATA,
  OPENED,
  type Side,
  sideOfThread,
} from "../../../src/io_threads/memory.ts";
import { IoThreads } from "../../../src/io_threads/mod.ts";
import { Pieces } from "../../../src/io_threads/pieces.ts";
import { denoPlatform } from "../../../src/platform/deno/mod.ts";
import { sleep } from "../../_support/mod.ts";

const PATIENCE_MS = 5000;

/** The server's side with one thread, which the test stands for, and its clients. */
async function serverWith(clients: number) {
  let thread!: Side;
  const threads = await IoThreads.start({
    count: 1,
    clock: denoPlatform.clock,
    network: denoPlatform.network,
    start: ({ memory }) => {
      thread = sideOfThread(memory);
      return Promise.resolve({ send() {}, listen() {}, close() {} });
    },
    afterWaitingEvents: (callback) => void setTimeout(callback, 0),
    warn: assert.fail,
  });
  const streams: Stream[] = [];
  threads.listen(
    { kind: "unix", path: "", permissions: 0 },
    {
      onStream: (stream) => streams.push(stream),
      keepAlive: () => false,
      onFailure: assert.fail,
      onRefused: assert.fail,
    },
  );
  const tell = (kind: number, connection: number, text: string) => {
    const bytes = new TextEncoder().encode(text);
    const start = thread.writer.add(kind, connection, bytes.length);
    thread.writer.bytes.set(bytes, start);
    thread.writer.publish();
    thread.bell.ring();
  };
  for (let i = 0; i < clients; i++) tell(OPENED, i, '{"listener":1}');
  await until(() => streams.length === clients, "connections are taken");
  return { threads, thread, streams, tell };
}

async function until(isSo: () => boolean, what: string): Promise<void> {
  const endMs = performance.now() + PATIENCE_MS;
  while (!isSo()) {
    assert.ok(performance.now() < endMs, `in vain: ${what}`);
    await sleep(1);
  }
}

/** Takes all that the server has published; returns how many bytes. */
function drain({ reader, bell }: Side): number {
  let bytes = 0;
  reader.look();
  while (reader.next()) bytes += reader.length;
  if (reader.release()) bell.ring();
  return bytes;
}

/** The loop sleeps for ever when a test is over, or is about to. */
function test(name: string, fn: () => Promise<void>): void {
  Deno.test({ name, fn, sanitizeOps: false, sanitizeResources: false });
}

const REPLY = new Uint8Array(100_000);

test("room that is made while the server is awake is not slept through", async () => {
  const { threads, thread, streams, tell } = await serverWith(12);
  for (const stream of streams) stream.send!(REPLY, 0, REPLY.length, () => {});
  await sleep(0);
  let arrived = 0;
  // When the server has tried again in vain, and is about to sleep.
  const late = new Uint8Array(1);
  threads.onBatch = () => {
    threads.onBatch = () => {};
    streams[0].send!(late, 0, 1, () => {
      streams[1].send!(REPLY, 0, REPLY.length, () => {});
      arrived += drain(thread);
    });
  };
  tell(DATA, 0, "x");
  const all = 13 * REPLY.length + late.length;
  await until(
    () => arrived > 0 && (arrived += drain(thread)) === all,
    "all bytes arrive",
  );
});

test("who sends more when waiting bytes have gone is called back, too", async () => {
  const { thread, streams } = await serverWith(12);
  let ends = 0;
  for (const stream of streams) {
    stream.send!(
      REPLY,
      0,
      REPLY.length,
      () => stream.send!(REPLY, 0, 1, () => ends++),
    );
  }
  await sleep(0);
  drain(thread);
  await until(() => ends === streams.length, "all are called back");
});

test("clients that never let the server sleep do not keep its timers from firing", async () => {
  const { threads, streams: [stream], tell } = await serverWith(1);
  const reader = { take: () => stream.receive!(reader) };
  stream.receive!(reader);
  const endMs = performance.now() + PATIENCE_MS;
  let hasFired = false;
  threads.onBatch = () => {
    setTimeout(() => hasFired = true, 0);
    threads.onBatch = () => {
      if (!hasFired && performance.now() < endMs) tell(DATA, 0, "x");
    };
    threads.onBatch();
  };
  tell(DATA, 0, "x");
  await until(() => hasFired, "the timer fires");
  assert.ok(performance.now() < endMs, "it fired when the clients had ended");
});

Deno.test("single bytes that wait come out in their order", () => {
  const bytes = new Uint8Array(1000).map((_, index) => index * 7);
  const pieces = new Pieces();
  for (let i = 0; i < bytes.length; i++) pieces.add(bytes, i, 1);
  assert.deepEqual(pieces.take(), bytes);
  assert.equal(pieces.isEmpty, true);
});
