/** XGROUP, XREADGROUP and XACK. Times are those of the turn. */
import { isReplaying, nowMs } from "../../../keyspace/clock";
import { dirtyAdd } from "../../../keyspace/touched";
import { put64, undoOpen, undoReserve } from "../../../keyspace/undo";
import { argLength, argPtr } from "../../../resp/frame";
import { outputWritten } from "../../../resp/output";
import {
  replyArray,
  replyDeferred,
  replyDeferredArray,
  replyNullArray,
} from "../../../resp/reply";
import {
  cursorFind,
  cursorNext,
  cursorStart,
  entryMs,
  entrySeq,
} from "../cursor";
import { deliveredAfter, deliveriesKeep, deliveryFirst, deliveryNext, nextTurn } from "../deliveries";
import { consumerFind, consumerNew, consumerSeen, groupAdvance, groupFind, groupNew } from "../groups";
import { thingMs, thingSeq } from "../../../structures/id_tree";
import {
  CONSUMER_ACTIVE,
  CONSUMER_SEEN,
  GROUP_LAST,
  GROUP_READ,
  idCompare,
  PENDING_BYTES,
  PENDING_DELIVERIES,
  PENDING_TIME,
  PENDING_TURN,
  READ_UNKNOWN,
  STREAM_ADDED,
  STREAM_FIRST,
} from "../layout";
import { entriesUpTo, hasDeletedFrom } from "../stream";
import { budgetSpend } from "./budget";
import { effectActive, effectClaim, effectConsumer, effectGroupId, effectsAbout } from "./effects";
import { ID, idParse, idSet, replyId, START } from "./ids";
import { hasAfter, mayRead, replyDelivered, replyEntry } from "./reply";
import {
  deliveredAgain,
  pendingAfter,
  pendingAtOrAfter,
  pendingCount,
  pendingDeliver,
  pendingFind,
  pendingNew,
  pendingRemove,
} from "../pending";
import { consumerRemove, groupRemove } from "../removal";

// --------------------------------------------------------------------- XGROUP

/** The group named by an argument, 0 if there is none. */
export function streamGroupFind(stream: u32, nameArgument: u32): u32 {
  return groupFind(stream, argPtr(nameArgument), argLength(nameArgument));
}

/**
 * A new group of the name in an argument, which is not in use, that has read up
 * to the ID register. 0 when out of memory.
 */
export function streamGroupCreate(
  stream: u32,
  nameArgument: u32,
  entriesRead: i64,
): u32 {
  const group = groupNew(
    stream,
    argPtr(nameArgument),
    argLength(nameArgument),
    load<u64>(ID),
    load<u64>(ID, 8),
    entriesRead,
  );
  if (group != 0) dirtyAdd(1);
  return group;
}

/** No more entries can have been read than there ever were. */
export function streamReadAtMost(stream: u32, entriesRead: i64): i64 {
  return min<i64>(entriesRead, load<i64>(stream, STREAM_ADDED));
}

/** The group has read up to the ID register; false when out of memory. */
export function streamGroupSetId(group: u32, entriesRead: i64): bool {
  if (!groupAdvance(group, load<u64>(ID), load<u64>(ID, 8), entriesRead)) {
    return false;
  }
  dirtyAdd(1);
  return true;
}

/** Removes a group with all it holds; false when out of memory. */
export function streamGroupRemove(stream: u32, group: u32): bool {
  if (!groupRemove(stream, group)) return false;
  dirtyAdd(1);
  return true;
}

/** The consumer named by an argument, 0 if there is none. */
export function streamConsumerFind(group: u32, nameArgument: u32): u32 {
  return consumerFind(group, argPtr(nameArgument), argLength(nameArgument));
}

/** A new consumer, whose name is not in use; 0 when out of memory. */
export function streamConsumerCreate(group: u32, nameArgument: u32): u32 {
  return createConsumer(group, nameArgument, nowMs);
}

