/** Lists of the differences from a latest server that are intended, each with its reason. */

import assert from "node:assert/strict";
import type { LatestServer } from "../_support/latest.ts";

/** Differences that share a reason. */
export interface KnownDifference {
  /** Matches their descriptions. */
  readonly is: RegExp;
  readonly why: string;
  /** The server from which AiKv differs so; both unless given. */
  readonly from?: LatestServer;
  /** The difference need not show in every run. */
  readonly isOptional?: boolean;
}

/** Fails for a difference without a reason, and for a reason without a difference. */
export function assertOnlyKnown(
  server: LatestServer,
  differences: readonly string[],
  known: readonly KnownDifference[],
): void {
  const reasons = known.filter(({ from = server }) => from === server);
  assert.deepEqual(
    {
      unexplained: differences.filter((one) =>
        !reasons.some(({ is }) => is.test(one))
      ),
      outdated: reasons.filter(({ is, isOptional }) =>
        !isOptional && !differences.some((one) => is.test(one))
      ).map(({ why }) => why),
    },
    { unexplained: [], outdated: [] },
  );
}
