/** The bound on a client's wait for a change of the cluster. */

import { within } from "../../base/sleep.ts";

/** The error for a change whose outcome is unknown. */
export const UNCONFIRMED_CHANGE =
  "ERR The cluster store did not confirm the change; it may have been applied or may still be applied";

const CONFIRM_MS_MAX = 30_000;

/** The result of a change, or `late` if it takes too long; the change then continues. */
export function inTime<Result>(
  change: Promise<Result>,
  late: Result,
  limitMs: number = CONFIRM_MS_MAX,
): Promise<Result> {
  return within(change, limitMs, late);
}
