/**
 * RESP3 as the console speaks it: commands as bytes, and replies from bytes that
 * come in pieces.
 */

/** An error reply: its text with the code, such as `NOAUTH Authentication required.` */
export class ReplyError extends Error {
  override readonly name = "ReplyError";

  /** `NOAUTH`, `WRONGTYPE`, `ERR`. */
  get code(): string {
    return this.message.split(" ", 1)[0];
  }
}

/** Whether an error says that the user lacks a permission. */
export function isDenied(error: unknown): boolean {
  return error instanceof ReplyError && error.code === "NOPERM";
}

/**
 * A reply. Bulk strings that are valid UTF-8 are strings, and give the same bytes
 * when they are sent again; all others are bytes. Integers beyond 2^53 are bigints.
 */
export type Reply =
  | null
  | boolean
  | number
  | bigint
  | string
  | Uint8Array
  | Reply[]
  | Map<Reply, Reply>
  | Set<Reply>
  | ReplyError;

/** An argument of a command. */
export type Argument = string | number | Uint8Array;

const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
const lenientDecoder = new TextDecoder("utf-8", { ignoreBOM: true });

/** Longer strings than this are worth a call of the encoder or decoder. */
const SHORT_LENGTH = 64;

const NEW_LINE_BYTES = 2;
const LF = 10;
const CR = 13;
const DOLLAR = 36;
const STAR = 42;
const MINUS = 45;
const ZERO = 48;
/** A type, a number, a new line. */
const HEADER_BYTES_MAX = 24;
const FIRST_BYTES = 4096;
const KEPT_BYTES = 2 ** 20;
/** First bytes of replies as text. */
const TYPES = Array.from({ length: 256 }, (_, i) => String.fromCharCode(i));

/** The bytes of a text. Most are short and ASCII, which needs no encoder. */
export function encodeText(text: string): Uint8Array {
  if (text.length > SHORT_LENGTH) return encoder.encode(text);
  const bytes = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if (code > 0x7f) return encoder.encode(text);
    bytes[i] = code;
  }
  return bytes;
}

/** Commands as bytes, one after the other: a million of them take no more than their bytes. */
export class CommandWriter {
  #bytes = new Uint8Array(FIRST_BYTES);
  #length = 0;

  get isEmpty(): boolean {
    return this.#length === 0;
  }

  add(args: readonly Argument[]): void {
    this.#addHeader(STAR, args.length);
    for (const arg of args) {
      if (arg instanceof Uint8Array) this.#addBytes(arg);
      else this.#addText(String(arg));
    }
  }

  /** The bytes of all commands since the last time. */
  take(): Uint8Array<ArrayBuffer> {
    const bytes = this.#bytes.slice(0, this.#length);
    this.#length = 0;
    // One long value is no reason to keep so much.
    if (this.#bytes.length > KEPT_BYTES) {
      this.#bytes = new Uint8Array(FIRST_BYTES);
    }
    return bytes;
  }

