/**
 * The pending entries of a group. They are in memory (layout.ts), or, if a paged stream has many,
 * in pages (pending_pages.ts). An _owner_ is the group or one of its consumers.
 *
 * A pending entry is valid until the next is looked up. A search that finds none returns 0.
 * Changes return false, or 0, when out of memory.
 */
import { FEATURE_STREAM_8_8, featureNote } from "../../keyspace/features";
import { put32, put64, undoAlloc, undoFree, undoOpen, undoReserve } from "../../keyspace/undo";
import { pagedRest } from "../../paged/layout";
import {
  GROUP_CONSUMERS,
  GROUP_DELIVERIES,
  GROUP_HEAD,
  GROUP_UNOWNED,
  NAME_OFFSET,
  OWNER_PAGED,
  OWNER_PENDING,
  PENDING_BYTES,
  PENDING_CONSUMER,
  PENDING_DELIVERIES,
  PENDING_TIME,
  PENDING_TURN,
} from "./layout";
import {
  deliveryAdd,
  deliveryFirst,
  deliveryNext,
  deliveryRemove,
  GIVEN_BACK_MS,
  nextTurn,
  takeTurn,
} from "./deliveries";
import { groupsOf, listAt, listCount } from "./groups";
import {
  idAdd,
  idAfter,
  idAtOrAfter,
  idClear,
  idCount,
  idFind,
  idFirst,
  idLast,
  idNext,
  idRemove,
  idRemoved,
  thingMs,
  thingSeq,
} from "../../structures/id_tree";
import {
  deliveriesNumber,
  isInPages,
  numberOf,
  pagesAdd,
  pagesAt,
  pagesChange,
  pagesFind,
  pagesFrom,
  pagesLast,
  pagesNext,
  pagesOpen,
  pagesPlace,
  pagesRemove,
} from "./pending_pages";
import { pagingIsEager } from "../../paged/value";

/** Records that one change of an entry may write. */
const RECORDS: u32 = 64;
/** The groups of a paged stream share so many entries in memory, which every checkpoint writes. */
const IN_MEMORY_MAX: u64 = 256;
const EAGER_IN_MEMORY_MAX: u64 = 8;

// --------------------------------------------------------------------- reading

export function pendingCount(owner: u32): u32 {
  return idCount(owner + OWNER_PENDING) + load<u32>(owner, OWNER_PAGED);
}

// @ts-ignore: decorator
@inline
export function pendingFind(group: u32, ms: u64, seq: u64): u32 {
  return isInPages(group) ? pagesFind(group, ms, seq) : idFind(group + OWNER_PENDING, ms, seq);
}

/** An owner's first entry (place 0), or the one at a `pendingPlace`. Unless `isWhole`, only IDs may be read. */
export function pendingAt(group: u32, owner: u32, place: u32 = 0, isWhole: bool = true): u32 {
  if (isInPages(group)) return pagesAt(group, numberOf(owner), place, isWhole);
  return place == 0 ? idFirst(owner + OWNER_PENDING) : place;
}

/** The place of the entry that a walk has come to. It is never 0, and valid while the stream does not change. */
export function pendingPlace(group: u32, pending: u32): u32 {
  return isInPages(group) ? pagesPlace() : pending;
}

export function pendingAtOrAfter(group: u32, owner: u32, ms: u64, seq: u64): u32 {
  return isInPages(group) ? pagesFrom(group, owner, ms, seq, false) : idAtOrAfter(owner + OWNER_PENDING, ms, seq);
}

export function pendingAfter(group: u32, owner: u32, ms: u64, seq: u64): u32 {
  return isInPages(group) ? pagesFrom(group, owner, ms, seq, true) : idAfter(owner + OWNER_PENDING, ms, seq);
}

/** The next entry of a walk that changes nothing. */
export function pendingNext(group: u32, owner: u32, pending: u32): u32 {
  return isInPages(group) ? pagesNext(group) : idNext(owner + OWNER_PENDING, pending);
}

