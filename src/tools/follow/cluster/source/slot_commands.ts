/**
 * Commands about whole slots in a master's stream: those of an atomic slot migration of
 * Redis 8 or Valkey 9, and Valkey's CLUSTER FLUSHSLOT.
 */

import { SLOTS } from "../../../../base/key_slot.ts";
import type { StreamCommand } from "./stream_command.ts";

/** `CLUSTER SYNCSLOTS CONF ASM-TASK id:source:target:operation:state:ranges` */
const TASK_ARGUMENT = 4;
const IMPORT_TASK = /:import:[^:]*:([\d -]+)$/;

/** First and last slot of a range. */
export type SlotRange = readonly [first: number, last: number];

/**
 * Slots whose keys the stream alone does not account for after this command. Redis hides
 * the keys of a slot while it imports it, so a list of them made meanwhile is incomplete.
 */
export function slotsInDoubt(command: StreamCommand): readonly SlotRange[] {
  if (command.equals(0, "trimslots")) {
    const ranges: SlotRange[] = [];
    for (let index = 3; index + 1 < command.length; index += 2) {
      ranges.push(rangeOf(command.integer(index), command.integer(index + 1)));
    }
    return ranges;
  }
  if (command.length < 3) return [];
  if (command.equals(1, "flushslot")) {
    return [rangeOf(command.integer(2), command.integer(2))];
  }
  if (command.length <= TASK_ARGUMENT || !command.equals(3, "asm-task")) {
    return [];
  }
  const ranges = IMPORT_TASK.exec(command.text(TASK_ARGUMENT))?.[1] ?? "";
  return [...ranges.matchAll(/(\d+)-(\d+)/g)]
    .map(([, first, last]) => rangeOf(Number(first), Number(last)));
}

/** A bound that cannot be read may be any slot. */
function rangeOf(first = 0, last = SLOTS - 1): SlotRange {
  return [Math.max(0, first), Math.min(SLOTS - 1, last)];
}
