/** Snapshots that Valkey 9.2 has compressed as a whole. */

import { strict as assert } from "node:assert";
import { RdbError } from "../../../../src/persistence/mod.ts";
import { Xxh32 } from "../../../../src/persistence/rdb/xxh32.ts";
import { TestServer } from "../../commands/server_harness.ts";
import { type Block, compressedFile } from "./_compressed.ts";
import { file, little, string, utf8 } from "./_format.ts";
import { loadOf } from "./_load.ts";
import { PieceSource } from "./_sources.ts";

const WORD = "abcdefghij";

/** The value of `k` has WORD at both ends of a gap. The second is a match in an earlier block. */
function blocksOf(gap: string, before = ""): Block[] {
  const bytes = [
    ...file("VALKEY081", [0], string("k"), string(before + WORD + gap + WORD)),
  ];
  const last = bytes.splice(-WORD.length - 9);
  const blocks: Block[] = [];
  while (bytes.length > 0) blocks.push([bytes.splice(0, 30_000)]);
  const match = [WORD.length - 4, ...little(WORD.length + gap.length, 2)];
  return [...blocks, [last, [...match, 9 << 4, ...last.slice(-9)]]];
}

/** Returns the offset at which the snapshot ends. */
async function load(test: TestServer, bytes: Uint8Array, pieceBytes = 1e6) {
  await test.connect().send("FLUSHALL");
  const load = loadOf(test, new PieceSource(bytes, () => pieceBytes));
  try {
    while (load.step(() => false));
    return load.loadedBytes;
  } finally {
    load.close();
  }
}

Deno.test("the checksum is that of the lz4 program, however the bytes are split", () => {
  for (
    const [text, expected] of [
      ["", 0x02cc5d05],
      ["abcdefg", 0x9dd093b3],
      [WORD.repeat(7), 0x962a269c],
    ] as const
  ) {
    const bytes = Uint8Array.from(utf8(text));
    for (let at = 0; at <= bytes.length; at++) {
      const hash = new Xxh32().add(bytes.subarray(0, at)).add(
        bytes.subarray(at),
      );
      assert.equal(hash.digest(), expected);
    }
  }
});

Deno.test("an LZ4 snapshot loads with any optional parts, in pieces of any size", async () => {
  const test = await TestServer.start({ save: "" });
  const [before, gap] = ["-".repeat(50_000), "x".repeat(65_535 - WORD.length)];
  const value = before + WORD + gap + WORD;
  for (const flags of [0x40, 0x44, 0x50, 0x5c]) {
    const bytes = compressedFile(blocksOf(gap, before), flags);
    for (const pieceBytes of [7, 1e6]) {
      assert.equal(await load(test, bytes, pieceBytes), bytes.length);
      assert.equal(
        await test.connect().send("GET k"),
        `$${value.length}\r\n${value}\r\n`,
      );
    }
  }
});

Deno.test("an LZ4 snapshot that is cut off or changed at any byte is refused", async () => {
  const test = await TestServer.start({ save: "" });
  for (const flags of [0x44, 0x50]) {
    const bytes = compressedFile(blocksOf("gap"), flags);
    for (let at = 0; at < bytes.length; at++) {
      await assert.rejects(
        load(test, bytes.subarray(0, at)),
        RdbError,
        `cut at ${at}`,
      );
      await assert.rejects(
        load(test, bytes.with(at, bytes[at] ^ 0x10)),
        RdbError,
        `changed at ${at}`,
      );
    }
  }
});

Deno.test("another codec is refused by name, with the way out", async () => {
  const test = await TestServer.start({ save: "" });
  const bytes = compressedFile(blocksOf(""));
  await assert.rejects(load(test, bytes.with(4, 2)), /Zstandard.*zstd -d/);
  await assert.rejects(
    load(test, bytes.with(4, 3)),
    /codec 3.*rdbcompression yes/,
  );
});
