/**
 * Bundles the console's page into `console/dist`, from where the server reads it.
 * Does nothing when no source is newer than the output.
 */

const SOURCE_DIR = "console";
const OUT_DIR = "console/dist";
/** Files that the page needs as they are. */
const COPIED = ["index.html", "icon.svg"];
const OUTPUTS = [...COPIED, "main.js", "style.css"];

function newestSource(dir: string): number {
  let newest = 0;
  for (const entry of Deno.readDirSync(dir)) {
    const path = `${dir}/${entry.name}`;
    if (path === OUT_DIR) continue;
    const time = entry.isDirectory
      ? newestSource(path)
      : Deno.statSync(path).mtime?.getTime() ?? 0;
    newest = Math.max(newest, time);
  }
  return newest;
}

function isFresh(): boolean {
  // The page bundles a few files of the server.
  const source = Math.max(newestSource(SOURCE_DIR), newestSource("src"));
  try {
    return OUTPUTS.every((name) =>
      (Deno.statSync(`${OUT_DIR}/${name}`).mtime?.getTime() ?? 0) >= source
    );
  } catch {
    return false;
  }
}

if (isFresh()) Deno.exit(0);
console.error("Bundling the console");
Deno.mkdirSync(OUT_DIR, { recursive: true });
const bundle = await Deno.bundle({
  entrypoints: [`${SOURCE_DIR}/main.tsx`, `${SOURCE_DIR}/style.css`],
  outputDir: OUT_DIR,
  platform: "browser",
  minify: true,
  write: false,
});
for (const { text, location } of [...bundle.errors, ...bundle.warnings]) {
  console.error(`${location?.file ?? ""}:${location?.line ?? ""}: ${text}`);
}
if (!bundle.success) Deno.exit(1);
for (const file of bundle.outputFiles ?? []) {
  const name = file.path.replace(/.*[/\\]/, "");
  Deno.writeTextFileSync(`${OUT_DIR}/${name}`, file.text());
}
for (const name of COPIED) {
  // Not copyFile, which would keep the time of some file systems.
  Deno.writeFileSync(
    `${OUT_DIR}/${name}`,
    Deno.readFileSync(`${SOURCE_DIR}/${name}`),
  );
}
