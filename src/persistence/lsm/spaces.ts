/**
 * Ranges of the store's keys; asm/keyspace/cold_value.ts draws the keys. Each
 * database has a space, and beside it a space of times.
 */

import { keySlot } from "../../base/key_slot.ts";
import { KEY_HEAD_BYTES, SPACE_OF_TIMES } from "../../core/mod.ts";
import type { TableInfo } from "./table_info.ts";

/** A range of keys, `to` not included. */
export interface KeyRange {
  readonly from: Uint8Array<ArrayBuffer>;
  readonly to: Uint8Array<ArrayBuffer>;
}

/** Bytes before the name in a key. */
export const NAME_AT = KEY_HEAD_BYTES;
/** Bytes before the name in an entry of a space of times. */
export const TIME_NAME_AT = 12;
const TIMES = SPACE_OF_TIMES >>> 0;
/** Holds what belongs to no database. */
export const SERVER_SPACE = 0;

/** The start of a key that is being made. A view of each new key would allocate a buffer for it. */
const HEAD = new Uint8Array(TIME_NAME_AT);
const HEAD_VIEW = new DataView(HEAD.buffer);

function bound(space: number): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(4);
  new DataView(bytes.buffer).setUint32(0, space);
  return bytes;
}

/** All keys of a database. */
export function spaceRange(space: number): KeyRange {
  return { from: bound(space), to: bound(space + 1) };
}

/** Places of keys in a slot: that of a key is its slot times this, plus its hash. */
export const SLOT_PLACES = 2 ** 32;

/** The slot in a key of a database. */
export function slotOf(key: Uint8Array): number {
  return key[4] << 8 | key[5];
}

/** Keys of a database from a place on. */
export function placeRange(space: number, place: number): KeyRange {
  return { from: placeKey(space, place), to: bound(space + 1) };
}

/** Keys of a slot from a place on. */
export function slotRange(
  space: number,
  slot: number,
  place: number,
): KeyRange {
  const start = slot * SLOT_PLACES;
  const end = start + SLOT_PLACES;
  return {
    from: placeKey(space, Math.min(end, Math.max(place, start))),
    to: placeKey(space, end),
  };
}

function placeKey(space: number, place: number): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(NAME_AT);
  const view = new DataView(bytes.buffer);
  view.setUint32(0, space);
  view.setUint16(4, Math.floor(place / SLOT_PLACES));
  view.setUint32(6, place % SLOT_PLACES);
  return bytes;
}

/** All times of a database. */
export function allTimesRange(space: number): KeyRange {
  return spaceRange(space + TIMES);
}

/** The entry of a key in the expiry index of its space. */
export function timeKey(
  space: number,
  whenMs: bigint,
  name: Uint8Array,
): Uint8Array<ArrayBuffer> {
  HEAD_VIEW.setUint32(0, space + TIMES);
  HEAD_VIEW.setBigUint64(4, whenMs);
  const bytes = new Uint8Array(TIME_NAME_AT + name.length);
  bytes.set(HEAD);
  bytes.set(name, TIME_NAME_AT);
  return bytes;
}

/** The key that an entry of the expiry index names. `hash` is XXH64 with the store's seed. */
export function keyOfTime(
  entry: Uint8Array,
  hash: (name: Uint8Array) => bigint,
): Uint8Array<ArrayBuffer> {
  const name = entry.subarray(TIME_NAME_AT);
  HEAD_VIEW.setUint32(0, spaceOf(entry) - TIMES);
  HEAD_VIEW.setUint16(4, keySlot(name));
  HEAD_VIEW.setUint32(6, Number(BigInt.asUintN(64, hash(name)) >> 32n));
  const bytes = new Uint8Array(NAME_AT + name.length);
  bytes.set(HEAD.subarray(0, NAME_AT));
  bytes.set(name, NAME_AT);
  return bytes;
}

/** The space that any key of the store begins with. */
export function spaceOf(key: Uint8Array): number {
  return (key[0] << 24 | key[1] << 16 | key[2] << 8 | key[3]) >>> 0;
}

/** The last space that has entries in the expiry index, which ends the store; 0 if none has. */
export function indexedSpaceMax(tables: readonly TableInfo[]): number {
  return tables.reduce(
    (max, { last }) => Math.max(max, spaceOf(last) - TIMES),
    0,
  );
}

/** The time in a key of `allTimesRange`, milliseconds. */
export function timeOf(key: Uint8Array): number {
  return Number(
    new DataView(key.buffer, key.byteOffset).getBigUint64(4),
  );
}

/** The key of what the server keeps under a name. */
export function serverKey(name: string): Uint8Array<ArrayBuffer> {
  const text = new TextEncoder().encode(name);
  const bytes = new Uint8Array(4 + text.length);
  bytes.set(text, 4);
  return bytes;
}

/** The least key that is above this one. */
export function successor(key: Uint8Array): Uint8Array {
  const next = new Uint8Array(key.length + 1);
  next.set(key);
  return next;
}