export function pendingLast(group: u32): u32 {
  return isInPages(group) ? pagesLast(group) : idLast(group + OWNER_PENDING);
}

// @ts-ignore: decorator
@inline
export function pendingConsumer(pending: u32): u32 {
  return load<u32>(pending, PENDING_CONSUMER);
}

/** Stands for the consumer of an entry that has none: its name is empty. */
export const NOBODY: u32 = <u32>memory.data(NAME_OFFSET, 16);

/** The consumer whose name is shown for a pending entry. */
export function pendingOwner(pending: u32): u32 {
  const consumer = pendingConsumer(pending);
  return consumer == 0 ? NOBODY : consumer;
}

// ------------------------------------------------ in the order of deliveries

function isOrdered(group: u32): bool {
  return nextTurn(group) != 0 || isInPages(group);
}

/** Like `pendingAt`, in the order of deliveries if the group has one, and else by ID. */
export function inOrderAt(group: u32, place: u32): u32 {
  if (isInPages(group)) return pagesAt(group, deliveriesNumber(group), place, true);
  return place == 0 && isOrdered(group) ? deliveryFirst(group) : pendingAt(group, group, place);
}

export function inOrderNext(group: u32, pending: u32): u32 {
  return isOrdered(group) ? deliveryNext(group, pending) : pendingNext(group, group, pending);
}

/** Like `pendingAt`, for the entries without a consumer, the first to be claimed first. */
export function givenBackAt(group: u32, place: u32): u32 {
  return load<u32>(group, GROUP_UNOWNED) == 0 ? 0 : givenBackFrom(group, inOrderAt(group, place));
}

/** The one after it; 0 if there is none. */
export function givenBackNext(group: u32, pending: u32): u32 {
  return givenBackFrom(group, inOrderNext(group, pending));
}

function givenBackFrom(group: u32, pending: u32): u32 {
  for (; pending != 0 && pendingConsumer(pending) != 0; pending = inOrderNext(group, pending)) {
    if (isOrdered(group) && load<i64>(pending, PENDING_TIME) != GIVEN_BACK_MS) return 0;
  }
  return pending;
}

// -------------------------------------------------------------------- changing

/** One more delivery; an entry that was given up (XNACK FATAL) stays at the most. */
export function deliveredAgain(deliveries: u64): u64 {
  return deliveries == <u64>i64.MAX_VALUE ? deliveries : deliveries + 1;
}

/** Counts entries without a consumer. */
export function countUnowned(group: u32, change: i32): bool {
  if (!undoReserve(1)) return false;
  put32(group + GROUP_UNOWNED, load<u32>(group, GROUP_UNOWNED) + change);
  featureNote(FEATURE_STREAM_8_8);
  return true;
}

/** Frees the entries that a group has in memory. */
export function pendingDiscard(group: u32): bool {
  const consumers = load<u32>(group, GROUP_CONSUMERS);
  for (let i: u32 = 0; i < listCount(consumers); i++) {
    if (!idClear(listAt(consumers, i) + OWNER_PENDING, false)) return false;
  }
  return idClear(group + GROUP_DELIVERIES, false) && idClear(group + OWNER_PENDING, true);
}

/** Moves the entries of a paged stream's group to pages. If it has none, one must be added next. */
export function pendingToPages(group: u32): bool {
  const tree = group + OWNER_PENDING;
  pagesOpen(group, group);
  for (let one = idFirst(tree); one != 0; one = idNext(tree, one)) {
    const turn: u32 = nextTurn(group) == 0 ? 0 : load<u32>(one, PENDING_TURN);
    const timeMs = load<i64>(one, PENDING_TIME);
    pagesAdd(group, pendingConsumer(one), thingMs(one), thingSeq(one), timeMs, turn, load<u64>(one, PENDING_DELIVERIES));
  }
  return pendingDiscard(group);
}

function hasTooMany(group: u32): bool {
  const paged = load<u32>(group, GROUP_HEAD);
  return paged != 0 && <u64>idCount(group + OWNER_PENDING) * listCount(groupsOf(pagedRest(paged))) >=
      (pagingIsEager() ? EAGER_IN_MEMORY_MAX : IN_MEMORY_MAX);
}

