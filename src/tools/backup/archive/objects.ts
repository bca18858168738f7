/**
 * The kinds of objects in an archive, and their names (docs/internals/formats/backup.md).
 * A _chain_ is one unbroken replication stream of one shard, with snapshots of it.
 */

import type { Sighting } from "./sightings.ts";
import type { StoredName } from "./stored_names.ts";

/** A place in a chain: all writes up to the time are before the offset. */
export interface Point {
  readonly offset: number;
  readonly timeMs: number;
}

/** A time in an epoch. Unlike times alone, moments are in the order in which they happened. */
export interface Moment {
  readonly epoch: number;
  readonly timeMs: number;
}

export function byMoment(a: Moment, b: Moment): number {
  return a.epoch - b.epoch || a.timeMs - b.timeMs;
}

/** The slots of a shard from a point on, as ranges such as `0-99,200`. */
export interface Slots extends Point {
  readonly owned: string;
  /** Slots that are being migrated here key by key. */
  readonly importing: string;
  /** Slots that no shard owns. */
  readonly unassigned: string;
}

/** A cluster's search definitions from a time on, as the commands that create them. */
export interface Definitions {
  readonly timeMs: number;
  readonly commands: readonly (readonly StoredName[])[];
}

/** A part of the log, as far as its name describes it. */
export interface SegmentName {
  readonly chain: string;
  readonly start: Point;
  readonly end: Point;
  /** It is the first of its chain, or the shard's slots or definitions change in it. */
  readonly hasChanges: boolean;
}

/** The header of a segment. Its body has the marks, and then the stream. */
export interface SegmentHeader {
  /** The replication ID at its end. */
  readonly id: string;
  readonly markCount: number;
  /** The ID of the cluster, or empty for a server; absent if the source was not checked. */
  readonly cluster?: string;
  /** The amount that was added to the server's times; absent if its clock was not checked. */
  readonly shiftMs?: number;
  /** The slots at its start, and their changes. */
  readonly slots: readonly Slots[];
  /** In the first segment of a chain, why the chain before it could not be continued. */
  readonly reason?: string;
  /** The last one before the segment, and those within it. Optional. */
  readonly sightings?: readonly Sighting[];
  /** The changes within the segment, oldest first. Optional. */
  readonly definitions?: readonly Definitions[];
}

/** A part of the log with its contents. */
export interface Segment extends SegmentName, Omit<SegmentHeader, "markCount"> {
  /** The ends of the writes of each millisecond. */
  readonly marks: readonly Point[];
  readonly stream: Uint8Array;
}

/** A snapshot, as far as its name describes it. Its data is that of the offset. */
export interface SnapshotName extends Point {
  readonly chain: string;
}

/** A file of a snapshot: the RDB file, or a file of an LSM store. */
export interface SnapshotFile {
  readonly name: string;
  readonly sizeBytes: number;
  /** The server's identity of an SSTable; empty for other files. */
  readonly identity: string;
  /** The SHA-256 of each piece, in order. */
  readonly chunks: readonly string[];
}

/** The header of a snapshot, which has no body. */
export interface SnapshotHeader {
  readonly engine: "memory" | "lsm";
  readonly databases: number;
  /** The address of the server. */
  readonly source: string;
  readonly files: readonly SnapshotFile[];
}

/** The name of the RDB file in a snapshot of the memory engine. */
export const RDB_FILE = "dump.rdb";
export const IDENTITY = "archive";
export const CHAINS = "chains/";
export const USERS = "users/";
export const CHUNKS = "chunks/";
/** A chunk is closed when it has reached this size. */
export const CHUNK_BYTES = 8 * 1024 * 1024;

const CHAIN = /^chains\/([\w-]+\/\d+-[0-9a-f]+(?:-epoch\d{1,15})?)\//.source;
const SEGMENT = new RegExp(
  `${CHAIN}log/(\\d{1,15})-(\\d{1,15})-(\\d{1,15})-(\\d{1,15})(-s)?$`,
);
const SNAPSHOT = new RegExp(`${CHAIN}snapshots/(\\d{1,15})-(\\d{1,15})$`);

