/** The sets of bytes that one item of a Lua pattern matches, as bitmaps. */

/** Eight words with one bit per byte. */
export type ByteSet = number[];

export function emptySet(): ByteSet {
  return [0, 0, 0, 0, 0, 0, 0, 0];
}

export function hasByte(set: ByteSet, byte: number): boolean {
  return (set[byte >> 5] >> byte & 1) !== 0;
}

/** Adds the bytes from `low` to `high`, both included. */
export function addRange(set: ByteSet, low: number, high: number): ByteSet {
  for (let byte = low; byte <= high; byte++) set[byte >> 5] |= 1 << byte;
  return set;
}

export function addAll(set: ByteSet, other: ByteSet): void {
  for (let index = 0; index < set.length; index++) set[index] |= other[index];
}

export function complementOf(set: ByteSet): ByteSet {
  return set.map((word) => ~word);
}

/** The classes of the C locale. Each pair of characters is a range. */
const CLASSES: Readonly<Record<string, string>> = {
  a: "AZaz",
  c: "\0\x1f\x7f\x7f",
  d: "09",
  l: "az",
  p: "!/:@[`{~",
  s: "\t\r  ",
  u: "AZ",
  w: "09AZaz",
  x: "09AFaf",
  z: "\0\0",
};

export const ALL_BYTES: ByteSet = complementOf(emptySet());

/** The set of each single byte. */
export const SINGLE: readonly ByteSet[] = Array.from(
  { length: 256 },
  (_, byte) => addRange(emptySet(), byte, byte),
);

/** The set that each byte stands for after a `%`. A capital letter is the complement of its class. */
export const ESCAPED: readonly ByteSet[] = SINGLE.map((single, byte) => {
  const letter = String.fromCharCode(byte);
  const ranges = CLASSES[letter.toLowerCase()];
  if (ranges === undefined) return single;
  const set = emptySet();
  for (let at = 0; at < ranges.length; at += 2) {
    addRange(set, ranges.charCodeAt(at), ranges.charCodeAt(at + 1));
  }
  return letter in CLASSES ? set : complementOf(set);
});
