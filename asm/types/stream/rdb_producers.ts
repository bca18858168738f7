/**
 * Producers of a stream as they stand behind its groups in the forms of Redis 8.6 and
 * later: how long, and how many, additions are known, each of them, and figures.
 */
import { allocCopy } from "../../base/blocks";
import { free } from "../../base/memory";
import { nameLength, namePtr } from "./groups";
import {
  idCount,
  idFirst,
  idNext,
  thingMs,
  thingSeq,
} from "../../structures/id_tree";
import {
  additionPut,
  iidLength,
  iidPtr,
  keptMost,
  keptSeconds,
  PRODUCER_BY_ENTRY,
  producerNext,
  PRODUCERS_ADDED,
  PRODUCERS_DUPLICATES,
  PRODUCERS_MAX,
  PRODUCERS_SECONDS,
  producersCount,
  producersNeed,
  producersOf,
} from "./producers";
import { passString, readLength, readString, textLength, textPtr } from "../../rdb/input";
import { putLength, putString } from "../../rdb/out";
import { problem, PROBLEM_LENGTH, PROBLEM_MEMORY, problemNote } from "../../rdb/problem";

export function encodeProducers(stream: u32): void {
  const producers = producersOf(stream);
  putLength(keptSeconds(stream));
  putLength(keptMost(stream));
  putLength(producers == 0 ? 0 : producersCount(producers));
  let producer: u32 = 0;
  while (producers != 0 && (producer = producerNext(producers, producer)) != 0) {
    const tree = producer + PRODUCER_BY_ENTRY;
    putString(namePtr(producer), nameLength(producer));
    putLength(idCount(tree));
    for (let one = idFirst(tree); one != 0; one = idNext(tree, one)) {
      putString(iidPtr(one), iidLength(one));
      putLength(thingMs(one));
      putLength(thingSeq(one));
    }
  }
  putLength(producers == 0 ? 0 : load<u64>(producers, PRODUCERS_ADDED));
  putLength(producers == 0 ? 0 : load<u64>(producers, PRODUCERS_DUPLICATES));
}

/** Reads the additions of one producer. */
function readProducer(producers: u32): void {
  if (!readString()) return;
  // Strings that are read stay no longer than two others.
  const nameBytes = textLength;
  const name = allocCopy(textPtr, nameBytes);
  if (name == 0) return problemNote(PROBLEM_MEMORY);
  readAdditions(producers, name, nameBytes);
  free(name);
}

function readAdditions(producers: u32, name: u32, nameBytes: u32): void {
  const count = readLength();
  for (let i: u64 = 0; i < count && problem == 0; i++) {
    if (!readString()) return;
    const iid = textPtr;
    const length = textLength;
    const ms = readLength();
    const seq = readLength();
    if (problem != 0) return;
    if (!additionPut(producers, name, nameBytes, iid, length, ms, seq)) {
      problemNote(PROBLEM_MEMORY);
    }
  }
}

/** Passes over what `readProducers` reads. */
export function passProducers(): void {
  readLength();
  readLength();
  for (let producers = readLength(); producers != 0 && problem == 0; producers--) {
    passString();
    for (let additions = readLength(); additions != 0 && problem == 0; additions--) {
      passString();
      readLength();
      readLength();
    }
  }
  readLength();
  readLength();
}

/** A stream of which nothing is told but what holds for any has no producers. */
export function readProducers(stream: u32): void {
  const seconds = readLength();
  const most = readLength();
  const count = readLength();
  if (max<u64>(seconds, most) > u32.MAX_VALUE) problemNote(PROBLEM_LENGTH);
  if (problem != 0) return;
  let producers: u32 = 0;
  const isUsual = seconds == keptSeconds(stream) && most == keptMost(stream);
  if (count != 0 || !isUsual) {
    producers = producersNeed(stream);
    if (producers == 0) return problemNote(PROBLEM_MEMORY);
    store<u32>(producers, <u32>seconds, PRODUCERS_SECONDS);
    store<u32>(producers, <u32>most, PRODUCERS_MAX);
  }
  for (let i: u64 = 0; i < count && problem == 0; i++) readProducer(producers);
  const added = readLength();
  const duplicates = readLength();
  if (problem != 0 || (added | duplicates) == 0) return;
  producers = producersNeed(stream);
  if (producers == 0) return problemNote(PROBLEM_MEMORY);
  store<u64>(producers, added, PRODUCERS_ADDED);
  store<u64>(producers, duplicates, PRODUCERS_DUPLICATES);
}
