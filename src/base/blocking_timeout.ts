/** The timeout of a blocking command, for a client that waits before the command has run. */

/** The position of the timeout in seconds; a negative one counts from the end. */
const TIMEOUT_POSITIONS: ReadonlyMap<string, number> = new Map([
  ["blpop", -1],
  ["brpop", -1],
  ["blmove", -1],
  ["brpoplpush", -1],
  ["bzpopmin", -1],
  ["bzpopmax", -1],
  ["blmpop", 1],
  ["bzmpop", 1],
  ["blmovem", 5],
  ["bzmove", 4],
]);

/** The name and arguments of a command. */
interface Words {
  readonly length: number;
  at(index: number): string | undefined;
}

/**
 * How long a command may block: Infinity if for ever, and 0 if it does not or its timeout
 * is invalid.
 */
export function blockingTimeoutMs(fullName: string, words: Words): number {
  const position = TIMEOUT_POSITIONS.get(fullName);
  if (position !== undefined) {
    const index = position < 0 ? words.length + position : position;
    return Math.ceil(durationOf(words.at(index)) * 1000);
  }
  if (fullName !== "xread" && fullName !== "xreadgroup") return 0;
  let timeoutMs = 0;
  for (let at = 1; at < words.length - 1; at++) {
    const option = words.at(at)!.toLowerCase();
    if (option === "streams") break;
    // The names of a group and a consumer may be any word.
    if (option === "group") at += 2;
    else if (option === "block") timeoutMs = durationOf(words.at(++at));
  }
  return timeoutMs;
}

function durationOf(text: string | undefined): number {
  const value = text ? Number(text) : NaN;
  return value === 0 ? Infinity : value > 0 ? value : 0;
}
