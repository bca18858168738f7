/** Verifies what must hold of a stream: for tests of the invariants build. */
import { pagedCheck } from "../../paged/check";
import { pagedRest, pagedTree, treeLength } from "../../paged/layout";
import { cursorNext, cursorStart, entryMs, entrySeq } from "./cursor";
import { nextTurn } from "./deliveries";
import { listAt, listCount } from "./groups";
import { idCount, treeCheck } from "../../structures/id_tree";
import {
  GROUP_CONSUMERS,
  GROUP_DELIVERIES,
  GROUP_HEAD,
  GROUP_NUMBERED,
  GROUP_UNOWNED,
  idCompare,
  OWNER_PENDING,
  pagesOf,
  STREAM_FIRST,
  STREAM_GROUPS,
  STREAM_LAST,
} from "./layout";
import { nodeCount, nodeListpack } from "./node";
import { nodeFirst, nodeIsSealed, nodeNext } from "./nodes";
import { sealedCount, sealedEntries } from "./sealed";
import { lpBytes, lpValidate } from "../../structures/listpack";
import { lengthOf } from "./stream";
import { isInPages, numberOf, pagesLength } from "./pending_pages";
import {
  givenBackAt,
  givenBackNext,
  inOrderAt,
  inOrderNext,
  pendingAt,
  pendingConsumer,
  pendingCount,
  pendingNext,
} from "./pending";

const CHECK_NODES: u32 = 1;
const CHECK_LENGTH: u32 = 2;
const CHECK_FIRST: u32 = 3;
const CHECK_LAST: u32 = 4;
const CHECK_GROUP: u32 = 5;
const CHECK_CONSUMER: u32 = 6;
const CHECK_DELIVERIES: u32 = 7;
const CHECK_SEALED: u32 = 8;

function checkPages(stream: u32): u32 {
  const paged = pagesOf(stream);
  const isValid = pagedRest(paged) == stream && idCount(stream) <= 1 &&
    treeLength(pagedTree(paged, 1)) == sealedCount(stream);
  return isValid ? pagedCheck(paged) : CHECK_SEALED;
}

/** Listpacks are sound, and the entries counted are there, in order. */
function checkEntries(stream: u32): u32 {
  if (!treeCheck(stream)) return CHECK_NODES;
  let counted: u64 = 0;
  for (let node = nodeFirst(stream); node != 0; node = nodeNext(stream, node)) {
    const lp = nodeListpack(node);
    if (!lpValidate(lp, lpBytes(lp))) return CHECK_NODES;
    if (nodeIsSealed(node) && <i64>sealedEntries(stream, node) != nodeCount(lp)) return CHECK_SEALED;
    counted += <u64>nodeCount(lp);
  }
  if (counted != lengthOf(stream)) return CHECK_LENGTH;
  let ms: u64 = 0;
  let seq: u64 = 0;
  let found: u64 = 0;
  cursorStart(stream, 0, 0, u64.MAX_VALUE, u64.MAX_VALUE, false);
  while (cursorNext()) {
    if (found++ == 0) {
      if (idCompare(stream + STREAM_FIRST, entryMs, entrySeq) != 0) {
        return CHECK_FIRST;
      }
    } else if (entryMs < ms || entryMs == ms && entrySeq <= seq) {
      return CHECK_NODES;
    }
    ms = entryMs;
    seq = entrySeq;
  }
  if (found != counted) return CHECK_LENGTH;
  return idCompare(stream + STREAM_LAST, ms, seq) < 0 ? CHECK_LAST : 0;
}

/** The tree of deliveries, if there is one, has all that is pending. */
function checkDeliveries(group: u32): bool {
  const tree = group + GROUP_DELIVERIES;
  if (!treeCheck(tree) || idCount(tree) != (nextTurn(group) == 0 ? 0 : idCount(group + OWNER_PENDING))) return false;
  let all: u32 = 0;
  let givenBack: u32 = 0;
  for (let one = inOrderAt(group, 0); one != 0; one = inOrderNext(group, one)) all++;
  for (let one = givenBackAt(group, 0); one != 0; one = givenBackNext(group, one)) givenBack++;
  return all == pendingCount(group) && givenBack == load<u32>(group, GROUP_UNOWNED);
}

/** A group or a consumer has as many entries as it says, all in one place, and they are its own. */
function checkOwner(group: u32, owner: u32): bool {
  let count: u32 = 0;
  for (let one = pendingAt(group, owner); one != 0; one = pendingNext(group, owner, one)) {
    if (owner != group && pendingConsumer(one) != owner) return false;
    count++;
  }
  return treeCheck(owner + OWNER_PENDING) && count == pendingCount(owner) &&
    (numberOf(owner) != 0) == (isInPages(group) && count != 0);
}

/** Checks that every entry pending for a group is pending for one of its consumers, or for none. */
function checkGroup(group: u32): u32 {
  if (!checkOwner(group, group) || !treeCheck(group + GROUP_NUMBERED)) return CHECK_GROUP;
  if (!checkDeliveries(group)) return CHECK_DELIVERIES;
  let pending = load<u32>(group, GROUP_UNOWNED);
  const consumers = load<u32>(group, GROUP_CONSUMERS);
  for (let i: u32 = 0; i < listCount(consumers); i++) {
    if (!checkOwner(group, listAt(consumers, i))) return CHECK_CONSUMER;
    pending += pendingCount(listAt(consumers, i));
  }
  return pending == pendingCount(group) ? 0 : CHECK_GROUP;
}

/** 0 if all is well, else CHECK_*. */
export function streamCheck(stream: u32): u32 {
  const paged = pagesOf(stream);
  let result = paged == 0 ? 0 : checkPages(stream);
  if (result == 0) result = checkEntries(stream);
  if (result != 0) return result;
  const groups = load<u32>(stream, STREAM_GROUPS);
  let records: u32 = 0;
  for (let i: u32 = 0; i < listCount(groups); i++) {
    const group = listAt(groups, i);
    const found = load<u32>(group, GROUP_HEAD) == paged ? checkGroup(group) : CHECK_GROUP;
    if (found != 0) return found;
    if (isInPages(group)) records += 3 * pendingCount(group) - load<u32>(group, GROUP_UNOWNED);
  }
  return paged == 0 || records == pagesLength(paged) ? 0 : CHECK_GROUP;
}
