/** Arguments as cross-shard transactions send them: each is `<length>:<bytes>`. */
import { bytesCopy } from "../base/bytes";
import { writeI64 } from "../base/number";
import { argLength, argPtr, frameAppend, frameArgc, frameClear } from "./frame";

const COLON: u32 = 0x3a;
const ZERO: u32 = 0x30;

/** The most bytes that an argument takes besides its own. */
export const PACKED_HEADER_BYTES: u32 = 11;

/** Writes the arguments of the current frame, and returns their length. */
export function framePack(to: u32): u32 {
  let at = to;
  for (let i: u32 = 0; i < frameArgc; i++) {
    const length = argLength(i);
    at += writeI64(at, <i64>length);
    store<u8>(at, COLON);
    bytesCopy(at + 1, argPtr(i), length);
    at += 1 + length;
  }
  return at - to;
}

/** Makes valid packed arguments those of the current frame; false when memory runs out. */
export function frameUnpack(from: u32, bytes: u32): bool {
  frameClear();
  for (let at: u32 = 0; at < bytes;) {
    let length: u32 = 0;
    for (; load<u8>(from + at) != COLON; at++) length = length * 10 + <u32>load<u8>(from + at) - ZERO;
    if (!frameAppend(from + at + 1, length)) return false;
    at += 1 + length;
  }
  return true;
}
