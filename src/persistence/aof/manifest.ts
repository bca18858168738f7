/**
 * The manifest of an append-only file: which files it consists of, in the
 * format of Redis 7. One line a file:
 *
 *   file NAME seq NUMBER type b|h|i
 *
 * `b` is the base, at most one; `i` are the files written since, to be read in
 * order; `h` are superseded and about to be deleted. Lines that begin with `#`
 * say nothing, and keys that are not known are passed over.
 */

import { quoteArgument, splitArguments } from "../../config/mod.ts";
import {
  decodeText,
  fromBytes,
  fromText,
  lowerCase,
  toBytes,
  trimAscii,
} from "../../base/byte_string.ts";

/** A line longer than this is not a manifest's. */
const LINE_BYTES_MAX = 1024;

/** Role of a file in an append-only file. */
export type AofFileType = "b" | "h" | "i";

/** A file of an append-only file. */
export interface AofFile {
  /** Within the directory. */
  readonly name: string;
  readonly sequence: number;
  readonly type: AofFileType;
}

/** The manifest is not one. */
export class ManifestError extends Error {
  /** Number of the line that is wrong, from 1; 0 if it is none. */
  readonly lineNumber: number;
  readonly line: string;

  constructor(message: string, lineNumber = 0, line = "") {
    super(message);
    this.lineNumber = lineNumber;
    this.line = line;
  }
}

/** Which files an append-only file consists of. A value: changes give a new one. */
export class Manifest {
  readonly base: AofFile | undefined;
  readonly history: readonly AofFile[];
  readonly incr: readonly AofFile[];
  /** Numbers given last. */
  readonly baseSequence: number;
  readonly incrSequence: number;

  constructor(parts: Partial<Manifest> = {}) {
    this.base = parts.base;
    this.history = parts.history ?? [];
    this.incr = parts.incr ?? [];
    this.baseSequence = parts.baseSequence ?? 0;
    this.incrSequence = parts.incrSequence ?? 0;
  }

  /** @throws ManifestError */
  static parse(bytes: Uint8Array): Manifest {
    return parseManifest(fromBytes(bytes));
  }

  format(): Uint8Array<ArrayBuffer> {
    return toBytes(
      [...this.base === undefined ? [] : [this.base], ...this.history]
        .concat(this.incr)
        .map(formatLine).join(""),
    );
  }

  get isEmpty(): boolean {
    return this.base === undefined && this.incr.length === 0;
  }

  /** The files to be loaded, in order. */
  get files(): readonly AofFile[] {
    return this.base === undefined ? this.incr : [this.base, ...this.incr];
  }

  /**
   * The number after `last` that gives a name which no loaded file has. Where `seq` is
   * corrupt, the next number may be in use.
   */
  #next(last: number, prefix: string, suffix: string): number {
    const names = new Set(this.files.map(({ name }) => name));
    let sequence = last + 1;
    while (names.has(`${prefix}.${sequence}.${suffix}`)) sequence++;
    return sequence;
  }

  /** With a new file to be written, behind all others. */
  withIncr(prefix: string): Manifest {
    const sequence = this.#next(this.incrSequence, prefix, "incr.aof");
    const name = `${prefix}.${sequence}.incr.aof`;
    return new Manifest({
      ...this,
      incr: [...this.incr, { name, sequence, type: "i" }],
      incrSequence: sequence,
    });
  }

  /**
   * With another base that holds all of the old one and of the files before the
   * last `kept`, which become history.
   */
  withBase(prefix: string, suffix: "rdb" | "aof", kept: number): Manifest {
    const sequence = this.#next(this.baseSequence, prefix, `base.${suffix}`);
    const name = `${prefix}.${sequence}.base.${suffix}`;
    const old = this.base === undefined ? [] : [toHistory(this.base)];
    return new Manifest({
      ...this,
      base: { name, sequence, type: "b" },
      history: [...old, ...this.history],
      baseSequence: sequence,
    }).withoutBase(kept);
  }

  /** Without the files before the last `kept`, which become history: something else has what they held. */
  withoutBase(kept: number): Manifest {
    const first = this.incr.length - kept;
    return new Manifest({
      ...this,
      history: [...this.incr.slice(0, first).map(toHistory), ...this.history],
      incr: this.incr.slice(first),
    });
  }

  /** `withoutBase` of the files before a number. */
  from(sequence: number): Manifest {
    return this.withoutBase(
      this.incr.filter((file) => file.sequence >= sequence).length,
    );
  }

  withoutHistory(): Manifest {
    return new Manifest({ ...this, history: [] });
  }

  /** Of an append-only file of one file only, as Redis wrote it before 7.0. */
  static ofSingleFile(name: string): Manifest {
    const base: AofFile = { name, sequence: 1, type: "b" };
    return new Manifest({ base, baseSequence: 1 });
  }
}

