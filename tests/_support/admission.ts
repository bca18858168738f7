/** Detects a missing `updateAdmission` in the servers that tests run in their own process. */

import type { Server } from "../../src/server/server.ts";

/** It depends on the time since each replica was heard, which the cron samples, as in Redis. */
const SAMPLED_RULE = "too few replicas";

function staleRules({ admission, clock }: Server): string[] {
  // Reading a test's clock may advance it, and the check must not change what a seed does.
  const { nowMs, monotonicMs } = clock;
  clock.nowMs = clock.monotonicMs = () => 0;
  try {
    return admission.staleRules().filter((name) => name !== SAMPLED_RULE);
  } finally {
    Object.assign(clock, { nowMs, monotonicMs });
  }
}

function fail(rule: string): void {
  throw new Error(`updateAdmission has not followed a change of "${rule}"`);
}

/** Checks the cache of rules at the start of each turn, which covers the fast lane too. */
export function watchAdmission(server: Server, onStale = fail): void {
  const { turns } = server;
  const begin = turns.begin.bind(turns);
  turns.begin = (client, bytes) => {
    begin(client, bytes);
    if (staleRules(server).length === 0) return;
    // The turn may be nested in a change that ends with the update.
    queueMicrotask(() => staleRules(server).forEach((rule) => onStale(rule)));
  };
}
