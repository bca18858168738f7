/** Checkouts of AiKv: their commits, and builds of other commits from the history. */

import { existsSync, rmSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

/** This checkout. */
export const ROOT: string = fileURLToPath(new URL("../../", import.meta.url));

/** A cached build has no repository. This file names its commit, and marks it as complete. */
const COMMIT_FILE = ".commit";
/** The paths that can affect a result. Publishing changes none of them. */
const SOURCES = ["asm", "bench", "bin", "bundle", "npm", "src", "deno.*"];

/** Returns what a program prints. */
function run(cwd: string, program: string, ...args: string[]): string {
  const { success, stdout, stderr } = new Deno.Command(program, { args, cwd })
    .outputSync();
  const text = new TextDecoder().decode(success ? stdout : stderr).trim();
  if (success) return text;
  throw new Error(`${program} ${args.join(" ")} failed: ${text}`);
}

function hashOf(root: string, revision: string): string {
  const flags = ["--verify", "--short=10", "--end-of-options"];
  return run(root, "git", "rev-parse", ...flags, `${revision}^{commit}`);
}

/** A checkout's commit, with `-dirty` if its sources differ; undefined if it has no history. */
export function commitOf(root: string): string | undefined {
  const file = join(root, COMMIT_FILE);
  if (existsSync(file)) return Deno.readTextFileSync(file);
  if (!existsSync(join(root, ".git"))) return undefined;
  try {
    const changes = run(root, "git", "status", "--porcelain", "--", ...SOURCES);
    return hashOf(root, "HEAD") + (changes === "" ? "" : "-dirty");
  } catch (error) {
    // Git may be missing, or may refuse another user's checkout.
    console.error(`The commit is not recorded: ${(error as Error).message}`);
    return undefined;
  }
}

/** The commit of the last release, which only `.ci/run` names. */
export function lastRelease(root: string): string {
  const script = Deno.readTextFileSync(join(root, ".ci/run"));
  const commit = /\bLAST_RELEASE=(\w+)/.exec(script)?.[1];
  if (commit === undefined) throw new Error(".ci/run names no LAST_RELEASE");
  return commit;
}

/** Builds those parts of a checkout's server that are older than their sources. */
export function buildServer(root: string): void {
  run(root, Deno.execPath(), "task", "build-server");
}

/**
 * The folder of a built checkout, of `release`, or of a Git revision. The cache is outside
 * this checkout, whose configuration and packages another commit must not find.
 */
export function checkoutOf(
  name: string,
  root: string = ROOT,
  cache: string = Deno.env.get("XDG_CACHE_HOME") || join(homedir(), ".cache"),
): string {
  if (existsSync(join(name, "bin/aikv-server"))) return name;
  let commit: string;
  try {
    commit = hashOf(root, name === "release" ? lastRelease(root) : name);
  } catch (cause) {
    const problem =
      "is neither a checkout nor a commit in this clone's history";
    throw new Error(`${name} ${problem}`, { cause });
  }
  const folder = join(cache, "aikv-bench", `${commit}-${Deno.version.deno}`);
  Deno.mkdirSync(folder, { recursive: true });
  using lock = Deno.createSync(`${folder}.lock`);
  lock.lockSync(true);
  if (commitOf(folder) === commit) return folder;
  console.error(`Building ${commit} in ${folder}`);
  rmSync(folder, { recursive: true });
  Deno.mkdirSync(folder);
  run(root, "git", "archive", "--output", `${folder}.tar`, commit);
  run(folder, "tar", "-xf", `${folder}.tar`);
  rmSync(`${folder}.tar`);
  buildServer(folder);
  Deno.writeTextFileSync(join(folder, COMMIT_FILE), commit);
  return folder;
}
