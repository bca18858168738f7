/** XCLAIM, XAUTOCLAIM and XPENDING. Times are those of the turn. */
import {
  BUFFER_BYTES,
  bufferData,
  bufferLength,
  bufferReserve,
  bufferReset,
  bufferTake,
} from "../../../base/buffer";
import { isReplaying, nowMs } from "../../../keyspace/clock";
import { dirtyAdd } from "../../../keyspace/touched";
import { undoOpen, undoReserve } from "../../../keyspace/undo";
import { argLength, argPtr } from "../../../resp/frame";
import {
  outputFlags,
  outputLength,
  outputSelected,
  outputStart,
} from "../../../resp/output";
import {
  replyArray,
  replyBulk,
  replyBulkI64,
  replyDeferred,
  replyDeferredArray,
  replyInteger,
  replyNull,
  replyNullArray,
} from "../../../resp/reply";
import { cursorFind } from "../cursor";
import { listAt, listCount, nameLength, namePtr } from "../groups";
import { thingMs, thingSeq } from "../../../structures/id_tree";
import { GROUP_CONSUMERS, GROUP_LAST, idCompare, idIsZero, PENDING_DELIVERIES, PENDING_TIME } from "../layout";
import { setId } from "../stream";
import {
  consumerActive,
  consumerActiveAt,
  consumerAttempt,
  consumerIsNew,
} from "./groups";
import { effectAck, effectActive, effectClaim, effectConsumer, effectGroupId, effectsAbout } from "./effects";
import { END, ID, idParse, idSet, replyId, replyIdAt, START } from "./ids";
import { replyEntry } from "./reply";
import {
  deliveredAgain,
  pendingAfter,
  pendingAt,
  pendingAtOrAfter,
  pendingConsumer,
  pendingCount,
  pendingDeliver,
  pendingFind,
  pendingLast,
  pendingNew,
  pendingNext,
  pendingOwner,
  pendingRemove,
} from "../pending";
import { deliveryFirst } from "../deliveries";
import { isInPages } from "../pending_pages";

const KEY_ARGUMENT: u32 = 1;
const GROUP_ARGUMENT: u32 = 2;
const CONSUMER_ARGUMENT: u32 = 3;
const FIRST_ID_ARGUMENT: u32 = 5;

/** An entry that XCLAIM creates counts as delivered once before. */
const FORCED_DELIVERIES: u64 = 1;
/** Entries XAUTOCLAIM looks at for each it may claim. */
const ATTEMPTS: f64 = 10;

/** The consumer that claims. */
let claimant: u32 = 0;
let retryCount: i64 = -1;
let deliveryMs: i64 = 0;
let isJustId: bool = false;

/** Whether the last claim has made its consumer. */
export function streamClaimantIsNew(): bool {
  return consumerIsNew;
}

/** When the claimant acts: now; in a log that is replayed, when it did. */
function claimMs(): i64 {
  return isReplaying() ? deliveryMs : nowMs;
}

/** Finds or makes the consumer that claims, also if there will be nothing to claim. */
function findClaimant(group: u32): bool {
  claimant = consumerAttempt(group, CONSUMER_ARGUMENT, claimMs());
  return claimant != 0;
}

/** After a claim: a log knows of a new consumer only by what it has claimed. */
function noteClaimed(hasClaimed: bool): void {
  if (hasClaimed) {
    consumerActive(claimant, claimMs());
    if (deliveryMs != claimMs()) effectActive(claimant);
  } else if (consumerIsNew) effectConsumer(claimant);
}

/**
 * The entry the cursor is at, pending or not (0), becomes the claimant's, and is
 * replied. Returns what is pending now, 0 when out of memory.
 */
function claim(group: u32, pending: u32): u32 {
  const before = pending == 0
    ? FORCED_DELIVERIES
    : load<u64>(pending, PENDING_DELIVERIES);
  const deliveries = retryCount >= 0
    ? <u64>retryCount
    : isJustId
    ? before
    : deliveredAgain(before);
  const ms = load<u64>(ID);
  const seq = load<u64>(ID, 8);
  if (pending == 0) {
    pending = pendingNew(group, claimant, ms, seq, deliveryMs, deliveries);
    if (pending == 0) return 0;
  } else if (!pendingDeliver(group, pending, claimant, deliveryMs, deliveries)) {
    return 0;
  }
  if (isJustId) replyId(ms, seq);
  else replyEntry();
  return pending;
}

