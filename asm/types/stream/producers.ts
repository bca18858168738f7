/**
 * Additions that producers may repeat without adding twice: which entry each has
 * added under which ID of its own, the IID.
 *
 *   producers, 40 bytes               a producer, 80 bytes and its name
 *   +0  u32 seconds an IID is kept    +0  u32 length of the name
 *   +4  u32 IIDs kept a producer      +8  tree of its additions, by entry
 *   +8  u64 additions ever            +16 tree of its additions, by IID
 *   +16 u64 duplicates ever
 *   +24 tree of additions, by entry   +24 hash of the name, 128 bits
 *   +32 tree of producers, by name
 *                                     an addition, 40 bytes and its IID
 *                                     +0  ID of the entry
 *                                     +16 hash of the IID, 128 bits
 *                                     +32 u32 producer
 *                                     +36 u32 length of the IID
 *
 * The things of the trees by name and by IID are what producers and additions hold
 * from their hash on. An addition belongs to the first tree; an entry has one at
 * most, and is as old as its ID says. Most streams have no producers, and pay for
 * none.
 */
import { free, usableSize } from "../../base/memory";
import { xxh64 } from "../../base/xxh64";
import { FEATURE_STREAM_8_8, featureNote } from "../../keyspace/features";
import { put32, put64, undoAlloc, undoFree, undoReserve } from "../../keyspace/undo";
import { namedNew, nameLength, namePtr } from "./groups";
import {
  idAdd,
  idCount,
  idFind,
  idFirst,
  idLast,
  idNext,
  idRemove,
  idTakeLast,
  idUsage,
  thingMs,
  thingSeq,
} from "../../structures/id_tree";
import { STREAM_PRODUCERS } from "./layout";

const PRODUCERS_BYTES: u32 = 40;
export const PRODUCERS_SECONDS: u32 = 0;
export const PRODUCERS_MAX: u32 = 4;
export const PRODUCERS_ADDED: u32 = 8;
export const PRODUCERS_DUPLICATES: u32 = 16;
export const PRODUCERS_ADDITIONS: u32 = 24;
const PRODUCERS_BY_NAME: u32 = 32;

export const PRODUCER_BY_ENTRY: u32 = 8;
const PRODUCER_BY_IID: u32 = 16;
const PRODUCER_HASH: u32 = 24;

const ADDITION_BYTES: u32 = 40;
const ADDITION_HASH: u32 = 16;
export const ADDITION_PRODUCER: u32 = 32;
const ADDITION_LENGTH: u32 = 36;

const RECORDS: u32 = 128;
/** Old additions that a new one forgets at most: many may come of age at once. */
const FORGOTTEN_AT_ONCE: u32 = 16;
const SEED_A: u64 = 0x6a09e667f3bcc908;
const SEED_B: u64 = 0xbb67ae8584caa73b;

let secondsDefault: u32 = 100;
let mostDefault: u32 = 100;

/** `stream-idmp-duration` and `stream-idmp-maxsize`. */
export function streamProducerLimits(seconds: u32, most: u32): void {
  secondsDefault = seconds;
  mostDefault = most;
}

/** The producers of a stream; 0 if it never had any. */
// @ts-ignore: decorator
@inline
export function producersOf(stream: u32): u32 {
  return load<u32>(stream, STREAM_PRODUCERS);
}

/** Seconds that IIDs of the stream are kept. */
export function keptSeconds(stream: u32): u32 {
  const producers = producersOf(stream);
  return producers == 0 ? secondsDefault : load<u32>(producers);
}

/** IIDs that the stream keeps for each producer. */
export function keptMost(stream: u32): u32 {
  const producers = producersOf(stream);
  return producers == 0 ? mostDefault : load<u32>(producers, PRODUCERS_MAX);
}

/** The producers of a stream, made if there are none; 0 when out of memory. */
export function producersNeed(stream: u32): u32 {
  if (producersOf(stream) != 0) return producersOf(stream);
  if (!undoReserve(RECORDS)) return 0;
  const producers = undoAlloc(PRODUCERS_BYTES);
  if (producers == 0) return 0;
  memory.fill(producers, 0, PRODUCERS_BYTES);
  store<u32>(producers, secondsDefault);
  store<u32>(producers, mostDefault, PRODUCERS_MAX);
  put32(stream + STREAM_PRODUCERS, producers);
  featureNote(FEATURE_STREAM_8_8);
  return producers;
}

// -------------------------------------------------------------------- additions

// @ts-ignore: decorator
@inline
export function iidPtr(addition: u32): u32 {
  return addition + ADDITION_BYTES;
}

// @ts-ignore: decorator
@inline
export function iidLength(addition: u32): u32 {
  return load<u32>(addition, ADDITION_LENGTH);
}

/** The addition is so old at this time that its IID may be used again. */
export function isForgotten(producers: u32, addition: u32, nowMs: i64): bool {
  const ageMs = nowMs - <i64>thingMs(addition);
  return ageMs >= <i64>load<u32>(producers) * 1000;
}

