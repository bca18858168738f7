/** XINFO. */
import { nowMs } from "../../../keyspace/clock";
import {
  replyArray,
  replyBulk,
  replyDeferred,
  replyDeferredArray,
  replyInteger,
  replyMap,
  replyNull,
  replyText,
} from "../../../resp/reply";
import { cursorNext, cursorStart } from "../cursor";
import { listAt, listCount, nameLength, namePtr } from "../groups";
import { idFirst, thingMs, thingSeq } from "../../../structures/id_tree";
import {
  CONSUMER_ACTIVE,
  CONSUMER_SEEN,
  GROUP_CONSUMERS,
  GROUP_LAST,
  GROUP_READ,
  GROUP_UNOWNED,
  PENDING_DELIVERIES,
  PENDING_TIME,
  READ_UNKNOWN,
  STREAM_ADDED,
  STREAM_DELETED,
  STREAM_FIRST,
  STREAM_GROUPS,
  STREAM_LAST,
} from "../layout";
import { nodeNext, nodesCount } from "../nodes";
import { sealedCount, sealedFirstId } from "../sealed";
import {
  additionsKnown,
  keptMost,
  keptSeconds,
  PRODUCERS_ADDED,
  PRODUCERS_DUPLICATES,
  producersKnown,
  producersOf,
} from "../producers";
import {
  entriesUpTo,
  hasDeletedFrom,
  isBehindAll,
  lengthOf,
} from "../stream";
import { replyIdAt } from "./ids";
import { replyEntry, streamRangeAll, streamRangeReply } from "./reply";
import { pendingAt, pendingCount, pendingNext, pendingOwner } from "../pending";

const U64_MAX: u64 = u64.MAX_VALUE;

function replyFigure(name: string, value: i64): void {
  replyText(name);
  replyInteger(value);
}

function replyNamedId(name: string, id: u32): void {
  replyText(name);
  replyIdAt(id);
}

function replyName(named: u32): void {
  replyBulk(namePtr(named), nameLength(named));
}

// ----------------------------------------------- the radix tree Redis would have

/** Depths of the branches above the key last seen. */
const BRANCHES: u32 = <u32>memory.data(17 * 4, 16);
/** Bytes of a key: an ID, the highest byte first. */
const KEY_BYTES: u32 = 16;
/** Listpacks of a paged stream that are looked at; the others are taken to be alike. */
const SEALED_SAMPLED: u32 = 4096;

/** Bytes that two IDs have in common, the highest byte first. */
function commonBytes(aMs: u64, aSeq: u64, b: u32): u32 {
  const ms = aMs ^ load<u64>(b);
  if (ms != 0) return <u32>clz(ms) >> 3;
  return 8 + (<u32>clz(aSeq ^ load<u64>(b, 8)) >> 3);
}

/** The depth of the last of so many BRANCHES; 0 if there is none. */
function deepestOf(branches: u32): u32 {
  return branches == 0 ? 0 : load<u32>(BRANCHES + (branches - 1 << 2));
}

/** A node for the bytes between a branch (0: none above) and what is below it. */
// @ts-ignore: decorator
@inline
function chain(branchAbove: u32, depth: u32): u32 {
  return depth > branchAbove ? 1 : 0;
}

/**
 * How many nodes Redis's radix tree of these listpacks would have: one for each
 * listpack, each place where keys part, and each run of bytes in between.
 */
export function radixNodes(stream: u32): u32 {
  const sealed = sealedCount(stream);
  let node = sealed == 0 ? idFirst(stream) : sealedFirstId(stream);
  if (node == 0) return 1;
  const total = nodesCount(stream);
  const sampled = sealed > SEALED_SAMPLED ? SEALED_SAMPLED : total;
  let nodes: u32 = 0;
  let branches: u32 = 0;
  for (let seen: u32 = 1; node != 0; seen++) {
    const ms = thingMs(node);
    const seq = thingSeq(node);
    const following = seen == sampled ? 0 : nodeNext(stream, node);
    // `above` is behind the byte by which the deepest branch tells keys apart.
    const common: u32 = following == 0
      ? 0
      : commonBytes(ms, seq, following) + 1;
    nodes += 1 + chain(max<u32>(deepestOf(branches), common), KEY_BYTES);
    while (branches > 0) {
      const depth = deepestOf(branches);
      if (depth <= common) break;
      branches--;
      nodes += 1 + chain(max<u32>(deepestOf(branches), common), depth - 1);
    }
    if (common != 0 && deepestOf(branches) != common) {
      store<u32>(BRANCHES + (branches << 2), common);
      branches++;
    }
    node = following;
  }
  return <u32>(<u64>nodes * total / sampled);
}

// ---------------------------------------------------------------- XINFO STREAM

function replyHead(stream: u32): void {
  replyFigure("length", <i64>lengthOf(stream));
  replyFigure("radix-tree-keys", <i64>nodesCount(stream));
  replyFigure("radix-tree-nodes", <i64>radixNodes(stream));
  replyNamedId("last-generated-id", stream + STREAM_LAST);
  replyNamedId("max-deleted-entry-id", stream + STREAM_DELETED);
  replyFigure("entries-added", load<i64>(stream, STREAM_ADDED));
  replyNamedId("recorded-first-entry-id", stream + STREAM_FIRST);
  replyProducers(stream);
}

