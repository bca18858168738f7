/**
 * Streams as RDB: in the form of Redis 7.0 (STREAM_LISTPACKS_2), or, if they have
 * what Redis has added since, in that of 8.8 (STREAM_LISTPACKS_5). To an older reader
 * entries that XNACK has given back are pending for a consumer without a name.
 */
import { groupsOf, listAt, listCount, nameLength } from "./groups";
import {
  idCount,
  idFirst,
  idNext,
  thingMs,
  thingSeq,
} from "../../structures/id_tree";
import {
  GROUP_CONSUMERS,
  GROUP_UNOWNED,
  PENDING_DELIVERIES,
  PENDING_TIME,
  STREAM_ADDED,
  STREAM_DELETED,
  STREAM_FIGURES_BYTES,
  STREAM_FIRST,
  STREAM_GROUPS,
  STREAM_LAST,
  STREAM_LENGTH,
  streamOf,
} from "./layout";
import { nodeListpack } from "./node";
import { nodesCount } from "./nodes";
import { SAVING_VIEW, sealedAt, sealedCount, sealedNext } from "./sealed";
import { pagedRest } from "../../paged/layout";
import { goOnAt, goOnUnlessZero, part, partAndPlace, place } from "../../rewrite/progress";
import { lpBytes } from "../../structures/listpack";
import { producersOf } from "./producers";
import { RDB_STREAM_2, RDB_STREAM_3, RDB_STREAM_5 } from "../../rdb/layout";
import { put64Bits, putByte, putId, putLength, putRaw, putString } from "../../rdb/out";
import { encodeProducers } from "./rdb_producers";
import { FORM_REDIS_7_0, FORM_REDIS_8_8 } from "../../rdb/record";
import { givenBackAt, givenBackNext, NOBODY, pendingAt, pendingCount, pendingNext, pendingPlace } from "./pending";
import { REST_HAS_PAGED_GROUPS } from "./paged";
import { encodePagedGroups, pagedGroupsCount } from "./rdb_paged_groups";
import { isInPages } from "./pending_pages";
import { sectionsWrite, sectionTakes } from "./sections";
import { putConsumerHead, putGroupHead } from "./rdb_heads";

/** Bytes of an ID as a string. */
const ID_BYTES: u32 = 16;
/** Bytes of listpacks that a piece has, about. */
const PIECE_BYTES: u64 = 32768;
const PIECE_PENDING: u64 = 1024;
/** The part of the first group's first section. */
const PART_GROUPS: u32 = 2;
const FIRST_GROUP: u64 = <u64>PART_GROUPS << 32;

/** The type that sections are written as. */
let sectionType: u32 = 0;

function putIdLengths(id: u32): void {
  putLength(load<u64>(id));
  putLength(load<u64>(id, 8));
}

/** The type that a stream is written as. */
export function streamForm(stream: u32): u32 {
  if (producersOf(stream) != 0) return RDB_STREAM_5;
  const groups = load<u32>(stream, STREAM_GROUPS);
  for (let i: u32 = 0; i < listCount(groups); i++) {
    if (load<u32>(listAt(groups, i), GROUP_UNOWNED) != 0) return RDB_STREAM_5;
  }
  return RDB_STREAM_2;
}

/** The type to write instead for a reader other than AiKv. */
export function olderStreamType(type: u32, form: u32): u32 {
  if (form == FORM_REDIS_7_0) return RDB_STREAM_2;
  return form == FORM_REDIS_8_8 && type == RDB_STREAM_5 ? type : RDB_STREAM_3;
}

/** Writes a stream as a type, RDB_STREAM_2, RDB_STREAM_3 or RDB_STREAM_5. */
export function encodeStream(stream: u32, type: u32): void {
  putLength(nodesCount(stream));
  encodeSealed(stream, 0, u64.MAX_VALUE);
  encodeNodes(stream, idFirst(stream), u64.MAX_VALUE);
  encodeFigures(stream);
  encodeGroups(stream, type, FIRST_GROUP, u64.MAX_VALUE, encodeSection);
}

/** `encodeStream` in pieces; true while more remain. The place is a rank in part 0, and a node in part 1. */
export function encodeStreamPiece(entry: u32, type: u32): bool {
  const stream = streamOf(entry);
  if (part == 0) {
    if (place == 0) putLength(nodesCount(stream));
    goOnAt(0, encodeSealed(stream, place, PIECE_BYTES));
    if (place < sealedCount(stream)) return true;
  }
  if (part < PART_GROUPS) {
    goOnAt(1, encodeNodes(stream, part == 0 ? idFirst(stream) : place, PIECE_BYTES));
    if (place != 0) return true;
    encodeFigures(stream);
    goOnAt(PART_GROUPS, 0);
  }
  return goOnUnlessZero(encodeGroups(stream, type, partAndPlace(), PIECE_PENDING, encodeSection));
}

