/** Arguments among which keys are looked for, wherever they are stored. */
export interface ArgumentView {
  /** Number of arguments, the command name included. */
  readonly length: number;
  /** Whether an argument is `text` (lower-case ASCII), without regard to case. */
  equals(index: number, text: string): boolean;
  /** An argument as a decimal integer, or undefined if it is none. */
  integer(index: number): number | undefined;
}

/** Arguments that can also be read as byte strings. */
export interface TextArguments extends ArgumentView {
  text(index: number): string;
}
