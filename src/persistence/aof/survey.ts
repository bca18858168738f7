/**
 * All that is whole in a log, also behind what is damaged: so that repairing it
 * can save that, or say what it would lose.
 */

import { fromBytes } from "../../base/byte_string.ts";
import type { Files, ReadableFile } from "../../base/interfaces.ts";
import type { Core } from "../../core/mod.ts";
import { Inspector } from "./inspector.ts";
import { type LogEnd, LogReader, type Stretch } from "./log_reader.ts";
import { writtenBytes } from "./file_ends.ts";

/** Something that cannot be run. */
export interface Damage {
  readonly reason: LogEnd["reason"];
  /** Up to here the commands before it are whole. */
  readonly from: number;
  /** Where it shows. */
  readonly offset: number;
  /** Where whole commands begin again, or the log ends. */
  to: number;
}

/** Contents of a log, as a survey finds them. */
export interface Survey {
  /** Whole commands, wherever they are. */
  readonly commands: number;
  /** Bytes without the zeros at the end. */
  readonly writtenBytes: number;
  /** Bytes at the end that no checksum covers. */
  readonly uncheckedBytes: number;
  readonly damages: readonly Damage[];
  /** Zeros between commands: nothing was ever there. */
  readonly holes: readonly Stretch[];
  /** Lines of checksums that guard damaged bytes. */
  readonly unverified: readonly Stretch[];
}

/** How a command begins: so many arguments, the first of so many bytes. */
const COMMAND_START = /(?<=[\n\0])\*[1-9]\d{0,9}\r\n\$\d{1,10}\r\n/g;
const START_BYTES_MAX = 32;
const CHUNK_BYTES = 256 * 1024;

/** Finds the valid and the corrupt parts of one file. */
export class Surveyor {
  readonly #core: Core;
  readonly #files: Files;
  readonly #path: string;
  /** Told how far it is. */
  readonly #onProgress: (offset: number) => void;

  constructor(
    core: Core,
    files: Files,
    path: string,
    onProgress: (offset: number) => void,
  ) {
    this.#core = core;
    this.#files = files;
    this.#path = path;
    this.#onProgress = onProgress;
  }

  /** Reads the commands from an offset on. Throws `FileError`. */
  survey(from: number): Survey {
    const written = writtenBytes(this.#files, this.#path, from);
    const damages: Damage[] = [];
    const holes: Stretch[] = [];
    const unverified: Stretch[] = [];
    let commands = 0;
    let uncheckedBytes = 0;
    for (let start = from, isResumed = false;;) {
      const part = this.#read(start, written, isResumed);
      const isFound = !isResumed || part.commands > 0 ||
        part.unverified !== undefined;
      if (isFound) {
        commands += part.commands;
        holes.push(...part.holes);
        if (part.unverified !== undefined) unverified.push(part.unverified);
        // Damage met before ends where this part begins.
        if (damages.length > 0) damages.at(-1)!.to = start;
      }
      const { reason, validBytes, offset } = part.end;
      if (reason === "end") {
        uncheckedBytes = part.end.unchecked.bytes;
        break;
      }
      if (isFound) {
        damages.push({ reason, from: validBytes, offset, to: written });
      }
      // The commands before a wrong checksum have their form: it begins a part.
      const next = reason === "badChecksum"
        ? offset
        : this.#nextStart(Math.max(start, offset) + 1, written);
      if (next === undefined) break;
      start = next;
      isResumed = true;
    }
    return {
      commands,
      writtenBytes: written,
      uncheckedBytes,
      damages,
      holes,
      unverified,
    };
  }

  /** Whole commands between two offsets, of which the second is known to end one. */
  count(from: number, to: number): number {
    return from === to ? 0 : this.#read(from, to, false).commands;
  }

  #read(from: number, to: number, isResumed: boolean) {
    const file = startOf(this.#files.openToRead(this.#path), to);
    file.seek(from);
    const inspector = new Inspector(this.#core);
    const reader = new LogReader(this.#core, file, inspector, from, isResumed);
    inspector.begin();
    try {
      for (;;) {
        const end = reader.step();
        this.#onProgress(reader.offset);
        if (end === undefined) continue;
        const { holes, unverified } = reader;
        return { end, commands: inspector.wholeCommands, holes, unverified };
      }
    } finally {
      inspector.end();
      reader.close();
    }
  }

  /** Where something begins that looks like a command. */
  #nextStart(from: number, to: number): number | undefined {
    const file = this.#files.openPositioned(this.#path);
    try {
      const bytes = new Uint8Array(CHUNK_BYTES + START_BYTES_MAX);
      for (let at = from - 1; at < to; at += CHUNK_BYTES) {
        const count = file.readAt(bytes.subarray(0, to - at), at);
        const text = fromBytes(bytes.subarray(0, count));
        COMMAND_START.lastIndex = 0;
        const match = COMMAND_START.exec(text);
        if (match !== null) return at + match.index;
      }
      return undefined;
    } finally {
      file.close();
    }
  }
}

/** A file as if it ended after `length` bytes. */
function startOf(file: ReadableFile, length: number): ReadableFile {
  let offset = 0;
  return {
    read(bytes) {
      const count = file.read(bytes.subarray(0, length - offset));
      offset += count;
      return count;
    },
    seek(to) {
      offset = to;
      file.seek(to);
    },
    stat: () => file.stat(),
    close: () => file.close(),
  };
}
