/**
 * The keys of a snapshot as a master sends it, in whatever pieces it comes: each with
 * the payload by which RESTORE makes it, or as several commands if it is large.
 */

import { fromBytes, toText } from "../../../../base/byte_string.ts";
import {
  keyMetadataText,
  OPCODE_MIN,
  unknownTypeText,
} from "../../../../base/rdb_names.ts";
import { HashTemplates } from "./hash_templates.ts";
import { finishPayload, FOOTER_BYTES } from "./payload.ts";
import { RdbInput, RdbProblem, Short } from "./rdb_input.ts";
import { skipModuleParts, skipValue } from "./rdb_values.ts";
import { ValuePieces } from "./value_pieces.ts";

const MAGIC = /^(REDIS\d{4}|VALKEY\d{3})$/;
const MAGIC_BYTES = 9;
const CHECKSUM_BYTES = 8;
const BUFFER_BYTES = 4 * 1024 * 1024;
const WHOLE_BYTES_MAX = 16 * 1024 * 1024;

/** Flag of a class of key metadata: a server without the module may drop it. */
const CLASS_IS_OPTIONAL = 1;

/** Hints of Redis Enterprise. */
const RAM_LRU = 107;
const SLOT_NUMBER = 121;
/** These three are Redis's; Valkey has other opcodes of the same numbers. */
const NO_EVICT = 241;
const HASH_TEMPLATE = 242;
const KEY_METADATA = 243;
const SLOT_INFO = 244;
const FUNCTION = 245;
const MODULE_AUX = 247;
const IDLE = 248;
const FREQUENCY = 249;
const AUX = 250;
const SIZES = 251;
const EXPIRY_MS = 252;
const EXPIRY_SECONDS = 253;
const DATABASE = 254;
const END = 255;

/** A key of the snapshot. Bytes are valid until the reader is asked for more. */
export interface SnapshotKey {
  readonly db: number;
  readonly name: Uint8Array;
  /** Unix time in milliseconds; undefined if it does not expire. */
  readonly expiryMs: number | undefined;
  /** Options of RESTORE that tell how much the key is used. */
  readonly usage: readonly string[];
  /** It is exempt from eviction (BLESS). */
  readonly isBlessed: boolean;
  /** Its value, or the next command that adds to it. */
  readonly payload: Uint8Array | undefined;
  readonly command: readonly (string | Uint8Array)[] | undefined;
  /** Whether more of it has come before, and will. */
  readonly isFirst: boolean;
  readonly isLast: boolean;
}

/** Facts about a key that stand before its value. */
type KeyHead = Pick<
  SnapshotKey,
  "db" | "name" | "expiryMs" | "usage" | "isBlessed"
>;

/** See the top of the file. Throws `RdbProblem`. */
export class SnapshotReader {
  readonly #input = new RdbInput();
  #buffer = new Uint8Array(BUFFER_BYTES);
  /** Less than that is not worth another look at an unfinished record. */
  #needed = MAGIC_BYTES;
  #hasBegun = false;
  #isValkey = false;
  #db = 0;
  readonly #templates = new HashTemplates();
  #payload = new Uint8Array(1024);
  /** The large value that is being read, and its key. */
  #pieces: ValuePieces | undefined = undefined;
  #head: KeyHead | undefined = undefined;
  #isFirst = true;
  readonly #wholeBytesMax: number;
  isOver = false;

  /** @param wholeBytesMax a value that is not there whole after so many bytes is taken in pieces, if it can be */
  constructor(wholeBytesMax = WHOLE_BYTES_MAX) {
    this.#wholeBytesMax = wholeBytesMax;
  }

  /** Adds what has come. */
  add(chunk: Uint8Array): void {
    const input = this.#input;
    const { left } = input;
    if (input.end + chunk.length > this.#buffer.length) {
      const needed = left + chunk.length;
      const buffer = needed > this.#buffer.length
        ? new Uint8Array(2 * needed)
        : this.#buffer;
      buffer.set(this.#buffer.subarray(input.at, input.end));
      this.#buffer = buffer;
      input.bytes = buffer;
      input.at = 0;
      input.end = left;
    }
    this.#buffer.set(chunk, input.end);
    input.end += chunk.length;
  }

  /** Nothing more comes: `next` gives the rest, and then all must have been read. */
  finish(): void {
    this.#needed = 1;
  }

  /** The next key, or part of one; undefined if more has to come first. */
  next(): SnapshotKey | undefined {
    const input = this.#input;
    input.bytes = this.#buffer;
    while (!this.isOver && input.left >= this.#needed) {
      if (this.#pieces !== undefined) {
        const piece = this.#nextPiece(this.#pieces);
        if (piece === undefined) this.#needed = 2 * input.left + 1;
        return piece;
      }
      const start = input.at;
      try {
        const key = this.#hasBegun ? this.#record() : this.#begin();
        this.#needed = 1;
        if (key !== undefined) return key;
      } catch (error) {
        if (!(error instanceof Short)) throw error;
        if (this.#pieces === undefined) {
          input.at = start;
          this.#needed = 2 * input.left + 1;
        }
      }
    }
    return undefined;
  }

  #begin(): undefined {
    const input = this.#input;
    const start = input.skip(MAGIC_BYTES);
    const magic = String.fromCharCode(
      ...this.#buffer.subarray(start, start + MAGIC_BYTES),
    );
    if (!MAGIC.test(magic)) throw new RdbProblem("not an RDB snapshot");
    this.#hasBegun = true;
    this.#isValkey = magic.startsWith("VALKEY");
  }