function createConsumer(group: u32, nameArgument: u32, atMs: i64): u32 {
  const consumer = consumerNew(
    group,
    argPtr(nameArgument),
    argLength(nameArgument),
    atMs,
  );
  if (consumer != 0) dirtyAdd(1);
  return consumer;
}

/** Removes a consumer; how many entries were pending for it, -1 when out of memory. */
export function streamConsumerRemove(group: u32, consumer: u32): f64 {
  const pending = <f64>pendingCount(consumer);
  if (!consumerRemove(group, consumer)) return -1;
  dirtyAdd(1);
  return pending;
}

// ----------------------------------------------------------------- XREADGROUP

/** Whether the group has not read up to the last entry. */
export function streamGroupHasNew(stream: u32, group: u32): bool {
  return hasAfter(stream, group + GROUP_LAST);
}

/** The consumer named by an argument, made if there is none; `consumerIsNew` tells. */
export let consumerIsNew: bool = false;

export function streamConsumerIsNew(): bool {
  return consumerIsNew;
}

/** Later than what is there, where a log tells of deliveries in any order. */
function laterOf(timeAt: u32, atMs: i64): i64 {
  return isReplaying() ? max<i64>(load<i64>(timeAt), atMs) : atMs;
}

/** A consumer that tries to read, or to claim, at `atMs`; 0 when out of memory. */
export function consumerAttempt(
  group: u32,
  nameArgument: u32,
  atMs: i64,
): u32 {
  const consumer = streamConsumerFind(group, nameArgument);
  consumerIsNew = consumer == 0;
  if (consumerIsNew) return createConsumer(group, nameArgument, atMs);
  const seenMs = laterOf(consumer + CONSUMER_SEEN, atMs);
  return consumerSeen(consumer, seenMs) ? consumer : 0;
}

/**
 * XREADGROUP that finds nothing new: the consumer has been seen, and exists from
 * now on. False when out of memory.
 */
export function streamGroupVisit(
  db: u32,
  group: u32,
  keyArg: u32,
  groupArg: u32,
): bool {
  effectsAbout(db, keyArg, groupArg);
  const consumer = consumerAttempt(group, groupArg + 1, nowMs);
  if (consumer == 0) return false;
  if (consumerIsNew) effectConsumer(consumer);
  return true;
}

/**
 * Does what a blocked XREADGROUP would if that is only to note that its consumer has been seen;
 * false if it has more to do. `names` holds the group's name, and then the consumer's.
 */
export function streamGroupGoOnWaiting(stream: u32, names: u32, groupLength: u32, consumerLength: u32): bool {
  const group = groupFind(stream, names, groupLength);
  if (group == 0 || streamGroupHasNew(stream, group)) return false;
  const consumer = consumerFind(group, names + groupLength, consumerLength);
  return consumer != 0 && consumerSeen(consumer, nowMs);
}

/** The consumer was given something at `atMs`. */
export function consumerActive(consumer: u32, atMs: i64): void {
  consumerActiveAt(consumer, laterOf(consumer + CONSUMER_ACTIVE, atMs));
}

/** The consumer was given something at `atMs`, and nothing since. */
export function consumerActiveAt(consumer: u32, atMs: i64): void {
  if (undoReserve(1)) put64(consumer + CONSUMER_ACTIVE, <u64>atMs);
}

/** Entries read by the group once it has read the entry the cursor is at. */
function entriesReadWith(stream: u32, group: u32): i64 {
  const read = load<i64>(group, GROUP_READ);
  const ms = load<u64>(group, GROUP_LAST);
  const seq = load<u64>(group, GROUP_LAST + 8);
  const isNext = idCompare(stream + STREAM_FIRST, ms, seq) <= 0 &&
    !hasDeletedFrom(stream, ms, seq);
  if (read != READ_UNKNOWN && isNext) return read + 1;
  if (load<u64>(stream, STREAM_ADDED) == 0) return read;
  return entriesUpTo(stream, entryMs, entrySeq);
}

