/** The chunks of the bundle, and which modules belong in each (decision 0045). */

/** The chunk that every server loads. It has all modules that no other chunk claims. */
export const SERVER = "server";
export const SERVER_ENTRY = "src/bin/deno_server.ts";

/** The chunks of threads, each named after its entry point in src/bin. */
export const WORKERS: readonly string[] = [
  "heartbeat_worker",
  "io_worker",
  "lsm_worker",
];

/** The chunks that load on first use, with the paths of their modules. The first match counts. */
const DEFERRED: Readonly<Record<string, RegExp>> = {
  cluster: /^src\/cluster\//,
  io_threads: /^src\/io_threads\//,
  json_path: /^src\/json\/path\/|\/json-p3\//,
  lsm: /^src\/persistence\/(lsm\/|node\/lsm_)/,
  lua: /^src\/scripting\/(?!node\/)|^fengari:/,
  regex: /\/re2js\//,
  local_client:
    /^src\/(base\/resp\/values|server\/clients\/(call_kinds|local_client))/,
  rest: /^src\/rest\/(?!mod)/,
  stemmers:
    /^src\/search\/text\/(snowball|phonetics)|\/(@orama\/stemmers|porter2|double-metaphone)\//,
  geometry: /^src\/search\/geometry\/|\/(jsts|fastpriorityqueue)\//,
  search: /^src\/search\/(?!catalog\/|model\/|node\/)/,
  telemetry: /^src\/admin\/otel\/|\/@opentelemetry\//,
};

/** The modules of those folders that every server uses. */
const RESIDENT: readonly RegExp[] = [
  // COMMAND, ACL, CONFIG and INFO know all subsystems.
  /^src\/\w+\/(commands\/|subsystem\.ts|options\.ts)/,
  // State that exists from the start, and the checks whether there is more to do.
  /^src\/cluster\/(node\/cluster|slot_statistics)\.ts/,
  /^src\/persistence\/(lsm\/(names|options)|node\/lsm_start)\.ts/,
  /^src\/scripting\/(arguments|flags|libraries|lua\/meter|reply_to_lua)\.ts/,
  /^src\/search\/aggregate\/(cursors|memory)\.ts/,
];

/** The chunk of a module, by its path from the root of the repository. */
export function chunkOf(path: string): string {
  if (RESIDENT.some((pattern) => pattern.test(path))) return SERVER;
  return Object.keys(DEFERRED).find((name) => DEFERRED[name].test(path)) ??
    SERVER;
}
