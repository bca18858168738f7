/** Results of the checks as people read them, and whether to go on. */

import type { Screen } from "../common/screen.ts";
import { type Finding, KINDS } from "./finding.ts";
import type { MovingOptions, Risk } from "./options.ts";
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
  { isForced, onlyChecks, waived }: MovingOptions,
): number | undefined {
  const isWaived = (risk: Risk) => isForced || waived.has(risk);
  for (const kind of KINDS) {
    const texts = findings.filter((finding) => finding.kind === kind);
    if (texts.length > 0) screen.line(HEADINGS[kind]);
    for (const { text, risk } of texts) {
      const hint = risk === undefined
        ? ""
        : isWaived(risk)
        ? " (waived)"
        : ` (--waive ${risk})`;
      screen.line(`  - ${text}${hint}`);
    }
  }
  const isStopped = findings.some(({ kind, risk }) =>
    kind === "stop" || risk !== undefined && !isWaived(risk)
  );
  if (isStopped) {
    screen.line("Nothing was changed.");
    return EXIT.checkFailed;
  }
  if (!onlyChecks) return undefined;
  screen.line("All checks passed. Nothing was changed.");
  return EXIT.done;
}
