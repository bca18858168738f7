/** The garbage collector of this thread. */

import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

let collect: (() => void) | undefined;

/** Collects all garbage, and blocks meanwhile. */
export function collectGarbage(): void {
  (collect ??= findCollector())();
}

/** V8 shows its collector to contexts that are made after it was asked to. */
function findCollector(): () => void {
  const { Bun, gc } = globalThis as {
    Bun?: { gc(isSynchronous: boolean): void };
    gc?(): void;
  };
  if (Bun !== undefined) return () => Bun.gc(true);
  if (gc !== undefined) return gc;
  try {
    setFlagsFromString("--expose-gc");
    const collect = runInNewContext("gc");
    setFlagsFromString("--no-expose-gc");
    return collect;
  } catch {
    return () => {};
  }
}
