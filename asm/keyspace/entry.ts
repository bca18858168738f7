/**
 * An entry: one key with its value, in one block.
 *
 *   +0  u32  meta   bits 0-3 type, 4-7 encoding, 8-31 LRU clock or LFU counter
 *   +4  u8   flags  bits 0-2 ENTRY_* below, 3-7 epoch: the last snapshot that
 *                   has it (snapshot.ts)
 *   +5  u8   key length (low byte only when ENTRY_LONG_KEY)
 *   +6  u16  bits 0-10 inline value length (when ENTRY_INLINE; a longer string has 1
 *            once it is edited in place), 11-15 marks of the storage engine (cold.ts)
 *   +8  [i64 expiry, milliseconds of Unix time] [u32 place in the expiry heap]
 *                                            when ENTRY_EXPIRES
 *       [u32 key length]                     when ENTRY_LONG_KEY
 *       key bytes
 *       value: 8 bytes i64                   encoding INT
 *              the bytes themselves          when ENTRY_INLINE
 *              u32 pointer, u32 length       a longer string
 *              u32 pointer, u32 of the type's own    any other type
 *
 * A type's tag is 0 to 14, and strings have 0. Type bits of 15 are an escape: the low seven
 * bits are the tag (0x0f, 0x1f, … 0x7f) of a type that has one encoding, and the eighth says
 * whether the value is paged.
 *
 * Owner: the dict of its database, or the undo log while one is open. A
 * 16-byte key with a 32-byte value takes 56 bytes.
 */
import { allocTight } from "../base/memory";

/** The type bits of an entry whose encoding bits are part of its tag. */
const TAG_ESCAPE: u32 = 15;
const ESCAPED_TAG: u32 = 0x7f;
const ESCAPED_PAGED: u32 = 0x80;

/** Encodings that several types use. The other numbers are in the types' `tag.ts`. */
export const ENCODING_RAW: u32 = 0;
export const ENCODING_INT: u32 = 1;
export const ENCODING_EMBSTR: u32 = 2;
export const ENCODING_LISTPACK: u32 = 3;
export const ENCODING_HASHTABLE: u32 = 5;
/** A set of which a member has had an expiry: a hash's table, its values empty. */
export const ENCODING_TABLE: u32 = 10;
/** A value whose elements are in pages of the LSM store (paged/layout.ts). */
export const ENCODING_PAGED: u32 = 15;

export const ENTRY_EXPIRES: u32 = 1;
export const ENTRY_LONG_KEY: u32 = 2;
export const ENTRY_INLINE: u32 = 4;

const FLAGS: u32 = 7;
const EPOCH_SHIFT: u32 = 3;
/** Epochs are below this. */
export const EPOCHS: u32 = 32;

/** Longest value kept in the entry's own block. */
export const INLINE_VALUE_BYTES_MAX: u32 = 1024;
const INLINE_LENGTH: u32 = 0x7ff;

/** The storage engine's marks of an entry: bits of the word at +6 (cold.ts). */
export const MARKS: u32 = 0xf800;
/** Longest string Redis reports as embstr. */
export const EMBSTR_BYTES_MAX: u32 = 44;

const HEADER_BYTES: u32 = 8;
const EXPIRY_BYTES: u32 = 12;

/** Whether a tag takes the encoding bits, too. */
// @ts-ignore: decorator
@inline
export function tagIsEscaped(tag: u32): bool {
  return (tag & 15) == TAG_ESCAPE;
}

/** There are 15 plain tags and 8 escaped ones. */
export const TAG_COUNT: u32 = 23;

/** The place of a tag in a table of TAG_COUNT rows. */
// @ts-ignore: decorator
@inline
export function tagIndex(tag: u32): u32 {
  return (tag & 15) + (tag >> 4 & 7);
}

/** The tag of the entry's type. */
// @ts-ignore: decorator
@inline
export function entryType(entry: u32): u32 {
  const low = <u32>load<u8>(entry);
  return low & (tagIsEscaped(low) ? ESCAPED_TAG : 15);
}

