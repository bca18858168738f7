/** The client's side of an HTTP/1.1 connection (RFC 9112), with one request at a time. */

import { fromBytes, fromText, toBytes } from "../base/byte_string.ts";
import type { HttpRequest, Stream } from "../base/interfaces.ts";
import { writeAll } from "../base/write_all.ts";

/** The size of the buffer, and so of the longest line. */
const BUFFER_BYTES = 16 * 1024;
/** The most lines of a head or a trailer. */
const FIELDS_MAX = 128;
const LF = 0x0a;

/** What the head of a response says. */
export interface ResponseHead {
  readonly status: number;
  /** The length of the body; infinite if the connection ends it. */
  readonly length: number | "chunked";
  readonly isKeptAlive: boolean;
}

function invalid(what: string, text: string): Error {
  return new Error(
    `invalid HTTP ${what}: ${JSON.stringify(text.slice(0, 80))}`,
  );
}

/** A POST request as it is sent. Throws if a field would add a line. */
export function encodeRequest(
  { host, pathname, search }: URL,
  { headers, body }: HttpRequest,
): Uint8Array {
  const content = fromText(body);
  let head = `POST ${pathname}${search} HTTP/1.1\r\nHost: ${host}\r\n`;
  for (const name in headers) {
    const field = `${name}: ${headers[name]}`;
    if (/[^ -~]/.test(field)) throw new Error(`invalid HTTP field ${name}`);
    head += `${field}\r\n`;
  }
  return toBytes(`${head}Content-Length: ${content.length}\r\n\r\n${content}`);
}

function lengthOf(
  status: number,
  fields: ReadonlyMap<string, string>,
): ResponseHead["length"] {
  if (status === 204 || status === 304) return 0;
  const coding = fields.get("transfer-encoding");
  if (coding === "chunked") return coding;
  if (coding !== undefined) throw invalid("transfer coding", coding);
  const length = fields.get("content-length");
  if (length === undefined) return Infinity;
  if (!/^\d{1,15}$/.test(length)) throw invalid("length", length);
  return Number(length);
}

/** Sends requests and parses responses. After an error it must be closed. */
export class HttpClientConnection {
  readonly #stream: Stream;
  readonly #buffer = new Uint8Array(BUFFER_BYTES);
  /** The offsets of the unread bytes in the buffer. */
  #start = 0;
  #end = 0;
  /** The read that is under way; it resolves to false at the end of the stream. */
  #reading: Promise<boolean> | undefined = undefined;

  constructor(stream: Stream) {
    this.#stream = stream;
  }

  readonly close = (): void => this.#stream.close();

  /** Resolves when the peer has sent more, or has ended the connection. */
  async whenHeard(): Promise<void> {
    if (this.#start === this.#end) await this.#read().catch(() => {});
  }

  /** Sends a request, and reads the head of its final response. */
  async ask(request: Uint8Array): Promise<ResponseHead> {
    await writeAll(this.#stream, request);
    for (;;) {
      const line = this.#takeLine() ?? await this.#line();
      const match = /^HTTP\/1\.([01]) (\d{3})(?: |$)/.exec(line);
      if (match === null) throw invalid("status line", line);
      const status = Number(match[2]);
      const fields = await this.#fields();
      if (status < 200) continue;
      const length = lengthOf(status, fields);
      const isKeptAlive = match[1] === "1" && length !== Infinity &&
        !fields.get("connection")?.includes("close");
      return { status, length, isKeptAlive };
    }
  }

  /** The body that follows a head, in pieces of its own. */
  async *body({ length }: ResponseHead): AsyncGenerator<Uint8Array> {
    const isChunked = length === "chunked";
    let left = isChunked ? await this.#chunkSize() : length;
    while (left > 0) {
      if (this.#start === this.#end && !await this.#read()) {
        if (left === Infinity) return;
        throw new Error("connection closed during the response");
      }
      const start = this.#start;
      this.#start = Math.min(this.#end, start + left);
      left -= this.#start - start;
      yield this.#buffer.slice(start, this.#start);
      if (left > 0 || !isChunked) continue;
      const rest = await this.#line();
      if (rest !== "") throw invalid("end of a chunk", rest);
      left = await this.#chunkSize();
    }
    if (isChunked) await this.#fields();
  }

  async #chunkSize(): Promise<number> {
    const line = await this.#line();
    if (!/^[\da-f]{1,12}\s*(?:;|$)/i.test(line)) throw invalid("chunk", line);
    return Number.parseInt(line, 16);
  }

  /** The fields up to an empty line, in lower case. Repeated ones are joined. */
  async #fields(): Promise<Map<string, string>> {
    const fields = new Map<string, string>();
    for (let count = 0; count < FIELDS_MAX; count++) {
      const line = (this.#takeLine() ?? await this.#line()).toLowerCase();
      if (line === "") return fields;
      const colon = line.indexOf(":");
      if (colon < 1) throw invalid("field", line);
      const name = line.slice(0, colon);
      const value = line.slice(colon + 1).trim();
      const before = fields.get(name);
      fields.set(name, before === undefined ? value : `${before},${value}`);
    }
    throw new Error(`the response has more than ${FIELDS_MAX} fields`);
  }

  async #line(): Promise<string> {
    for (;;) {
      const line = this.#takeLine();
      if (line !== undefined) return line;
      if (this.#end - this.#start === BUFFER_BYTES) {
        throw new Error(`a line of the response exceeds ${BUFFER_BYTES} bytes`);
      }
      if (!await this.#read()) {
        throw new Error("connection closed before the end of the response");
      }
    }
  }

  /** The next line without its end, if it has arrived. */
  #takeLine(): string | undefined {
    const unread = this.#buffer.subarray(this.#start, this.#end);
    const length = unread.indexOf(LF);
    if (length < 0) return undefined;
    this.#start += length + 1;
    return fromBytes(unread.subarray(0, length)).trimEnd();
  }

  #read(): Promise<boolean> {
    if (this.#reading !== undefined) return this.#reading;
    this.#buffer.copyWithin(0, this.#start, this.#end);
    this.#end -= this.#start;
    this.#start = 0;
    const room = this.#buffer.subarray(this.#end);
    return this.#reading = this.#stream.read(room).then((count) => {
      this.#reading = undefined;
      this.#end += count;
      return count > 0;
    });
  }
}