function toHistory(file: AofFile): AofFile {
  return { ...file, type: "h" };
}

function formatLine({ name, sequence, type }: AofFile): string {
  const bytes = fromText(name);
  const isPlain = /^[\x21\x23-\x26\x28-\x5b\x5d-\x7e]+$/.test(bytes);
  const shown = isPlain ? bytes : quoteArgument(bytes);
  return `file ${shown} seq ${sequence} type ${type}\n`;
}

function parseManifest(text: string): Manifest {
  if (text === "") throw new ManifestError("Found an empty AOF manifest");
  let base: AofFile | undefined = undefined;
  const history: AofFile[] = [];
  const incr: AofFile[] = [];
  let incrSequence = 0;
  for (const [index, line] of text.split(/(?<=\n)/).entries()) {
    if (line.startsWith("#")) continue;
    const fail = (message: string): never => {
      throw new ManifestError(message, index + 1, line.trim());
    };
    if (line.length > LINE_BYTES_MAX || !line.endsWith("\n")) {
      throw new ManifestError("The AOF manifest file contains too long line");
    }
    const file = parseLine(line, fail);
    if (file.type === "h") history.push(file);
    else if (file.type === "b") {
      if (base !== undefined) fail("Found duplicate base file information");
      base = file;
    } else if (file.sequence > incrSequence) {
      incr.push(file);
      incrSequence = file.sequence;
    } else fail("Found a non-monotonic sequence number");
  }
  const baseSequence = base?.sequence ?? 0;
  const manifest = new Manifest({
    base,
    history,
    incr,
    baseSequence,
    incrSequence,
  });
  checkHistory(manifest);
  return manifest;
}

/**
 * `h` is one bit away from `i`, and would have a file deleted instead of loaded. A
 * rewrite that supersedes increments supersedes the base before them, too; where there
 * was none, it begins a later increment.
 */
function checkHistory({ base, history, incr }: Manifest): void {
  if (history.length === 0) return;
  if (!history.every(({ name }) => name.endsWith(".incr.aof"))) return;
  const { name, sequence } = history[0];
  const isFollowed = incr.some((file) => file.sequence > sequence);
  if ((base?.sequence ?? 1) === 1 && isFollowed) return;
  throw new ManifestError(
    `The AOF manifest is corrupt: ${name} has type h, but no rewrite has superseded it. Give it type i to load it, or remove its line.`,
  );
}

function parseLine(line: string, fail: (message: string) => never): AofFile {
  const words = splitArguments(trimAscii(line));
  const invalid = "Invalid AOF manifest file format";
  if (words === null || words.length < 6 || words.length % 2 !== 0) {
    fail(invalid);
  }
  let name = "";
  let sequence = 0;
  let type = "";
  for (let i = 0; i < words.length; i += 2) {
    const value = words[i + 1];
    const key = lowerCase(words[i]);
    if (key === "file") {
      name = decodeText(value) ?? "";
      if (/[/\\]/.test(name)) fail("A file name must not include a directory");
    } else if (key === "seq") sequence = Number.parseInt(value, 10) || 0;
    else if (key === "type") type = value.slice(0, 1);
  }
  if (name === "" || sequence === 0 || type === "") fail(invalid);
  if (type !== "b" && type !== "h" && type !== "i") {
    fail("Unknown AOF file type");
  }
  return { name, sequence, type };
}
