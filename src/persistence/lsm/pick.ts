/**
 * Which tables to compact next. Levels' sizes follow that of the last one:
 * each may be a `levelFactor`th of the one below, down to `baseBytes`; levels
 * above the one where that ends stay empty, and level 0 is compacted into it.
 * So nine tenths of the data are in the last level, however much there is.
 */

import { MERGED_TABLES_MAX } from "../../base/limits.ts";
import { compareBytes } from "./byte_codec.ts";
import { LEVELS } from "./codes.ts";
import type { State } from "./edit.ts";
import type { LsmOptions } from "./options.ts";
import {
  type Drop,
  isAffected,
  keyRange,
  overlaps,
  sumBytes,
  type TableInfo,
} from "./table_info.ts";
import type { MeasureJob } from "./table_worker.ts";

/** Level 0 is merged within itself while it overlaps this many times its size. */
const LEVEL_0_SMALL_RATIO = 3;
/** The same below `baseBytes`, where the space that it takes meanwhile matters less. */
const LEVEL_0_TINY_RATIO = 1.25;
/** A merge within level 0 includes an older table of up to this times the newer ones. */
const TIER_RATIO = 1.25;
/** One checkpoint can bring more. Beyond this, a merge would read a table anew for each block. */
const LEVEL_0_MERGED_MAX = MERGED_TABLES_MAX - LEVELS;
/** A compaction reclaims space if at least this share of its input is garbage. */
const GARBAGE_SHARE_MIN = 1 / 10;

/** A compaction. */
export interface Task {
  readonly fromLevel: number;
  readonly toLevel: number;
  /** Of `fromLevel`. */
  readonly upper: readonly TableInfo[];
  /** Of `toLevel`; nothing where that is `fromLevel`. */
  readonly lower: readonly TableInfo[];
  /** Nothing below may hold a key of these tables. */
  readonly isBottom: boolean;
  /** The tables need only change their level. */
  readonly isMove: boolean;
}

/** The level that level 0 goes to, and how large each may be. */
export interface Shape {
  readonly base: number;
  readonly limits: readonly number[];
}

type ShapeOptions = Pick<LsmOptions, "baseBytes" | "levelFactor">;
type PickOptions = ShapeOptions & Pick<LsmOptions, "level0Compact">;

export function shapeOf(
  levels: State["levels"],
  options: ShapeOptions,
): Shape {
  const last = LEVELS - 1;
  const limits = new Array<number>(LEVELS).fill(0);
  let bytes = sumBytes(levels[last]);
  // The levels above may hold more than the last one does yet.
  for (let level = 1; level < last; level++) {
    bytes = Math.max(bytes, sumBytes(levels[level]));
  }
  limits[last] = Infinity;
  let base = last;
  let limit = bytes;
  while (base > 1 && limit > options.baseBytes * options.levelFactor) {
    base--;
    limit /= options.levelFactor;
    limits[base] = Math.max(limit, options.baseBytes);
  }
  return { base, limits };
}

/** How far writers should hold back. */
export interface Pressure {
  readonly level0Tables: number;
  readonly state: "none" | "slow" | "stop";
  /** From 0, when writers need not slow down, to 1, when they must stop. */
  readonly fraction: number;
}

/** The pressure on writers, by the tables in level 0. */
export function pressureOf(
  state: State,
  options: Pick<LsmOptions, "level0Slow" | "level0Stop">,
): Pressure {
  const level0Tables = state.levels[0].length;
  const { level0Slow, level0Stop } = options;
  const fraction = Math.min(
    1,
    Math.max(0, (level0Tables - level0Slow + 1) / (level0Stop - level0Slow)),
  );
  const name = level0Tables >= level0Stop
    ? "stop"
    : level0Tables >= level0Slow
    ? "slow"
    : "none";
  return { level0Tables, state: name, fraction };
}

/**
 * The bytes that compaction has to rewrite until every level is within its limit. The
 * excess of a level is merged with a proportional part of the next, and moves there.
 */
export function pendingBytesOf(state: State, options: PickOptions): number {
  const { levels } = state;
  const { base, limits } = shapeOf(levels, options);
  const isLevel0Full = levels[0].length >= options.level0Compact;
  let arriving = 0;
  let pending = 0;
  if (isLevel0Full) {
    const task = fullLevel0Task(state, base, options);
    if (!task.isMove) pending = sumBytes(task.upper) + sumBytes(task.lower);
    if (task.toLevel !== 0) arriving = sumBytes(task.upper);
  }
  for (let level = 1; level < LEVELS - 1; level++) {
    if (level < base && levels[level].length === 0) continue;
    const bytes = sumBytes(levels[level]) + arriving;
    arriving = Math.max(0, bytes - limits[level]);
    if (arriving === 0) continue;
    pending += arriving * (1 + sumBytes(levels[level + 1]) / bytes);
  }
  return Math.round(pending);
}

