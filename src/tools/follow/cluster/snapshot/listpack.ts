/**
 * Elements of a listpack, Redis's compact form of a short list:
 *
 *   u32 bytes, u16 elements, elements, 0xff
 *
 * An element is its encoding, its contents, and the length of both for those who read
 * backwards.
 */

import { toBytes } from "../../../../base/byte_string.ts";
import { RdbProblem } from "./rdb_input.ts";

const HEADER_BYTES = 6;
const END = 0xff;

/** See the top of the file. */
export function* listpackElements(pack: Uint8Array): Generator<Uint8Array> {
  const view = new DataView(pack.buffer, pack.byteOffset, pack.length);
  for (let at = HEADER_BYTES; pack[at] !== END;) {
    const first = pack[at];
    // Bytes of the encoding and the contents, and the contents.
    let bytes: number;
    let element: Uint8Array;
    const text = (headBytes: number, length: number) => {
      bytes = headBytes + length;
      return pack.subarray(at + headBytes, at + bytes);
    };
    const number = (length: number, value: number | bigint) => {
      bytes = length;
      return toBytes(String(value));
    };
    if (first < 0x80) element = number(1, first);
    else if (first < 0xc0) element = text(1, first & 63);
    else if (first < 0xe0) {
      element = number(2, ((first & 31) << 8 | pack[at + 1]) << 19 >> 19);
    } else if (first < 0xf0) {
      element = text(2, (first & 15) << 8 | pack[at + 1]);
    } else if (first === 0xf0) element = text(5, view.getUint32(at + 1, true));
    else if (first === 0xf1) element = number(3, view.getInt16(at + 1, true));
    else if (first === 0xf2) {
      element = number(4, view.getInt32(at, true) >> 8);
    } else if (first === 0xf3) element = number(5, view.getInt32(at + 1, true));
    else if (first === 0xf4) {
      element = number(9, view.getBigInt64(at + 1, true));
    } else throw new RdbProblem("corrupt listpack");
    yield element;
    at += bytes!;
    at += lengthBytes(bytes!, pack[at]);
  }
}

/**
 * Bytes of the length behind an element, seven bits a byte. Before Redis 8.8, a length
 * that just fills two or more bytes has a zero in front.
 */
function lengthBytes(length: number, first: number): number {
  const bytes = Math.ceil((32 - Math.clz32(length)) / 7);
  return first === 0 ? bytes + 1 : bytes;
}