/** Figures of producers whose additions are not repeated. */
function replyProducers(stream: u32): void {
  const producers = producersOf(stream);
  const has = producers != 0;
  replyFigure("idmp-duration", <i64>keptSeconds(stream));
  replyFigure("idmp-maxsize", <i64>keptMost(stream));
  replyFigure("pids-tracked", has ? <i64>producersKnown(producers, nowMs) : 0);
  replyFigure("iids-tracked", has ? <i64>additionsKnown(producers, nowMs) : 0);
  replyFigure("iids-added", has ? load<i64>(producers, PRODUCERS_ADDED) : 0);
  replyFigure("iids-duplicates", has ? load<i64>(producers, PRODUCERS_DUPLICATES) : 0);
}

function replyEdge(stream: u32, isLast: bool): void {
  cursorStart(stream, 0, 0, U64_MAX, U64_MAX, isLast);
  if (cursorNext()) replyEntry();
  else replyNull();
}

/** XINFO STREAM */
export function streamInfo(stream: u32): void {
  replyMap(16);
  replyHead(stream);
  replyFigure("groups", <i64>listCount(load<u32>(stream, STREAM_GROUPS)));
  replyText("first-entry");
  replyEdge(stream, false);
  replyText("last-entry");
  replyEdge(stream, true);
}

/** XINFO STREAM FULL; at most `count` (0: all) of each kind. */
export function streamInfoFull(stream: u32, count: f64): void {
  replyMap(15);
  replyHead(stream);
  replyText("entries");
  streamRangeAll();
  streamRangeReply(stream, count, false);
  replyText("groups");
  const groups = load<u32>(stream, STREAM_GROUPS);
  replyArray(listCount(groups));
  for (let i: u32 = 0; i < listCount(groups); i++) {
    replyGroupFull(stream, listAt(groups, i), count);
  }
}

function replyGroupFull(stream: u32, group: u32, count: f64): void {
  replyMap(8);
  replyText("name");
  replyName(group);
  replyNamedId("last-delivered-id", group + GROUP_LAST);
  replyProgress(stream, group);
  replyFigure("pel-count", <i64>pendingCount(group));
  replyFigure("nacked-count", <i64>load<u32>(group, GROUP_UNOWNED));
  replyText("pending");
  replyPending(group, group, count);
  replyText("consumers");
  const consumers = load<u32>(group, GROUP_CONSUMERS);
  replyArray(listCount(consumers));
  for (let i: u32 = 0; i < listCount(consumers); i++) {
    const consumer = listAt(consumers, i);
    replyMap(5);
    replyText("name");
    replyName(consumer);
    replyFigure("seen-time", load<i64>(consumer, CONSUMER_SEEN));
    replyFigure("active-time", load<i64>(consumer, CONSUMER_ACTIVE));
    replyFigure("pel-count", <i64>pendingCount(consumer));
    replyText("pending");
    replyPending(group, consumer, count);
  }
}

/** Replies the pending entries of a consumer, or those of the group with their consumers. */
function replyPending(group: u32, owner: u32, count: f64): void {
  const withConsumer = owner == group;
  const header = replyDeferred();
  let found: u32 = 0;
  let pending = pendingAt(group, owner);
  while (pending != 0 && (count == 0 || <f64>found < count)) {
    replyArray(withConsumer ? 4 : 3);
    replyIdAt(pending);
    if (withConsumer) replyName(pendingOwner(pending));
    replyInteger(load<i64>(pending, PENDING_TIME));
    replyInteger(load<i64>(pending, PENDING_DELIVERIES));
    found++;
    pending = pendingNext(group, owner, pending);
  }
  replyDeferredArray(header, found);
}

/** How far a group has read, and how much there is that it has not. */
function replyProgress(stream: u32, group: u32): void {
  const read = load<i64>(group, GROUP_READ);
  replyText("entries-read");
  if (read == READ_UNKNOWN) replyNull();
  else replyInteger(read);
  replyText("lag");
  const added = load<i64>(stream, STREAM_ADDED);
  const length = <i64>lengthOf(stream);
  if (added == 0 || length == 0) return replyInteger(0);
  const ms = load<u64>(group, GROUP_LAST);
  const seq = load<u64>(group, GROUP_LAST + 8);
  if (isBehindAll(stream, ms, seq)) return replyInteger(length);
  if (read != READ_UNKNOWN && !hasDeletedFrom(stream, ms, seq)) {
    return replyInteger(added - read);
  }
  const upTo = entriesUpTo(stream, ms, seq);
  if (upTo == READ_UNKNOWN) replyNull();
  else replyInteger(added - upTo);
}

/** XINFO GROUPS */
export function streamInfoGroups(stream: u32): void {
  const groups = load<u32>(stream, STREAM_GROUPS);
  replyArray(listCount(groups));
  for (let i: u32 = 0; i < listCount(groups); i++) {
    const group = listAt(groups, i);
    replyMap(6);
    replyText("name");
    replyName(group);
    replyFigure("consumers", <i64>listCount(load<u32>(group, GROUP_CONSUMERS)));
    replyFigure("pending", <i64>pendingCount(group));
    replyNamedId("last-delivered-id", group + GROUP_LAST);
    replyProgress(stream, group);
  }
}

/** XINFO CONSUMERS */
export function streamInfoConsumers(group: u32): void {
  const consumers = load<u32>(group, GROUP_CONSUMERS);
  replyArray(listCount(consumers));
  for (let i: u32 = 0; i < listCount(consumers); i++) {
    const consumer = listAt(consumers, i);
    const idleMs = nowMs - load<i64>(consumer, CONSUMER_SEEN);
    const activeMs = load<i64>(consumer, CONSUMER_ACTIVE);
    replyMap(4);
    replyText("name");
    replyName(consumer);
    replyFigure("pending", <i64>pendingCount(consumer));
    replyFigure("idle", max<i64>(idleMs, 0));
    replyFigure("inactive", activeMs == -1 ? -1 : nowMs - activeMs);
  }
}
