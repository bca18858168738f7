/**
 * When consumers were given something last. The form of streams that Redis 7.0
 * loads has no place for it, so a snapshot tells it in an AUX field in front of the
 * key, which every Redis passes over: 8 bytes a consumer, in the order of the
 * stream's groups and their consumers. Without it, a consumer counts as given
 * something when it was last seen, as Redis 7.4 has it.
 */
import { alloc, free } from "../../base/memory";
import { listAt, listCount } from "./groups";
import {
  CONSUMER_ACTIVE,
  CONSUMER_SEEN,
  GROUP_CONSUMERS,
  STREAM_GROUPS,
} from "./layout";
import { read64 } from "../../rdb/input";
import { OPCODE_AUX } from "../../rdb/layout";
import { put64Bits, putByte, putLength, putString } from "../../rdb/out";

/** "stream-active-times" */
const NAME: u32 = <u32> memory.data<u8>([
  115, 116, 114, 101, 97, 109, 45, 97, 99, 116, 105, 118, 101, 45, 116, 105, 109,
  101, 115,
]);
const NAME_BYTES: u32 = 19;

/** Calls back with each consumer of a stream, and returns their number. */
function eachConsumer(stream: u32, visit: (consumer: u32) => void): u32 {
  let count: u32 = 0;
  const groups = load<u32>(stream, STREAM_GROUPS);
  for (let i: u32 = 0; i < listCount(groups); i++) {
    const consumers = load<u32>(listAt(groups, i), GROUP_CONSUMERS);
    for (let j: u32 = 0; j < listCount(consumers); j++, count++) visit(listAt(consumers, j));
  }
  return count;
}

/** Consumers of a stream; `differ` tells whether any has two different times. */
function countConsumers(stream: u32): u32 {
  differ = false;
  return eachConsumer(stream, (consumer: u32): void => {
    if (load<i64>(consumer, CONSUMER_ACTIVE) != load<i64>(consumer, CONSUMER_SEEN)) differ = true;
  });
}
let differ: bool = false;

function putTime(consumer: u32): void {
  put64Bits(load<u64>(consumer, CONSUMER_ACTIVE));
}

/** Writes the field of a stream that needs one. */
export function putConsumerTimes(stream: u32): void {
  const count = countConsumers(stream);
  if (!differ) return;
  putByte(OPCODE_AUX);
  putString(NAME, NAME_BYTES);
  putLength(count << 3);
  eachConsumer(stream, putTime);
}

/** Writes the times behind a stream that leaves the heap, and then how many bytes they take. */
export function encodeActiveTimes(stream: u32): void {
  put64Bits(eachConsumer(stream, putTime) << 3);
}

/** Reads what `encodeActiveTimes` has written. */
export function readActiveTimes(stream: u32): void {
  eachConsumer(stream, (consumer: u32): void => store<u64>(consumer, read64(), CONSUMER_ACTIVE));
}

/** The field that was read last, for the stream that follows; 0 if there is none. */
let kept: u32 = 0;
let keptBytes: u32 = 0;
/** Its next time, while it is taken. */
let keptAt: u32 = 0;

export function hasConsumerTimes(): bool {
  return kept != 0;
}

export function forgetConsumerTimes(): void {
  free(kept);
  kept = 0;
}

/** Keeps a field if it is one of these. */
export function keepConsumerTimes(
  name: u32,
  nameLength: u32,
  value: u32,
  length: u32,
): bool {
  const isTimes = nameLength == NAME_BYTES &&
    memory.compare(name, NAME, NAME_BYTES) == 0;
  if (!isTimes) return false;
  forgetConsumerTimes();
  kept = alloc(length);
  keptBytes = length;
  if (kept != 0) memory.copy(kept, value, length);
  return true;
}

/** Gives the consumers of the stream just read what was kept, if it is about them. */
export function takeConsumerTimes(stream: u32): void {
  if (kept == 0) return;
  if (countConsumers(stream) << 3 == keptBytes) {
    keptAt = kept;
    eachConsumer(stream, (consumer: u32): void => {
      store<u64>(consumer, load<u64>(keptAt), CONSUMER_ACTIVE);
      keptAt += 8;
    });
  }
  forgetConsumerTimes();
}
