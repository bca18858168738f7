/**
 * The latest Redis and Valkey, whose newer commands AiKv has, for tests that the
 * facts about those commands are right. The environment variables
 * `AIKV_TEST_REDIS_8` and `AIKV_TEST_VALKEY` name the programs, unless these are
 * found by their usual names. Without them such tests are ignored, which
 * `.ci/run` counts as a failure.
 */

import { programVersion } from "./redis_tools.ts";
import { besideReference, startServer, type TestServer } from "./server.ts";

/** Servers that AiKv takes newer commands from. */
export type LatestServer = "redis" | "valkey";

interface Program {
  readonly title: string;
  readonly variable: string;
  readonly name: string;
  /** Major and minor version whose replies the tests know. */
  readonly version: string;
}

const PROGRAMS: Readonly<Record<LatestServer, Program>> = {
  redis: {
    title: "Redis",
    variable: "AIKV_TEST_REDIS_8",
    name: "redis-server",
    version: "8.8",
  },
  valkey: {
    title: "Valkey",
    variable: "AIKV_TEST_VALKEY",
    name: "valkey-server",
    version: "9.1",
  },
};

function pathOf({ variable, name }: Program): string {
  return Deno.env.get(variable) ?? name;
}

/** Why tests with this server are to be ignored, or `undefined` if it is there. */
export function latestIgnore(server: LatestServer): string | undefined {
  const program = PROGRAMS[server];
  const version = programVersion(pathOf(program));
  if (version?.startsWith(`${program.version}.`)) return undefined;
  return `needs ${program.title} ${program.version}, by ${program.variable}`;
}

/** Starts this server. */
export function startLatest(
  server: LatestServer,
  options: readonly string[] = [],
): Promise<TestServer> {
  return startServer({ binary: pathOf(PROGRAMS[server]), options });
}

/** The program of this server, for `TestCluster`. */
export function latestBinary(server: LatestServer): string {
  return pathOf(PROGRAMS[server]);
}

/** `Deno.test` with this server as the reference. */
export function latestTest(
  server: LatestServer,
  name: string,
  run: (context: Deno.TestContext) => Promise<void>,
): void {
  const reason = latestIgnore(server);
  Deno.test({
    name: reason === undefined ? name : `${name} (ignored: ${reason})`,
    ignore: reason !== undefined,
    async fn(context) {
      using _ = besideReference(pathOf(PROGRAMS[server]));
      await run(context);
    },
  });
}
