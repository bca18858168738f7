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
import { OPCODE_AUX } from "../../rdb/layout";
import { put64Bits, putByte, putLength, putString } from "../../rdb/out";

/** "stream-active-times" */
const NAME: u32 = <u32> memory.data<u8>([
  115, 116, 114, 101, 97, 109, 45, 97, 99, 116, 105, 118, 101, 45, 116, 105, 109,
  101, 115,
]);
const NAME_BYTES: u32 = 19;

/** Consumers of a stream; `differ` tells whether any has two different times. */
function countConsumers(stream: u32): u32 {
  differ = false;
  let count: u32 = 0;
  const groups = load<u32>(stream, STREAM_GROUPS);
  for (let i: u32 = 0; i < listCount(groups); i++) {
    const consumers = load<u32>(listAt(groups, i), GROUP_CONSUMERS);
    for (let j: u32 = 0; j < listCount(consumers); j++) {
      const consumer = listAt(consumers, j);
      const activeMs = load<i64>(consumer, CONSUMER_ACTIVE);
      if (activeMs != load<i64>(consumer, CONSUMER_SEEN)) differ = true;
      count++;
    }
  }
  return count;
}
let differ: bool = false;

/** Writes the field of a stream that needs one. */
export function putConsumerTimes(stream: u32): void {
  const count = countConsumers(stream);
  if (!differ) return;
  putByte(OPCODE_AUX);
  putString(NAME, NAME_BYTES);
  putLength(count << 3);
  const groups = load<u32>(stream, STREAM_GROUPS);
  for (let i: u32 = 0; i < listCount(groups); i++) {
    const consumers = load<u32>(listAt(groups, i), GROUP_CONSUMERS);
    for (let j: u32 = 0; j < listCount(consumers); j++) {
      put64Bits(load<u64>(listAt(consumers, j), CONSUMER_ACTIVE));
    }
  }
}

/** The field that was read last, for the stream that follows; 0 if there is none. */
let kept: u32 = 0;
let keptBytes: u32 = 0;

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
    let at = kept;
    const groups = load<u32>(stream, STREAM_GROUPS);
    for (let i: u32 = 0; i < listCount(groups); i++) {
      const consumers = load<u32>(listAt(groups, i), GROUP_CONSUMERS);
      for (let j: u32 = 0; j < listCount(consumers); j++) {
        store<u64>(listAt(consumers, j), load<u64>(at), CONSUMER_ACTIVE);
        at += 8;
      }
    }
  }
  forgetConsumerTimes();
}
