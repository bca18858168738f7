/**
 * Reads a log of commands from a file and has them run. It knows at each moment
 * up to where the file is whole, and verifies the checksums in it.
 */

import { fromBytes } from "../../base/byte_string.ts";
import type { ReadableFile } from "../../base/interfaces.ts";
import type { Core } from "../../core/mod.ts";
import type { ReplicationPosition } from "../rdb/bytes.ts";
import {
  ANNOTATION_BYTES_MAX,
  parseChecksumLine,
  parsePositionLine,
} from "./annotation.ts";
import type { Unchecked } from "./incr_file.ts";

/** Read at once. */
const CHUNK_BYTES = 256 * 1024;
/** A block larger than this grows by half rather than to the double. */
const DOUBLED_BYTES_MAX = 64 * 1024 * 1024;

/** A block that is so many times larger than needed shrinks. */
const SHRINK_AT = 4;

/** Why a runner stopped. */
export type RunStop =
  /** All is run that is whole. */
  | "more"
  /** A line follows that begins with `#`. */
  | "annotation"
  /** The last command goes on, and needs a look at the world between. */
  | "waiting"
  /** The data have grown much: room may have to be made before the rest is run. */
  | "grown"
  /** A command could not be applied; `taken` ends before it. */
  | "failed"
  | "badFormat"
  | "unknownCommand"
  | "outOfMemory";

/** A command of a log or of a master that could not be applied. */
export interface RunFailure {
  readonly command: string;
  /** Its error reply. */
  readonly problem: string;
  /** The command is valid, but the server lacks memory or a readable store. */
  readonly isResource: boolean;
}

/** Runs the commands of a log. */
export interface LogRunner {
  /** A log begins, or another file of it. */
  begin(): void;
  /** Runs the commands in a part of the core's memory. */
  run(ptr: number, length: number): RunStop;
  /** Bytes that the last `run` took. */
  readonly taken: number;
  /** Bytes that are needed before running on makes sense. */
  readonly needed: number;
  /** Bytes of a transaction that has begun and not ended; 0 if there is none. */
  readonly openBytes: number;
  /** The last command goes on: nothing else may be run. */
  readonly isWaiting: boolean;
  /** After `unknownCommand`. */
  readonly unknownName: string;
  /** After `failed`. */
  readonly failure?: RunFailure;
  /** The log has ended: what has begun and not ended is dropped. */
  end(): void;
}

/**
 * Where replication stands behind a log: that is only known if nothing was written
 * behind the last line about it. `unchanged`: the log has no commands.
 */
export type LogPosition = ReplicationPosition | "unchanged" | undefined;

/** How a log ended. */
export interface LogEnd {
  readonly reason:
    | "end"
    /** In the middle of a command. */
    | "cutOff"
    /** In the middle of a transaction. */
    | "openTransaction"
    | "badFormat"
    | "badChecksum"
    | "failed"
    | "unknownCommand"
    | "outOfMemory";
  /** Up to here the file is whole. */
  readonly validBytes: number;
  /** Of what is whole. */
  readonly position: LogPosition;
  /** The end of the last checksum, if the position was known there and commands behind it have none. */
  readonly positionedBytes: number | undefined;
  /** Where it is not whole; the length of the file otherwise. */
  readonly offset: number;
  /** Behind what is wrong there is nothing more. */
  readonly isAtEnd: boolean;
  /** Bytes behind the last checksum, and their CRC. */
  readonly unchecked: Unchecked;
}

/** A part of a file. */
export interface Stretch {
  readonly offset: number;
  readonly bytes: number;
}

const STAR = 0x2a;
const HASH = 0x23;

