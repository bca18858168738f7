/**
 * Annotations: lines that begin with `#`, which loaders pass over.
 *
 *   #TS:SECONDS             Redis's: what follows was written then (Unix time)
 *   #CRC32C:CHECKSUM:BYTES  AiKv's: the CRC-32C, eight hex digits, of the bytes
 *                           before this line, down to and without the last
 *                           annotation of this kind or the start of the file;
 *                           0 bytes: the next one guards what follows
 *   #AT:OFFSET:DB:ID        AiKv's: the data up to here are those of replication
 *                           history ID up to OFFSET, and its stream has selected
 *                           database DB; without an ID, the last one in the file
 *   #AFTER:FIRST:BYTES      AiKv's: while the log begins with the file numbered FIRST,
 *                           the files before this one have BYTES in all
 *   #AIKV:VERSION:SEMANTICS AiKv's: the release that wrote what follows
 *   #STATE:BASE64           AiKv's: a piece of the state of key observers, at the
 *                           end of a base
 *   #REPLIES:TEXT           AiKv's: a piece of a record of src/sharing/journal.ts
 *
 * A checksum follows what it guards, so that an append-only file cut off
 * anywhere, or written on by a Redis, stays right.
 */

import { concatenated, fromBytes } from "../../base/byte_string.ts";
import { writeLatin1 } from "../../base/latin1.ts";
import type { Pieces } from "../../base/pieces.ts";
import { writeDecimal, writeLineEnd } from "../../base/resp/encoder.ts";
import { SIGNATURE } from "../../base/semantics.ts";
import type { ReplicationPosition } from "../rdb/bytes.ts";
import { piecesOf } from "../snapshots/observer_state.ts";

/** Longest annotation, as Redis has it. */
export const ANNOTATION_BYTES_MAX = 1024;
/** Room for a checksum line or a position line. */
export const LINE_BYTES_MAX = 96;

/** Contents of a checksum line. */
export interface Checksum {
  readonly crc: number;
  /** Bytes before the line that it guards. */
  readonly bytes: number;
}

const HEX_DIGITS = "0123456789abcdef";
const COLON = 0x3a;

function writeText(line: Uint8Array, start: number, text: string): number {
  writeLatin1(text, line, start);
  return start + text.length;
}

/** Writes the line, with its end. Each write of the log has one, so this makes no strings. */
export function writeChecksumLine(
  line: Uint8Array,
  start: number,
  { crc, bytes }: Checksum,
): number {
  let at = writeText(line, start, "#CRC32C:");
  for (let shift = 28; shift >= 0; shift -= 4) {
    line[at++] = HEX_DIGITS.charCodeAt(crc >>> shift & 15);
  }
  line[at++] = COLON;
  return writeLineEnd(line, writeDecimal(line, at, bytes));
}

/** The line, with its end. */
export function checksumLine(checksum: Checksum): string {
  const line = new Uint8Array(LINE_BYTES_MAX);
  return fromBytes(line.subarray(0, writeChecksumLine(line, 0, checksum)));
}

/** The line, with its end. */
export function timestampLine(seconds: number): string {
  return `#TS:${seconds}\r\n`;
}

/** Reads a checksum line; undefined for any other annotation. */
export function parseChecksumLine(line: string): Checksum | undefined {
  const match = /^#CRC32C:([0-9a-f]{8}):(\d{1,15})\r?\n?$/.exec(line);
  if (match === null) return undefined;
  return { crc: Number.parseInt(match[1], 16), bytes: Number(match[2]) };
}

/** Writes the line, with its end. The ID is empty if the history is the one named last. */
export function writePositionLine(
  line: Uint8Array,
  start: number,
  { id, offset, db }: ReplicationPosition,
): number {
  let at = writeDecimal(line, writeText(line, start, "#AT:"), offset);
  line[at++] = COLON;
  at = writeDecimal(line, at, db);
  return writeLineEnd(line, id === "" ? at : writeText(line, at, `:${id}`));
}