/** Where each level was compacted last: the next time goes on from there. */
export type Pointers = Map<number, Uint8Array>;

/**
 * The most urgent compaction, or `null` if none is wanted. Tables whose number
 * is in `excluded`, because they cannot be read, are left where they are.
 */
export function pickTask(
  state: State,
  options: PickOptions,
  pointers: Pointers,
  excluded: ReadonlySet<number>,
): Task | null {
  const { base, limits } = shapeOf(state.levels, options);
  const candidates: { score: number; level: number }[] = [{
    score: state.levels[0].length / options.level0Compact,
    level: 0,
  }];
  for (let level = 1; level < LEVELS - 1; level++) {
    const bytes = sumBytes(state.levels[level]);
    // A level above the base is left over from when there was more, or less.
    const score = level < base ? (bytes > 0 ? 1.5 : 0) : bytes / limits[level];
    candidates.push({ score, level });
  }
  candidates.sort((a, b) => b.score - a.score);
  for (const { score, level } of candidates) {
    if (score < 1) break;
    const task = level === 0
      ? fullLevel0Task(state, base, options)
      : levelTask(state, level, pointers, excluded);
    if (task !== null && isPossible(task, excluded)) return task;
  }
  return dropTask(state, excluded);
}

/**
 * The next step on the way to all tables being in the last level, each key there
 * once and none that is deleted; `null` when that is so, or cannot be.
 */
export function pickSinking(
  state: State,
  pointers: Pointers,
  excluded: ReadonlySet<number>,
): Task | null {
  const last = LEVELS - 1;
  const level = state.levels.findIndex((tables) => tables.length > 0);
  if (level < 0 || level === last) return null;
  const task = level === 0
    ? level0Task(state, last)
    : levelTask(state, level, pointers, excluded);
  return task !== null && isPossible(task, excluded) ? task : null;
}

/** The measured garbage of tables, in uncompressed bytes (garbage.ts). */
export type Garbage = WeakMap<TableInfo, number>;

/**
 * The next step in reclaiming space: a table to measure, a compaction whose input
 * has enough garbage, or `null` if there is neither. Levels are taken from the top,
 * so that a table is not measured just before it is rewritten.
 */
export function pickReclaiming(
  state: State,
  options: ShapeOptions,
  garbage: Garbage,
  excluded: ReadonlySet<number>,
): Task | MeasureJob | null {
  const { levels } = state;
  const { base } = shapeOf(levels, options);
  for (let level = 0; level < LEVELS - 1; level++) {
    if (levels[level].length === 0) continue;
    const groups = level === 0
      ? [levels[0]]
      : levels[level].map((table) => [table]);
    for (const upper of groups) {
      const unknown = upper.find((table) => !garbage.has(table));
      if (unknown !== undefined) return measureJob(state, level, unknown);
      const bytes = upper.reduce((sum, table) => sum + garbage.get(table)!, 0);
      const toLevel = level === 0 ? landing(state, upper, base) : level + 1;
      const input = [...upper, ...overlapping(levels[toLevel], upper)];
      if (bytes === 0 || bytes < GARBAGE_SHARE_MIN * rawBytes(input)) continue;
      const task = makeTask(state, level, toLevel, upper);
      if (isPossible(task, excluded)) return task;
    }
  }
  return null;
}

/** The job that measures a table against all that are older. */
export function measureJob(
  state: State,
  level: number,
  table: TableInfo,
): MeasureJob {
  const older = state.levels.map((tables, each) => {
    if (each > level) return overlapping(tables, [table]);
    return level === 0 ? tables.slice(tables.indexOf(table) + 1) : [];
  });
  return { table, older };
}

/** The uncompressed bytes of the keys and values of tables. */
export function rawBytes(tables: readonly TableInfo[]): number {
  return tables.reduce((sum, each) => sum + each.keyBytes + each.valueBytes, 0);
}

/** The tables of a sorted level within the key range of `upper`, by binary search. */
function overlapping(
  level: readonly TableInfo[],
  upper: readonly TableInfo[],
): readonly TableInfo[] {
  const { from, to } = keyRange(upper);
  let start = 0;
  for (let high = level.length; start < high;) {
    const middle = (start + high) >>> 1;
    if (compareBytes(level[middle].last, from) < 0) start = middle + 1;
    else high = middle;
  }
  let end = start;
  while (end < level.length && overlaps(level[end], from, to)) end++;
  return level.slice(start, end);
}

function isPossible(task: Task, excluded: ReadonlySet<number>): boolean {
  return ![...task.upper, ...task.lower].some(({ number }) =>
    excluded.has(number)
  );
}

/**
 * All of level 0: a newer table must not sink below an older one. But where keys
 * come in order, the oldest table sinks alone, without being written again.
 */
