/** Results of the checks as people read them, and whether to go on. */

import type { Screen } from "../common/screen.ts";
import { type Finding, KINDS } from "./finding.ts";
import { isWaived, type MovingOptions } from "./options.ts";
import { EXIT } from "./parts.ts";

const HEADINGS: Readonly<Record<Finding["kind"], string>> = {
  stop: "Errors:",
  risk: "Warnings (use --waive to ignore one, or --force to ignore all):",
  loss: "Data that the new server will convert or drop:",
  copy: "Settings that are not replicated (copy the ones you need):",
  note: "Notes:",
};

/** Tells what the checks have found; an exit code if that is the end. */
export function tellFindings(
  screen: Screen,
  findings: readonly Finding[],
  options: MovingOptions,
): number | undefined {
  for (const kind of KINDS) {
    const texts = findings.filter((finding) => finding.kind === kind);
    if (texts.length > 0) screen.line(HEADINGS[kind]);
    for (const { text, risk } of texts) {
      const hint = risk === undefined
        ? ""
        : isWaived(options, risk)
        ? " (waived)"
        : ` (--waive ${risk})`;
      screen.line(`  - ${text}${hint}`);
    }
  }
  const isStopped = findings.some(({ kind, risk }) =>
    kind === "stop" || risk !== undefined && !isWaived(options, risk)
  );
  if (isStopped) {
    screen.line("Nothing was changed.");
    return EXIT.checkFailed;
  }
  if (!options.onlyChecks) return undefined;
  screen.line("All checks passed. Nothing was changed.");
  return EXIT.done;
}