/** The entry the cursor is at becomes pending; 0 when out of memory. */
function deliver(group: u32, consumer: u32): u32 {
  const pending = pendingFind(group, entryMs, entrySeq);
  if (pending == 0) {
    return pendingNew(group, consumer, entryMs, entrySeq, nowMs, 1);
  }
  return pendingDeliver(group, pending, consumer, nowMs, 1) ? pending : 0;
}

/**
 * Replies entries that the group has not read, behind `entries` others: how many
 * there are then, -1 when out of memory.
 */
function readNew(
  stream: u32,
  group: u32,
  consumer: u32,
  count: f64,
  noAck: bool,
  isClaiming: bool,
  entries: i32,
): i32 {
  let isMoved = false;
  idSet(START, load<u64>(group, GROUP_LAST), load<u64>(group, GROUP_LAST + 8));
  cursorStart(
    stream,
    load<u64>(START),
    load<u64>(START, 8),
    u64.MAX_VALUE,
    u64.MAX_VALUE,
    false,
  );
  while (mayRead(entries, count)) {
    if (!cursorNext()) break;
    if (idCompare(START, entryMs, entrySeq) == 0) continue;
    const pending: u32 = noAck ? 0 : deliver(group, consumer);
    const isFailed = !noAck && pending == 0;
    const read = entriesReadWith(stream, group);
    if (isFailed || !groupAdvance(group, entryMs, entrySeq, read)) {
      // Fewer entries than asked for are a good reply; none is not.
      if (undoOpen || entries == 0) return -1;
      break;
    }
    isMoved = true;
    const start = outputWritten();
    if (isClaiming) replyDelivered(0, 0);
    else replyEntry();
    budgetSpend(start);
    if (!noAck) effectClaim(group, pending, 0);
    entries++;
  }
  // XCLAIM moves the group, but does not count what it has read.
  if (isMoved) effectGroupId(group);
  return entries;
}

/** Replies what is pending for the consumer behind the ID register. */
function readHistory(
  stream: u32,
  group: u32,
  consumer: u32,
  count: f64,
): bool {
  const header = replyDeferred();
  let entries: u32 = 0;
  let pending = pendingAtOrAfter(group, consumer, load<u64>(START), load<u64>(START, 8));
  while (pending != 0 && mayRead(entries, count)) {
    const ms = thingMs(pending);
    const seq = thingSeq(pending);
    const start = outputWritten();
    if (cursorFind(stream, ms, seq)) {
      const deliveries = deliveredAgain(load<u64>(pending, PENDING_DELIVERIES));
      replyEntry();
      if (!pendingDeliver(group, pending, consumer, nowMs, deliveries)) {
        return false;
      }
      effectClaim(group, pending, 0);
    } else {
      // The entry has been deleted since: its ID is all there is.
      replyArray(2);
      replyId(ms, seq);
      replyNullArray();
    }
    budgetSpend(start);
    entries++;
    pending = pendingAfter(group, consumer, ms, seq);
  }
  // Entries that it had already were not given to it now, as XCLAIM has it.
  if (entries != 0 && load<i64>(consumer, CONSUMER_ACTIVE) != nowMs) effectActive(consumer);
  replyDeferredArray(header, entries);
  return true;
}

/**
 * XREADGROUP of one stream: replies an array of entries. With `history`, those
 * pending for the consumer from START on; else those that the group has not
 * read, and before them, unless `minIdleMs` is negative, what has been pending for
 * anybody for so long. All within the budget. False when out of memory.
 */
