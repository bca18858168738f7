/** The saved state of an index (docs/internals/formats/search-index.md). */

import { concatenated, fromBytes, toBytes } from "../../base/byte_string.ts";
import { SEARCH_CORRUPT, SEARCH_DONE } from "../../core/mod.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import type { Schema } from "../model/schema.ts";
import { allocated, type Store } from "./store.ts";

/** The version of the format. A state of another version is not loaded. */
export const STATE_VERSION = 1;

const WORD_BYTES = 4;
const CHECKSUM_STEP_BYTES = 16384;

function word(value: number): Uint8Array {
  const bytes = new Uint8Array(WORD_BYTES);
  new DataView(bytes.buffer).setUint32(0, value, true);
  return bytes;
}

/** The properties of the fields that decide where their values are. */
function signatureOf({ fields }: Schema): string {
  return fields.map(({ type, isIndexed, isSortable }) =>
    `${type} ${Number(isIndexed)}${Number(isSortable)}`
  ).join();
}

function checksumOf(store: Store, bytes: Uint8Array): number {
  const input = store.input(CHECKSUM_STEP_BYTES);
  let crc = 0;
  for (let at = 0; at < bytes.length; at += CHECKSUM_STEP_BYTES) {
    const piece = bytes.subarray(at, at + CHECKSUM_STEP_BYTES);
    store.core.u8.set(piece, input);
    crc = store.x.crc32c(crc, input, piece.length);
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

export function saveState(store: Store): Uint8Array {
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
  const bytes = concatenated([
    word(0),
    word(STATE_VERSION),
    ...sections.flatMap((pieces) => [
      word(pieces.length),
      ...pieces.flatMap((piece) => [word(piece.length), piece]),
    ]),
  ]);
  bytes.set(word(checksumOf(store, bytes.subarray(WORD_BYTES))));
  return bytes;
}

/** The pieces of each section; undefined if the bytes are corrupt or of another version. */
function sectionsOf(
  store: Store,
  bytes: Uint8Array,
): Uint8Array[][] | undefined {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  let at = 0;
  const nextWord = () =>
    (at += WORD_BYTES) > bytes.length
      ? NaN
      : view.getUint32(at - WORD_BYTES, true);
  if (nextWord() !== checksumOf(store, bytes.subarray(WORD_BYTES))) {
    return undefined;
  }
  if (nextWord() !== STATE_VERSION) return undefined;
  const sections: Uint8Array[][] = [];
  while (at < bytes.length) {
    const pieces: Uint8Array[] = [];
    for (let left = nextWord(); left > 0 && at <= bytes.length; left--) {
      const length = nextWord();
      pieces.push(bytes.subarray(at, at += length));
    }
    sections.push(pieces);
  }
  return at === bytes.length ? sections : undefined;
}

/** Fills a new store; false if the bytes are corrupt. Unless it succeeds, the store must be freed. */
export function loadState(store: Store, bytes: Uint8Array): boolean {
  const sections = sectionsOf(store, bytes);
  if (sections?.length !== 2 + store.vectors.size) return false;
  const [signature, main, ...vectors] = sections;
  if (fromBytes(concatenated(signature)) !== signatureOf(store.schema)) {
    return false;
  }
  if (!loadMain(store, main)) return false;
  store.input(keyBytesMax(store));
  const isDocument = (id: number) =>
    store.x.documentKey(store.handle, id) !== 0;
  return [...store.vectors.values()]
    .every((index, at) => index.load(vectors[at], isDocument));
}

function loadMain(store: Store, pieces: readonly Uint8Array[]): boolean {
  const { core, x } = store;
  const length = pieces.reduce((sum, piece) => sum + piece.length, 0);
  const block = allocated(x.alloc(length)) >>> 0;
  let at = block;
  for (const piece of pieces) {
    core.u8.set(piece, at);
    at += piece.length;
  }
  const status = x.indexLoad(store.handle, block, length);
  x.free(block);
  if (status === SEARCH_CORRUPT) return false;
  if (status !== SEARCH_DONE) throw new OutOfMemory();
  return true;
}