/** Whether the entry has this tag: one mask and one comparison if the tag is a constant. */
// @ts-ignore: decorator
@inline
export function entryIs(entry: u32, tag: u32): bool {
  return (load<u32>(entry) & (tagIsEscaped(tag) ? ESCAPED_TAG : 15)) == tag;
}

/** The tag of strings, whose values are part of the layout above. */
export const STRING_TAG: u32 = 0;

// @ts-ignore: decorator
@inline
export function entryIsString(entry: u32): bool {
  return entryIs(entry, STRING_TAG);
}

/** The low byte of an entry with a tag and an encoding. */
// @ts-ignore: decorator
@inline
export function entryShape(tag: u32, encoding: u32): u32 {
  return tag | encoding << 4 & (tagIsEscaped(tag) ? ESCAPED_PAGED : 255);
}

// @ts-ignore: decorator
@inline
export function entryEncoding(entry: u32): u32 {
  const low = <u32>load<u8>(entry);
  if (!tagIsEscaped(low)) return low >> 4;
  return low & ESCAPED_PAGED ? ENCODING_PAGED : ENCODING_RAW;
}

// @ts-ignore: decorator
@inline
export function entryIsPaged(entry: u32): bool {
  const low = <u32>load<u8>(entry);
  return low >= (tagIsEscaped(low) ? ESCAPED_PAGED : ENCODING_PAGED << 4);
}

// @ts-ignore: decorator
@inline
export function entryFlags(entry: u32): u32 {
  return <u32>load<u8>(entry, 4) & FLAGS;
}

/** Sets the flags; the epoch stays. */
// @ts-ignore: decorator
@inline
export function entrySetFlags(entry: u32, flags: u32): void {
  store<u8>(entry, <u8>(<u32>load<u8>(entry, 4) & ~FLAGS | flags), 4);
}

/** Epoch of the entries that are made now. */
export let newEpoch: u32 = 0;

export function setNewEpoch(epoch: u32): void {
  newEpoch = epoch;
}

// @ts-ignore: decorator
@inline
export function entryEpoch(entry: u32): u32 {
  return <u32>load<u8>(entry, 4) >> EPOCH_SHIFT;
}

// @ts-ignore: decorator
@inline
export function entrySetEpoch(entry: u32, epoch: u32): void {
  store<u8>(entry, <u8>(entryFlags(entry) | epoch << EPOCH_SHIFT), 4);
}

/** Marks of the entries that are made or changed now; 0 where all data are in memory. */
export let newMarks: u32 = 0;

export function setNewMarks(marks: u32): void {
  newMarks = marks;
}

// @ts-ignore: decorator
@inline
export function entryMarks(entry: u32): u32 {
  return <u32>load<u16>(entry, 6) & MARKS;
}

// @ts-ignore: decorator
@inline
export function entrySetMarks(entry: u32, marks: u32): void {
  store<u16>(entry, <u16>(<u32>load<u16>(entry, 6) & ~MARKS | marks), 6);
}

/** Length of a value kept in the entry's own block. */
// @ts-ignore: decorator
@inline
export function entryInlineLength(entry: u32): u32 {
  return <u32>load<u16>(entry, 6) & INLINE_LENGTH;
}

// @ts-ignore: decorator
@inline
export function entrySetInlineLength(entry: u32, length: u32): void {
  store<u16>(entry, <u16>(entryMarks(entry) | length), 6);
}

// @ts-ignore: decorator
@inline
export function entryLru(entry: u32): u32 {
  return load<u32>(entry) >> 8;
}

// @ts-ignore: decorator
@inline
export function entrySetLru(entry: u32, lru: u32): void {
  store<u32>(entry, load<u32>(entry) & 0xff | lru << 8);
}

// @ts-ignore: decorator
@inline
function bodyBytes(flags: u32): u32 {
  return HEADER_BYTES + (flags & ENTRY_EXPIRES) * EXPIRY_BYTES;
}

