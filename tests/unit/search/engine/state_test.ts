import { strict as assert } from "node:assert";
import { Buffer } from "node:buffer";
import { createHash } from "node:crypto";
import { concatenated } from "../../../../src/base/byte_string.ts";
import { evenPieces } from "../../../../src/base/pieces.ts";
import type { SearchCore } from "../../../../src/core/search.ts";
import { newSearchCore } from "../../../_support/search_core.ts";
import {
  ALL,
  body,
  documentOf,
  FIELDS,
  finish,
  newIndex,
  price,
  Random,
  textOf,
  title,
} from "./_documents.ts";

/** An index with blocks, tails and garbage, part of which has been collected. */
function sample(core: SearchCore) {
  const [index, random] = [newIndex(core), new Random(3)];
  for (let i = 0; i < 470; i++) index.put(`k${i % 280}`, random.document());
  return index;
}

function withChecksum(core: SearchCore, bytes: Uint8Array): Uint8Array {
  const block = core.x.alloc(bytes.length);
  core.u8.set(bytes, block);
  new DataView(bytes.buffer).setUint32(
    0,
    core.x.crc32c(0, block + 4, bytes.length - 4),
    true,
  );
  core.x.free(block);
  return bytes;
}

Deno.test("a loaded index is saved as the same bytes", () => {
  const core = newSearchCore();
  const saved = concatenated(sample(core).save());
  const index = newIndex();
  assert(index.load([saved]));
  assert.deepEqual(concatenated(index.save()), saved);
  assert.equal(index.documentCount, 280);
  assert(index.collectGarbage() || index.statistics().collectionCount === 1);
});

Deno.test("the format is frozen, so a change must raise STATE_VERSION", () => {
  const [index, random] = [newIndex(), new Random(4)];
  for (let i = 0; i < 400; i++) index.put(`k${i}`, random.document());
  index.remove("k7");
  const digest = createHash("sha1").update(concatenated(index.save())).digest(
    "hex",
  );
  assert.equal(digest, "a4c8e2473860b9775ed8ecaa81c6be473363c63e");
});

Deno.test("a state that is cut, changed, newer or of another schema is refused and changes nothing", () => {
  const core = newSearchCore();
  const index = sample(core);
  const saved = concatenated(index.save());
  const usedBytes = core.usedBytes;
  for (const length of [0, 3, 8, 20, saved.length >> 1, saved.length - 1]) {
    assert.equal(index.load([saved.slice(0, length)]), false);
    if (length > 4) {
      assert.equal(
        index.load([withChecksum(core, saved.slice(0, length))]),
        false,
      );
    }
  }
  assert.equal(index.load([saved.with(999, saved[999] ^ 1)]), false);
  assert.equal(index.load([withChecksum(core, saved.with(4, 2))]), false);
  assert.equal(core.usedBytes, usedBytes);
  assert.deepEqual(concatenated(index.save()), saved);
  assert.equal(
    newIndex(core, FIELDS.with(1, { ...body, isSortable: true })).load([saved]),
    false,
  );
});

Deno.test("a corrupt state with a valid checksum is refused, or gives an index that works", () => {
  const core = newSearchCore();
  const original = sample(core);
  const saved = concatenated(original.save());
  original.free();
  const random = new Random(5);
  let refusedCount = 0;
  for (let round = 0; round < 300; round++) {
    const index = newIndex(core);
    const at = 4 +
      random.below(random.pick([200, saved.length - 4, saved.length - 4]));
    const byte = random.pick([0, 255, saved[at] ^ 1 << random.below(8)]);
    if (index.load([withChecksum(core, saved.with(at, byte))])) {
      for (const by of [title, price]) {
        const sort = { by, isAscending: true };
        finish(
          index.search({ root: ALL, knn: undefined }, {
            scorer: "BM25STD",
            limit: 5,
            sort,
          }),
        );
        finish(
          index.search({ root: random.query(), knn: undefined }, {
            scorer: "TFIDF",
            limit: 5,
          }),
        );
      }
      index.put("k0", random.document());
      for (const key of index.keys()) assert(index.remove(key));
    } else {
      refusedCount++;
    }
    index.free();
    assert.equal(core.usedBytes, 0, `byte ${at} set to ${byte}`);
  }
  assert(refusedCount > 75);
  assert.equal(core.x.memoryCheck(), 0);
});

Deno.test("a state of many pieces loads however they were cut, in little more memory than the index", () => {
  const core = newSearchCore();
  const original = newIndex(core);
  for (let i = 0; i < 300; i++) {
    const key = `${i}`.padEnd(i === 7 ? 70_000 : 3000 + i, "x");
    original.put(key, documentOf({ texts: [textOf(body, ["all", `w${i}`])] }));
  }
  const saved = original.save();
  const whole = concatenated(saved);
  assert(Math.max(...saved.map(({ length }) => length)) <= 70_000);
  const indexBytes = core.usedBytes;
  original.free();
  for (const pieceBytes of [61, 750, 32768]) {
    const index = newIndex(core);
    let peakBytes = 0;
    const { x } = core;
    Object.assign(core, {
      x: {
        ...x,
        indexLoad: (handle: number, block: number) => {
          const status = x.indexLoad(handle, block);
          peakBytes = core.usedBytes;
          return status;
        },
      },
    });
    assert(index.load([...evenPieces(saved, pieceBytes)]));
    Object.assign(core, { x });
    assert(peakBytes > 0 && peakBytes < indexBytes + whole.length / 4);
    assert(Buffer.from(whole).equals(concatenated(index.save())));
    index.free();
  }
  assert.equal(core.usedBytes, 0);
});
