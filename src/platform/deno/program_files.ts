/** The locations of the program's files, whether it runs from its sources or its bundle. */

/** In a bundle, every module has the URL of dist/server/main.mjs, or one in dist/tools. */
const [BUNDLE_URL] = /^.*\.mjs(?=\?|$)/.exec(import.meta.url) ?? [];

/** The root of the repository, or of what was compiled of it. */
export const ROOT: URL = new URL(
  BUNDLE_URL === undefined ? "../../../" : "../../",
  import.meta.url,
);

/** The module that a thread starts with. */
export function workerModule(
  name: "heartbeat_worker" | "io_worker" | "lsm_worker",
): URL {
  return BUNDLE_URL === undefined
    ? new URL(`../../bin/${name}.ts`, import.meta.url)
    : new URL(`${BUNDLE_URL}?${name}`);
}
