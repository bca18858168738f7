/** Replies of BLESS SCAN. */
import { keySlot } from "../base/crc16";
import { emittedAt, emittedCount } from "../structures/dict/dict_scan";
import { memberKey, memberKeyLength } from "../structures/dict/element";
import { hiddenOn, SLOT_HIDDEN, slotState } from "../keyspace/slot_states";
import { replyBulk } from "../resp/reply";

/** Writes the names that `blessedScan` has emitted in a range of slots, except hidden ones; how many. */
export function blessedReply(firstSlot: u32, lastSlot: u32): u32 {
  let count: u32 = 0;
  for (let i: u32 = 0; i < emittedCount; i++) {
    const key = memberKey(emittedAt(i));
    const length = memberKeyLength(emittedAt(i));
    const slot = keySlot(key, length);
    if (slot < firstSlot || slot > lastSlot) continue;
    if (hiddenOn && slotState(slot) == SLOT_HIDDEN) continue;
    replyBulk(key, length);
    count++;
  }
  return count;
}
