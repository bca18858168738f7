/**
 * The server as a program of Deno's.
 *
 * @module
 */

// The first import, so that no other module runs with the FFI permission.
import { cachedRead, releasePages, socketCalls } from "./platform/deno/libc.ts";
import { DenoFiles } from "./platform/deno/files.ts";
import { denoPlatform } from "./platform/deno/mod.ts";
import { openReactor } from "./platform/deno/sockets.ts";
import { serve } from "./bin/serve.ts";

if (import.meta.main) {
  const files = new DenoFiles(cachedRead);
  await serve({
    ...denoPlatform,
    files,
    releasePages,
    openReactor: () => openReactor(socketCalls),
  }, Deno.args);
}
