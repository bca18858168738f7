/**
 * Type-checks what the npm package runs against the JavaScript of the oldest Node.js in
 * `engines`, plus what _node_20.d.ts declares. deno.json cannot have this setting,
 * because Deno's own libraries include all of `esnext`.
 */

import config from "../../deno.json" with { type: "json" };

/** `dom` declares the web APIs, such as `URL` and `fetch`. */
const LIBRARIES = ["es2023", "dom"];
const ENTRY_POINTS = [
  ...["npm/server.ts", "npm/mod.ts"],
  "src/tools/backup/storage/s3.ts",
  "tests/lint/_too_new.ts",
];

const directory = await Deno.makeTempDir({ prefix: "aikv-types-" });
try {
  const path = `${directory}/deno.json`;
  const compilerOptions = { ...config.compilerOptions, lib: LIBRARIES };
  await Deno.writeTextFile(
    path,
    JSON.stringify({ ...config, compilerOptions }),
  );
  await Deno.copyFile("deno.lock", `${directory}/deno.lock`);
  const { code } = await new Deno.Command(Deno.execPath(), {
    args: ["check", "--config", path, ...ENTRY_POINTS],
  }).spawn().status;
  Deno.exitCode = code;
} finally {
  await Deno.remove(directory, { recursive: true });
}