/** Reads a position line; undefined for any other annotation, or if no history is known. */
export function parsePositionLine(
  line: string,
  lastId: string | undefined,
): ReplicationPosition | undefined {
  const match = /^#AT:(\d{1,15}):(\d{1,9})(?::([0-9a-f]{40}))?\r?\n?$/
    .exec(line);
  if (match === null) return undefined;
  const [, offset, db, id = lastId] = match;
  return id === undefined
    ? undefined
    : { id, offset: Number(offset), db: Number(db) };
}

/** The ID in a position line that has one; undefined for any other annotation. */
export function historyIdIn(line: string): string | undefined {
  // Each write has two annotations, and nearly all are too short for an ID.
  return line.length > 40 ? parsePositionLine(line, undefined)?.id : undefined;
}

/** The files of a log that precede one of them. */
export interface Predecessors {
  /** The sequence number of the first, which every rewrite raises. */
  readonly first: number;
  readonly bytes: number;
}

/** The line, with its end. */
export function predecessorsLine({ first, bytes }: Predecessors): string {
  return `#AFTER:${first}:${bytes}\r\n`;
}

/** Reads a line about predecessors; undefined for any other annotation. */
export function parsePredecessorsLine(line: string): Predecessors | undefined {
  const match = /^#AFTER:(\d{1,15}):(\d{1,15})\r?\n?$/.exec(line);
  if (match === null) return undefined;
  return { first: Number(match[1]), bytes: Number(match[2]) };
}

const SIGNATURE_PREFIX = "#AIKV:";

/** The line that names this release, with its end. */
export const SIGNATURE_LINE = `${SIGNATURE_PREFIX}${SIGNATURE}\r\n`;

/** The release that wrote a log: see src/base/semantics.ts. */
export interface Signature {
  readonly version: string;
  readonly semantics: number;
}

/** Reads `VERSION:SEMANTICS`; later releases may add fields behind another colon. */
export function parseSignature(text: string): Signature | undefined {
  const match = /^([\w.+-]{1,64}):(\d{1,9})(?::|\r?\n?$)/.exec(text);
  if (match === null) return undefined;
  return { version: match[1], semantics: Number(match[2]) };
}

/** Reads a signature line; undefined for any other annotation. */
export function parseSignatureLine(line: string): Signature | undefined {
  return line.startsWith(SIGNATURE_PREFIX)
    ? parseSignature(line.slice(SIGNATURE_PREFIX.length))
    : undefined;
}

const STATE_PREFIX = "#STATE:";
/** In Base64, with the prefix and the line's end, a piece fits an annotation. */
const STATE_PIECE_BYTES = 750;
/** An array for each line of a large state would fill the heap. */
const STATE_LINES_JOINED = 32;

/** The lines of a state of key observers, with their ends. */
export function stateLines(state: Uint8Array): string {
  let lines = "";
  for (const piece of piecesOf(state, STATE_PIECE_BYTES)) {
    lines += `${STATE_PREFIX}${piece.toBase64()}\r\n`;
  }
  return lines;
}

/** Puts a state of key observers together from the annotations of a log. */
export class StateLines {
  readonly #pieces: Uint8Array[] = [];
  /** The latest lines, which have not been joined into a piece yet. */
  readonly #lines: Uint8Array[] = [];

  /**
   * Takes any annotation. Returns the state at the checksum behind it, unless that
   * guards nothing: a repair may then have dropped commands.
   */
  read(line: string): Pieces | undefined {
    const isOver = !line.startsWith(STATE_PREFIX);
    if (this.#lines.length >= (isOver ? 1 : STATE_LINES_JOINED)) {
      this.#pieces.push(concatenated(this.#lines.splice(0)));
    }
    if (isOver) {
      const pieces = this.#pieces.splice(0);
      const isGuarded = pieces.length > 0 && parseChecksumLine(line)?.bytes;
      return isGuarded ? pieces : undefined;
    }
    try {
      this.#lines.push(Uint8Array.fromBase64(line.slice(STATE_PREFIX.length)));
    } catch {
      // Without this piece the state's lengths do not add up, and it is not used.
    }
    return undefined;
  }
}
