/** XNACK: pending entries are given back to their group. */
import { dirtyAdd } from "../../../keyspace/touched";
import { argLength, argPtr } from "../../../resp/frame";
import { cursorFind } from "../cursor";
import { deliveriesKeep, GIVEN_BACK_MS } from "../deliveries";
import { consumerFind } from "../groups";
import { PENDING_DELIVERIES } from "../layout";
import { effectClaim, effectsAbout } from "./effects";
import { ID, idParse } from "./ids";
import { pendingDeliver, pendingFind, pendingNew } from "../pending";

/**
 * XNACK of the `count` IDs from argument `first` on: they are pending for no
 * consumer. `deliveries` is how often each counts as delivered from now on, or, if
 * that is negative, what is added: -1 for one less, `i64.MIN_VALUE` for nothing.
 * With `force`, entries become pending that were not. How many there were, -1 when
 * out of memory.
 */
export function streamGiveBack(
  stream: u32,
  group: u32,
  first: u32,
  count: u32,
  deliveries: i64,
  force: bool,
): i32 {
  // Its order is that in which entries are given back.
  if (!deliveriesKeep(group)) return -1;
  let givenBack: i32 = 0;
  for (let i = first; i < first + count; i++) {
    idParse(ID, argPtr(i), argLength(i));
    const ms = load<u64>(ID);
    const seq = load<u64>(ID, 8);
    const pending = pendingFind(group, ms, seq);
    if (pending != 0) {
      const before = load<i64>(pending, PENDING_DELIVERIES);
      const after = deliveries >= 0
        ? deliveries
        : deliveries == -1 && before > 0
        ? before - 1
        : before;
      if (!pendingDeliver(group, pending, 0, GIVEN_BACK_MS, after)) return -1;
    } else {
      if (!force || !cursorFind(stream, ms, seq)) continue;
      const after = <u64>max<i64>(deliveries, 0);
      if (pendingNew(group, 0, ms, seq, GIVEN_BACK_MS, after) == 0) return -1;
    }
    givenBack++;
    dirtyAdd(1);
  }
  return givenBack;
}

/**
 * Effects of `streamGiveBack` for readers that do not know it: a consumer without a name
 * has the entries. The group is at argument 2.
 */
export function effectsGiveBack(
  db: u32,
  group: u32,
  first: u32,
  count: u32,
): void {
  effectsAbout(db, 1, 2);
  for (let i = first; i < first + count; i++) {
    idParse(ID, argPtr(i), argLength(i));
    const pending = pendingFind(group, load<u64>(ID), load<u64>(ID, 8));
    if (pending != 0) effectClaim(group, pending, i);
  }
}

/** Whether a client has made a consumer of the group whose name is empty. */
export function streamHasNamelessConsumer(group: u32): bool {
  return consumerFind(group, 0, 0) != 0;
}
