/**
 * The part of one shard's log around the time to restore, as the events that tie it to
 * other shards. Everything before the window's _floor_ is restored in any case, so only
 * its ledger and its slots are kept.
 */

import {
  decodeEntry,
  LEDGER_CAPABILITY,
  LedgerCorruption,
  type LedgerEntry,
} from "../../../../persistence/mod.ts";
import {
  CommandSplitter,
  type StreamCommand,
  StreamError,
} from "../../../follow/mod.ts";
import type { Archive } from "../../archive/archive.ts";
import {
  type Point,
  type Segment,
  type SegmentName,
  segmentName,
  sightingsOf,
  type Slots,
} from "../../archive/objects.ts";
import type { ShardPoint } from "../../archive/plan.ts";
import {
  addSighting,
  earliestMs,
  type Sighting,
} from "../../archive/sightings.ts";
import { Damage } from "../../errors.ts";
import { OpenRecords } from "./open_records.ts";

/** A batch with records, or a change of the shard's slots, which takes no bytes. */
export interface LogEvent {
  readonly start: number;
  readonly end: number;
  readonly entries: readonly LedgerEntry[];
  readonly slots?: Slots;
}

/** Reads a log forwards, as far as it is asked to. Methods reject with `Damage`. */
export class LogWindow {
  readonly point: ShardPoint;
  floor: number;
  /** The ledger and the slots at the floor. */
  readonly records = new OpenRecords();
  slots: Slots;
  /** In the order of the stream. */
  readonly events: LogEvent[] = [];
  readonly sightings: Sighting[] = [];
  /** Whether the snapshot, or the log as far as it has been read, has any record. */
  hasRecords: boolean;
  readonly #archive: Archive;
  readonly #timeMs: number;
  readonly #floorMs: number;
  readonly #segments: readonly SegmentName[];
  #segmentIndex = 0;
  #slotsIndex = 1;
  #marks: Point[] = [];
  /** The end of the last write that was executed by the wanted time. */
  #markedOffset: number;
  readonly #splitter = new CommandSplitter();
  /** The end of the last complete batch, and the records of the one that is open. */
  #batchEnd: number;
  #entries: LedgerEntry[] = [];
  #isInMulti = false;

  /**
   * @param ledger the records in the point's snapshot
   * @param timeMs the wanted time
   * @param floorMs the program's time up to which the floor may rise
   */
  constructor(
    archive: Archive,
    point: ShardPoint,
    ledger: readonly LedgerEntry[],
    timeMs: number,
    floorMs: number,
  ) {
    const { track, snapshot: { offset } } = point;
    this.#archive = archive;
    this.point = point;
    this.#timeMs = "timeMs" in point.until ? point.until.timeMs : timeMs;
    this.#floorMs = floorMs;
    this.floor = this.#batchEnd = this.#markedOffset = offset;
    this.slots = track.slots[0];
    this.records.apply(ledger);
    this.hasRecords = ledger.length > 0;
    this.#segments = track.segments.filter(({ end }) => end.offset >= offset);
  }

  /** The offset that the user has asked for. */
  get wantedOffset(): number {
    const { until } = this.point;
    return "offset" in until
      ? until.offset
      : Math.max(this.floor, this.#markedOffset);
  }

  /** The program's time up to which the window has every write. */
  get completeMs(): number {
    return earliestMs(this.sightings, Infinity);
  }

  /** The server's time of the last write up to an offset. */
  timeAt(offset: number): number {
    const mark = this.#marks.findLast((one) => one.offset <= offset);
    return mark?.timeMs ?? this.point.snapshot.timeMs;
  }

  /** Reads beyond the wanted point and a time of the program, or to the end of the log. */
  async readUntil(programMs: number, onSegment: () => void): Promise<void> {
    const needed = this.#segments
      .filter(({ start }, index) => index === 0 || this.#isBefore(start));
    const read = async (
      names: readonly SegmentName[],
      untilMs: number,
    ): Promise<void> => {
      if (this.completeMs > untilMs) return;
      const rest = names.slice(this.#segmentIndex);
      for await (const segment of this.#archive.readSegments(rest)) {
        onSegment();
        this.#add(segment);
        this.#segmentIndex++;
        if (this.completeMs > untilMs) return;
      }
    };
    await read(needed, Infinity);
    try {
      await read(this.#segments, programMs);
    } catch (error) {
      if (!(error instanceof Damage)) throw error;
      // Damage after the wanted point only ends the window.
      this.#segmentIndex = this.#segments.length;
    }
  }

  #isBefore({ offset, timeMs }: Point): boolean {
    const { until } = this.point;
    return "offset" in until ? offset < until.offset : timeMs < until.timeMs;
  }

  #add(segment: Segment): void {
    const added = this.#readBatches(segment);
    const { slots } = this.point.track;
    while (slots[this.#slotsIndex]?.timeMs <= segment.end.timeMs) {
      const change = slots[this.#slotsIndex++];
      const { offset } = change;
      if (offset < this.point.snapshot.offset) this.slots = change;
      else {
        added.push({
          start: offset,
          end: offset,
          entries: [],
          slots: change,
        });
      }
    }
    // The sort is stable, so a change of slots follows the batch that ends at its offset.
    for (const event of added.sort((a, b) => a.end - b.end)) {
      this.events.push(event);
    }
    for (const mark of segment.marks) {
      this.#marks.push(mark);
      if (mark.timeMs <= this.#timeMs) this.#markedOffset = mark.offset;
    }
    for (const one of sightingsOf(segment)) addSighting(this.sightings, one);
    const { reachedMs = Infinity, heldMs = 0 } = this.sightings.at(-1) ?? {};
    const isOld = Math.max(reachedMs, heldMs) < this.#floorMs;
    if (isOld && this.#isBefore(segment.end)) this.#raiseFloor();
  }

  #raiseFloor(): void {
    for (const { entries, slots } of this.events.splice(0)) {
      this.records.apply(entries);
      this.slots = slots ?? this.slots;
    }
    this.floor = this.#batchEnd;
    this.#marks = this.#marks.slice(-1);
    const held = this.sightings.findLastIndex(({ heldMs }) => heldMs > 0);
    this.sightings.splice(0, Math.max(0, held));
  }

  #readBatches(segment: Segment): LogEvent[] {
    const first = this.point.snapshot.offset;
    const splitter = this.#splitter;
    const batches: LogEvent[] = [];
    const skipped = Math.max(0, first - segment.start.offset);
    splitter.feed(segment.stream.subarray(skipped));
    try {
      for (let command; (command = splitter.next()) !== undefined;) {
        this.#readCommand(command);
        if (this.#isInMulti) continue;
        const start = this.#batchEnd;
        const end = this.#batchEnd = first + splitter.takenBytes;
        if (this.#entries.length === 0) continue;
        batches.push({ start, end, entries: this.#entries });
        this.#entries = [];
      }
    } catch (error) {
      const isCorrupt = error instanceof LedgerCorruption ||
        error instanceof StreamError;
      if (!isCorrupt) throw error;
      throw new Damage(segmentName(segment), `has a ${error.message}`);
    }
    return batches;
  }

  #readCommand(command: StreamCommand): void {
    if (command.length === 1) {
      if (command.equals(0, "multi")) this.#isInMulti = true;
      else if (command.equals(0, "exec")) this.#isInMulti = false;
    } else if (
      command.length >= 3 && command.equals(0, "replconf") &&
      command.equals(2, LEDGER_CAPABILITY)
    ) {
      // The splitter reuses its memory, and a redo log is kept.
      this.#entries.push(decodeEntry(command.copy().words()));
      this.hasRecords = true;
    }
  }
}