  #addBytes(bytes: Uint8Array): void {
    this.#addHeader(DOLLAR, bytes.length);
    this.#reserve(bytes.length + NEW_LINE_BYTES);
    this.#bytes.set(bytes, this.#length);
    this.#length += bytes.length;
    this.#addNewLine();
  }

  #addText(text: string): void {
    if (text.length > SHORT_LENGTH) {
      return this.#addBytes(encoder.encode(text));
    }
    const start = this.#length;
    this.#addHeader(DOLLAR, text.length);
    this.#reserve(text.length + NEW_LINE_BYTES);
    for (let i = 0; i < text.length; i++) {
      const code = text.charCodeAt(i);
      if (code > 0x7f) {
        this.#length = start;
        return this.#addBytes(encoder.encode(text));
      }
      this.#bytes[this.#length++] = code;
    }
    this.#addNewLine();
  }

  #addHeader(type: number, count: number): void {
    this.#reserve(HEADER_BYTES_MAX);
    this.#bytes[this.#length++] = type;
    let unit = 1;
    while (unit * 10 <= count) unit *= 10;
    for (; unit >= 1; unit /= 10) {
      this.#bytes[this.#length++] = ZERO + Math.floor(count / unit) % 10;
    }
    this.#addNewLine();
  }

  #addNewLine(): void {
    this.#bytes[this.#length++] = CR;
    this.#bytes[this.#length++] = LF;
  }

  #reserve(count: number): void {
    const needed = this.#length + count;
    if (needed <= this.#bytes.length) return;
    const larger = new Uint8Array(Math.max(needed, 2 * this.#bytes.length));
    larger.set(this.#bytes.subarray(0, this.#length));
    this.#bytes = larger;
  }
}

/** The bytes of a command. */
export function encodeCommand(
  args: readonly Argument[],
): Uint8Array<ArrayBuffer> {
  const writer = new CommandWriter();
  writer.add(args);
  return writer.take();
}

/** An argument as text, for names of commands. */
export function textOf(arg: Argument): string {
  return arg instanceof Uint8Array ? lenientDecoder.decode(arg) : String(arg);
}

/** One after the other. */
function joinBytes(
  parts: readonly Uint8Array[],
): Uint8Array<ArrayBuffer> {
  const joined = new Uint8Array(
    parts.reduce((total, part) => total + part.length, 0),
  );
  let at = 0;
  for (const part of parts) {
    joined.set(part, at);
    at += part.length;
  }
  return joined;
}

function isAscii(bytes: Uint8Array): boolean {
  for (let i = 0; i < bytes.length; i++) if (bytes[i] > 0x7f) return false;
  return true;
}

/** Bytes as text, if that keeps them. */
export function textOrBytes(bytes: Uint8Array): string | Uint8Array {
  if (bytes.length <= SHORT_LENGTH && isAscii(bytes)) {
    return String.fromCharCode.apply(null, bytes as unknown as number[]);
  }
  try {
    return decoder.decode(bytes);
  } catch {
    return bytes;
  }
}

function lineText(bytes: Uint8Array): string {
  const text = textOrBytes(bytes);
  return typeof text === "string" ? text : lenientDecoder.decode(bytes);
}

/**
 * Makes the values of one kind of reader. `type` is the first byte of the reply:
 * `+ - : $ _ # , ( ! =` for single values, `* ~ % | >` for those with elements, of
 * which maps have two each. Bytes are part of a longer piece: who keeps them
 * copies them, so that a short value does not keep all of it.
 */
export interface ReplyMaker<T> {
  single(type: string, value: string | Uint8Array | null): T;
  several(type: string, elements: T[]): T;
}

/** An aggregate of which elements are still to come. */
interface Open<T> {
  readonly type: string;
  readonly elements: T[];
  missing: number;
}

/**
 * Reads replies out of bytes that come in pieces. A long reply is joined once when
 * its last piece is there, and elements that are whole are not read again.
 */
export class ReplyReader<T> {
  readonly #make: ReplyMaker<T>;
  readonly #onReply: (type: string, reply: T) => void;
  readonly #open: Open<T>[] = [];
  #pieces: Uint8Array[] = [];
  #pieceBytes = 0;
  /** Bytes without which there is no use in looking again. */
  #neededBytes = 0;
  /** Whether the end of a line is missing, and any piece may bring it. */
  #isInLine = false;
  #bytes = new Uint8Array(0);
  #at = 0;

  constructor(
    make: ReplyMaker<T>,
    onReply: (type: string, reply: T) => void,
  ) {
    this.#make = make;
    this.#onReply = onReply;
  }

  /** Takes the next bytes; calls `onReply` for each reply that is whole. */
  push(piece: Uint8Array): void {
    this.#pieces.push(piece);
    this.#pieceBytes += piece.length;
    if (this.#pieceBytes < this.#neededBytes) return;
    if (this.#isInLine && !piece.includes(LF)) return;
    this.#isInLine = false;
    this.#bytes = joinBytes(this.#pieces);
    this.#at = 0;
    while (this.#readElement());
    this.#pieces = [this.#bytes.subarray(this.#at)];
    this.#pieceBytes = this.#bytes.length - this.#at;
  }

  /** Reads one header, and the string behind it; false if they are not whole. */
  #readElement(): boolean {
    const end = this.#bytes.indexOf(LF, this.#at);
    if (end < 0) {
      this.#neededBytes = 0;
      this.#isInLine = true;
      return false;
    }
    const type = TYPES[this.#bytes[this.#at]];
    switch (type) {
      case "$":
      case "!":
      case "=": {
        const length = this.#readCount(end);
        if (length < 0) {
          this.#at = end + 1;
          this.#add(type, this.#make.single("_", null));
          return true;
        }
        const next = end + 1 + length + NEW_LINE_BYTES;
        if (next > this.#bytes.length) {
          this.#neededBytes = next - this.#at;
          return false;
        }
        this.#at = next;
        const value = this.#bytes.subarray(end + 1, end + 1 + length);
        this.#add(type, this.#make.single(type, value));
        return true;
      }
      case "*":
      case "~":
      case ">":
      case "%":
      case "|": {
        const count = this.#readCount(end);
        this.#at = end + 1;
        if (count < 0) this.#add(type, this.#make.single("_", null));
        else {
          const missing = type === "%" || type === "|" ? count * 2 : count;
          this.#open.push({ type, elements: [], missing });
          this.#closeWhole();
        }
        return true;
      }
    }
    const line = this.#bytes.subarray(this.#at + 1, end - 1);
    this.#at = end + 1;
    this.#add(type, this.#make.single(type, lineText(line)));
    return true;
  }

  /** The number in a header: most replies are as short as that, so no text is made of it. */
  #readCount(end: number): number {
    const start = this.#at + 1;
    if (this.#bytes[start] === MINUS) return -1;
    let count = 0;
    for (let i = start; i < end - 1; i++) {
      count = count * 10 + this.#bytes[i] - ZERO;
    }
    return count;
  }

  #add(type: string, value: T): void {
    const parent = this.#open.at(-1);
    if (parent === undefined) return this.#onReply(type, value);
    parent.elements.push(value);
    parent.missing--;
    this.#closeWhole();
  }

  #closeWhole(): void {
    const last = this.#open.at(-1);
    if (last === undefined || last.missing > 0) return;
    this.#open.pop();
    const value = this.#make.several(last.type, last.elements);
    // Attributes stand before the reply that they belong to, and are none.
    if (last.type !== "|") this.#add(last.type, value);
  }
}

/** Replies as screens use them. */
export const PLAIN_REPLIES: ReplyMaker<Reply> = {
  single(type, value) {
    if (value === null || type === "_") return null;
    if (value instanceof Uint8Array) {
      if (type === "!") return new ReplyError(lenientDecoder.decode(value));
      // A verbatim string begins with its format: `txt:`.
      const text = textOrBytes(type === "=" ? value.subarray(4) : value);
      return typeof text === "string" ? text : text.slice();
    }
    switch (type) {
      case "-":
        return new ReplyError(value);
      case "#":
        return value === "t";
      case ",":
        return toDouble(value);
      case ":":
      case "(": {
        const number = Number(value);
        return Number.isSafeInteger(number) ? number : BigInt(value);
      }
    }
    return value;
  },
  several(type, elements) {
    if (type === "~") return new Set(elements);
    if (type !== "%") return elements;
    const map = new Map<Reply, Reply>();
    for (let index = 0; index < elements.length; index += 2) {
      map.set(elements[index], elements[index + 1]);
    }
    return map;
  },
};

/** The number of `inf`, `-inf`, `nan` or digits. */
export function toDouble(text: string): number {
  if (text === "inf") return Infinity;
  return text === "-inf" ? -Infinity : Number(text);
}
