/**
 * Which release wrote the commands that are being replayed. A signature holds for
 * all that follows it, also in later files. The first two releases wrote none: an
 * RDB base tells them apart, but not who has appended to it since.
 */

import { fromBytes } from "../../base/byte_string.ts";
import type { Files } from "../../base/interfaces.ts";
import {
  SEMANTICS,
  SIGNATURE_AUX,
  UNSIGNED_SEMANTICS,
} from "../../base/semantics.ts";
import { quoteArgument } from "../../config/mod.ts";
import {
  parseSignature,
  parseSignatureLine,
  type Signature,
} from "./annotation.ts";
import type { AofLog } from "./directory.ts";
import { startOfFile } from "./file_ends.ts";

/** Commands that may be of semantics 1 or 2 (src/base/semantics.ts). */
export interface UnsignedLog {
  /** Whether they are replayed with semantics 1. */
  readonly isFirstRelease: boolean;
  /** Reports that the effect on a key, a byte string, depends on that choice. */
  report(command: string, db: number, key: string, cause: string): void;
}

/** The start of an RDB file holds its auxiliary fields, which are not compressed. */
const HEADER_BYTES = 512;
/** Redis 7.4.0 itself writes version 12 of the format. */
const FIRST_RELEASE_HEADER = "REDIS0010\xfa\x09redis-ver\x057.4.0";

/** Keys that are named in the server's log; the rest are counted. */
const REPORTS_MAX = 100;
const KEY_BYTES_MAX = 128;

/** Follows the signatures of one log while it is loaded. */
export class Provenance implements UnsignedLog {
  isFirstRelease = false;
  /** A signature has been read, so each write since ends with a checksum. */
  isSigned = false;
  /** The semantics of the commands being replayed. */
  semantics: number = UNSIGNED_SEMANTICS;
  readonly #log: AofLog;
  #isInDoubt = true;
  readonly #reported = new Set<string>();
  #unreported = 0;
  #hasMetNewer = false;

  constructor(log: AofLog) {
    this.#log = log;
  }

  /** Undefined if the semantics of the commands being replayed are known. */
  get unsigned(): UnsignedLog | undefined {
    return this.#isInDoubt ? this : undefined;
  }

  /** The log is replayed from its beginning once more. */
  restart(): void {
    this.isFirstRelease = false;
    this.semantics = UNSIGNED_SEMANTICS;
    this.#isInDoubt = true;
  }

  /** Reads who wrote the RDB base of the log. Throws `FileError`. */
  readBase(files: Files, path: string): void {
    const bytes = startOfFile(files, path, HEADER_BYTES);
    const header = fromBytes(bytes);
    // Behind any other base, the first release is not expected to have appended.
    this.#isInDoubt = header.startsWith(FIRST_RELEASE_HEADER);
    this.isFirstRelease = this.#isInDoubt;
    const name = header.indexOf(SIGNATURE_AUX);
    if (name < 0) return;
    const start = name + SIGNATURE_AUX.length + 1;
    this.#follow(parseSignature(header.slice(start, start + bytes[start - 1])));
  }

  /** Takes any annotation of the log. */
  readAnnotation(line: string): void {
    this.#follow(parseSignatureLine(line));
  }

  #follow(signature: Signature | undefined): void {
    if (signature === undefined) return;
    this.#isInDoubt = false;
    this.isSigned = true;
    const { version, semantics } = signature;
    this.semantics = semantics;
    if (semantics <= SEMANTICS || this.#hasMetNewer) return;
    this.#hasMetNewer = true;
    this.#log.warning(
      `The append-only file was written by AiKv ${version} with command semantics ${semantics}, but this release uses ${SEMANTICS}: replaying some commands may produce different data. To downgrade safely, run BGREWRITEAOF with that release before stopping it.`,
    );
  }

  report(command: string, db: number, key: string, cause: string): void {
    const name = `key ${
      quoteArgument(key.slice(0, KEY_BYTES_MAX))
    } in database ${db}`;
    if (this.#reported.has(name)) return;
    if (this.#reported.size === REPORTS_MAX) return void this.#unreported++;
    this.#reported.add(name);
    this.#log.warning(
      `Check ${name}: the effect of ${command} in the append-only file depends on the release that wrote it (${cause}).`,
    );
  }

  /** Loading has ended: says what to do about the keys that were reported. */
  end(): void {
    if (this.#reported.size === 0) return;
    const more = this.#unreported === 0
      ? ""
      : ` ${this.#unreported} more commands are affected.`;
    const release = this.isFirstRelease
      ? "the first release of AiKv (redis_version 7.4.0), which wrote the base"
      : "Redis, and AiKv after its first release (redis_version 7.4.0)";
    this.#log.warning(
      `The append-only file does not record which release wrote it, so the keys above were replayed with the semantics of ${release}.${more} If a different release wrote these commands, start it on a copy of the files, run BGREWRITEAOF, and upgrade from that copy.`,
    );
  }
}
