/**
 * Keys as the commands that make them again: what an append-only file begins
 * with when `aof-use-rdb-preamble` is off, and what other nodes of a cluster are sent.
 * Large values are written piece by piece, between which others may be written.
 *
 * Uses no walk, view or look-up that others share (see out.ts).
 */
import {
  childOf,
  hasChild,
  slotAddress,
  usedMask,
} from "../structures/dict/dict";
import { walkBucket, walkEnd } from "../structures/dict/dict_walk";
import { memberKey, memberKeyLength } from "../structures/dict/element";
import {
  ENCODING_HASHTABLE,
  ENCODING_INT,
  ENCODING_INTSET,
  ENCODING_LISTPACK,
  ENCODING_QUICKLIST,
  ENCODING_TABLE,
  ENTRY_INLINE,
  entryBody,
  entryEncoding,
  entryExpires,
  entryFlags,
  entryInlineLength,
  entryKey,
  entryKeyLength,
  entryType,
  entryWhen,
  TYPE_ARRAY,
  TYPE_HASH,
  TYPE_LIST,
  TYPE_SET,
  TYPE_STREAM,
  TYPE_VECTOR_SET,
  TYPE_ZSET,
  valuePtr,
} from "../keyspace/entry";
import {
  documentDb,
  documentKey,
  documentKeyLength,
  documentWhen,
} from "../keyspace/snapshot_documents";
import { fieldKey, fieldKeyLength, fieldValue } from "../structures/dict/field";
import { EXPIRY_STEP, PLAIN_STEP } from "../types/hash/pack";
import { tableDict, tableWhen } from "../structures/field_table/table";
import {
  listHead,
  nodeBytes,
  nodeCount,
  nodeIsPlain,
  nodeNext,
  nodeUnview,
  nodeView,
} from "../types/list/node";
import { elementBytes, LP_HEADER_BYTES, lpCount } from "../structures/listpack";
import { intsetAt, intsetLength } from "../types/set/intset";
import {
  elementMember,
  elementMemberLength,
  largeRoot,
} from "../types/zset/large";
import {
  elementScore,
  leafAfter,
  leafElement,
  nodeCount as leafCount,
  treeFirst,
} from "../structures/btree";
import {
  bulk,
  bulkDouble,
  bulkElement,
  bulkInteger,
  bulkKey,
  bulkWord,
  command,
  integerAt,
} from "./out";
import { outFail } from "../rdb/out";
import { goOnAt, part, PIECE, place } from "./progress";
import { writeArray } from "../types/array/rewrite";
import { writeStream } from "../types/stream/rewrite";
import { writeVectorSet } from "../types/vector_set/rewrite";

/** Bytes of a longer string are written piece by piece. */
const TEXT_BYTES_MAX: u32 = 256 * 1024;
/** Elements of one command, as Redis's AOF_REWRITE_ITEMS_PER_CMD. */
const ITEMS_MAX: u32 = 64;
const END: u8 = 0xff;
const NO_DATABASE: u32 = 0xffffffff;

let lastDb: u32 = NO_DATABASE;

/** The key being written, its command's name, and elements that are left. */
let keyEntry: u32 = 0;
let left: u32 = 0;
let inCommand: u32 = 0;

/** Before the first key, and where somebody else may have selected a database. */
export function commandsBegin(): void {
  lastDb = NO_DATABASE;
}

function select(db: u32): void {
  if (db == lastDb) return;
  command(2);
  bulkWord("SELECT");
  bulkInteger(db);
  lastDb = db;
}

/** As `commandsWrite`, of a document that waited for its text. */
export function commandsDocument(waiting: u32, text: u32, length: u32): void {
  commandsText(
    documentDb(waiting),
    documentKey(waiting),
    documentKeyLength(waiting),
    text,
    length,
    documentWhen(waiting),
  );
}

/** Writes the commands that make a document of a text; `whenMs` is 0 if it stays. */
export function commandsText(
  db: u32,
  key: u32,
  keyLength: u32,
  text: u32,
  length: u32,
  whenMs: i64,
): void {
  select(db);
  command(4);
  bulkWord("JSON.SET");
  bulk(key, keyLength);
  bulkWord("$");
  bulk(text, length);
  if (whenMs != 0) expireAt(key, keyLength, whenMs);
}

function expireAt(key: u32, keyLength: u32, whenMs: i64): void {
  command(3);
  bulkWord("PEXPIREAT");
  bulk(key, keyLength);
  bulkInteger(whenMs);
}

/** Writes the commands that make a key. */
export function commandsWrite(db: u32, entry: u32): void {
  const partBefore = part;
  const placeBefore = place;
  goOnAt(0, 0);
  while (commandsPiece(db, entry)) {}
  goOnAt(partBefore, placeBefore);
}

