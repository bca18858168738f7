/** The fieldsets of HIMPORT: lists of field names that a connection has prepared. */

import { assert } from "../../base/assert.ts";
import { FIELDSETS_BYTES_MAX, RETAINED_NAME_BYTES } from "../../base/limits.ts";

/** Memory of a field besides the two copies of its name, about. */
const FIELD_BYTES = 64;

export const FIELDSETS_TOO_LARGE =
  `ERR the fieldsets of a connection may take ${FIELDSETS_BYTES_MAX} bytes at most`;
const DUPLICATE_FIELD = "ERR duplicate field name in fieldset";

/** The argument of HIMPORT SET that names the fieldset. */
export const FIELDSET_ARGUMENT = 3;

/** Memory of a fieldset whose name and `count` fields have this length together, about. */
export function fieldsetBytes(count: number, length: number): number {
  return RETAINED_NAME_BYTES + count * FIELD_BYTES + 2 * length;
}

/** Field names, as byte strings. Immutable. */
export class Fieldset {
  /** In the order in which they are stored: by length, then bytewise. */
  readonly fields: readonly string[];
  /** For each of them, the position of its value among those of HIMPORT SET. */
  readonly positions: readonly number[];
  /** All of them in one string. */
  readonly joined: string;

  constructor(prepared: readonly string[]) {
    this.positions = prepared.map((_, at) => at).sort((one, other) => {
      const [a, b] = [prepared[one], prepared[other]];
      return a.length - b.length || (a < b ? -1 : a > b ? 1 : 0);
    });
    this.fields = this.positions.map((at) => prepared[at]);
    this.joined = this.fields.join("");
  }

  get hasDuplicate(): boolean {
    return this.fields.some((field, at) => field === this.fields[at + 1]);
  }

  /** The fields in the prepared order, each as `length:name`. */
  encode(): string {
    const parts: string[] = new Array(this.fields.length);
    this.fields.forEach((field, at) => {
      parts[this.positions[at]] = `${field.length}:${field}`;
    });
    return parts.join("");
  }

  /** The inverse of `encode`; undefined if the text is empty or malformed. */
  static decode(text: string): Fieldset | undefined {
    const prepared: string[] = [];
    const header = /(\d{1,9}):/y;
    while (header.lastIndex < text.length) {
      const match = header.exec(text);
      if (match === null) return undefined;
      const start = header.lastIndex;
      header.lastIndex += Number(match[1]);
      if (header.lastIndex > text.length) return undefined;
      prepared.push(text.slice(start, header.lastIndex));
    }
    const fieldset = new Fieldset(prepared);
    return text === "" || fieldset.hasDuplicate ? undefined : fieldset;
  }
}

/** The fieldsets of one connection, or of one run of a script, by name. */
export class Fieldsets {
  readonly #byName = new Map<string, Fieldset>();
  readonly #retain: (bytes: number) => void;
  #bytes = 0;

  /** @param retain counts bytes that are retained or, if negative, released */
  constructor(retain: (bytes: number) => void = () => {}) {
    this.#retain = retain;
  }

  /** Their memory, about. */
  get bytes(): number {
    return this.#bytes;
  }

  get(name: string): Fieldset | undefined {
    return this.#byName.get(name);
  }

  /** Adds or replaces a fieldset. Returns an error text if nothing has changed. */
  prepare(name: string, fields: readonly string[]): string | undefined {
    const fieldset = new Fieldset(fields);
    if (fieldset.hasDuplicate) return DUPLICATE_FIELD;
    const growth = bytesOf(name, fieldset) - bytesOf(name, this.get(name));
    if (this.#bytes + growth > FIELDSETS_BYTES_MAX) return FIELDSETS_TOO_LARGE;
    this.#byName.set(name, fieldset);
    this.#count(growth);
    return undefined;
  }

  /** Removes a fieldset; false if there is none. */
  discard(name: string): boolean {
    this.#count(-bytesOf(name, this.get(name)));
    return this.#byName.delete(name);
  }

  /** Removes all fieldsets, and returns how many there were. */
  discardAll(): number {
    const { size } = this.#byName;
    this.#byName.clear();
    this.#count(-this.#bytes);
    return size;
  }

  /** As a client's attachment, they end with RESET and with the connection. */
  reset(): void {
    this.discardAll();
  }

  /** A copy that is not counted as retained. */
  copy(): Fieldsets {
    const copy = new Fieldsets();
    this.#byName.forEach((fieldset, name) => copy.#byName.set(name, fieldset));
    copy.#bytes = this.#bytes;
    return copy;
  }

  #count(bytes: number): void {
    this.#bytes += bytes;
    assert(this.#bytes >= 0, "more fieldsets were released than prepared");
    this.#retain(bytes);
  }
}

function bytesOf(name: string, fieldset: Fieldset | undefined): number {
  if (fieldset === undefined) return 0;
  const { fields, joined } = fieldset;
  return fieldsetBytes(fields.length, name.length + joined.length);
}