/** Feeds one file of a log to a runner, piece by piece. Owner of a block of the core's memory until `close`. */
export class LogReader {
  /** Is given each annotation, after the commands before it have run. */
  onAnnotation: (line: string) => void = () => {};
  /**
   * Zeros that were passed over. Where a disk is full, Redis and older AiKv cut
   * off what a write has left, but write on where it had ended: nothing was ever
   * in between. Only zeros from the end of a command to the start of another are
   * taken for that, and a checksum behind them must agree.
   */
  readonly holes: Stretch[] = [];
  /** The line of the checksum that was not verified. */
  unverified: Stretch | undefined = undefined;
  /** The last step stopped early, for the server to do something else first: the block has more to run. */
  isInterrupted = false;
  readonly #core: Core;
  readonly #file: ReadableFile;
  readonly #runner: LogRunner;
  #block = 0;
  #room = 0;
  /** Unread bytes: where they start in the block, and how many. */
  #start = 0;
  #length = 0;
  /** Offset in the file of the first unread byte. */
  #offset: number;
  #isAtEnd = false;
  #crc = 0;
  #uncheckedBytes = 0;
  /** Offset behind the last checksum. */
  #checkedOffset: number;
  /** Where the hole begins in whose midst reading is; -1 outside. */
  #holeOffset = -1;
  /** Reading began in the midst of what a checksum guards. */
  #isResumed: boolean;
  /** The last position that the log tells, and up to which offset it holds. */
  #position: LogPosition = "unchanged";
  #positionEnd: number;

  /**
   * @param offset where the file stands
   * @param isResumed the first checksum guards more than what follows: it is not
   * verified
   */
  constructor(
    core: Core,
    file: ReadableFile,
    runner: LogRunner,
    offset: number,
    isResumed = false,
  ) {
    this.#isResumed = isResumed;
    this.#core = core;
    this.#file = file;
    this.#runner = runner;
    this.#offset = offset;
    this.#checkedOffset = offset;
    this.#positionEnd = offset;
  }

  /** Offset of what is not run yet. */
  get offset(): number {
    return this.#offset;
  }

  /**
   * Reads and runs a piece; undefined while there is more. Throws `FileError`.
   */
  step(): LogEnd | undefined {
    if (this.#runner.isWaiting) return undefined;
    this.#shrink();
    if (!this.isInterrupted && !this.#fill()) return this.#end("outOfMemory");
    this.isInterrupted = false;
    const runner = this.#runner;
    for (;;) {
      if (this.#holeOffset >= 0) {
        const next = this.#passHole();
        if (next === undefined && !this.#isAtEnd) return undefined;
        if (next !== STAR && next !== HASH) return this.#end("badFormat");
        this.#endHole();
      }
      const stop = runner.run(this.#ptr, this.#length);
      this.#take(runner.taken);
      switch (stop) {
        case "more":
          return this.#isAtEnd ? this.#endOfFile() : undefined;
        case "waiting":
        case "grown":
          this.isInterrupted = true;
          return undefined;
        case "annotation": {
          const end = this.#annotation();
          if (end === "more") {
            return this.#isAtEnd ? this.#end("cutOff") : undefined;
          }
          if (end !== undefined) return end;
          break;
        }
        default:
          if (stop !== "badFormat" || !this.#isBeforeHole()) {
            return this.#end(stop);
          }
          this.#holeOffset = this.#offset;
      }
    }
  }

  #isBeforeHole(): boolean {
    return this.#length > 0 && this.#runner.openBytes === 0 &&
      this.#core.u8[this.#ptr >>> 0] === 0;
  }

  /** Passes over zeros; the byte behind them, if it is there. */
  #passHole(): number | undefined {
    const rest = this.#core.view(this.#ptr, this.#length);
    const zeros = rest.findIndex((byte) => byte !== 0);
    this.#skip(zeros < 0 ? this.#length : zeros);
    return rest[zeros];
  }

  #endHole(): void {
    const offset = this.#holeOffset;
    this.holes.push({ offset, bytes: this.#offset - offset });
    this.#holeOffset = -1;
  }

  get #ptr(): number {
    return (this.#block + this.#start) | 0;
  }

  /** Counts bytes as run. */
  #take(bytes: number): void {
    this.#crc = this.#core.x.crc32c(this.#crc, this.#ptr, bytes);
    this.#uncheckedBytes += bytes;
    this.#skip(bytes);
  }

  #skip(bytes: number): void {
    this.#start += bytes;
    this.#length -= bytes;
    this.#offset += bytes;
  }

  #moveToFront(): void {
    const from = this.#ptr >>> 0;
    this.#core.u8.copyWithin(this.#block >>> 0, from, from + this.#length);
    this.#start = 0;
  }

