/** The step of a merge that writes the dictionary (`../terms.ts`) and the postings. */
import { bytesCompare, bytesCopy } from "../../base/bytes";
import { free } from "../../base/memory";
import { VARINT_BYTES_MAX, varintWrite } from "../../lsm/varint";
import { grown, wordAt } from "../arrays";
import { boxData, boxLength } from "../column";
import { sharedCursor } from "../cursor";
import { addEffort, effort, resetEffort, STEP_EFFORT } from "../effort";
import { needed } from "../pages";
import { BLOCK_POSTINGS, Skip, Term } from "../postings";
import { postingsAppendFrom, postingsAppendTail } from "../postings_writer";
import { KEY_NAMESPACE } from "../segment";
import { isWord, SKETCH_BYTES, sketchAdd } from "../sketch";
import { INLINE_TAIL_BYTES_MAX, sharedBytes } from "../terms";
import { WINDOW_SHIFT } from "../window";
import { GROUP, GROUPS, HEAD, HEAD_REFERENCES, HEADS, Input, LAST_TERM, Merge, POSITIONS, SUMMARY, VALUES } from "./state";

/** A group of terms ends when it has this many bytes. */
const GROUP_BYTES: u32 = 448;
const TERM_EFFORT: u32 = 24;
const POSTING_EFFORT: u32 = 12;

const LIST = <u32>memory.data(6 * VARINT_BYTES_MAX + INLINE_TAIL_BYTES_MAX);
const LENGTHS = <u32>memory.data(3 * VARINT_BYTES_MAX);

/** True while there is more. `position` is the next block of the current input's list. */
export function mergeTerms(handle: u32): bool {
  const merge = changetype<Merge>(handle);
  resetEffort();
  if (merge.writtenCount++ == 0) {
    merge.stream(SUMMARY).zero(SKETCH_BYTES);
    for (let i: u32 = 0; i < merge.inputCount; i++) merge.input(i).seek(0, 0);
    chooseTerm(merge);
  }
  while (merge.inputIndex < merge.inputCount) {
    const input = merge.input(merge.inputIndex);
    const term = input.term(sharedCursor.room);
    addEffort(TERM_EFFORT);
    while (merge.position <= term.blockCount) {
      copyBlock(merge, input, term, merge.position++);
      if (effort >= STEP_EFFORT) return true;
    }
    merge.position = 0;
    do merge.inputIndex++;
    while (merge.inputIndex < merge.inputCount && !merge.input(merge.inputIndex).hasTerm);
    const isLast = merge.inputIndex == merge.inputCount;
    if (isLast && merge.list.count != 0) writeEntry(merge, input.text, input.length);
    input.next();
    if (isLast) chooseTerm(merge);
  }
  finish(merge);
  return false;
}

/** Makes the first input with the least term current, and marks the later ones that have it too. */
function chooseTerm(merge: Merge): void {
  let least = changetype<Input>(0);
  merge.inputIndex = merge.inputCount;
  for (let i: u32 = 0; i < merge.inputCount; i++) {
    const input = merge.input(i);
    const order = input.text == 0 ? 1 : least ? bytesCompare(input.text, input.length, least.text, least.length) : -1;
    input.hasTerm = <u32>(order <= 0);
    if (order >= 0) continue;
    least = input;
    merge.inputIndex = i;
  }
  addEffort(merge.inputCount << 1);
}

/** Appends the live postings of a block or the tail, without decoding them where that is possible. */
function copyBlock(merge: Merge, input: Input, term: Term, index: u32): void {
  const list = merge.list;
  if (!input.live.hasGarbage) {
    const shift = wordAt(input.ranks, 0) - 1;
    if (index < term.blockCount) {
      if (shift == 0) return copyPacked(merge, input, term.skip(index));
    } else if (list.tailCount + term.tailCount < BLOCK_POSTINGS) {
      needed(<u32>postingsAppendTail(list, term, shift));
      return;
    }
  }
  const cursor = sharedCursor;
  const positions = merge.stream(POSITIONS);
  const docs = load<u16>(input.text) == KEY_NAMESPACE ? input.kept : input.live;
  cursor.open(input.segment, term);
  cursor.load(index);
  for (let at: u32 = 0; at < cursor.count; at++) {
    const doc = cursor.doc(at);
    if (!docs.has(doc)) continue;
    const bytes = cursor.positionCountAt(at) << 2;
    if (bytes > positions.length) positions.zero(bytes);
    addEffort(POSTING_EFFORT + bytes);
    needed(<u32>postingsAppendFrom(list, cursor, at, input.renumber(doc), input.segment.lengthOf(doc), positions.data));
    if (list.tailCount != 0) continue;
    const skip = list.skip(list.blockCount - 1);
    skip.block = merge.addRecord(VALUES, merge.block = skip.block, skip.bytes);
    free(merge.block);
    merge.block = 0;
  }
}