/** Writes the next commands that make a key, as progress.ts says; true while there are more. */
export function commandsPiece(db: u32, entry: u32): bool {
  select(db);
  keyEntry = entry;
  if (writePiece(entry)) return true;
  if (entryExpires(entry)) {
    expireAt(entryKey(entry), entryKeyLength(entry), entryWhen(entry));
  }
  return false;
}

function writePiece(entry: u32): bool {
  const encoding = entryEncoding(entry);
  switch (entryType(entry)) {
    case TYPE_LIST:
      return writeList(encoding, valuePtr(entry));
    case TYPE_SET:
      return writeSet(encoding, valuePtr(entry));
    case TYPE_ZSET:
      return writeScored(encoding, valuePtr(entry));
    case TYPE_HASH:
      return writeHash(encoding, valuePtr(entry));
    case TYPE_STREAM:
      return writeStream(entry, valuePtr(entry));
    case TYPE_ARRAY:
      return writeArray(entry, valuePtr(entry));
    case TYPE_VECTOR_SET:
      writeVectorSet(entry);
      return false;
  }
  return writeString(entry);
}

/** `count` elements follow, in as many commands as it takes. */
function items(count: u32): void {
  left = count;
  inCommand = 0;
}

/** Before each element, which has `step` arguments. */
function item(name: string, step: u32): void {
  if (inCommand == 0) {
    inCommand = min<u32>(left, ITEMS_MAX);
    left -= inCommand;
    command(2 + inCommand * step);
    bulkWord(name);
    bulkKey(keyEntry);
  }
  inCommand--;
}

function writeString(entry: u32): bool {
  const body = entryBody(entry);
  const isInline = (entryFlags(entry) & ENTRY_INLINE) != 0;
  const isText = !isInline && entryEncoding(entry) != ENCODING_INT;
  if (isText && load<u32>(body, 4) > TEXT_BYTES_MAX) {
    return writeText(load<u32>(body), load<u32>(body, 4));
  }
  command(3);
  bulkWord("SET");
  bulkKey(entry);
  if (isText) bulk(load<u32>(body), load<u32>(body, 4));
  else if (isInline) bulk(body, entryInlineLength(entry));
  else bulkInteger(load<i64>(body));
  return false;
}

/** Writes a piece of a long text, the last one first: that makes room for the others. */
function writeText(text: u32, length: u32): bool {
  const end = place == 0 ? length : place;
  const start = end > TEXT_BYTES_MAX ? end - TEXT_BYTES_MAX : 0;
  command(4);
  bulkWord("SETRANGE");
  bulkKey(keyEntry);
  bulkInteger(start);
  bulk(text + start, end - start);
  goOnAt(0, start);
  return start != 0;
}

// ---------------------------------------------------------------------- lists

function pushAll(lp: u32): void {
  for (let p = lp + LP_HEADER_BYTES; load<u8>(p) != END; p += elementBytes(p)) {
    item("RPUSH", 1);
    bulkElement(p);
  }
}

function writeList(encoding: u32, ptr: u32): bool {
  if (encoding != ENCODING_QUICKLIST) {
    items(lpCount(ptr));
    pushAll(ptr);
    return false;
  }
  const start = place == 0 ? listHead(ptr) : place;
  let count: u32 = 0;
  let end = start;
  for (; end != 0 && count < PIECE; end = nodeNext(end)) count += nodeCount(end);
  items(count);
  for (let node = start; node != end; node = nodeNext(node)) {
    const data = nodeView(node);
    if (data == 0) {
      outFail();
      return false;
    }
    if (nodeIsPlain(node)) {
      item("RPUSH", 1);
      bulk(data, nodeBytes(node));
    } else pushAll(data);
    nodeUnview(node, data);
  }
  goOnAt(0, end);
  return end != 0;
}

// ----------------------------------------------------------------------- sets

/** Where the next piece of a dict's buckets ends; the elements in them are counted. */
function pieceEnd(dict: u32): u32 {
  const end = min<u32>(walkEnd(dict), place + 4 * PIECE);
  counted = 0;
  let position = place;
  for (; position < end && counted < PIECE; position++) {
    let bucket = walkBucket(dict, position);
    while (bucket != 0) {
      counted += popcnt(usedMask(bucket));
      bucket = hasChild(bucket) ? childOf(bucket) : 0;
    }
  }
  return position;
}

let counted: u32 = 0;

