/**
 * The server as a program of Deno's.
 *
 * @module
 */

// The first imports, so that no other module runs with the FFI permission.
import { earlyThreads } from "./platform/deno/early_threads.ts";
import {
  cachedRead,
  monotonicMs,
  releasePages,
  socketCalls,
} from "./platform/deno/libc.ts";
import { SystemClock } from "./platform/clock.ts";
import { DenoFiles } from "./platform/deno/files.ts";
import { denoPlatform } from "./platform/deno/mod.ts";
import { openReactor } from "./platform/deno/sockets.ts";
import { lineTo } from "./platform/deno/worker_line.ts";

/** The server imports a file that the build generates, so a static import would fail without advice. */
function explainMissingBuild(error: Error): never {
  if (!error.message.includes("/wasm/constants.ts")) throw error;
  console.error(
    'AiKv is not built. Run "deno task build" in its directory, or "deno task start" to build and serve.',
  );
  Deno.exit(1);
}

if (import.meta.main) {
  const { serve } = await import("./bin/serve.ts").catch(explainMissingBuild);
  await serve({
    ...denoPlatform,
    clock: new SystemClock(monotonicMs),
    files: new DenoFiles(cachedRead),
    releasePages,
    openReactor: () => openReactor(socketCalls),
    reactorThreads: earlyThreads.length,
    startIoThread: (beginning) => {
      const early = earlyThreads.pop();
      return early
        ? lineTo(early, beginning)
        : denoPlatform.startIoThread!(beginning);
    },
  }, Deno.args);
}
