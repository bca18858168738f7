/**
 * Histories of the data, as Redis names them: a replication id of 40 hexadecimal
 * digits stands for all that one master wrote, an offset for how many bytes of it
 * a server has. Who is promoted begins a history of its own, which is the old one
 * up to there; so a replica of the old master can go on with the new one.
 *
 * Redis remembers one history before its own (`replid2`); here all are remembered,
 * up to a bound, so that several promotions in a row need no full resync
 * (`shared` rule: same history and offset mean the same data).
 *
 * The second half of an ID is its lineage. Every later history of the same data keeps
 * it, also where nobody can resume from the earlier one, so it needs no storage and no
 * message of its own. Redis, Valkey and AiKv before 0.7.0 draw all 40 digits anew.
 *
 *   20 digits: this history | 12: the lineage | 8: a mark, or more of the lineage
 */

import { assert } from "../../base/assert.ts";

/** Earlier histories that are remembered. */
const PAST_MAX = 64;

/** The id that INFO shows where there is no earlier history. */
export const NO_ID = "0".repeat(40);

const LINEAGE_START = 20;
const MARK_START = 32;

/** The ends of the lineages that began without data, by whether that server persisted any. */
const MARKS = { persistent: "e0e0d15c", volatile: "e0e0cac4" } as const;

/** The kind of server on which a lineage began without data. */
export type EmptyStart = keyof typeof MARKS;

export function lineageOf(id: string): string {
  return id.slice(LINEAGE_START);
}

/** A random ID, moved into the lineage of another. */
export function relatedId(randomId: string, relative: string): string {
  return randomId.slice(0, LINEAGE_START) + lineageOf(relative);
}

/** A random ID, marked as the first of a lineage that begins without data. */
export function emptyStartId(randomId: string, start: EmptyStart): string {
  return randomId.slice(0, MARK_START) + MARKS[start];
}

/** Undefined if the lineage began with data of unknown origin, or in another program. */
export function emptyStartOf(id: string): EmptyStart | undefined {
  if (id.endsWith(MARKS.persistent)) return "persistent";
  return id.endsWith(MARKS.volatile) ? "volatile" : undefined;
}

/** An earlier history, and how much of it the present data begin with. */
export interface PastHistory {
  readonly id: string;
  /** Bytes; a replica that has more has data that this server lacks. */
  readonly endOffset: number;
}

/** The history that a server's data belong to, and the earlier ones that it continues. */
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
  replace(id: string): void {
    this.#id = id;
    this.#past = [];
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
