/** Helpers that the stream commands share: IDs, and looking streams up. */

import { needRounded } from "../../../framework/integers.ts";
import { type Call, WRONG } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import { TYPE_STREAM } from "../../../core/mod.ts";

export const INVALID_ID =
  "ERR Invalid stream ID specified as stream command argument";

/** Registers of the core that hold an ID. */
export const ID = 0;
export const START = 1;

/** Longest text of an ID. */
const ID_BYTES_MAX = 41;

/** Reads the ID in an argument into a register, or replies an error. */
export function readId(call: Call, index: number, register = ID): boolean {
  const { x } = call;
  if (x.streamIdParse(register, x.argPtr(index), x.argLength(index)) !== 0) {
    return true;
  }
  call.reply.error(INVALID_ID);
  return false;
}

/** Whether so many arguments from `first` on are IDs; if not, replies an error. */
export function needIds(
  call: Call,
  first: number,
  count = call.argc - first,
): boolean {
  if (call.x.streamIdsValid(first, first + count - 1) === count) return true;
  call.reply.error(INVALID_ID);
  return false;
}

/** The bounds of a range in two arguments become START and END, or an error is replied. */
export function readRange(
  call: Call,
  startIndex: number,
  endIndex: number,
): boolean {
  return readBound(call, startIndex, false) && readBound(call, endIndex, true);
}

/** As `readRange`, for one bound. */
export function readBound(call: Call, index: number, isEnd: boolean): boolean {
  const { x } = call;
  const result = x.streamBoundParse(
    isEnd ? 1 : 0,
    x.argPtr(index),
    x.argLength(index),
  );
  if (result === 1) return true;
  call.reply.error(
    result === 0
      ? INVALID_ID
      : `ERR invalid ${isEnd ? "end" : "start"} ID for the interval`,
  );
  return false;
}

/** The ID register as text. */
export function idText(call: Call): string {
  const { core, x } = call;
  const at = call.keyspace.need(core.scratch(ID_BYTES_MAX));
  return core.text(at, x.streamIdText(at));
}

/** A count of which any negative number means 0, or undefined after an error. */
export function readCount(call: Call, index: number): number | undefined {
  const count = needRounded(call, index);
  return count === undefined ? undefined : Math.max(0, count);
}

/** A stream and a group in it, as the core's addresses. */
export interface Group {
  readonly entry: number;
  readonly stream: number;
  readonly group: number;
}

/**
 * The group named by an argument, of the stream at another. If there is none,
 * or the key holds something else, replies the error and returns undefined.
 */
export function findGroup(
  call: Call,
  keyIndex: number,
  groupIndex: number,
): Group | undefined {
  const entry = call.lookupReadOf(keyIndex, TYPE_STREAM);
  if (entry === WRONG) return undefined;
  const found = groupOf(call, entry, groupIndex);
  if (found === undefined) {
    const key = call.argPrinted(keyIndex);
    const name = call.argPrinted(groupIndex);
    call.reply.error(
      `NOGROUP No such key '${key}' or consumer group '${name}'`,
    );
  }
  return found;
}

/** The group named by an argument in a stream; undefined if there is none. */
export function groupOf(
  call: Call,
  entry: number,
  groupIndex: number,
): Group | undefined {
  if (entry === 0) return undefined;
  const stream = call.x.streamOf(entry);
  const group = call.x.streamGroupFind(stream, groupIndex);
  return group === 0 ? undefined : { entry, stream, group };
}

/** The error for a group that a stream, which is there, does not have. */
export function noSuchGroup(
  call: Call,
  keyIndex: number,
  groupIndex: number,
): void {
  const key = call.argPrinted(keyIndex);
  const name = call.argPrinted(groupIndex);
  call.reply.error(
    `NOGROUP No such consumer group '${name}' for key name '${key}'`,
  );
}

/** The stream that a lookup of the type has found, which must be there; 0 after an error. */
export function needStream(
  call: Call,
  entry: number,
  missing: string = errors.NO_SUCH_KEY,
): number {
  if (entry === 0) call.reply.error(missing);
  return entry === 0 || entry === WRONG ? 0 : call.x.streamOf(entry);
}
