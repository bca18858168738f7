/** The steps of a merge that write the arrays by document. Each returns true while there is more. */
import { ABSENT, boxData, boxLength, boxOf, widenZone, zoneBytes } from "../column";
import { addEffort, effort, resetEffort, STEP_EFFORT } from "../effort";
import { FILTER_PAGE_SHIFT, filterBits, filterHash, filterIndex, filterWords } from "../keys";
import { Segment } from "../segment";
import { WINDOW_SHIFT } from "../window";
import { Merge, SUMMARY, VALUES } from "./state";

/** Moves `position` to the next document that is kept, and returns its segment. Null at the end of the step. */
function nextSource(merge: Merge): Segment {
  if (effort >= STEP_EFFORT || !hasMore(merge)) return changetype<Segment>(0);
  merge.writtenCount++;
  while (!merge.input(merge.inputIndex).kept.has(++merge.position)) {
    addEffort(1);
    if (merge.position < merge.input(merge.inputIndex).live.limit) continue;
    merge.inputIndex++;
    merge.position = 0;
  }
  return merge.input(merge.inputIndex).segment;
}

/** Whether that document is live. Of a lender, only the key and the vectors are kept. */
function isLive(merge: Merge): bool {
  return merge.input(merge.inputIndex).live.has(merge.position);
}

function hasMore(merge: Merge): bool {
  return merge.writtenCount < merge.output.limit;
}

/** Begins an array with the item of number 0, and returns it. */
function begin<T>(merge: Merge, blank: T): u32 {
  const array = merge.beginArray(merge.output.limit, WINDOW_SHIFT);
  add<T>(merge, blank);
  merge.writtenCount = 1;
  return array;
}

function add<T>(merge: Merge, item: T): void {
  store<T>(merge.addItem(sizeof<T>(), WINDOW_SHIFT), item);
}

function copyBox(merge: Merge, box: u32): u32 {
  addEffort(8);
  return merge.addRecord(VALUES, boxData(box), boxLength(box), true);
}

/** Copies the array of words that a `Segment` has at this offset. */
function mergeWords(merge: Merge, offset: u32): bool {
  resetEffort();
  if (merge.writtenCount == 0) store<u32>(changetype<u32>(merge.output) + offset, begin<u32>(merge, 0));
  for (let source = nextSource(merge); source; source = nextSource(merge)) {
    add<u32>(merge, isLive(merge) ? source.word(load<u32>(changetype<u32>(source) + offset), merge.position) : 0);
  }
  if (hasMore(merge)) return true;
  merge.output.documentBytes += merge.endPart();
  return false;
}

export function mergeLengths(handle: u32): bool {
  return mergeWords(changetype<Merge>(handle), offsetof<Segment>("lengths"));
}

export function mergeNorms(handle: u32): bool {
  return mergeWords(changetype<Merge>(handle), offsetof<Segment>("norms"));
}

export function mergeKeys(handle: u32): bool {
  const merge = changetype<Merge>(handle);
  const output = merge.output;
  const filter = merge.stream(SUMMARY);
  resetEffort();
  if (merge.writtenCount == 0) {
    output.keys = begin<u32>(merge, 0);
    filter.zero(filterWords(output) << 3);
  }
  for (let source = nextSource(merge); source; source = nextSource(merge)) {
    const key = source.keyOf(merge.position);
    const hash = filterHash(boxData(key), boxLength(key));
    const word = filter.data + (filterIndex(output, hash) << 3);
    store<u64>(word, load<u64>(word) | filterBits(hash));
    add<u32>(merge, copyBox(merge, key));
  }
  if (hasMore(merge)) return true;
  output.filter = merge.addArray(filter.data, filterWords(output), 8, FILTER_PAGE_SHIFT);
  output.documentBytes += merge.endPart();
  return false;
}

export function mergeColumn(handle: u32, index: u32): bool {
  const merge = changetype<Merge>(handle);
  const output = merge.output;
  const column = output.column(index);
  const zones = merge.stream(SUMMARY);
  resetEffort();
  if (merge.writtenCount == 0) {
    for (let i: u32 = 0; i < merge.inputCount; i++) {
      if (merge.input(i).segment.column(index).limit != 0) column.limit = output.limit;
    }
    if (column.limit == 0) return false;
    column.cells = begin<u64>(merge, ABSENT);
    zones.zero(zoneBytes(output.limit));
    widenZone(zones.data, 0, ABSENT);
  }
  for (let source = nextSource(merge); source; source = nextSource(merge)) {
    let cell = isLive(merge) ? source.column(index).cell(source, merge.position) : ABSENT;
    const box = boxOf(source, cell);
    if (box != 0) {
      cell = ABSENT | copyBox(merge, box);
      column.boxCount++;
    }
    widenZone(zones.data, merge.writtenCount - 1, cell);
    add<u64>(merge, cell);
  }
  if (hasMore(merge)) return true;
  column.zones = merge.addRecord(VALUES, zones.data, zones.length);
  output.columnBytes += merge.endPart();
  return false;
}
