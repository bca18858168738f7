/** A rewrite that blocks. Unlike one in the background, it needs no space in the old log. */

import { fileErrorText } from "../../base/file_error.ts";
import type { AofParts, BaseOptions } from "./aof_parts.ts";
import { type AofDirectory, AofError } from "./directory.ts";
import { IncrFile } from "./incr_file.ts";
import { Manifest } from "./manifest.ts";

/**
 * Makes the data in memory the base of the log on the disk, and returns the empty file that
 * follows it. Undefined if that fails, and the log is as it was.
 */
export function writeCompacted(
  { core, fatal, files, log, settings, writeBase }: AofParts,
  directory: AofDirectory,
  suffix: "rdb" | "aof",
  optionsOf: (name: string) => BaseOptions,
): IncrFile | undefined {
  const { manifest: before, prefix } = directory;
  // An aborted rewrite may have left its base, or may still rename one to that name.
  const aborted = before.withBase(prefix, suffix, 0);
  directory.remove(directory.path(aborted.base!.name));
  const next = new Manifest({ ...before, baseSequence: aborted.baseSequence })
    .withIncr(prefix).withBase(prefix, suffix, 1);
  let file: IncrFile | undefined;
  try {
    writeBase(optionsOf(next.base!.name));
    file = IncrFile.create(core, files, directory.path(next.incr[0].name));
    files.syncDirectory(settings.appenddirname);
    directory.persist(next);
    return file;
  } catch (error) {
    file?.close();
    log.notice(`Cannot rewrite the AOF to free space: ${fileErrorText(error)}`);
    if (error instanceof AofError && mayName(directory, next)) {
      fatal("The new AOF manifest may or may not be on the disk. Exiting...");
      return undefined;
    }
    directory.manifest = before;
    for (const { name } of next.files) directory.remove(directory.path(name));
    return undefined;
  }
}

/** Whether a manifest whose replacement has failed is in place all the same. */
function mayName(directory: AofDirectory, { base }: Manifest): boolean {
  try {
    directory.readManifest();
    return directory.manifest.base?.name === base!.name;
  } catch (error) {
    if (!(error instanceof AofError)) throw error;
    return true;
  }
}
