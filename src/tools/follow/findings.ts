/** Prints the results of the checks, and decides whether to continue. */

import type { Screen } from "../common/screen.ts";
import { type Finding, type Found, KINDS } from "./finding.ts";
import type { MovingOptions } from "./options.ts";
import { EXIT } from "./parts.ts";

const HEADINGS: Readonly<Record<Finding["kind"], string>> = {
  stop: "Errors:",
  risk: "Warnings (use --waive to ignore one, or --force to ignore all):",
  loss: "Data that the new server will convert or drop:",
  differs: "Users and settings that differ, and are not copied:",
  copy: "Users and settings that will be copied:",
  note: "Notes:",
};

function lineOf({ text, risk }: Finding, options: MovingOptions): string {
  if (risk === undefined) return `  - ${text}`;
  const hint = options.waived.has(risk) ? "waived" : `--waive ${risk}`;
  return `  - ${text} (${hint})`;
}

/** The findings that are not waived. */
export function obstacles(findings: Found, options: MovingOptions): Found {
  return findings.filter(({ kind, risk }) =>
    kind === "stop" || risk !== undefined && !options.waived.has(risk)
  );
}

/** The reason why findings prevent a cutover, if they do. */
export function cutoverProblem(
  findings: Found,
  options: MovingOptions,
): string | undefined {
  const lines = obstacles(findings, options).map((one) => lineOf(one, options));
  return lines.length === 0
    ? undefined
    : ["Resolve or waive these before the cutover:", ...lines].join("\n");
}

/** Prints the findings. Returns an exit code if the program ends here. */
export function printFindings(
  screen: Screen,
  findings: Found,
  options: MovingOptions,
): number | undefined {
  for (const kind of KINDS) {
    const group = findings.filter((finding) => finding.kind === kind);
    if (group.length > 0) screen.line(HEADINGS[kind]);
    for (const finding of group) screen.line(lineOf(finding, options));
  }
  const open = obstacles(findings, options);
  if (open.some(({ canWait }) => options.isSwitching || !canWait)) {
    screen.line("Nothing was changed.");
    return EXIT.checkFailed;
  }
  if (!options.onlyChecks) return undefined;
  const verdict = open.length > 0
    ? "Replication can start, but the cutover needs the users and settings marked above."
    : findings.some(({ risk }) => risk !== undefined)
    ? "The checks passed, except for the waived ones."
    : "All checks passed.";
  screen.line(`${verdict} Nothing was changed.`);
  return EXIT.done;
}
