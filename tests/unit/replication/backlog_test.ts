import { strict as assert } from "node:assert";
import { ReplicationBacklog } from "../../../src/replication/protocol/mod.ts";
import fc from "../../_support/fast_check.ts";

/** The byte that the stream has at an offset. */
const byteAt = (offset: number) => (offset * 31 + (offset >> 8)) & 0xff;

function piece(offset: number, length: number): Uint8Array {
  return Uint8Array.from({ length }, (_, index) => byteAt(offset + index));
}

/** Reads everything from an offset to the end, and checks it. */
function checkFrom(backlog: ReplicationBacklog, from: number): void {
  for (let offset = from; offset < backlog.end;) {
    const bytes = backlog.read(offset);
    assert.ok(bytes.length > 0, `nothing at ${offset} of ${backlog.end}`);
    bytes.forEach((byte, index) => assert.equal(byte, byteAt(offset + index)));
    offset += bytes.length;
  }
  assert.equal(backlog.read(backlog.end).length, 0);
}

Deno.test("readers find every byte from where they are, however the rest is trimmed", async () => {
  const step = fc.record({
    length: fc.integer({ min: 0, max: 40_000 }),
    reader: fc.integer({ min: 0, max: 2 }),
    moves: fc.double({ min: 0, max: 1, noNaN: true }),
  });
  await fc.assert(fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
    const backlog = new ReplicationBacklog(1000, 50_000);
    const readers = [0, 1, 2].map(() => ({ neededOffset: 1000 }));
    for (const reader of readers) backlog.join(reader);
    for (const { length, reader, moves } of steps) {
      backlog.append(piece(backlog.end, length));
      const one = readers[reader];
      one.neededOffset += Math.floor((backlog.end - one.neededOffset) * moves);
      backlog.trim();
      const least = Math.min(...readers.map((each) => each.neededOffset));
      assert.ok(backlog.start <= least);
      assert.ok(backlog.length >= Math.min(50_000, backlog.end - 1000));
    }
    for (const { neededOffset } of readers) checkFrom(backlog, neededOffset);
    for (const reader of readers) backlog.leave(reader);
    assert.ok(backlog.length < 50_000 + 2 * 40_000, "nobody needs it any more");
    assert.ok(backlog.heldBytes < 50_000 + 4 * 40_000);
    checkFrom(backlog, backlog.start);
  }));
});

Deno.test("bytes that a socket still sends are not written over", () => {
  const backlog = new ReplicationBacklog(0, 16 * 1024);
  backlog.append(piece(0, 10_000));
  const sending = backlog.read(0);
  for (let i = 0; i < 50; i++) backlog.append(piece(backlog.end, 10_000));
  assert.ok(backlog.start > 10_000);
  assert.deepEqual(sending, piece(0, 10_000));
});

Deno.test("a smaller size takes effect at once", () => {
  const backlog = new ReplicationBacklog(0, 1024 * 1024);
  for (let i = 0; i < 100; i++) backlog.append(piece(backlog.end, 10_000));
  assert.equal(backlog.start, 0);
  backlog.resize(100_000);
  assert.ok(backlog.length >= 100_000 && backlog.length < 300_000);
  checkFrom(backlog, backlog.start);
});
