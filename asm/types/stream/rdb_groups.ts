/**
 * Reads the groups and producers of a stream from RDB, a part at a time, so that its pending
 * entries need not fit in memory (rdb/load_pieces.ts). A part changes nothing before all of it
 * has been read, so it can be read again after PROBLEM_SHORT. No undo log may be open.
 */
import {
  problem,
  PROBLEM_CONSUMER_ASSIGNED,
  PROBLEM_CONSUMER_UNKNOWN_ENTRY,
  PROBLEM_PENDING_DUPLICATE,
  PROBLEM_PENDING_UNASSIGNED,
  PROBLEM_SHORT,
  problemNote,
} from "../../rdb/problem";
import { GROUP_CONSUMERS, PENDING_DELIVERIES, PENDING_TIME, PENDING_TURN } from "./layout";
import { deliveriesKeep, GIVEN_BACK_MS, nextTurn } from "./deliveries";
import { RDB_STREAM_4, RDB_STREAM_5 } from "../../rdb/layout";
import { groupsOf, listAt, listIndexOf } from "./groups";
import { countUnowned, pendingAdd, pendingChange, pendingConsumer, pendingFind, pendingToPages } from "./pending";
import { expectMemory } from "../../rdb/module_checks";
import { inputPause, inputResume, read64, read64Big, readLength } from "../../rdb/input";
import { passProducers, readProducers } from "./rdb_producers";
import { headCount, readConsumerHead, readGroupHead } from "./rdb_heads";

/** The stages of reading. Those of a group are its three lists of IDs. */
const START: u32 = 0;
const BETWEEN_GROUPS: u32 = 1;
const PENDING: u32 = 2;
const OWNED: u32 = 3;
const GIVEN_BACK: u32 = 4;
const DONE: u32 = 5;

/** It has no pointers, because the stream may leave memory between two parts. */
@unmanaged
export class GroupsReading {
  type!: u32;
  isInPieces!: bool;
  stage!: u32;
  groupsLeft!: u64;
  consumersLeft!: u64;
  idsLeft!: u64;
  /** Indexes in their lists. */
  group!: u32;
  consumer!: u32;
  /** The group's entries that no consumer has claimed, and that were not given back. */
  unassigned!: u64;
  /** The turn of the first that was given back. */
  firstTurn!: u32;

  begin(type: u32, isInPieces: bool): void {
    this.type = type;
    this.isInPieces = isInPieces;
    this.stage = START;
    this.idsLeft = 0;
  }

  get isDone(): bool {
    return this.stage == DONE;
  }
}

function readPending(group: u32): void {
  const ms = read64Big();
  const seq = read64Big();
  const timeMs = <i64>read64();
  const deliveries = readLength();
  if (problem != 0) return;
  if (pendingFind(group, ms, seq) != 0) return problemNote(PROBLEM_PENDING_DUPLICATE);
  expectMemory(pendingAdd(group, 0, ms, seq, timeMs, deliveries) != 0);
}

/** Reads the ID of an entry that the consumer has, or that XNACK has given back. */
function readAssigned(group: u32, reading: GroupsReading): void {
  const ms = read64Big();
  const seq = read64Big();
  if (problem != 0) return;
  const pending = pendingFind(group, ms, seq);
  if (pending == 0) return problemNote(PROBLEM_CONSUMER_UNKNOWN_ENTRY);
  const isOwned = reading.stage == OWNED;
  if (pendingConsumer(pending) != 0 || !isOwned && load<u32>(pending, PENDING_TURN) >= reading.firstTurn) {
    return problemNote(PROBLEM_CONSUMER_ASSIGNED);
  }
  const consumer: u32 = isOwned ? listAt(load<u32>(group, GROUP_CONSUMERS), reading.consumer) : 0;
  const timeMs: i64 = isOwned ? load<i64>(pending, PENDING_TIME) : GIVEN_BACK_MS;
  expectMemory(pendingChange(group, pending, consumer, timeMs, load<u64>(pending, PENDING_DELIVERIES)));
  // `deliveryAdd` drops all turns when it runs out of memory.
  if (!isOwned) expectMemory(nextTurn(group) != 0 && countUnowned(group, 1));
  reading.unassigned--;
}

function beginGroup(stream: u32, reading: GroupsReading): void {
  const group = readGroupHead(stream, reading.type, true);
  if (group == 0) return;
  reading.group = listIndexOf(groupsOf(stream), group);
  reading.groupsLeft--;
  reading.unassigned = reading.idsLeft = headCount;
  reading.stage = PENDING;
  // Only in pages can a checkpoint store entries whose consumers are not known yet.
  if (reading.isInPieces && headCount != 0) expectMemory(pendingToPages(group));
}

function beginConsumer(group: u32, reading: GroupsReading): void {
  const consumer = readConsumerHead(group, reading.type, true);
  if (consumer == 0) return;
  reading.consumer = listIndexOf(load<u32>(group, GROUP_CONSUMERS), consumer);
  reading.consumersLeft--;
  reading.idsLeft = headCount;
}

function beginGivenBack(group: u32, reading: GroupsReading): void {
  const count: u64 = reading.type >= RDB_STREAM_5 ? readLength() : 0;
  if (problem != 0 || count != 0 && !expectMemory(deliveriesKeep(group))) return;
  reading.firstTurn = nextTurn(group);
  reading.idsLeft = count;
  reading.stage = GIVEN_BACK;
}

function readEnd(stream: u32, reading: GroupsReading): void {
  if (reading.type >= RDB_STREAM_4) {
    const place = inputPause();
    if (reading.isInPieces) passProducers();
    if (problem != 0) return;
    inputResume(place);
    readProducers(stream);
  }
  reading.stage = DONE;
}

function readOfGroup(group: u32, reading: GroupsReading): void {
  if (reading.idsLeft != 0) {
    if (reading.stage == PENDING) readPending(group);
    else readAssigned(group, reading);
    if (problem == 0) reading.idsLeft--;
  } else if (reading.stage == PENDING) {
    reading.consumersLeft = readLength();
    if (problem == 0) reading.stage = OWNED;
  } else if (reading.stage == OWNED) {
    if (reading.consumersLeft != 0) beginConsumer(group, reading);
    else beginGivenBack(group, reading);
  } else if (reading.unassigned != 0) problemNote(PROBLEM_PENDING_UNASSIGNED);
  else reading.stage = BETWEEN_GROUPS;
}

/** Reads a part; true if there is no problem and more remain. After PROBLEM_SHORT the input is where it was. */
export function readGroupsPart(stream: u32, reading: GroupsReading): bool {
  const place = inputPause();
  if (reading.stage == START) {
    reading.groupsLeft = readLength();
    if (problem == 0) reading.stage = BETWEEN_GROUPS;
  } else if (reading.stage != BETWEEN_GROUPS) readOfGroup(listAt(groupsOf(stream), reading.group), reading);
  else if (reading.groupsLeft != 0) beginGroup(stream, reading);
  else readEnd(stream, reading);
  if (problem == PROBLEM_SHORT) inputResume(place);
  return problem == 0 && !reading.isDone;
}

const whole: u32 = <u32>memory.data(offsetof<GroupsReading>(), 8);

/** Reads the groups, and the producers if the type has them. */
export function readGroups(stream: u32, type: u32): void {
  const reading = changetype<GroupsReading>(whole);
  reading.begin(type, false);
  while (problem == 0 && readGroupsPart(stream, reading));
}
