/** The chunks of the bundle, and which modules belong in each (decision 0045). */

import { existsSync, readdirSync, readFileSync } from "node:fs";

/** The chunk that every server loads. It has all modules that no other chunk claims. */
export const SERVER = "server";
export const SERVER_ENTRY = "src/bin/deno_server.ts";

/** The chunks of threads, each named after its entry point in src/bin. */
export const WORKERS: readonly string[] = [
  "heartbeat_worker",
  "io_worker",
  "lsm_worker",
];

/**
 * The modules of each chunk. A pattern that begins with `./` is the start of a path from
 * the folder that declares it. Any other is a part of the path of a package's module.
 */
type Declaration = Readonly<Record<string, readonly string[]>>;

/** The chunks below the subsystems, from src/. Each subsystem has its own in a chunks.json. */
const LIBRARIES: Declaration = {
  io_threads: ["./io_threads/"],
  json_path: ["./json/path/", "/json-p3/"],
  regex: ["/re2js/"],
  local_client: [
    "./base/resp/values",
    "./server/clients/call_kinds",
    "./server/clients/local_client",
  ],
};

/** COMMAND, ACL, CONFIG and INFO know all subsystems, so every server loads these modules. */
const RESIDENT = /^src\/\w+\/(commands\/|subsystem\.ts|options\.ts)/;
const SOURCES = new URL("../src/", import.meta.url);

interface Claim {
  readonly chunk: string;
  readonly pattern: string;
}

function claimsOf(folder: string, declaration: Declaration): Claim[] {
  return Object.entries(declaration).flatMap(([chunk, patterns]) =>
    patterns.map((one) => ({ chunk, pattern: one.replace(/^\./, folder) }))
  );
}

function readClaims(name: string): Claim[] {
  const file = new URL(`${name}/chunks.json`, SOURCES);
  return existsSync(file)
    ? claimsOf(`src/${name}`, JSON.parse(readFileSync(file, "utf8")))
    : [];
}

/** The longest pattern comes first, and wins. */
const CLAIMS: readonly Claim[] = [
  ...claimsOf("src", LIBRARIES),
  ...readdirSync(SOURCES).flatMap(readClaims),
].sort((one, other) => other.pattern.length - one.pattern.length);

/** The chunk of a module, by its path from the root of the repository. */
export function chunkOf(path: string): string {
  if (RESIDENT.test(path)) return SERVER;
  return CLAIMS.find(({ pattern }) =>
    pattern.startsWith("src/")
      ? path.startsWith(pattern)
      : path.includes(pattern)
  )?.chunk ?? SERVER;
}
