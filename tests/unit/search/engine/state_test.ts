import { strict as assert } from "node:assert";
import { Buffer } from "node:buffer";
import { createHash } from "node:crypto";
import { concatenated } from "../../../../src/base/byte_string.ts";
import { evenPieces } from "../../../../src/base/pieces.ts";
import type { SearchCore } from "../../../../src/core/search.ts";
import { Index } from "../../../../src/search/engine/mod.ts";
import { scaledUp } from "../../../_support/scale.ts";
import {
  coreTest,
  newSearchCore,
  poolOf,
} from "../../../_support/search_core.ts";
import {
  ALL,
  body,
  documentOf,
  finish,
  load,
  newIndex,
  price,
  Random,
  save,
  settle,
  textOf,
  title,
} from "./_documents.ts";
import { schema, vector, vectorsOf, writes } from "./_sample.ts";

const VERSION_1 = Deno.readFileSync(new URL("version_1.bin", import.meta.url));

const emptyIndex = (core = newSearchCore()) =>
  new Index(poolOf(core), schema, vectorsOf);

/** Two segments with blocks, tails, a graph and garbage, or in version 3 lenders. */
function sample(core: SearchCore, version = 3) {
  const index = emptyIndex(core);
  for (const [at, [key, document]] of [...writes()].entries()) {
    if (version < 3) index.remove(key);
    index.put(key, document);
    if (at === 400) settle(index);
  }
  return index;
}

/** Corrects the checksums of a state. */
function withChecksum(core: SearchCore, bytes: Uint8Array): Uint8Array {
  const view = new DataView(bytes.buffer);
  const sum = (at: number, end?: number) =>
    view.setUint32(at, core.checksumOf([bytes.subarray(at + 4, end)]), true);
  for (let at = 8; at + 8 <= bytes.length;) {
    sum(at + 4, at += 8 + view.getUint32(at, true));
  }
  return bytes;
}

Deno.test("a loaded index is saved as the same bytes", () => {
  const core = newSearchCore();
  const saved = save(sample(core));
  const index = emptyIndex();
  assert(load(index, [saved]));
  assert.deepEqual(save(index), saved);
  assert.equal(index.documentCount, 280);
  assert.equal(index.segmentCount, 2);
});

Deno.test("the format is frozen, so a change must raise STATE_VERSION", () => {
  const digests = [2, 3].map((version) => {
    const index = sample(newSearchCore(), version);
    index.remove("k7");
    assert.equal(save(index)[4], version);
    return createHash("sha1").update(save(index)).digest("hex");
  });
  assert.deepEqual(digests, [
    "ca8ff4af4d07830c6b87d111eb86e2c2d91dfe3e",
    "4526c3ad1f6d6d4e5021d96cb017086417cc669a",
  ]);
});

Deno.test("a state that is cut, changed, older, newer or of another schema is refused and changes nothing", () => {
  const core = newSearchCore();
  const index = sample(core);
  const saved = save(index);
  const usedBytes = core.usedBytes;
  for (const length of [0, 3, 8, 20, saved.length >> 1, saved.length - 1]) {
    assert.equal(load(index, [saved.slice(0, length)]), false);
    if (length > 4) {
      assert.equal(
        load(index, [withChecksum(core, saved.slice(0, length))]),
        false,
      );
    }
  }
  assert.equal(load(index, [saved.with(999, saved[999] ^ 1)]), false);
  assert.equal(load(index, [withChecksum(core, saved.with(4, 4))]), false);
  assert.equal(load(index, [VERSION_1]), false);
  assert.equal(core.usedBytes, usedBytes);
  assert.deepEqual(save(index), saved);
  assert.equal(
    load(newIndex(core, schema.fields.with(1, { ...body, isSortable: true })), [
      saved,
    ]),
    false,
  );
});

Deno.test("a corrupt state with a valid checksum is refused, or gives an index that works", () => {
  const core = newSearchCore();
  const original = sample(core);
  const saved = save(original);
  original.free();
  const random = new Random(5);
  let refusedCount = 0;
  for (let round = 0; round < scaledUp(300); round++) {
    const index = emptyIndex(core);
    const at = 4 +
      random.below(random.pick([200, saved.length - 4, saved.length - 4]));
    const byte = random.pick([0, 255, saved[at] ^ 1 << random.below(8)]);
    if (load(index, [withChecksum(core, saved.with(at, byte))])) {
      for (const by of [title, price]) {
        const sort = { by, isAscending: true };
        finish(
          index.search(
            { root: ALL, knn: undefined },
            { scorer: "BM25STD", limit: 5, sort },
          ),
        );
        finish(
          index.search(
            { root: random.query(), knn: undefined },
            { scorer: "TFIDF", limit: 5 },
          ),
        );
      }
      const knn = {
        field: vector,
        vector: vectorsOf("k9")[0],
        k: 3,
      } as never;
      finish(
        index.search({ root: ALL, knn }, { scorer: undefined, limit: 5 }),
      );
      index.put("k0", random.document());
      settle(index);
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
  const state = original.save();
  const saved = [...state];
  state.release();
  const whole = concatenated(saved);
  assert(Math.max(...saved.map(({ length }) => length)) < 71_000);
  const indexBytes = core.usedBytes;
  original.free();
  for (const pieceBytes of [61, 750, 32768]) {
    const index = newIndex(core);
    assert(load(index, [...evenPieces(saved, pieceBytes)]));
    assert(core.usedBytes <= indexBytes);
    assert(Buffer.from(whole).equals(save(index)));
    index.free();
  }
  assert.equal(core.usedBytes, 0);
});

coreTest(
  "a state is of its moment, whatever happens to the index before it is read",
  (core) => {
    const index = sample(core);
    const expected = save(index);
    const state = index.save();
    for (let i = 0; i < 200; i++) index.remove(`k${i}`);
    settle(index);
    index.free();
    assert(Buffer.from(expected).equals(concatenated([...state])));
    state.release();
    assert.equal(poolOf(core).usedBytes, 0);
  },
);
