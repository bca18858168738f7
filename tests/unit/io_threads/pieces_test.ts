import assert from "node:assert/strict";
import { concatenated } from "../../../src/base/byte_string.ts";
import { Pieces } from "../../../src/io_threads/pieces.ts";
import { SeededRandom, testSeed } from "../../_support/mod.ts";

Deno.test("short and long pieces leave in order, while another queue uses the same pool", () => {
  const seed = testSeed();
  const random = new SeededRandom(seed);
  const source = random.bytes(3_000_000);
  const [pieces, other] = [new Pieces(), new Pieces()];
  const noise = new Uint8Array(100_000);
  const taken: Uint8Array[] = [];
  const take = () => {
    const bytes = pieces.take();
    other.add(noise, 0, noise.length);
    other.take();
    taken.push(bytes.slice());
  };
  for (let at = 0; at < source.length;) {
    const wanted = random.integer(1, random.pick([10, 10_000, 200_000]));
    const count = Math.min(wanted, source.length - at);
    pieces.add(source, at, count);
    at += count;
    if (random.chance(0.5)) take();
  }
  while (!pieces.isEmpty) take();
  const all = concatenated(taken);
  assert.equal(all.length, source.length, `seed ${seed}`);
  assert(all.every((byte, at) => byte === source[at]), `seed ${seed}`);
});

Deno.test("long pieces allocate no new buffers", () => {
  const pieces = new Pieces();
  const source = new Uint8Array(100_000);
  const buffers = new Set<ArrayBufferLike>();
  for (let i = 0; i < 100; i++) {
    pieces.add(source, 0, source.length);
    buffers.add(pieces.take().buffer);
    pieces.release();
  }
  assert.equal(buffers.size, 1);
});
