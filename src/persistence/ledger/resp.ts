/** Finds the commands in bytes that must be RESP arrays of bulk strings and nothing else. */

const ARRAY = 0x2a;
const BULK = 0x24;
const ZERO = 0x30;
const CR = 0x0d;
const LF = 0x0a;
const DIGITS_MAX = 10;

/**
 * Returns the offset behind the command at `at`, or -1 if no whole command is there.
 * Views of its arguments are added to `words`.
 */
export function skipCommand(
  bytes: Uint8Array,
  at: number,
  words?: Uint8Array[],
): number {
  // The array's header is read as the line before the first argument.
  for (let left = -1; left !== 0;) {
    if (bytes[at++] !== (left < 0 ? ARRAY : BULK)) return -1;
    const start = at;
    let number = 0;
    while (bytes[at] >= ZERO && bytes[at] <= ZERO + 9) {
      number = number * 10 + bytes[at++] - ZERO;
    }
    const digits = at - start;
    if (digits === 0 || digits > DIGITS_MAX) return -1;
    if (digits > 1 && bytes[start] === ZERO) return -1;
    if (bytes[at++] !== CR || bytes[at++] !== LF) return -1;
    if (left < 0) {
      if (number === 0) return -1;
      left = number;
      continue;
    }
    words?.push(bytes.subarray(at, at + number));
    at += number;
    if (bytes[at++] !== CR || bytes[at++] !== LF) return -1;
    left--;
  }
  return at;
}

/** The arguments of each command, as views; undefined unless all are whole. */
export function commandsOf(bytes: Uint8Array): Uint8Array[][] | undefined {
  const commands: Uint8Array[][] = [];
  for (let at = 0; at < bytes.length;) {
    const words: Uint8Array[] = [];
    at = skipCommand(bytes, at, words);
    if (at < 0) return undefined;
    commands.push(words);
  }
  return commands;
}
