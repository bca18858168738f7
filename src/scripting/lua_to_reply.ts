/** Writes values that a script returns into the core's output, as a reply. */

import { untilNul } from "../base/byte_string.ts";
import { INT64_MIN } from "../base/int64.ts";
import { SCRIPT_REPLY_ELEMENTS_MAX } from "../base/limits.ts";
import type { Core, Reply } from "../core/mod.ts";
import {
  announceText,
  entry,
  HeapFull,
  Table,
  writeLatin1,
} from "./lua/mod.ts";
import { errorFacts } from "./error_object.ts";

/**
 * Redis has what it writes on Lua's stack: this many slots are too many
 * (LUAI_MAXCSTACK, less what it needs itself).
 */
const SLOTS_MAX = 7995;
/** Slots from a table to its elements. */
const ELEMENT_SLOTS = { array: 1, map: 3, set: 3 } as const;

/** One in so many elements looks whether anybody still gets them; a power of two. */
const LOOK_EVERY = 4096;

/** A table whose elements are being written. */
interface Level {
  readonly kind: "array" | "map" | "set";
  readonly table: Table;
  /** Where its length is to be told. */
  readonly mark: number;
  /** Where on Redis's stack it would be. */
  readonly slots: number;
  /** Elements written; of a map, keys and values. */
  count: number;
  /** Where the traversal of a map or set is. */
  key: unknown;
  value: unknown;
}

/** Writes replies. */
export class ReplyWriter {
  readonly #core: Core;
  readonly #reply: Reply;
  readonly #elementsMax: number;
  /** The script speaks RESP3. */
  #isResp3 = false;

  constructor(
    core: Core,
    reply: Reply,
    elementsMax = SCRIPT_REPLY_ELEMENTS_MAX,
  ) {
    this.#core = core;
    this.#reply = reply;
    this.#elementsMax = elementsMax;
  }

  /** Writes what a script that spoke `protocol` returned; false if an error has taken its place. */
  write(value: unknown, protocol: number): boolean {
    this.#isResp3 = protocol === 3;
    const { x } = this.#core;
    const output = x.outputSelected();
    const start = x.outputLength(output);
    const problem = this.#write(value);
    if (problem === undefined) return true;
    if (output !== 0) x.outputTruncate(output, start);
    this.#reply.error(`ERR ${problem}`);
    return false;
  }

  /** Why it cannot be written, if so. */
  #write(value: unknown): string | undefined {
    try {
      const first = this.#one(value, 0);
      return first === undefined || this.#all(first)
        ? undefined
        : "the reply of the script has too many elements";
    } catch (error) {
      if (error instanceof HeapFull) return error.message;
      throw error;
    }
  }

  /** Whether what is written is dropped: the client has gone, or there is no memory. */
  #isInVain(): boolean {
    const { x } = this.#core;
    const output = x.outputSelected();
    return output === 0 || x.outputFlags(output) !== 0;
  }

  /**
   * As deep as it gets, without recursion: scripts decide how deep that is. A
   * table that holds another twice, and so on, would take for ever: false if
   * there are too many elements.
   */
  #all(first: Level): boolean {
    const levels = [first];
    for (let written = 1; levels.length > 0; written++) {
      if ((written & LOOK_EVERY - 1) === 0 && this.#isInVain()) return true;
      if (written > this.#elementsMax) return false;
      const level = levels[levels.length - 1];
      const value = next(level);
      if (value === undefined) {
        this.#close(level);
        levels.pop();
        continue;
      }
      const isKey = level.kind === "map" && level.count % 2 === 0;
      const slots = level.slots + ELEMENT_SLOTS[level.kind] + (isKey ? 1 : 0);
      level.count++;
      if (slots >= SLOTS_MAX) {
        this.#reply.error("ERR reached lua stack limit");
        continue;
      }
      const inner = this.#one(value, slots);
      if (inner !== undefined) levels.push(inner);
    }
    return true;
  }

  #open(kind: Level["kind"], table: Table, slots: number): Level {
    const mark = this.#reply.deferred();
    return { kind, table, mark, slots, count: 0, key: undefined, value: null };
  }

  #close({ kind, mark, count }: Level): void {
    if (kind === "array") this.#reply.deferredArray(mark, count);
    else if (kind === "map") this.#reply.deferredMap(mark, count / 2);
    else this.#reply.deferredSet(mark, count);
  }

  /** Writes a value; of a table with elements only the beginning. */
  #one(value: unknown, slots: number): Level | undefined {
    const { x } = this.#core;
    switch (typeof value) {
      case "string":
        this.#text(value);
        return undefined;
      case "number":
        this.#integer(value);
        return undefined;
      case "boolean":
        if (this.#isResp3) x.replyBoolean(value ? 1 : 0);
        else if (value) x.replyInteger(1n);
        else x.replyNull();
        return undefined;
    }
    if (value instanceof Table) return this.#table(value, slots);
    x.replyNull();
    return undefined;
  }

  #text(text: string): void {
    announceText(text);
    const ptr = this.#core.x.replyBulkRoom(text.length) >>> 0;
    if (ptr !== 0) writeLatin1(text, this.#core.u8, ptr);
  }

  /** As C converts a double into a 64-bit integer on x86. */
  #integer(value: number): void {
    if (Math.abs(value) < 2 ** 63) this.#core.x.replyIntegerF64(value);
    else this.#core.x.replyInteger(INT64_MIN);
  }

  #table(table: Table, slots: number): Level | undefined {
    const reply = this.#reply;
    // A value known by its name is not in an array.
    if (table.nodes === null) return this.#open("array", table, slots);
    if (typeof table.getString("err") === "string") {
      const { text, isCounted } = errorFacts(table);
      if (isCounted) reply.errorAgain(text);
      else reply.error(text);
      return undefined;
    }
    const ok = table.getString("ok");
    if (typeof ok === "string") {
      reply.simple(untilNul(ok));
      return undefined;
    }
    const double = table.getString("double");
    if (typeof double === "number") {
      reply.double(double);
      return undefined;
    }
    const bigNumber = table.getString("big_number");
    if (typeof bigNumber === "string") {
      reply.bigNumber(bigNumber.replace(/[\r\n]/g, " "));
      return undefined;
    }
    const verbatim = table.getString("verbatim_string");
    if (verbatim instanceof Table && this.#verbatim(verbatim)) {
      return undefined;
    }
    for (const kind of ["map", "set"] as const) {
      const elements = table.getString(kind);
      if (elements instanceof Table) return this.#open(kind, elements, slots);
    }
    return this.#open("array", table, slots);
  }

  #verbatim(parts: Table): boolean {
    const format = parts.getString("format");
    const text = parts.getString("string");
    if (typeof format !== "string" || typeof text !== "string") return false;
    const letters = format.padEnd(3, "\0").slice(0, 3);
    this.#reply.verbatim(text, letters);
    return true;
  }
}

/** The next element; of a map, keys and values in turn. */
function next(level: Level): unknown {
  const { kind, table, count } = level;
  if (kind === "array") return table.getNumber(count + 1);
  if (kind === "map" && count % 2 === 1) return level.value;
  if (!table.next(level.key)) return undefined;
  level.key = entry.key;
  level.value = entry.value;
  return entry.key;
}
