/**
 * Features that the data have used since the start, and that not every replica has a
 * place for. A bit is never cleared: without it, nobody needs to look for such data.
 */

/** A stream has producers, or pending entries without a consumer (XNACK). */
export const FEATURE_STREAM_8_8: u32 = 1;
/** A member of a set expires. */
export const FEATURE_MEMBER_EXPIRY: u32 = 2;

let used: u32 = 0;

export function featureNote(feature: u32): void {
  used |= feature;
}

export function featureWasUsed(feature: u32): bool {
  return (used & feature) != 0;
}
