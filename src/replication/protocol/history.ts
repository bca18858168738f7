/**
 * Histories of the data, as Redis names them: a replication id of 40 hexadecimal
 * digits stands for all that one master wrote, an offset for how many bytes of it
 * a server has. Who is promoted begins a history of its own, which is the old one
 * up to there; so a replica of the old master can go on with the new one.
 *
 * Redis remembers one history before its own (`replid2`); here all are remembered,
 * up to a bound, so that several promotions in a row need no full resync
 * (`shared` rule: same history and offset mean the same data).
 */

import { assert } from "../../base/assert.ts";

/** Earlier histories that are remembered. */
const PAST_MAX = 64;

/** The id that INFO shows where there is no earlier history. */
export const NO_ID = "0".repeat(40);

/** An earlier history, and how much of it the present data begin with. */
export interface PastHistory {
  readonly id: string;
  /** Bytes; a replica that has more has data that this server lacks. */
  readonly endOffset: number;
}

/** See the top of the file. */
export class History {
  #id: string;
  /** The latest one first. */
  #past: readonly PastHistory[] = [];

  constructor(id: string) {
    this.#id = id;
  }

  get id(): string {
    return this.#id;
  }

  /** The history before this one: `master_replid2`, `second_repl_offset`. */
  get previous(): PastHistory | undefined {
    return this.#past[0];
  }

  /** From an offset on the data go their own way: a promotion. */
  branch(id: string, offset: number): void {
    assert(offset >= 0, "a history has a negative length");
    const past = this.#past.filter((one) => one.endOffset <= offset);
    this.#past = [{ id: this.#id, endOffset: offset }, ...past]
      .slice(0, PAST_MAX);
    this.#id = id;
  }

  /** The data are another's now, or nobody is to rely on what they were. */
  replace(id: string, past: readonly PastHistory[] = []): void {
    this.#id = id;
    this.#past = past.slice(0, PAST_MAX);
  }

  /** Whether the data begin with what somebody has who is at this offset of a history. */
  includes(id: string, offset: number): boolean {
    const endOffset = this.endOf(id);
    return endOffset !== undefined && offset <= endOffset;
  }

  /** How much of a history the data begin with; undefined if they come from another. */
  endOf(id: string): number | undefined {
    const wanted = id.toLowerCase();
    if (wanted === this.#id) return Infinity;
    return this.#past.find((one) => one.id === wanted)?.endOffset;
  }
}
