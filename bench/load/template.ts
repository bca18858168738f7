/** Operations that are encoded once. Only their variables change from send to send. */

import { type Bytes, bytesOf } from "./resp.ts";
import type { Operation, Variable, Variables } from "./traffic.ts";
import { Zipfian } from "./zipfian.ts";

const PLACEHOLDER = /<(\w+)(?::(\d+))?>/g;
const ZERO = 0x30;
const NOISE_BYTES = 8 * 1024 * 1024;
/** In a template's fields, the variable of `<noise:N>`. */
const NOISE_FIELD = -1;
const FIELD_WORDS = 3;

let letters: Bytes | undefined;

/** Random letters that values are cut from, too many for a block of a file to repeat them. */
export function noise(): Bytes {
  if (letters !== undefined) return letters;
  letters = new Uint8Array(NOISE_BYTES);
  for (let at = 0; at < NOISE_BYTES; at++) {
    letters[at] = 65 + Math.random() * 58;
  }
  return letters;
}

/** The source of one variable's values. */
class Source {
  readonly digits: number;
  readonly #count: number;
  readonly #first: number;
  readonly #repeats: number;
  readonly #among: readonly number[] | undefined;
  readonly #ranks: Zipfian | undefined;
  /** A prime that does not divide the count, so its multiples reach every value. */
  readonly #step: number;

  constructor({ count, first = 0, digits, zipf, repeats, among }: Variable) {
    const highest = among?.reduce((a, b) => Math.max(a, b)) ??
      first + count - 1;
    this.digits = Math.max(digits ?? 0, String(highest).length);
    this.#count = count;
    this.#first = first;
    this.#repeats = repeats ?? 0;
    this.#among = among;
    this.#ranks = zipf === undefined ? undefined : new Zipfian(count, zipf);
    this.#step = count % 1_000_003 === 0 ? 1_000_033 : 1_000_003;
  }

  /** The value for the operation with this number. */
  draw(operation: number): number {
    const index = this.#repeats > 0
      ? Math.floor(operation / this.#repeats) % this.#count
      : this.#ranks === undefined
      ? Math.random() * this.#count
      : this.#ranks.rank(Math.random()) * this.#step % this.#count;
    return this.#among?.[index | 0] ?? this.#first + (index | 0);
  }
}

/** One operation in RESP, and the places of its variables. */
export class Template {
  readonly text: string;
  readonly bytes: Bytes;
  readonly replies: number;
  /** The beginning of the last reply. */
  readonly expected: Bytes;
  readonly mayMiss: boolean;
  readonly onMiss: Template | undefined;
  /** The variables that it and its `onMiss` use. */
  readonly variables: readonly number[];
  /** For each placeholder that changes: its variable, its start and its end. */
  readonly #fields: number[] = [];

  constructor(operation: Operation, names: string[], sources: Source[]) {
    const { send, expect = "", mayMiss = false, onMiss } = operation;
    const commands = send.split("; ").map((line) => line.split(" "));
    let resp = "";
    for (const words of commands) {
      resp += `*${words.length}\r\n`;
      for (const word of words) {
        resp += this.#argument(word, resp.length, names, sources);
      }
    }
    this.text = send;
    this.bytes = bytesOf(operation.isInline ? `${send}\r\n` : resp);
    this.replies = operation.replies ?? commands.length;
    this.expected = bytesOf(expect.length > 1 ? `${expect}\r\n` : expect);
    this.onMiss = onMiss && new Template(onMiss, names, sources);
    this.mayMiss = mayMiss || onMiss !== undefined;
    const used = this.#fields.filter((variable, at) =>
      at % FIELD_WORDS === 0 && variable !== NOISE_FIELD
    );
    this.variables = [...new Set([...used, ...this.onMiss?.variables ?? []])];
  }

  /** Encodes an argument that begins at `offset`, and notes its fields. */
  #argument(
    word: string,
    offset: number,
    names: string[],
    sources: Source[],
  ): string {
    const fields: [variable: number, start: number, end: number][] = [];
    let growth = 0;
    const content = word.replace(PLACEHOLDER, (match, name, size, at) => {
      const variable = name === "noise" ? NOISE_FIELD : names.indexOf(name);
      if (size === undefined ? variable < 0 : !/^(text|noise)$/.test(name)) {
        throw new Error(`${match} is not defined`);
      }
      const width = size === undefined ? sources[variable].digits : +size;
      const start = at + growth;
      growth += width - match.length;
      if (name === "text") {
        return new TextDecoder().decode(noise().subarray(start, start + width));
      }
      fields.push([variable, start, start + width]);
      return "0".repeat(width);
    });
    const head = `$${content.length}\r\n`;
    const base = offset + head.length;
    for (const [variable, start, end] of fields) {
      this.#fields.push(variable, base + start, base + end);
    }
    return `${head}${content}\r\n`;
  }

  /** Writes the operation at `at`, with the values from `base` on; returns its end. */
  write(into: Bytes, at: number, values: Int32Array, base: number): number {
    const fields = this.#fields;
    into.set(this.bytes, at);
    for (let field = 0; field < fields.length; field += FIELD_WORDS) {
      let end = at + fields[field + 2];
      if (fields[field] === NOISE_FIELD) {
        const start = at + fields[field + 1];
        const from = Math.random() * (NOISE_BYTES - (end - start)) | 0;
        into.set(noise().subarray(from, from + end - start), start);
        continue;
      }
      for (let number = values[base + fields[field]]; number > 0;) {
        const rest = number / 10 | 0;
        into[--end] = ZERO + number - rest * 10;
        number = rest;
      }
    }
    return at + this.bytes.length;
  }
}

/** The templates of a mix of operations, and the random choices among them. */
export class Mix {
  readonly variableCount: number;
  /** The length of the longest template. */
  readonly bytesMax: number;
  readonly #sources: Source[];
  readonly #templates: Template[];
  /** For each template, the sum of the shares up to and including its own. */
  readonly #bounds: number[];

  constructor(operations: readonly Operation[], variables: Variables) {
    const names = Object.keys(variables);
    this.variableCount = names.length;
    this.#sources = names.map((name) => new Source(variables[name]));
    this.#templates = operations.map((operation) =>
      new Template(operation, names, this.#sources)
    );
    let sum = 0;
    this.#bounds = operations.map(({ share = 1 }) => sum += share);
    this.bytesMax = Math.max(
      ...this.#templates.flatMap(({ bytes, onMiss }) => [
        bytes.length,
        onMiss?.bytes.length ?? 0,
      ]),
    );
  }

  /** Chooses the operation with this number, and stores its values from `base` on. */
  choose(operation: number, values: Int32Array, base: number): Template {
    const bounds = this.#bounds;
    const point = Math.random() * bounds[bounds.length - 1];
    let index = 0;
    while (point >= bounds[index]) index++;
    const template = this.#templates[index];
    const { variables } = template;
    for (let at = 0; at < variables.length; at++) {
      values[base + variables[at]] = this.#sources[variables[at]].draw(
        operation,
      );
    }
    return template;
  }
}
