/**
 * The npm package as whoever installs it gets it: packed, in an empty folder.
 * npm_programs_test.ts runs its commands and tools, and library_test.ts its library.
 */

import { strict as assert } from "node:assert";
import { copyFile, mkdir, readdir } from "node:fs/promises";
import { repositoryRoot, startServer } from "../_support/mod.ts";
import { findNode } from "../_support/node.ts";
import { checkBusyShard } from "./_busy_shard.ts";
import {
  checkLinks,
  installPackage,
  npmInstall,
  outputOf,
  pinned,
  runLibraryTests,
  VITEST,
} from "./_installed.ts";

/** The server takes a little over half of this. The rest are its copies for bundlers and for browsers. */
const INSTALLED_BYTES_MAX = 12_000_000;
/** Clients of the examples, with the versions of deno.json. */
const CLIENTS = ["ioredis", "redis", "bullmq"];
const TYPESCRIPT = "typescript@7.1.2";
const EXAMPLES = `${repositoryRoot}/npm/examples`;

const node = await findNode();

function mustRun(cwd: string, ...words: string[]): Promise<string> {
  return outputOf(words, { cwd, env: { CI: "true", NO_COLOR: "1" } });
}

async function sizeOf(directory: string): Promise<number> {
  let bytes = 0;
  for await (const { name, isDirectory } of Deno.readDir(directory)) {
    const path = `${directory}/${name}`;
    bytes += isDirectory ? await sizeOf(path) : (await Deno.stat(path)).size;
  }
  return bytes;
}

/** Types as somebody sees them whose project has none of Node.js, and no newer library. */
async function asTypes(directory: string): Promise<void> {
  await npmInstall(directory, TYPESCRIPT);
  await Deno.writeTextFile(
    `${directory}/types.mts`,
    `import { type AiKv, open, start } from "aikv";
const db = await open("data", { config: { maxmemory: "64mb" } });
const length: number = await db.call<number>("APPEND", "key", new Uint8Array(1));
await db.subscribe("news", (message) => message.length + length);
const counts: number[] = [await db.incr("n"), await db.zadd("z", 1, "a"), await db.del("a", "b")];
const texts: (string | null)[] = [await db.get("k"), await db.set("k", counts[0], "EX", 9, "NX")];
await db.connect().watch(await db.jsonGet<string>("j", texts[0] ?? "$"));
// @ts-expect-error: it has no key
await db.incr();
// @ts-expect-error: only a connection has it
await db.multi();
const redis: AiKv = await start({ config: { save: ["3600 1"], databases: 4 } });
await redis.stop();
`,
  );
  // It also copies signatures.mts.
  await runLibraryTests(directory, node.path!, "reply_types");
  const options = ["--strict", "--noEmit", "--target", "es2022", "--types", ""];
  for (const module of ["nodenext", "preserve"]) {
    await mustRun(
      directory,
      ...["npx", "tsc", ...options, "--module", module],
      ...["types.mts", "signatures.mts"],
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
  const text = await mustRun(directory, binary, "--version");
  assert.match(text, /v=\d/);
}

Deno.test({
  name: `the npm package, installed from its tarball${node.reason}`,
  ignore: node.path === undefined,
  fn: async (t) => {
    const directory = await installPackage();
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
      () => checkLinks(`${directory}/node_modules/.bin`),
    );
    await t.step(
      "has a heartbeat thread as a node of a cluster",
      () => checkBusyShard(`${directory}/node_modules/.bin/aikv`),
    );
    await t.step(
      "serves clients in tests of node:test and Vitest",
      async () => {
        await npmInstall(directory, ...CLIENTS.map(pinned), VITEST);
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
  },
});