function level0Task(state: State, base: number): Task {
  const upper = state.levels[0];
  const oldest = upper.at(-1)!;
  const others = upper.slice(0, -1);
  if (!others.some((table) => overlaps(table, oldest.first, oldest.last))) {
    const task = makeTask(state, 0, landing(state, [oldest], base), [oldest]);
    if (task.isMove) return task;
  }
  return makeTask(state, 0, landing(state, upper, base), upper);
}

/**
 * Makes room in level 0. Small tables are merged with each other, size-tiered, so
 * that a series of small checkpoints does not rewrite the level below each time.
 */
function fullLevel0Task(
  state: State,
  base: number,
  { baseBytes }: ShapeOptions,
): Task {
  const task = level0Task(state, base);
  const tables = state.levels[0];
  const ratio = sumBytes(tables) < baseBytes
    ? LEVEL_0_TINY_RATIO
    : LEVEL_0_SMALL_RATIO;
  if (!isLopsided(task, ratio) || tables.length < 2) return task;
  let count = 2;
  while (
    count < tables.length &&
    tables[count].fileBytes <= TIER_RATIO * sumBytes(tables.slice(0, count))
  ) count++;
  return intraLevel0Task(tables.slice(0, count));
}

/** Whether a task would rewrite far more than it brings down. */
function isLopsided(
  { upper, lower }: Task,
  ratio: number = LEVEL_0_SMALL_RATIO,
): boolean {
  return sumBytes(lower) > ratio * sumBytes(upper);
}

/** Merges the newest tables of level 0 into one that stays there. */
function intraLevel0Task(newest: readonly TableInfo[]): Task {
  return {
    fromLevel: 0,
    toLevel: 0,
    upper: newest.slice(0, LEVEL_0_MERGED_MAX),
    lower: [],
    isBottom: false,
    isMove: false,
  };
}

/** The base, or the first level above it that holds keys between those of the tables. */
function landing(
  state: State,
  tables: readonly TableInfo[],
  base: number,
): number {
  const { from, to } = keyRange(tables);
  for (let level = 1; level < base; level++) {
    if (state.levels[level].some((table) => overlaps(table, from, to))) {
      return level;
    }
  }
  return base;
}

function levelTask(
  state: State,
  level: number,
  pointers: Pointers,
  excluded: ReadonlySet<number>,
): Task | null {
  const tables = state.levels[level].filter(({ number }) =>
    !excluded.has(number)
  );
  if (tables.length === 0) return null;
  const pointer = pointers.get(level);
  const next = pointer === undefined
    ? undefined
    : tables.find((table) => compareBytes(table.first, pointer) > 0);
  return makeTask(state, level, level + 1, [next ?? tables[0]]);
}

function makeTask(
  state: State,
  fromLevel: number,
  toLevel: number,
  tables: readonly TableInfo[],
): Task {
  // The oldest are last.
  const upper = tables.slice(-LEVEL_0_MERGED_MAX);
  const lower = overlapping(state.levels[toLevel], upper);
  const all = keyRange([...upper, ...lower]);
  const isBottom = !state.levels.slice(toLevel + 1).flat()
    .some((table) => overlaps(table, all.from, all.to));
  const isMove = lower.length === 0 && upper.length === 1 &&
    // Tombstones at the bottom are better left out than moved.
    !(isBottom && upper[0].tombstones > 0) &&
    !state.drops.some((drop) => isAffected(upper[0], drop));
  return { fromLevel, toLevel, upper, lower, isBottom, isMove };
}

/** Rewrites a table of which a drop hides a part, so that the drop can be forgotten. */
function dropTask(
  state: State,
  excluded: ReadonlySet<number>,
): Task | null {
  for (const drop of state.drops) {
    if (state.levels[0].some((table) => isAffected(table, drop))) {
      const down = level0Task(state, uppermostUsed(state));
      const task = isLopsided(down) ? intraLevel0Task(state.levels[0]) : down;
      if (isPossible(task, excluded)) return task;
    }
    for (let level = 1; level < LEVELS; level++) {
      const table = state.levels[level].find((each) =>
        isAffected(each, drop) && !excluded.has(each.number)
      );
      if (table !== undefined) return rewriteTask(state, level, table);
    }
  }
  return null;
}

/** The uppermost level that is in use, or the last. */
function uppermostUsed(state: State): number {
  for (let level = 1; level < LEVELS; level++) {
    if (state.levels[level].length > 0) return level;
  }
  return LEVELS - 1;
}

function rewriteTask(state: State, level: number, table: TableInfo): Task {
  const isBottom = !state.levels.slice(level + 1).flat()
    .some((each) => overlaps(each, table.first, table.last));
  return {
    fromLevel: level,
    toLevel: level,
    upper: [table],
    lower: [],
    isBottom,
    isMove: false,
  };
}

/** The drops that still hide something in a table of the state. */
export function neededDrops(state: State): readonly Drop[] {
  const tables = state.levels.flat();
  return state.drops.filter((drop) =>
    tables.some((table) => isAffected(table, drop))
  );
}
