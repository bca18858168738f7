/** The timeout of a blocking command, for a client that waits before the command has run. */

/** The name and arguments of a command. */
interface Words {
  readonly length: number;
  at(index: number): string | undefined;
}

/** How long a call may block: Infinity if for ever, and 0 if it does not or its timeout is invalid. */
export type TimeoutFinder = (words: Words) => number;

/** A timeout in seconds at a position. A negative one counts from the end. */
export function secondsAt(position: number): TimeoutFinder {
  return (words) => {
    const index = position < 0 ? words.length + position : position;
    return Math.ceil(durationOf(words.at(index)) * 1000);
  };
}

/** The BLOCK option of XREAD and XREADGROUP. */
export function blockOptionMs(words: Words): number {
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
