/** Numbers of C structures as bytes, in text. */

import { toLong } from "./arguments.ts";
import type { Field } from "./struct_format.ts";

const { fromCharCode } = String;

const view = new DataView(new ArrayBuffer(8));

export function packNumber(
  { kind, size, isLittle }: Field,
  value: number,
): string {
  return kind === "float"
    ? packFloat(value, size, isLittle)
    : packInteger(value, size, isLittle);
}

export function unpackNumber(
  { kind, size, isLittle }: Field,
  data: string,
  place: number,
): number {
  return kind === "float"
    ? unpackFloat(data, place, size, isLittle)
    : unpackInteger(data, place, size, isLittle, kind === "signed");
}

/** A number as a `long`, of which the bytes above the eighth are 0. */
function packInteger(
  value: number,
  size: number,
  isLittle: boolean,
): string {
  if (size <= 4 && (value | 0) === value) {
    return packSmall(value, size, isLittle);
  }
  let text = "";
  let rest = BigInt.asUintN(64, toLong(value));
  for (let index = 0; index < size; index++) {
    const byte = String.fromCharCode(Number(rest & 0xffn));
    text = isLittle ? text + byte : byte + text;
    rest >>= 8n;
  }
  return text;
}

function packFloat(
  value: number,
  size: number,
  isLittle: boolean,
): string {
  if (size === 4) view.setFloat32(0, value, isLittle);
  else view.setFloat64(0, value, isLittle);
  let text = "";
  for (let index = 0; index < size; index++) {
    text += String.fromCharCode(view.getUint8(index));
  }
  return text;
}

function unpackFloat(
  data: string,
  place: number,
  size: number,
  isLittle: boolean,
): number {
  for (let index = 0; index < size; index++) {
    view.setUint8(index, data.charCodeAt(place + index));
  }
  return size === 4
    ? view.getFloat32(0, isLittle)
    : view.getFloat64(0, isLittle);
}

function unpackInteger(
  data: string,
  place: number,
  size: number,
  isLittle: boolean,
  isSigned: boolean,
): number {
  if (size >= 1 && size <= 4) {
    let bits = 0;
    for (let index = 0; index < size; index++) {
      const at = isLittle ? place + size - 1 - index : place + index;
      bits = (bits << 8) | data.charCodeAt(at);
    }
    const unused = 32 - 8 * size;
    return isSigned ? (bits << unused) >> unused : bits >>> 0;
  }
  let value = 0n;
  for (let index = 0; index < size; index++) {
    const at = isLittle ? place + size - 1 - index : place + index;
    value = BigInt.asUintN(64, (value << 8n) | BigInt(data.charCodeAt(at)));
  }
  if (!isSigned) return Number(value);
  // C shifts by the count modulo 64.
  const shift = BigInt((size * 8 - 1) & 63);
  const mask = BigInt.asUintN(64, ((1n << 64n) - 1n) << shift);
  if ((value & mask) !== 0n) value |= mask;
  return Number(BigInt.asIntN(64, value));
}

/** An integer of 32 bits, in up to 4 bytes. */
function packSmall(value: number, size: number, isLittle: boolean): string {
  const [first, second] = [value & 0xff, value >>> 8 & 0xff];
  if (size === 1) return fromCharCode(first);
  if (size === 2) {
    return isLittle ? fromCharCode(first, second) : fromCharCode(second, first);
  }
  const [third, fourth] = [value >>> 16 & 0xff, value >>> 24];
  if (size === 4) {
    return isLittle
      ? fromCharCode(first, second, third, fourth)
      : fromCharCode(fourth, third, second, first);
  }
  if (size === 0) return "";
  return isLittle
    ? fromCharCode(first, second, third)
    : fromCharCode(third, second, first);
}
