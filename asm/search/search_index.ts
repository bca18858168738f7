/** The parts of one index. */
import { bytesCompare } from "../base/bytes";
import { free } from "../base/memory";
import { allocZeroed, capacityOf, grown } from "./arrays";
import { Cursor, CURSOR_BYTES } from "./cursor";
import { Dictionary } from "./dictionary";
import { Documents } from "./documents";
import { Renumbering } from "./numbering";
import { Term } from "./postings";

/** A larger scratch area is freed after use. */
const SCRATCH_BYTES_KEPT: u32 = 65536;

/** A garbage collection in progress (`collector.ts`). */
@unmanaged
export class Collection extends Renumbering {
  /** The term being rewritten, or null when all are. The terms before it store new numbers. */
  term: Term;
  /** The postings of `term` below `nextDoc`, rewritten. */
  rewritten: Term;
  nextDoc: u32;

  free(): void {
    if (this.rewritten) this.rewritten.clear();
    free(changetype<u32>(this.rewritten));
    free(this.newNumbers);
    free(this.oldNumbers);
    free(changetype<u32>(this));
  }
}

/** The progress of a query, which renumbering must adjust. */
@unmanaged
export class Scan {
  nextScan: Scan;
  /** The documents below this number have been evaluated. */
  position: u32;
  /** The documents from this number on were indexed after the query began. */
  startLimit: u32;
}

@unmanaged
export class SearchIndex {
  documents: Documents;
  dictionary: Dictionary;
  /** Null between collections. */
  collection: Collection;
  /** The list of open queries. */
  scans: Scan;
  /** The host writes keys, terms and values here. It never shrinks, so that every key fits. */
  input: u32;
  /** Working memory for one call, or for the calls that add one document. */
  scratch: u32;
  scratchBytes: u32;
  collectionCount: u32;
  /** Counts the changes, which invalidate cursors. */
  version: u64;
  postingCount: u64;
  postingBytes: u64;

  /** The renumbering that a term's list stores, or null if it stores the numbers in use. */
  @inline renumberingOf(term: Term): Renumbering {
    const collection = this.collection;
    if (!collection) return collection;
    const next = collection.term;
    const isRewritten = !next || bytesCompare(term.text, term.length, next.text, next.length) < 0;
    return isRewritten ? collection : changetype<Collection>(0);
  }

  /** Makes the scratch area at least this large and keeps its contents; false if out of memory. */
  reserveScratch(bytes: u64): bool {
    if (bytes <= <u64>this.scratchBytes) return true;
    const scratch = grown(this.scratch, bytes);
    if (scratch == 0) return false;
    this.scratch = scratch;
    this.scratchBytes = capacityOf(scratch);
    return true;
  }

  releaseScratch(): void {
    if (this.scratchBytes <= SCRATCH_BYTES_KEPT) return;
    free(this.scratch);
    this.scratch = 0;
    this.scratchBytes = 0;
  }

  /** A cursor on a term, which is valid until this is called again. */
  borrowCursor(term: Term): Cursor {
    const cursor = changetype<Cursor>(memory.data(CURSOR_BYTES, 8));
    cursor.open(term, this.renumberingOf(term));
    return cursor;
  }
}

/** An empty index with so many columns, that of the scores included; 0 if out of memory. */
export function indexNew(columnCount: u32): u32 {
  const handle = allocZeroed(offsetof<SearchIndex>());
  if (handle == 0) return 0;
  const index = changetype<SearchIndex>(handle);
  index.documents = Documents.create(columnCount);
  index.dictionary = Dictionary.create();
  if (changetype<u32>(index.documents) != 0 && changetype<u32>(index.dictionary) != 0) return handle;
  indexFree(handle);
  return 0;
}

/** Frees an index that has no open query. */
export function indexFree(handle: u32): void {
  const index = changetype<SearchIndex>(handle);
  if (index.documents) index.documents.free();
  if (index.dictionary) index.dictionary.free();
  if (index.collection) index.collection.free();
  free(index.input);
  free(index.scratch);
  free(handle);
}

/** The address of the input area, with room for `bytes`; 0 if out of memory. */
export function indexInput(handle: u32, bytes: u32): u32 {
  const index = changetype<SearchIndex>(handle);
  const input = grown(index.input, bytes);
  if (input != 0) index.input = input;
  return input;
}
