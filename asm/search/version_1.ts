/**
 * Loads the state of version 1 (docs/internals/formats/search-index.md) into a mutable
 * segment, and checks everything on which memory safety and termination depend.
 */
import { bytesEqual } from "../base/bytes";
import { free, usedBytes } from "../base/memory";
import { grown, setWord, wordAt } from "./arrays";
import { ABSENT, Column } from "./column";
import { SEARCH_OUT_OF_MEMORY } from "./constants";
import { sharedCursor } from "./cursor";
import { addKey } from "./indexer";
import { needed } from "./pages";
import { Block, BLOCK_POSTINGS, BLOCK_SHIFT, Skip, Term } from "./postings";
import { postingsAppendFrom } from "./postings_writer";
import { lastOfBlock, lastOfTail, Reader } from "./reader";
import { KEY_NAMESPACE, NAMESPACE_BYTES, normOf, Segment } from "./segment";
import { Workspace } from "./workspace";

const CELL_ABSENT: u32 = 0;
const CELL_NUMBER: u32 = 1;
const CELL_BOX: u32 = 2;

const reader = changetype<Reader>(memory.data(offsetof<Reader>(), 4));

/** The memory of a load, which `endVersion1` frees. The list is one with a collection's numbers. */
@unmanaged
export class Load extends Term {
  liveBits: u32;
  /** By the id of a key, its document, or 0. */
  docs: u32;
  idLimit: u32;
  /** By the number that a garbage collection in progress has given it, each document. */
  kept: u32;
  keptLimit: u32;
}

const state = changetype<Load>(memory.data(offsetof<Load>(), 4));

/**
 * Fills an empty segment from the pieces that the host puts in `block`. Unless the result is
 * SEARCH_DONE, the segment may only be freed. `endVersion1` must follow, also if it throws.
 */
export function loadVersion1(workspace: u32, handle: u32, block: u32): u32 {
  const segment = changetype<Segment>(handle);
  reader.open(reader.block = block, 0);
  loadDocuments(changetype<Workspace>(workspace), segment);
  if (reader.isValid) loadCollection(segment);
  const usedBefore = usedBytes();
  loadTerms(changetype<Workspace>(workspace), segment);
  segment.postingBytes = <u32>(usedBytes() - usedBefore);
  reader.refill();
  reader.check(reader.at == reader.end);
  return reader.status;
}

/** The document of the key that had an id, or 0. */
export function documentOfId(id: u32): u32 {
  return id != 0 && id < state.idLimit ? wordAt(state.docs, id) : 0;
}

export function endVersion1(): void {
  state.clear();
  free(state.liveBits);
  free(state.docs);
  free(state.kept);
  memory.fill(changetype<u32>(state), 0, offsetof<Load>());
}

function loadDocuments(workspace: Workspace, segment: Segment): void {
  reader.bytes();
  state.liveBits = reader.copy();
  const liveBytes = reader.length;
  const limit = reader.number(1 << 30);
  if (!reader.check(limit != 0 && limit + 7 >> 3 == liveBytes && reader.number() == segment.columnCount)) return;
  while (segment.limit < limit) segment.addNumber();
  for (let i: u32 = 0; i < segment.columnCount; i++) loadColumn(segment.column(i), limit);
  segment.totalSize = reader.number();
  const idLimit = reader.number();
  for (state.idLimit = 1; state.idLimit < idLimit && reader.isValid; state.idLimit++) {
    const doc = reader.number(limit - 1);
    setWord(state.docs = needed(grown(state.docs, <u64>(state.idLimit + 1) << 2)), state.idLimit, doc);
    if (doc == 0) continue;
    const text = workspace.keep(reader.bytes(), reader.length, NAMESPACE_BYTES);
    const length = NAMESPACE_BYTES + reader.length;
    store<u16>(text, KEY_NAMESPACE);
    if (!reader.check(!segment.dictionary.find(text, length) && !segment.live.has(doc))) return;
    needed(<u32>addKey(segment, doc, text, length));
    segment.publish(doc, reader.number(), normOf(reader.number(), reader.number()));
  }
  reader.check(bytesEqual(state.liveBits, segment.live.bits, liveBytes));
}