  /** Reads a record; undefined if it is not a key. */
  #record(): SnapshotKey | undefined {
    const input = this.#input;
    let expiryMs: number | undefined = undefined;
    let usage: readonly string[] = [];
    let isBlessed = false;
    let refusal: string | undefined = undefined;
    for (;;) {
      const type = input.byte();
      if (this.#isValkey && type >= OPCODE_MIN && type < SLOT_INFO) {
        throw new RdbProblem(unknownTypeText(type, true));
      }
      switch (type) {
        case RAM_LRU:
        case SLOT_NUMBER:
          input.length();
          break;
        case NO_EVICT:
          isBlessed = true;
          break;
        case KEY_METADATA:
          refusal = skipKeyMetadata(input);
          break;
        case HASH_TEMPLATE:
          this.#templates.add(input);
          return undefined;
        case MODULE_AUX:
          input.length();
          skipModuleParts(input);
          return undefined;
        case EXPIRY_MS:
          expiryMs = input.number(8);
          break;
        case EXPIRY_SECONDS:
          expiryMs = 1000 * input.number(4);
          break;
        case IDLE:
          usage = ["IDLETIME", String(input.length())];
          break;
        case FREQUENCY:
          usage = ["FREQ", String(input.byte())];
          break;
        case DATABASE:
          this.#db = input.length();
          return undefined;
        case SIZES:
          input.length();
          input.length();
          return undefined;
        case SLOT_INFO:
          for (let i = 0; i < 3; i++) input.length();
          return undefined;
        case AUX:
          input.skipString();
          input.skipString();
          return undefined;
        case FUNCTION:
          input.skipString();
          return undefined;
        case END:
          input.skip(CHECKSUM_BYTES);
          this.isOver = true;
          return undefined;
        default: {
          if (type >= OPCODE_MIN) {
            throw new RdbProblem(unknownTypeText(type, false));
          }
          const name = input.string();
          if (refusal !== undefined) throw keyProblem(refusal, name);
          const head = { db: this.#db, name, expiryMs, usage, isBlessed };
          return this.#key(type, head);
        }
      }
    }
  }

  #key(type: number, head: KeyHead): SnapshotKey | undefined {
    const input = this.#input;
    const { name } = head;
    const start = input.at;
    try {
      if (!this.#isValkey && HashTemplates.has(type)) {
        const inline = this.#templates.read(input, type);
        return this.#whole(head, inline.type, inline.bytes);
      }
      skipValue(input, type, this.#isValkey);
    } catch (error) {
      if (error instanceof RdbProblem) throw keyProblem(error.message, name);
      const isLarge = input.end - start > this.#wholeBytesMax;
      if (!(error instanceof Short && isLarge && ValuePieces.has(type))) {
        throw error;
      }
      input.at = start;
      this.#pieces = new ValuePieces(input, type);
      // The place where it stands will be written over.
      this.#head = { ...head, name: name.slice() };
      this.#isFirst = true;
      return undefined;
    }
    return this.#whole(head, type, this.#buffer.subarray(start, input.at));
  }

  #whole(head: KeyHead, type: number, value: Uint8Array): SnapshotKey {
    return {
      ...head,
      payload: this.#payloadOf(type, value),
      command: undefined,
      isFirst: true,
      isLast: true,
    };
  }

  #payloadOf(type: number, value: Uint8Array): Uint8Array {
    const length = 1 + value.length + FOOTER_BYTES;
    if (length > this.#payload.length) {
      this.#payload = new Uint8Array(2 * length);
    }
    const payload = this.#payload.subarray(0, length);
    payload[0] = type;
    payload.set(value, 1);
    finishPayload(payload, this.#isValkey);
    return payload;
  }

  #nextPiece(pieces: ValuePieces): SnapshotKey | undefined {
    const head = this.#head!;
    const command = pieces.next(this.#input, head.name);
    if (command === undefined) return undefined;
    const isFirst = this.#isFirst;
    this.#isFirst = false;
    this.#needed = 1;
    if (pieces.isOver) this.#pieces = undefined;
    return {
      ...head,
      payload: undefined,
      command,
      isFirst,
      isLast: pieces.isOver,
    };
  }
}

/** A problem with the value of a key. */
function keyProblem(text: string, name: Uint8Array): RdbProblem {
  return new RdbProblem(`${text} (key '${toText(fromBytes(name))}')`);
}

/** Skips what modules have attached to a key; returns why that must not be, if so. */
function skipKeyMetadata(input: RdbInput): string | undefined {
  let refusal: string | undefined = undefined;
  for (let left = input.length(); left > 0; left--) {
    const keyClass = input.number(4);
    if ((keyClass & CLASS_IS_OPTIONAL) === 0) {
      refusal = keyMetadataText(BigInt(keyClass));
    }
    skipModuleParts(input);
  }
  return refusal;
}