  /** Gives back the room of a long command: the data may need it. */
  #shrink(): void {
    const wanted = Math.max(this.#length + CHUNK_BYTES, this.#runner.needed);
    if (this.#room <= wanted * SHRINK_AT) return;
    const { x } = this.#core;
    this.#moveToFront();
    this.#block = x.resize(this.#block, wanted) || this.#block;
    this.#room = x.usableSize(this.#block) >>> 0;
  }

  /** Reads on; false when out of memory. */
  #fill(): boolean {
    const core = this.#core;
    this.#moveToFront();
    const wanted = Math.max(this.#length + CHUNK_BYTES, this.#runner.needed);
    if (wanted > this.#room && !this.#grow(wanted)) return false;
    do {
      const to = (this.#block >>> 0) + this.#length;
      const bytes = this.#file.read(
        core.u8.subarray(to, (this.#block >>> 0) + this.#room),
      );
      this.#length += bytes;
      this.#isAtEnd = bytes === 0;
    } while (!this.#isAtEnd && this.#length < this.#runner.needed);
    return true;
  }

  #grow(bytes: number): boolean {
    const { x } = this.#core;
    const more = Math.min(this.#room, DOUBLED_BYTES_MAX);
    const block = x.resize(this.#block, Math.max(bytes, this.#room + more)) ||
      x.resize(this.#block, bytes);
    if (block === 0) return false;
    this.#block = block;
    this.#room = x.usableSize(block) >>> 0;
    return true;
  }

  /** Passes over an annotation; "more" if not all of it is there. */
  #annotation(): LogEnd | "more" | undefined {
    const bytes = this.#core.view(
      this.#ptr,
      Math.min(this.#length, ANNOTATION_BYTES_MAX),
    );
    const length = bytes.indexOf(0x0a) + 1;
    if (length === 0) {
      return this.#length < ANNOTATION_BYTES_MAX
        ? "more"
        : this.#end("badFormat");
    }
    const line = fromBytes(bytes.subarray(0, length));
    this.#notePosition(line);
    this.onAnnotation(line);
    const checksum = parseChecksumLine(line);
    if (checksum === undefined) {
      this.#take(length);
      return undefined;
    }
    if (this.#isResumed) {
      this.#isResumed = false;
      this.unverified = { offset: this.#offset, bytes: length };
    } else if (
      (checksum.bytes !== 0 || checksum.crc !== 0) &&
      (checksum.bytes !== this.#uncheckedBytes ||
        checksum.crc !== this.#crc >>> 0)
    ) return this.#badChecksum(length);
    this.#skip(length);
    this.#crc = 0;
    this.#uncheckedBytes = 0;
    this.#checkedOffset = this.#offset;
    return undefined;
  }

  /** A line that tells no position leaves the last one as it is. */
  #notePosition(line: string): void {
    const last = this.#position;
    const lastId = typeof last === "object" ? last.id : undefined;
    const position = parsePositionLine(line, lastId);
    if (position !== undefined) this.#position = position;
    else if (this.#positionEnd !== this.#offset) return;
    this.#positionEnd = this.#offset + line.length;
  }

  #badChecksum(lineBytes: number): LogEnd {
    // Commands behind a hole were acknowledged: they are not to be cut off unasked.
    const isAtEnd = this.#length === lineBytes &&
      this.#file.read(new Uint8Array(1)) === 0 &&
      !this.holes.some(({ offset }) => offset >= this.#checkedOffset);
    return {
      ...this.#end("badChecksum"),
      validBytes: this.#checkedOffset,
      isAtEnd,
      unchecked: { bytes: 0, crc: 0 },
    };
  }

  #endOfFile(): LogEnd {
    if (this.#length > 0) return this.#end("cutOff");
    return this.#end(
      this.#runner.openBytes > 0 ? "openTransaction" : "end",
    );
  }

  #end(reason: LogEnd["reason"]): LogEnd {
    const whole = this.#holeOffset < 0 ? this.#offset : this.#holeOffset;
    const validBytes = whole - this.#runner.openBytes;
    return {
      reason,
      validBytes,
      position: this.#positionEnd === validBytes ? this.#position : undefined,
      positionedBytes: this.#checkedOffset <= this.#positionEnd &&
          this.#positionEnd < validBytes
        ? this.#checkedOffset
        : undefined,
      offset: this.#offset,
      isAtEnd: this.#isAtEnd,
      unchecked: { bytes: this.#uncheckedBytes, crc: this.#crc },
    };
  }

  close(): void {
    this.#core.x.free(this.#block);
    this.#block = 0;
    this.#file.close();
  }
}
