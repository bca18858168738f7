import { strict as assert } from "node:assert";
import fc from "../../_support/fast_check.ts";
import {
  isBefore,
  ringBytes,
  RingReader,
  RingWriter,
} from "../../../src/io_threads/ring.ts";

const CAPACITY = 1024;

function newRing(): { writer: RingWriter; reader: RingReader } {
  const memory = new SharedArrayBuffer(ringBytes(CAPACITY));
  return { writer: new RingWriter(memory), reader: new RingReader(memory) };
}

interface Written {
  readonly kind: number;
  readonly connection: number;
  readonly bytes: readonly number[];
}

function read(reader: RingReader): Written[] {
  const records: Written[] = [];
  reader.look();
  while (reader.next()) {
    const { kind, connection, start, length } = reader;
    const bytes = [...reader.bytes.subarray(start, start + length)];
    records.push({ kind, connection, bytes });
  }
  return records;
}

Deno.test("records come out as they went in, wherever the ring ends", async () => {
  const record = fc.record(
    {
      kind: fc.integer({ min: 1, max: 7 }),
      connection: fc.integer({ min: 0, max: 2 ** 28 - 1 }),
      bytes: fc.array(fc.integer({ min: 0, max: 255 }), { maxLength: 240 }),
    },
    { noNullPrototype: true },
  );
  await fc.assert(fc.property(
    fc.array(fc.array(record, { maxLength: 6 }), { maxLength: 60 }),
    (batches) => {
      const { writer, reader } = newRing();
      for (const batch of batches) {
        const written = batch.filter(({ kind, connection, bytes }) => {
          const start = writer.add(kind, connection, bytes.length);
          if (start >= 0) writer.bytes.set(bytes, start);
          return start >= 0;
        });
        assert.equal(reader.isEmpty, true, "seen before it was published");
        assert.equal(writer.publish(), written.length > 0);
        assert.deepEqual(read(reader), written);
        reader.release();
      }
    },
  ));
});

Deno.test("a writer that finds the ring full is told when there is room", () => {
  const { writer, reader } = newRing();
  let count = 0;
  while (writer.add(1, count, 100) >= 0) count++;
  assert.ok(count >= 8);
  writer.publish();
  assert.equal(read(reader).length, count);
  assert.equal(writer.isFull, true);
  assert.equal(reader.release(), true);
  assert.equal(writer.isFull, false);
  assert.equal(reader.release(), false);
  assert.ok(writer.add(1, 0, 100) >= 0);
});

Deno.test("two of the longest records always fit", () => {
  const { writer, reader } = newRing();
  for (let i = 0; i < 100; i++) {
    assert.ok(writer.add(1, 0, i * 7 % writer.lengthMax) >= 0);
    assert.ok(writer.add(1, 0, writer.lengthMax) >= 0);
    writer.publish();
    assert.equal(read(reader).length, 2);
    reader.release();
  }
});

Deno.test("tickets keep their order where they wrap", () => {
  const { writer, reader } = newRing();
  for (const ticket of [2 ** 28 - 1, 2 ** 28, -1, 0]) writer.add(1, ticket, 0);
  writer.publish();
  const [a, b, c, d] = read(reader).map(({ connection }) => connection);
  assert.deepEqual(
    [isBefore(a, b), isBefore(b, a), isBefore(c, d), isBefore(d, d)],
    [true, false, true, false],
  );
});
