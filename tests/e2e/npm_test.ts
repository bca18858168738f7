/** The npm package as whoever installs it gets it: packed, in an empty folder. */

import { strict as assert } from "node:assert";
import { copyFile, mkdir, readdir } from "node:fs/promises";
import { repositoryRoot, startServer } from "../_support/mod.ts";
import { findNode } from "../_support/node.ts";
import { checkBusyShard } from "./_busy_shard.ts";
import { checkPrograms } from "./_installed.ts";

/** The S3 client of aikv-backup takes about a tenth of this, and so does search. */
const INSTALLED_BYTES_MAX = 6_500_000;
/** Clients of the examples, with the versions of deno.json, and their test runner. */
const CLIENTS = ["ioredis", "redis", "bullmq"];
const VITEST = "vitest@5.1.2";
const TYPESCRIPT = "typescript@7.1.2";
const EXAMPLES = `${repositoryRoot}/npm/examples`;

const node = await findNode();

interface Result {
  readonly success: boolean;
  readonly text: string;
}

async function run(
  directory: string,
  program: string,
  ...args: readonly string[]
): Promise<Result> {
  const { success, stdout, stderr } = await new Deno.Command(program, {
    args: [...args],
    cwd: directory,
    env: { npm_config_update_notifier: "false", CI: "true", NO_COLOR: "1" },
    stdin: "null",
  }).output();
  const decoder = new TextDecoder();
  return { success, text: decoder.decode(stdout) + decoder.decode(stderr) };
}

async function mustRun(
  directory: string,
  program: string,
  ...args: readonly string[]
): Promise<string> {
  const { success, text } = await run(directory, program, ...args);
  assert.ok(success, `${program} ${args.join(" ")}\n${text}`);
  return text;
}

async function sizeOf(directory: string): Promise<number> {
  let bytes = 0;
  for await (const { name, isDirectory } of Deno.readDir(directory)) {
    const path = `${directory}/${name}`;
    bytes += isDirectory ? await sizeOf(path) : (await Deno.stat(path)).size;
  }
  return bytes;
}

/** Specifiers such as `redis@6.3.1`, from the import map. */
async function clients(): Promise<string[]> {
  const { imports } = JSON.parse(
    await Deno.readTextFile(`${repositoryRoot}/deno.json`),
  );
  return CLIENTS.map((name) => imports[name].replace("npm:", ""));
}

/** Packs the package and installs the tarball in a folder of its own. */
async function install(directory: string): Promise<void> {
  await mustRun(repositoryRoot, Deno.execPath(), "task", "build-npm");
  const packed = await mustRun(
    directory,
    "npm",
    ...["pack", "--silent", `${repositoryRoot}/dist/npm`],
  );
  await Deno.writeTextFile(`${directory}/package.json`, "{}");
  const quiet = ["--no-audit", "--no-fund", "--silent"];
  await mustRun(directory, "npm", "install", ...quiet, `./${packed.trim()}`);
}

/** Types as somebody sees them whose project has none of Node.js, and no newer library. */
async function asTypes(directory: string): Promise<void> {
  const quiet = ["--no-audit", "--no-fund", "--silent"];
  await mustRun(directory, "npm", "install", ...quiet, TYPESCRIPT);
  await Deno.writeTextFile(
    `${directory}/types.mts`,
    `import { type AiKv, start } from "aikv";
const redis: AiKv = await start({ config: { save: ["3600 1"], databases: 4 } });
await redis.stop();
`,
  );
  const options = ["--strict", "--noEmit", "--target", "es2022", "--types", ""];
  for (const module of ["nodenext", "preserve"]) {
    await mustRun(
      directory,
      ...["npx", "tsc", ...options, "--module", module, "types.mts"] as const,
    );
  }
}

/** `npx aikv` with arguments, and data that stay. */
async function asCommand(directory: string): Promise<void> {
  const binary = `${directory}/node_modules/.bin/aikv`;
  const server = await startServer({
    binary,
    options: ["--appendonly", "yes"],
  });
  const client = await server.connect();
  await client.call("SET", "key", "value");
  await client.call("DEBUG", "LOADAOF");
  assert.equal(String(await client.call("GET", "key")), "value");
  client.close();
  await server.stop();
  const { text } = await run(directory, binary, "--version");
  assert.match(text, /v=\d/);
}

async function asLibrary(directory: string): Promise<void> {
  const name = "library.test.mjs";
  await copyFile(`${repositoryRoot}/npm/tests/${name}`, `${directory}/${name}`);
  await mustRun(directory, "node", "--test", name);
  const isInstalled = ["--no-check", "--node-modules-dir=manual"];
  await mustRun(
    directory,
    Deno.execPath(),
    ...["test", "--allow-all", ...isInstalled, name],
  );
}

Deno.test({
  name: `the npm package, installed from its tarball${node.reason}`,
  ignore: node.path === undefined,
  fn: async (t) => {
    const directory = await Deno.makeTempDir({ prefix: "aikv-npm-" });
    try {
      await install(directory);
      await t.step("is small, and needs no other package", async () => {
        assert.deepEqual(
          (await readdir(`${directory}/node_modules`)).filter((name) =>
            !name.startsWith(".")
          ),
          ["aikv"],
        );
        assert.ok(
          await sizeOf(`${directory}/node_modules`) < INSTALLED_BYTES_MAX,
        );
      });
      await t.step("has types for strict TypeScript", () => asTypes(directory));
      await t.step("is a server as a command", () => asCommand(directory));
      await t.step(
        "has every program",
        () => checkPrograms(`${directory}/node_modules/.bin`),
      );
      await t.step(
        "has a heartbeat thread as a node of a cluster",
        () => checkBusyShard(`${directory}/node_modules/.bin/aikv`),
      );
      await t.step(
        "starts, stops and fails as it says",
        () => asLibrary(directory),
      );
      await t.step(
        "serves clients in tests of node:test and Vitest",
        async () => {
          const quiet = ["--no-audit", "--no-fund", "--silent"];
          const packages = [...await clients(), VITEST];
          await mustRun(directory, "npm", "install", ...quiet, ...packages);
          await mkdir(`${directory}/tests`);
          for (const name of await readdir(EXAMPLES)) {
            await copyFile(`${EXAMPLES}/${name}`, `${directory}/tests/${name}`);
          }
          await mustRun(directory, "node", "--test", "tests/node.test.mjs");
          const text = await mustRun(
            directory,
            "npx",
            ...["vitest", "run", "tests/vitest.test.mjs"],
          );
          assert.match(text, /Tests {2}3 passed/);
        },
      );
    } finally {
      await Deno.remove(directory, { recursive: true });
    }
  },
});
