/** Values of type stream: what values of every type have to offer (types/table.ts). */
import { free, usableSize } from "../../base/memory";
import { undoResume, undoSuspend } from "../../keyspace/undo";
import { nextTurn } from "./deliveries";
import { consumerFind, consumerNew, groupNew, groupsOf, listAt, listCount, nameLength, namePtr } from "./groups";
import {
  idCount,
  idFirst,
  idNext,
  idTakeLast,
  idUsage,
  thingMs,
  thingSeq,
} from "../../structures/id_tree";
import {
  CONSUMER_ACTIVE,
  CONSUMER_SEEN,
  GROUP_CONSUMERS,
  GROUP_DELIVERIES,
  GROUP_LAST,
  GROUP_NUMBERED,
  GROUP_READ,
  GROUP_TURN,
  GROUP_UNOWNED,
  OWNER_PAGED,
  OWNER_PENDING,
  PENDING_BYTES,
  PENDING_DELIVERIES,
  PENDING_TIME,
  STREAM_FIGURES_BYTES,
  STREAM_GROUPS,
  STREAM_LENGTH,
} from "./layout";
import { nodeListpack } from "./node";
import { nodeAddCopy } from "./nodes";
import {
  producersCopy,
  producersFreeSome,
  producersOf,
  producersUsage,
} from "./producers";
import { streamNew } from "./stream";
import { isInPages, numberOf, pagesNumber } from "./pending_pages";
import { inOrderAt, inOrderNext, pendingConsumer, pendingNew } from "./pending";

/** Listpacks that are measured; the others are taken to be as large. */
const NODES_MEASURED: u32 = 64;
/** Elements that freeing a listpack counts for. */
const NODE_ELEMENTS: u32 = 8;
const FREE_ALL: u32 = 0xffffffff;

// ------------------------------------------------------------------ measuring

function nodesUsage(stream: u32): f64 {
  const nodes = idCount(stream);
  let bytes: f64 = 0;
  let measured: u32 = 0;
  let node = idFirst(stream);
  while (node != 0 && measured < NODES_MEASURED) {
    bytes += <f64>(usableSize(node) + usableSize(nodeListpack(node)));
    measured++;
    node = idNext(stream, node);
  }
  if (measured != 0) bytes *= <f64>nodes / <f64>measured;
  return bytes + idUsage(stream);
}

function groupUsage(group: u32): f64 {
  const pending = group + OWNER_PENDING;
  const consumers = load<u32>(group, GROUP_CONSUMERS);
  let bytes = <f64>usableSize(group) + idUsage(pending) +
    idUsage(group + GROUP_DELIVERIES) + idUsage(group + GROUP_NUMBERED) +
    <f64>idCount(pending) * <f64>PENDING_BYTES;
  if (consumers != 0) bytes += <f64>usableSize(consumers);
  for (let i: u32 = 0; i < listCount(consumers); i++) {
    const consumer = listAt(consumers, i);
    bytes += <f64>usableSize(consumer) + idUsage(consumer + OWNER_PENDING);
  }
  return bytes;
}

/** Bytes of all blocks of the stream; about, if it has many nodes. */
export function streamUsage(_encoding: u32, ptr: u32): f64 {
  const groups = load<u32>(ptr, STREAM_GROUPS);
  let bytes = <f64>usableSize(ptr) + nodesUsage(ptr) +
    producersUsage(producersOf(ptr));
  if (groups != 0) bytes += <f64>usableSize(groups);
  for (let i: u32 = 0; i < listCount(groups); i++) {
    bytes += groupUsage(listAt(groups, i));
  }
  return bytes;
}

// -------------------------------------------------------------------- copying

/** The copy of a group or a consumer refers to the same records in pages. */
function copyNumber(group: u32, from: u32, to: u32): bool {
  store<u32>(to, load<u32>(from, OWNER_PAGED), OWNER_PAGED);
  return numberOf(from) == 0 || pagesNumber(group, to, numberOf(from));
}

function copyConsumers(from: u32, to: u32): bool {
  const consumers = load<u32>(from, GROUP_CONSUMERS);
  for (let i: u32 = 0; i < listCount(consumers); i++) {
    const consumer = listAt(consumers, i);
    const copy = consumerNew(
      to,
      namePtr(consumer),
      nameLength(consumer),
      load<i64>(consumer, CONSUMER_SEEN),
    );
    if (copy == 0 || !copyNumber(to, consumer, copy)) return false;
    store<i64>(copy, load<i64>(consumer, CONSUMER_ACTIVE), CONSUMER_ACTIVE);
  }
  return true;
}

