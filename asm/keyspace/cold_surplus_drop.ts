/** Sends the keys of cold_surplus.ts back to the LSM store or the second tier. */
import { bufferData, bufferLength } from "../base/buffer";
import { heapBytes } from "../base/memory";
import { demote } from "../tier/demote";
import { packingForget } from "../tier/packing";
import { recordHash } from "../tier/record";
import { conversionDisturb } from "../tier/state";
import { nowMs } from "./clock";
import { coldOn } from "./cold";
import { coldDrop, isFetching, mayLeave } from "./cold_fetch";
import {
  holdsOneKey,
  Surplus,
  surplus,
  SURPLUS_BYTES,
  surplusCheck,
  surplusDropDeleted,
  surplusForget,
} from "./cold_surplus";
import { databaseDict, databasesAll } from "./database";
import { keysLocate } from "./database_keys";
import { undoPlace, undoResume, undoSuspend } from "./undo";

/** Sends a noted entry back to where it came from, if it can leave. */
function sendBack(noted: Surplus): void {
  const entry = noted.entry;
  if (noted.db >= databasesAll() || !keysLocate(databaseDict(noted.db), entry, noted.hash)) return;
  // Another key of the bucket may have got the address.
  if (recordHash(entry) != noted.hash) return;
  if (!coldOn) {
    conversionDisturb(entry);
    demote(noted.db, entry, noted.hash);
  } else if (mayLeave(entry, <f64>nowMs)) coldDrop(noted.db, entry);
}

function dropNoted(): void {
  const wasOpen = undoSuspend();
  const before = heapBytes();
  for (let offset: u32 = 0; offset < bufferLength(surplus); offset += SURPLUS_BYTES) {
    const noted = changetype<Surplus>(bufferData(surplus) + offset);
    // A later record of the undo log may refer to a value that no write has marked.
    if (noted.place == undoPlace()) sendBack(noted);
  }
  if (!coldOn) packingForget();
  else if (wasOpen) surplusDropDeleted();
  undoResume(wasOpen);
  surplusForget(before - heapBytes());
}

/** Takes the noted keys out of the heap, as far as they can leave. The caller must hold no entry. */
// @ts-ignore: decorator
@inline
export function coldDropSurplus(): void {
  if (bufferLength(surplus) != 0) dropNoted();
}

/** Called before a key is sought in a lower tier. It throws if the command holds too much. */
export function surplusBeforeFetch(): void {
  if (isFetching) return;
  if (holdsOneKey) coldDropSurplus();
  surplusCheck();
}
