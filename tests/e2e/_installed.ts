/** Checks that every installation of AiKv has to pass, whatever put it there. */

import { strict as assert } from "node:assert";
import { cp } from "node:fs/promises";
import config from "../../deno.json" with { type: "json" };
import { MockS3 } from "../_support/mock_s3.ts";
import { repositoryRoot, RespClient, startServer } from "../_support/mod.ts";
import { temporaryDirectory } from "../_support/temporary.ts";
import { findFreePorts } from "../_support/ports.ts";

export type Environment = Record<string, string>;

/** Runs a program to its end; fails unless it succeeds. Returns all that it printed. */
export async function outputOf(
  [program, ...args]: readonly string[],
  options: Deno.CommandOptions = {},
): Promise<string> {
  const { code, stdout, stderr } = await new Deno.Command(program, {
    args,
    stdin: "null",
    ...options,
  }).output();
  const decoder = new TextDecoder();
  const text = decoder.decode(stdout) + decoder.decode(stderr);
  assert.equal(code, 0, `${program} ${args.join(" ")}\n${text}`);
  return text;
}

/** The directory of Deno's cache. */
export async function denoCache(): Promise<string> {
  return JSON.parse(await outputOf([Deno.execPath(), "info", "--json"]))
    .denoDir;
}

/** A specifier such as `redis@6.3.1`, from the import map. */
export function pinned(name: string): string {
  return config.imports[name].replace("npm:", "");
}

/** Builds `dist/npm` if it is stale. Test files can do so at the same time. */
export async function buildPackage(): Promise<void> {
  await outputOf([Deno.execPath(), "task", "build-npm"], {
    cwd: repositoryRoot,
  });
}

/** Installs packages in a project. A folder is packed, and installed as a tarball. */
export async function npmInstall(
  project: string,
  ...packages: string[]
): Promise<void> {
  const options = ["--prefer-offline", "--install-links", "--no-audit"];
  await outputOf(["npm", "install", ...options, ...packages], { cwd: project });
}

/** The built package, or another form of it that `AIKV_TEST_PACKAGE` names, such as a Git URL. */
export async function packageToInstall(): Promise<string> {
  const other = Deno.env.get("AIKV_TEST_PACKAGE");
  if (other === undefined) await buildPackage();
  return other ?? `${repositoryRoot}dist/npm`;
}

/** A new project with the npm package and these others. */
export async function installPackage(...others: string[]): Promise<string> {
  const project = await temporaryDirectory();
  // Without it, npm would install into a project further up.
  await Deno.writeTextFile(`${project}/package.json`, "{}");
  await npmInstall(project, await packageToInstall(), ...others);
  return project;
}

export const VITEST = "vitest@5.1.2";

/** The packages that the tests in npm/tests import. */
export const LIBRARY_CLIENTS = [
  ...["ioredis", "redis", "bullmq", "keyv", "@keyv/redis", "@upstash/redis"],
].map(pinned);

/**
 * Runs a file of npm/tests in a project, on the Node.js, Deno or Bun at `runtime`.
 * @param filter a regular expression for the names of the tests
 * @returns what it printed
 */
export async function runLibraryTests(
  project: string,
  runtime: string,
  name: string,
  env: Environment = {},
  filter = ".",
): Promise<string> {
  await cp(`${repositoryRoot}npm/tests`, project, { recursive: true });
  const words = /deno[^/]*$/.test(runtime)
    ? [
      ...["test", "--allow-all", "--no-check", "--node-modules-dir=manual"],
      `--filter=/${filter}/`,
    ]
    : /bun[^/]*$/.test(runtime)
    ? ["test", "--timeout", "120000", `--test-name-pattern=${filter}`]
    : ["--test", `--test-name-pattern=${filter}`];
  return await outputOf([runtime, ...words, `./${name}.test.mjs`], {
    cwd: project,
    env,
  });
}