export function streamGroupRead(
  db: u32,
  stream: u32,
  group: u32,
  keyArg: u32,
  groupArg: u32,
  consumerArg: u32,
  count: f64,
  noAck: bool,
  history: bool,
  minIdleMs: i64,
): bool {
  effectsAbout(db, keyArg, groupArg);
  const consumer = consumerAttempt(group, consumerArg, nowMs);
  if (consumer == 0) return false;
  // Where entries become pending, XCLAIM makes the consumer.
  if (consumerIsNew && (noAck || history)) effectConsumer(consumer);
  if (history) return readHistory(stream, group, consumer, count);
  dirtyAdd(1);
  const isClaiming = minIdleMs >= 0;
  const header = replyDeferred();
  const claimed = isClaiming
    ? readIdle(stream, group, consumer, count, minIdleMs)
    : 0;
  const entries = claimed < 0 ? claimed : readNew(stream, group, consumer, count, noAck, isClaiming, claimed);
  if (entries < 0) return false;
  // Of entries that do not become pending none is the consumer's.
  if (claimed != 0 || !noAck && entries != 0) consumerActive(consumer, nowMs);
  replyDeferredArray(header, entries);
  return true;
}

/** A copy of the last entry, from before `readIdle` has delivered it again. */
const PASSED: u32 = <u32>memory.data(PENDING_BYTES, 8);

/**
 * Replies entries that have been pending for so long, the longest first, which are
 * the consumer's from now on: how many, -1 when out of memory.
 */
function readIdle(
  stream: u32,
  group: u32,
  consumer: u32,
  count: f64,
  minIdleMs: i64,
): i32 {
  if (!deliveriesKeep(group)) return -1;
  let entries: i32 = 0;
  const turn = nextTurn(group);
  let pending = deliveryFirst(group);
  while (pending != 0 && mayRead(entries, count)) {
    const idleMs = nowMs - load<i64>(pending, PENDING_TIME);
    // Entries delivered here come again at the end.
    if (idleMs < minIdleMs || idleMs == 0 && load<u32>(pending, PENDING_TURN) >= turn) break;
    memory.copy(PASSED, pending, PENDING_BYTES);
    if (cursorFind(stream, thingMs(pending), thingSeq(pending))) {
      const before = load<u64>(pending, PENDING_DELIVERIES);
      const deliveries = deliveredAgain(before);
      if (!pendingDeliver(group, pending, consumer, nowMs, deliveries)) {
        if (undoOpen || entries == 0) return -1;
        break;
      }
      const start = outputWritten();
      replyDelivered(idleMs, before);
      budgetSpend(start);
      effectClaim(group, pending, 0);
      entries++;
    }
    pending = deliveredAfter(group, PASSED);
  }
  return entries;
}

/** Results of `streamGroupIdleIn` that are no time. */
const IDLE_NEVER: f64 = -1;
export const IDLE_OUT_OF_MEMORY: f64 = -2;

/**
 * Milliseconds until an entry of the stream will have been pending for so long, as
 * things are; or IDLE_*.
 */
export function streamGroupIdleIn(
  stream: u32,
  group: u32,
  minIdleMs: i64,
): f64 {
  if (!deliveriesKeep(group)) return IDLE_OUT_OF_MEMORY;
  let pending = deliveryFirst(group);
  while (pending != 0) {
    if (cursorFind(stream, thingMs(pending), thingSeq(pending))) {
      const idleMs = nowMs - load<i64>(pending, PENDING_TIME);
      return <f64>max<i64>(minIdleMs - idleMs, 0);
    }
    pending = deliveryNext(group, pending);
  }
  return IDLE_NEVER;
}

// ----------------------------------------------------------------------- XACK

/** XACK: how many of the IDs from argument 3 on were pending, -1 when out of memory. */
export function streamAck(group: u32, argc: u32): f64 {
  let acknowledged: f64 = 0;
  for (let i: u32 = 3; i < argc; i++) {
    idParse(ID, argPtr(i), argLength(i));
    const pending = pendingFind(group, load<u64>(ID), load<u64>(ID, 8));
    if (pending == 0) continue;
    if (!pendingRemove(group, pending)) return -1;
    acknowledged++;
    dirtyAdd(1);
  }
  return acknowledged;
}
