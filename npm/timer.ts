/** Timers that do not keep the process alive. */

import type { SetTimer } from "../src/base/platform.ts";

export const setQuietTimer: SetTimer = (callback, delayMs) => {
  const timer = setTimeout(callback, delayMs);
  // In a browser it is a number.
  (timer as unknown as { unref?(): void }).unref?.();
  return () => clearTimeout(timer);
};
