/** Results of the checks before a move. */

import type { Risk } from "./options.ts";

/** Kinds of results, the gravest first. */
export const KINDS = ["stop", "risk", "loss", "copy", "note"] as const;

/** One result of the checks. */
export interface Finding {
  /**
   * `stop`: it cannot work. `risk`: it may go wrong, and `--force` tries it.
   * `loss`: the new server holds it as something else. `copy`: it does not come
   * along. `note`: good to know.
   */
  readonly kind: typeof KINDS[number];
  readonly text: string;
  /** The name of a risk, by which `--waive` accepts it. */
  readonly risk?: Risk;
  /** The risk prevents only the cutover, not replication. */
  readonly canWait?: boolean;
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
  return [{ kind: "copy", text, risk: name, canWait: true }];
}

export function gravestFirst(found: Found): Found {
  return found.toSorted((a, b) =>
    KINDS.indexOf(a.kind) - KINDS.indexOf(b.kind)
  );
}
