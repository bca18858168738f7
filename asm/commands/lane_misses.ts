/**
 * Kernels above a device (docs/internals/decisions/0064-reads-that-do-not-block.md). While misses
 * are common, the lane asks for a command's key and pages first, which spares the exception of a fetch.
 */
import { usesLfu } from "../keyspace/clock";
import { coldOn } from "../keyspace/cold";
import { FETCH_TO_REPLACE } from "../keyspace/cold_fetch";
import { entryIsPaged, valuePtr } from "../keyspace/entry";
import { findUnlessAwaited, KEY_AWAITED } from "../keyspace/keyspace";
import { snapshotSetReading } from "../keyspace/snapshot_reading";
import { undoOpen } from "../keyspace/undo";
import { consolidateReadsOf } from "../paged/chain";
import { pageIsAwaited, pagesAwait } from "../paged/pool";
import { argLength, argPtr, frameArgc } from "../resp/frame";
import { Kernel, Keys } from "./kernels";
import { find, hasFetchedTooMuch, laneDb, laneKeyHash } from "./lane_common";
import { LANE_CLIENT, mode } from "./lane_gate";

/** Whether fetches have lately needed the device. */
export let expectsMisses: bool = false;

export function laneExpectMisses(isOn: bool): void {
  expectsMisses = isOn;
}

/** Whether a client's command has to wait. `missesEnd` must follow, after its kernel or a throw. */
export function awaitsDevice(kernel: Kernel): bool {
  if ((mode & LANE_CLIENT) == 0 || kernel.keys != Keys.First || kernel.isReplacing || frameArgc < 2) return false;
  if (undoOpen || hasFetchedTooMuch()) return false;
  // The kernel's own lookup tells a snapshot of a change.
  snapshotSetReading(true);
  const entry = findUnlessAwaited(laneDb, argPtr(1), argLength(1), laneKeyHash(), 0);
  snapshotSetReading(false);
  if (entry == 0 || entry == KEY_AWAITED || !entryIsPaged(entry)) return entry == KEY_AWAITED;
  if (kernel.isReading) consolidateReadsOf(valuePtr(entry));
  const probe = kernel.probe;
  if (!probe) return false;
  pagesAwait(true);
  probe(entry);
  const isAwaited = pageIsAwaited;
  pagesAwait(false);
  return isAwaited;
}

export function missesEnd(): void {
  pagesAwait(false);
  consolidateReadsOf(0);
}

/** `find(1)` that may also give KEY_PRESENT or KEY_AWAITED. A rollback needs the old value, and LFU its counter. */
// @ts-ignore: decorator
@inline
export function findToReplace(): u32 {
  if (!coldOn || undoOpen) return find(1);
  return findUnlessAwaited(laneDb, argPtr(1), argLength(1), laneKeyHash(), usesLfu() ? 0 : FETCH_TO_REPLACE);
}
