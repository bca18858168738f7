/**
 * The groups whose pending entries are in pages, as the rest of a head has them (paged.ts).
 *
 *   count, and for each group: name, ID last delivered, entries read, next turn, entries given back,
 *                              number, entries, count of consumers
 *   for each of its consumers: name, i64 last attempt, i64 last success, number, entries
 */
import { FEATURE_STREAM_8_8, featureNote } from "../../keyspace/features";
import { GROUP_CONSUMERS, GROUP_NUMBERED, GROUP_TURN, GROUP_UNOWNED, OWNER_PAGED } from "./layout";
import { problem, PROBLEM_LENGTH, PROBLEM_MEMORY, problemNote } from "../../rdb/problem";
import { RDB_STREAM_3 } from "../../rdb/layout";
import { groupsOf, listAt, listCount } from "./groups";
import { idFind } from "../../structures/id_tree";
import { isInPages, numberOf, pagesNumber } from "./pending_pages";
import { nextTurn } from "./deliveries";
import { putLength } from "../../rdb/out";
import { readLength } from "../../rdb/input";
import { putConsumerHead, putGroupHead, readConsumerHead, readGroupHead } from "./rdb_heads";

export function pagedGroupsCount(stream: u32): u32 {
  const groups = groupsOf(stream);
  let count: u32 = 0;
  for (let i: u32 = 0; i < listCount(groups); i++) count += <u32>isInPages(listAt(groups, i));
  return count;
}

function putOwner(owner: u32): void {
  putLength(numberOf(owner));
  putLength(load<u32>(owner, OWNER_PAGED));
}

export function encodePagedGroups(stream: u32): void {
  const groups = groupsOf(stream);
  putLength(pagedGroupsCount(stream));
  for (let i: u32 = 0; i < listCount(groups); i++) {
    const group = listAt(groups, i);
    if (!isInPages(group)) continue;
    putGroupHead(group);
    putLength(nextTurn(group));
    putLength(load<u32>(group, GROUP_UNOWNED));
    putOwner(group);
    const consumers = load<u32>(group, GROUP_CONSUMERS);
    putLength(listCount(consumers));
    for (let j: u32 = 0; j < listCount(consumers); j++) {
      putConsumerHead(listAt(consumers, j), RDB_STREAM_3);
      putOwner(listAt(consumers, j));
    }
  }
}

function readOwner(group: u32, owner: u32): void {
  const number = readLength();
  const count = <u32>readLength();
  if ((number == 0) != (count == 0) || idFind(group + GROUP_NUMBERED, number, 0) != 0) {
    // A group is stored before its first entry while it is being loaded.
    if (owner != group || number == 0) problemNote(PROBLEM_LENGTH);
  }
  if (problem != 0 || number == 0) return;
  store<u32>(owner, count, OWNER_PAGED);
  if (!pagesNumber(group, owner, number)) problemNote(PROBLEM_MEMORY);
}

/** No undo log may be open. */
export function readPagedGroups(stream: u32): void {
  for (let groups = readLength(); groups != 0 && problem == 0; groups--) {
    const group = readGroupHead(stream, RDB_STREAM_3, false);
    if (group == 0) return;
    store<u32>(group, <u32>readLength(), GROUP_TURN);
    store<u32>(group, <u32>readLength(), GROUP_UNOWNED);
    if (load<u32>(group, GROUP_UNOWNED) != 0) featureNote(FEATURE_STREAM_8_8);
    readOwner(group, group);
    for (let consumers = readLength(); consumers != 0 && problem == 0; consumers--) {
      const consumer = readConsumerHead(group, RDB_STREAM_3, false);
      if (consumer != 0) readOwner(group, consumer);
    }
  }
}
