/**
 * `src/main.ts` with the fast lane switched off, as tests do it. The launcher runs this
 * program when `AIKV_MAIN` names it.
 */

import {
  cachedRead,
  monotonicMs,
  releasePages,
  socketCalls,
} from "../../src/platform/deno/libc.ts";
import { serve } from "../../src/bin/serve.ts";
import { SystemClock } from "../../src/platform/clock.ts";
import { DenoFiles } from "../../src/platform/deno/files.ts";
import { denoPlatform } from "../../src/platform/deno/mod.ts";
import { openReactor } from "../../src/platform/deno/sockets.ts";

const server = await serve({
  ...denoPlatform,
  clock: new SystemClock(monotonicMs),
  files: new DenoFiles(cachedRead),
  releasePages,
  openReactor: () => openReactor(socketCalls),
}, Deno.args);
server.lane.isEnabled = false;
server.updateAdmission();
