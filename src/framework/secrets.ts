/** Arguments that hold secrets: SLOWLOG and MONITOR do not show them. */

/** Questions about the arguments of a command, by their places. */
export interface CommandWords {
  readonly length: number;
  /** An argument in lower case. */
  word(index: number): string;
  /** Whether the value of an option of CONFIG is a secret. */
  isSensitive(option: string): boolean;
}

/** Returns the test of whether an argument of a call is a secret. */
export type SecretFinder = (words: CommandWords) => (index: number) => boolean;

/** All arguments from one on. */
export function secretsFrom(first: number): SecretFinder {
  return () => (index) => index >= first;
}

/** The values of sensitive options in CONFIG SET. */
export const sensitiveValues: SecretFinder = (words) => (index) =>
  index >= 3 && index % 2 === 1 && words.isSensitive(words.word(index - 1));

/**
 * The arguments of some options.
 * @param first the position of the first option
 * @param counts the number of secrets after each option
 * @param last a word after which there are no options
 */
export function secretOptions(
  first: number,
  counts: Readonly<Record<string, number>>,
  last?: string,
): SecretFinder {
  return (words) => {
    const found = new Set<number>();
    for (let i = first; i < words.length; i++) {
      const word = words.word(i);
      if (word === last) break;
      for (let left = counts[word] ?? 0; left > 0; left--) found.add(++i);
    }
    return (index) => found.has(index);
  };
}
