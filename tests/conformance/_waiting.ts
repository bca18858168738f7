/** `waiting.json`: the exceptions to Redis's suite, each with its reason. */

/** Tests that are skipped. */
export interface WaitingTests {
  /** Their names exactly as the suite prints them. */
  readonly tests: readonly string[];
  readonly reason: string;
  /** They pass, but are slow or depend on timing: only the soak tier runs them. */
  readonly soak?: true;
}

/** A `start_server` or `start_cluster` block that is left out with all its tests. */
export interface WaitingBlock {
  /** The source line that opens the block, without surrounding blanks. */
  readonly line: string;
  /** The line after it, where other blocks begin with the same one. */
  readonly next?: string;
  readonly reason: string;
}

/** An edit of a unit, where skipping a test would lose more than the edit does. */
export interface ChangedWords {
  readonly expected: string;
  readonly now: string;
  readonly reason: string;
}

/** Entries by unit name, such as `unit/expire`. */
export type Waiting = Readonly<
  Record<string, readonly (WaitingTests | WaitingBlock | ChangedWords)[]>
>;

/** The exceptions that remain in the soak tier. */
export function waitingInSoak(waiting: Waiting): Waiting {
  return Object.fromEntries(
    Object.entries(waiting).map(([unit, entries]) => [
      unit,
      entries.filter((entry) => !("soak" in entry)),
    ]),
  );
}

/** Entries of a unit; run with a directive it has those without, if none of its own. */
function entriesOf(waiting: Waiting, unit: string): Waiting[string] {
  return waiting[unit] ?? waiting[unit.replace(/ \(.*\)$/, "")] ?? [];
}

/** The names of the tests that a unit skips. */
export function waitingTests(waiting: Waiting, unit: string): string[] {
  return entriesOf(waiting, unit).flatMap((entry) =>
    "tests" in entry ? entry.tests : []
  );
}

/** The entries that name blocks. */
export function waitingBlocks(waiting: Waiting, unit: string): WaitingBlock[] {
  return entriesOf(waiting, unit).filter((entry) => "line" in entry);
}

/** The entries that name words. */
export function changedWords(waiting: Waiting, unit: string): ChangedWords[] {
  return entriesOf(waiting, unit).filter((entry) => "expected" in entry);
}

/**
 * A unit's source with its edits.
 * @throws when an edit matches nothing, since then waiting.json is wrong.
 */
export function renewWords(
  source: string,
  changes: readonly ChangedWords[],
): string {
  let renewed = source;
  for (const { expected, now } of changes) {
    if (!renewed.includes(expected)) {
      throw new Error(`waiting.json: no test has ${JSON.stringify(expected)}`);
    }
    renewed = renewed.replaceAll(expected, () => now);
  }
  return renewed;
}

const BLOCK_START = /start_(?:server\w*|cluster) /;

/**
 * A unit's source with the given blocks made inert: `start_server {…} {` becomes
 * `list {…} {`, which evaluates to nothing done.
 * @throws when a line is not found exactly once, since then waiting.json is wrong.
 */
export function leaveOutBlocks(
  source: string,
  blocks: readonly WaitingBlock[],
): string {
  const lines = source.split("\n");
  for (const { line, next } of blocks) {
    const at = lines.flatMap((text, index) =>
      text.trim() === line &&
        (next === undefined || lines[index + 1]?.trim() === next)
        ? [index]
        : []
    );
    if (at.length !== 1 || !BLOCK_START.test(line)) {
      throw new Error(
        `waiting.json: block ${JSON.stringify(line)} occurs ${at.length} times`,
      );
    }
    lines[at[0]] = lines[at[0]].replace(BLOCK_START, "list ");
  }
  return lines.join("\n");
}
