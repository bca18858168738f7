/** The engine of a server whose keys are all in memory. */

import { assert } from "../base/assert.ts";
import type { Engine } from "../framework/services.ts";

export const MEMORY_ENGINE: Engine = {
  readsDisk: false,
  evictsToDisk: false,
  memoryMax: undefined,
  indexBytesMax: undefined,
  pageFiles: undefined,
  heap: undefined,
  lookups: 0,
  isThrottling: false,
  isDiskFull: false,
  overdueKeys: 0,
  compactionDebtBytes: 0,
  stored: {
    has: () => false,
    from: () => ({ names: [], next: undefined }),
    visit: () => ({ looked: 0, next: undefined, isPartial: false }),
    eachCold: () => {},
    random: () => undefined,
    averageTtlMs: () => 0,
  },
  uncounted: (read) => read(),
  scanning: (read) => read(),
  afterMiss: () => assert.fail("a key in memory has missed the disk"),
  parksForKernel: () => false,
  parksForStream: () => false,
  add: () => assert.fail("a client waits for a checkpoint without a store"),
  listKeys: (call, replyNow) => replyNow(call),
  evictBetweenCommands: () => {},
  churn: () => {},
  fetchOverdue: () => false,
  cron: () => false,
};
