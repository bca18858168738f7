/** The times under which the expiry index lists a stored value (docs/internals/formats/lsm.md). */

import {
  RDB_HASH_LISTPACK_EX,
  RDB_HASH_METADATA,
  RDB_SET_METADATA,
  VALUE_EXPIRES,
  VALUE_HEAD_BYTES,
  VALUE_PAGED,
} from "../../core/mod.ts";

/** The offset of the earliest expiry in the head of a paged hash or set. */
const PAGED_FIELD_TIME_AT = 64;
/** A listpack has this time if none of its fields expires. */
const NEVER = 2n ** 48n;

/** The expiry of the key and that of its earliest field, as far as the value has them. */
export function timesOf(value: Uint8Array): bigint[] {
  const [type, flags] = value;
  const times: bigint[] = [];
  let at = VALUE_HEAD_BYTES;
  if ((flags & VALUE_EXPIRES) !== 0) {
    times.push(timeAt(value, at));
    at += 8;
  }
  if (
    type === RDB_HASH_LISTPACK_EX || type === RDB_HASH_METADATA ||
    type === RDB_SET_METADATA
  ) {
    if ((flags & VALUE_PAGED) !== 0) at += PAGED_FIELD_TIME_AT;
    const whenMs = timeAt(value, at);
    if (whenMs !== NEVER) times.push(whenMs);
  }
  return times;
}

/** The index has a negative time as 0. */
function timeAt(value: Uint8Array, at: number): bigint {
  const whenMs = new DataView(value.buffer, value.byteOffset, value.length)
    .getBigInt64(at, true);
  return whenMs < 0n ? 0n : whenMs;
}

/** When a value expires, from its beginning; 0: never. */
export function expiryOf(value: Uint8Array): number {
  if ((value[1] & VALUE_EXPIRES) === 0) return 0;
  const view = new DataView(value.buffer, value.byteOffset);
  return Number(view.getBigInt64(VALUE_HEAD_BYTES, true));
}
