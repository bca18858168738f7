/** The files of the library for browsers. */

import { fileURLToPath } from "node:url";
import * as esbuild from "esbuild";
import { compileChunksOf } from "../../bundle/compile.ts";
import { commandNames, commandOptions } from "./command_types.ts";

/** Options or a platform check keep a browser from needing these. */
const LEFT_OUT = ["cluster", "io_threads", "lsm", "telemetry"];
export const WASM: readonly string[] = [
  "wasm/aikv.wasm",
  "wasm/aikv_search.wasm",
];
const OPTIONS = {
  bundle: true,
  write: false,
  platform: "browser",
  target: "es2025",
  legalComments: "none",
  logLevel: "error",
  lineLimit: 200,
} satisfies esbuild.BuildOptions;

/** Gives the modules of Node.js their stand-ins, and finds packages in Deno's cache. */
export const BROWSER_MODULES: esbuild.Plugin = {
  name: "browser modules",
  setup(build): void {
    const pathOf = (specifier: string): { path: string } => ({
      path: fileURLToPath(import.meta.resolve(specifier)),
    });
    build.onResolve(
      { filter: /^node:(buffer|process|util)$/ },
      ({ path }) =>
        pathOf(
          `../browser/builtins/${
            path === "node:buffer" ? "buffer" : "page"
          }.ts`,
        ),
    );
    build.onResolve(
      { filter: /^[@\w][^:]*$/ },
      ({ path, kind }) => kind === "entry-point" ? undefined : pathOf(path),
    );
  },
};

/** The chunks and the worker, by their names. */
export async function workerFiles(): Promise<Map<string, string>> {
  const chunks = await compileChunksOf("npm/browser/own.ts", {
    target: OPTIONS.target,
    lineLimit: OPTIONS.lineLimit,
    minifyIdentifiers: true,
    banner: {
      // The parentheses make V8 compile it at once, instead of parsing it twice.
      js: 'aikvChunk=(function(module,require,bundleUrl){"use strict";',
    },
    footer: { js: "})" },
  });
  const { outputFiles } = await esbuild.build({
    ...OPTIONS,
    entryPoints: ["npm/browser/worker.ts"],
    minify: true,
    plugins: [BROWSER_MODULES],
  });
  return new Map([
    ...[...chunks].filter(([name]) => !LEFT_OUT.includes(name))
      .map(([name, { text }]): [string, string] => [`${name}.js`, text]),
    ["worker.js", outputFiles[0].text],
  ]);
}

function relativeUrls(names: Iterable<string>, wasmFolder: string): string[][] {
  return [
    ...[...names].map((name) => [name, `./${name}`]),
    ...WASM.map((path) => [path, `${wasmFolder}/${path}`]),
  ];
}

/** The modules behind `#inlined-files` (npm/browser/program.ts), by their names. */
export function inliningModules(
  names: Iterable<string>,
  wasmFolder: string,
): Map<string, string> {
  const urls = relativeUrls(names, wasmFolder);
  const imports = urls.map(([, url], index) =>
    `import file${index} from "${url}" with { type: "bytes" };\n`
  );
  const entries = urls.map(([name], index) => `  "${name}": file${index},\n`);
  return new Map([
    [
      "inlined.mjs",
      `${imports.join("")}export default {\n${entries.join("")}};\n`,
    ],
    // Only esbuild follows a computed name. Rollup could not read what that leads to.
    [
      "inlining.mjs",
      "export default (name) => import(/* webpackIgnore: true */ /* @vite-ignore */ `./inlined${name}.mjs`);\n",
    ],
    ["not_inlined.mjs", "export default () => ({});\n"],
  ]);
}

/** A module for pages, beside the files of {@linkcode workerFiles}. The WASM is in `wasmFolder`. */
export async function pageModule(
  entry: string,
  names: Iterable<string>,
  wasmFolder: string,
  options: esbuild.BuildOptions = {},
): Promise<string> {
  const urls = relativeUrls(names, wasmFolder).map(([name, url]) =>
    `  "${name}": new URL("${url}", import.meta.url),\n`
  );
  const { outputFiles } = await esbuild.build({
    ...OPTIONS,
    ...options,
    write: false,
    entryPoints: [entry],
    format: "esm",
    define: {
      COMMAND_NAMES: JSON.stringify(commandNames()),
      COMMAND_OPTIONS: JSON.stringify(commandOptions()),
    },
    banner: {
      js: `const listFiles = () => ({\n${urls.join("")}});
const importInlined = () => import("#inlined-files").then((one) => one.default(""));
const setImmediate = (callback) => setTimeout(callback);`,
    },
    plugins: [BROWSER_MODULES],
  });
  return outputFiles![0].text;
}
