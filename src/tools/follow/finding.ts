/** Results of the checks before a move. */

import type { ByteString } from "../../base/byte_string.ts";
import { savingCommands, type ServerFacts } from "./facts.ts";
import type { Risk } from "./options.ts";

/** Kinds of results, the gravest first. */
export const KINDS = [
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
