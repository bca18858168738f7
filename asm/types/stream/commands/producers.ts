/** XADD that may be repeated, and XCFGSET. */
import { nowMs } from "../../../keyspace/clock";
import { dirtyAdd } from "../../../keyspace/touched";
import { put32, put64, undoReserve } from "../../../keyspace/undo";
import { alloc, free } from "../../../base/memory";
import { xxh3High, xxh3Low, xxh3Wide } from "../../../base/xxh3";
import { xxh64 } from "../../../base/xxh64";
import { argLength, argPtr } from "../../../resp/frame";
import { cursorFind } from "../cursor";
import {
  additionFind,
  additionNote,
  additionsForget,
  keptMost,
  keptSeconds,
  PRODUCERS_ADDED,
  PRODUCERS_DUPLICATES,
  PRODUCERS_MAX,
  producersNeed,
  producersOf,
} from "../producers";
import { ID, idSet } from "./ids";

/** The IID that the command is about. */
let iid: u32 = 0;
let iidLength: u32 = 0;

/** IID that is made from fields and values. */
const DIGEST: u32 = <u32>memory.data(16, 16);
/** The same with XXH64, as it stands in data that earlier releases have stored. */
const LEGACY_DIGEST: u32 = <u32>memory.data(16, 16);
const DIGEST_BYTES: u32 = 16;

/** Whether the stream has the entry of the ID register. */
export function streamHasId(stream: u32): bool {
  return cursorFind(stream, load<u64>(ID), load<u64>(ID, 8));
}

/** The IID is an argument. */
export function streamIidIs(argument: u32): void {
  iid = argPtr(argument);
  iidLength = argLength(argument);
}

/**
 * The IID is made from so many fields and their values, from argument `first` on, as
 * Redis 8.8 makes it: from the sum and the XOR of a hash of each pair, so that it is the
 * same in any order. False when out of memory.
 */
export function streamIidOfFields(first: u32, fields: u32): bool {
  let sumLow: u64 = 0;
  let sumHigh: u64 = 0;
  let xorLow: u64 = 0;
  let xorHigh: u64 = 0;
  for (let i = first; i < first + (fields << 1); i += 2) {
    if (!hashPair(i)) return false;
    sumLow += xxh3Low;
    sumHigh += xxh3High;
    xorLow ^= xxh3Low;
    xorHigh ^= xxh3High;
  }
  store<u64>(DIGEST, sumLow ^ rotl<u64>(xorHigh, 1));
  store<u64>(DIGEST, sumHigh ^ rotl<u64>(xorLow, 1), 8);
  iid = DIGEST;
  iidLength = DIGEST_BYTES;
  makeLegacyDigest(first, fields);
  return true;
}

/** Hashes the field at an argument, its length in 8 bytes, and its value. */
function hashPair(field: u32): bool {
  const nameBytes = argLength(field);
  const bytes = nameBytes + 8 + argLength(field + 1);
  const pair = alloc(bytes);
  if (pair == 0) return false;
  memory.copy(pair, argPtr(field), nameBytes);
  store<u64>(pair + nameBytes, <u64>nameBytes);
  memory.copy(pair + nameBytes + 8, argPtr(field + 1), argLength(field + 1));
  xxh3Wide(pair, bytes);
  free(pair);
  return true;
}

function makeLegacyDigest(first: u32, fields: u32): void {
  let a: u64 = 0;
  let b: u64 = 0;
  for (let i = first; i < first + (fields << 1); i += 2) {
    const ofField = xxh64(argPtr(i), argLength(i), 0);
    a += xxh64(argPtr(i + 1), argLength(i + 1), ofField);
    b += xxh64(argPtr(i + 1), argLength(i + 1), ~ofField);
  }
  store<u64>(LEGACY_DIGEST, a);
  store<u64>(LEGACY_DIGEST, b, 8);
}

/** The IID that the command is about. */
export function streamIidPtr(): u32 {
  return iid;
}

export function streamIidLength(): u32 {
  return iidLength;
}

/** Whether the producer in an argument has used the IID; the ID register holds the entry. */
export function streamProducerFind(stream: u32, producer: u32): bool {
  const name = argPtr(producer);
  const nameBytes = argLength(producer);
  let addition = additionFind(stream, name, nameBytes, iid, iidLength, nowMs);
  if (addition == 0 && iid == DIGEST) {
    addition = additionFind(stream, name, nameBytes, LEGACY_DIGEST, iidLength, nowMs);
  }
  if (addition == 0) return false;
  idSet(ID, load<u64>(addition), load<u64>(addition, 8));
  return true;
}

/** Counts an addition that was not repeated; false when out of memory. */
export function streamProducerRepeats(stream: u32): bool {
  const producers = producersNeed(stream);
  if (producers == 0 || !undoReserve(1)) return false;
  const duplicates = producers + PRODUCERS_DUPLICATES;
  put64(duplicates, load<u64>(duplicates) + 1);
  dirtyAdd(1);
  return true;
}

/**
 * The producer in an argument has added the entry in the ID register under the IID.
 * False when out of memory: what was done has to be taken back then.
 */
export function streamProducerNote(stream: u32, producer: u32): bool {
  return additionNote(
    stream,
    argPtr(producer),
    argLength(producer),
    iid,
    iidLength,
    load<u64>(ID),
    load<u64>(ID, 8),
    nowMs,
  );
}

/** Whether the stream has limits of its own, which it gets with its first producer or XCFGSET. */
export function streamHasProducerLimits(stream: u32): bool {
  return producersOf(stream) != 0;
}

/**
 * XCFGSET: IIDs are kept for so many seconds, and so many a producer; 0 leaves it
 * as it is. All are forgotten if that changes anything. False when out of memory.
 */
export function streamProducersSet(
  stream: u32,
  seconds: u32,
  most: u32,
): bool {
  if (seconds == 0) seconds = keptSeconds(stream);
  if (most == 0) most = keptMost(stream);
  const isSame = seconds == keptSeconds(stream) && most == keptMost(stream);
  if (isSame && streamHasProducerLimits(stream)) return true;
  const producers = producersNeed(stream);
  if (producers == 0 || !additionsForget(producers)) return false;
  if (!undoReserve(2)) return false;
  put32(producers, seconds);
  put32(producers + PRODUCERS_MAX, most);
  dirtyAdd(1);
  return true;
}

/** Sets how much the producers of a stream have ever added and repeated; false when out of memory. */
export function streamProducerFigures(
  stream: u32,
  added: i64,
  duplicates: i64,
): bool {
  const producers = producersNeed(stream);
  if (producers == 0 || !undoReserve(2)) return false;
  put64(producers + PRODUCERS_ADDED, <u64>added);
  put64(producers + PRODUCERS_DUPLICATES, <u64>duplicates);
  dirtyAdd(1);
  return true;
}
