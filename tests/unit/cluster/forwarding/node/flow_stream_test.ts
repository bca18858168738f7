/** The promise-based calls of a proxy client's stream. */

import { strict as assert } from "node:assert";
import { FlowStream } from "../../../../../src/cluster/forwarding/node/flow_stream.ts";

function openStream() {
  const flow = {
    isEnded: false,
    room: 0,
    credit: 0,
    sent: [],
    taken: (count) => flow.credit += count,
    end: () => flow.isEnded = true,
    offer(bytes) {
      const accepted = bytes.subarray(0, flow.room);
      flow.room -= accepted.length;
      flow.sent.push(...accepted);
      return accepted.length;
    },
  };
  return { flow, stream: new FlowStream(flow, "127.0.0.1:1") };
}

Deno.test("reads split a piece, return its credit and drain an ended flow", async () => {
  const { flow, stream } = openStream();
  const piece = Uint8Array.of(1, 2, 3);
  stream.onData(piece);
  piece.fill(0);
  flow.end();
  stream.onEnd();
  const bytes = new Uint8Array(2);
  for (const [expected, credit] of [[[1, 2], 2], [[3], 3], [[], 3]]) {
    assert.deepEqual(
      [...bytes.subarray(0, await stream.read(bytes))],
      expected,
    );
    assert.equal(flow.credit, credit);
  }
});

Deno.test("a write waits for room, and sends the bytes as they were", async () => {
  const { flow, stream } = openStream();
  const bytes = Uint8Array.of(1, 2, 3);
  const written = stream.write(bytes);
  bytes.fill(0);
  flow.room = 2;
  stream.onRoom();
  assert.equal(await written, 2);
  assert.deepEqual(flow.sent, [1, 2]);
});

Deno.test("close ends a pending read and fails a pending write", async () => {
  const { stream } = openStream();
  const read = stream.read(new Uint8Array(1));
  const written = stream.write(Uint8Array.of(1));
  stream.close();
  await assert.rejects(written, /Broken pipe/);
  assert.equal(await read, 0);
});
