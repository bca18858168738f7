/**
 * MAXCOUNT and MAXSIZE: what one XREAD or XREADGROUP may still reply, over all its streams.
 * Only entries count, as the bytes of their RESP. Both commands begin a budget each time.
 */
import { outputWritten } from "../../../resp/output";

let entriesLeft: f64 = 0;
/** Negative once an entry has crossed the limit. */
let bytesLeft: f64 = 0;

/** Begins a budget; both limits are positive, and may be infinite. */
export function streamBudgetBegin(entries: f64, bytes: f64): void {
  entriesLeft = entries;
  bytesLeft = bytes;
}

/** Whether another entry may be replied. */
export function streamBudgetHasRoom(): bool {
  return entriesLeft > 0 && bytesLeft > 0;
}

/** Counts the entry that has been replied since `outputWritten` gave `start`. */
export function budgetSpend(start: u32): void {
  entriesLeft -= 1;
  bytesLeft -= <f64>(outputWritten() - start);
}
