import { assert } from "../../base/assert.ts";
import {
  LSM_FILTER_LINE_BYTES,
  LSM_FILTER_PARTITION_STORED_BYTES,
  LSM_FILTER_PROBES_MAX,
  LSM_FORMAT_VERSION,
  LSM_TRAILER_BYTES,
} from "../../core/mod.ts";
import type { ByteReader, ByteWriter } from "./byte_codec.ts";
import { compareBytes } from "./byte_codec.ts";

/** A table as the manifest describes it: enough to use it without opening it. */
export interface TableInfo {
  readonly number: number;
  /** The format version of its file. From 2 on, its filter and index are partitioned. */
  readonly format: number;
  readonly fileBytes: number;
  /** Its first key and its last. */
  readonly first: Uint8Array;
  readonly last: Uint8Array;
  /** Tombstones included. */
  readonly entries: number;
  readonly tombstones: number;
  readonly keyBytes: number;
  readonly valueBytes: number;
  /** Of the checkpoints whose entries it holds, the first and the last. */
  readonly epochFrom: number;
  readonly epochTo: number;
  /** Drops with higher numbers hide entries of it. */
  readonly dropsApplied: number;
  /** The top-level index, or the whole index in format 1. */
  readonly indexOffset: number;
  readonly indexStored: number;
  readonly filterOffset: number;
  /** The size of all partitions; 0 when it has no filter. */
  readonly filterStored: number;
  /** 0 without a filter, and in format 1, whose filter holds this number. */
  readonly filterProbes: number;
  /** They follow the filter, from format 3 on. */
  readonly fingerprintPartitions: number;
}

/** Hides the keys from `from` up to, not including, `to` in older tables. */
export interface Drop {
  readonly number: number;
  readonly from: Uint8Array;
  readonly to: Uint8Array;
}

export function writeTableInfo(out: ByteWriter, table: TableInfo): void {
  out.u32(table.number);
  out.u32(table.fileBytes);
  out.bytes(table.first);
  out.bytes(table.last);
  out.u64(table.entries);
  out.u64(table.tombstones);
  out.u64(table.keyBytes);
  out.u64(table.valueBytes);
  out.u64(table.epochFrom);
  out.u64(table.epochTo);
  out.u32(table.dropsApplied);
  out.u32(table.indexOffset);
  out.u32(table.indexStored);
  out.u32(table.filterOffset);
  out.u32(table.filterStored);
  if (table.format === 1) return;
  assert(isValidFormat(table), "the SSTable's format and filter are valid");
  out.u8(table.format);
  out.u8(table.filterProbes);
  if (table.format >= 3) out.u32(table.fingerprintPartitions);
}

/** Whether a table's format is a partitioned one, and its filter consists of whole lines. */
function isValidFormat(table: TableInfo): boolean {
  const { format, filterStored, filterProbes, fingerprintPartitions } = table;
  if (format < 2 || format > LSM_FORMAT_VERSION) return false;
  if (filterStored === 0) return fingerprintPartitions === 0;
  const lastBytes = (filterStored - 1) % LSM_FILTER_PARTITION_STORED_BYTES + 1 -
    LSM_TRAILER_BYTES;
  return lastBytes > 0 && lastBytes % LSM_FILTER_LINE_BYTES === 0 &&
    table.filterOffset + filterStored +
        fingerprintPartitions * LSM_FILTER_PARTITION_STORED_BYTES <=
      table.indexOffset &&
    filterProbes >= 1 && filterProbes <= LSM_FILTER_PROBES_MAX;
}

/** @param hasFormat whether the descriptor names its format, as from format 2 on */
export function readTableInfo(
  record: ByteReader,
  hasFormat: boolean,
): TableInfo {
  const table = {
    number: record.u32(),
    fileBytes: record.u32(),
    first: record.bytes(),
    last: record.bytes(),
    entries: record.u64(),
    tombstones: record.u64(),
    keyBytes: record.u64(),
    valueBytes: record.u64(),
    epochFrom: record.u64(),
    epochTo: record.u64(),
    dropsApplied: record.u32(),
    indexOffset: record.u32(),
    indexStored: record.u32(),
    filterOffset: record.u32(),
    filterStored: record.u32(),
    format: hasFormat ? record.u8() : 1,
    filterProbes: hasFormat ? record.u8() : 0,
    fingerprintPartitions: 0,
  };
  if (table.format >= 3) table.fingerprintPartitions = record.u32();
  if (hasFormat && !isValidFormat(table)) {
    throw new RangeError("invalid SSTable format or filter");
  }
  if (compareBytes(table.first, table.last) > 0) {
    throw new RangeError("SSTable keys are out of order");
  }
  return table;
}

/** Whether a table may hold keys from `from` to `to`, both included. */
export function overlaps(
  table: TableInfo,
  from: Uint8Array,
  to: Uint8Array,
): boolean {
  return compareBytes(table.first, to) <= 0 &&
    compareBytes(from, table.last) <= 0;
}

/** Whether a drop hides something in a table, or may. */
export function isAffected(table: TableInfo, drop: Drop): boolean {
  return drop.number > table.dropsApplied &&
    compareBytes(table.first, drop.to) < 0 &&
    compareBytes(drop.from, table.last) <= 0;
}

/** Whether a drop hides all of a table. */
export function isCovered(table: TableInfo, drop: Drop): boolean {
  return drop.number > table.dropsApplied &&
    compareBytes(drop.from, table.first) <= 0 &&
    compareBytes(table.last, drop.to) < 0;
}

/** The least and the greatest key of tables; there must be one. */
export function keyRange(
  tables: readonly TableInfo[],
): { readonly from: Uint8Array; readonly to: Uint8Array } {
  let { first: from, last: to } = tables[0];
  for (const { first, last } of tables) {
    if (compareBytes(first, from) < 0) from = first;
    if (compareBytes(last, to) > 0) to = last;
  }
  return { from, to };
}

export function sumBytes(tables: readonly TableInfo[]): number {
  return tables.reduce((sum, table) => sum + table.fileBytes, 0);
}

/** The bytes of a table's filter and index. */
export function indexBytesOf(table: TableInfo): number {
  return table.fileBytes - (table.filterOffset || table.indexOffset) -
    table.fingerprintPartitions * LSM_FILTER_PARTITION_STORED_BYTES;
}

/** The same of all levels. */
export function sumIndexBytes(
  { levels }: { levels: readonly (readonly TableInfo[])[] },
): number {
  return levels.flat().reduce((sum, table) => sum + indexBytesOf(table), 0);
}

/** The level and number of each table that matches, as an edit names them. */
export function placesOf(
  levels: readonly (readonly TableInfo[])[],
  matches: (table: TableInfo) => boolean,
): { level: number; number: number }[] {
  return levels.flatMap((tables, level) =>
    tables.filter(matches).map(({ number }) => ({ level, number }))
  );
}
