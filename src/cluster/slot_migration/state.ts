/** State that all slot moves of a leader see. */

import { assert } from "../../base/assert.ts";
import { Decisions } from "../decisions.ts";
import type {
  MoveAction,
  MoveSettings,
  ShardLeader,
  SlotTable,
} from "./events.ts";
import type { MoveMessage } from "./messages.ts";

/** The slot table, leaders and pending actions that a leader's migrations share. */
export class MoveState extends Decisions<MoveAction> {
  readonly settings: MoveSettings;
  /** End of this leader's log, and how much of it is committed. */
  offset = 0;
  committedOffset = 0;
  /** Leaders of other shards. */
  readonly leaders = new Map<string, ShardLeader>();
  #table: SlotTable | undefined = undefined;
  /** The same, but that it need not have been read. */
  #latest: SlotTable | undefined = undefined;
  #readCount = 0;

  constructor(settings: MoveSettings, nowMs: number) {
    super(nowMs);
    this.settings = settings;
  }

  /** The latest that is known; undefined until it has been read in this epoch (S7). */
  get table(): SlotTable | undefined {
    return this.#table;
  }

  /** Readings of the table that have come, each begun after it was last asked for. */
  get readCount(): number {
    return this.#readCount;
  }

  /** Returns whether it is news. */
  learn(table: SlotTable, isRead: boolean): boolean {
    if (isRead) this.#readCount++;
    const before = this.#table;
    if (table.revision > (this.#latest?.revision ?? -1)) this.#latest = table;
    // A change heard of before the first reading may be older than this epoch, or the
    // latest of all.
    if (before !== undefined || isRead) this.#table = this.#latest;
    return this.#table !== before;
  }

  /** Whether a shard owns all these slots. */
  owns(shard: string, slots: readonly number[]): boolean {
    assert(this.#table !== undefined, "the slot table has not been read");
    const { owners } = this.#table;
    return slots.every((slot) => owners[slot] === shard);
  }

  send(to: string, message: MoveMessage): void {
    this.act({ kind: "send", to, message });
  }

  read(): void {
    this.act({ kind: "read" });
  }
}
