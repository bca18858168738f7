/** The directory of a database of the library, which a server may open too. */

import { FileError } from "../base/file_error.ts";
import type { Files, OpenFile } from "../base/interfaces.ts";
import type { Config } from "../config/mod.ts";
import { LIBRARY_LOCK } from "./library_lock.ts";
import { CURRENT } from "./lsm/names.ts";
import { PERSISTENCE_OPTIONS } from "./options.ts";

/** The option without which the files in the current directory stay unread, if there is one. */
export function neededOption(
  files: Files,
  config: Config,
): readonly [name: string, value: string] | undefined {
  const { appenddirname, appendfilename, lsmDir } =
    config.of(PERSISTENCE_OPTIONS).values;
  if (files.stat(`${lsmDir}/${CURRENT}`)) return ["storage-engine", "lsm"];
  const manifest = `${appenddirname}/${appendfilename}.manifest`;
  return files.stat(manifest) ? ["appendonly", "yes"] : undefined;
}

/**
 * If the current directory is the library's, locks it and sets the options that its files
 * need. Returns the lock, or the reason why the server must not start.
 */
export function adoptLibraryDirectory(
  files: Files,
  anyConfig: Config,
): OpenFile | string | undefined {
  try {
    if (files.stat(LIBRARY_LOCK) === null) return undefined;
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    return `Cannot read the working directory: ${error.message}. Set 'dir' to another.`;
  }
  const config = anyConfig.of(PERSISTENCE_OPTIONS);
  const { dir } = config.values;
  /** Sets an option unless the operator has; false if it has another value. */
  const adopt = (name: string, value: string): boolean => {
    const { option } = config.table.find(name)!;
    if (!config.configured.has(option)) config.assign(option, [value]);
    config.configured.add(option);
    return config.text(option) === value;
  };
  const needed = neededOption(files, anyConfig);
  if (needed !== undefined) {
    const [name, value] = needed;
    if (!adopt(name, value)) {
      return `${dir} holds a database of the library, which needs '${name} ${value}'. Set that, or delete ${LIBRARY_LOCK} if the library is not to open it again.`;
    }
  }
  try {
    const lock = files.open(LIBRARY_LOCK, { mode: "append" });
    if (lock.tryLock()) return lock;
    lock.close();
    return `${dir} is in use by another program, which has locked ${LIBRARY_LOCK}.`;
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    return `Cannot lock ${LIBRARY_LOCK} in ${dir}: ${error.message}`;
  }
}
