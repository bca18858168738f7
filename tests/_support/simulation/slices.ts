/** Makes work in slices take many of them. */

import type { SimulatedServer } from "./mod.ts";

/** From now on, every step of such work seems to use up its time slice, and the next comes a millisecond later. */
export function shortenSlices({ server }: SimulatedServer): void {
  const { clock } = server!;
  const { monotonicMs } = clock;
  let aheadMs = 0;
  clock.monotonicMs = () => monotonicMs.call(clock) + (aheadMs += 1);
  server.afterWaitingEvents = (callback) => void setTimeout(callback, 1);
}
