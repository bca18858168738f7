/** A chain that is being written: gathers pieces of the stream into segments. No I/O. */

import { strict as assert } from "node:assert";
import {
  concatenated,
  fromBytes,
  lowerCase,
} from "../../../base/byte_string.ts";
import {
  type Definitions,
  epochOf,
  type Point,
  type Segment,
  type SegmentName,
  shardOf,
  type Slots,
  type SnapshotName,
} from "../archive/objects.ts";
import { addSighting, type Sighting } from "../archive/sightings.ts";
import { haveSameSlots, type Track } from "../archive/timeline.ts";
import type { Piece, Position } from "./source_node.ts";

/** The changes of slots that are kept to decide whether the present can be restored. */
const RECENT_SLOTS_MAX = 64;
/** A master with replicas sends this now and then, even without writes. */
const PING = "*1\r\n$4\r\nping\r\n";

function hasWrites(stream: Uint8Array): boolean {
  if (stream.length !== PING.length) return stream.length > 0;
  return lowerCase(fromBytes(stream)) !== PING;
}

/** A piece with an amount added to all its times. */
function shifted(piece: Piece, shiftMs: number): Piece {
  if (shiftMs === 0) return piece;
  const shift = <Item extends { timeMs: number }>(item: Item): Item => ({
    ...item,
    timeMs: item.timeMs + shiftMs,
  });
  return {
    ...piece,
    end: shift(piece.end),
    marks: piece.marks.map(shift),
    slots: piece.slots.map(shift),
    definitions: piece.definitions?.map(shift),
  };
}

/** The state of a chain, from what has been read to what has been stored. */
export class Chain {
  readonly name: string;
  readonly epoch: number;
  /** The chain's times are those of the server plus this. */
  readonly shiftMs: number;
  /** As in the header of a segment. */
  cluster: string | undefined = undefined;
  /** The end of what has been read. */
  position: Position;
  /** The end of what has been stored. */
  stored: Point;
  /** The segment that was stored last. */
  lastSegment: SegmentName | undefined = undefined;
  /** The snapshots that have been stored, oldest first. */
  snapshots: readonly SnapshotName[] = [];
  /** The bytes of the stream that are in no segment yet. */
  openBytes = 0;
  /** The server's time by which the last write or other change had been read. */
  changedMs: number;
  /** By replication ID, how far the chain is known to share that history. */
  readonly #histories = new Map<string, number>();
  #reason: string | undefined;
  #isFirst = true;
  #start: Point;
  #pieces: Uint8Array[] = [];
  #marks: Point[] = [];
  #slots: Slots[] = [];
  #sightings: Sighting[] = [];
  #definitions: Definitions[] = [];
  #storedSlots: readonly Slots[] = [];

  /** @param reason why the shard's previous chain could not be continued */
  constructor(name: string, position: Position, reason?: string, shiftMs = 0) {
    this.epoch = epochOf(name);
    this.shiftMs = shiftMs;
    this.name = name;
    this.position = position;
    this.stored = this.#start = position;
    this.changedMs = position.timeMs;
    this.#reason = reason;
  }

  /** Continues the chain of an earlier process after its last segment. */
  static resume(track: Track, last: Segment): Chain {
    const position = { ...last.end, id: last.id };
    const chain = new Chain(track.chain, position, undefined, last.shiftMs);
    chain.#isFirst = false;
    chain.#slots = last.slots.slice(-1);
    chain.#sightings = last.sightings?.slice(-1) ?? [];
    chain.#storedSlots = track.slots.slice(-RECENT_SLOTS_MAX);
    chain.lastSegment = track.segments.at(-1);
    chain.snapshots = track.snapshots;
    return chain;
  }