function epochSuffix(epoch: number): string {
  return epoch === 0 ? "" : `-epoch${epoch}`;
}

/** The epoch in the name of a chain, or of a version of the users. */
export function epochOf(name: string): number {
  return Number(/-epoch(\d+)$/.exec(name)?.[1] ?? 0);
}

/** The name of a chain that begins at a moment. */
export function chainName(
  shard: string,
  { epoch, timeMs }: Moment,
  id: string,
): string {
  return `${shard}/${timeMs}-${id.slice(0, 8)}${epochSuffix(epoch)}`;
}

export function usersName({ epoch, timeMs }: Moment): string {
  return `${USERS}${timeMs}${epochSuffix(epoch)}`;
}

export function parseUsersName(name: string): Moment | undefined {
  const match = /^users\/(\d{1,15})(?:-epoch\d{1,15})?$/.exec(name);
  return match ? { epoch: epochOf(name), timeMs: Number(match[1]) } : undefined;
}

export function shardOf(chain: string): string {
  return chain.slice(0, chain.indexOf("/"));
}

export function segmentName(segment: SegmentName): string {
  const { chain, start, end, hasChanges } = segment;
  const numbers = [start.timeMs, end.timeMs, start.offset, end.offset];
  return `${CHAINS}${chain}/log/${numbers.join("-")}${hasChanges ? "-s" : ""}`;
}

export function parseSegmentName(name: string): SegmentName | undefined {
  const match = SEGMENT.exec(name);
  if (match === null) return undefined;
  const [startMs, endMs, start, end] = match.slice(2, 6).map(Number);
  // Every segment advances, so that following them always ends.
  if (endMs < startMs || end < start || (endMs === startMs && end === start)) {
    return undefined;
  }
  return {
    chain: match[1],
    start: { offset: start, timeMs: startMs },
    end: { offset: end, timeMs: endMs },
    hasChanges: match[6] !== undefined,
  };
}

/** A segment of an earlier release has no sightings, so its server's clock is trusted. */
export function sightingsOf({ sightings, end }: Segment): readonly Sighting[] {
  const { offset, timeMs } = end;
  return sightings ??
    [{ offset, reachedMs: timeMs, heldMs: timeMs, serverMs: timeMs }];
}

/** The length of a segment's part of the stream. */
export function streamBytes({ start, end }: SegmentName): number {
  return end.offset - start.offset;
}

/** Whether a segment records only that time has passed. The next segment replaces it. */
export function isIdle({ start, end, hasChanges }: SegmentName): boolean {
  return start.offset === end.offset && !hasChanges;
}

export function snapshotName({ chain, timeMs, offset }: SnapshotName): string {
  return `${CHAINS}${chain}/snapshots/${timeMs}-${offset}`;
}

export function parseSnapshotName(name: string): SnapshotName | undefined {
  const match = SNAPSHOT.exec(name);
  if (match === null) return undefined;
  const [, chain, timeMs, offset] = match;
  return { chain, timeMs: Number(timeMs), offset: Number(offset) };
}

export function chunkName(hash: string): string {
  return `${CHUNKS}${hash}`;
}

/** A mark is a time and an offset, each a little-endian float64. */
export const MARK_BYTES = 16;

export function encodeMarks(marks: readonly Point[]): Uint8Array {
  const view = new DataView(new ArrayBuffer(marks.length * MARK_BYTES));
  marks.forEach(({ timeMs, offset }, index) => {
    view.setFloat64(index * MARK_BYTES, timeMs, true);
    view.setFloat64(index * MARK_BYTES + 8, offset, true);
  });
  return new Uint8Array(view.buffer);
}

export function decodeMarks(bytes: Uint8Array): Point[] {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  return Array.from({ length: bytes.length / MARK_BYTES }, (_, index) => ({
    timeMs: view.getFloat64(index * MARK_BYTES, true),
    offset: view.getFloat64(index * MARK_BYTES + 8, true),
  }));
}
