/**
 * Whether the real Redis programs are installed, or others such as etcd, and tests
 * that need them.
 *
 * Without them such tests are reported as ignored, with the reason in their
 * name; with the environment variable `CI=true` they run and fail, so that a
 * build machine cannot pass by lacking them.
 */

import {
  besideReference,
  oldRedisBinary,
  redisBinary,
  REFERENCE_VERSION,
} from "./server.ts";

const INSTALL_HINT =
  "Debian packages redis-server, redis-tools and redis-sentinel";

/** Debian packages of programs that are not Redis's. */
const OTHER_PACKAGES: Readonly<Record<string, string>> = {
  "chromium": "chromium",
  "etcd": "etcd-server",
  "firefox-esr": "firefox-esr",
  "openssl": "openssl",
  "php": "php-cli, php-predis and php-redis",
  "prometheus-redis-exporter": "prometheus-redis-exporter",
  "promtool": "prometheus",
};

function versionOf(program: string): string | undefined {
  try {
    const { stdout, stderr } = new Deno.Command(program, {
      args: [program === "openssl" ? "version" : "--version"],
      stdin: "null",
    }).outputSync();
    const decoder = new TextDecoder();
    const text = decoder.decode(stdout) + decoder.decode(stderr);
    return /\d+\.\d+\.\d+/.exec(text)?.[0];
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return undefined;
    throw error;
  }
}

const versions = new Map<string, string | undefined>();

/** The version that a program says it has; undefined if it is not installed. */
export function programVersion(program: string): string | undefined {
  if (!versions.has(program)) versions.set(program, versionOf(program));
  return versions.get(program);
}

function hasVersion(program: string, version: string): boolean {
  return programVersion(program)?.startsWith(`${version}.`) ?? false;
}

/** Whether another Redis program (`redis-cli`, `redis-benchmark`) is there. */
export function hasProgram(program: string): boolean {
  return programVersion(program) !== undefined;
}

function requirement(program: string): string | undefined {
  if (program === redisBinary()) {
    if (hasVersion(program, REFERENCE_VERSION)) return undefined;
    return `needs Redis ${REFERENCE_VERSION}, by AIKV_TEST_REDIS_8`;
  }
  if (hasProgram(program)) return undefined;
  const debianPackage = OTHER_PACKAGES[program];
  const hint = debianPackage === undefined
    ? INSTALL_HINT
    : `Debian package ${debianPackage}`;
  return `${program} is not installed (${hint})`;
}

/**
 * Why tests that need these programs are to be ignored, or `undefined` when
 * they are to run. On CI always `undefined`.
 */
export function redisIgnore(
  programs: readonly string[] = [redisBinary()],
): string | undefined {
  return unlessOnCi(firstMissing(programs));
}

function firstMissing(programs: readonly string[]): string | undefined {
  return programs.map(requirement).find((reason) => reason !== undefined);
}

function unlessOnCi(reason: string | undefined): string | undefined {
  return Deno.env.get("CI") === "true" ? undefined : reason;
}

/** `Deno.test` for a test that needs Redis programs. */
export function redisTest(
  name: string,
  run: (context: Deno.TestContext) => Promise<void>,
  programs: readonly string[] = [redisBinary()],
): void {
  declareTest(name, run, firstMissing(programs));
}

/** `Deno.test` for a test that exchanges data with {@linkcode oldRedisBinary}. */
export function oldRedisTest(
  name: string,
  run: (context: Deno.TestContext) => Promise<void>,
): void {
  const missing = hasVersion(oldRedisBinary(), "7.0")
    ? undefined
    : "needs Redis 7.0, by AIKV_TEST_REDIS";
  declareTest(name, run, missing);
}

/** Declares a test twice: with the reference as `redisBinary()`, and with Redis 7.0. */
export function interoperabilityTest(
  name: string,
  run: (context: Deno.TestContext) => Promise<void>,
): void {
  redisTest(name, run);
  oldRedisTest(`${name}, with Redis 7.0`, async (context) => {
    using _ = besideReference(oldRedisBinary());
    await run(context);
  });
}

function declareTest(
  name: string,
  run: (context: Deno.TestContext) => Promise<void>,
  missing: string | undefined,
): void {
  const reason = unlessOnCi(missing);
  Deno.test({
    name: reason === undefined ? name : `${name} (ignored: ${reason})`,
    ignore: reason !== undefined,
    async fn(context) {
      if (missing !== undefined) throw new Error(missing);
      await run(context);
    },
  });
}
