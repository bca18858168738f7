/** The command in the current frame, for plans and for other nodes. */

import { copyBytes, pooledBytes } from "../../../base/byte_pool.ts";
import type { Request } from "../plan.ts";
import {
  ARRAY,
  BULK,
  headerBytes,
  LINE_END_BYTES,
  writeHeader,
  writeLineEnd,
} from "../../../base/resp/encoder.ts";
import type { CommandEntry } from "../../../framework/entries.ts";
import { FrameArguments } from "../../../framework/frame_arguments.ts";
import { getKeys } from "../../../framework/key_positions.ts";
import type { Core } from "../../../core/mod.ts";
import type { Traits } from "../../../framework/traits.ts";

/** The command in the core's current frame. Valid as long as the frame is. */
export class FrameRequest implements Request {
  readonly name: string;
  readonly traits: Traits;
  readonly length: number;

  constructor(readonly core: Core, readonly entry: CommandEntry) {
    this.name = entry.fullName;
    this.traits = entry.traits;
    this.length = core.x.frameCount();
  }

  keys(): readonly number[] {
    const args = new FrameArguments(this.core, 0);
    return getKeys(this.entry.spec, args).map(({ index }) => index);
  }

  slot(index: number): number {
    const { x } = this.core;
    return x.keySlot(x.argPtr(index), x.argLength(index));
  }

  text(index: number): string {
    const { x } = this.core;
    return this.core.text(x.argPtr(index), x.argLength(index));
  }
}

/** Copies of the arguments in the current frame; undefined if the machine has no room for them. */
export function frameArguments(core: Core): Uint8Array[] | undefined {
  const { x } = core;
  return orUndefined(() =>
    Array.from(
      { length: x.frameCount() },
      (_, index) => core.bytes(x.argPtr(index), x.argLength(index)),
    )
  );
}

const SLICED_BYTES_MAX = 4096;

/** The arguments in the current frame as byte strings. */
export function frameTexts(core: Core): string[] {
  const count = core.x.frameCount();
  const start = core.argPtr(0) >>> 0;
  const end = (core.argPtr(count - 1) >>> 0) + core.argLength(count - 1);
  // Arguments usually lie in the query, and one string is much cheaper than many.
  const whole = end > start && end - start <= SLICED_BYTES_MAX
    ? core.text(start, end - start)
    : "";
  const texts: string[] = [];
  for (let at = 0; at < count; at++) {
    const from = (core.argPtr(at) >>> 0) - start;
    const to = from + core.argLength(at);
    texts.push(
      from >= 0 && to >= from && to <= whole.length
        ? whole.slice(from, to)
        : core.text(core.argPtr(at), core.argLength(at)),
    );
  }
  return texts;
}

/** The length of the command in the current frame as RESP. */
export function frameByteCount(core: Core): number {
  const count = core.x.frameCount();
  let byteCount = headerBytes(count);
  for (let i = 0; i < count; i++) {
    const length = core.argLength(i) >>> 0;
    byteCount += headerBytes(length) + length + LINE_END_BYTES;
  }
  return byteCount;
}

/** The command as RESP, at the start of a new array; undefined if the machine has no room for it. */
export function frameBytes(
  core: Core,
  byteCount: number = frameByteCount(core),
  allocate: (length: number) => Uint8Array = pooledBytes,
): Uint8Array | undefined {
  const bytes = orUndefined(() => allocate(byteCount));
  if (bytes === undefined) return undefined;
  const count = core.x.frameCount();
  let at = writeHeader(bytes, 0, ARRAY, count);
  for (let i = 0; i < count; i++) {
    const length = core.argLength(i) >>> 0;
    const start = core.argPtr(i) >>> 0;
    at = writeHeader(bytes, at, BULK, length);
    at = copyBytes(core.u8, start, start + length, bytes, at);
    at = writeLineEnd(bytes, at);
  }
  return bytes;
}

/** The result, unless the machine has no room for it. */
function orUndefined<Result>(make: () => Result): Result | undefined {
  try {
    return make();
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}
