/**
 * The arguments of `redis.call` on their way into the core: written once, from
 * Lua's strings straight to where the command reads them.
 */

import { doubleText } from "../base/double_text.ts";
import type { Core } from "../core/mod.ts";
import { allocate, formatG, type LuaState, writeLatin1 } from "./lua/mod.ts";

/** Arguments a frame holds without asking (FRAME_ARGS_MIN). */
const FRAME_ARGUMENTS = 128;
const AREA_BYTES_MIN = 4096;
/** Strings that were joined are copied when they are read: see meter.ts. */
const LONG_BYTES = 4096;
/** A larger area is given back when the script has ended. */
const AREA_BYTES_KEPT = 65536;

/** Why arguments could not be taken. */
export type ArgumentProblem = "type" | "memory";

/** Fills the argument frame of a script. */
export class ArgumentWriter {
  readonly #core: Core;
  /** Where the bytes of the arguments go. */
  #area = 0;
  #areaBytes = 0;
  #parts: string[] = [];
  /** Index of the frame's pairs in a view of 32-bit words. */
  #pairs = 0;
  #capacity = 0;

  constructor(core: Core) {
    this.#core = core;
  }

  /** To be called when the script's frame, whose pairs are there, has become the current one. */
  begin(pairs: number): void {
    this.#capacity = FRAME_ARGUMENTS;
    this.#pairs = pairs >>> 2;
  }

  /** To be called when the script has ended. */
  end(): void {
    if (this.#areaBytes <= AREA_BYTES_KEPT) return;
    this.#core.x.free(this.#area);
    this.#area = 0;
    this.#areaBytes = 0;
  }

  /** Makes `count` values from `base` of the stack on the arguments of the frame. */
  fill(
    state: LuaState,
    base: number,
    count: number,
  ): ArgumentProblem | undefined {
    const { stack } = state;
    let bytes = 0;
    for (let i = 0; i < count; i++) {
      const length = this.#take(i, stack[base + i].value);
      if (length < 0) return "type";
      bytes += length;
    }
    return this.#finish(count, bytes);
  }

  /** Makes values the arguments of the frame. NaN has no sign here, which its text needs. */
  fillWith(values: readonly unknown[]): ArgumentProblem | undefined {
    return this.#fillShort(values) ? undefined : this.#fillAny(values);
  }

  /** The same in one go, if there are few and short ones. */
  #fillShort(values: readonly unknown[]): boolean {
    if (values.length > FRAME_ARGUMENTS) return false;
    const { u8, u32 } = this.#core;
    let at = this.#area >>> 0;
    const end = at + Math.min(this.#areaBytes, LONG_BYTES);
    let pair = this.#pairs;
    for (let i = 0; i < values.length; i++) {
      const value = values[i];
      const text = Number.isSafeInteger(value) ? String(value) : value;
      if (typeof text !== "string") return false;
      const { length } = text;
      if (at + length > end) return false;
      u32[pair] = at;
      u32[pair + 1] = length;
      writeLatin1(text, u8, at);
      at += length;
      pair += 2;
    }
    return true;
  }

  #fillAny(values: readonly unknown[]): ArgumentProblem | undefined {
    let bytes = 0;
    for (let i = 0; i < values.length; i++) {
      const value = values[i];
      const length = value === value ? this.#take(i, value) : -1;
      if (length < 0) return "type";
      bytes += length;
    }
    return this.#finish(values.length, bytes);
  }

  /** Bytes of an argument; -1 if it can be none. */
  #take(index: number, value: unknown): number {
    let part: string;
    if (typeof value === "string") part = value;
    else if (typeof value === "number") part = numberText(value);
    else return -1;
    this.#parts[index] = part;
    return part.length;
  }

  #finish(count: number, bytes: number): ArgumentProblem | undefined {
    if (bytes >= LONG_BYTES) allocate(bytes);
    if (!this.#reserve(count, bytes)) return "memory";
    this.#write(count);
    return undefined;
  }

  #reserve(count: number, bytes: number): boolean {
    const { x } = this.#core;
    if (count > this.#capacity) {
      const pairs = x.frameRoom(count);
      if (pairs === 0) return false;
      this.#pairs = pairs >>> 2;
      this.#capacity = count;
    }
    if (bytes > this.#areaBytes) {
      const wanted = Math.max(AREA_BYTES_MIN, bytes, 2 * this.#areaBytes);
      const area = wanted > 0xffe00000
        ? 0
        : x.resizeTemporary(this.#area, wanted);
      if (area === 0) return false;
      this.#area = area;
      this.#areaBytes = wanted;
    }
    return true;
  }

  #write(count: number): void {
    const { u8, u32 } = this.#core;
    const parts = this.#parts;
    let at = this.#area >>> 0;
    let pair = this.#pairs;
    for (let i = 0; i < count; i++) {
      const part = parts[i];
      const { length } = part;
      u32[pair] = at;
      u32[pair + 1] = length;
      writeLatin1(part, u8, at);
      at += length;
      pair += 2;
    }
    // Strings that are no longer needed are not to be kept alive.
    if (count > FRAME_ARGUMENTS) parts.length = 0;
  }
}

/** Whole numbers up to here are written as such, as by Redis's double2ll. */
const WHOLE_MAX = 2 ** 62;

/** A number as an argument, as Redis 7.4 writes it: commands read `1e9` as a whole number. */
function numberText(value: number): string {
  if (Number.isInteger(value) && Math.abs(value) <= WHOLE_MAX) {
    // `String` rounds what is beyond 2^53.
    return Number.isSafeInteger(value) ? String(value) : `${BigInt(value)}`;
  }
  return Number.isFinite(value) ? doubleText(value) : formatG(value, 17);
}
