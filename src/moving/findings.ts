/** Results of the checks as people read them, and whether to go on. */

import { type Finding, KINDS } from "./finding.ts";
import type { MovingOptions, Risk } from "./options.ts";
import { EXIT } from "./parts.ts";
import type { Screen } from "./screen.ts";

const HEADINGS: Readonly<Record<Finding["kind"], string>> = {
  stop: "This cannot work:",
  risk: "This may go wrong (--waive goes on despite one, --force despite all):",
  loss: "The new server will hold these as something else:",
  copy: "Replicas are not sent these; copy by hand what you need:",
  note: "Good to know:",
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
  screen.line("All is well. Nothing was changed.");
  return EXIT.done;
}
