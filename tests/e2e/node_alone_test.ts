/** A newcomer's first commands, on a machine with Node.js and no Deno. */

import { strict as assert } from "node:assert";
import { existsSync, readdirSync } from "node:fs";
import { AIKV_VERSION } from "../../src/base/version.ts";
import { findFreePort, repositoryRoot } from "../_support/mod.ts";
import { findNode } from "../_support/node.ts";
import { temporaryDirectory } from "../_support/temporary.ts";
import {
  buildPackage,
  checkLibrary,
  checkLinks,
  denoCache,
  outputOf,
} from "./_installed.ts";

const SOURCES = [
  ...["asm", "bin", "bundle", "console", "npm", "src", ".gitignore", "LICENSE"],
  ...[".dvmrc", "README.md", "deno.json", "deno.lock", "package.json"],
];
const TEST_PACKAGES = ["bullmq", "playwright-core", "fast-check", "redis"];
const node = await findNode();

/** Copies the downloads in Deno's cache, except some that only tests need. */
async function copyCache(to: string): Promise<void> {
  const excluded = [...TEST_PACKAGES, "echarts"].map((name) =>
    `--exclude='npm/*/${name}'`
  );
  await Deno.mkdir(to);
  await outputOf(
    ["sh", "-c", `tar -c ${excluded.join(" ")} dl npm | tar -xC '${to}'`],
    { cwd: await denoCache() },
  );
}

/** The environment of this process with a copy of Deno's cache, and without Deno on `PATH`. */
async function nodeAlone(directory: string): Promise<Record<string, string>> {
  const folders = Deno.env.get("PATH")!.split(":");
  await Deno.mkdir(`${directory}/path`);
  for (const name of ["node", "npm", "npx", "git"]) {
    const path = folders.map((folder) => `${folder}/${name}`).find(existsSync);
    await Deno.symlink(path!, `${directory}/path/${name}`);
  }
  await copyCache(`${directory}/deno-cache`);
  const withoutDeno = folders.filter((one) => !existsSync(`${one}/deno`));
  // npm and npx describe the run that started the tests in these.
  const inherited = Object.entries(Deno.env.toObject()).filter(([name]) =>
    name === "npm_config_registry" || !name.startsWith("npm_")
  );
  return {
    ...Object.fromEntries(inherited),
    PATH: [`${directory}/path`, ...withoutDeno].join(":"),
    npm_config_prefer_offline: "true",
    DENO_DIR: `${directory}/deno-cache`,
    AIKV_DENO: "",
    NO_COLOR: "1",
  };
}

/**
 * Commits the working tree to a new repository. It includes the WASM, which takes
 * long to compile; Git writes it after `asm/`, so it counts as up to date.
 */
async function makeRepository(path: string): Promise<void> {
  await Deno.mkdir(path);
  await outputOf(["cp", "-RP", ...SOURCES, path], { cwd: repositoryRoot });
  await outputOf(["cp", "-R", "wasm", path], { cwd: repositoryRoot });
  await Deno.remove(`${path}/console/dist`, { recursive: true });
  const git = (...args: string[]) => outputOf(["git", ...args], { cwd: path });
  await git("init");
  await git("-c", "core.compression=0", "add", "--force", ".");
  await git(
    ...["-c", "user.name=test", "-c", "user.email=test@example.com"],
    ...["-c", "commit.gpgsign=false", "commit", "--message", "test"],
  );
}

/** Runs `npm start` until the server is ready, presses Ctrl-C, and returns the output. */
async function startAndInterrupt(
  options: Deno.CommandOptions,
  port: number,
): Promise<string> {
  const child = new Deno.Command("sh", {
    ...options,
    args: [
      "-c",
      `exec npm start -- --bind 127.0.0.1 --port ${port} --console-port 0 2>&1`,
    ],
    detached: true,
    stdin: "null",
    stdout: "piped",
  }).spawn();
  let text = "";
  let isInterrupted = false;
  for await (const piece of child.stdout.pipeThrough(new TextDecoderStream())) {
    text += piece;
    if (isInterrupted || !text.includes("Ready to accept")) continue;
    isInterrupted = true;
    Deno.kill(-child.pid, "SIGINT");
  }
  await child.status;
  return text;
}