// @ts-ignore: decorator
@inline
export function entryKey(entry: u32): u32 {
  const flags = entryFlags(entry);
  return entry + bodyBytes(flags) + ((flags & ENTRY_LONG_KEY) << 1);
}

// @ts-ignore: decorator
@inline
export function entryKeyLength(entry: u32): u32 {
  const flags = entryFlags(entry);
  if (flags & ENTRY_LONG_KEY) return load<u32>(entry + bodyBytes(flags));
  return <u32>load<u8>(entry, 5);
}

/** Where the value part starts. */
// @ts-ignore: decorator
@inline
export function entryBody(entry: u32): u32 {
  return entryKey(entry) + entryKeyLength(entry);
}

// @ts-ignore: decorator
@inline
export function entryExpires(entry: u32): bool {
  return (entryFlags(entry) & ENTRY_EXPIRES) != 0;
}

/** Expiry in milliseconds of Unix time; only where the entry has one. */
// @ts-ignore: decorator
@inline
export function entryWhen(entry: u32): i64 {
  return load<i64>(entry, HEADER_BYTES);
}

// @ts-ignore: decorator
@inline
export function entrySetWhen(entry: u32, whenMs: i64): void {
  store<i64>(entry, whenMs, HEADER_BYTES);
}

// @ts-ignore: decorator
@inline
export function entryPlace(entry: u32): u32 {
  return load<u32>(entry, HEADER_BYTES + 8);
}

// @ts-ignore: decorator
@inline
export function entrySetPlace(entry: u32, place: u32): void {
  store<u32>(entry, place, HEADER_BYTES + 8);
}

/** Bytes of the block of an entry of this shape; `bodyLength` is the value part. */
// @ts-ignore: decorator
@inline
export function entryBytes(keyLength: u32, expires: bool, bodyLength: u32): u32 {
  return HEADER_BYTES + (expires ? EXPIRY_BYTES : 0) +
    (keyLength > 255 ? 4 : 0) + keyLength + bodyLength;
}

/**
 * A new entry with its key copied in and its value part uninitialised; 0 when
 * out of memory. `flags` may hold ENTRY_INLINE and ENTRY_EXPIRES.
 */
export function entryNew(
  key: u32,
  keyLength: u32,
  meta: u32,
  flags: u32,
  bodyLength: u32,
): u32 {
  const entry = allocTight(
    entryBytes(keyLength, (flags & ENTRY_EXPIRES) != 0, bodyLength),
  );
  if (entry == 0) return 0;
  if (keyLength > 255) flags |= ENTRY_LONG_KEY;
  store<u32>(entry, meta);
  store<u8>(entry, <u8>(flags | newEpoch << EPOCH_SHIFT), 4);
  store<u8>(entry, <u8>keyLength, 5);
  const inlineLength = flags & ENTRY_INLINE ? bodyLength : 0;
  store<u16>(entry, <u16>(inlineLength | newMarks), 6);
  if (flags & ENTRY_LONG_KEY) {
    store<u32>(entry + bodyBytes(flags), keyLength);
  }
  memory.copy(entryKey(entry), key, keyLength);
  return entry;
}

/** Bytes of the value part as stored in the entry. */
export function entryBodyBytes(entry: u32): u32 {
  if (entryFlags(entry) & ENTRY_INLINE) return entryInlineLength(entry);
  return 8;
}

/** The value of a collection. */
// @ts-ignore: decorator
@inline
export function valuePtr(entry: u32): u32 {
  return load<u32>(entryBody(entry));
}

/**
 * Place of a hash, or a set, in its database's index of field expiries plus one, 0
 * if it is not in it: what they have the second half of their value part for.
 */
// @ts-ignore: decorator
@inline
export function entryFieldPlace(entry: u32): u32 {
  return load<u32>(entryBody(entry), 4);
}

// @ts-ignore: decorator
@inline
export function entrySetFieldPlace(entry: u32, place: u32): void {
  store<u32>(entryBody(entry), place, 4);
}
