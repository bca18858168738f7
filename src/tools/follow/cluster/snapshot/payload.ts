/**
 * Payloads of DUMP and RESTORE: the type and the value as RDB, then
 *
 *   u16 version of RDB, u64 CRC-64 of all that stands before it, low bytes first
 */

/** Types by which a server tells whether it can read a payload. */
export const RDB_STRING = 0;
/** Redis 8.8's. */
export const RDB_ARRAY = 28;
/** AiKv's own: a JSON document, whose value is a string with its text. */
export const RDB_DOCUMENT = 128;
/** AiKv's, too: a set of which members expire. */
export const RDB_TIMED_SET = 129;
/** Types from here on are Valkey's own in its snapshots, and in payloads of its version. */
export const VALKEY_TYPE_MIN = 22;
const VALKEY_VERSION = 80;
const CHECKSUM_BYTES = 8;
export const FOOTER_BYTES = 2 + CHECKSUM_BYTES;
/** Halves of the reflected polynomial 0x95ac9329ac4bc9b5. */
const HIGH = 0x95ac9329;
const LOW = 0xac4bc9b5;

/** Effect of a byte on the checksum: its high halves, then its low ones. */
const TABLE = new Int32Array(512);
for (let byte = 0; byte < 256; byte++) {
  let high = 0;
  let low = byte;
  for (let bit = 0; bit < 8; bit++) {
    const isOdd = low & 1;
    low = low >>> 1 | high << 31;
    high >>>= 1;
    if (isOdd) {
      low ^= LOW;
      high ^= HIGH;
    }
  }
  TABLE[byte] = high;
  TABLE[256 + byte] = low;
}

/**
 * Version of RDB since which there is a type: a server refuses payloads of a later
 * one than its own, whatever they hold.
 */
function versionOf(type: number, isValkey: boolean): number {
  if (isValkey && type >= VALKEY_TYPE_MIN) return VALKEY_VERSION;
  if (type < 20 || type >= RDB_DOCUMENT) return 10;
  return VERSIONS[type] ?? 12;
}

const VERSIONS: Readonly<Record<number, number>> = {
  ...{ 20: 11, 21: 11, 26: 13, 27: 14, [RDB_ARRAY]: 14 },
  ...{ 29: 15, 31: 15, 33: 16, 34: 17, 35: 17 },
};

/** Writes the last bytes of a payload that has room for them. */
export function finishPayload(payload: Uint8Array, isValkey = false): void {
  const end = payload.length - CHECKSUM_BYTES;
  payload[end - 2] = versionOf(payload[0], isValkey);
  payload[end - 1] = 0;
  let high = 0;
  let low = 0;
  for (let at = 0; at < end; at++) {
    const index = (low ^ payload[at]) & 255;
    low = (low >>> 8 | high << 24) ^ TABLE[256 + index];
    high = high >>> 8 ^ TABLE[index];
  }
  for (let i = 0; i < 4; i++) {
    payload[end + i] = low >>> 8 * i;
    payload[end + 4 + i] = high >>> 8 * i;
  }
}

/** The payload with a string in place of a document, or as it is. */
export function withoutDocument(payload: Uint8Array): Uint8Array {
  if (payload[0] !== RDB_DOCUMENT) return payload;
  const converted = payload.slice();
  converted[0] = RDB_STRING;
  finishPayload(converted);
  return converted;
}
