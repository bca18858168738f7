/** Reply of `CLUSTER NODES`, as far as it is needed here. */

import type { SlotRange } from "../../cluster/topology/slots.ts";

/** A node as another one knows it. */
export interface NodeLine {
  readonly id: string;
  /** The node that was asked. */
  readonly isAsked: boolean;
  /** Id of its master; undefined if it is one. */
  readonly master: string | undefined;
  readonly slots: readonly SlotRange[];
}

/** Fields before the slots, of which some begin with `[`: they are half-way to another node. */
const FIELDS = 8;

export function parseNodeLines(text: string): readonly NodeLine[] {
  return text.trim().split("\n").map((line) => {
    const fields = line.trim().split(" ");
    const [id, , flags, master] = fields;
    const slots = fields.slice(FIELDS).filter((one) => /^\d/.test(one));
    return {
      id,
      isAsked: flags.split(",").includes("myself"),
      master: master === "-" ? undefined : master,
      slots: slots.map((range) => {
        const [first, last = first] = range.split("-").map(Number);
        return { first, last };
      }),
    };
  });
}
