/**
 * Cursors of a SCAN through the slots in order, whichever shards have them:
 *
 *     cursor = place · 2^16 + mark
 *
 * The place is a node's own cursor, which includes the slot. It means something only to the
 * process that made it, and while the slot stays there. The mark stands for those two; where
 * it does not match, the slot is scanned from its beginning. Between two slots the mark is 0.
 *
 * A slot that moves key by key is scanned at its owner, and then with odd marks at its target.
 */

import { SLOT_COUNT } from "../../core/mod.ts";

/** Stands before the cursor in the `CLUSTER SCANSTEP` of a BLESS SCAN. */
export const BLESSED = "blessed";
/** How many marks there are. */
export const MARK_COUNT: number = 2 ** 16;
/** The mark at the beginning of the target's pass. */
export const TARGET_START = 1;
/** Places from here on are in the LSM store, and have the slot above their lowest 32 bits. */
const STORE_PLACE = 2 ** 46;
const SLOT_PLACES = 2 ** 32;
const PLACE_COUNT = 2 ** 47;

/** A position in the scan. */
export interface SlotCursor {
  readonly slot: number;
  readonly place: number;
  readonly mark: number;
}

export function startOf(slot: number, mark = 0): SlotCursor {
  return { slot, place: slot, mark };
}

export function isAtTarget({ mark }: SlotCursor): boolean {
  return mark % 2 === 1;
}

/** Undefined if the text cannot have come from a scan. */
export function readSlotCursor(text: string): SlotCursor | undefined {
  if (!/^\d{1,20}$/.test(text)) return undefined;
  const place = Number(BigInt(text) / BigInt(MARK_COUNT));
  if (place >= PLACE_COUNT) return undefined;
  const slot = place < STORE_PLACE
    ? place % SLOT_COUNT
    : Math.floor((place - STORE_PLACE) / SLOT_PLACES);
  return { slot, place, mark: Number(BigInt(text) % BigInt(MARK_COUNT)) };
}

/** The scan is over when it has passed the last slot. */
export function slotCursorText({ slot, place, mark }: SlotCursor): string {
  if (slot === SLOT_COUNT) return "0";
  // The beginning of the store does not name the slot.
  const whole = place === STORE_PLACE ? place + slot * SLOT_PLACES : place;
  return String(BigInt(whole) * BigInt(MARK_COUNT) + BigInt(mark));
}
