/** Loads the state of version 1 (docs/internals/formats/search-index.md) as the mutable segment. */

import { concatenated, fromBytes } from "../../base/byte_string.ts";
import {
  lengthOf,
  PieceReader,
  type Pieces,
  u32Bytes,
} from "../../base/pieces.ts";
import { SEARCH_CORRUPT, SEARCH_DONE } from "../../core/mod.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import type { Codes } from "../vector/mod.ts";
import { Segment } from "./segment.ts";
import { allocated, type Store } from "./store.ts";

/** The pieces of a section as they were saved, each of which may have been cut since. */
type Section = readonly Pieces[];

/** Undefined if the lengths do not add up. */
function sectionsOf(reader: PieceReader): Section[] | undefined {
  const sections: Section[] = [];
  while (reader.remainingBytes > 0) {
    const section: Pieces[] = [];
    for (let left = reader.u32(true); left !== 0; left--) {
      const piece = reader.take(reader.u32(true));
      if (piece === undefined) return undefined;
      section.push(piece);
    }
    sections.push(section);
  }
  return sections;
}

function* joined(section: Section): Generator<Uint8Array, undefined> {
  for (const piece of section) yield concatenated(piece);
}

/** `loadState` for all the bytes behind the checksum and the version. */
export function loadVersion1(
  store: Store,
  checksum: number,
  reader: PieceReader,
): boolean {
  const { core, layout, pool, segments } = store;
  const bytes = reader.take(reader.remainingBytes)!;
  if (checksum !== core.checksumOf([u32Bytes(1, true), ...bytes])) return false;
  const sections = sectionsOf(new PieceReader(bytes));
  if (sections?.length !== 2 + layout.vectorFields.length) return false;
  const [signature, main, ...vectors] = sections;
  if (!store.adopt(fromBytes(concatenated(signature.flat())))) {
    return false;
  }
  segments.push(Segment.mutable(pool, store.layout, true));
  segments.shift()!.release();
  try {
    return loadMain(store, main) &&
      store.mutable.vectors.every((codes, at) =>
        loadVectors(codes, vectors[at])
      );
  } finally {
    core.x.endVersion1();
  }
}

function loadVectors(codes: Codes, section: Section): boolean {
  const { core, pointer } = codes;
  for (const piece of joined(section)) {
    const isLoaded = codes.withBlock(piece.length, (block) => {
      core.u8.set(piece, block);
      for (let at = 0, bytes; at < piece.length; at += bytes) {
        bytes = core.x.vectorsLoadNode(pointer, block + at, piece.length - at);
        if (bytes === 0) return false;
      }
      return true;
    });
    if (!isLoaded) return false;
  }
  return core.x.vectorsLoadEnd(pointer) !== 0;
}

/** The module holds one piece at a time, so an index loads in the memory that it had. */
function loadMain(store: Store, section: Section): boolean {
  const { core, x } = store;
  const filled = section.filter((piece) => lengthOf(piece) > 0);
  const bytesMax = filled
    .reduce((longest, piece) => Math.max(longest, lengthOf(piece)), 1);
  const block = allocated(x.alloc(bytesMax)) >>> 0;
  const pieces = joined(filled);
  core.read = () => {
    const piece = pieces.next().value ?? [];
    core.u8.set(piece, block);
    return piece.length;
  };
  try {
    const status = x.loadVersion1(store.handle, store.mutable.handle, block);
    if (status === SEARCH_CORRUPT) return false;
    if (status !== SEARCH_DONE) throw new OutOfMemory();
    return true;
  } finally {
    core.read = () => 0;
    x.free(block);
  }
}