/** Owner of the hash of a text in a tree, which stands at `offset` in it; 0 if there is none. */
function findByHash(tree: u32, text: u32, length: u32, offset: u32): u32 {
  const hashed = idFind(
    tree,
    xxh64(text, length, SEED_A),
    xxh64(text, length, SEED_B),
  );
  return hashed == 0 ? 0 : hashed - offset;
}

function storeHash(at: u32, text: u32, length: u32): void {
  store<u64>(at, xxh64(text, length, SEED_A));
  store<u64>(at, xxh64(text, length, SEED_B), 8);
}

function producerFind(producers: u32, name: u32, length: u32): u32 {
  const tree = producers + PRODUCERS_BY_NAME;
  return findByHash(tree, name, length, PRODUCER_HASH);
}

export function producersCount(producers: u32): u32 {
  return idCount(producers + PRODUCERS_BY_NAME);
}

/** The producer behind another one, or the first behind 0; 0 at the end. */
export function producerNext(producers: u32, producer: u32): u32 {
  const tree = producers + PRODUCERS_BY_NAME;
  const next = producer == 0
    ? idFirst(tree)
    : idNext(tree, producer + PRODUCER_HASH);
  return next == 0 ? 0 : next - PRODUCER_HASH;
}

/** The addition of a producer under an IID, however long ago; 0 if there is none. */
function findByIid(producer: u32, iid: u32, length: u32): u32 {
  return findByHash(producer + PRODUCER_BY_IID, iid, length, ADDITION_HASH);
}

/** The addition of the producer of this name under an IID; 0 if there was none lately. */
export function additionFind(
  stream: u32,
  name: u32,
  nameBytes: u32,
  iid: u32,
  length: u32,
  nowMs: i64,
): u32 {
  const producers = producersOf(stream);
  if (producers == 0) return 0;
  const producer = producerFind(producers, name, nameBytes);
  if (producer == 0) return 0;
  const addition = findByIid(producer, iid, length);
  if (addition == 0 || isForgotten(producers, addition, nowMs)) return 0;
  return addition;
}

/** Forgets an addition, and its producer if that has no other. */
function additionRemove(producers: u32, addition: u32): bool {
  const producer = load<u32>(addition, ADDITION_PRODUCER);
  const ms = thingMs(addition);
  const seq = thingSeq(addition);
  const hash = addition + ADDITION_HASH;
  if (!idRemove(producers + PRODUCERS_ADDITIONS, ms, seq)) return false;
  if (!idRemove(producer + PRODUCER_BY_ENTRY, ms, seq)) return false;
  if (!idRemove(producer + PRODUCER_BY_IID, thingMs(hash), thingSeq(hash))) {
    return false;
  }
  if (!undoReserve(RECORDS)) return false;
  undoFree(addition);
  if (idCount(producer + PRODUCER_BY_ENTRY) != 0) return true;
  const name = producer + PRODUCER_HASH;
  if (!idRemove(producers + PRODUCERS_BY_NAME, thingMs(name), thingSeq(name))) {
    return false;
  }
  if (!undoReserve(1)) return false;
  undoFree(producer);
  return true;
}

/** Forgets some of the oldest additions that are too old at this time. */
function forgetOld(producers: u32, nowMs: i64): bool {
  for (let i: u32 = 0; i < FORGOTTEN_AT_ONCE; i++) {
    const addition = idFirst(producers + PRODUCERS_ADDITIONS);
    if (addition == 0 || !isForgotten(producers, addition, nowMs)) return true;
    if (!additionRemove(producers, addition)) return false;
  }
  return true;
}

/** The producer of this name, made if there is none; 0 when out of memory. */
function producerNeed(producers: u32, name: u32, length: u32): u32 {
  const known = producerFind(producers, name, length);
  if (known != 0) return known;
  const producer = namedNew(name, length);
  if (producer == 0) return 0;
  const hash = producer + PRODUCER_HASH;
  storeHash(hash, name, length);
  if (idAdd(producers + PRODUCERS_BY_NAME, hash)) return producer;
  undoFree(producer);
  return 0;
}

/**
 * A producer has added an entry under an IID, which takes the place of what it may
 * have been before. False when out of memory: what was done then has to be taken
 * back, or the stream to be freed.
 */
export function additionPut(
  producers: u32,
  name: u32,
  nameBytes: u32,
  iid: u32,
  length: u32,
  ms: u64,
  seq: u64,
): bool {
  const tree = producers + PRODUCERS_ADDITIONS;
  const same = idFind(tree, ms, seq);
  if (same != 0 && !additionRemove(producers, same)) return false;
  if (!undoReserve(RECORDS)) return false;
  let producer = producerNeed(producers, name, nameBytes);
  if (producer == 0) return false;
  const before = findByIid(producer, iid, length);
  if (before != 0) {
    if (!additionRemove(producers, before)) return false;
    if (!undoReserve(RECORDS)) return false;
    producer = producerNeed(producers, name, nameBytes);
    if (producer == 0) return false;
  }
  const addition = undoAlloc(ADDITION_BYTES + length);
  if (addition == 0) return false;
  store<u64>(addition, ms);
  store<u64>(addition, seq, 8);
  storeHash(addition + ADDITION_HASH, iid, length);
  store<u32>(addition, producer, ADDITION_PRODUCER);
  store<u32>(addition, length, ADDITION_LENGTH);
  memory.copy(iidPtr(addition), iid, length);
  if (!idAdd(tree, addition)) {
    undoFree(addition);
    return false;
  }
  return idAdd(producer + PRODUCER_BY_ENTRY, addition) &&
    idAdd(producer + PRODUCER_BY_IID, addition + ADDITION_HASH);
}

