/** Lua values to MessagePack, as latin1 text. */

import type { LuaState } from "./fengari.ts";
import { countValue } from "./interrupt.ts";
import { announceText } from "./meter.ts";
import type { Order } from "./shapes.ts";
import { entry, Table } from "./table.ts";
import { Phrase, TextWriter } from "./text_writer.ts";

/** A table deeper than this becomes nil: so circles end. */
const DEPTH_MAX = 16;
/** Bytes of V8's heap that a piece may take, about. */
const PIECE_BYTES = 64;

const writer = new TextWriter();
const view = new DataView(new ArrayBuffer(8));

/** All values, one after the other. */
export function packValues(
  state: LuaState,
  values: readonly unknown[],
): string {
  try {
    for (let index = 0; index < values.length; index++) {
      packValue(state, values[index], 0);
    }
    return writer.text();
  } finally {
    writer.clear();
  }
}

function packValue(state: LuaState, value: unknown, depth: number): void {
  countValue(state, PIECE_BYTES);
  switch (typeof value) {
    case "string":
      return packText(value);
    case "number":
      return packNumber(value);
    case "boolean":
      return writer.put(value ? 0xc3 : 0xc2);
  }
  if (value instanceof Table && depth < DEPTH_MAX) {
    packTable(state, value, depth);
  } else writer.put(0xc0);
}

/** A tag and the lowest 1, 2 or 4 bytes of an integer. */
function packTagged(tag: number, size: number, value: number): void {
  writer.put(tag);
  if (size === 4) return packWord(value);
  if (size === 2) writer.put(value >>> 8 & 0xff);
  writer.put(value & 0xff);
}

function packWord(value: number): void {
  writer.put(value >>> 24);
  writer.put(value >>> 16 & 0xff);
  writer.put(value >>> 8 & 0xff);
  writer.put(value & 0xff);
}

function packText(text: string): void {
  const { length } = text;
  announceText(text);
  if (length < 32) writer.put(0xa0 | length);
  else if (length <= 0xff) packTagged(0xd9, 1, length);
  else if (length <= 0xffff) packTagged(0xda, 2, length);
  else packTagged(0xdb, 4, length);
  writer.add(text);
}

function packNumber(value: number): void {
  const isInteger = Number.isInteger(value) && value >= -(2 ** 63) &&
    value < 2 ** 63;
  if (isInteger) return value < 0 ? packNegative(value) : packPositive(value);
  if (Math.fround(value) === value) {
    view.setFloat32(0, value);
    return packTagged(0xca, 4, view.getUint32(0));
  }
  view.setFloat64(0, value);
  packTagged(0xcb, 4, view.getUint32(0));
  packWord(view.getUint32(4));
}

function packPositive(value: number): void {
  if (value <= 127) writer.put(value);
  else if (value <= 0xff) packTagged(0xcc, 1, value);
  else if (value <= 0xffff) packTagged(0xcd, 2, value);
  else if (value <= 0xffffffff) packTagged(0xce, 4, value);
  else packLong(0xcf, value);
}

function packNegative(value: number): void {
  if (value >= -32) writer.put(value & 0xff);
  else if (value >= -128) packTagged(0xd0, 1, value);
  else if (value >= -32768) packTagged(0xd1, 2, value);
  else if (value >= -2147483648) packTagged(0xd2, 4, value);
  else packLong(0xd3, value);
}

/** An integer of 64 bits. */
function packLong(tag: number, value: number): void {
  packTagged(tag, 4, Math.floor(value / 2 ** 32));
  packWord(value);
}

/** The head of a list or a map. The tag for a count of 32 bits follows `medium`. */
function packCount(count: number, short: number, medium: number): void {
  if (count <= 15) writer.put(short | count);
  else if (count <= 0xffff) packTagged(medium, 2, count);
  else packTagged(medium + 1, 4, count);
}

/** Names with their lengths, as they stand before the values of a record. */
function packNames({ keys }: Order): Phrase[] {
  return keys.map((key) => {
    const { length } = key as string;
    const head = length < 32 ? [0xa0 | length] : [0xd9, length];
    return new Phrase(String.fromCharCode(...head) + key);
  });
}

function packRecord(
  state: LuaState,
  values: readonly unknown[],
  order: Order,
  depth: number,
): void {
  const names = order.msgpack ??= packNames(order);
  const { places } = order;
  packCount(places.length, 0x80, 0xde);
  for (let index = 0; index < places.length; index++) {
    writer.addPhrase(names[index]);
    packValue(state, values[places[index]], depth + 1);
  }
}

function packList(
  state: LuaState,
  items: readonly unknown[],
  length: number,
  depth: number,
): void {
  packCount(length, 0x90, 0xdc);
  for (let index = 0; index < length; index++) {
    packValue(state, items[index], depth + 1);
  }
}

function packTable(state: LuaState, table: Table, depth: number): void {
  const length = table.listLength();
  if (length > 0) return packList(state, table.array, length, depth);
  const order = table.recordOrder();
  if (order !== undefined && order.places.length > 0) {
    return packRecord(state, table.nodes!.values, order, depth);
  }
  let count = 0;
  let max = 0;
  let isArray = true;
  for (let key: unknown = undefined; table.next(key); key = entry.key) {
    count++;
    countValue(state, 0);
    const index = entry.key;
    if (
      typeof index !== "number" || !(index > 0) || index >= 2 ** 31 ||
      !Number.isInteger(index)
    ) isArray = false;
    else if (index > max) max = index;
  }
  if (isArray && max === count) {
    packCount(count, 0x90, 0xdc);
    for (let index = 1; index <= count; index++) {
      packValue(state, table.getNumber(index), depth + 1);
    }
    return;
  }
  packCount(count, 0x80, 0xde);
  for (let key: unknown = undefined; table.next(key);) {
    ({ key } = entry);
    const { value } = entry;
    packValue(state, key, depth + 1);
    packValue(state, value, depth + 1);
  }
}