  /** Whether the chain contains the data of a history up to an offset. */
  includes({ id, offset }: Position): boolean {
    return offset <= (this.#histories.get(id) ?? -1);
  }

  /** The program's time up to which every write has been read. */
  get completeMs(): number {
    return this.#sightings.at(-1)?.heldMs ?? 0;
  }

  /** The program's time of the last read. */
  get seenMs(): number {
    return Math.max(this.completeMs, this.#sightings.at(-1)?.reachedMs ?? 0);
  }

  /** Appends what the server has sent after `position`, between two times of the program. */
  add(sent: Piece, askedMs: number, answeredMs: number): void {
    const piece = shifted(sent, this.shiftMs);
    const { end, stream, marks, slots } = piece;
    const before = this.position;
    assert(end.offset === before.offset + stream.length, "the log has no hole");
    // After a failover the clock may be a little behind, but times in a chain never go back.
    const timeMs = Math.max(end.timeMs, before.timeMs);
    const clamped = (point: Point): Point => ({
      timeMs: Math.max(point.timeMs, before.timeMs + 1),
      offset: Math.min(Math.max(point.offset, before.offset), end.offset),
    });
    for (const mark of marks) this.#marks.push(clamped(mark));
    for (const change of slots) {
      const last = this.#slots.at(-1);
      if (last !== undefined && haveSameSlots(last, change)) continue;
      this.#slots.push({ ...change, ...last ? clamped(change) : this.#start });
    }
    for (const change of piece.definitions ?? []) {
      const changeMs = Math.max(change.timeMs, before.timeMs);
      this.#definitions.push({ ...change, timeMs: changeMs });
    }
    addSighting(this.#sightings, {
      offset: end.offset,
      reachedMs: Math.ceil(answeredMs),
      heldMs: piece.remainingBytes === 0 ? Math.floor(askedMs) : 0,
      serverMs: end.timeMs,
    });
    if (hasWrites(stream) || this.#hasChanges) this.changedMs = timeMs;
    this.#pieces.push(stream);
    this.openBytes += stream.length;
    this.position = { ...end, timeMs };
    this.#histories.set(end.id, end.offset);
  }

  get #hasChanges(): boolean {
    return this.#isFirst || this.#slots.length > 1 ||
      this.#definitions.length > 0;
  }

  /** Closes the current segment; undefined if neither time nor the stream has advanced. */
  seal(): Segment | undefined {
    const { id, offset, timeMs } = this.position;
    const start = this.#start;
    if (offset === start.offset && timeMs === start.timeMs) return undefined;
    const segment: Segment = {
      chain: this.name,
      start: { offset: start.offset, timeMs: start.timeMs },
      end: { offset, timeMs },
      hasChanges: this.#hasChanges,
      id,
      cluster: this.cluster,
      shiftMs: this.shiftMs,
      slots: this.#slots,
      reason: this.#reason,
      sightings: this.#sightings,
      ...this.#definitions.length > 0 && { definitions: this.#definitions },
      marks: this.#marks,
      stream: concatenated(this.#pieces),
    };
    this.#start = segment.end;
    this.#isFirst = false;
    this.#reason = undefined;
    this.#slots = this.#slots.slice(-1);
    this.#sightings = this.#sightings.slice(-1);
    this.#definitions = [];
    this.#marks = [];
    this.#pieces = [];
    this.openBytes = 0;
    return segment;
  }

  /** Records that a segment is in the archive. */
  noteStored({ chain, start, end, hasChanges, slots }: Segment): void {
    this.stored = end;
    this.lastSegment = { chain, start, end, hasChanges };
    const known = this.#storedSlots;
    this.#storedSlots = [...known, ...slots.slice(known.length > 0 ? 1 : 0)]
      .slice(-RECENT_SLOTS_MAX);
  }

  /** The recent part of what has been stored, without its segments. */
  get track(): Track {
    return {
      chain: this.name,
      shard: shardOf(this.name),
      segments: [],
      start: this.stored,
      end: this.stored,
      snapshots: this.snapshots,
      holeStart: undefined,
      slots: this.#storedSlots,
      reason: undefined,
      damage: undefined,
    };
  }
}
