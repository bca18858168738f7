/**
 * The text of a paged document, piece by piece. The progress (rewrite/progress.ts) is the visit
 * of a container, and the rank of its next member. A piece may be written again after a page
 * has thrown, so visits are only ever added, to a buffer that is the `rest` of the head.
 */
import { bufferData, bufferDelete, bufferLength, bufferNew, bufferReserve, bufferTake } from "../../base/buffer";
import { valuePtr } from "../../keyspace/entry";
import { pagedCheck } from "../../paged/check";
import { CURSOR_BYTES, cursorNext, cursorNumber, cursorValueLength, treeSelect } from "../../paged/cursor";
import { hostPageFailed, PAGE_CORRUPT, PAGE_NO_MEMORY } from "../../paged/host";
import { HEAD_REST, pagedRest, pagedTree, treeLength } from "../../paged/layout";
import { SAVING_SLOT, scratchFree, scratchTake } from "../../paged/scratch";
import { putLength, putRaw, putString } from "../../rdb/out";
import { bulkEnd } from "../../rewrite/out";
import { goOnAt, part, PIECE_BYTES, place } from "../../rewrite/progress";
import { writePayload } from "../../rewrite/restore";
import { JSON_ARRAY, JSON_CHUNK, JSON_MEMBER_HEAD_BYTES, JSON_STRING } from "./constants";
import { firstRank, jsonPagesTextLength, memberContainer, memberHasText, memberKeyBytes, memberUnder } from "./paged";
import { documentBegin, documentEnd, rewriteBegin } from "./rdb_encode";
import { QUOTE } from "./syntax";

/** Shorter texts are compressed, as those of whole documents are. */
const COMPRESSED_BYTES_MAX: f64 = 256 * 1024;
/** A longer text is rewritten as a payload in chunks. */
const COMMAND_BYTES_MAX: f64 = 64 * 1024 * 1024;

@unmanaged
export class Visit {
  container: u64;
  /** The rank of the first member. */
  first: u32;
  /** The progress behind this container; 0 for container 0. */
  partAfter: u32;
  placeAfter: u32;
  closing: u32;
}

const VISIT_BYTES: u32 = <u32>offsetof<Visit>();
const cursor: u32 = <u32>memory.data(CURSOR_BYTES, 8);
const character: u32 = <u32>memory.data(1);
/** Where the text goes, and the end of that; 0 for the output of RDB. */
let target: u32 = 0;
let targetEnd: u32 = 0;
/** The progress. */
let visitNumber: u32 = 0;
let rank: u32 = 0;

function emit(ptr: u32, length: u32): void {
  if (target == 0) return putRaw(ptr, length);
  if (length > targetEnd - target) hostPageFailed(PAGE_CORRUPT);
  memory.copy(target, ptr, length);
  target += length;
}

function emitCharacter(code: u32): void {
  store<u8>(character, <u8>code);
  emit(character, 1);
}

export function visitsFree(paged: u32): void {
  if (pagedRest(paged) != 0) bufferDelete(pagedRest(paged));
  store<u32>(paged, 0, HEAD_REST);
}

function enter(paged: u32, container: u64, closing: u32): void {
  if (pagedRest(paged) == 0) store<u32>(paged, bufferNew(), HEAD_REST);
  const visits = pagedRest(paged);
  const first = firstRank(cursor, paged, container);
  if (visits == 0 || !bufferReserve(visits, VISIT_BYTES)) hostPageFailed(PAGE_NO_MEMORY);
  const visit = changetype<Visit>(bufferTake(visits, VISIT_BYTES));
  visit.container = container;
  visit.first = first;
  visit.partAfter = visitNumber;
  visit.placeAfter = rank;
  visit.closing = closing;
  visitNumber = bufferLength(visits) / VISIT_BYTES;
  rank = first;
}

