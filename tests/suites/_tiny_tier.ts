/** Runs other test files again, with servers that demote and compress all keys before every command. */

import assert from "node:assert/strict";
import { Core } from "../../src/core/mod.ts";
import { chooseTinyTier } from "../_support/mod.ts";

/** Declares the tests of files below `tests/`, and behind those of each file one that keys have crossed. */
export async function runWithTinyTier(paths: readonly string[]): Promise<void> {
  chooseTinyTier();
  const cores: Core[] = [];
  const { start } = Core;
  Core.start = async (...args) => {
    const core = await start.apply(Core, args);
    settle();
    cores.push(core);
    return core;
  };
  let promotions = 0;
  /** Counts the promotions of all but the latest cores, whose memory may then be collected. */
  function settle(kept: number = 4): void {
    while (cores.length > kept) promotions += cores.shift()!.x.tierPromotions();
  }
  for (const path of paths) {
    await import(`../${path}_test.ts`);
    Deno.test(`keys have crossed tiers in ${path}`, () => {
      settle(0);
      assert(promotions > 0);
      promotions = 0;
    });
  }
}
