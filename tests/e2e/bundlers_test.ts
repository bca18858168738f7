/** Which build of the package each tool takes, and that it works there. */

import { strict as assert } from "node:assert";
import { readdir, stat, writeFile } from "node:fs/promises";
import type { Browser } from "playwright-core";
import vite from "../../examples/vite/package.json" with { type: "json" };
import { BROWSER_NAMES, browserTest, newPage } from "../_support/browser.ts";
import { findNode } from "../_support/node.ts";
import { installPackage, outputOf, pinned, VITEST } from "./_installed.ts";
import { servePages } from "./_pages.ts";

const TOOLS = [
  ...[pinned("esbuild"), `vite@${vite.devDependencies.vite}`, VITEST],
  ...["webpack@5.114.6", "happy-dom@21.1.2"],
];
/** It needs the core, a chunk, and the second WASM module. */
const PAGE_PROGRAM = `import { open } from "aikv";
globalThis.outcome = (async () => {
  const db = await open("data", { preload: false });
  await db.ftCreate("i", "SCHEMA", "t", "TEXT");
  await db.hset("h", "t", "dogs");
  return [await db.eval("return 7", 0), await db.ftSearch("i", "dog", "NOCONTENT")];
})();`;
const NODE_PROGRAM = `const db = await open();
const server = await start();
const outcome = await db.ping() + " " + new URL(server.url).protocol;
await server.stop();
await db.close();`;
const WEBPACK = `require("webpack")(
  { mode: "production", entry: "./page.mjs", optimization: { minimize: false }, output: { path: process.cwd() + "/webpack" } },
  (error, stats) => { if (error || stats.hasErrors()) throw error ?? new Error(stats.toString()); },
)`;
/** Room for the program's files once, but not twice. */
const SITE_BYTES_MAX = 6_000_000;

const node = await findNode();
let installed: Promise<string> | undefined;

async function install(): Promise<string> {
  const cwd = await installPackage(...TOOLS);
  await writeFile(`${cwd}/page.mjs`, PAGE_PROGRAM);
  await writeFile(
    `${cwd}/index.html`,
    '<script type="module" src="./page.mjs"></script>',
  );
  return cwd;
}

/** Runs a program in the project, and resolves to the project's folder. */
async function inProject(...words: string[]): Promise<string> {
  const cwd = await (installed ??= install());
  await outputOf(words, { cwd });
  return cwd;
}

/** Resolves to the paths that the page has requested. */
async function checkPage(
  browser: Browser,
  folder: string,
  texts: Readonly<Record<string, string>> = {},
): Promise<string[]> {
  await using site = servePages(folder, texts);
  const { page, problems } = await newPage(browser);
  await page.goto(site.origin);
  assert.deepEqual(await page.evaluate("outcome"), [7, [1, "h"]]);
  await page.context().close();
  assert.deepEqual(problems, []);
  return site.requested.filter((path) => path !== "/favicon.ico");
}

/** The page has loaded the program's files one by one, and no copy of them was built. */
async function checkFollowed(
  folder: string,
  requested: readonly string[],
): Promise<void> {
  assert.equal(requested.filter((path) => path.endsWith(".wasm")).length, 2);
  assert.deepEqual(requested.filter((path) => /inlined/.test(path)), []);
  let bytes = 0;
  for (const path of await readdir(folder, { recursive: true })) {
    bytes += (await stat(`${folder}/${path}`)).size;
  }
  assert(bytes < SITE_BYTES_MAX, `${bytes} bytes`);
}

for (const browserName of BROWSER_NAMES) {
  browserTest(
    `esbuild needs no configuration, in ${browserName}`,
    async (browser) => {
      const forms = [
        ["text/javascript"],
        ["module", "--format=esm", "--minify"],
        ["module", "--format=esm", "--splitting"],
      ].slice(0, browserName === "Chromium" ? undefined : 1);
      for (const [index, [type, ...options]] of forms.entries()) {
        const out = `esbuild${index}`;
        const cwd = await inProject(
          "npx",
          "esbuild",
          "page.mjs",
          "--bundle",
          `--outdir=${out}`,
          ...options,
        );
        const requested = await checkPage(browser, `${cwd}/${out}`, {
          "/index.html":
            `<!doctype html><script type="${type}" src="page.js"></script>`,
          "/worker.js": "// The site's own.",
        });
        assert.deepEqual(
          requested.filter((path) =>
            !/^\/(page|inlin(ed|ing)-|chunk-)/.test(path)
          ),
          ["/index.html"],
        );
      }
    },
    browserName,
  );
}

browserTest(
  "Vite takes the files along, and not their copies",
  async (browser) => {
    const folder = `${await inProject(
      "npx",
      "vite",
      "build",
      "--outDir=vite",
    )}/vite`;
    await checkFollowed(folder, await checkPage(browser, folder));
  },
);

browserTest(
  "webpack takes the files along, and not their copies",
  async (browser) => {
    const folder = `${await inProject("node", "-e", WEBPACK)}/webpack`;
    const texts = { "/index.html": '<script src="main.js"></script>' };
    await checkFollowed(folder, await checkPage(browser, folder, texts));
  },
);

Deno.test({
  name:
    `Node.js gets its own build under the condition "browser"${node.reason}`,
  ignore: node.path === undefined,
  async fn(t) {
    const cwd = await (installed ??= install());
    const head = 'import { open, start } from "aikv";';
    await t.step("node --conditions", async () => {
      await writeFile(
        `${cwd}/node.mjs`,
        `${head}${NODE_PROGRAM}console.log(outcome);`,
      );
      assert.equal(
        await outputOf(["node", "--conditions=browser", "node.mjs"], { cwd }),
        "PONG redis:\n",
      );
    });
    await t.step("Vitest with happy-dom", async () => {
      await writeFile(
        `${cwd}/db.test.mjs`,
        `${head} import { expect, test } from "vitest";
        test("a database", async () => {
          ${NODE_PROGRAM}
          expect(outcome).toBe("PONG redis:");
        }, 60_000);`,
      );
      await writeFile(
        `${cwd}/vitest.config.mjs`,
        'export default { resolve: { conditions: ["browser"] } };',
      );
      await inProject("npx", "vitest", "run", "--environment=happy-dom");
    });
  },
});
