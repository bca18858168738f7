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

/** Forms of `commands` that are worse than in one version for the same reason. */
function commandForms(
  baseline: string,
  percentMax: number,
  reason: string,
  forms: readonly string[],
): Accepted[] {
  return forms.map((form) => (
    { baseline, row: `commands: ${form}: pipeline 16`, percentMax, reason }
  ));
}

const NO_TREE =
  "no tree of a document is cached, which saves several times its size, so a handler reads its text";

export const ACCEPTED: readonly Accepted[] = [
  ...commandForms(
    "AiKv 0.4.0",
    60,
    "a new document is edited as text until that has cost as much as parsing it, which spares rarely used ones the parse",
    ["JSON.ARRINSERT k:# $.items @ 7", "JSON.ARRTRIM k:# $.items 1 -1"],
  ),
  ...commandForms("AiKv 0.5.0", 300, NO_TREE, ["JSON.DEBUG MEMORY k:#"]),
  ...commandForms("AiKv 0.5.0", 75, NO_TREE, [
    "JSON.ARRINDEX k:# $.items @",
    "JSON.GET k:# $..city",
    "JSON.GET k:# $.name $.count",
    "JSON.MGET k:# k:@ $.name",
    "JSON.OBJKEYS k:# $",
    "JSON.RESP k:# $.address",
    "JSON.TYPE k:# $.name",
  ]),
  ...commandForms(
    "AiKv 0.5.0",
    15,
    "one kernel serves documents of every size, also those in pages, for about 50 ns more",
    [
      "JSON.DEL k:# $.items[0]",
      "JSON.NUMINCRBY k:# $.count 1",
      'JSON.SET k:# $ {"name":"Example","count":%,"items":[1,2,3]}',
      "JSON.SET k:# $.count %",
      'JSON.STRAPPEND k:# $.name "more"',
      "JSON.TOGGLE k:# $.isActive",
    ],
  ),
];
