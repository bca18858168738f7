/**
 * Bundles the server into `dist/server`, with V8's code cache (decision 0045). Does
 * nothing when no input is newer than the output.
 */

import { changedMs } from "./file_times.ts";
import { BUNDLE, FOLDER, INPUTS, NEW_BUNDLE, PROGRAM } from "./output.ts";
import { Archive, writeArchive } from "./runtime/archive.ts";

/** The section with the {@linkcode cacheKey} of the caches. */
const VERSION = "deno.version";
/** Variables that would configure the server of the warm-up. */
const SERVER_VARIABLES = /^(AIKV_(?!V8_FLAGS)|OTEL_|NOTIFY_SOCKET|WATCHDOG_)/;

/** V8 rejects a code cache that another version has made, or one with other flags. */
function cacheKey(): string {
  return Deno.version.deno + (Deno.env.get("AIKV_V8_FLAGS") ?? "");
}

function isFresh(): boolean {
  try {
    using archive = new Archive(BUNDLE);
    return archive.text(VERSION) === cacheKey() &&
      changedMs(BUNDLE) > Math.max(...INPUTS.map(changedMs));
  } catch {
    return false;
  }
}

function freePort(): number {
  using listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  return listener.addr.port;
}

/** Runs bundle/warm_up.ts, whose server reads and writes no data. */
async function warmUp(): Promise<void> {
  const inherited = Object.entries(Deno.env.toObject())
    .filter(([name]) => !SERVER_VARIABLES.test(name));
  const { success, stdout } = await new Deno.Command("sh", {
    args: [
      ...["bin/aikv-server", "--bind", "127.0.0.1", "--port", `${freePort()}`],
      ...["--dir", "dist/server", "--save", ""],
    ],
    clearEnv: true,
    env: {
      ...Object.fromEntries(inherited),
      AIKV_DENO: Deno.execPath(),
      AIKV_MAIN: "bundle/warm_up.ts",
    },
    stderr: "inherit",
  }).output();
  if (success) return;
  console.error(`${new TextDecoder().decode(stdout)}The bundle does not run.`);
  Deno.exit(1);
}

async function build(): Promise<void> {
  console.error("Bundling the server");
  const started = new Date();
  const { compileChunks, compileProgram } = await import("./compile.ts");
  const sections = new Map(await compileChunks());
  writeArchive(NEW_BUNDLE, sections.set(VERSION, cacheKey()));
  await warmUp();
  Deno.writeTextFileSync("dist/server/main.mjs.new", await compileProgram());
  Deno.renameSync("dist/server/main.mjs.new", PROGRAM);
  // A source that has changed during the build is newer than the bundle.
  Deno.utimeSync(NEW_BUNDLE, started, started);
  // Running servers keep the file that they have opened.
  Deno.renameSync(NEW_BUNDLE, BUNDLE);
}

// See bench/micro/_load.ts.
Deno.mkdirSync("dist", { recursive: true });
Deno.writeTextFileSync(
  "dist/benchmarks.ts",
  `export const json = () => import("../bench/micro/json.ts");
export const kernels = () => import("../bench/micro/kernels.ts");
export const scripts = () => import("../bench/micro/scripts.ts");
`,
);

// Only the launcher, which is a shell script, runs the bundle.
if (Deno.build.os !== "windows" && !isFresh()) {
  Deno.mkdirSync(FOLDER, { recursive: true });
  // A second build waits here, and then finds nothing to do.
  using lock = Deno.createSync("dist/server.lock");
  lock.lockSync(true);
  if (!isFresh()) await build();
}
