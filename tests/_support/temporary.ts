/** Files of tests that nobody needs afterwards. */

const START_DIRECTORY = Deno.cwd();

let directories: string[] | undefined;

/**
 * A new directory, without symbolic links in its path. It is removed with the
 * file's last test.
 */
export async function temporaryDirectory(): Promise<string> {
  const directory = await Deno.realPath(
    await Deno.makeTempDir({ prefix: "aikv-files-" }),
  );
  if (directories === undefined) {
    directories = [];
    globalThis.addEventListener("unload", removeDirectories);
  }
  directories.push(directory);
  return directory;
}

/**
 * Changes to a temporary directory, unless the test has chosen one. A server in this
 * process saves to the working directory, where it would replace the checkout's own
 * `dump.rdb`, and share it with the test files that run in parallel.
 */
export async function leaveStartDirectory(): Promise<void> {
  const isThere = () => Deno.cwd() === START_DIRECTORY;
  if (!isThere()) return;
  const directory = await temporaryDirectory();
  if (isThere()) Deno.chdir(directory);
}

function removeDirectories(): void {
  Deno.chdir(START_DIRECTORY);
  for (const directory of directories ?? []) {
    Deno.removeSync(directory, { recursive: true });
  }
}
