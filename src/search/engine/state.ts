/** The saved state of an index (docs/internals/formats/search-index.md). */

import { concatenated, fromBytes, toBytes } from "../../base/byte_string.ts";
import type { PageFile } from "../../base/page_file.ts";
import {
  joinPieces,
  type LazyPieces,
  type PieceReader,
  type Pieces,
  u32Bytes,
} from "../../base/pieces.ts";
import type { SearchCore } from "../../core/mod.ts";
import { StoreUnreadable } from "../../keyspace/mod.ts";
import { Segment } from "./segment.ts";
import type { Store } from "./store.ts";
import { type Part, View } from "./view.ts";

const STATE_VERSION = 3;
/** The version of a state without lenders. One of version 1 is refused, which rebuilds its index. */
const PLAIN_VERSION = 2;
const FRAME_HEAD_BYTES = 8;
const FILLER = new Uint8Array(32 * 1024);

/** A segment in the manifest. Without a file, its pages and its live set follow the manifest. */
type Entry = readonly [
  pageCount: number,
  bytes: number,
  fileId: number,
  liveFileId: number,
];

/** A copy of the bytes, behind their length and checksum. */
function frameOf(core: SearchCore, bytes: Uint8Array): Uint8Array {
  const frame = new Uint8Array(FRAME_HEAD_BYTES + bytes.length);
  const head = new DataView(frame.buffer);
  frame.set(bytes, FRAME_HEAD_BYTES);
  head.setUint32(0, bytes.length, true);
  head.setUint32(4, core.checksumOf([bytes]), true);
  return frame;
}

function readFrame(
  core: SearchCore,
  reader: PieceReader,
): Uint8Array | undefined {
  const [length, checksum] = [reader.u32(true), reader.u32(true)];
  const bytes = reader.bytes(length);
  return bytes && core.checksumOf([bytes]) === checksum ? bytes : undefined;
}

function headOf(
  { core, layout, segments }: Store,
  entries: readonly Entry[],
): Pieces {
  const manifest = toBytes(JSON.stringify([layout.signature, ...entries]));
  const hasLenders = segments.some(({ lenderCount }) => lenderCount > 0);
  const version = hasLenders ? STATE_VERSION : PLAIN_VERSION;
  return [u32Bytes(0), u32Bytes(version, true), frameOf(core, manifest)];
}

function savedLive(core: SearchCore, live: number): Uint8Array {
  return core.view(core.x.liveSaved(live), core.x.liveSavedBytes(live));
}

/** The live set, and behind it the lenders if there are any. */
function savedSets(
  core: SearchCore,
  { live, lenders }: Pick<Part, "live" | "lenders">,
): Uint8Array {
  if (core.x.liveCount(lenders) === 0) return savedLive(core, live);
  return concatenated([savedLive(core, live), savedLive(core, lenders)]);
}

/** The state of an index whose documents are all sealed, for a checkpoint: it names their files. */
export function checkpointState(store: Store): Pieces {
  const { core, x, pool } = store;
  const sealed = store.segments.filter(({ keptCount }) => keptCount > 0);
  for (const segment of sealed) {
    if (segment.liveCount === segment.count || segment.liveFile) continue;
    const file = pool.files!.create();
    try {
      file.write(0, savedSets(core, segment));
    } catch (error) {
      file.close();
      throw error;
    }
    (segment.liveFile = file).complete();
  }
  const entryOf = (
    { handle, bytes, file, liveFile }: Segment,
  ): Entry => [x.pagesCount(handle), bytes, file!.id, liveFile?.id ?? 0];
  return headOf(store, sealed.map(entryOf));
}

/** The same for a snapshot: it has their pages, which are read when the snapshot gets to them. */
export function snapshotState(store: Store): LazyPieces {
  const { core, x } = store;
  const view = new View(store);
  const entries = view.parts.map((
    { segment },
  ): Entry => [x.pagesCount(segment.handle), segment.bytes, 0, 0]);
  const bodies = view.parts.map((part, at): LazyPieces => {
    const [pageCount, bytes] = entries[at];
    const byteCount = (pageCount + 1) * FRAME_HEAD_BYTES + bytes +
      savedSets(core, part).length;
    return {
      byteCount,
      [Symbol.iterator]: () => padded(framesOf(core, view, part), byteCount),
      release: () => view.release(),
    };
  });
  return joinPieces([headOf(store, entries), ...bodies]);
}

