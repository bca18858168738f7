/** The memory of a string of any length, beside a model of what Redis 8.8 allocates for it. */
import assert from "node:assert/strict";
import { demote } from "../../property/_tiers.ts";
import { MemoryFiles } from "../../_support/memory_files.ts";
import { TestServer } from "../commands/server_harness.ts";
import { Node } from "../types/suite/_node.ts";
import { Kernels } from "./_kernels.ts";

const LENGTH_MAX = 10 * 2 ** 20;
/** Redis's hash table takes 14 to 20 bytes per key, depending on its load. */
const TABLE_BYTES = 17;
/** The handle and the header of a block in the second tier, which may exceed Redis's overhead. */
const HANDLE_BYTES = 16;
/** The smallest tables of a database, which a single key bears alone. */
const TABLES_BYTES = 512;

/** jemalloc's classes, as Redis configures it: 8 bytes apart to 64, then four per doubling. */
function jemallocBytes(bytes: number): number {
  const step = Math.max(8, 2 ** (29 - Math.clz32(bytes - 1 | 1)));
  return Math.ceil(bytes / step) * step;
}

/** An SDS string, with its header and its terminator. */
function sdsBytes(length: number): number {
  return length + (length < 253 ? 4 : length < 65_531 ? 6 : 10);
}

/** An object of 16 bytes that embeds the key, and the value if all fit a cache line. */
function redisBytes(keyLength: number, length: number): number {
  const head = 17 + (keyLength < 32 ? keyLength + 2 : sdsBytes(keyLength));
  const value = sdsBytes(length);
  return TABLE_BYTES +
    (head + value <= 64
      ? jemallocBytes(head + value)
      : jemallocBytes(head) + jemallocBytes(value));
}

/** The longest value of each of Redis's classes, where its padding is least. */
function* fullLengths(): Generator<number> {
  for (let size = 8; size <= LENGTH_MAX; size = jemallocBytes(size + 1)) {
    yield size - (size <= 256 ? 4 : size <= 65_536 ? 6 : 10);
  }
}

Deno.test("no block is larger than jemalloc's", () => {
  const { call } = new Kernels();
  for (let bytes = 1; bytes <= LENGTH_MAX; bytes += 1 + (bytes >> 10)) {
    assert(call.blockBytes(bytes) <= jemallocBytes(bytes), `${bytes} bytes`);
  }
});

Deno.test("blocks above 8 KiB take no more pages than they fill", () => {
  const { call } = new Kernels();
  for (let size = 10_240; size <= 2 ** 19; size = jemallocBytes(size + 1)) {
    const before = call.memoryActive();
    for (let i = 0; i < 32; i++) call.alloc(size);
    assert.equal(call.memoryActive() - before, 32 * size, `${size} bytes`);
  }
  assert.equal(call.memoryCheck(), 0);
});

for (const tier of ["first", "second"]) {
  Deno.test(`a string in the ${tier} tier takes as much memory as in Redis, or less`, async () => {
    // The invariants build has smaller segments in the second tier.
    const test = await TestServer.start(
      { save: "" },
      new MemoryFiles(),
      "aikv",
    );
    test.stopRecording();
    const node = new Node(test.server);
    const { x } = node.server.core;
    const larger: string[] = [];
    for (const length of [1, 66_000, ...fullLengths()]) {
      for (const keyLength of length <= 2048 ? [10, 16, 36] : [16]) {
        const count = length <= 16_384 ? 180 : 1;
        const value = "v".repeat(length);
        for (let i = 0; i < count; i++) {
          node.run("SET", String(i).padStart(keyLength, "k"), value);
        }
        if (tier === "second") demote(node);
        assert.equal(x.tieredBytes() > 0, tier === "second");
        const usedBytes = node.usedBytes();
        node.run("FLUSHALL");
        const bytes = (usedBytes - node.usedBytes()) / count;
        const limit = redisBytes(keyLength, length) +
          (tier === "second" ? HANDLE_BYTES : 0);
        if (bytes > limit + (count === 1 ? TABLES_BYTES : 0)) {
          larger.push(`${keyLength} + ${length}: ${bytes} > ${limit}`);
        }
      }
    }
    assert.deepEqual(larger, []);
  });
}