/** Starts a cluster and migrates the server at `sourcePort` to it. */
async function checkCluster(
  bin: string,
  env: Environment,
  sourcePort: number,
): Promise<void> {
  const directory = await temporaryDirectory();
  const cluster = (...args: string[]) =>
    outputOf([`${bin}/aikv-cluster`, ...args, "--dir", directory], { env });
  const port = findFreePorts(2);
  try {
    await cluster(
      ...["start", "--nodes", "2", "--port", `${port}`],
      ...["--bind", "127.0.0.1", "--daemonize", "yes"],
    );
    // A migration to a cluster needs the WASM core, which reads the snapshot.
    await outputOf([
      `${bin}/aikv-follow`,
      ...["--from", `redis://127.0.0.1:${sourcePort}`],
      ...["--to", `redis://127.0.0.1:${port}`, "--until-synced"],
    ], { env });
    using client = await RespClient.connect({ port });
    assert.equal(await client.call("STRLEN", "key"), 6);
    // One key for each node.
    for (const key of ["a", "b"]) {
      assert.equal(await client.call("SET", key, "1"), "OK");
    }
    await cluster("status");
  } finally {
    await cluster("stop");
  }
  await assert.rejects(RespClient.connect({ port }));
}

/** Has the S3 client, which is loaded on demand, assume a role and ask a service that has no objects. */
async function checkS3Client(bin: string, env: Environment): Promise<void> {
  await using s3 = await MockS3.start();
  const token = `${await temporaryDirectory()}/token`;
  await Deno.writeTextFile(token, "token");
  const role = {
    AWS_ACCESS_KEY_ID: "",
    AWS_SECRET_ACCESS_KEY: "",
    AWS_CONTAINER_CREDENTIALS_RELATIVE_URI: "",
    AWS_ROLE_ARN: "arn:aws:iam::123456789012:role/backup",
    AWS_WEB_IDENTITY_TOKEN_FILE: token,
  };
  const listing = outputOf(
    [`${bin}/aikv-backup`, "list", "--archive", "s3://bucket"],
    { env: { ...env, ...s3.environment, ...role } },
  );
  // The exit code of "There is no archive".
  await assert.rejects(listing, { actual: 3 });
  assert.deepEqual(s3.tokens, ["token"]);
}

/** Checks that each name in the directory `bin` starts its program. */
export async function checkLinks(
  bin: string,
  env: Environment = {},
): Promise<void> {
  for (const { name } of Deno.readDirSync(`${repositoryRoot}bin`)) {
    const usage = await outputOf([`${bin}/${name}`, "--help"], { env });
    assert(usage.includes(name), usage);
  }
}

/** Has each program in the directory `bin` do its job once. */
export async function checkPrograms(
  bin: string,
  env: Environment = {},
): Promise<void> {
  const run = (name: string, ...args: string[]) =>
    outputOf([`${bin}/${name}`, ...args], { env });
  const start = (name: string) =>
    startServer({
      binary: `${bin}/${name}`,
      options: ["--repl-diskless-sync-delay", "0"],
      environment: env,
    });
  await using source = await start("aikv");
  await using target = await start("aikv-server");
  using writer = await source.connect();
  await writer.call("SET", "key", "value");
  await run(
    "aikv-follow",
    ...["--from", `redis://127.0.0.1:${source.port}`],
    ...["--to", `redis://127.0.0.1:${target.port}`, "--switch"],
  );
  using reader = await target.connect();
  assert.equal(await reader.call("APPEND", "key", "!"), 6);

  const archive = ["--archive", await temporaryDirectory()];
  const url = `redis://127.0.0.1:${target.port}`;
  await run("aikv-backup", "snapshot", ...archive, "--from", url, "--compress");
  await reader.call("DEL", "key");
  await run("aikv-backup", "restore", ...archive, "--to", url);
  assert.equal(await reader.call("GET", "key"), "value!");
  await checkS3Client(bin, env);

  await reader.call("SAVE");
  const snapshot = `${target.directory}/dump.rdb`;
  await run("aikv-check", snapshot);
  await Deno.truncate(snapshot, (await Deno.stat(snapshot)).size - 10);
  await assert.rejects(run("aikv-check", snapshot), { actual: 1 });

  await checkCluster(bin, env, target.port);
}

/** Has a script in `directory` use the library. */
export async function checkLibrary(
  directory: string,
  specifier: string,
): Promise<void> {
  const script = `const { open, start } = require(${JSON.stringify(specifier)});
    open().then((db) => db.call("PING")).then(() => start())
      .then((server) => (console.log(server.url), server.stop()))`;
  assert.match(
    await outputOf(["node", "-e", script], { cwd: directory }),
    /^redis:\/\/127\.0\.0\.1:\d+/,
  );
}
