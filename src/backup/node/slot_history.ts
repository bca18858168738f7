/**
 * The slots that this node's shard has owned over time. A restore needs them, because
 * during a slot migration two shards have the same keys.
 */

import { SLOTS } from "../../base/key_slot.ts";
import { rangesText, uncovered } from "../../base/slot_ranges.ts";
import type { ClusterView } from "../../cluster/topology/view.ts";

/** The slots of a shard from a time on, each as ranges such as `0-99,200`. */
export interface SlotChange {
  readonly timeMs: number;
  /** The end of the stream at that time. */
  readonly offset: number;
  readonly owned: string;
  /** Slots that are being migrated here key by key. */
  readonly importing: string;
  /** Slots that no shard owns. */
  readonly unassigned: string;
}

/** The memory of a change besides its texts, roughly. */
const CHANGE_BYTES = 128;

function bytesOf({ owned, importing, unassigned }: SlotChange): number {
  return CHANGE_BYTES + owned.length + importing.length + unassigned.length;
}

/** The ranges of the slots that no shard owns. */
function unassignedOf({ shards }: ClusterView): string {
  if (shards.reduce((sum, shard) => sum + shard.slotCount, 0) === SLOTS) {
    return "";
  }
  return rangesText(uncovered(shards.flatMap(({ slots }) => slots)));
}

/** Changes in the order of their times. */
export class SlotHistory {
  #view: ClusterView | undefined = undefined;
  #changes: SlotChange[] = [];
  #bytes = 0;
  /** Changes before this time have been forgotten. */
  startMs = 0;

  /** Whether {@linkcode observe} has seen this view. */
  knows(view: ClusterView): boolean {
    return view === this.#view;
  }

  /** Records a view if it changes the shard's slots. No write before `offset` has seen it. */
  observe(view: ClusterView, timeMs: number, offset: number): void {
    this.#view = view;
    const { slots, importing } = view.myShard;
    const change: SlotChange = {
      timeMs,
      offset,
      owned: rangesText(slots),
      importing: [...importing.keys()].sort((a, b) => a - b).join(),
      unassigned: unassignedOf(view),
    };
    const last = this.#changes.at(-1);
    if (
      last?.owned === change.owned && last.importing === change.importing &&
      last.unassigned === change.unassigned
    ) return;
    this.#changes.push(change);
    this.#bytes += bytesOf(change);
  }

  /** Keeps the changes in order after the clock has been set back to a time. */
  setBack(nowMs: number): void {
    this.startMs = Math.min(this.startMs, nowMs - 1);
    this.#changes = this.#changes.map((change) => ({
      ...change,
      timeMs: Math.min(change.timeMs, nowMs - 1),
    }));
  }

  /** Forgets the oldest changes beyond a size, but never the last one. */
  trim(bytesMax: number): void {
    let count = 0;
    while (this.#bytes > bytesMax && count < this.#changes.length - 1) {
      this.#bytes -= bytesOf(this.#changes[count++]);
    }
    if (count === 0) return;
    this.#changes = this.#changes.slice(count);
    this.startMs = this.#changes[0].timeMs;
  }

  /** The change in force at `afterMs`, or else the first one, and those up to `untilMs`. */
  between(afterMs: number, untilMs: number): readonly SlotChange[] {
    const changes = this.#changes;
    const indexAt = (limitMs: number): number =>
      Math.max(0, changes.findLastIndex(({ timeMs }) => timeMs <= limitMs));
    const first = indexAt(afterMs);
    return changes.slice(first, Math.max(first, indexAt(untilMs)) + 1);
  }
}
