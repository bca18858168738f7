/** The regressions that `deno task bench --regressions` lists without failing. */

/** A row that may be worse than in one version. */
export interface Accepted {
  /** The version of the baseline, such as "AiKv 0.5.0". */
  readonly baseline: string;
  /** The row's name, as the list of regressions prints it. */
  readonly row: string;
  /** The reason does not cover a row that is worse than this beyond the noise. */
  readonly percentMax: number;
  readonly reason: string;
}

export const ACCEPTED: readonly Accepted[] = [
  "JSON.ARRINSERT k:# $.items @ 7",
  "JSON.ARRTRIM k:# $.items 1 -1",
].map((form) => ({
  baseline: "AiKv 0.4.0",
  row: `commands: ${form}: pipeline 16`,
  percentMax: 60,
  reason:
    "a new document is edited as text until that has cost as much as parsing it, which spares rarely used ones the parse",
}));