/** Adds an entry that is in memory to the copy of its group, as the latest delivery. */
export function copyPending(pending: u32, to: u32): bool {
  const consumer = pendingConsumer(pending);
  return pendingNew(
    to,
    consumer == 0 ? 0 : consumerFind(to, namePtr(consumer), nameLength(consumer)),
    thingMs(pending),
    thingSeq(pending),
    load<i64>(pending, PENDING_TIME),
    load<u64>(pending, PENDING_DELIVERIES),
  ) != 0;
}

function copyGroups(from: u32, to: u32): bool {
  const groups = load<u32>(from, STREAM_GROUPS);
  for (let i: u32 = 0; i < listCount(groups); i++) {
    const group = listAt(groups, i);
    const copy = groupNew(
      to,
      namePtr(group),
      nameLength(group),
      load<u64>(group, GROUP_LAST),
      load<u64>(group, GROUP_LAST + 8),
      load<i64>(group, GROUP_READ),
    );
    if (copy == 0 || !copyNumber(copy, group, copy) || !copyConsumers(group, copy)) return false;
    store<u32>(copy, isInPages(group) ? nextTurn(group) : <u32>(nextTurn(group) != 0), GROUP_TURN);
    if (isInPages(group)) store<u32>(copy, load<u32>(group, GROUP_UNOWNED), GROUP_UNOWNED);
  }
  return true;
}

function copyNodes(from: u32, to: u32): bool {
  for (let node = idFirst(from); node != 0; node = idNext(from, node)) {
    if (nodeAddCopy(to, node) == 0) return false;
  }
  return true;
}

/** Copies the IDs, counters, groups, consumers and producers to a new stream; false when out of memory. */
export function copyAllButEntries(from: u32, to: u32): bool {
  memory.copy(to + STREAM_LENGTH, from + STREAM_LENGTH, STREAM_FIGURES_BYTES);
  return copyGroups(from, to) && producersCopy(from, to);
}

function copyAllPending(from: u32, to: u32): bool {
  for (let i: u32 = 0; i < listCount(groupsOf(from)); i++) {
    const group = listAt(groupsOf(from), i);
    if (isInPages(group)) continue;
    for (let one = inOrderAt(group, 0); one != 0; one = inOrderNext(group, one)) {
      if (!copyPending(one, listAt(groupsOf(to), i))) return false;
    }
  }
  return true;
}

/** A deep copy, the groups included; 0 when out of memory. */
export function streamCopy(encoding: u32, ptr: u32): u32 {
  const wasOpen = undoSuspend();
  let copy = streamNew();
  const isWhole = copy != 0 && copyNodes(ptr, copy) && copyAllButEntries(ptr, copy) && copyAllPending(ptr, copy);
  if (copy != 0 && !isWhole) {
    streamFreeSome(encoding, copy, FREE_ALL);
    copy = 0;
  }
  undoResume(wasOpen);
  return copy;
}

// -------------------------------------------------------------------- freeing

/** Frees a group's pending entries, consumers, and at last the group. */
function groupFreeSome(group: u32, limit: u32): u32 {
  while (limit > 0 && idTakeLast(group + GROUP_DELIVERIES) != 0) limit--;
  while (limit > 0 && idTakeLast(group + GROUP_NUMBERED) != 0) limit--;
  while (limit > 0) {
    const pending = idTakeLast(group + OWNER_PENDING);
    if (pending == 0) break;
    free(pending);
    limit--;
  }
  const consumers = load<u32>(group, GROUP_CONSUMERS);
  while (limit > 0 && listCount(consumers) != 0) {
    const consumer = listAt(consumers, listCount(consumers) - 1);
    while (limit > 0 && idTakeLast(consumer + OWNER_PENDING) != 0) limit--;
    if (limit == 0) break;
    free(consumer);
    store<u32>(consumers, listCount(consumers) - 1);
    limit--;
  }
  return limit;
}

/** Frees about `limit` elements; true while more remain. */
export function streamFreeSome(_encoding: u32, ptr: u32, limit: u32): bool {
  while (limit > 0) {
    const node = idTakeLast(ptr);
    if (node == 0) break;
    free(nodeListpack(node));
    free(node);
    limit -= min<u32>(limit, NODE_ELEMENTS);
  }
  limit = producersFreeSome(ptr, limit);
  const groups = load<u32>(ptr, STREAM_GROUPS);
  while (limit > 0 && listCount(groups) != 0) {
    const group = listAt(groups, listCount(groups) - 1);
    limit = groupFreeSome(group, limit);
    if (limit == 0) return true;
    free(load<u32>(group, GROUP_CONSUMERS));
    free(group);
    store<u32>(groups, listCount(groups) - 1);
    limit--;
  }
  if (limit == 0) return true;
  if (groups != 0) free(groups);
  free(ptr);
  return false;
}
