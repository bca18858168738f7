/**
 * Pending entries of a group by their last delivery, the longest ago first, for
 * those who claim what has been idle. The tree is made when somebody asks for it,
 * and kept from then on: other groups pay nothing for it.
 *
 * Its things are not pending entries but what these hold from PENDING_TIME on,
 * which is in order like an ID: the time, then the turn. So an entry has to leave
 * the tree before its time or consumer change.
 *
 * In pages the order is always kept. Until somebody asks for it, all turns are 0, and the
 * IDs decide, as they do when the tree is made.
 */
import { put32, undoOpen, undoReserve } from "../../keyspace/undo";
import { idAdd, idClear, idFirst, idNext, idRemove, thingMs, thingSeq } from "../../structures/id_tree";
import { GROUP_DELIVERIES, GROUP_TURN, OWNER_PENDING, PENDING_TIME, PENDING_TURN } from "./layout";
import { deliveriesNumber, isInPages, pagesAt, pagesDeliveredAfter, pagesNext } from "./pending_pages";

const RECORDS: u32 = 8;
/** An entry of nobody's is the first to be claimed, whatever time it was idle. */
export const GIVEN_BACK_MS: i64 = 0;

/** The turn that the next delivery gets; 0 while there is no tree. */
// @ts-ignore: decorator
@inline
export function nextTurn(group: u32): u32 {
  return load<u32>(group, GROUP_TURN);
}

/** The turn of a delivery in pages. It takes an undo record. */
export function takeTurn(group: u32): u32 {
  const turn = nextTurn(group);
  if (turn != 0) put32(group + GROUP_TURN, max<u32>(turn + 1, 1));
  return turn;
}

/** An entry has been delivered; false when out of memory, with an undo log open. */
export function deliveryAdd(group: u32, pending: u32): bool {
  const turn = nextTurn(group);
  if (turn == 0) return true;
  if (!undoReserve(RECORDS)) return false;
  if (turn != u32.MAX_VALUE) {
    put32(pending + PENDING_TURN, turn);
    put32(group + GROUP_TURN, turn + 1);
    if (idAdd(group + GROUP_DELIVERIES, pending + PENDING_TIME)) return true;
    if (undoOpen) return false;
  }
  // Without memory, or turns, for it the tree goes, to be made anew.
  return deliveriesForget(group);
}

/** An entry is about to be delivered again, or not to be pending any more. */
export function deliveryRemove(group: u32, pending: u32): bool {
  if (nextTurn(group) == 0) return true;
  const thing = pending + PENDING_TIME;
  return idRemove(group + GROUP_DELIVERIES, thingMs(thing), thingSeq(thing));
}

/** There is no tree any more; false when out of memory, with an undo log open. */
export function deliveriesForget(group: u32): bool {
  if (!idClear(group + GROUP_DELIVERIES, false)) return false;
  if (!undoReserve(RECORDS)) return false;
  put32(group + GROUP_TURN, 0);
  return true;
}

/** Makes the tree unless it is there; false when out of memory. */
export function deliveriesKeep(group: u32): bool {
  if (nextTurn(group) != 0) return true;
  if (!undoReserve(RECORDS)) return false;
  put32(group + GROUP_TURN, 1);
  const tree = group + OWNER_PENDING;
  for (let one = idFirst(tree); one != 0; one = idNext(tree, one)) {
    if (!deliveryAdd(group, one) || nextTurn(group) == 0) return false;
  }
  return true;
}

/** The pending entry delivered longest ago; 0 if nothing is pending. */
export function deliveryFirst(group: u32): u32 {
  if (isInPages(group)) return pagesAt(group, deliveriesNumber(group), 0, true);
  const thing = idFirst(group + GROUP_DELIVERIES);
  return thing == 0 ? 0 : thing - PENDING_TIME;
}

/** The next entry of a walk that changes nothing; 0 if there is none. */
export function deliveryNext(group: u32, pending: u32): u32 {
  return isInPages(group) ? pagesNext(group) : deliveredAfter(group, pending);
}

/** The pending entry delivered after another one, or after a copy of what that was; 0 if there is none. */
export function deliveredAfter(group: u32, pending: u32): u32 {
  if (isInPages(group)) return pagesDeliveredAfter(group, pending);
  const thing = idNext(group + GROUP_DELIVERIES, pending + PENDING_TIME);
  return thing == 0 ? 0 : thing - PENDING_TIME;
}