/** The entry is not in the stream any more, and so is not pending either. */
function forget(group: u32, pending: u32, idArgument: u32): bool {
  if (pendingConsumer(pending) == 0) effectAck(pending);
  else effectClaim(group, pending, idArgument);
  dirtyAdd(1);
  return pendingRemove(group, pending);
}

function isIdle(pending: u32, minIdleMs: i64): bool {
  // An entry that was given back may be claimed at once.
  return minIdleMs == 0 || pendingConsumer(pending) == 0 ||
    nowMs - load<i64>(pending, PENDING_TIME) >= minIdleMs;
}

/**
 * XCLAIM of the IDs in arguments 5 to `lastArgument`: replies what was claimed.
 * The ID register holds LASTID (0-0: none). False when out of memory.
 */
export function streamClaim(
  db: u32,
  stream: u32,
  group: u32,
  lastArgument: u32,
  minIdleMs: i64,
  timeMs: i64,
  retries: i64,
  force: bool,
  justId: bool,
): bool {
  deliveryMs = timeMs;
  effectsAbout(db, KEY_ARGUMENT, GROUP_ARGUMENT);
  if (!findClaimant(group)) return false;
  retryCount = retries;
  isJustId = justId;
  let isMoved = idCompare(group + GROUP_LAST, load<u64>(ID), load<u64>(ID, 8)) < 0;
  if (isMoved) {
    if (!undoReserve(2)) return false;
    setId(group + GROUP_LAST, load<u64>(ID), load<u64>(ID, 8));
  }
  const header = replyDeferred();
  let claimed: u32 = 0;
  let isDone = true;
  for (let i = FIRST_ID_ARGUMENT; i <= lastArgument; i++) {
    idParse(ID, argPtr(i), argLength(i));
    let pending = pendingFind(group, load<u64>(ID), load<u64>(ID, 8));
    const isGone = !cursorFind(stream, load<u64>(ID), load<u64>(ID, 8));
    // A rewritten log tells so what is pending although it is gone.
    const isTold = pending == 0 && force && justId && isReplaying();
    if (isGone && !isTold) {
      if (pending == 0) continue;
      // XACK, which goes out for an entry of nobody's, does not move the group.
      if (pendingConsumer(pending) != 0) isMoved = false;
      if (!forget(group, pending, i)) return false;
      continue;
    }
    if (pending == 0 && !force) continue;
    if (pending != 0 && !isIdle(pending, minIdleMs)) continue;
    pending = claim(group, pending);
    if (pending == 0) {
      // The changes so far, such as a new consumer, are still propagated.
      isDone = !undoOpen && claimed != 0;
      break;
    }
    claimed++;
    effectClaim(group, pending, i);
    isMoved = false;
    dirtyAdd(1);
  }
  if (isMoved) {
    effectGroupId(group);
    dirtyAdd(1);
  }
  noteClaimed(claimed != 0);
  if (isReplaying() && idIsZero(ID)) {
    // See effectActive.
    consumerActiveAt(claimant, deliveryMs);
    effectActive(claimant);
  }
  replyDeferredArray(header, claimed);
  return isDone;
}

// ----------------------------------------------------------------- XAUTOCLAIM

/** IDs that were pending and are not in the stream any more, 16 bytes each. */
const deletedIds: u32 = <u32>memory.data(BUFFER_BYTES, 8);

function noteDeleted(ms: u64, seq: u64): bool {
  if (!bufferReserve(deletedIds, 16)) return false;
  idSet(bufferTake(deletedIds, 16), ms, seq);
  return true;
}

const ROTATED: u32 = <u32>memory.data(64, 16);

/** Moves the last `bytes` bytes of the output to where it was `from` bytes long. */
function moveToFront(output: u32, from: u32, bytes: u32): void {
  if (output == 0 || outputFlags(output) != 0) return;
  const start = outputStart(output) + from;
  const rest = outputLength(output) - from - bytes;
  memory.copy(ROTATED, start + rest, bytes);
  memory.copy(start + bytes, start, rest);
  memory.copy(start, ROTATED, bytes);
}

/**
 * XAUTOCLAIM from START on: replies where to go on, what was claimed, and what
 * was found to be deleted. False when out of memory.
 */