/** Writes members of the current container, up to its end or to the next container. Returns their bytes. */
function writeRun(paged: u32): u32 {
  const visit = changetype<Visit>(bufferData(pagedRest(paged)) + (visitNumber - 1) * VISIT_BYTES);
  let bytes: u32 = 1;
  let isOnMember = rank < treeLength(pagedTree(paged, 0));
  if (isOnMember) treeSelect(cursor, pagedTree(paged, 0), rank);
  for (; isOnMember && cursorNumber(cursor) == visit.container; isOnMember = cursorNext(cursor)) {
    if (bytes >= PIECE_BYTES) return bytes;
    const member = memberUnder(cursor);
    const head = JSON_MEMBER_HEAD_BYTES + memberKeyBytes(member);
    bytes += cursorValueLength(cursor);
    const kind = <u32>load<u8>(member);
    if (rank++ != visit.first && kind != JSON_CHUNK) emitCharacter(0x2c);
    if (memberKeyBytes(member) != 0) {
      emit(member + JSON_MEMBER_HEAD_BYTES, memberKeyBytes(member));
      emitCharacter(0x3a);
    }
    if (memberHasText(member)) {
      emit(member + head, cursorValueLength(cursor) - head);
      continue;
    }
    if (memberContainer(member) <= visit.container) hostPageFailed(PAGE_CORRUPT);
    emitCharacter(kind == JSON_STRING ? QUOTE : kind == JSON_ARRAY ? 0x5b : 0x7b);
    enter(paged, memberContainer(member), kind == JSON_STRING ? QUOTE : kind == JSON_ARRAY ? 0x5d : 0x7d);
    return bytes;
  }
  if (visit.closing != 0) emitCharacter(visit.closing);
  visitNumber = visit.partAfter;
  rank = visit.placeAfter;
  return bytes;
}

/** Writes the piece at a progress; true while more remain. */
function writePiece(paged: u32, fromVisit: u32, fromRank: u32): bool {
  visitNumber = fromVisit;
  rank = fromRank;
  if (visitNumber == 0) {
    visitsFree(paged);
    enter(paged, 0, 0);
  }
  for (let bytes: u32 = 0; bytes < PIECE_BYTES && visitNumber != 0;) bytes += writeRun(paged);
  if (visitNumber == 0) visitsFree(paged);
  return visitNumber != 0;
}

/** Writes all of the text to an address. */
export function jsonPagesText(paged: u32, to: u32): void {
  target = to;
  targetEnd = to + <u32>jsonPagesTextLength(paged);
  for (let hasMore = writePiece(paged, 0, 0); hasMore;) hasMore = writePiece(paged, visitNumber, rank);
  if (target != targetEnd) hostPageFailed(PAGE_CORRUPT);
}

function textInScratch(paged: u32): u32 {
  const text = scratchTake(SAVING_SLOT, <u32>jsonPagesTextLength(paged));
  jsonPagesText(paged, text);
  return text;
}

/** Writes the piece at a progress as RDB; true while more remain. */
function saveFrom(paged: u32, rdbType: u32, fromVisit: u32, fromRank: u32): bool {
  const length = jsonPagesTextLength(paged);
  if (fromVisit == 0) documentBegin(rdbType);
  if (length <= COMPRESSED_BYTES_MAX) {
    putString(textInScratch(paged), <u32>length);
    scratchFree(SAVING_SLOT);
  } else {
    if (fromVisit == 0) putLength(<u64>length);
    target = 0;
    if (writePiece(paged, fromVisit, fromRank)) return true;
  }
  documentEnd(rdbType);
  return false;
}

export function savePagedPiece(entry: u32, rdbType: u32): bool {
  const hasMore = saveFrom(valuePtr(entry), rdbType, part, place);
  goOnAt(visitNumber, rank);
  return hasMore;
}

export function savePaged(paged: u32, rdbType: u32): void {
  for (let hasMore = saveFrom(paged, rdbType, 0, 0); hasMore;) hasMore = saveFrom(paged, rdbType, visitNumber, rank);
}

export function rewritePaged(entry: u32): bool {
  const length = jsonPagesTextLength(valuePtr(entry));
  if (length > COMMAND_BYTES_MAX) return writePayload(entry, Infinity);
  const text = textInScratch(valuePtr(entry));
  rewriteBegin(entry, <u32>length);
  putRaw(text, <u32>length);
  bulkEnd();
  scratchFree(SAVING_SLOT);
  return false;
}

/** 0, or a code for the invariant that is violated. It throws if the text has another length than is counted. */
export function pagedDocumentCheck(paged: u32): u32 {
  textInScratch(paged);
  scratchFree(SAVING_SLOT);
  return pagedCheck(paged);
}