function loadColumn(column: Column, limit: u32): void {
  const count = reader.number(limit);
  for (let doc: u32 = 0; doc < count && reader.isValid; doc++) {
    const kind = reader.number(CELL_BOX);
    const data = kind == CELL_ABSENT ? 0 : reader.bytes();
    if (kind == CELL_NUMBER && !reader.check(reader.length == 8 && !isNaN(load<f64>(data)))) return;
    const isAdded = kind == CELL_BOX
      ? column.appendBox(doc, data, reader.length)
      : column.append(doc, kind == CELL_NUMBER ? load<u64>(data) : ABSENT);
    reader.check(isAdded, SEARCH_OUT_OF_MEMORY);
  }
}

function loadCollection(segment: Segment): void {
  const oldLimit = reader.number(segment.limit);
  if (oldLimit == 0) return;
  state.kept = needed(grown(0, <u64>segment.limit << 2));
  state.keptLimit = 1;
  for (let doc: u32 = 1; doc < segment.limit; doc++) {
    if (doc >= oldLimit || reader.number(1) != 0) setWord(state.kept, state.keptLimit++, doc);
    else reader.check(!segment.live.has(doc));
  }
}

function loadTerms(workspace: Workspace, segment: Segment): void {
  for (let left = reader.number(); left != 0 && reader.isValid; left--) {
    const text = reader.bytes();
    if (!reader.check(reader.length >= NAMESPACE_BYTES && load<u16>(text) != KEY_NAMESPACE)) return;
    const term = segment.dictionary.intern(text, reader.length);
    needed(changetype<u32>(term));
    const head = reader.number();
    if (!reader.check(term.count == 0)) return;
    if (head & 1) loadRenumbered(workspace, segment, term, head >> 1);
    else loadPostings(term, head >> 1, segment.limit);
  }
}

function loadRenumbered(workspace: Workspace, segment: Segment, term: Term, count: u32): void {
  const cursor = sharedCursor;
  loadPostings(state, count, state.keptLimit);
  cursor.open(segment, state);
  for (let block: u32 = 0; block <= state.blockCount && reader.isValid; block++) {
    cursor.load(block);
    for (let at: u32 = 0; at < cursor.count; at++) {
      const doc = wordAt(state.kept, cursor.doc(at));
      needed(<u32>workspace.reserveScratch(<u64>cursor.positionCountAt(at) << 2));
      needed(<u32>postingsAppendFrom(term, cursor, at, doc, segment.lengthOf(doc), workspace.scratch));
    }
  }
  state.clear();
}

/** Reads `count` postings, whose numbers must be below the limit. */
function loadPostings(term: Term, count: u32, limit: u32): void {
  while (term.blockCount < count >> BLOCK_SHIFT) {
    const bytes = reader.bytes();
    const last = lastOfBlock(changetype<Block>(bytes), reader.length, term.last);
    if (!reader.check(last < <u64>limit)) return;
    const skips = grown(term.skips, (term.blockCount + 1) * offsetof<Skip>());
    if (!reader.check(skips != 0, SEARCH_OUT_OF_MEMORY)) return;
    term.skips = skips;
    const skip = term.skip(term.blockCount);
    skip.last = term.last = <u32>last;
    skip.bytes = reader.length;
    skip.block = reader.copy();
    skip.frequencyMax = <u16>reader.number(u16.MAX_VALUE);
    skip.sparsityMin = <u16>reader.number(u16.MAX_VALUE);
    term.count += BLOCK_POSTINGS;
  }
  const tail = reader.bytes();
  const last = lastOfTail(tail, reader.length, count - term.count, term.last);
  if (!reader.check(last < <u64>limit)) return;
  term.last = <u32>last;
  term.count = count;
  term.tailBytes = reader.length;
  term.tail = reader.copy();
  term.frequencyMax = <u16>reader.number(u16.MAX_VALUE);
  term.sparsityMin = <u16>reader.number(u16.MAX_VALUE);
}