function writeSet(encoding: u32, ptr: u32): bool {
  if (encoding == ENCODING_INTSET) {
    const count = intsetLength(ptr);
    items(count);
    for (let i: u32 = 0; i < count; i++) {
      item("SADD", 1);
      bulkInteger(intsetAt(ptr, i));
    }
    return false;
  }
  if (encoding == ENCODING_LISTPACK) {
    items(lpCount(ptr));
    for (let p = ptr + LP_HEADER_BYTES; load<u8>(p) != END; p += elementBytes(p)) {
      item("SADD", 1);
      bulkElement(p);
    }
    return false;
  }
  if (encoding == ENCODING_TABLE) return writeTable(ptr);
  const end = pieceEnd(ptr);
  items(counted);
  for (let position = place; position < end; position++) {
    let bucket = walkBucket(ptr, position);
    while (bucket != 0) {
      for (let slots = usedMask(bucket); slots != 0; slots &= slots - 1) {
        const element = load<u32>(slotAddress(bucket, ctz(slots)));
        item("SADD", 1);
        bulk(memberKey(element), memberKeyLength(element));
      }
      bucket = hasChild(bucket) ? childOf(bucket) : 0;
    }
  }
  goOnAt(0, end);
  return end < walkEnd(ptr);
}

// ---------------------------------------------------------------- sorted sets

function writeScored(encoding: u32, ptr: u32): bool {
  if (encoding == ENCODING_LISTPACK) {
    items(lpCount(ptr) >> 1);
    let member = ptr + LP_HEADER_BYTES;
    while (load<u8>(member) != END) {
      const score = member + elementBytes(member);
      item("ZADD", 2);
      bulkElement(score);
      bulkElement(member);
      member = score + elementBytes(score);
    }
    return false;
  }
  const start = place == 0 ? treeFirst(largeRoot(ptr)) : place;
  let total: u32 = 0;
  let end = start;
  for (; end != 0 && total < PIECE; end = leafAfter(end)) total += leafCount(end);
  items(total);
  for (let leaf = start; leaf != end; leaf = leafAfter(leaf)) {
    const count = leafCount(leaf);
    for (let i: u32 = 0; i < count; i++) {
      const element = leafElement(leaf, i);
      item("ZADD", 2);
      bulkDouble(elementScore(element));
      bulk(elementMember(element), elementMemberLength(element));
    }
  }
  goOnAt(0, end);
  return end != 0;
}

// --------------------------------------------------------------------- hashes

function writeHash(encoding: u32, ptr: u32): bool {
  if (encoding == ENCODING_HASHTABLE) return writeTable(ptr);
  const step = encoding == ENCODING_LISTPACK ? PLAIN_STEP : EXPIRY_STEP;
  items(lpCount(ptr) / step);
  for (let p = ptr + LP_HEADER_BYTES; load<u8>(p) != END;) {
    item("HMSET", 2);
    for (let i: u32 = 0; i < step; i++, p += elementBytes(p)) {
      if (i < 2) bulkElement(p);
    }
  }
  if (step == PLAIN_STEP) return false;
  for (let p = ptr + LP_HEADER_BYTES; load<u8>(p) != END;) {
    const name = p;
    p += elementBytes(p);
    p += elementBytes(p);
    const whenMs = integerAt(p);
    p += elementBytes(p);
    if (whenMs == 0) continue;
    fieldExpiry(whenMs);
    bulkElement(name);
  }
  return false;
}

/** The field, or member, that is written next expires. */
function fieldExpiry(whenMs: i64): void {
  const isSet = entryType(keyEntry) == TYPE_SET;
  command(6);
  bulkWord(isSet ? "SPEXPIREAT" : "HPEXPIREAT");
  bulkKey(keyEntry);
  bulkInteger(whenMs);
  bulkWord(isSet ? "MEMBERS" : "FIELDS");
  bulkInteger(1);
}

/** First all fields, or members, then when they expire. */
function writeTable(table: u32): bool {
  const dict = tableDict(table);
  const end = pieceEnd(dict);
  items(counted);
  for (let position = place; position < end; position++) {
    let bucket = walkBucket(dict, position);
    while (bucket != 0) {
      for (let slots = usedMask(bucket); slots != 0; slots &= slots - 1) {
        const element = load<u32>(slotAddress(bucket, ctz(slots)));
        if (part == 0) writeField(element);
        else writeFieldExpiry(table, element);
      }
      bucket = hasChild(bucket) ? childOf(bucket) : 0;
    }
  }
  const isPartOver = end >= walkEnd(dict);
  const isOver = isPartOver && part == 1;
  if (isPartOver) goOnAt(part + 1, 0);
  else goOnAt(part, end);
  return !isOver;
}

function writeField(element: u32): void {
  if (entryType(keyEntry) == TYPE_SET) {
    item("SADD", 1);
    bulk(fieldKey(element), fieldKeyLength(element));
    return;
  }
  item("HMSET", 2);
  bulk(fieldKey(element), fieldKeyLength(element));
  const value = fieldValue(element);
  bulk(memberKey(value), memberKeyLength(value));
}

function writeFieldExpiry(table: u32, element: u32): void {
  const whenMs = tableWhen(table, element);
  if (whenMs == 0) return;
  fieldExpiry(whenMs);
  bulk(fieldKey(element), fieldKeyLength(element));
}
