/**
 * The state of the store as the manifest tells it, and edits of it. An edit is
 * one record, so it happens wholly or not at all.
 */

import { ByteReader, ByteWriter, compareBytes } from "./byte_codec.ts";
import { LEVELS } from "./codes.ts";
import {
  type Drop,
  readTableInfo,
  type TableInfo,
  writeTableInfo,
} from "./table_info.ts";

/** A change of the state; what is left out stays. */
export interface Edit {
  /** To level 0 in the order of their age, the oldest first. */
  readonly added?: readonly {
    readonly level: number;
    readonly table: TableInfo;
  }[];
  readonly removed?: readonly {
    readonly level: number;
    readonly number: number;
  }[];
  readonly dropsAdded?: readonly Drop[];
  readonly dropsRemoved?: readonly number[];
  readonly epoch?: number;
  readonly mark?: Uint8Array;
  readonly nextNumber?: number;
  readonly lastDrop?: number;
}

/** Contents of the store. Never changed: edits make another. */
export interface State {
  /** Level 0 the newest first, the others by their keys. */
  readonly levels: readonly (readonly TableInfo[])[];
  readonly drops: readonly Drop[];
  /** The last checkpoint that is in the store; 0 when none. */
  readonly epoch: number;
  /** The mark that the caller gave. */
  readonly mark: Uint8Array;
  /** All numbers of files below are taken. */
  readonly nextNumber: number;
  readonly lastDrop: number;
}

export const EMPTY_STATE: State = {
  levels: Array.from({ length: LEVELS }, () => []),
  drops: [],
  epoch: 0,
  mark: new Uint8Array(),
  nextNumber: 1,
  lastDrop: 0,
};

/** Throws `RangeError` when the edit does not fit the state. */
export function applyEdit(state: State, edit: Edit): State {
  const levels = state.levels.map((tables) => [...tables]);
  for (const { level, number } of edit.removed ?? []) {
    const index = levels[level].findIndex((table) => table.number === number);
    if (index < 0) {
      throw new RangeError(`table ${number} is not in level ${level}`);
    }
    levels[level].splice(index, 1);
  }
  const changed = new Set<number>();
  for (const { level, table } of edit.added ?? []) {
    if (level === 0) levels[0].unshift(table);
    else levels[level].push(table);
    changed.add(level);
  }
  changed.delete(0);
  for (const level of changed) sortLevel(levels[level], level);
  return {
    levels,
    drops: [
      ...state.drops.filter(({ number }) =>
        !edit.dropsRemoved?.includes(number)
      ),
      ...edit.dropsAdded ?? [],
    ],
    epoch: edit.epoch ?? state.epoch,
    mark: edit.mark ?? state.mark,
    nextNumber: edit.nextNumber ?? state.nextNumber,
    lastDrop: edit.lastDrop ?? state.lastDrop,
  };
}

function sortLevel(tables: TableInfo[], level: number): void {
  tables.sort((a, b) => compareBytes(a.first, b.first));
  for (let i = 1; i < tables.length; i++) {
    if (compareBytes(tables[i - 1].last, tables[i].first) >= 0) {
      throw new RangeError(
        `tables ${tables[i - 1].number} and ${
          tables[i].number
        } overlap in level ${level}`,
      );
    }
  }
}

/** The edit that makes a state from nothing. */
export function wholeState(state: State): Edit {
  return {
    added: state.levels.flatMap((tables, level) =>
      (level === 0 ? tables.toReversed() : tables)
        .map((table) => ({ level, table }))
    ),
    dropsAdded: state.drops,
    epoch: state.epoch,
    mark: state.mark,
    nextNumber: state.nextNumber,
    lastDrop: state.lastDrop,
  };
}

// Numbers of fields are part of the format: docs/internals/formats/lsm.md.
const ADDED_FORMAT_1 = 1;
const REMOVED = 2;
const DROP_ADDED = 3;
const DROP_REMOVED = 4;
const EPOCH = 5;
const MARK = 6;
const NEXT_NUMBER = 7;
const LAST_DROP = 8;
const ADDED = 9;

export function encodeEdit(edit: Edit): Uint8Array<ArrayBuffer> {
  const out = new ByteWriter();
  for (const { level, number } of edit.removed ?? []) {
    out.u8(REMOVED);
    out.u8(level);
    out.u32(number);
  }
  for (const { level, table } of edit.added ?? []) {
    out.u8(table.format === 1 ? ADDED_FORMAT_1 : ADDED);
    out.u8(level);
    writeTableInfo(out, table);
  }
  for (const number of edit.dropsRemoved ?? []) {
    out.u8(DROP_REMOVED);
    out.u32(number);
  }
  for (const drop of edit.dropsAdded ?? []) {
    out.u8(DROP_ADDED);
    out.u32(drop.number);
    out.bytes(drop.from);
    out.bytes(drop.to);
  }
  const numbers: [tag: number, value: number | undefined][] = [
    [EPOCH, edit.epoch],
    [NEXT_NUMBER, edit.nextNumber],
    [LAST_DROP, edit.lastDrop],
  ];
  for (const [tag, value] of numbers) {
    if (value === undefined) continue;
    out.u8(tag);
    out.u64(value);
  }
  if (edit.mark !== undefined) {
    out.u8(MARK);
    out.bytes(edit.mark);
  }
  return out.finish();
}

/** Throws `RangeError` when the record is not an edit. */
export function decodeEdit(bytes: Uint8Array): Edit {
  const record = new ByteReader(bytes);
  const added = [];
  const removed = [];
  const dropsAdded: Drop[] = [];
  const dropsRemoved: number[] = [];
  const scalars: {
    epoch?: number;
    mark?: Uint8Array;
    nextNumber?: number;
    lastDrop?: number;
  } = {};
  while (!record.isAtEnd) {
    const tag = record.u8();
    if (tag === ADDED || tag === ADDED_FORMAT_1) {
      added.push({
        level: readLevel(record),
        table: readTableInfo(record, tag === ADDED),
      });
    } else if (tag === REMOVED) {
      removed.push({ level: readLevel(record), number: record.u32() });
    } else if (tag === DROP_ADDED) {
      dropsAdded.push({
        number: record.u32(),
        from: record.bytes(),
        to: record.bytes(),
      });
    } else if (tag === DROP_REMOVED) dropsRemoved.push(record.u32());
    else if (tag === EPOCH) scalars.epoch = record.u64();
    else if (tag === MARK) scalars.mark = record.bytes();
    else if (tag === NEXT_NUMBER) scalars.nextNumber = record.u64();
    else if (tag === LAST_DROP) scalars.lastDrop = record.u64();
    else throw new RangeError(`unknown field ${tag}`);
  }
  return { added, removed, dropsAdded, dropsRemoved, ...scalars };
}

function readLevel(record: ByteReader): number {
  const level = record.u8();
  if (level >= LEVELS) throw new RangeError(`invalid level ${level}`);
  return level;
}
