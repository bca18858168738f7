/**
 * Finds the entries of the expiry index that a checkpoint has to delete. It runs in the
 * table worker, on the store as it is before that checkpoint. The tombstones come first in
 * the batch, so a key that is written with the same time again keeps its entry.
 */

import { LSM_BATCH_HEAD_BYTES } from "../../core/mod.ts";
import { Chunks } from "./batch.ts";
import { compareBytes } from "./byte_codec.ts";
import { isReadFailure } from "./errors.ts";
import {
  indexedSpaceMax,
  keyOfTime,
  NAME_AT,
  SERVER_SPACE,
  spaceOf,
  successor,
  timeKey,
} from "./spaces.ts";
import { timesOf } from "./stored_times.ts";
import { KeyWalk, lookUp, versionOf, type WalkParts } from "./table_walk.ts";
import type { IndexJob, SweepStep } from "./table_worker.ts";

/** Entries of the index that one checkpoint verifies during a sweep. */
const SWEEP_ENTRIES = 64 * 1024;
/** Keys between two turns of other work. */
const TURN_KEYS = 1024;
/** More than the records of any job. A record's rank and number fit in one float. */
const RECORDS_MAX = 2 ** 26;

/** The result of a search. */
export interface StaleTimes {
  /** In the form of `asm/lsm/batch.ts`. */
  readonly tombstones: readonly Uint8Array<ArrayBuffer>[];
  /** Where the sweep continues; undefined at its end, or if the job has none. */
  readonly sweptTo: Uint8Array | undefined;
}

/** Searches for a part of a batch. Entries stay if their keys cannot be read. */
export async function findStaleTimes(
  parts: WalkParts,
  job: IndexJob,
  chunks: readonly Uint8Array[],
): Promise<StaleTimes> {
  const tombstones: Uint8Array<ArrayBuffer>[] = [];
  const out = new Chunks(Infinity, (full) => tombstones.push(...full));
  using version = versionOf(parts, job.levels, job.drops);
  const search: Search = { parts, version: version.ptr, out };
  await deleteReplaced(search, chunks, indexedSpaceMax(job.levels.flat()));
  const sweptTo = job.sweep && await sweep(search, job.sweep);
  out.giveAway();
  return { tombstones, sweptTo };
}

interface Search {
  readonly parts: WalkParts;
  /** The address of the version of the store. */
  readonly version: number;
  readonly out: Chunks;
}

/** Deletes the entries of the values that the chunks overwrite or delete. */
async function deleteReplaced(
  search: Search,
  chunks: readonly Uint8Array[],
  spaceMax: number,
): Promise<void> {
  let count = 0;
  for (const key of keysInOrder(chunks, spaceMax)) {
    let times = storedTimes(search, key);
    if (times instanceof Promise) times = await times;
    for (const whenMs of times ?? []) {
      const name = key.subarray(NAME_AT);
      search.out.add(timeKey(spaceOf(key), whenMs, name), null);
    }
    if (++count % TURN_KEYS === 0) await search.parts.turn();
  }
}

/** The keys of databases up to a space, by slot and hash, so that each block is read once. */
function* keysInOrder(
  chunks: readonly Uint8Array[],
  spaceMax: number,
): Generator<Uint8Array> {
  const views = chunks.map((each) =>
    new DataView(each.buffer, each.byteOffset)
  );
  const chunkOf: number[] = [];
  const offsetOf: number[] = [];
  const order: number[] = [];
  for (const [chunk, view] of views.entries()) {
    for (let at = 0; at < chunks[chunk].length;) {
      const keyAt = at + LSM_BATCH_HEAD_BYTES;
      const space = view.getUint32(keyAt);
      if (space !== SERVER_SPACE && space <= spaceMax) {
        const rank = view.getUint32(keyAt + 4) >>> 3;
        order.push(rank * RECORDS_MAX + order.length);
        chunkOf.push(chunk);
        offsetOf.push(at);
      }
      at = keyAt + view.getUint32(at, true) +
        (view.getUint32(at + 4, true) >>> 1);
    }
  }
  for (const ranked of Float64Array.from(order).sort()) {
    const record = ranked % RECORDS_MAX;
    const chunk = chunkOf[record];
    const keyAt = offsetOf[record] + LSM_BATCH_HEAD_BYTES;
    const length = views[chunk].getUint32(offsetOf[record], true);
    yield chunks[chunk].subarray(keyAt, keyAt + length);
  }
}

/** Deletes those of the next entries whose keys do not have their time, and returns where to continue. */
async function sweep(
  search: Search,
  { from, seed }: SweepStep,
): Promise<Uint8Array | undefined> {
  const { core, turn } = search.parts;
  const { entries, next } = await readEntries(search, from);
  const hash = (name: Uint8Array): bigint =>
    core.x.xxh64(core.put(name), name.length, seed);
  const pairs = entries.map((entry) => ({ entry, key: keyOfTime(entry, hash) }))
    .sort((one, other) => compareBytes(one.key, other.key));
  let count = 0;
  for (const { entry, key } of pairs) {
    const times = await storedTimes(search, key);
    const whenMs = new DataView(entry.buffer).getBigUint64(4);
    if (times?.includes(whenMs) === false) search.out.add(entry, null);
    if (++count % TURN_KEYS === 0) await turn();
  }
  return next;
}

/** The entries of one step of a sweep. Blocks that cannot be read are skipped. */
async function readEntries(
  { parts, version }: Search,
  from: Uint8Array,
): Promise<{ entries: Uint8Array[]; next: Uint8Array | undefined }> {
  using walk = new KeyWalk(parts, version);
  walk.seek(from);
  const entries: Uint8Array[] = [];
  for (let looked = 1;;) {
    try {
      const key = await walk.next();
      if (key === undefined) return { entries, next: undefined };
      if (!walk.isDeleted) entries.push(key);
      if (looked++ === SWEEP_ENTRIES) return { entries, next: successor(key) };
    } catch (error) {
      if (!isReadFailure(error)) throw error;
      parts.core.x.mergeSkipBlock(walk.merge);
    }
  }
}

/** The times of a stored key; undefined if it cannot be read. */
type Times = readonly bigint[] | undefined;

/** Returns a promise only if a block has to be read. */
function storedTimes(
  { parts, version }: Search,
  key: Uint8Array,
): Times | Promise<Times> {
  const times = lookUp(parts, version, key, timesOf, true);
  if (!(times instanceof Promise)) return times ?? [];
  return times.then((found) => found ?? [], (error) => {
    if (!isReadFailure(error)) throw error;
    return undefined;
  });
}
