/** The results of the checks before a move, and whether they let it continue. */

import type { ByteString } from "../../base/byte_string.ts";
import type { Screen } from "../common/screen.ts";
import { savingCommands, type ServerFacts } from "./facts.ts";
import type { MovingOptions, Risk } from "./options.ts";
import { EXIT } from "./parts.ts";

/** Kinds of results, the gravest first. */
const KINDS = [
  "stop",
  "risk",
  "loss",
  "differs",
  "copy",
  "note",
] as const;

/** The command that copies a user or a setting, and the warning that its failure raises. */
export interface Fix {
  readonly command: readonly ByteString[];
  readonly risk: Risk;
}

/** One result of the checks. */
export interface Finding {
  /**
   * `stop`: it cannot work. `risk`: it may go wrong, and `--force` tries it.
   * `loss`: the new server holds it as something else. `differs`: it does not come
   * along. `copy`: its fix brings it along. `note`: good to know.
   */
  readonly kind: typeof KINDS[number];
  readonly text: string;
  /** The name of a risk, by which `--waive` accepts it. */
  readonly risk?: Risk;
  /** The risk prevents only the cutover, not replication. */
  readonly canWait?: boolean;
  /** It is run unless the finding has a risk that is not waived. */
  readonly fix?: Fix;
}

export type Found = readonly Finding[];

export function stop(text: string): Found {
  return [{ kind: "stop", text }];
}

export function note(text: string): Found {
  return [{ kind: "note", text }];
}

export function loss(text: string): Found {
  return [{ kind: "loss", text, risk: "data" }];
}

export function risk(name: Risk, text: string): Found {
  return [{ kind: "risk", text, risk: name }];
}

/** A user or a setting that the new server must have by the cutover. */
export function atCutover(name: Risk, text: string): Found {
  return [{ kind: "differs", text, risk: name, canWait: true }];
}

/** A harmless difference in users or settings. */
export function difference(text: string): Found {
  return [{ kind: "differs", text }];
}

/** A user or a setting that a command copies. That is a risk if the new server cannot save it. */
export function fixable(
  name: Risk,
  text: string,
  command: readonly ByteString[],
  to: ServerFacts,
): Found {
  const fix = { command, risk: name };
  if (savingCommands(to, name === "users")) {
    return [{ kind: "copy", text, fix }];
  }
  return [{
    kind: "differs",
    text:
      `${text}. A copy would not survive a restart: start the new server with a configuration file.`,
    risk: name,
    canWait: name !== "defaults",
    fix,
  }];
}

export function gravestFirst(found: Found): Found {
  return found.toSorted((a, b) =>
    KINDS.indexOf(a.kind) - KINDS.indexOf(b.kind)
  );
}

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