/** As `additionPut`; also counts it, and forgets what is too old or too much. */
export function additionNote(
  stream: u32,
  name: u32,
  nameBytes: u32,
  iid: u32,
  length: u32,
  ms: u64,
  seq: u64,
  nowMs: i64,
): bool {
  const producers = producersNeed(stream);
  if (producers == 0 || !forgetOld(producers, nowMs)) return false;
  if (!additionPut(producers, name, nameBytes, iid, length, ms, seq)) return false;
  if (!undoReserve(RECORDS)) return false;
  const added = producers + PRODUCERS_ADDED;
  put64(added, load<u64>(added) + 1);
  const producer = producerFind(producers, name, nameBytes);
  const its = producer + PRODUCER_BY_ENTRY;
  if (idCount(its) <= load<u32>(producers, PRODUCERS_MAX)) return true;
  return additionRemove(producers, idFirst(its));
}

/** Forgets all additions; false when out of memory, with an undo log open. */
export function additionsForget(producers: u32): bool {
  const tree = producers + PRODUCERS_ADDITIONS;
  while (idCount(tree) != 0) if (!additionRemove(producers, idFirst(tree))) return false;
  return true;
}

// ---------------------------------------------------------------------- figures

/** IIDs that are still known at this time. */
export function additionsKnown(producers: u32, nowMs: i64): u32 {
  const tree = producers + PRODUCERS_ADDITIONS;
  let known = idCount(tree);
  let addition = idFirst(tree);
  while (addition != 0 && isForgotten(producers, addition, nowMs)) {
    known--;
    addition = idNext(tree, addition);
  }
  return known;
}

/** Producers of which an IID is still known at this time. */
export function producersKnown(producers: u32, nowMs: i64): u32 {
  let known: u32 = 0;
  let producer: u32 = 0;
  while ((producer = producerNext(producers, producer)) != 0) {
    const newest = idLast(producer + PRODUCER_BY_ENTRY);
    if (!isForgotten(producers, newest, nowMs)) known++;
  }
  return known;
}

/** Bytes of all blocks; about, as additions are taken to be as large as the first. */
export function producersUsage(producers: u32): f64 {
  if (producers == 0) return 0;
  const tree = producers + PRODUCERS_ADDITIONS;
  let bytes = <f64>usableSize(producers) + idUsage(tree) +
    idUsage(producers + PRODUCERS_BY_NAME);
  if (idCount(tree) == 0) return bytes;
  bytes += <f64>usableSize(idFirst(tree)) * <f64>idCount(tree);
  let producer: u32 = 0;
  while ((producer = producerNext(producers, producer)) != 0) {
    bytes += <f64>usableSize(producer) + idUsage(producer + PRODUCER_BY_ENTRY) +
      idUsage(producer + PRODUCER_BY_IID);
  }
  return bytes;
}

// ----------------------------------------------------------- copying and freeing

/** Gives a stream that no key holds yet the producers of another one. */
export function producersCopy(from: u32, to: u32): bool {
  const producers = producersOf(from);
  if (producers == 0) return true;
  const copy = producersNeed(to);
  if (copy == 0) return false;
  memory.copy(copy, producers, PRODUCERS_ADDITIONS);
  const tree = producers + PRODUCERS_ADDITIONS;
  for (let one = idFirst(tree); one != 0; one = idNext(tree, one)) {
    const producer = load<u32>(one, ADDITION_PRODUCER);
    const isPut = additionPut(
      copy,
      namePtr(producer),
      nameLength(producer),
      iidPtr(one),
      iidLength(one),
      thingMs(one),
      thingSeq(one),
    );
    if (!isPut) return false;
  }
  return true;
}

/** Frees about `limit` elements of a stream that nobody sees; how many more it may be. */
export function producersFreeSome(stream: u32, limit: u32): u32 {
  const producers = producersOf(stream);
  if (producers == 0) return limit;
  while (limit > 0) {
    const addition = idTakeLast(producers + PRODUCERS_ADDITIONS);
    if (addition == 0) break;
    free(addition);
    limit--;
  }
  const tree = producers + PRODUCERS_BY_NAME;
  while (limit > 0 && idCount(tree) != 0) {
    const producer = idLast(tree) - PRODUCER_HASH;
    while (limit > 0 && idTakeLast(producer + PRODUCER_BY_ENTRY) != 0) limit--;
    while (limit > 0 && idTakeLast(producer + PRODUCER_BY_IID) != 0) limit--;
    if (limit == 0) break;
    idTakeLast(tree);
    free(producer);
    limit--;
  }
  if (limit == 0) return 0;
  free(producers);
  store<u32>(stream, 0, STREAM_PRODUCERS);
  return limit;
}
