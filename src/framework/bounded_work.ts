/** The bound on what a command builds in the core on its way to a result. */

import { OutOfMemory, WorkTooLarge } from "../keyspace/mod.ts";
import type { Call } from "./call.ts";
import { WORK_TOO_LARGE } from "./errors.ts";

/**
 * Runs work whose memory grows with its operands, which have been looked up. Beyond the bound
 * (asm/base/temporary.ts) its allocations fail, and if it throws for that, `WorkTooLarge` is
 * thrown instead. The work must change no key. A replayed command is never refused.
 */
export function boundedWork<T>({ isReplay, x }: Call, work: () => T): T {
  if (isReplay) return work();
  x.workBegin();
  try {
    return work();
  } catch (error) {
    const isRefused = error instanceof OutOfMemory && x.workEnd() !== 0;
    throw isRefused ? new WorkTooLarge(WORK_TOO_LARGE) : error;
  } finally {
    x.workEnd();
  }
}
