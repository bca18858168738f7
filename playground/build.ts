/** Builds `dist/playground`, a folder that any web server can serve. */

import * as esbuild from "esbuild";
import { pageModule, WASM, workerFiles } from "../npm/build/browser.ts";
import { OPTION_TABLE } from "../src/composition/mod.ts";
import { describeOptions } from "../src/config/mod.ts";

const OUT = "dist/playground";

Deno.mkdirSync(`${OUT}/wasm`, { recursive: true });
const files = await workerFiles();
const page = await pageModule("playground/main.ts", files.keys(), ".", {
  jsx: "automatic",
  jsxImportSource: "preact",
  minify: true,
});
await esbuild.stop();
files.set("main.js", page);
files.set(
  "style.css",
  ["console/dist/style.css", "playground/guide.css"]
    .map((path) => Deno.readTextFileSync(path)).join(""),
);
files.set("options.json", JSON.stringify(describeOptions(OPTION_TABLE)));
for (const [name, text] of files) {
  Deno.writeTextFileSync(`${OUT}/${name}`, text);
}
for (const name of ["index.html", "icon.svg"]) {
  Deno.copyFileSync(`console/dist/${name}`, `${OUT}/${name}`);
}
for (const path of WASM) Deno.copyFileSync(path, `${OUT}/${path}`);
console.log(`Built ${OUT}. Serve that folder, and open its index.html.`);
