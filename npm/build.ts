/**
 * Puts the npm package together in `dist/npm`: the server and the library as one file
 * of JavaScript, the WASM, the console's page, types, and the licences of whatever has
 * gone into them. An argument names another folder directly below `dist`. Does nothing
 * when no input is newer than the output.
 */

import { strict as assert } from "node:assert";
import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { pathToFileURL } from "node:url";
import * as esbuild from "esbuild";
import { fengariSource } from "../bundle/fengari.ts";
import { changedMs } from "../bundle/file_times.ts";
import { inliningModules, pageModule, workerFiles } from "./build/browser.ts";
import {
  commandNames,
  commandOptions,
  commandTypes,
} from "./build/command_types.ts";
import { packedModule } from "./build/packed.ts";
import manifest from "../package.json" with { type: "json" };

const OUT = Deno.args[0] ?? "dist/npm";
const INPUTS = [
  ...["src", "npm", "bundle", "wasm", "console/dist"],
  ...["LICENSE", "deno.json", "deno.lock", "package.json"],
];
/** Written last, so an interrupted build is stale. */
const LICENCES = `${OUT}/LICENSES.txt`;
const TOOLS = ["aikv-backup", "aikv-check", "aikv-cluster", "aikv-follow"];
/** Files that the bundler reads: fengari's modules as functions, and the server's entry. */
const MODULES = `${OUT}/fengari_modules.js`;
const SERVER = `${OUT}/server_entry.js`;

/** The beginning of both bundles. */
const REAL_TIMERS =
  'const{setTimeout,clearTimeout,setInterval,clearInterval,setImmediate,queueMicrotask,performance,TextDecoder,TextEncoder}=require("./timers.cjs");\n';

/** The priority queue that JSTS depends on, in the version that it chooses. */
function jstsQueue(): string {
  const require = createRequire(import.meta.resolve("jsts/package.json"));
  return pathToFileURL(require.resolve("fastpriorityqueue")).href;
}

/** Packages of which parts are in the bundle, or in the console's. */
const BUNDLED = [
  ...["fengari/src/llimits.js", "re2js", "json-p3"],
  ...["@opentelemetry/api", "preact", "uplot"],
  ...["@aws-sdk/client-s3", "@orama/stemmers/german", "porter2"],
  ...["double-metaphone", "@msgpack/msgpack", jstsQueue()],
  ...["@noble/hashes/hmac.js", "events", "ioredis"],
  ...["@peculiar/asn1-schema", "@peculiar/asn1-x509"],
];
/** JSTS has no file with its licence. Its own bundle begins with a notice instead. */
const JSTS_BUNDLE = "jsts/dist/jsts.min.js";
const COPIED = [
  ["npm/cli.cjs", "cli.cjs"],
  ["npm/timers.cjs", "timers.cjs"],
  ["npm/README.md", "README.md"],
  ["npm/examples/node.test.mjs", "examples/node.test.mjs"],
  ["npm/examples/vitest.test.mjs", "examples/vitest.test.mjs"],
  ["LICENSE", "LICENSE"],
  ["wasm/aikv.wasm", "wasm/aikv.wasm"],
  ["wasm/aikv_lsm.wasm", "wasm/aikv_lsm.wasm"],
  ["wasm/aikv_search.wasm", "wasm/aikv_search.wasm"],
  ...["index.html", "icon.svg", "main.js", "style.css"].map((name) => [
    `console/dist/${name}`,
    `console/dist/${name}`,
  ]),
] as const;

/** Name and licence of a package. */
function licenceOf(specifier: string): string {
  let folder = new URL("./", import.meta.resolve(specifier));
  for (;;) {
    const names = [...Deno.readDirSync(folder)].map(({ name }) => name);
    const file = names.find((name) => /^licen[cs]e(\.|$)/i.test(name));
    if (file !== undefined) {
      const { name, version } = JSON.parse(
        Deno.readTextFileSync(new URL("package.json", folder)),
      );
      const text = Deno.readTextFileSync(new URL(file, folder));
      return `${name} ${version}\n\n${text.trim()}\n`;
    }
    if (names.includes("package.json")) {
      throw new Error(`${specifier} has no file with its licence`);
    }
    folder = new URL("../", folder);
  }
}

