/** Matches terms against wildcards and within an edit distance. Both count UTF-8 characters. */
import { setWord, wordAt } from "./arrays";
import { addEffort } from "./effort";

const STAR: u32 = 0x2a;
const QUESTION_MARK: u32 = 0x3f;
const BACKSLASH: u32 = 0x5c;

const DISTANCE_MAX: u32 = 7;

/** The length of the character that starts with a byte. */
// @ts-ignore: decorator
@inline
function declaredLength(byte: u32): u32 {
  return byte < 0xc0 ? 1 : min<u32>(clz(~byte << 24), 4);
}

function isComplete(character: u32): bool {
  return character < 0xc0 || character >> (declaredLength(character & 0xff) - 1 << 3) != 0;
}

/** The address behind the character at `at`, which ends early if it lacks continuation bytes. */
// @ts-ignore: decorator
@inline
function characterEnd(at: u32, end: u32): u32 {
  const last = min(end, at + declaredLength(load<u8>(at)));
  do at++;
  while (at < last && (load<u8>(at) & 0xc0) == 0x80);
  return at;
}

/** The bytes of one character as a number. */
// @ts-ignore: decorator
@inline
function characterOf(at: u32, end: u32): u32 {
  return load<u32>(at) & u32.MAX_VALUE >> (4 - (end - at) << 3);
}

/** Matches `*`, `?` and backslash escapes. After a mismatch it returns to the last star only. */
export function matchesWildcard(text: u32, textEnd: u32, pattern: u32, patternEnd: u32): bool {
  let afterStar: u32 = 0;
  let retryText: u32 = 0;
  while (text < textEnd) {
    addEffort(1);
    if (pattern < patternEnd) {
      let byte = <u32>load<u8>(pattern++);
      if (byte == STAR) {
        if (pattern == patternEnd) return true;
        afterStar = pattern;
        retryText = text;
        continue;
      }
      if (byte == QUESTION_MARK) {
        text = characterEnd(text, textEnd);
        continue;
      }
      if (byte == BACKSLASH && pattern < patternEnd) byte = load<u8>(pattern++);
      if (byte == load<u8>(text++)) continue;
    }
    if (afterStar == 0) return false;
    pattern = afterStar;
    text = retryText = characterEnd(retryText, textEnd);
  }
  while (pattern < patternEnd && load<u8>(pattern) == STAR) pattern++;
  return pattern == patternEnd;
}

/** Writes each character of a text as a word, and returns their number. */
export function splitCharacters(text: u32, end: u32, target: u32): u32 {
  let count: u32 = 0;
  while (text < end) {
    const next = characterEnd(text, end);
    setWord(target, count++, characterOf(text, next));
    text = next;
  }
  return count;
}

export const IS_NEAR: i32 = 0;
export const IS_FAR: i32 = -1;

/**
 * Whether a text is within a Levenshtein distance of some characters: IS_NEAR, IS_FAR, or
 * the length of a prefix of the text with which no near text starts. Only a band around
 * the diagonal of the matrix is computed (Ukkonen).
 */
export function compareFuzzy(text: u32, end: u32, characters: u32, count: i32, distance: i32): i32 {
  if (<u32>distance > DISTANCE_MAX) unreachable();
  // Cell `k` of row `row` is the distance between `row` and `row + k - distance` characters.
  const band = <u32>memory.data(2 * DISTANCE_MAX + 2 << 2, 4);
  const width = 2 * distance + 1;
  const far = <u32>distance + 1;
  for (let k = 0; k <= width; k++) setWord(band, k, k < distance || k - distance > count ? far : k - distance);
  let row = 0;
  for (let at = text; at < end;) {
    const next = characterEnd(at, end);
    const character = characterOf(at, next);
    at = next;
    row++;
    let left = far;
    let least = far;
    for (let k = 0; k < width; k++) {
      const column = row + k - distance;
      if (column <= 0 || column > count) {
        left = column == 0 ? row : far;
      } else {
        const replaced = wordAt(band, k) + <u32>(wordAt(characters, column - 1) != character);
        left = min(replaced, min(left, wordAt(band, k + 1)) + 1);
      }
      setWord(band, k, left);
      least = min(least, left);
    }
    addEffort(width);
    // A character that is cut short may be the start of another in a longer text.
    if (least >= far) return isComplete(character) ? at - text : IS_FAR;
  }
  const last = count - row + distance;
  return last >= 0 && last < width && wordAt(band, last) < far ? IS_NEAR : IS_FAR;
}
