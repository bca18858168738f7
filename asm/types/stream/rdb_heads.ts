/** The fields that stand in RDB before the pending entries of a group or of a consumer. */
import { problem, PROBLEM_CONSUMER_DUPLICATE, PROBLEM_GROUP_DUPLICATE, problemNote } from "../../rdb/problem";
import { CONSUMER_ACTIVE, CONSUMER_SEEN, GROUP_LAST, GROUP_READ } from "./layout";
import { RDB_STREAM, RDB_STREAM_2, RDB_STREAM_3 } from "../../rdb/layout";
import { consumerFind, consumerNew, groupFind, groupNew, nameLength, namePtr } from "./groups";
import { entriesUpTo } from "./stream";
import { expectMemory } from "../../rdb/module_checks";
import { put64Bits, putLength, putString } from "../../rdb/out";
import { read64, readLength, readString, textLength, textPtr } from "../../rdb/input";

export function putGroupHead(group: u32): void {
  putString(namePtr(group), nameLength(group));
  putLength(load<u64>(group, GROUP_LAST));
  putLength(load<u64>(group, GROUP_LAST + 8));
  putLength(load<u64>(group, GROUP_READ));
}

export function putConsumerHead(consumer: u32, type: u32): void {
  putString(namePtr(consumer), nameLength(consumer));
  put64Bits(load<u64>(consumer, CONSUMER_SEEN));
  if (type != RDB_STREAM_2) put64Bits(load<u64>(consumer, CONSUMER_ACTIVE));
}

/** The length that has followed the last head, if it was asked for. */
export let headCount: u64 = 0;

/** Reads the name and the progress of a group, and adds it; 0 if there is a problem. */
export function readGroupHead(stream: u32, type: u32, hasCount: bool): u32 {
  if (!readString()) return 0;
  const name = textPtr;
  const length = textLength;
  const ms = readLength();
  const seq = readLength();
  const entriesRead = type == RDB_STREAM ? entriesUpTo(stream, ms, seq) : <i64>readLength();
  if (hasCount) headCount = readLength();
  if (groupFind(stream, name, length) != 0) problemNote(PROBLEM_GROUP_DUPLICATE);
  if (problem != 0) return 0;
  const group = groupNew(stream, name, length, ms, seq, entriesRead);
  expectMemory(group != 0);
  return group;
}

/** Reads the name and the times of a consumer, and adds it; 0 if there is a problem. */
export function readConsumerHead(group: u32, type: u32, hasCount: bool): u32 {
  if (!readString()) return 0;
  const seenMs = <i64>read64();
  // Older forms do not tell when it last got something: not later than that.
  const activeMs = type >= RDB_STREAM_3 ? <i64>read64() : seenMs;
  if (hasCount) headCount = readLength();
  if (consumerFind(group, textPtr, textLength) != 0) problemNote(PROBLEM_CONSUMER_DUPLICATE);
  if (problem != 0) return 0;
  const consumer = consumerNew(group, textPtr, textLength, seenMs);
  if (expectMemory(consumer != 0)) store<i64>(consumer, activeMs, CONSUMER_ACTIVE);
  return consumer;
}
