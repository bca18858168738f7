/** Streams as commands: entries, what the stream remembers, groups and consumers. */
import { LP_END, LP_HEADER_BYTES } from "../../structures/listpack";
import { groupsOf, listAt, nameLength, namePtr } from "./groups";
import { idFirst, idNext, thingMs, thingSeq } from "../../structures/id_tree";
import {
  CONSUMER_ACTIVE,
  ENTRY_DELETED,
  ENTRY_SAME_FIELDS,
  GROUP_CONSUMERS,
  GROUP_LAST,
  GROUP_READ,
  GROUP_UNOWNED,
  PENDING_DELIVERIES,
  PENDING_TIME,
  STREAM_ADDED,
  STREAM_DELETED,
  STREAM_LAST,
  STREAM_LENGTH,
} from "./layout";
import { nodeListpack, skip } from "./node";
import { producersOf } from "./producers";
import { SAVING_VIEW, sealedAt, sealedCount, sealedNext } from "./sealed";
import {
  bulk,
  bulkElement,
  bulkId,
  bulkInteger,
  bulkWord,
  command,
  integerAt,
  bulkKey,
} from "../../rewrite/out";
import { goOnAt, goOnUnlessZero, part, partAndPlace, PIECE, place } from "../../rewrite/progress";
import { writeProducers } from "./rewrite_producers";
import { SECTIONS_BESIDE_CONSUMERS, sectionsWrite, sectionTakes } from "./sections";
import { givenBackAt, givenBackNext, pendingAt, pendingCount, pendingNext, pendingPlace } from "./pending";

function bulkIdAt(at: u32): void {
  bulkId(load<u64>(at), load<u64>(at, 8));
}

/** Nodes of entries that are written at once. */
const NODES: u32 = 4;

/** Parts of a stream: its sealed and other nodes, its memory, its producers, and the sections of its groups. */
const PART_SEALED: u32 = 0;
const PART_ENTRIES: u32 = 1;
const PART_MEMORY: u32 = 2;
const PART_PRODUCERS: u32 = 3;
const PART_GROUPS: u32 = 4;

/** Writes a piece of the sealed nodes from a rank on, and returns the next rank. */
function writeSealed(entry: u32, stream: u32, rank: u32): u32 {
  const end = rank + NODES;
  for (let node = sealedAt(SAVING_VIEW, stream, rank); node != 0; node = sealedNext(node)) {
    writeNode(entry, thingMs(node), thingSeq(node), nodeListpack(node));
    if (++rank == end) break;
  }
  return rank;
}

/** The entry whose sections are written. */
let sectionEntry: u32 = 0;

/** Writes a piece of a stream; true while there are more. */
export function writeStream(entry: u32, stream: u32): bool {
  if (part == PART_SEALED) {
    if (place < sealedCount(stream)) {
      goOnAt(PART_SEALED, writeSealed(entry, stream, place));
      return true;
    }
    goOnAt(PART_ENTRIES, 0);
  }
  if (part == PART_ENTRIES) {
    let node = place == 0 ? idFirst(stream) : place;
    for (let i: u32 = 0; node != 0 && i < NODES; i++, node = idNext(stream, node)) {
      writeNode(entry, thingMs(node), thingSeq(node), nodeListpack(node));
    }
    goOnAt(node == 0 ? PART_MEMORY : PART_ENTRIES, node);
    return true;
  }
  if (part == PART_MEMORY) {
    writeMemory(entry, stream);
    goOnAt(producersOf(stream) == 0 ? PART_GROUPS : PART_PRODUCERS, 0);
  } else if (part == PART_PRODUCERS) {
    const next = writeProducers(entry, stream, place);
    goOnAt(next == 0 ? PART_GROUPS : PART_PRODUCERS, next);
  } else {
    sectionEntry = entry;
    return goOnUnlessZero(sectionsWrite(stream, PART_GROUPS, partAndPlace(), PIECE, writeSection));
  }
  return part < PART_GROUPS || groupsOf(stream) != 0;
}

function writeSection(group: u32, section: u32, at: u32): u32 {
  if (section == 0) {
    writeGroup(sectionEntry, group);
    return 0;
  }
  if (section == 1) return load<u32>(group, GROUP_UNOWNED) == 0 ? 0 : writeUnowned(sectionEntry, group, at);
  return writeConsumer(sectionEntry, group, listAt(load<u32>(group, GROUP_CONSUMERS), section - SECTIONS_BESIDE_CONSUMERS), at);
}

/** Whether `writeStream` has written all entries, and nothing else yet. */
export function areEntriesWritten(): bool {
  return part == PART_MEMORY;
}

function writeMemory(entry: u32, stream: u32): void {
  if (load<u64>(stream, STREAM_LENGTH) == 0) writeEmpty(entry, stream);
  command(7);
  bulkWord("XSETID");
  bulkKey(entry);
  bulkIdAt(stream + STREAM_LAST);
  bulkWord("ENTRIESADDED");
  bulkInteger(load<i64>(stream, STREAM_ADDED));
  bulkWord("MAXDELETEDID");
  bulkIdAt(stream + STREAM_DELETED);
}