function copyPacked(merge: Merge, input: Input, source: Skip): void {
  const list = merge.list;
  list.skips = needed(grown(list.skips, (list.blockCount + 1) * offsetof<Skip>()));
  const skip = list.skip(list.blockCount);
  memory.copy(changetype<u32>(skip), changetype<u32>(source), offsetof<Skip>());
  skip.block = merge.addRecord(VALUES, input.segment.at(source.block), source.bytes);
  list.count += BLOCK_POSTINGS;
  list.last = skip.last;
}

/** Moves the merge's list to LIST and the pages, and returns its bytes in LIST. */
function writeList(merge: Merge): u32 {
  const list = merge.list;
  let at = varintWrite(varintWrite(LIST, list.count), list.last);
  at = varintWrite(varintWrite(at, list.frequencyMax), list.sparsityMin);
  if (list.blockCount != 0) at = varintWrite(at, merge.addRecord(VALUES, list.skips, list.blockCount * offsetof<Skip>()));
  at = varintWrite(at, list.tailBytes);
  if (list.tailBytes > INLINE_TAIL_BYTES_MAX) {
    at = varintWrite(at, merge.addRecord(VALUES, list.tail, list.tailBytes));
  } else {
    bytesCopy(at, list.tail, list.tailBytes);
    at += list.tailBytes;
  }
  list.count = list.last = list.tailBytes = 0;
  list.frequencyMax = list.sparsityMin = 0;
  return at - LIST;
}

function writeEntry(merge: Merge, text: u32, length: u32): void {
  if (load<u16>(text) != KEY_NAMESPACE) merge.output.postingCount += merge.list.count;
  if (isWord(text)) {
    merge.output.wordCount++;
    sketchAdd(merge.stream(SUMMARY).data, text, length);
  }
  const group = merge.stream(GROUP);
  const last = merge.stream(LAST_TERM);
  let shared = last.length = sharedBytes(last.data, text, min(last.length, length));
  last.append(text + shared, length - shared);
  if (group.length >= GROUP_BYTES) writeGroup(merge);
  if (group.length == 0) {
    merge.stream(HEAD).zero(4);
    merge.stream(HEAD).append(text, shared + 1);
    shared = 0;
  }
  const listBytes = writeList(merge);
  group.append(LENGTHS, varintWrite(varintWrite(varintWrite(LENGTHS, shared), length - shared), listBytes) - LENGTHS);
  group.append(text + shared, length - shared);
  group.append(LIST, listBytes);
  addEffort(TERM_EFFORT);
}

function writeGroup(merge: Merge): void {
  const group = merge.stream(GROUP);
  const head = merge.stream(HEAD);
  store<u32>(head.data, merge.addRecord(GROUPS, group.data, group.length, true));
  store<u32>(merge.stream(HEAD_REFERENCES).extend(4), merge.addRecord(HEADS, head.data, head.length, true));
  merge.output.headCount++;
  group.length = 0;
}

function finish(merge: Merge): void {
  const output = merge.output;
  const sketch = merge.stream(SUMMARY).data;
  // The output has a document, and so the term of a key.
  if (merge.stream(GROUP).length == 0) unreachable();
  writeGroup(merge);
  output.heads = merge.addArray(merge.stream(HEAD_REFERENCES).data, output.headCount, 4, WINDOW_SHIFT);
  output.sketch = merge.addRecord(VALUES, boxData(sketch), boxLength(sketch), true);
  output.postingBytes = merge.endPart();
}