/** It ends early once the view is released. The pages bypass the cache. */
function* framesOf(
  core: SearchCore,
  view: View,
  part: Part,
): Generator<Uint8Array> {
  const { x } = core;
  const { handle, file } = part.segment;
  let frame: Uint8Array;
  const take = (page: Uint8Array): void => void (frame = frameOf(core, page));
  for (let at = 0; view.parts.length > 0; at++) {
    if (at === x.pagesCount(handle)) {
      return yield frameOf(core, savedSets(core, part));
    }
    if (file !== undefined) file.read(at, take);
    else take(core.view(x.pageAddress(handle, at), x.pageBytes(handle, at)));
    yield frame!;
  }
}

/** An unreadable page must not fail a snapshot. Zeroes take its place, and loading refuses them. */
function* padded(
  frames: Iterable<Uint8Array>,
  byteCount: number,
): Generator<Uint8Array> {
  try {
    for (const frame of frames) {
      byteCount -= frame.length;
      yield frame;
    }
  } catch (error) {
    if (!(error instanceof StoreUnreadable)) throw error;
  }
  if (byteCount < 0) throw new Error("a segment is larger than it says");
  for (; byteCount > 0; byteCount -= FILLER.length) {
    yield FILLER.subarray(0, byteCount);
  }
}

function isEntry(value: unknown): value is Entry {
  return Array.isArray(value) && value.length === 4 &&
    value.every((number) => Number.isSafeInteger(number) && number >= 0) &&
    value[0] < 2 ** 32;
}

function entriesOf(store: Store, reader: PieceReader): Entry[] | undefined {
  const text = fromBytes(readFrame(store.core, reader) ?? new Uint8Array(0));
  try {
    const [signature, ...entries]: unknown[] = JSON.parse(text);
    const isOwn = store.adopt(signature);
    return isOwn && entries.every(isEntry) ? entries : undefined;
  } catch {
    return undefined;
  }
}

/** Fills a new store; false if the bytes are unusable. Unless it succeeds, the store must be freed. */
export function loadState(store: Store, reader: PieceReader): boolean {
  const { x, pool } = store;
  const [, version] = [reader.u32(true), reader.u32(true)];
  const entries = (version === PLAIN_VERSION || version === STATE_VERSION) &&
    entriesOf(store, reader);
  if (!entries) return false;
  for (const [pageCount, bytes, fileId, liveFileId] of entries) {
    const file = fileId === 0 ? pool.newFile(bytes) : pool.files?.open(fileId);
    if (fileId !== 0 && file === undefined) return false;
    const segment = new Segment(pool, store.layout, file);
    store.segments.splice(-1, 0, segment);
    x.pagesReserve(segment.handle, pageCount);
    const isLoaded = fileId === 0
      ? loadPages(store, segment, reader)
      : openFiles(store, segment, liveFileId);
    pool.trim();
    if (!isLoaded) return false;
  }
  return true;
}

function loadLive(
  core: SearchCore,
  segment: Segment,
  bytes: Uint8Array | undefined,
): boolean {
  const length = core.x.liveSavedBytes(segment.live);
  if (bytes?.length === 2 * length) {
    const lenders = core.x.lendersToChange(segment.handle);
    savedLive(core, lenders).set(bytes.subarray(length));
  } else if (bytes?.length !== length) return false;
  savedLive(core, segment.live).set(bytes.subarray(0, length));
  return core.x.liveCheck(segment.handle) !== 0;
}

/** The store's checksums cover the pages, so only the header and the live set are read. */
function openFiles(store: Store, segment: Segment, liveId: number): boolean {
  if (!store.x.segmentOpen(segment.handle)) return false;
  segment.openVectors();
  let isValid = liveId === 0;
  const file: PageFile | undefined = store.pool.files!.open(liveId);
  (segment.liveFile = file)
    ?.read(0, (bytes) => isValid = loadLive(store.core, segment, bytes));
  return isValid;
}

function loadPages(
  store: Store,
  segment: Segment,
  reader: PieceReader,
): boolean {
  const { core, x, pool } = store;
  const { handle } = segment;
  let bytes = 0;
  for (let number = 0; number < x.pagesCount(handle); number++) {
    const page = readFrame(core, reader);
    if (!page?.length) return false;
    pool.store(handle, number, page);
    bytes += page.length;
  }
  if (!x.segmentOpen(handle) || segment.bytes !== bytes) return false;
  if (!x.segmentCheck(store.handle, handle, pool.cacheBytesMax)) return false;
  segment.openVectors();
  for (const codes of segment.vectors) {
    // The graph of a server with far more memory could be neither checked nor merged here.
    const { moduleBytes } = pool.limits;
    if (pool.files !== undefined && codes.bytes > moduleBytes) return false;
    if (!x.vectorsCheck(codes.pointer)) return false;
    pool.trim();
  }
  segment.file?.complete();
  return loadLive(core, segment, readFrame(core, reader));
}
