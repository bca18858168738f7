/** Pipelines of any commands, made by copying templates and filling in their fields. */

import { ReplyCounter } from "./_reply_counter.ts";
import { NOISE, type Target } from "./_string_load.ts";

const BUFFER_BYTES = 64 * 1024;
/** The characters that stand for the digits of three numbers, and for noise. */
const FIELDS = "#@%~";
const NOISE_FIELD = 3;

interface Field {
  /** Its index in FIELDS. */
  readonly kind: number;
  readonly start: number;
  readonly end: number;
}

/**
 * Arguments in RESP. Runs of `#`, `@` and `%` stand for three zero-padded numbers, and
 * runs of `~` for letters that the first two numbers determine.
 */
export class Template {
  readonly bytes: Uint8Array;
  readonly fields: readonly Field[];
  readonly argc: number;

  constructor(text: string) {
    const words = text.split(" ");
    const resp = words.map((word) => `$${word.length}\r\n${word}\r\n`).join("");
    this.argc = words.length;
    this.bytes = new TextEncoder().encode(resp.replace(/[#@%]/g, "0"));
    this.fields = [...resp.matchAll(/#+|@+|%+|~+/g)].map((run) => ({
      kind: FIELDS.indexOf(run[0][0]),
      start: run.index,
      end: run.index + run[0].length,
    }));
  }
}

/** The template of an element of this length that starts with `head` and is half noise. */
export function element(head: string, bytes: number): string {
  return head.padEnd(head.length + (bytes >> 1), "~").padEnd(bytes, "v");
}

/** The commands that one client sends together. */
export class Pipeline {
  commands = 0;
  #buffer = new Uint8Array(BUFFER_BYTES);
  #length = 0;

  /** Adds a command. `moreArgc` further arguments must follow, by {@linkcode append}. */
  add(template: Template, a: number, b = 0, c = 0, moreArgc = 0): void {
    const header = `*${template.argc + moreArgc}\r\n`;
    this.#reserve(header.length);
    for (let i = 0; i < header.length; i++) {
      this.#buffer[this.#length++] = header.charCodeAt(i);
    }
    this.append(template, a, b, c);
    this.commands++;
  }

  /** Adds arguments to the last command. */
  append({ bytes, fields }: Template, a: number, b = 0, c = 0): void {
    this.#reserve(bytes.length);
    const buffer = this.#buffer;
    const at = this.#length;
    buffer.set(bytes, at);
    for (const { kind, start, end } of fields) {
      if (kind === NOISE_FIELD) {
        const mixed = Math.imul(a * 7919 + b, 0x9e3779b1) >>> 0;
        const from = mixed % (NOISE.length - (end - start));
        buffer.set(NOISE.subarray(from, from + end - start), at + start);
        continue;
      }
      let number = kind === 0 ? a : kind === 1 ? b : c;
      for (let digit = at + end; number > 0; number = Math.floor(number / 10)) {
        buffer[--digit] = 48 + number % 10;
      }
    }
    this.#length += bytes.length;
  }

  #reserve(bytes: number): void {
    if (this.#length + bytes <= this.#buffer.length) return;
    const larger = new Uint8Array(2 * (this.#length + bytes));
    larger.set(this.#buffer);
    this.#buffer = larger;
  }

  /** Empties the pipeline; its bytes are valid until the next command is added. */
  take(): Uint8Array {
    const bytes = this.#buffer.subarray(0, this.#length);
    this.#length = 0;
    this.commands = 0;
    return bytes;
  }
}

/**
 * Has each client send pipelines until `build` leaves one empty; returns the number of
 * commands.
 * @throws {Error} for an error reply or a null
 */
export async function sendPipelines(
  server: Target,
  clients: number,
  build: (pipeline: Pipeline) => void,
): Promise<number> {
  let total = 0;
  await Promise.all(Array.from({ length: clients }, async () => {
    using client = await server.connect();
    const pipeline = new Pipeline();
    const counter = new ReplyCounter();
    for (build(pipeline); pipeline.commands > 0; build(pipeline)) {
      let missing = pipeline.commands;
      total += missing;
      await client.write(pipeline.take());
      while (missing > 0) {
        const chunk = await client.readChunk();
        if (chunk === null) throw new Error("the server closed the connection");
        missing -= counter.count(chunk, chunk.length);
      }
      if (counter.nulls > 0) throw new Error("an element is missing");
    }
  }));
  return total;
}
