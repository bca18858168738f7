/** The method for a command: `incr`, `eval_ro`, and `jsonGet` for JSON.GET. */
export function methodOf(command: string): string {
  return command.replaceAll(/[.-](.)/g, (_, letter) => letter.toUpperCase());
}
