/** Reads the keys, terms, values and statistics of an index for the host. */
import { bytesEqual } from "../base/bytes";
import { wordAt } from "./arrays";
import { boxData, boxLength, boxOf } from "./column";
import { addEffort, effort, resetEffort } from "./cursor";
import { Key } from "./documents";
import { compareFuzzy, IS_NEAR, matchesWildcard, splitCharacters } from "./patterns";
import { Term } from "./postings";
import { SearchIndex } from "./search_index";

/** The effort of visiting a term, and the effort after which `termScan` pauses. */
const TERM_EFFORT: u32 = 16;
const SCAN_EFFORT_MAX: u32 = 300_000;

/** The length of the last text that a function here has returned. */
let lastLength: u32 = 0;
let isPaused: bool = false;

export function returnedLength(): u32 {
  return lastLength;
}

/** The id of the key in the input, or 0. */
export function documentFind(handle: u32, length: u32): u32 {
  const index = changetype<SearchIndex>(handle);
  const key = changetype<Key>(index.documents.keys.find(index.input, length));
  return key ? key.id : 0;
}

/** The address of an id's key, or 0 if the id is not in use. */
export function documentKey(handle: u32, id: u32): u32 {
  const key = changetype<SearchIndex>(handle).documents.key(id);
  if (!key) return 0;
  lastLength = key.length;
  return key.text;
}

/** The first number of a document in a column, or NaN. */
export function documentNumberIn(handle: u32, id: u32, column: u32): f64 {
  const documents = changetype<SearchIndex>(handle).documents;
  return documents.column(column).firstNumber(wordAt(documents.numbers, id));
}

/** The address of a document's text in a column, or 0. */
export function documentTextIn(handle: u32, id: u32, column: u32): u32 {
  const documents = changetype<SearchIndex>(handle).documents;
  const box = boxOf(documents.column(column).cell(wordAt(documents.numbers, id)));
  if (box == 0) return 0;
  lastLength = boxLength(box);
  return boxData(box);
}

/** The term in the input, or 0. Like the result of `termScan`, it is valid until the index changes. */
export function termFind(handle: u32, length: u32): u32 {
  const index = changetype<SearchIndex>(handle);
  return index.dictionary.names.find(index.input, length);
}

export function termText(term: u32): u32 {
  lastLength = changetype<Term>(term).length;
  return changetype<Term>(term).text;
}

/** The number of live documents with a term. With garbage, it is extrapolated from `blockCountMax` blocks. */
export function termDocumentCount(handle: u32, record: u32, blockCountMax: u32): u32 {
  const index = changetype<SearchIndex>(handle);
  const term = changetype<Term>(record);
  if (term.count == 0 || !index.documents.hasGarbage) return term.count;
  const cursor = index.borrowCursor(term);
  let seen: u32 = 0;
  let live: u32 = 0;
  for (let block: u32 = 0; block <= term.blockCount; block += term.blockCount / blockCountMax + 1) {
    cursor.load(block);
    seen += cursor.count;
    for (let i: u32 = 0; i < cursor.count; i++) live += <u32>index.documents.isLive(cursor.doc(i));
  }
  return <u32>(<u64>term.count * live / seen);
}

function hasLiveDocument(index: SearchIndex, term: Term): bool {
  if (!index.documents.hasGarbage) return term.count != 0;
  const cursor = index.borrowCursor(term);
  // The newest documents are the most likely to be live.
  for (let block = <i32>term.blockCount; block >= 0; block--) {
    cursor.load(block);
    for (let i: u32 = 0; i < cursor.count; i++) if (index.documents.isLive(cursor.doc(i))) return true;
  }
  return false;
}

/**
 * Finds the next term that a live document has and that matches a pattern.
 *
 *   input: | start, whose first `prefixLength` bytes all terms must have | pattern | room |
 *
 * The pattern applies to the rest of a term. It is a wildcard if `distance` is negative,
 * and otherwise needs four bytes of room for each of its own. The result is 0 at the
 * end. If `termScanIsPaused`, it is not a match but the term at which to continue.
 */
export function termScan(handle: u32, startLength: u32, prefixLength: u32, patternLength: u32, distance: i32): u32 {
  const index = changetype<SearchIndex>(handle);
  const dictionary = index.dictionary;
  const pattern = index.input + startLength;
  const patternEnd = pattern + patternLength;
  const characterCount = distance < 0 ? 0 : splitCharacters(pattern, patternEnd, patternEnd);
  let place = dictionary.seek(index.input, startLength);
  while (true) {
    const term = dictionary.termAt(place);
    if (!term || !startsWith(term, index.input, prefixLength)) return 0;
    isPaused = effort > SCAN_EFFORT_MAX;
    if (isPaused) {
      resetEffort();
      return changetype<u32>(term);
    }
    addEffort(TERM_EFFORT);
    const rest = term.text + prefixLength;
    const end = term.text + term.length;
    const result = distance >= 0
      ? compareFuzzy(rest, end, patternEnd, characterCount, distance)
      : <i32>matchesWildcard(rest, end, pattern, patternEnd) - 1;
    if (result == IS_NEAR && hasLiveDocument(index, term)) return changetype<u32>(term);
    place = dictionary.next(place);
    const following = dictionary.termAt(place);
    if (result <= 0 || !following) continue;
    if (startsWith(following, term.text, prefixLength + result)) {
      place = dictionary.seek(term.text, prefixLength + result, true);
      addEffort(16 * TERM_EFFORT);
    }
  }
}

export function termScanIsPaused(): bool {
  return isPaused;
}

function startsWith(term: Term, prefix: u32, length: u32): bool {
  return term.length >= length && bytesEqual(term.text, prefix, length);
}

/** The number of terms, garbage included, that start with the text in the input. */
export function termCountWithPrefix(handle: u32, length: u32): u32 {
  const index = changetype<SearchIndex>(handle);
  const dictionary = index.dictionary;
  return dictionary.rank(dictionary.seek(index.input, length, true)) -
    dictionary.rank(dictionary.seek(index.input, length));
}

export function indexDocumentCount(handle: u32): u32 {
  return changetype<SearchIndex>(handle).documents.keys.count;
}

export function indexIdLimit(handle: u32): u32 {
  return changetype<SearchIndex>(handle).documents.idLimit;
}

export function indexNumberLimit(handle: u32): u32 {
  return changetype<SearchIndex>(handle).documents.limit;
}

export function indexTotalLength(handle: u32): f64 {
  return <f64>changetype<SearchIndex>(handle).documents.totalLength;
}

export function indexPostingCount(handle: u32): f64 {
  return <f64>changetype<SearchIndex>(handle).postingCount;
}

export function indexCollectionCount(handle: u32): f64 {
  return changetype<SearchIndex>(handle).collectionCount;
}

export function indexPostingBytes(handle: u32): f64 {
  return <f64>changetype<SearchIndex>(handle).postingBytes;
}

export function indexDocumentBytes(handle: u32): f64 {
  return changetype<SearchIndex>(handle).documents.bytes;
}

export function indexColumnBytes(handle: u32): f64 {
  const documents = changetype<SearchIndex>(handle).documents;
  let bytes: f64 = 0;
  for (let i: u32 = 0; i < documents.columnCount; i++) bytes += documents.column(i).bytes;
  return bytes;
}
