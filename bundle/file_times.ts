/** The times by which a build tells whether its output is stale. */

/** The time of the last change of a file, or in a folder. */
export function changedMs(path: string | URL): number {
  const { isDirectory, mtime } = Deno.statSync(path);
  const entries = isDirectory ? [...Deno.readDirSync(path)] : [];
  return Math.max(
    mtime?.getTime() ?? Infinity,
    ...entries.map(({ name }) => changedMs(`${path}/${name}`)),
  );
}
