/**
 * The server as a program of Deno's, from its sources.
 *
 * @module
 */

// The first imports, so that no other module runs with the FFI permission.
import "./platform/deno/early_threads.ts";
import "./platform/deno/libc.ts";

/** The server imports a file that the build generates, so a static import would fail without advice. */
function explainMissingBuild(error: Error): never {
  if (!error.message.includes("/wasm/constants.ts")) throw error;
  console.error(
    'AiKv is not built. Run "deno task build" in its directory, or "deno task start" to build and serve.',
  );
  Deno.exit(1);
}

if (import.meta.main) {
  const { main } = await import("./bin/deno_server.ts").catch(
    explainMissingBuild,
  );
  await main();
}
