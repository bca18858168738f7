/**
 * Installs the npm packages that `src/` imports into `node_modules`, in the versions
 * of `deno.lock`. The launcher loads packages from there only, so a built AiKv needs
 * neither a network nor the cache of the user who built it.
 */

/** Tells the launcher where Deno is when it is not on `PATH`. */
const DENO_PATH_FILE = "node_modules/.deno-path";
/** Matches the package name in an import of a bare specifier. */
const BARE_IMPORT = /(?:from|import)\s*\(?"((?:@[\w.-]+\/)?\w[\w.-]*)[/"]/g;

function importedNames(directory: string): string[] {
  return [...Deno.readDirSync(directory)].flatMap(({ name, isDirectory }) => {
    const path = `${directory}/${name}`;
    if (isDirectory) return importedNames(path);
    const matches = Deno.readTextFileSync(path).matchAll(BARE_IMPORT);
    return [...matches].map(([, name]) => name);
  });
}

function readIfPresent(path: string): string | undefined {
  try {
    return Deno.readTextFileSync(path);
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return undefined;
    throw error;
  }
}

/** Whether `npm:NAME@VERSION` is in `node_modules`. */
function isInstalled(specifier: string): boolean {
  const [, name, version] = /^npm:(.+)@(.+)$/.exec(specifier)!;
  const manifest = readIfPresent(`node_modules/${name}/package.json`);
  return manifest !== undefined && JSON.parse(manifest).version === version;
}

const { imports } = JSON.parse(Deno.readTextFileSync("deno.json")) as {
  imports: Record<string, string | undefined>;
};
const specifiers = [...new Set(importedNames("src"))]
  .flatMap((name) => imports[name] ?? imports[`${name}/`] ?? [])
  .map((target) => target.replace(/^npm:\/(.+)\/$/, "npm:$1"));

if (!specifiers.every(isInstalled)) {
  console.error(`Installing ${specifiers.length} packages`);
  const { success } = new Deno.Command(Deno.execPath(), {
    args: [
      ...["install", "--quiet", "--frozen"],
      ...["--node-modules-dir=auto", "--entrypoint", ...specifiers],
    ],
    stdout: "inherit",
    stderr: "inherit",
  }).outputSync();
  if (!success) Deno.exit(1);
}
const line = `${Deno.execPath()}\n`;
if (readIfPresent(DENO_PATH_FILE) !== line) {
  Deno.writeTextFileSync(DENO_PATH_FILE, line);
}
