/** A stream that moves to other connections. */

import { strict as assert } from "node:assert";
import type { Stream } from "../../../../src/base/interfaces.ts";
import { memoryStreams } from "../../../../src/base/memory_stream.ts";
import { writeAll } from "../../../../src/base/write_all.ts";
import {
  readAll,
  RenewableStream,
} from "../../../../src/cluster/bus/renewable_stream.ts";

type Pair = readonly [RenewableStream, RenewableStream];

const nothing = (): void => {};
/** More than a connection holds, so that writes wait. */
const BYTES = Uint8Array.from({ length: 1_000_000 }, (_, at) => at % 251);

function newPair(raw = memoryStreams()): Pair {
  return [0, 1].map((at) => new RenewableStream(raw[at], nothing)) as never;
}

async function renew([near, far]: Pair, raw = memoryStreams()): Promise<void> {
  await Promise.all([
    near.renew(raw[0], "initiator", nothing),
    far.renew(raw[1], "acceptor", nothing),
  ]);
}

async function transfer(from: Stream, to: Stream, step: number): Promise<void> {
  const received = new Uint8Array(BYTES.length);
  const inSteps = async (act: (at: number, end: number) => Promise<void>) => {
    for (let at = 0; at < BYTES.length; at += step) await act(at, at + step);
  };
  await Promise.all([
    inSteps((at, end) => writeAll(from, BYTES.subarray(at, end))),
    inSteps((at, end) => readAll(to, received.subarray(at, end))),
  ]);
  assert.deepEqual(received, BYTES);
}

Deno.test("bytes arrive once and in order, however often the stream moves", async () => {
  for (const step of [97, 4099, 300_000]) {
    const pair = newPair();
    let isOver = false;
    const transfers = Promise.all([
      transfer(pair[0], pair[1], step),
      transfer(pair[1], pair[0], step + 1),
    ]).finally(() => isOver = true);
    while (!isOver) await renew(pair);
    await transfers;
  }
});

Deno.test("the old connection is closed, and a read that waits moves along", async () => {
  const raw = memoryStreams();
  const pair = newPair(raw);
  const reading = pair[1].read(new Uint8Array(9));
  await renew(pair);
  await assert.rejects(raw[0].write(BYTES));
  await pair[0].write(Uint8Array.of(1, 2));
  assert.equal(await reading, 2);
});

Deno.test("the initiator keeps its connection if the new one is refused", async () => {
  const [near, far] = newPair();
  const [next, refused] = memoryStreams();
  const renewal = near.renew(next, "initiator", () => assert.fail("accepted"));
  refused.close();
  await renewal;
  await transfer(near, far, 4099);
  await transfer(far, near, 4099);
});

Deno.test("a stream ends if the old connection loses its last bytes", async () => {
  const raw = memoryStreams();
  const pair = newPair(raw);
  await pair[0].write(Uint8Array.of(1));
  await raw[1].read(new Uint8Array(1));
  const next = memoryStreams();
  const renewal = pair[1].renew(next[1], "acceptor", nothing);
  await pair[0].renew(next[0], "initiator", nothing);
  await pair[0].write(Uint8Array.of(2));
  assert.equal(await pair[1].read(new Uint8Array(9)), 0);
  pair[1].close();
  await renewal;
});
