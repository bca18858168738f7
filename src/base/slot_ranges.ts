/** Hash slots, and rows of them as people and tools write them. */

/** Slots of a cluster: every key belongs to one. */
export const SLOT_COUNT = 16384;

/** Slots from `first` to `last`. */
export interface SlotRange {
  readonly first: number;
  readonly last: number;
}

/** Ids of the shards that own the slots, by slot. Such an array never changes. */
export type SlotOwners = readonly (string | undefined)[];

/** Owners of all slots, in forms that are quick to use. */
export interface OwnedSlots {
  /** Each owner once; undefined among them if there are slots without one. */
  readonly owners: SlotOwners;
  /** By slot: its owner's place in `owners`. */
  readonly places: Uint16Array;
  /** Rows of slots with the same owner, in ascending order, by owner. */
  readonly ranges: ReadonlyMap<string, readonly SlotRange[]>;
}

/** Most changes of a cluster leave the slots where they are. */
const ownedSlots = new WeakMap<SlotOwners, OwnedSlots>();

/** The owners in other forms, made once for each array. */
export function ownedSlotsOf(owners: SlotOwners): OwnedSlots {
  return ownedSlots.getOrInsertComputed(owners, makeOwnedSlots);
}

function makeOwnedSlots(owners: SlotOwners): OwnedSlots {
  const placeOf = new Map<string | undefined, number>();
  const ranges = new Map<string, SlotRange[]>();
  const places = new Uint16Array(owners.length);
  for (let first = 0; first < owners.length;) {
    const owner = owners[first];
    let last = first;
    while (last + 1 < owners.length && owners[last + 1] === owner) last++;
    const place = placeOf.getOrInsert(owner, placeOf.size);
    for (let slot = first; slot <= last; slot++) places[slot] = place;
    if (owner !== undefined) {
      ranges.getOrInsert(owner, []).push({ first, last });
    }
    first = last + 1;
  }
  return { owners: [...placeOf.keys()], places, ranges };
}

/** The slots that none of these ranges contains. */
export function uncovered(ranges: readonly SlotRange[]): SlotRange[] {
  const gaps: SlotRange[] = [];
  let next = 0;
  for (const { first, last } of ranges.toSorted((a, b) => a.first - b.first)) {
    if (first > next) gaps.push({ first: next, last: first - 1 });
    next = Math.max(next, last + 1);
  }
  if (next < SLOT_COUNT) gaps.push({ first: next, last: SLOT_COUNT - 1 });
  return gaps;
}

/** `5` or `0-5460`. */
function rangeText({ first, last }: SlotRange): string {
  return first === last ? String(first) : `${first}-${last}`;
}

const rangeTexts = new WeakMap<readonly SlotRange[], string>();

/** Ranges with commas between them; the text of an array is made once. */
export function rangesText(ranges: readonly SlotRange[]): string {
  return rangeTexts.getOrInsertComputed(
    ranges,
    () => ranges.map(rangeText).join(),
  );
}

const COMMA = 44;
const MINUS = 45;
const ZERO = 48;

/**
 * Ranges as {@linkcode rangesText} has written them; undefined if the text is none.
 * There may be as many as slots, so nothing is made but them.
 */
export function parseRanges(text: string): readonly SlotRange[] | undefined {
  const ranges: SlotRange[] = [];
  for (let at = 0; at < text.length; at++) {
    const first = parseSlot(text, at);
    at += first.digits;
    let last = first;
    if (text.charCodeAt(at) === MINUS) {
      last = parseSlot(text, at + 1);
      at += 1 + last.digits;
    }
    const isEnd = at === text.length || text.charCodeAt(at) === COMMA;
    const isRange = first.digits > 0 && last.digits > 0 &&
      first.slot <= last.slot && last.slot < SLOT_COUNT;
    if (!isEnd || !isRange) return undefined;
    ranges.push({ first: first.slot, last: last.slot });
  }
  return ranges;
}

function parseSlot(text: string, start: number) {
  let slot = 0;
  let digits = 0;
  for (; slot < SLOT_COUNT; digits++) {
    const digit = text.charCodeAt(start + digits) - ZERO;
    if (!(digit >= 0 && digit <= 9)) break;
    slot = slot * 10 + digit;
  }
  return { slot, digits };
}

/** Slots as ranges, which are in order and do not touch. */
export function rangesOf(slots: Iterable<number>): readonly SlotRange[] {
  const sorted = [...slots].sort((one, other) => one - other);
  const ranges: { first: number; last: number }[] = [];
  for (const slot of sorted) {
    const range = ranges.at(-1);
    if (range?.last === slot - 1) range.last = slot;
    else ranges.push({ first: slot, last: slot });
  }
  return ranges;
}

/** The slots of ranges, one by one. */
export function slotsOf(ranges: readonly SlotRange[]): number[] {
  return ranges.flatMap(({ first, last }) =>
    Array.from({ length: last - first + 1 }, (_, index) => first + index)
  );
}

/** Slots as ranges with commas between them. */
export function slotsText(slots: Iterable<number>): string {
  return rangesText(rangesOf(slots));
}

/** The slots of a text of {@linkcode slotsText}; none if it is corrupt. */
export function parseSlots(text: string): number[] {
  return slotsOf(parseRanges(text) ?? []);
}
