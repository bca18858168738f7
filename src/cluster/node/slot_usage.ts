/**
 * Work that the keys of each slot have made for this node, counted while
 * `cluster-slot-stats-enabled` is on. Operators find slots by it that should move.
 */

import { SLOT_COUNT } from "../../base/slot_ranges.ts";
import type { Client } from "../../framework/client.ts";
import type { CommandEntry } from "../../framework/entries.ts";
import type { SlotFigures } from "../../framework/services.ts";
import { type Config, SlotStatistic } from "../../config/mod.ts";
import type { Core } from "../../core/mod.ts";
import { requestBytes } from "../../server/execution/request_bytes.ts";

/** Bytes of `*1 $5 multi`, which nobody counted when it came. */
const MULTI_BYTES = 15;

/** Metrics that are counted for each command; memory is measured on request. */
const COUNTED = SlotStatistic.cpu | SlotStatistic.net;

/** Parts of the server that figures come from. */
export interface SlotUsageParts {
  readonly core: Core;
  readonly config: Config;
  /** Slot of the command in the current frame; negative if it has none. */
  slotOf(client: Client, entry: CommandEntry): number;
}

/** See the top of the file. */
export class SlotUsage {
  readonly #parts: SlotUsageParts;
  readonly #microseconds = new Float64Array(SLOT_COUNT);
  readonly #bytesIn = new Float64Array(SLOT_COUNT);
  readonly #bytesOut = new Float64Array(SLOT_COUNT);
  /** There are figures. */
  #isUsed = false;

  constructor(parts: SlotUsageParts) {
    this.#parts = parts;
  }

  get isOn(): boolean {
    return (this.#parts.config.values.clusterSlotStatsEnabled & COUNTED) !== 0;
  }

  of(slot: number): SlotFigures {
    return {
      microseconds: Math.floor(this.#microseconds[slot]),
      bytesIn: this.#bytesIn[slot],
      bytesOut: this.#bytesOut[slot],
    };
  }

  /** Counts the command in the current frame, which a client waits for no more. */
  note(
    client: Client,
    entry: CommandEntry,
    microseconds: number,
    replyStart: number,
  ): void {
    const slot = this.#parts.slotOf(client, entry);
    if (slot < 0) return;
    this.#microseconds[slot] += microseconds;
    this.#countBytes(slot, replyStart);
    if (entry.traits.runsQueue) this.#bytesIn[slot] += MULTI_BYTES;
  }

  /** Counts what a command takes to be queued by a transaction. */
  noteQueued(client: Client, entry: CommandEntry, replyStart: number): void {
    const slot = this.#parts.slotOf(client, entry);
    if (slot < 0) return;
    this.#countBytes(slot, replyStart);
  }

  /** Counts the command in the current frame, and its reply. */
  #countBytes(slot: number, replyStart: number): void {
    const { core } = this.#parts;
    this.#isUsed = true;
    this.#bytesIn[slot] += requestBytes(core);
    const end = core.x.outputWritten() >>> 0;
    this.#bytesOut[slot] += Math.max(0, end - replyStart);
  }

  /** Begins anew with slots that are not served, or with all. */
  forget(isServed: (slot: number) => boolean): void {
    if (!this.#isUsed) return;
    for (let slot = 0; slot < SLOT_COUNT; slot++) {
      if (isServed(slot)) continue;
      this.#microseconds[slot] = 0;
      this.#bytesIn[slot] = 0;
      this.#bytesOut[slot] = 0;
    }
  }
}