Deno.test({
  name: `with Node.js alone${node.reason}`,
  ignore: node.path === undefined,
  fn: async (t) => {
    const directory = await temporaryDirectory();
    await buildPackage();
    const env = await nodeAlone(directory);
    const checkout = `${directory}/aikv`;
    const inside = (cwd: string) => ({ cwd, env, clearEnv: true });
    await makeRepository(checkout);
    const registries = readdirSync(`${env.DENO_DIR}/npm`).map((name) =>
      `${env.DENO_DIR}/npm/${name}`
    );

    await t.step("npm start builds quietly, serves, and saves", async () => {
      const port = findFreePort();
      const text = await startAndInterrupt(inside(checkout), port);
      assert.match(text, /Installing \d+ packages/);
      assert.match(text, /Bundling the console/);
      assert.match(text, /Bundling the server/);
      assert.doesNotMatch(text, /Download|╭|Compiling/);
      assert(text.includes(`connections tcp on 127.0.0.1:${port}\n`), text);
      assert(existsSync(`${checkout}/dump.rdb`), text);
      assert.equal(
        await outputOf(
          ["git", "status", "--porcelain", ":!wasm"],
          inside(checkout),
        ),
        "",
      );
    });

    await t.step("no package of the tests has been fetched", () => {
      const fetched = registries.flatMap((path) => readdirSync(path));
      assert(fetched.includes("fengari"));
      for (const name of TEST_PACKAGES) assert(!fetched.includes(name), name);
    });

    await t.step("npm start then works without a registry", async () => {
      // Deno's cache has nothing of this registry either.
      const registry = `http://127.0.0.1:${findFreePort()}/`;
      const text = await outputOf(["npm", "start", "--", "--version"], {
        ...inside(checkout),
        env: {
          ...env,
          npm_config_registry: registry,
          NPM_CONFIG_REGISTRY: registry,
        },
      });
      assert.match(text, /AiKv server v=/);
    });

    await t.step("the programs in bin/ work through links", async () => {
      const links = await temporaryDirectory();
      for (const name of readdirSync(`${checkout}/bin`)) {
        await Deno.symlink(`${checkout}/bin/${name}`, `${links}/${name}`);
      }
      await checkLinks(links, env);
    });

    await t.step(
      "npm pack makes a tarball",
      async () => {
        // The next step bundles the package.
        await outputOf(["cp", "-R", "--parents", "dist/npm", checkout], {
          cwd: repositoryRoot,
        });
        await outputOf(["touch", "dist/npm/LICENSES.txt"], inside(checkout));
        await outputOf(["npm", "pack"], inside(checkout));
        const project = await temporaryDirectory();
        await Deno.writeTextFile(`${project}/package.json`, "{}");
        await outputOf(
          [
            "npm",
            "install",
            "--offline",
            `${checkout}/aikv-${AIKV_VERSION}.tgz`,
          ],
          inside(project),
        );
        await checkLibrary(project, "aikv");
      },
    );

    await t.step("npm installs everything from a Git URL", async () => {
      // The build has to fetch what the cache lacks.
      await outputOf([
        "rm",
        "-rf",
        ...registries.map((path) => `${path}/porter2`),
      ]);
      const project = await temporaryDirectory();
      await Deno.writeTextFile(`${project}/package.json`, "{}");
      await outputOf(
        ["npm", "install", "--no-audit", `git+file://${checkout}`],
        inside(project),
      );
      await checkLinks(`${project}/node_modules/.bin`, env);
      const filesOf = (root: string) =>
        readdirSync(`${root}/dist/npm`, { recursive: true }).sort();
      assert.deepEqual(
        filesOf(`${project}/node_modules/aikv`),
        filesOf(checkout),
      );
      await checkLibrary(project, "aikv");
    });
  },
});