export function streamAutoClaim(
  db: u32,
  stream: u32,
  group: u32,
  minIdleMs: i64,
  count: f64,
  justId: bool,
): bool {
  deliveryMs = nowMs;
  effectsAbout(db, KEY_ARGUMENT, GROUP_ARGUMENT);
  if (!findClaimant(group)) return false;
  retryCount = -1;
  isJustId = justId;
  bufferReset(deletedIds);
  replyArray(3);
  const output = outputSelected();
  const from: u32 = output == 0 ? 0 : outputLength(output);
  const header = replyDeferred();
  let attempts = count * ATTEMPTS;
  let claimed: u32 = 0;
  let pending = pendingAtOrAfter(group, group, load<u64>(START), load<u64>(START, 8));
  while (pending != 0 && attempts > 0 && count > 0) {
    attempts--;
    const ms = thingMs(pending);
    const seq = thingSeq(pending);
    if (!cursorFind(stream, ms, seq)) {
      if (!noteDeleted(ms, seq)) break;
      if (!forget(group, pending, 0)) return false;
      count--;
    } else if (isIdle(pending, minIdleMs)) {
      idSet(ID, ms, seq);
      if (claim(group, pending) == 0) {
        if (!undoOpen && claimed != 0) break;
        noteClaimed(claimed != 0);
        return false;
      }
      claimed++;
      count--;
      effectClaim(group, pending, 0);
      dirtyAdd(1);
    }
    pending = pendingAfter(group, group, ms, seq);
  }
  noteClaimed(claimed != 0);
  replyDeferredArray(header, claimed);
  replyDeleted();
  const before: u32 = output == 0 ? 0 : outputLength(output);
  if (pending == 0) replyId(0, 0);
  else replyIdAt(pending);
  if (output != 0) moveToFront(output, from, outputLength(output) - before);
  return true;
}

function replyDeleted(): void {
  const bytes: u32 = bufferLength(deletedIds);
  replyArray(bytes >> 4);
  for (let i: u32 = 0; i < bytes; i += 16) {
    replyIdAt(bufferData(deletedIds) + i);
  }
}

// ------------------------------------------------------------------- XPENDING

/** XPENDING without a range: how many, the bounds, and how many a consumer. */
export function streamPendingSummary(group: u32): void {
  replyArray(4);
  replyInteger(<i64>pendingCount(group));
  if (pendingCount(group) == 0) {
    replyNull();
    replyNull();
    replyNullArray();
    return;
  }
  replyIdAt(pendingAt(group, group));
  replyIdAt(pendingLast(group));
  const header = replyDeferred();
  const consumers = load<u32>(group, GROUP_CONSUMERS);
  let busy: u32 = 0;
  for (let i: u32 = 0; i < listCount(consumers); i++) {
    const consumer = listAt(consumers, i);
    const pending = pendingCount(consumer);
    if (pending == 0) continue;
    replyArray(2);
    replyBulk(namePtr(consumer), nameLength(consumer));
    replyBulkI64(<i64>pending);
    busy++;
  }
  replyDeferredArray(header, busy);
}

/** XPENDING from START to END, of one consumer unless that is 0. */
export function streamPendingRange(
  group: u32,
  consumer: u32,
  count: f64,
  minIdleMs: i64,
): void {
  const whose = consumer == 0 ? group : consumer;
  const header = replyDeferred();
  let found: u32 = 0;
  // Those who poll for stuck entries would read all pages to find none.
  const hasNone = minIdleMs != 0 && isInPages(group) && !isIdle(deliveryFirst(group), minIdleMs);
  let pending: u32 = hasNone ? 0 : pendingAtOrAfter(group, whose, load<u64>(START), load<u64>(START, 8));
  while (pending != 0 && <f64>found < count) {
    if (idCompare(END, thingMs(pending), thingSeq(pending)) < 0) break;
    const idleMs = nowMs - load<i64>(pending, PENDING_TIME);
    if (isIdle(pending, minIdleMs)) {
      found++;
      const owner = pendingOwner(pending);
      replyArray(4);
      replyIdAt(pending);
      replyBulk(namePtr(owner), nameLength(owner));
      replyInteger(pendingConsumer(pending) == 0 ? -1 : max<i64>(idleMs, 0));
      replyInteger(load<i64>(pending, PENDING_DELIVERIES));
    }
    pending = pendingNext(group, whose, pending);
  }
  replyDeferredArray(header, found);
}
