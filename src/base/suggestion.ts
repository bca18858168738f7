/** Suggestions for mistyped names. */

/** A typo is at most one edit per this many characters, and {@linkcode EDITS_MAX} in all. */
const CHARACTERS_PER_EDIT = 3;
const EDITS_MAX = 3;

/**
 * The optimal string alignment distance: how many insertions, deletions, substitutions
 * and swaps of adjacent characters turn `a` into `b`.
 */
function editDistance(a: string, b: string): number {
  const rows = [Array.from({ length: b.length + 1 }, (_, j) => j)];
  for (let i = 1; i <= a.length; i++) {
    const row = rows[i] = [i];
    for (let j = 1; j <= b.length; j++) {
      const isSwap = i > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      row[j] = Math.min(
        rows[i - 1][j] + 1,
        row[j - 1] + 1,
        rows[i - 1][j - 1] + (a[i - 1] === b[j - 1] ? 0 : 1),
        isSwap ? rows[i - 2][j - 2] + 1 : Infinity,
      );
    }
  }
  return rows[a.length][b.length];
}

/** The first of the names that are closest to `typed`; undefined if none is close. */
export function closestName(
  typed: string,
  names: Iterable<string>,
): string | undefined {
  const letterCount = typed.replace(/^-+/, "").length;
  let editsMax = Math.min(
    EDITS_MAX,
    Math.max(1, Math.floor(letterCount / CHARACTERS_PER_EDIT)),
  );
  let closest: string | undefined = undefined;
  for (const name of names) {
    // The distance is at least the difference in length, so long input costs nothing.
    if (Math.abs(name.length - typed.length) > editsMax) continue;
    const edits = editDistance(typed, name);
    if (edits > editsMax) continue;
    closest = name;
    editsMax = edits - 1;
  }
  return closest;
}

/** `separator` and a question to append to an error; empty without a likely name. */
export function didYouMean(
  typed: string,
  names: Iterable<string>,
  separator: string,
): string {
  const name = closestName(typed, names);
  return name === undefined || name === typed
    ? ""
    : `${separator}Did you mean '${name}'?`;
}
