import assert from "node:assert/strict";
import { fromBytes, toBytes } from "../../../../src/base/byte_string.ts";
import {
  FrameError,
  FrameReader,
} from "../../../../src/cluster/bus/frame_reader.ts";
import { FrameOutput } from "../../../../src/cluster/bus/frame_output.ts";
import { frameOf } from "../../../../src/base/resp/encoder.ts";
import fc from "../../../_support/fast_check.ts";
import { scaled } from "../../../_support/scale.ts";

/** Has a reader read bytes in pieces of these lengths, again and again. */
function read(
  reader: FrameReader,
  bytes: Uint8Array,
  pieces: readonly number[],
): string[][] {
  const frames: string[][] = [];
  for (let at = 0, turn = 0; at < bytes.length; turn++) {
    const { room } = reader;
    assert.ok(room.length > 0, "no room");
    const piece = bytes.subarray(at, at + pieces[turn % pieces.length])
      .subarray(0, room.length);
    room.set(piece);
    reader.add(piece.length);
    at += piece.length;
    for (;;) {
      const frame = reader.next();
      if (frame === undefined) break;
      frames.push(frame.map(fromBytes));
    }
  }
  return frames;
}

function joined(pieces: readonly Uint8Array[]): Uint8Array {
  const whole = new Uint8Array(
    pieces.reduce((sum, { length }) => sum + length, 0),
  );
  let at = 0;
  for (const piece of pieces) {
    whole.set(piece, at);
    at += piece.length;
  }
  return whole;
}

const pieces = fc.array(fc.integer({ min: 1, max: 100_000 }), { minLength: 1 });

Deno.test("messages are read as they were written, in whatever pieces they come", async () => {
  const part = fc.oneof(
    { weight: 20, arbitrary: fc.uint8Array({ maxLength: 40 }) },
    fc.integer({ min: 0, max: 100_000 }).map((length) =>
      new Uint8Array(length).fill(length)
    ),
  );
  const frame = fc.array(part, { minLength: 1, maxLength: 16 });
  await fc.assert(
    fc.property(fc.array(frame), pieces, (frames, pieces) => {
      const bytes = frames.map((parts) => frameOf(parts));
      assert.deepEqual(
        read(new FrameReader(16_000_000), joined(bytes), pieces),
        frames.map((parts) => parts.map(fromBytes)),
      );
    }),
    { numRuns: scaled(60) },
  );
});

Deno.test("byte strings and bytes are written alike", () => {
  const text = "\0é\xff\r\n";
  assert.deepEqual(frameOf([text, "", "x"]), frameOf([toBytes(text), "", "x"]));
  assert.equal(
    fromBytes(frameOf(["PING", "a".repeat(1000)])),
    `*2\r\n$4\r\nPING\r\n$1000\r\n${"a".repeat(1000)}\r\n`,
  );
});

Deno.test("a message that is too long is refused before it has come", () => {
  for (
    const text of [
      "*2\r\n$4\r\nAIKV\r\n$90\r\n",
      "*1\r\n$999999999\r\n",
      "*1\r\n$1000000000\r\n",
      "*17\r\n",
      "*0\r\n",
      "*1\r\n$-1\r\n",
      "*1\r\n$\r\n",
      "*1\r\n:4\r\n",
      "*1\r\n$1\r\nabc",
      "*1 \r\n",
      "PING\r\n",
    ]
  ) {
    const reader = new FrameReader(100);
    assert.throws(() => read(reader, toBytes(text), [1000]), FrameError, text);
  }
  const whole = `*1\r\n$90\r\n${"a".repeat(90)}\r\n`;
  assert.throws(() => read(new FrameReader(100), toBytes(whole), [7]));
  assert.equal(read(new FrameReader(101), toBytes(whole), [7]).length, 1);
});

Deno.test("whatever comes, it is read or refused, within the room for a message", async () => {
  const word = fc.constantFrom(
    ...["*", "$", "\r\n", "1", "2", "0", "16", "17", "-", "PING", "\0", "99"],
    ...["*2\r\n$1\r\na\r\n", "$3\r\nabc\r\n", "*1\r\n$600\r\n"],
  );
  await fc.assert(
    fc.property(fc.array(word), pieces, (words, pieces) => {
      const reader = new FrameReader(512);
      try {
        for (const frame of read(reader, toBytes(words.join("")), pieces)) {
          assert.ok(frame.length > 0 && frame.length <= 16);
        }
        assert.ok(reader.room.length <= 512);
      } catch (error) {
        if (!(error instanceof FrameError)) throw error;
      }
    }),
    { numRuns: scaled(3000) },
  );
});

Deno.test("messages of the same shape, or of nearly the same, are told apart", () => {
  const reader = new FrameReader(1024);
  const frames = [["ab", "c"], ["de", "f"], ["g", "hi"], ["j"], ["k", "", "l"]];
  for (const frame of [...frames, ...frames.toReversed()]) {
    assert.deepEqual(read(reader, frameOf(frame), [100]), [frame]);
  }
});

Deno.test("an encoded frame keeps its place, however little of it the system takes", async () => {
  const [first, second] = [["first", "frame"], ["second"]];
  for (let room = 0; room <= frameOf(first).length; room++) {
    const written = [];
    const take = (bytes) => (written.push(bytes.slice()), bytes.length);
    const output = new FrameOutput(
      {
        tryWrite: (bytes, count) =>
          take(bytes.subarray(0, Math.min(count, room))),
        write: (bytes) => Promise.resolve(take(bytes)),
      },
      { onSent: () => {}, onLost: assert.fail },
    );
    const frame = frameOf(first);
    assert.ok(output.sendEncoded(frame));
    frame.fill(0);
    output.add(second);
    assert.ok(!output.sendEncoded(frameOf(first)), "it overtook a message");
    while (output.waitingBytes > 0) await Promise.resolve();
    const frames = read(new FrameReader(1024), joined(written), [100]);
    assert.deepEqual(frames, [first, second]);
  }
});
