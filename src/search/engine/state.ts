/** The saved state of an index (docs/internals/formats/search-index.md). */

import { concatenated, fromBytes, toBytes } from "../../base/byte_string.ts";
import {
  lengthOf,
  PieceReader,
  type Pieces,
  u32Bytes,
} from "../../base/pieces.ts";
import { SEARCH_CORRUPT, SEARCH_DONE } from "../../core/mod.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import type { Schema } from "../model/schema.ts";
import { allocated, type Store } from "./store.ts";

/** The version of the format. A state of another version is not loaded. */
export const STATE_VERSION = 1;

const CHECKSUM_STEP_BYTES = 16384;

function word(value: number): Uint8Array {
  return u32Bytes(value, true);
}

/** The properties of the fields that decide where their values are. */
function signatureOf({ fields }: Schema): string {
  return fields.map(({ type, isIndexed, isSortable }) =>
    `${type} ${Number(isIndexed)}${Number(isSortable)}`
  ).join();
}

function checksumOf(store: Store, pieces: Pieces): number {
  const input = store.input(CHECKSUM_STEP_BYTES);
  let crc = 0;
  for (const bytes of pieces) {
    for (let at = 0; at < bytes.length; at += CHECKSUM_STEP_BYTES) {
      const step = bytes.subarray(at, at + CHECKSUM_STEP_BYTES);
      store.core.u8.set(step, input);
      crc = store.x.crc32c(crc, input, step.length);
    }
  }
  return crc >>> 0;
}

/** The length of the longest key. */
function keyBytesMax(store: Store): number {
  const { x, handle } = store;
  let longest = 0;
  for (let id = x.indexIdLimit(handle) - 1; id > 0; id--) {
    if (x.documentKey(handle, id)) {
      longest = Math.max(longest, x.returnedLength());
    }
  }
  return longest;
}

export function saveState(store: Store): Pieces {
  const { core } = store;
  const main: Uint8Array[] = [];
  core.write = (bytes) => main.push(bytes.slice());
  core.x.indexSave(store.handle);
  core.write = () => {};
  const sections = [
    [toBytes(signatureOf(store.schema))],
    main,
    ...[...store.vectors.values()].map((index) => [...index.save()]),
  ];
  const bytes = [
    word(STATE_VERSION),
    ...sections.flatMap((pieces) => [
      word(pieces.length),
      ...pieces.flatMap((piece) => [word(piece.length), piece]),
    ]),
  ];
  return [word(checksumOf(store, bytes)), ...bytes];
}

/** The pieces of a section as they were saved, each of which may have been cut since. */
type Section = readonly Pieces[];

/** Undefined if the bytes are corrupt or of another version. */
function sectionsOf(store: Store, bytes: Pieces): Section[] | undefined {
  const whole = new PieceReader(bytes);
  const checksum = whole.u32(true);
  const checked = whole.take(whole.remainingBytes)!;
  if (checksum !== checksumOf(store, checked)) return undefined;
  const reader = new PieceReader(checked);
  if (reader.u32(true) !== STATE_VERSION) return undefined;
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

/** Fills a new store; false if the bytes are corrupt. Unless it succeeds, the store must be freed. */
export function loadState(store: Store, bytes: Pieces): boolean {
  const sections = sectionsOf(store, bytes);
  if (sections?.length !== 2 + store.vectors.size) return false;
  const [signature, main, ...vectors] = sections;
  if (fromBytes(concatenated(signature.flat())) !== signatureOf(store.schema)) {
    return false;
  }
  if (!loadMain(store, main)) return false;
  store.input(keyBytesMax(store));
  const isDocument = (id: number) =>
    store.x.documentKey(store.handle, id) !== 0;
  return [...store.vectors.values()]
    .every((index, at) => index.load(joined(vectors[at]), isDocument));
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
  const status = x.indexLoad(store.handle, block);
  core.read = () => 0;
  x.free(block);
  if (status === SEARCH_CORRUPT) return false;
  if (status !== SEARCH_DONE) throw new OutOfMemory();
  return true;
}