/** The comment with which a file begins. */
function noticeOf(specifier: string): string {
  const text = Deno.readTextFileSync(new URL(import.meta.resolve(specifier)));
  const [notice] = /^\/\*[^]*?\*\//.exec(text) ?? [];
  assert(notice?.includes("@license"), `${specifier} has no notice`);
  return `${notice}\n`;
}

/** One file of a module and all that it imports. */
async function bundle(
  entry: string,
  keepsNames = true,
  external: string[] = [],
): Promise<string> {
  const { success, errors, outputFiles } = await Deno.bundle({
    entrypoints: [entry],
    outputDir: OUT,
    platform: "deno",
    format: "cjs",
    external,
    write: false,
  });
  for (const { text, location } of errors) {
    console.error(`${location?.file ?? ""}:${location?.line ?? ""}: ${text}`);
  }
  if (!success) Deno.exit(1);
  return await lower(anonymizeModules(outputFiles![0].text()), keepsNames);
}

/**
 * The bundler wraps each module in a function, which it names after the file's path on the
 * machine that builds. Those names, and the calls of them, are a twentieth of the server.
 */
function anonymizeModules(source: string): string {
  const names = new Map(
    [...source.matchAll(/^var (init_\w+) = __esm\(/gm)]
      .map(([, name], number) => [name, `$m${number.toString(36)}`]),
  );
  assert(
    !/[^\w$"'`]\$m[\da-z]{1,3}\(\)/.test(source),
    "a short name is in use",
  );
  return source
    .replaceAll(/(= __(?:esm|commonJS)\(\{\s+(?:async )?)"[^"]+"/g, "$1_")
    .replaceAll(
      /\binit_\w+(?=\(\)| = __esm\()/g,
      (name) => names.get(name) ?? name,
    );
}

async function bundleServer(): Promise<string> {
  Deno.writeTextFileSync(MODULES, fengariSource("../.."));
  Deno.writeTextFileSync(
    SERVER,
    `import "./fengari_modules.js";
export * from "../../npm/server.ts";
`,
  );
  // Only `aikv-cluster serve` issues certificates, so their encoder is in a file of its own.
  const source = (await bundle(SERVER, true, ["@peculiar/*"]))
    .replaceAll(/require\("@peculiar\/[\w-]+"\)/g, 'require("./asn1.cjs")');
  Deno.removeSync(MODULES);
  Deno.removeSync(SERVER);
  return REAL_TIMERS + source;
}

/**
 * Shortens the names of local variables and private fields, which no stack shows. Without a
 * `format`, esbuild keeps those at the top level. It would shorten private methods, so they
 * pass as public ones meanwhile.
 */
async function shortenLocals(source: string): Promise<string> {
  const mark = "__private__";
  assert(!source.includes(mark), "the mark of private members is in use");
  const methods = new Set(source.match(/#[a-zA-Z]\w*(?=\()/g));
  const { code } = await esbuild.transform(
    source.replaceAll(
      /#\w+/g,
      (name) => methods.has(name) ? mark + name.slice(1) : name,
    ),
    { minifyIdentifiers: true },
  );
  return code.replaceAll(mark, "#");
}

/** Makes JavaScript small, in the syntax of the Node.js that `engines` requires. */
async function lower(source: string, keepsNames: boolean): Promise<string> {
  const { code } = await esbuild.transform(
    keepsNames ? await shortenLocals(source) : source,
    {
      target: "node26",
      format: "cjs",
      // The names of AiKv's functions, classes and methods stay, for whoever reads a stack.
      minifyIdentifiers: !keepsNames,
      minifyWhitespace: true,
      minifySyntax: true,
      // Node.js prints the line of an uncaught error.
      lineLimit: 200,
      legalComments: "none",
    },
  );
  return code;
}

/** The entry point, in a form that any bundler can take along (program.ts). */
async function bundleLibrary(): Promise<string> {
  const source = (await bundle("npm/mod.ts"))
    .replaceAll(/\brequire\(\s*"node:/g, 'process.getBuiltinModule("node:')
    .replace("requirePacked(", 'require("./packed.cjs"');
  const names = commandNames().map((name) => `"${name}",\n`).join("");
  // The last line never runs: Node.js looks for the names of exports that can be imported.
  return `${REAL_TIMERS}const COMMAND_NAMES=[${names}];
const COMMAND_OPTIONS=${JSON.stringify(commandOptions())};
${source}0 && (module.exports = { destroy, open, start });\n`;
}

async function writeBrowserFiles(): Promise<void> {
  const files = await workerFiles();
  const entry = await pageModule("npm/browser/mod.ts", files.keys(), "..");
  const inlining = inliningModules(files.keys(), "..");
  for (const [name, text] of [...files.set("aikv.mjs", entry), ...inlining]) {
    Deno.writeTextFileSync(`${OUT}/browser/${name}`, text);
  }
}

/** The root `package.json`, which builds from source, for the folder that is built. */
function publishedManifest(): string {
  const { private: _private, files: _files, scripts: _scripts, ...rest } =
    manifest;
  const text = JSON.stringify({ ...rest, type: "commonjs" }, null, 2);
  return `${text.replaceAll("dist/npm/", "")}\n`;
}

function isFresh(): boolean {
  return existsSync(LICENCES) &&
    changedMs(LICENCES) > Math.max(...INPUTS.map(changedMs));
}

// A second build waits here, and then finds nothing to do.
Deno.mkdirSync("dist", { recursive: true });
using lock = Deno.createSync("dist/npm.lock");
lock.lockSync(true);
if (isFresh()) Deno.exit(0);

console.error(`Bundling the npm package in ${OUT}`);
for (const folder of ["wasm", "console/dist", "examples", "browser"]) {
  Deno.mkdirSync(`${OUT}/${folder}`, { recursive: true });
}
Deno.writeTextFileSync(`${OUT}/server.cjs`, await bundleServer());
Deno.writeTextFileSync(`${OUT}/aikv.cjs`, await bundleLibrary());
await writeBrowserFiles();
Deno.writeTextFileSync(
  `${OUT}/s3.cjs`,
  await bundle("src/tools/backup/storage/s3.ts", false),
);
Deno.writeTextFileSync(`${OUT}/asn1.cjs`, await bundle("npm/asn1.ts", false));
await esbuild.stop();
for (const [from, to] of COPIED) {
  const mode = to === "cli.cjs" ? 0o755 : 0o644;
  Deno.writeFileSync(`${OUT}/${to}`, Deno.readFileSync(from), { mode });
}
Deno.writeTextFileSync(
  `${OUT}/aikv.d.ts`,
  Deno.readTextFileSync("npm/aikv.d.ts").replace(/^import .*\n/m, "") +
    commandTypes(),
);
const packed = COPIED.map(([, to]) => to)
  .filter((path) => /^(wasm|console|timers)/.test(path));
Deno.writeTextFileSync(
  `${OUT}/packed.cjs`,
  packedModule(OUT, ["server.cjs", ...packed]),
);
for (const name of TOOLS) {
  Deno.writeTextFileSync(
    `${OUT}/${name}.cjs`,
    `#!/usr/bin/env node
require("./server.cjs").runTool("${name}", process.argv.slice(2));
`,
    { mode: 0o755 },
  );
}
Deno.writeTextFileSync(`${OUT}/package.json`, publishedManifest());
Deno.writeTextFileSync(
  LICENCES,
  [...BUNDLED.map(licenceOf), noticeOf(JSTS_BUNDLE)].join(
    `\n${"-".repeat(80)}\n\n`,
  ),
);