/** Writes the rest of a paged stream for the store (paged.ts). */
export function encodeRest(paged: u32): void {
  const stream = pagedRest(paged);
  const type = streamForm(stream) == RDB_STREAM_5 ? RDB_STREAM_5 : RDB_STREAM_3;
  const pagedGroups = pagedGroupsCount(stream);
  putByte(pagedGroups == 0 ? type : type | REST_HAS_PAGED_GROUPS);
  putRaw(stream + STREAM_LENGTH, STREAM_FIGURES_BYTES);
  putLength(idCount(stream));
  encodeNodes(stream, idFirst(stream), u64.MAX_VALUE);
  putLength(listCount(groupsOf(stream)) - pagedGroups);
  encodeGroups(stream, type, FIRST_GROUP, u64.MAX_VALUE, encodeSectionInMemory);
  if (pagedGroups != 0) encodePagedGroups(stream);
}

function encodeNode(node: u32): void {
  putByte(ID_BYTES);
  putId(thingMs(node), thingSeq(node));
  const lp = nodeListpack(node);
  putString(lp, lpBytes(lp));
}

/** Writes about `bytesMax` of sealed nodes from a rank on, and returns the next rank. */
function encodeSealed(stream: u32, rank: u32, bytesMax: u64): u32 {
  if (rank == sealedCount(stream)) return rank;
  let bytes: u64 = 0;
  for (let node = sealedAt(SAVING_VIEW, stream, rank); node != 0; node = sealedNext(node)) {
    encodeNode(node);
    rank++;
    bytes += lpBytes(nodeListpack(node));
    if (bytes >= bytesMax) break;
  }
  return rank;
}

/** Writes about `bytesMax` of the nodes in memory from one on, and returns the next node or 0. */
function encodeNodes(stream: u32, node: u32, bytesMax: u64): u32 {
  for (let bytes: u64 = 0; node != 0 && bytes < bytesMax; node = idNext(stream, node)) {
    encodeNode(node);
    bytes += lpBytes(nodeListpack(node));
  }
  return node;
}

/** Writes what stands between the nodes and the first group. */
function encodeFigures(stream: u32): void {
  putLength(load<u64>(stream, STREAM_LENGTH));
  putIdLengths(stream + STREAM_LAST);
  putIdLengths(stream + STREAM_FIRST);
  putIdLengths(stream + STREAM_DELETED);
  putLength(load<u64>(stream, STREAM_ADDED));
  putLength(listCount(groupsOf(stream)));
}

/** `sectionsWrite` of the groups, and after the last the producers if the type has them. */
function encodeGroups(
  stream: u32,
  type: u32,
  from: u64,
  most: u64,
  write: (group: u32, section: u32, at: u32) => u32,
): u64 {
  sectionType = type;
  const next = sectionsWrite(stream, PART_GROUPS, from, most, write);
  if (next == 0 && type == RDB_STREAM_5) encodeProducers(stream);
  return next;
}

function encodeSectionInMemory(group: u32, section: u32, at: u32): u32 {
  return isInPages(group) ? 0 : encodeSection(group, section, at);
}

/**
 * The first section has the group's entries. The others have those of each consumer, and those that
 * were given back. In an older type these belong to a consumer without a name, which comes first.
 */
function encodeSection(group: u32, section: u32, at: u32): u32 {
  if (section == 0) {
    if (at == 0) putGroupHead(group);
    return encodePending(group, group, 0, at);
  }
  const consumers = load<u32>(group, GROUP_CONSUMERS);
  const count = listCount(consumers);
  const unowned = load<u32>(group, GROUP_UNOWNED);
  const isOlder = sectionType != RDB_STREAM_5;
  const hasNameless = count != 0 && nameLength(listAt(consumers, 0)) == 0;
  const addsNameless = isOlder && unowned != 0 && !hasNameless;
  const givenBackSection: u32 = 1 + (isOlder ? <u32>hasNameless : count);
  if (section == 1 && at == 0) putLength(count + <u32>addsNameless);
  if (section != givenBackSection) {
    const consumer = listAt(consumers, section - 1 - <u32>(section > givenBackSection));
    if (at == 0) putConsumerHead(consumer, sectionType);
    return encodePending(group, consumer, isOlder && nameLength(consumer) == 0 ? unowned : 0, at);
  }
  if (at == 0 && addsNameless) putConsumerHead(NOBODY, sectionType);
  if (at == 0 && (addsNameless || !isOlder)) putLength(unowned);
  for (let one = givenBackAt(group, at); one != 0; one = givenBackNext(group, one)) {
    if (!sectionTakes()) return pendingPlace(group, one);
    putId(thingMs(one), thingSeq(one));
  }
  return 0;
}

/** Writes the entries of a group, or the IDs of a consumer, which `more` IDs follow that it has not itself. */
function encodePending(group: u32, owner: u32, more: u32, at: u32): u32 {
  if (at == 0) putLength(pendingCount(owner) + more);
  for (let one = pendingAt(group, owner, at, owner == group); one != 0; one = pendingNext(group, owner, one)) {
    if (!sectionTakes()) return pendingPlace(group, one);
    putId(thingMs(one), thingSeq(one));
    if (owner != group) continue;
    put64Bits(load<u64>(one, PENDING_TIME));
    putLength(load<u64>(one, PENDING_DELIVERIES));
  }
  return 0;
}
