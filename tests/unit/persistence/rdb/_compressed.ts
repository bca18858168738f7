/** Builds the files of Valkey's `rdbcompression lz4` from the format. */

import { Xxh32 } from "../../../../src/persistence/rdb/xxh32.ts";
import { type Bytes, little, utf8 } from "./_format.ts";

/** The content of a block, and its LZ4 sequences unless it is stored. */
export type Block = readonly [content: Bytes, sequences?: Bytes];

const checksum = (bytes: Bytes) =>
  little(new Xxh32().add(Uint8Array.from(bytes)).digest(), 4);

/** The default flags ask for linked blocks and both checksums. */
export function compressedFile(blocks: readonly Block[], flags = 0x54) {
  const all = blocks.flatMap(([content]) => content);
  const descriptor = [
    flags,
    0x40,
    ...flags & 0x08 ? little(all.length, 8) : [],
  ];
  return Uint8Array.from([
    ...[...utf8("VCS"), 1, 1, 0, 1],
    ...[...little(0x184d2204, 4), ...descriptor, checksum(descriptor)[1]],
    ...blocks.flatMap(([content, sequences]) => [
      ...little(sequences?.length ?? content.length + 2 ** 31, 4),
      ...sequences ?? content,
      ...flags & 0x10 ? checksum(sequences ?? content) : [],
    ]),
    ...little(0, 4),
    ...flags & 0x04 ? checksum(all) : [],
  ]);
}
