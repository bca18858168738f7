/** The server on Deno, for src/main.ts and for the bundle. */

// The first imports, so that no other module runs with the FFI permission.
import { earlyThreads } from "../platform/deno/early_threads.ts";
import {
  deviceCalls,
  directWrite,
  monotonicMs,
  releasePages,
  socketCalls,
  threadCpuSeconds,
  trimMalloc,
  unixMs,
} from "../platform/deno/libc.ts";
import { SystemClock } from "../platform/clock.ts";
import { DenoFiles } from "../platform/deno/files.ts";
import { denoPlatform } from "../platform/deno/mod.ts";
import { DenoProcess } from "../platform/deno/process.ts";
import { openReactor, reactorNeeds } from "../platform/deno/sockets.ts";
import { lineTo } from "../platform/deno/worker_line.ts";
import { serve } from "./serve.ts";

/** Starts a server with the arguments of this process; resolves when it is ready. */
export async function main(): Promise<void> {
  await serve({
    ...denoPlatform,
    clock: new SystemClock(monotonicMs, unixMs),
    process: new DenoProcess(
      threadCpuSeconds,
      trimMalloc,
      () => socketCalls?.callCount ?? 0,
    ),
    files: new DenoFiles(deviceCalls, directWrite),
    releasePages,
    openReactor: (hasBell) =>
      openReactor(socketCalls, hasBell, deviceCalls?.directReads),
    reactorNeeds,
    reactorThreads: earlyThreads.length,
    startIoThread: denoPlatform.startIoThread && ((beginning) => {
      const early = earlyThreads.pop();
      return early
        ? lineTo(early, beginning)
        : denoPlatform.startIoThread!(beginning);
    }),
  }, Deno.args);
}
