/** Groups of words that match each other. */

/** The IDs of each normalized word's groups. */
export interface Synonyms extends Iterable<[string, readonly string[]]> {
  readonly size: number;
  get(word: string): readonly string[] | undefined;
}
