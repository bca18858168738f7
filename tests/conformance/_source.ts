/**
 * Fetches Debian's source package of Redis, for its test suite, into a cache folder that
 * is not part of the repository. apt asks the machine's own mirror and keeps its state in
 * that folder, so no system file changes and no root is needed.
 */

import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { join } from "node:path";

/** The only version whose suite the baseline counts. */
export const SUITE_VERSION = "8.6.3";
/** Of the upstream archive, which all Debian revisions of a version share. */
const ARCHIVE_SHA256 =
  "58d0d1eb49a1ea6c2179659707fec171b1e2e2b8d5157ed2ec59d1d66ad5a654";

/** Debian's distributions, in the order in which a version passes through them. */
const DISTRIBUTIONS = ["experimental", "unstable", "testing", "stable"];
const KEYRING = "/usr/share/keyrings/debian-archive-keyring.gpg";
const COMMAND_TIMEOUT_MS = 5 * 60_000;

/** The suite or its tools could not be obtained; the message says what to do. */
export class SourceError extends Error {
  override readonly name = "SourceError";
}

/**
 * The folder with Redis's sources, fetched into `cacheDirectory` when it is not
 * there yet. Of several processes one fetches, and the others wait for it.
 * @throws {SourceError}
 */
export async function obtainSource(cacheDirectory: string): Promise<string> {
  const name = `redis-${SUITE_VERSION}`;
  const target = join(cacheDirectory, name);
  await Deno.mkdir(cacheDirectory, { recursive: true });
  using lock = await Deno.create(join(cacheDirectory, "lock"));
  await lock.lock(true);
  if (existsSync(target)) return target;
  const work = await Deno.makeTempDir({ dir: cacheDirectory, prefix: "apt-" });
  try {
    const archive = await download(work);
    const sha256 = createHash("sha256").update(await Deno.readFile(archive))
      .digest("hex");
    if (sha256 !== ARCHIVE_SHA256) {
      throw new Error(`its SHA-256 is ${sha256}, not ${ARCHIVE_SHA256}`);
    }
    await run("tar", ["--no-same-owner", "-xzf", archive], work);
    await Deno.rename(join(work, name), target);
    return target;
  } catch (error) {
    throw new SourceError(
      `cannot fetch Redis ${SUITE_VERSION}: ${(error as Error).message}\n` +
        `Unpack its sources as ${target}, or see "Another version" in ` +
        "tests/conformance/README.md.",
    );
  } finally {
    await Deno.remove(work, { recursive: true });
  }
}

/** Downloads the upstream archive into `work`, and returns its path. */
async function download(work: string): Promise<string> {
  const mirror = await debianMirror(work);
  const list = join(work, "sources.list");
  await Deno.mkdir(join(work, "lists/partial"), { recursive: true });
  const options = [
    `Dir::Etc::sourcelist=${list}`,
    "Dir::Etc::sourceparts=-",
    `Dir::State::lists=${join(work, "lists")}`,
    `Dir::Cache=${work}`,
    "APT::Sandbox::User=root",
    "APT::Update::Error-Mode=any",
  ].flatMap((option) => ["-o", option]);
  const apt = (program: string, ...args: string[]): Promise<string> =>
    run(program, [...options, "-q", ...args], work);
  const offered = new Set<string>();
  for (const distribution of DISTRIBUTIONS) {
    await Deno.writeTextFile(
      list,
      `deb-src [signed-by=${KEYRING}] ${mirror} ${distribution} main\n`,
    );
    await apt("apt-get", "update");
    const records = await apt("apt-cache", "showsrc", "--only-source", "redis");
    for (const [, version] of records.matchAll(/^Version: (.+)$/gm)) {
      if (version.includes(`:${SUITE_VERSION}-`)) {
        const flags = ["--only-source", "--download-only"];
        await apt("apt-get", "source", ...flags, `redis=${version}`);
        return join(work, `redis_${SUITE_VERSION}.orig.tar.gz`);
      }
      offered.add(version);
    }
  }
  throw new Error(`Debian offers only ${[...offered].join(", ")}`);
}

/** The address of Debian's main archive among the machine's package sources. */
async function debianMirror(cwd: string): Promise<string> {
  const targets = await run("apt-get", [
    ...["indextargets", "--no-release-info"],
    ...["--format", "$(REPO_URI) $(RELEASE) $(COMPONENT)"],
  ], cwd);
  // The archive of security updates has a hyphen in the names of its releases.
  const mirror = /^(\S*\bdebian\b\S*) [a-z]+ main$/m.exec(targets)?.[1];
  if (mirror === undefined) throw new Error("apt has no Debian mirror");
  return mirror;
}

/** What a program prints. Throws if it fails. */
async function run(
  program: string,
  args: string[],
  cwd: string,
): Promise<string> {
  const { success, stdout, stderr } = await new Deno.Command(program, {
    args,
    cwd,
    stdin: "null",
    signal: AbortSignal.timeout(COMMAND_TIMEOUT_MS),
  }).output();
  const decoder = new TextDecoder();
  if (success) return decoder.decode(stdout);
  throw new Error(
    `${program} ${args.at(-1)} failed:\n${decoder.decode(stderr)}`,
  );
}