/** A stream without entries is made by adding one that is trimmed at once. */
function writeEmpty(entry: u32, stream: u32): void {
  command(7);
  bulkWord("XADD");
  bulkKey(entry);
  bulkWord("MAXLEN");
  bulkInteger(0);
  const ms = load<u64>(stream, STREAM_LAST);
  const seq = load<u64>(stream, STREAM_LAST + 8);
  bulkId(ms, ms == 0 && seq == 0 ? 1 : seq);
  bulkWord("x");
  bulkWord("y");
}

/** The entries of a node that are not deleted. */
function writeNode(entry: u32, ms: u64, seq: u64, lp: u32): void {
  // Count, deleted, number of fields, the fields, 0.
  let p = skip(skip(lp + LP_HEADER_BYTES));
  const masterCount = <u32>integerAt(p);
  const master = skip(p);
  p = master;
  for (let i: u32 = 0; i < masterCount; i++) p = skip(p);
  p = skip(p);
  while (load<u8>(p) != LP_END) {
    const flags = <u32>integerAt(p);
    p = skip(p);
    const entryMs = ms + <u64>integerAt(p);
    p = skip(p);
    const entrySeq = seq + <u64>integerAt(p);
    p = skip(p);
    const isSame = (flags & ENTRY_SAME_FIELDS) != 0;
    let count = masterCount;
    if (!isSame) {
      count = <u32>integerAt(p);
      p = skip(p);
    }
    const isDeleted = (flags & ENTRY_DELETED) != 0;
    if (!isDeleted) {
      command(3 + (count << 1));
      bulkWord("XADD");
      bulkKey(entry);
      bulkId(entryMs, entrySeq);
    }
    let field = master;
    for (let i: u32 = 0; i < count; i++) {
      if (!isSame) {
        field = p;
        p = skip(p);
      }
      if (!isDeleted) {
        bulkElement(field);
        bulkElement(p);
      }
      field = skip(field);
      p = skip(p);
    }
    // Number of elements of the entry.
    p = skip(p);
  }
}

function writeGroup(entry: u32, group: u32): void {
  command(7);
  bulkWord("XGROUP");
  bulkWord("CREATE");
  bulkKey(entry);
  bulkName(group);
  bulkIdAt(group + GROUP_LAST);
  bulkWord("ENTRIESREAD");
  bulkInteger(load<i64>(group, GROUP_READ));
}

/**
 * Pending entries without a consumer: claimed and given back, which also does for those
 * that are not in the stream any more, by a consumer that is there for nothing else.
 */
function writeUnowned(entry: u32, group: u32, at: u32): u32 {
  for (let one = givenBackAt(group, at); one != 0; one = givenBackNext(group, one)) {
    if (!sectionTakes()) return pendingPlace(group, one);
    beginClaim(10, entry, group, 0, thingMs(one), thingSeq(one), 0);
    bulkWord("JUSTID");
    bulkWord("FORCE");
    command(9);
    bulkWord("XNACK");
    bulkKey(entry);
    bulkName(group);
    bulkWord("FAIL");
    bulkWord("IDS");
    bulkInteger(1);
    bulkId(thingMs(one), thingSeq(one));
    bulkWord("RETRYCOUNT");
    bulkInteger(load<i64>(one, PENDING_DELIVERIES));
  }
  command(5);
  bulkWord("XGROUP");
  bulkWord("DELCONSUMER");
  bulkKey(entry);
  bulkName(group);
  bulk(0, 0);
  return 0;
}

function bulkName(named: u32): void {
  bulk(namePtr(named), nameLength(named));
}

function writeConsumer(entry: u32, group: u32, consumer: u32, at: u32): u32 {
  if (pendingCount(consumer) == 0) {
    command(5);
    bulkWord("XGROUP");
    bulkWord("CREATECONSUMER");
    bulkKey(entry);
    bulkName(group);
    bulkName(consumer);
  }
  let lastMs: i64 = -1;
  for (let one = pendingAt(group, consumer, at); one != 0; one = pendingNext(group, consumer, one)) {
    if (!sectionTakes()) return pendingPlace(group, one);
    const timeMs = load<i64>(one, PENDING_TIME);
    beginClaim(12, entry, group, consumer, thingMs(one), thingSeq(one), timeMs);
    bulkWord("RETRYCOUNT");
    bulkInteger(load<i64>(one, PENDING_DELIVERIES));
    bulkWord("JUSTID");
    bulkWord("FORCE");
    lastMs = max<i64>(lastMs, timeMs);
  }
  // As types/stream/commands/effects.ts has it: effectActive.
  const activeMs = load<i64>(consumer, CONSUMER_ACTIVE);
  if (activeMs < 0 || at == 0 && activeMs == lastMs) return 0;
  beginClaim(9, entry, group, consumer, 0, 0, activeMs);
  bulkWord("JUSTID");
  return 0;
}

/** The first words of XCLAIM; `consumer` 0 is one without a name. */
function beginClaim(
  words: u32,
  entry: u32,
  group: u32,
  consumer: u32,
  ms: u64,
  seq: u64,
  timeMs: i64,
): void {
  command(words);
  bulkWord("XCLAIM");
  bulkKey(entry);
  bulkName(group);
  if (consumer == 0) bulk(0, 0);
  else bulkName(consumer);
  bulkInteger(0);
  bulkId(ms, seq);
  bulkWord("TIME");
  bulkInteger(timeMs);
}
