/** Chunks and payloads of time series, built without the code under test. */

import { fromBytes } from "../../../../src/base/byte_string.ts";

/** The argument of `TS.LOADCHUNK` for a compressed chunk of one sample. */
export function chunkOfOne(timestamp: number, value: number): string {
  const record = new DataView(new ArrayBuffer(88));
  record.setBigInt64(0, BigInt(timestamp), true);
  record.setUint32(8, 1, true);
  record.setBigInt64(16, BigInt(timestamp), true);
  record.setFloat64(24, value, true);
  record.setFloat64(32, value, true);
  record.setUint16(48, 0x2020, true);
  return fromBytes(new Uint8Array(record.buffer));
}

/** A part of a module value: an integer, a double or a string. */
export type Part = bigint | number | string;

function lengthOf(value: bigint): string {
  if (value < 64n) return String.fromCharCode(Number(value));
  const bytes = new DataView(new ArrayBuffer(9));
  bytes.setUint8(0, 0x81);
  bytes.setBigUint64(1, value);
  return fromBytes(new Uint8Array(bytes.buffer));
}

function encodePart(part: Part): string {
  if (typeof part === "bigint") return `\x02${lengthOf(part)}`;
  if (typeof part === "string") {
    return `\x05${lengthOf(BigInt(part.length))}${part}`;
  }
  return `\x04${fromBytes(new Uint8Array(Float64Array.of(part).buffer))}`;
}

/** A value of the type `TSDB-TYPE` in RDB, without a footer. */
export function moduleValue(version: number, parts: readonly Part[]): string {
  const id = lengthOf(0x4d20c1f9360f1000n + BigInt(version));
  return `\x07${id}${parts.map(encodePart).join("")}\x00`;
}