/** `pendingNew` that does not count the entry as given back, for one whose consumer may be told later. */
export function pendingAdd(group: u32, consumer: u32, ms: u64, seq: u64, timeMs: i64, deliveries: u64): u32 {
  if (hasTooMany(group) && !pendingToPages(group) || !undoReserve(RECORDS)) return 0;
  if (isInPages(group)) return pagesAdd(group, consumer, ms, seq, timeMs, takeTurn(group), deliveries);
  const pending = undoAlloc(PENDING_BYTES);
  if (pending == 0) return 0;
  store<u64>(pending, ms);
  store<u64>(pending, seq, 8);
  store<i64>(pending, timeMs, PENDING_TIME);
  store<u64>(pending, deliveries, PENDING_DELIVERIES);
  store<u64>(pending, <u64>consumer, PENDING_CONSUMER);
  if (!idAdd(group + OWNER_PENDING, pending)) {
    undoFree(pending);
    return 0;
  }
  if (consumer == 0 || idAdd(consumer + OWNER_PENDING, pending)) {
    return deliveryAdd(group, pending) ? pending : 0;
  }
  if (!undoOpen) {
    idRemove(group + OWNER_PENDING, ms, seq);
    undoFree(pending);
  }
  return 0;
}

/** An entry becomes pending that is not yet. `consumer` may be 0. */
export function pendingNew(group: u32, consumer: u32, ms: u64, seq: u64, timeMs: i64, deliveries: u64): u32 {
  const pending = pendingAdd(group, consumer, ms, seq, timeMs, deliveries);
  return pending == 0 || consumer != 0 || countUnowned(group, 1) ? pending : 0;
}

/** The entry is not pending any more. */
export function pendingRemove(group: u32, pending: u32): bool {
  const ms = thingMs(pending);
  const seq = thingSeq(pending);
  const consumer = pendingConsumer(pending);
  if (consumer == 0 && !countUnowned(group, -1)) return false;
  if (isInPages(group)) {
    pagesRemove(group);
    return true;
  }
  if (!deliveryRemove(group, pending)) return false;
  if (!idRemove(group + OWNER_PENDING, ms, seq)) return false;
  if (consumer != 0 && !idRemove(consumer + OWNER_PENDING, ms, seq)) return false;
  if (INVARIANTS && idRemoved != pending) unreachable();
  if (!undoReserve(1)) return false;
  undoFree(pending);
  return true;
}

/** `pendingDeliver` that does not count entries as given back. */
export function pendingChange(group: u32, pending: u32, consumer: u32, timeMs: i64, deliveries: u64): bool {
  if (!undoReserve(RECORDS)) return false;
  if (isInPages(group)) {
    pagesChange(group, consumer, timeMs, takeTurn(group), deliveries);
    return true;
  }
  const before = pendingConsumer(pending);
  if (before != consumer && consumer != 0 && !idAdd(consumer + OWNER_PENDING, pending)) return false;
  if (before != consumer && before != 0) {
    if (!idRemove(before + OWNER_PENDING, thingMs(pending), thingSeq(pending))) return false;
  }
  if (!deliveryRemove(group, pending) || !undoReserve(RECORDS)) return false;
  if (before != consumer) put32(pending + PENDING_CONSUMER, consumer);
  put64(pending + PENDING_TIME, <u64>timeMs);
  put64(pending + PENDING_DELIVERIES, deliveries);
  return deliveryAdd(group, pending);
}

/** The entry is pending for this consumer now, or for none (0). */
export function pendingDeliver(group: u32, pending: u32, consumer: u32, timeMs: i64, deliveries: u64): bool {
  const change = <i32>(consumer == 0) - <i32>(pendingConsumer(pending) == 0);
  return pendingChange(group, pending, consumer, timeMs, deliveries) && (change == 0 || countUnowned(group, change));
}
